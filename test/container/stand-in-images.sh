#!/bin/bash
# Makes stand-ins for the Dockerfile's two base images from Debian's and npm's packages, so that the test needs no
# image registry: stand-in-images.sh NODE-IMAGE NATS-IMAGE. An image that podman already has is kept.
set -euo pipefail
scratch=$(mktemp -d)
trap 'rm -rf --one-file-system "$scratch"' EXIT
cd "$scratch"
chmod 755 .

make_node() {
  local major suite prefix=root/usr/local
  IFS=- read -r major suite _ <<< "${1##*:}"
  mmdebstrap --quiet --variant=minbase --mode=root --include=libatomic1 --dpkgopt=force-unsafe-io \
    --dpkgopt='path-exclude=/usr/share/'{man,locale,doc}'/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
    --aptopt='Dir::Cache::pkgcache ""; Dir::Cache::srcpkgcache ""; DPkg::Post-Invoke { "rm -f /var/cache/apt/archives/*.deb"; };' \
    "$suite" root
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin root/usr/sbin/policy-rc.d
  mkdir -p $prefix/lib/node_modules/npm $prefix/etc
  tar -xf "$(npm pack --silent "node-linux-$(node -p process.arch)@$major")" -C $prefix --strip-components=1 package/bin/node
  tar -xf "$(npm pack --silent npm@11)" -C $prefix/lib/node_modules/npm --strip-components=1
  ln -s ../lib/node_modules/npm/bin/npm-cli.js $prefix/bin/npm
  echo cafile=/run/build-ca.pem > $prefix/etc/npmrc
  tar -C root -c . | podman import --quiet --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' - "$1"
}

# Only Debian's unstable suite has a release that its makers still support.
make_nats() {
  mkdir -p lists/partial broker/usr/local/bin
  echo 'deb http://deb.debian.org/debian unstable main' > sources.list
  local apt=(apt-get -qq -o "Dir::Etc::sourcelist=$PWD/sources.list" -o Dir::Etc::sourceparts=-
    -o "Dir::State::lists=$PWD/lists" -o "Dir::Cache=$PWD" -o Acquire::Languages=none)
  "${apt[@]}" update
  "${apt[@]}" download nats-server
  dpkg-deb --extract nats-server_*.deb package
  mv package/usr/*bin/nats-server broker/usr/local/bin/
  tar -C broker -c . | podman import --quiet - "$1"
}

podman image exists "$1" || make_node "$1"
podman image exists "$2" || make_nats "$2"
