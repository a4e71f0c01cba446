#!/bin/bash
# Creates the versions of a large disk: Debian in its first GiB, and then a file system with programs from /usr.
# Keeps the parts in the current directory, which has the results of "create-disks.sh outdated". Needs root.
# usage: create-large-disk.sh parts MIB            creates the parts for a disk with at least this much data
#        create-large-disk.sh programs MIB DISK    creates DISK with an empty first GiB
#        create-large-disk.sh week 1|2|3 DISK      replaces the first GiB of DISK
#        create-large-disk.sh files WEEK DISK      replaces 30 files after the first GiB of DISK, in place
#        create-large-disk.sh rebuilt MIB DISK     creates DISK as one new file system with all files of week 3
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin LC_ALL=C DEBIAN_FRONTEND=noninteractive
# In a mount namespace, no mount outlives the script.
if [ -z "${IN_NAMESPACE-}" ]; then
  IN_NAMESPACE=yes exec unshare --mount bash -c "${BASH_EXECUTION_STRING:-$(<"$0")}" "$0" "$@"
fi
mkdir -p mounted

# Prints the updates of a week. Week 3 gets every fifth source package, and week 2 gets the others.
updates_of() {
  # shellcheck disable=SC2016 # dpkg-query fills them in.
  cut -d ' ' -f 1 updated | xargs chroot mounted dpkg-query -W -f '${source:Package} ${Package}\n' | sort |
    awk -v week="$1" '!seen[$1]++ { sources++ } (sources % 5 == 0 ? 3 : 2) == week { print $2 }'
}

# Installs the updates of a week with dpkg, in a copy of the previous week's disk.
install_updates() {
  cp --sparse=always "week-$(($1 - 1)).raw" updating.raw
  mount -o loop,noatime,noinit_itable updating.raw mounted
  mount --bind /dev mounted/dev
  mount -t proc proc mounted/proc
  mount -t tmpfs packages mounted/mnt
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin mounted/usr/sbin/policy-rc.d
  updates_of "$1" >"week-$1.packages"
  (cd mounted/mnt && xargs apt-get -qq -o APT::Sandbox::User=root download) <"week-$1.packages"
  chroot mounted sh -c 'dpkg -i --force-unsafe-io,depends /mnt/*.deb'
  sync -f mounted
  fstrim mounted
  umount -R mounted
  mv updating.raw "week-$1.raw"
}

# Prints files of /usr with this many MiB. Leaves out duplicates, and other versions of the Debian disk's files,
# because an update would find its data in them.
choose_programs() {
  (cd / && find ./usr -xdev -path ./usr/local -prune -o -type f -perm -o=r -size +0 -exec cksum {} +) | sort -k 3 |
    awk -v left="$(($1 << 20))" '
      { content = $1 " " $2; size = $2; sub(/^[0-9]+ [0-9]+ /, "") }
      FILENAME != "-" { seen[content]; seen[$0]; next }
      left > 0 && !(content in seen) && !($0 in seen) { seen[content]; left -= int((size + 4095) / 4096) * 4096; print }
      END { if (left > 0) { printf "/usr has %d MiB too little; use a smaller --size\n", left / 2^20 >"/dev/stderr"; exit 1 } }
    ' release.files old.files -
}

# The file stays empty if Debian alone has enough data.
create_programs() {
  local missing=$(($1 - $(awk '{ sum += $2 } END { print int(sum / 2^20) }' release.files)))
  : >filling.raw
  if [ "$missing" -gt 0 ]; then
    choose_programs "$missing" >programs.files
    truncate -s "$((missing * 9 / 8 + 256))M" filling.raw
    mke2fs -q -t ext4 -T default -O ^has_journal filling.raw
    mount -o loop,noinit_itable filling.raw mounted
    tar -c -b 2048 -C / --verbatim-files-from -T "$PWD/programs.files" | tar -x -b 2048 -C mounted
    umount mounted
  fi
  mv filling.raw "programs-$1.raw"
}

parts() {
  if [ "$(wc -l <updated)" -lt 10 ]; then
    echo 'Debian has too few updates since its last point release' >&2
    exit 1
  fi
  ln -f outdated.raw week-1.raw
  [ -e week-2.raw ] || install_updates 2
  [ -e week-3.raw ] || install_updates 3
  [ -e "programs-$1.raw" ] || create_programs "$1"
}

programs() {
  rm -f "$2"
  dd if="programs-$1.raw" of="$2" bs=512K seek=2048 conv=sparse status=none
}

week() {
  fallocate --punch-hole --length 1G "$2"
  dd if="week-$1.raw" of="$2" bs=512K conv=sparse,notrunc status=none
}

# Each file gets a new first line and a new place, as in an update. The week decides which files these are.
files() {
  mount -o loop,noatime,noinit_itable,offset=$((1 << 30)) "$2" mounted
  find mounted -type f -size -8M | sort | awk -v week="$1" 'BEGIN { srand(week) } { print rand(), $0 }' | sort -g |
    sed -n '1,30s/^[^ ]* //p' | while IFS= read -r file; do
    cat <(echo "$1") "$file" >"$file.new"
    mv "$file.new" "$file"
  done
  umount mounted
}

rebuilt() {
  mount -o loop,ro week-3.raw mounted
  [ ! -s "programs-$1.raw" ] || mount -o loop,ro "programs-$1.raw" mounted/opt
  rm -f "$2"
  truncate -r "programs-$1.raw" -s +1G "$2"
  mke2fs -q -t ext4 -d mounted "$2"
}

"$@"
