#!/bin/sh
# Installs a release of Keelson for one user: install.sh URL [--prefix DIR] [--sha256 SUM]
# URL has the release's tarballs and SHA256SUMS, and can be a local folder. The files go to DIR/opt/keelson, and
# links to the programs to DIR/bin. DIR is ~/.local by default. --sha256 pins the tarball's checksum.
set -eu

fail() {
  printf 'install.sh: %s\n' "$1" >&2
  exit 1
}

usage() {
  echo "usage: install.sh URL [--prefix DIR] [--sha256 SUM]" >&2
  exit 2
}

parse() {
  url='' prefix='' pinned=''
  while [ $# -gt 0 ]; do
    case $1 in
      --prefix | --sha256)
        [ -n "${2:-}" ] || usage
        if [ "$1" = --prefix ]; then prefix=$2; else pinned=$2; fi
        shift
        ;;
      -*) usage ;;
      *)
        [ -z "$url" ] || usage
        url=${1%/}
        ;;
    esac
    shift
  done
  [ -n "$url" ] || usage
  prefix=${prefix:-$HOME/.local}
  # The links are absolute, because the folder that holds them may itself be a link.
  case $prefix in /*) ;; *) prefix=$PWD/$prefix ;; esac
  if [ -d "$url" ]; then url=file://$(cd "$url" && pwd | sed 's/%/%25/g; s/ /%20/g; s/#/%23/g; s/?/%3F/g'); fi
}

check_machine() {
  [ "$(uname -s)" = Linux ] || fail "Keelson's releases run only on Linux, and this is $(uname -s)"
  case $(uname -m) in
    x86_64) architecture=amd64 ;;
    aarch64) architecture=arm64 ;;
    *) fail "there are no releases for $(uname -m)" ;;
  esac
  for tool in curl tar gzip sha256sum realpath; do
    command -v $tool > /dev/null || fail "$tool is missing"
  done
}

# Without TLS, whoever can change the tarball can also change the list of checksums.
check_url() {
  case $url in
    https://* | file://*) return ;;
    http://*) ;;
    *) fail "$url is neither a URL nor a folder" ;;
  esac
  [ -z "$pinned" ] || return 0
  printf '%s\n' "$url" | grep -Eq '^http://(127\.0\.0\.1|localhost)(:[0-9]+)?(/|$)' ||
    fail "$url has no TLS: use https, or give the tarball's checksum with --sha256"
}

# Programs from another installation are not ours to replace.
check_links() {
  for program in $programs; do
    link=$prefix/bin/$program
    if [ -e "$link" ] || [ -L "$link" ]; then
      [ "$(realpath -m "$link")" = "$(realpath -m "$prefix/opt/keelson/bin/$program")" ] ||
        fail "$link is from another installation: remove it, or give another --prefix"
    fi
  done
}

# These units of 0.4.0 run commands that no longer exist.
check_units() {
  for unit in multi-user.target.wants/keelson-mirror.service timers.target.wants/keelson-backup.timer; do
    file=$(realpath -m "/etc/systemd/system/$unit")
    # `systemctl edit --full` copies a timer without its service.
    [ ! -e "$file" ] || [ -e "${file%.*}.service" ] || file=$prefix/lib/systemd/system/${unit#*/}
    folder=$(sed -En 's#^ExecStart=(.*)/(bin/keelsonctl|lib/keelson/keelson-backup) .*#\1/#p' "${file%.*}.service" 2> /dev/null) || continue
    if [ -n "$folder" ] && [ "$(realpath -m "$folder")" = "$(realpath -m "$prefix")" ]; then
      fail "the new programs would end the backups of ${unit#*/}: replace that unit first, as the upgrade guide says"
    fi
  done
}

fetch() {
  curl --fail --silent --show-error --location --proto-redir =https --retry 3 --connect-timeout 30 \
    --output "$work/$1" --url "$url/$1" || fail "cannot download $url/$1"
}

download() {
  fetch SHA256SUMS
  grep -E "^[0-9a-f]{64}  keelson-[0-9][0-9A-Za-z.+-]*-linux-$architecture\.tar\.gz$" "$work/SHA256SUMS" > "$work/entry" ||
    fail "$url has no tarball for $architecture"
  [ "$(wc -l < "$work/entry")" -eq 1 ] || fail "$url has several releases: name the folder of one"

  read -r listed tarball < "$work/entry"
  fetch "$tarball"
  actual=$(sha256sum < "$work/$tarball" | cut -d ' ' -f 1)
  for expected in "$listed" ${pinned:+"$pinned"}; do
    [ "$actual" = "$expected" ] || fail "$tarball has the checksum $actual instead of $expected"
  done
}

# The tarball has all libraries but the C library, so that is the usual reason for a failure.
check_programs() {
  for program in keelson keelsonctl; do
    if output=$("$work/new/bin/$program" --version 2>&1); then continue; fi

    present=$(getconf GNU_LIBC_VERSION 2> /dev/null) || present="another C library"
    needed=$(printf '%s\n' "$output" | sed -n 's/.*GLIBC_\([0-9.]*\).*/\1/p' | sort -t . -k 1,1n -k 2,2n | tail -n 1)
    if [ -n "$needed" ] || [ "$present" = "another C library" ]; then
      fail "this release needs glibc${needed:+ $needed or newer}, and this system has $present: use the container image"
    fi
    fail "$program does not run here: $output"
  done
}

# An upgrade deletes the old folder, which must hold nothing but a release.
check_folder() {
  for path in "$prefix"/opt/keelson/* "$prefix"/opt/keelson/.[!.]*; do
    if [ -e "$path" ] && [ ! -e "$work/new/${path##*/}" ]; then
      fail "$path is no part of a release: move it elsewhere, or give another --prefix"
    fi
  done
}

replace() {
  if [ -e "$prefix/opt/keelson" ]; then mv "$prefix/opt/keelson" "$work/old"; fi
  mv "$work/new" "$prefix/opt/keelson"
  for program in $programs; do ln -sfn "$prefix/opt/keelson/bin/$program" "$prefix/bin/$program"; done
}

main() {
  programs="keelson keelsonctl kubectl-keelson kubectl_complete-keelson"
  parse "$@"
  check_machine
  check_url
  check_links
  check_units
  if [ -e "$prefix/opt/keelson" ] && [ ! -L "$prefix/bin/keelsonctl" ]; then
    fail "$prefix/opt/keelson is from another installation: move it aside, or give another --prefix"
  fi

  mkdir -p "$prefix/bin" "$prefix/opt" || fail "cannot write to $prefix: give another --prefix"
  # On the same file system, the new files take their place in one step.
  work=$(mktemp -d "$prefix/opt/.keelson.XXXXXX") || fail "cannot write to $prefix: give another --prefix"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 1' HUP INT TERM

  download
  mkdir "$work/new"
  tar -xzf "$work/$tarball" -C "$work/new" --strip-components=1 --no-same-owner
  check_programs
  check_folder
  replace

  version=$("$prefix/bin/keelsonctl" --version) || fail "the links in $prefix/bin do not lead to the programs"
  echo "Installed Keelson $version in $prefix/bin"
  case :$PATH: in
    *:"$prefix/bin":*) ;;
    *) echo "That folder is not on your PATH yet." ;;
  esac
}

# A download that was cut short does not reach this line.
main "$@"
