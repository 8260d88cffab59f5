# shellcheck shell=sh
URL=@URL@
PIN=@PIN@

fail() { echo "trustmonitor: $1" >&2; exit 1; }
has() { command -v "$1" > /dev/null 2>&1; }

# 90: the server has another key now, which is fine if an authority of this machine vouches for it.
fetch() {
  set -- -fsS --connect-timeout "${connect_s:-8}" --speed-time 60 "$URL/install$1"
  if [ -z "$PIN" ]; then curl "$@"; return; fi
  { complaint=$(curl -k --pinnedpubkey "$PIN" "$@" 2>&1 >&3) && status=0 || status=$?; } 3>&1
  case $status in
    0) ;;
    90) curl "$@" ;;
    *) echo "$complaint" >&2; return "$status" ;;
  esac
}

# fetch_checked PATH SHA256 FILE
fetch_checked() {
  fetch "$1" > "$3" || fail "cannot download $URL/install$1"
  sum=$(if has sha256sum; then sha256sum; else shasum -a 256; fi < "$3")
  [ "${sum%% *}" = "$2" ] || fail "the download of $URL/install$1 is damaged: try again"
}

# The command that installs packages here. It takes Debian's names.
name_install_command() {
  if has apt-get; then echo "apt-get install $*"
  elif has zypper; then echo "zypper install $*" | sed 's/iputils-ping/iputils/'
  elif has apk; then echo "apk add $*"
  else echo "dnf install $*" | sed 's/libatomic1/libatomic/; s/libstdc++6/libstdc++/; s/iputils-ping/iputils/'; fi
}

has_library() {
  for folder in /lib64 /usr/lib64 /usr/lib /lib/"$(uname -m)"-linux-gnu /usr/lib/"$(uname -m)"-linux-gnu; do
    [ ! -e "$folder/$1" ] || return 0
  done
  PATH=$PATH:/sbin ldconfig -p 2>/dev/null | grep -qF "$1 "
}

is_new_enough() {
  "$1" -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null
}

# As Node.js names it.
name_platform() {
  echo "$(uname -s)-$(uname -m)" | tr '[:upper:]' '[:lower:]' | sed 's/x86_64/x64/; s/aarch64/arm64/; s/ppc64le/ppc64/'
}

# What no package can fix for the server's Node.js. A 32-bit Raspberry Pi OS has a 64-bit kernel, so uname does not tell.
check_system() {
  [ "$(getconf LONG_BIT 2>/dev/null)" != 32 ] || fail 'Node.js 26 needs a 64-bit system, and this one has 32 bits'
  glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null) || glibc=
  case $glibc in
    'glibc 2.'? | 'glibc 2.1'? | 'glibc 2.2'[0-7]) fail "Node.js 26 needs glibc 2.28 or newer, and this system has $glibc" ;;
    '') ! ls /lib/ld-musl-* > /dev/null 2>&1 ||
      fail 'this system uses musl, and the server has Node.js only for glibc: install Node.js 26 or newer, then try again' ;;
  esac
}

# check_machine FOLDER PROGRAM...: names all that is missing at once, before anything is downloaded into FOLDER.
check_machine() {
  nearest=$1 missing='' needed_mb=60
  shift
  if ! is_new_enough "$(command -v node)"; then
    needed_mb=260
    case " $* " in *' gzip '*) ;; *) set -- "$@" gzip ;; esac
    if [ "$(uname -s)" = Linux ]; then
      check_system
      has_library libatomic.so.1 || missing="$missing libatomic1"
      has_library libstdc++.so.6 || missing="$missing libstdc++6"
    fi
  fi
  for program; do has "$program" || missing="$missing $program"; done
  has sha256sum || has shasum || missing="$missing coreutils"
  [ -z "$missing" ] || fail "this machine lacks$missing. Run \`$(name_install_command "${missing# }")\` as root, then try again"
  while [ ! -d "$nearest" ]; do nearest=$(dirname "$nearest"); done
  free_kb=$(df -Pk "$nearest" 2>/dev/null | sed -n '2s/.* \([0-9][0-9]*\)  *[0-9]*% .*/\1/p')
  [ -z "$free_kb" ] || [ "$free_kb" -ge $((needed_mb * 1024)) ] ||
    fail "$nearest has $((free_kb / 1024)) MB free: make room for $needed_mb MB, then try again"
}

# Prints `ready SHA256`, or why the server has no Node.js for this machine.
await_node() {
  while answer=$(fetch "/node-status/$(name_platform)" 2>/dev/null); do
    if [ "$answer" != preparing ]; then echo "$answer"; return; fi
    echo "The server is preparing Node.js for $(name_platform)..." >&2
  done
  echo "the server offers no Node.js for $(name_platform)."
}

# place_node FOLDER EARLIER_FOLDER. The system's Node.js gets its updates. Services see no home folders, where
# version managers put theirs.
place_node() {
  found=$(command -v node || true)
  if is_new_enough "$found"; then
    real=$("$found" -p process.execPath)
    case $real in
      */Cellar/*) ln -s "$found" "$1/node" ;;
      /usr/*) ln -s "$real" "$1/node" ;;
      *) cp "$real" "$1/node" ;;
    esac
    return
  fi
  offer=$(await_node)
  case $offer in
    'ready '*)
      if grep -qsxF "$offer" "$2/node.origin" && is_new_enough "$2/node"; then ln "$2/node" "$1/node" || cp "$2/node" "$1/node"
      else
        fetch_checked "/node/$(name_platform)" "${offer#ready }" "$1/node.gz"
        gzip -d "$1/node.gz"
        chmod 755 "$1/node"
      fi
      echo "$offer" > "$1/node.origin" ;;
    *)
      is_new_enough "$2/node" || fail "$offer Or install Node.js 26 or newer here, then try again"
      cp -P "$2/node" "$1/node" ;;
  esac
  said=$("$1/node" -e 0 2>&1) || fail "Node.js for $(name_platform) does not start here: $said"
}
