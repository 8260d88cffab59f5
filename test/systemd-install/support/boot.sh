#!/bin/sh
# PID 1 of new pid, mount, net, uts, ipc and cgroup namespaces: makes its own root, and becomes systemd.
# usage: boot.sh IMAGE FOLDER NAME CAPABILITIES HOST_NAMESPACE...
set -eu
image=$1 folder=$2 name=$3 capabilities=$4
shift 4
[ $$ = 1 ] && [ $# = 6 ] || { echo 'boot.sh: not in separate namespaces' >&2; exit 1; }
for host in "$@"; do
  own=$(readlink "/proc/self/ns/${host%%:*}")
  [ "$own" != "$host" ] || { echo "boot.sh: $host is the host's" >&2; exit 1; }
done

mount --make-rprivate /
mkdir "$folder/upper" "$folder/work" "$folder/root"
mount -n -t overlay overlay -o "lowerdir=$image,upperdir=$folder/upper,workdir=$folder/work" "$folder/root"
cd "$folder/root"
echo "$name" > etc/hostname

mount -n -t tmpfs -o mode=755 tmpfs dev
mount -n -t tmpfs -o mode=755 tmpfs run
mount -n -t tmpfs tmpfs tmp
# No disk, console, clock, watchdog or kernel log.
for device in null:3 zero:5 full:7 random:8 urandom:9; do mknod -m 666 "dev/${device%:*}" c 1 "${device#*:}"; done
mknod -m 666 dev/tty c 5 0
mkdir dev/pts dev/shm
mount -n -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
mount -n -t tmpfs tmpfs dev/shm
ln -s pts/ptmx dev/ptmx

mount -n -t proc proc proc
for part in sys sysrq-trigger irq bus fs; do
  [ ! -e "proc/$part" ] || mount -n --bind -o ro "proc/$part" "proc/$part"
done
mount -n -t sysfs -o ro sysfs sys
# In this cgroup namespace: the machine's own group, and nothing above it.
mount -n -t cgroup2 cgroup2 sys/fs/cgroup

pivot_root . mnt
cd /
hash -r
umount -n -l /mnt
[ ! -w /proc/sys/kernel/panic ] && [ ! -w /sys/kernel ] && [ ! -e /mnt/etc ] || { echo 'boot.sh: the host is within reach' >&2; exit 1; }
mount --make-rshared /
exec setpriv --bounding-set "$capabilities" --inh-caps -all env -i container=test /lib/systemd/systemd --unit=machine.target
