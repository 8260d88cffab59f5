#!/bin/sh
# Lets the agents of compose.yaml join, and gives Prometheus its token. Run it once, when the
# coordinators are healthy: docker compose up --detach --wait coordinator-1 coordinator-2
set -eu
cd "$(dirname "$0")"
url=${TM_URL:-http://127.0.0.1:7070}
token=$(cat state/coordinator/admin.token)
# Tokens go through stdin, because other users can see command lines.
ask() { # PATH JSON FIELD: posts, and prints one field of the answer
  printf 'header = "authorization: Bearer %s"\n' "$token" |
    curl --config - --silent --show-error --fail-with-body \
      --header 'content-type: application/json' --data "$2" "$url$1" |
    sed -n "s/.*\"$3\":\"\([^\"]*\)\".*/\1/p"
}

for region in eu-west us-east ap-south; do
  join=$(ask /v1/join-tokens "{\"region\":\"$region\"}" token)
  printf '%s\n' "$join" |
    docker compose run --rm --no-deps --no-TTY --entrypoint trustmonitor "agent-$region-1" \
      agent join --url http://coordinator-1:7070 --name "$region-1" --data /var/lib/trustmonitor
done
# Write in place, because the file is bind-mounted.
ask /v1/tokens '{"name":"prometheus","scopes":["read"]}' token > state/prometheus.token
docker compose up --detach
