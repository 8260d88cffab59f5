#!/bin/sh
# Installs a coordinator or an agent from a built checkout as a systemd service.
#
#   npm ci && npm run build
#   sudo deploy/systemd/install.sh coordinator|agent [--keys FOLDER] [--root FOLDER] ...
#
# Running it again keeps settings and keys. The new release is installed beside the old one and
# activated atomically.
set -eu

usage() {
  cat <<'USAGE'
usage: install.sh coordinator|agent [options]
  --keys FOLDER       the folder that `trustmonitor keys init` has made (coordinator only)
  --ca FILE           certificate of the authority of the broker's certificates (PEM)
  --root FOLDER       install below this folder instead of / (for images and tests)
  --node FILE         the node program that the services run (default /usr/bin/node)
  --release NAME      name of the folder in /opt/trustmonitor/releases (default: version and time)
USAGE
}

fail() {
  echo "install.sh: $1" >&2
  exit "${2:-1}"
}

role=${1:-}
case $role in
  coordinator | agent) shift ;;
  -h | --help) usage; exit 0 ;;
  *) usage >&2; exit 2 ;;
esac
root='' keys='' ca='' release='' node=/usr/bin/node
while [ $# -gt 0 ]; do
  case $1 in
    --keys | --ca | --root | --node | --release) [ $# -ge 2 ] || fail "$1 needs a value" 2 ;;
    *) usage >&2; exit 2 ;;
  esac
  case $1 in
    --keys) keys=$2 ;;
    --ca) ca=$2 ;;
    --root) root=${2%/} ;;
    --node) node=$2 ;;
    --release) release=$2 ;;
  esac
  shift 2
done

source=$(cd "$(dirname "$0")/../.." && pwd)
[ -f "$source/dist/program/THIRD-PARTY.txt" ] || fail "$source is not built: run npm ci && npm run build"
[ -x "$node" ] || fail "there is no $node: name the program with --node"
"$node" -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' || fail "$node is older than Node 26"
if [ -z "$root" ] && [ "$(id -u)" != 0 ]; then fail 'this has to be run by root, or with --root'; fi

# Copy the bundled program.
version=$("$node" -p "require('$source/package.json').version")
release=${release:-$version-$(date -u +%Y%m%dT%H%M%SZ)}
base=$root/opt/trustmonitor
target=$base/releases/$release
[ ! -e "$target" ] || fail "$target is there already: choose another --release"
umask 022
mkdir -p "$target"
cp -R "$source/dist/program/." "$target"
chmod -R a+rX "$target"
# A rename replaces the link in one step.
ln -sfn "releases/$release" "$base/next.$$"
mv -T "$base/next.$$" "$base/current"

mkdir -p "$root/usr/local/bin" "$root/etc/systemd/system" "$root/etc/trustmonitor"
# Services cannot see home folders, where nvm installs Node, so they get a copy.
case $(readlink -f "$node") in
  /home/* | /root/* | /run/user/*)
    install -m 755 "$(readlink -f "$node")" "$target/node"
    node=/opt/trustmonitor/current/node
    ;;
esac
cat > "$root/usr/local/bin/trustmonitor" <<WRAPPER
#!/bin/sh
exec $node -- /opt/trustmonitor/current/packages/cli/bin/trustmonitor.js "\$@"
WRAPPER
chmod 755 "$root/usr/local/bin/trustmonitor"

# Install the unit, and default settings if there are none.
here=$source/deploy/systemd
unit=trustmonitor-$role.service
sed "s#^ExecStart=/usr/bin/node #ExecStart=$node #" "$here/$unit" > "$root/etc/systemd/system/$unit"
settings=$root/etc/trustmonitor/$role.env
[ -e "$settings" ] || install -m 600 "$here/$role.env" "$settings"
[ -z "$ca" ] || install -m 644 "$ca" "$root/etc/trustmonitor/ca.pem"

if [ "$role" = agent ]; then
  install -m 755 "$here/join.sh" "$root/usr/local/bin/trustmonitor-agent-join"
  # Disabled by default (docs/traffic.md). Keep an existing unit, which may have custom ports.
  helper=$root/etc/systemd/system/trustmonitor-ban-helper.service
  [ -e "$helper" ] || install -m 644 "$here/${helper##*/}" "$helper"
  mkdir -p "$root/etc/sysusers.d"
  echo 'g trustmonitor-bans -' > "$root/etc/sysusers.d/trustmonitor-bans.conf"
  [ -n "$root" ] || systemd-sysusers trustmonitor-bans.conf
  # For icmp checks: `ping` then needs no capability, and the service has none.
  mkdir -p "$root/etc/sysctl.d"
  ping=$root/etc/sysctl.d/60-trustmonitor-ping.conf
  echo 'net.ipv4.ping_group_range = 0 2147483647' > "$ping"
  [ -n "$root" ] || sysctl -q -p "$ping" || echo 'install.sh: icmp checks need a restart of this machine' >&2
fi

# The coordinator's keys; never the root's, which stays offline.
secrets=$root/etc/trustmonitor/secrets
if [ "$role" = coordinator ]; then
  install -d -m 700 "$secrets"
  if [ -n "$keys" ]; then
    for name in root.json keyring.json; do
      [ -e "$root/etc/trustmonitor/$name" ] || install -m 644 "$keys/$name" "$root/etc/trustmonitor/$name"
    done
    for name in keys/coordinator-report.key keys/log.key keys/push.key keys/enrolment.key \
      keys/coordinator.nk keys/nats-account.nk admin.token secret.key; do
      [ -e "$secrets/${name#keys/}" ] || install -m 600 "$keys/$name" "$secrets/${name#keys/}"
    done
    # Optional: with them the coordinator disconnects revoked agents from the broker.
    for name in nats-operator.nk nats-system.nk; do
      [ -e "$secrets/$name" ] || [ ! -e "$keys/keys/$name" ] || install -m 600 "$keys/keys/$name" "$secrets/$name"
    done
  fi
fi

echo "Installed $release. Next:"
echo "  - write your settings into /etc/trustmonitor/$role.env"
if [ "$role" = agent ]; then
  echo '  - trustmonitor-agent-join https://monitor.example NAME (it asks for the token)'
elif [ -z "$keys" ]; then
  echo '  - put the keys into /etc/trustmonitor (docs/keys.md), or use --keys'
fi
echo "  - systemctl daemon-reload && systemctl enable $unit && systemctl restart $unit"
