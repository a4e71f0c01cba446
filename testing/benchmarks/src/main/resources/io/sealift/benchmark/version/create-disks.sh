#!/bin/bash
# Creates older.raw, a small Debian disk, in the current directory, and three newer versions of it. Needs no root.
# usage: create-disks.sh versions|outdated
# "outdated" adds outdated.raw: older.raw before its updates. The file "updated" then lists the updated packages.
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin LC_ALL=C
packages=gcc,git,libc6-dev,openssh-server,python3,systemd-sysv,vim
added=nodejs

# Root mounts /dev in the new system. Other processes must not see this, because they may delete the directory.
as_root=()
if unshare --mount true 2>/dev/null; then as_root=(env TMPDIR="$PWD" unshare --mount); fi

# Installs packages into an empty directory, from the sources in a file.
install_system() {
  local system=('' "$1.tar" "$3")
  # Ubuntu has none of Debian's sources. Then mmdebstrap chooses them.
  [ -s "$3" ] || system=(bookworm "$1.tar")
  rm -rf "$1"
  "${as_root[@]}" mmdebstrap --variant=minbase --include="$2" "${system[@]}"
  mkdir "$1"
  tar -x --no-same-owner --exclude './dev/*' -f "$1.tar" -C "$1"
  rm "$1.tar"
  (cd "$1" && find . -type f -exec cksum {} + | sort) >"$1.files"
}

create_disk() {
  truncate -s 1G "$2.raw"
  mke2fs -q -t ext4 -d "$1" "$2.raw"
}

# Writes new and changed files into a copy of the older disk, up to this number of bytes. Cuts the last file.
change_disk() {
  cp --sparse=always older.raw "$1.raw"
  (cd new && find . -mindepth 1 -type d -printf 'mkdir "%P"\n') >changes
  comm -13 old.files new.files | sort -k 3 | awk -v left="$2" 'left > 0 {
    size = $2
    sub(/^[0-9]+ [0-9]+ \.\//, "")
    if (size > left) system("truncate -s " left " \"new/" $0 "\"")
    left -= size
    name = $0
    sub(/.*\//, "", name)
    printf "cd \"/%s\"\nrm \"%s\"\nwrite \"new/%s\" \"%s\"\n", substr($0, 1, length($0) - length(name)), name, $0, name
  }' >>changes
  debugfs -w -f changes "$1.raw" >changes.log 2>&1
  # debugfs succeeds even if a command fails.
  [ "$(grep -c '^Allocated inode' changes.log)" = "$(grep -c '^write' changes)" ]
}

# Prints the name and the version of each package on a disk.
packages_on() {
  debugfs -R 'cat /var/lib/dpkg/status' "$1.raw" 2>/dev/null |
    awk '/^Package:/ { name = $2 } /^Version:/ { print name, $2 }' | sort
}

versions() {
  if [ -e complete ]; then return; fi
  # The package sources of this machine.
  # shellcheck disable=SC2016 # apt-get fills them in.
  apt-get indextargets 'Created-By: Packages' 'Origin: Debian' \
    --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' >sources
  install_system old "$packages" sources
  install_system new "$packages,$added" sources
  create_disk old older
  create_disk new rebuilt
  change_disk added "$((1 << 40))"
  change_disk slightly "$(($(awk '{ sum += $2 } END { print sum }' old.files) / 20))"
  rm -r old new
  touch complete
}

outdated() {
  if [ ! -e outdated.raw ]; then
    # Suites with updates have names like bookworm-security.
    awk '$3 !~ /-/' sources >release-sources
    [ -s release-sources ] || echo 'deb http://deb.debian.org/debian bookworm main' >release-sources
    install_system release "$packages" release-sources
    rm -f unfinished.raw
    create_disk release unfinished
    rm -r release
    mv unfinished.raw outdated.raw
  fi
  join <(packages_on outdated) <(packages_on older) | while read -r name before after; do
    if dpkg --compare-versions "$before" lt "$after"; then echo "$name $before $after"; fi
  done >updated
}

"$1"
