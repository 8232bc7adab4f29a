#!/bin/sh
# Installs Kontiki @VERSION@. Run it as root.
# With apt or dnf, it adds Kontiki's signed repository, and passes its arguments to the package manager.
# On other hosts, or with --archive, it unpacks the tar archive after checking it against the checksum below.
set -eu
url='@URL@'
version='@VERSION@'
key='@KEY@'
checksums='@CHECKSUMS@'

fail() {
  echo "error: $*" >&2
  exit 1
}

install_with_apt() {
  mkdir -p /etc/apt/keyrings /etc/apt/sources.list.d
  printf '%s\n' "$key" >/etc/apt/keyrings/kontiki.asc
  printf '%s\n' 'Types: deb' "URIs: $url" 'Suites: ./' 'Signed-By: /etc/apt/keyrings/kontiki.asc' \
    >/etc/apt/sources.list.d/kontiki.sources
  apt-get update || echo 'warning: a repository could not be read' >&2
  DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-remove "$@" "kontiki=$version"
}

install_with_dnf() {
  mkdir -p /etc/pki/rpm-gpg /etc/yum.repos.d
  printf '%s\n' "$key" >/etc/pki/rpm-gpg/RPM-GPG-KEY-kontiki
  printf '%s\n' '[kontiki]' 'name=Kontiki' "baseurl=$url" 'gpgcheck=1' 'repo_gpgcheck=1' \
    'gpgkey=file:///etc/pki/rpm-gpg/RPM-GPG-KEY-kontiki' >/etc/yum.repos.d/kontiki.repo
  dnf install --assumeyes --refresh "$@" "kontiki-$version"
}

install_archive() {
  file=kontiki_${version}_$architecture.tar.gz
  expected=$(printf '%s\n' "$checksums" | grep -F " $file") || fail "this release has no archive for $architecture"
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  curl --fail --location --output "$work/$file" "$url/$version/$file" || fail "cannot download $url/$version/$file with curl"
  [ "$(cd "$work" && sha256sum "$file")" = "$expected" ] || fail "$file was changed or damaged, so nothing was installed"
  tar -xzf "$work/$file" -C / --no-overwrite-dir
  [ ! -d /run/systemd/system ] || systemctl daemon-reload
}

main() {
  case $(uname -sm) in
    'Linux x86_64') architecture=amd64 ;;
    'Linux aarch64') architecture=arm64 ;;
    *) fail "the packages are for Linux on amd64 or arm64. The clients for other systems are in $url/$version/kontiki-client_$version.zip" ;;
  esac
  [ "$(id -u)" = 0 ] || fail 'this script installs a package: run it as root'
  umask 022
  if [ "${1:-}" = --archive ]; then
    install_archive
  elif command -v dnf >/dev/null && [ ! -e /etc/debian_version ]; then
    install_with_dnf "$@"
  elif command -v apt-get >/dev/null; then
    install_with_apt "$@"
  else
    install_archive
  fi
  echo "Kontiki $version is installed. To start a cluster, run: sudo kontiki up"
}

# This line is the last, so that a partly downloaded script does nothing.
main "$@"
