#!/bin/sh
# Installs the command line `trustmonitor` in its server's version, or upgrades it. Arguments are then passed to it.
# TM_BIN names the folder for the command, which then also holds the program.
set -eu
umask 022
CLI_SHA256=@CLI_SHA256@
# shellcheck source-path=SCRIPTDIR
. ./install-shared.sh

locate() {
  if [ -n "${TM_BIN:-}" ]; then
    mkdir -p "$TM_BIN"
    bin=$(cd "$TM_BIN" && pwd) base=$bin/.trustmonitor-cli
  elif [ "$(id -u)" = 0 ]; then bin=/usr/local/bin base=/usr/local/lib/trustmonitor-cli
  else
    bin=$HOME/.local/bin base=$HOME/.local/lib/trustmonitor-cli
    [ ! -w /usr/local/bin ] || bin=/usr/local/bin
  fi
}

# A server's own command, or another program of that name, must stay.
is_foreign() { [ -e "$bin/$1" ] && [ "$(readlink "$bin/$1")" != "$base/trustmonitor" ]; }

# Whole or not at all. The folder keeps its name, because the Terraform provider refers to it.
download() {
  mkdir -p "${base%/*}"
  scratch=$(mktemp -d "$base.XXXXXX")
  trap 'rm -rf "$scratch"' EXIT
  fetch_checked /cli.tgz "$CLI_SHA256" "$scratch/cli.tgz"
  tar -xzf "$scratch/cli.tgz" -C "$scratch"
  place_node "$scratch/package" "$base"
  [ -z "$PIN" ] || fetch /ca.pem > "$scratch/package/ca.pem"
  version=$("$scratch/package/trustmonitor" --version)
  [ ! -e "$base" ] || mv "$base" "$scratch/earlier"
  mv "$scratch/package" "$base"
}

# In a function, so that a script that was cut short does nothing.
main() {
  locate
  ! is_foreign trustmonitor ||
    fail "$bin/trustmonitor was installed in another way. Remove it, or choose a folder: write TM_BIN=FOLDER before sh"
  check_machine "$base" tar gzip
  download
  mkdir -p "$bin"
  for name in trustmonitor tm; do is_foreign "$name" || ln -sf "$base/trustmonitor" "$bin/$name"; done
  echo "Installed trustmonitor $version in $bin."
  case :$PATH: in
    *":$bin:"*) ;;
    *) echo "That folder is not on your PATH. To add it: export PATH=\"$bin:\$PATH\"" >&2 ;;
  esac
  [ -z "$PIN" ] ||
    echo "The server has its own certificate authority. To trust it: export NODE_EXTRA_CA_CERTS=\"$base/ca.pem\"" >&2
  [ $# = 0 ] || "$bin/trustmonitor" "$@" < /dev/null
}

main "$@"
