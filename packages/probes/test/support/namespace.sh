# agent 10.9.0.2 -- 10.9.0.1 router 10.9.1.1 -- 10.9.1.2 target: in temporary network namespaces.
set -e
mount -t tmpfs tmpfs /run
ip netns add router
ip netns add target
ip link add a0 type veth peer name r0 netns router
ip -n router link add r1 type veth peer name t0 netns target
ip addr add 10.9.0.2/24 dev a0
ip link set a0 up
ip link set lo up
ip route add default via 10.9.0.1
ip -n router addr add 10.9.0.1/24 dev r0
ip -n router link set r0 up
ip -n router addr add 10.9.1.1/24 dev r1
ip -n router link set r1 up
ip netns exec router sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'
ip -n target addr add 10.9.1.2/24 dev t0
ip -n target link set t0 up
ip -n target route add default via 10.9.1.1
exec "$@"
