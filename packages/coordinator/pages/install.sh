#!/bin/sh
# Installs a TrustMonitor agent on this machine, and joins. The last line, which follows through the same
# pipe, is `join TOKEN PROXY`: the token is on no command line. Run by root, the agent becomes a service of
# the system, else one of the user. TM_ROOT names a folder that stands for /, TM_AGENT the agent.
# A copy of this script stays as the command `trustmonitor-agent`. It leaves three notes beside the releases,
# which the agent reports: `auto-upgrade` (the owner's consent), `held` (the release that was rolled back)
# and `failure` (of the last upgrade that the server asked for).
set -eu
umask 022
RELEASE=@RELEASE@
AGENT_SHA256=@AGENT_SHA256@
MAIN=packages/agent/dist/main.js
PING_FILE=/etc/sysctl.d/60-trustmonitor-ping.conf
BANS_DROP_IN=trustmonitor-agent.service.d/ban-helper.conf
BROWSER_DROP_IN=trustmonitor-agent.service.d/browser.conf
ON_REQUEST=trustmonitor-agent-auto-upgrade
# The timer of 0.8.0 and earlier.
DAILY=trustmonitor-agent-upgrade
# shellcheck source-path=SCRIPTDIR
. ./install-shared.sh

proxy_settings() { env | grep -Ei '^(https?|no)_proxy=.' || true; }

# The proxy of the user who ran sudo, if the server cannot be reached without it.
choose_proxy() {
  [ -n "$1" ] && [ -z "${https_proxy:-}${HTTPS_PROXY:-}" ] || return 0
  (connect_s=2 && fetch /package.json) > /dev/null 2>&1 || export https_proxy="$1"
}

# The service needs them too. They may hold a password, and the file is private.
keep_proxy() {
  proxy_settings | while IFS= read -r line; do
    grep -q "^${line%%=*}=" "$settings/agent.env" ||
      printf "\n%s='%s'\n" "${line%%=*}" "$(printf %s "${line#*=}" | sed "s/'/%27/g")" >> "$settings/agent.env"
  done
}

# For commands that are run later, by sudo or a timer.
recall_proxy() {
  [ -r "$settings/agent.env" ] || return 0
  while IFS= read -r line; do
    [ -z "$line" ] || export "${line?}"
  done << END
$(grep -Ei '^(https?|no)_proxy=' "$settings/agent.env" | tr -d "'\"")
END
}

# What curl trusts on this machine. Node.js brings its own list, without a company's authorities.
machine_authorities() {
  for file in "${CURL_CA_BUNDLE:-}" "${SSL_CERT_FILE:-}" /etc/ssl/certs/ca-certificates.crt \
    /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/cert.pem; do
    if [ -r "$file" ]; then cat "$file"; return; fi
  done
}

# A definition of the service, with the places of this machine.
render() {
  text=$(fetch "/$1") || return
  printf '%s\n' "$text" | sed "s#@BASE@#$base#g; s#@DATA@#$data#g; s#@SETTINGS@#$settings#g; s#@SCOPE@#$scope#g"
}

locate() {
  root=${TM_ROOT:-}
  if [ "$(id -u)" = 0 ] || [ -n "$root" ]; then
    scope=system base=$root/opt/trustmonitor-agent data=$root/var/lib/trustmonitor-agent
    settings=$root/etc/trustmonitor command=$root/usr/local/bin/trustmonitor-agent
    units=/etc/systemd/system runtime=/run/systemd/system jobs=/Library/LaunchDaemons domain=system
  else
    scope=user base=$HOME/.local/lib/trustmonitor-agent data=$HOME/.local/share/trustmonitor-agent
    settings=$HOME/.config/trustmonitor command=$HOME/.local/bin/trustmonitor-agent
    units=$HOME/.config/systemd/user runtime=${XDG_RUNTIME_DIR:-/nonexistent}/systemd
    jobs=$HOME/Library/LaunchAgents domain=gui/$(id -u)
  fi
  if [ -e "$base/manager" ]; then manager=$(cat "$base/manager")
  elif [ -n "$root" ]; then manager=background
  elif [ "$(uname -s)" = Darwin ]; then manager=launchd
  elif [ -d "$runtime" ]; then manager=systemd
  else manager=background; fi
  log=$data/agent.log
  [ "$manager" != systemd ] || log="journalctl --$scope -u trustmonitor-agent"
}

# Each manager can start the current release, stop it, say that it runs or has failed since, and remove it.

control() { systemctl "--$scope" --quiet "$@"; }
systemd_start() {
  mkdir -p "$units"
  cp "$base/current/service" "$units/trustmonitor-agent.service"
  control daemon-reload
  control reset-failed trustmonitor-agent 2>/dev/null || true
  [ ! -e "$units/$BANS_DROP_IN" ] || control try-restart trustmonitor-ban-helper
  control enable --now trustmonitor-agent
}
systemd_stop() { [ ! -e "$units/trustmonitor-agent.service" ] || control stop trustmonitor-agent; }
systemd_runs() { control is-active trustmonitor-agent; }
systemd_failed() {
  control show -p ActiveState,NRestarts trustmonitor-agent | grep -Eq '=failed|NRestarts=[1-9]'
}
systemd_remove() {
  auto_upgrade off
  remove_ban_helper
  remove_browser_service
  control disable trustmonitor-agent
  rm -f "$units/trustmonitor-agent.service"
  [ "$scope" = user ] || rm -f "$PING_FILE"
  control daemon-reload
}

job() { launchctl print "$domain/trustmonitor.agent" 2>/dev/null; }
launchd_start() {
  mkdir -p "$jobs"
  cp "$base/current/service" "$jobs/trustmonitor.agent.plist"
  launchctl bootstrap "$domain" "$jobs/trustmonitor.agent.plist"
}
launchd_stop() {
  if job > /dev/null; then launchctl bootout "$domain/trustmonitor.agent" || return; fi
  while job > /dev/null; do sleep 1; done
}
launchd_runs() { job | grep -q 'state = running'; }
launchd_failed() { job | grep -Eq 'last exit code = [0-9]|last terminating signal'; }
launchd_remove() { rm -f "$jobs/trustmonitor.agent.plist"; }

# By its command line: process ids are used again.
background_runs() {
  pid=$(cat "$base/pid" 2>/dev/null) || return 1
  { tr '\0' ' ' < "/proc/$pid/cmdline" || ps -ww -o args= -p "$pid"; } 2>/dev/null | grep -qF "$base/current"
}
background_start() {
  # shellcheck disable=SC2046 # No word where there is no setsid.
  nohup $(command -v setsid) sh "$base/current/manage" run < /dev/null >> "$log" 2>&1 &
  echo $! > "$base/pid"
}
background_stop() {
  if background_runs; then kill "$pid"; fi
  while background_runs; do sleep 1; done
}
# A process that is still starting may not show its command line yet; a zombie has ended.
background_failed() {
  pid=$(cat "$base/pid")
  ! kill -0 "$pid" 2>/dev/null || grep -qs '^State:.Z' "/proc/$pid/status"
}
background_remove() { :; }

# Beside the release that runs, and whole or not at all.
download() {
  [ ! -d "$base/releases/$RELEASE" ] || return 0
  check_machine "$base"
  part=$base/releases/partial
  rm -rf "$part"
  mkdir -p "$part/packages/agent/dist"
  place_node "$part" "$base/current"
  fetch_checked /agent.js "$AGENT_SHA256" "$part/$MAIN"
  fetch /package.json > "$part/packages/agent/package.json"
  [ ! -d "$base/current/packages/probes" ] || download_runner "$part"
  fetch '' > "$part/manage"
  chmod 755 "$part/manage"
  case $manager in
    systemd) render "$scope-unit" > "$part/service" ;;
    launchd) render launchd > "$part/service" ;;
  esac
  mv "$part" "$base/releases/$RELEASE"
}

# A field of what the agent was given when it joined.
joined() { sed -n "s/^ *\"$1\": \"\(.*\)\",*\$/\1/p" "$data/agent.json"; }

# When the process that the server hears was started; nothing if it hears none.
heard() { fetch "/votes/$(joined agent)" 2>/dev/null | sed -n 's/^since //p'; }

# Starts a release, and waits until the server hears this very process.
run_release() {
  "${manager}_stop"
  earlier=$(heard)
  ln -sfn "releases/$1" "$base/current"
  "${manager}_start" || return
  tries=120
  while [ $((tries -= 1)) -ge 0 ]; do
    sleep 1
    now=$(heard)
    if "${manager}_failed"; then return 1; fi
    if [ -n "$now" ] && [ "$now" != "$earlier" ]; then return 0; fi
  done
  return 1
}

prepare_machine() {
  case $manager-$scope in
    systemd-system)
      # For icmp checks: `ping` then needs no capability, and the service has none.
      mkdir -p /etc/sysctl.d
      echo 'net.ipv4.ping_group_range = 0 2147483647' > "$PING_FILE"
      { echo '0 2147483647' > /proc/sys/net/ipv4/ping_group_range; } 2>/dev/null ||
        echo "icmp checks need the setting in $PING_FILE, which cannot be applied here." >&2 ;;
    systemd-user)
      loginctl --no-ask-password enable-linger 2>/dev/null ||
        echo "The agent stops when you log out, until root runs: loginctl enable-linger $(id -un)" >&2 ;;
    background-*) echo "No service manager runs the agent. After a reboot, run: $command restart" >&2 ;;
  esac
}

enrol_once() {
  printf '%s\n' "$1" | NODE_EXTRA_CA_CERTS=$settings/ca.pem.new "$base/releases/$RELEASE/node" \
    "$base/releases/$RELEASE/$MAIN" join "$URL" "${TM_AGENT:-$name}" "$data" > /dev/null
}

# 3: Node.js does not trust the certificate, and the token was not sent.
enrol() {
  said=$(enrol_once "$1" 2>&1) && status=0 || status=$?
  if [ "$status" = 3 ]; then
    machine_authorities >> "$settings/ca.pem.new"
    enrol_once "$1"
    return
  fi
  [ -z "$said" ] || echo "$said" >&2
  case $said in
    *'the name '*' is taken'*) echo 'To choose a name, write TM_AGENT=NAME before the last word of the line, sh.' >&2 ;;
  esac
  return "$status"
}

join() {
  has ping || echo "ICMP checks need ping, which this machine lacks. To add it: $(name_install_command iputils-ping)" >&2
  choose_proxy "${2:-}"
  download
  mkdir -p "$settings" "${command%/*}" "${data%/*}"
  authorities=$(fetch /ca.pem)
  printf '%s\n' "$authorities" > "$settings/ca.pem.new"
  if [ ! -e "$settings/agent.env" ]; then
    defaults=$(fetch /agent.env)
    (umask 077 && printf '%s\n' "$defaults" > "$settings/agent.env")
  fi
  name=$(uname -n | tr '[:upper:]' '[:lower:]' | tr -cs 'a-z0-9\n' - | cut -c-63 | sed 's/^-*//; s/-*$//')
  [ ! -e "$data/agent.json" ] || name=$(joined agent)
  # An agent that is installed here runs on as before if joining fails.
  [ ! -e "$base/current" ] || "${manager}_stop"
  if ! enrol "$1"; then
    rm -f "$settings/ca.pem.new"
    [ ! -e "$base/current" ] || "${manager}_start"
    exit 1
  fi
  mv "$settings/ca.pem.new" "$settings/ca.pem"
  keep_proxy
  echo "$manager" > "$base/manager"
  adopt_release
  [ -z "${https_proxy:-}${HTTPS_PROXY:-}" ] ||
    echo "Checks do not use the proxy. If this machine has no direct way out, only failures inside a private region's own network count, until TM_CANARIES in $settings/agent.env names addresses that it reaches." >&2
  prepare_machine
  [ -d "$base/releases/$RELEASE/packages/probes" ] || echo "To run browser checks here too: $command browser on" >&2
  restart "$RELEASE"
}

restart() {
  run_release "$1" || fail "the server does not hear $(joined agent). See $log"
  echo "$(joined region) votes"
}

current() { basename "$(readlink "$base/current")"; }

# The releases on disk besides the current one, newest first.
others() {
  # shellcheck disable=SC2010 # Their names are plain.
  ls -t "$base/releases" | grep -vxF -e partial -e "$(current)" || true
}

release_in() { sed -n "s/^RELEASE='\(.*\)'/\1/p"; }

# A release is VERSION+BUILD.
has_version() { case $1 in "$2" | "$2"+*) ;; *) return 1 ;; esac; }

# The server and a person may both ask for a change.
lock() {
  holder=$(readlink "$base/lock" || true)
  ! kill -0 "$holder" 2>/dev/null ||
    fail "process $holder is changing the release: wait for it, or remove $base/lock if it does something else"
  [ -z "$holder" ] || rm -f "$base/lock"
  ln -s $$ "$base/lock"
  trap 'rm -f "$base/lock"' EXIT
}

# The command is a copy, so that it keeps its verbs after a rollback.
adopt_release() {
  cp "$base/releases/$RELEASE/manage" "$base/manage.new"
  mv "$base/manage.new" "$base/manage"
  ln -sfn "$base/manage" "$command"
  rm -f "$base/held" "$base/failure"
  ! has_daily_timer || auto_upgrade on
}

has_daily_timer() { [ "$manager" = systemd ] && [ -e "$units/$DAILY.timer" ]; }
is_daily_run() { has_daily_timer && control show -p ActiveState "$DAILY.service" | grep -q =activating; }
is_held() { grep -qsxF "$1" "$base/held"; }

# To the release of this script, which is the server's: an agent is never ahead of its coordinator.
switch() {
  lock
  before=$(current)
  if [ "$before" = "$RELEASE" ]; then adopt_release; echo "$RELEASE is installed already."; return; fi
  if is_held "$RELEASE" && is_daily_run; then echo "$RELEASE has failed here. To try it again: $command upgrade"; return; fi
  download
  if ! run_release "$RELEASE"; then
    ! is_daily_run || echo "$RELEASE" > "$base/held"
    restart "$before"
    rm -rf "$base/releases/$RELEASE"
    fail "$RELEASE did not get ready, see $log. Rolled back to $before."
  fi
  adopt_release
  for old in $(others); do [ "$old" = "$before" ] || rm -rf "$base/releases/$old"; done
  announce "$before" "$RELEASE"
}

announce() {
  newer=$(printf '%s\n' "${1%%+*}" "${2%%+*}" | sort -t. -k1,1n -k2,2n -k3,3n | tail -n 1)
  if [ "$newer" = "${2%%+*}" ] && ! is_held "$1"; then verb=Upgraded; else verb='Rolled back'; fi
  echo "$verb from $1 to $2. ${3:-$(joined region) votes}"
}

# To a release on disk, which takes no server. The server does not bring back the one that is left.
switch_on_disk() {
  lock
  before=$(current) outcome=
  if ! fetch /package.json > /dev/null 2>&1; then
    "${manager}_stop"
    ln -sfn "releases/$1" "$base/current"
    "${manager}_start"
    outcome="The server does not answer, so check later that it votes: $command status"
  elif ! run_release "$1"; then
    if "${manager}_failed"; then
      restart "$before"
      fail "$1 does not start, see $log. $before runs again."
    fi
    outcome="The server does not hear it yet, so check later that it votes: $command status"
  fi
  if is_held "$1"; then rm -f "$base/held"; else echo "$before" > "$base/held"; fi
  announce "$before" "$1" "$outcome"
}

rollback() {
  previous=$(others | head -n 1)
  [ -n "$previous" ] || fail "there is no release to go back to: this machine has only $(current)"
  ! is_held "$previous" || fail "the agent is rolled back already. To return to $previous, run: $command upgrade"
  switch_on_disk "$previous"
}

upgrade() {
  wanted=${1#v}
  script=$(fetch '') || { script=; [ -n "$wanted" ] || fail "cannot download the release from $URL"; }
  served=$(printf '%s\n' "$script" | release_in)
  if [ -z "$wanted" ] || has_version "$served" "$wanted"; then printf '%s\n' "$script" | sh -s switch; return; fi
  if has_version "$(current)" "$wanted"; then echo "$(current) is installed already."; return; fi
  for release in $(others); do
    if has_version "$release" "$wanted"; then switch_on_disk "$release"; return; fi
  done
  fail "there is no release $wanted. The server offers ${served:-none}, and this machine has: $({ current; others; } | xargs)"
}

# The agent starts this, so it takes nothing from the agent but the signal.
requested_upgrade() {
  rm -f "$data/upgrade-request"
  [ -e "$base/auto-upgrade" ] && "${manager}_runs" || return 0
  if said=$(sh "$base/manage" upgrade 2>&1); then printf '%s\n' "$said"; return; fi
  printf '%s\n' "$said" | tail -n 1 | sed 's/^trustmonitor: //' > "$base/failure.new"
  mv "$base/failure.new" "$base/failure"
  printf '%s\n' "$said" >&2
  exit 1
}

auto_upgrade() {
  case $1 in
    on)
      [ "$manager" != systemd ] || add_request_units
      : > "$base/auto-upgrade" ;;
    off)
      rm -f "$base/auto-upgrade"
      remove_trigger "$ON_REQUEST.path" ;;
    *) usage ;;
  esac
  remove_trigger "$DAILY.timer"
}

add_request_units() {
  rm -f "$data/upgrade-request"
  cat > "$units/$ON_REQUEST.service" << END
[Unit]
Description=Upgrade the TrustMonitor agent to the version of its server

[Service]
Type=oneshot
ExecStart="$base/manage" requested-upgrade
END
  cat > "$units/$ON_REQUEST.path" << END
[Unit]
Description=Wait for the TrustMonitor server to ask for an upgrade

[Path]
PathExists=$data/upgrade-request

[Install]
WantedBy=paths.target
END
  control enable --now "$ON_REQUEST.path"
}

# A timer or a path unit, with its service.
remove_trigger() {
  [ "$manager" = systemd ] && [ -e "$units/$1" ] || return 0
  control disable --now "$1"
  rm -f "$units/$1" "$units/${1%.*}.service"
}

fact() { [ -z "$2" ] || printf '%-13s %s\n' "$1" "$2"; }

# Fails unless the agent runs and the server hears it.
show_status() {
  [ -r "$data/agent.json" ] || fail "cannot read $data/agent.json: use sudo if root installed the agent"
  served=$(fetch '' 2>/dev/null | release_in) code=1
  if ! "${manager}_runs"; then state="stopped. To start it: $command restart"
  elif [ -z "$served" ]; then state='running, but the server does not answer'
  elif [ -z "$(heard)" ]; then state='running, but the server does not hear it'
  else state='running, and the server hears it' code=0; fi
  fact agent "$(joined agent) in $(joined region)"
  fact state "$state"
  fact release "$(current)"
  fact 'also on disk' "$(others | xargs)"
  fact server "$URL${served:+, with $served}"
  fact auto-upgrade "$(if [ -e "$base/auto-upgrade" ] || has_daily_timer; then echo on; else echo off; fi)"
  fact 'rolled back' "$(sed 's/^/from /' "$base/held" 2>/dev/null)"
  fact 'last failure' "$(cat "$base/failure" 2>/dev/null)"
  fact log "$log"
  return "$code"
}

logs() {
  case $1 in *[!0-9]*) fail "\"$1\" is not a number of lines, such as 200" ;; esac
  if [ "$manager" = systemd ]; then
    journalctl "--$scope" --no-pager -n "$1" -u trustmonitor-agent -u "$ON_REQUEST"
  else tail -n "$1" "$log"; fi
}

ban_helper() {
  [ "$manager-$scope" = systemd-system ] || fail 'the ban helper needs root and systemd'
  case $1 in
    on) add_ban_helper "$2" ;;
    off) remove_ban_helper ;;
    *) usage ;;
  esac
  restart "$(current)"
}

add_ban_helper() {
  case ,$1, in *[!0-9,]* | *,,*) fail "\"$1\" is not a list of ports, such as 80,443" ;; esac
  command -v nft > /dev/null || fail 'install nftables, then try again'
  unit=$(render ban-helper-unit)
  getent group trustmonitor-bans > /dev/null || groupadd --system trustmonitor-bans
  mkdir -p "$units/${BANS_DROP_IN%/*}"
  printf '%s\n' "$unit" | sed "s/@PORTS@/$1/" > "$units/trustmonitor-ban-helper.service"
  printf '[Service]\nSupplementaryGroups=trustmonitor-bans\n' > "$units/$BANS_DROP_IN"
  control enable trustmonitor-ban-helper
  control restart trustmonitor-ban-helper
  until [ -S /run/trustmonitor-bans/helper.sock ]; do
    if ! control is-active trustmonitor-ban-helper; then
      remove_ban_helper
      fail 'the ban helper did not start: see journalctl -u trustmonitor-ban-helper'
    fi
    sleep 1
  done
}

# Without the drop-in, a helper on this machine is the operator's own.
remove_ban_helper() {
  [ -e "$units/$BANS_DROP_IN" ] || return 0
  control disable --now trustmonitor-ban-helper
  rm -f "$units/trustmonitor-ban-helper.service" "$units/$BANS_DROP_IN"
  rmdir "$units/${BANS_DROP_IN%/*}" 2>/dev/null || true
  # Permanent bans would outlast it.
  nft delete table inet trustmonitor 2>/dev/null || true
}

# The process that drives a browser, into the folder of a release.
download_runner() {
  fetch /browser.json | "$1/node" -e 'const [fs, path] = [require("fs"), require("path")];
    const { agent, files } = JSON.parse(fs.readFileSync(0, "utf8"));
    if (agent !== process.argv[2]) process.exit(1);
    for (const [name, text] of Object.entries(files)) {
      const file = path.join(process.argv[1], "packages/probes", name);
      fs.mkdirSync(path.dirname(file), { recursive: true });
      fs.writeFileSync(file, text);
    }' "$1" "$AGENT_SHA256" || fail "cannot download the browser's runner: run \`$command upgrade\`, then try again"
}

find_chromium() {
  for name in chromium-headless-shell /usr/lib64/chromium-browser/headless_shell google-chrome-stable chromium; do
    if found=$(command -v "$name"); then readlink -f "$found"; return; fi
  done
  return 1
}

add_browser() {
  if [ "$(uname -s)" = Linux ] && ! { find_chromium && command -v bwrap; } > /dev/null; then
    if [ "$(id -u)" != 0 ] || [ -n "$root" ]; then :
    elif command -v apt-get > /dev/null; then
      apt-get -q update && apt-get -qy install bubblewrap && { find_chromium || apt-get -qy install chromium-headless-shell; }
    elif command -v dnf > /dev/null; then dnf -qy install bubblewrap chromium-headless
    fi >&2 || true
    { find_chromium && command -v bwrap; } > /dev/null || fail 'install bubblewrap, and Chromium or Google Chrome, then try again'
  fi
  # After a rollback, this script is newer than the agent.
  AGENT_SHA256=$(sed -n "s/^AGENT_SHA256='\(.*\)'/\1/p" "$base/current/manage")
  download_runner "$base/current"
  [ "$manager-$scope" = systemd-system ] || return 0
  getent passwd trustmonitor-browser > /dev/null ||
    useradd --system --user-group --home-dir /nonexistent --shell /usr/sbin/nologin trustmonitor-browser
  unit=$(render browser-unit)
  printf '%s\n' "$unit" | sed "s#@PROGRAMS@#$(find_chromium) $(command -v bwrap)#" > "$units/trustmonitor-browser@.service"
  render browser-socket > "$units/trustmonitor-browser.socket"
  mkdir -p "$units/${BROWSER_DROP_IN%/*}"
  printf '[Service]\nSupplementaryGroups=trustmonitor-browser\nEnvironment=TM_BROWSER=unix:/run/trustmonitor-browser.sock\n' \
    > "$units/$BROWSER_DROP_IN"
  control enable --now trustmonitor-browser.socket
}

remove_browser_service() {
  [ -e "$units/$BROWSER_DROP_IN" ] || return 0
  control disable --now trustmonitor-browser.socket
  rm -f "$units/trustmonitor-browser@.service" "$units/trustmonitor-browser.socket" "$units/$BROWSER_DROP_IN"
  rmdir "$units/${BROWSER_DROP_IN%/*}" 2>/dev/null || true
}

browser() {
  case $1 in
    on) add_browser ;;
    off) remove_browser_service; rm -rf "$base/current/packages/probes" ;;
    *) usage ;;
  esac
  restart "$(current)"
}

uninstall() {
  case $1 in '' | --purge) ;; *) usage ;; esac
  name=$(joined agent)
  "${manager}_stop"
  "${manager}_remove"
  rm -rf "$base" "$command"
  # systemd has moved the folder, and left a link.
  if [ -n "$1" ]; then rm -rf "$(cd "$data" && pwd -P)" "$data" "$settings/agent.env"
  else echo "Kept its keys in $data."; fi
  echo "Removed the agent. Unless it comes back, run on the server: trustmonitor agents delete $name"
}

run() {
  set -a
  export TM_DATA_DIR="$data" NODE_EXTRA_CA_CERTS="$settings/ca.pem"
  export MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=16384
  # shellcheck source=/dev/null
  . "$settings/agent.env"
  exec "$base/current/node" "$base/current/$MAIN"
}

usage() {
  echo 'usage: trustmonitor-agent status | logs [LINES] | restart | stop | run | upgrade [VERSION] | rollback | auto-upgrade on|off | browser on|off | ban-helper on [PORTS]|off | uninstall [--purge]' >&2
  exit 2
}

manage() {
  [ -e "$base/current" ] || fail "no agent is installed in $base: use sudo if root installed it"
  # The agent follows a server that is renamed, and this copy of the script follows the agent.
  [ ! -r "$data/agent.json" ] || URL=$(joined apiUrl)
  recall_proxy
  case $1 in
    status) show_status ;;
    logs) logs "${2:-50}" ;;
    restart) restart "$(current)" ;;
    stop) "${manager}_stop" ;;
    run) run ;;
    upgrade) [ $# -le 2 ] || usage; upgrade "${2:-}" ;;
    rollback) [ $# = 1 ] || fail "rollback takes no argument: to choose a release, run \`$command upgrade VERSION\`"; rollback ;;
    requested-upgrade) requested_upgrade ;;
    switch) switch ;;
    auto-upgrade) auto_upgrade "${2:-}"; echo "auto-upgrade is $2." ;;
    ban-helper) ban_helper "${2:-}" "${3:-80,443}" ;;
    browser) browser "${2:-}" ;;
    uninstall) uninstall "${2:-}" ;;
    *) usage ;;
  esac
}

locate
case ${1:-} in
  '') [ "${0##*/}" != trustmonitor-agent ] || usage ;;
  tmj_*) join "$1" ;;
  *) manage "$@" ;;
esac
