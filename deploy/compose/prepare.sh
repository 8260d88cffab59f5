#!/bin/sh
# Creates keys, certificates and passwords for compose.yaml in deploy/compose/state. Run it once.
#
#   deploy/compose/prepare.sh NETWORK PASSPHRASE-FILE [BROKER-NAME...]
#
# A BROKER-NAME is a host name or IPv4 address by which agents on other machines reach the broker.
# PASSPHRASE-FILE encrypts the root key. Afterwards, move state/offline off this machine.
# TRUSTMONITOR is the command, if it is not on PATH: TRUSTMONITOR='node bin/trustmonitor.js' prepare.sh ...
set -eu
[ $# -ge 2 ] || { echo 'usage: prepare.sh NETWORK PASSPHRASE-FILE [BROKER-NAME...]' >&2; exit 2; }
network=$1
passphrase=$(readlink -f "$2")
shift 2
for name; do
  case $name in
    '' | *[!A-Za-z0-9.-]*) echo "'$name' is not a host name: write one such as nats.example, without a port" >&2; exit 2 ;;
  esac
done
here=$(cd "$(dirname "$0")" && pwd)
state=${TM_STATE:-$here/state}
[ ! -e "$state" ] || { echo "$state is there already: this network has its keys" >&2; exit 1; }
umask 077

${TRUSTMONITOR:-trustmonitor} keys init --data "$state/offline" --network "$network" \
  --passphrase-file "$passphrase" \
  --region eu-west=provider-a us-east=provider-b ap-south=provider-c > /dev/null
"$here/../nats/certificates.sh" "$state/offline/broker" nats-1 nats-2 nats-3 localhost 127.0.0.1 "$@"

# Give each service only the files it needs.
mkdir "$state/coordinator" "$state/nats"
offline=$state/offline
cp "$offline/root.json" "$offline/keyring.json" "$offline/broker/ca.pem" "$state/coordinator/"
for name in keys/coordinator-report.key keys/log.key keys/push.key keys/enrolment.key \
  keys/coordinator.nk keys/nats-account.nk keys/nats-operator.nk keys/nats-system.nk admin.token secret.key; do
  cp "$offline/$name" "$state/coordinator/"
done
cp "$offline/broker/ca.pem" "$offline/broker/server.pem" "$state/nats/"
cp "$offline/nats-trust.conf" "$state/nats/trust.conf"
mv "$offline/broker/server.key" "$state/nats/"
cp "$offline/broker/ca.pem" "$state/"
# join.sh writes this in place, because it is bind-mounted.
touch "$state/prometheus.token"
chmod 644 "$state/ca.pem" "$state/prometheus.token"

# The servers run as 10001; coordinators as the owner of their keys.
user=$(id -u):$(id -g)
if [ "$(id -u)" = 0 ]; then
  user=10001:10001
  chown -R 10001:10001 "$state/coordinator" "$state/nats"
else
  chmod -R a+rX "$state/nats"
  echo "state/nats is readable by others on this machine: run by root, prepare.sh keeps it closed" >&2
fi
random() { openssl rand -hex 24; }
cat > "${TM_ENV_FILE:-$here/.env}" <<ENVIRONMENT
TM_NETWORK=$network
TM_USER=$user
POSTGRES_PASSWORD=$(random)
GRAFANA_PASSWORD=$(random)
# The public address of the API (a TLS proxy in front of both coordinators).
#TM_PUBLIC_URL=https://monitor.example
#TM_TRUSTED_PROXIES=172.16.0.0/12
# The broker address for remote agents.
#TM_NATS_ADVERTISE=tls://${1:-nats.example}:4222
#TM_DEADMAN_URL=https://heartbeat.example/ping/SECRET
# Sign-in with an identity provider (docs/people.md).
#TM_OIDC_ISSUER=https://id.example/realms/acme
#TM_OIDC_CLIENT_ID=trustmonitor
#TM_OIDC_CLIENT_SECRET=SECRET
#TM_OIDC_ADMINS=ada@acme.example
ENVIRONMENT
echo "Move $state/offline away from this machine: it holds the root key, and no server needs it."
