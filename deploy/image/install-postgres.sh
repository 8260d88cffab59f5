#!/bin/sh
# Unpacks Debian's PostgreSQL and installs the libraries that it loads. Installing its package would add
# LLVM for a JIT that is turned off, Perl, a cluster, and a TLS key that all copies of the image would share.
set -eu
cd "$(mktemp -d)"
major=$(apt-cache depends postgresql | sed -n 's/.*Depends: postgresql-\([0-9]*\)$/\1/p')
apt-get -o APT::Sandbox::User=root download "postgresql-$major" "postgresql-client-$major"

mkdir -p /var/lib/dpkg/status.d
for package in *.deb; do
  dpkg-deb --extract "$package" /
  # Where vulnerability scanners look for packages that were only unpacked.
  dpkg-deb --field "$package" > "/var/lib/dpkg/status.d/${package%%_*}"
  dpkg-deb --field "$package" Depends | tr , '\n' >> depends
done
# With libnss-wrapper, initdb runs as a user id that has no name here, such as a NAS's own.
apt-get satisfy --yes --no-install-recommends libnss-wrapper "$(grep -E '^ ?(z?lib|tzdata)' depends | grep -v libllvm | paste -sd,)"

home=/usr/lib/postgresql/$major
ln -s "$home/bin/psql" "$home/bin/pg_dump" "$home/bin/pg_restore" /usr/local/bin/
rm -rf "$home"/lib/bitcode "$home"/lib/llvmjit* "/usr/share/postgresql/$major/man" /usr/share/locale/*/ "$PWD"
