"""Mirrors this machine as far hosts: 10.9.0.2 is a known time away, .3 loses every third ping, and .4 is dead.

Not every kernel has netem. Swapping a packet's two addresses keeps its checksums.
"""
import fcntl, os, struct, subprocess, sys, threading

TUNSETIFF, TUN_WITHOUT_HEADER, ICMP, ECHO_REQUEST = 0x400454CA, 0x1001, 1, 8
one_way_s = float(sys.argv[1]) / 2000
tun = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH22x", b"far", TUN_WITHOUT_HEADER))
subprocess.run("ip addr add 10.9.0.1/24 dev far && ip link set far up", shell=True, check=True)
print("done", file=sys.stderr, flush=True)
while True:
    packet = os.read(tun, 65536)
    host = packet[19]
    is_third = packet[9] == ICMP and packet[20] == ECHO_REQUEST and packet[27] % 3 == 2
    if packet[0] >> 4 == 4 and (host == 2 or (host == 3 and not is_third)):
        mirrored = packet[:12] + packet[16:20] + packet[12:16] + packet[20:]
        threading.Timer(one_way_s, os.write, (tun, mirrored)).start()
