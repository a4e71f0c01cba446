#!/bin/bash
# Sends a new version of a disk to a place with the older version. All files are in the current directory.
# usage: send-new-version.sh PROGRAM prepare|copy|count OLDER NEWER [PORT]
# "copy" creates the file or directory "copy". "count" writes the number of sent bytes to the file "sent".
# With a port, "copy" uses the program's server there.
set -euo pipefail
older=$3 newer=$4 port=${5-}
export RESTIC_CACHE_DIR=cache RESTIC_FROM_PASSWORD_COMMAND="echo source" RESTIC_PASSWORD=target

size() {
  du -sb "$1" | cut -f 1
}

# Both disks are not encrypted.
rsync-prepare() {
  cp --sparse=always "$older" copy
  printf '%s\n' 'use chroot = no' "log file = $PWD/rsyncd.log" '[disks]' "path = ${newer%/*}" >rsyncd.conf
  # A daemon of root would change to another user, who may not read the disk.
  [ "$EUID" != 0 ] || echo 'uid = 0' >>rsyncd.conf
}
rsync-copy() {
  local from=$newer
  [ -z "$port" ] || from=rsync://127.0.0.1:$port/disks/${newer##*/}
  rsync -z "$@" --no-whole-file --ignore-times --stats "$from" copy >stats
}
rsync-count() {
  awk '/^Total bytes (sent|received)/ { gsub(/,/, ""); sum += $4 } END { print sum }' stats
}

# The same, with blocks of the size of a file system's page.
rsync_4096-prepare() { rsync-prepare; }
rsync_4096-copy() { rsync-copy -B 4096; }
rsync_4096-count() { rsync-count; }

# Counts how much the target's repository grows. The source's repository has another key.
restic-prepare() {
  RESTIC_PASSWORD=source restic -q -r from init
  RESTIC_PASSWORD=source restic -q -r from backup --tag older "$older"
  RESTIC_PASSWORD=source restic -q -r from backup --tag newer "$newer"
  restic -q -r copy init --from-repo from --copy-chunker-params
  restic -q -r copy copy --from-repo from --tag older
  size copy >before
}
restic-copy() {
  local to=copy
  # The source sends, because that needs fewer round trips than a target that fetches.
  [ -z "$port" ] || to=rest:http://127.0.0.1:$port/
  restic -q -r "$to" copy --from-repo from --tag newer
}
restic-count() {
  echo $(($(size copy) - $(cat before)))
}

# The same for a file that changes in place. "copy" includes the backup, and can be repeated for each version.
restic_weekly-prepare() {
  RESTIC_PASSWORD=source restic -q -r from init
  restic -q -r copy init --from-repo from --copy-chunker-params
  # Later versions do not read the older data, so its compression would only take time.
  RESTIC_PASSWORD=source restic -q -r from backup --compression off "$older"
  restic -q -r copy copy --compression off --from-repo from
}
restic_weekly-copy() {
  size copy >before
  RESTIC_PASSWORD=source restic -q -r from backup "$newer"
  restic -q -r copy copy --from-repo from latest
}
restic_weekly-count() { restic-count; }

# Counts how much the store grows, and the index. The store is not encrypted.
casync-prepare() {
  casync make --store=store.castr older.caibx "$older"
  size store.castr >before
  casync make --store=store.castr newer.caibx "$newer"
}
casync-copy() {
  casync extract --store=store.castr --seed="$older" newer.caibx copy
}
casync-count() {
  echo $(($(size store.castr) - $(cat before) + $(size newer.caibx)))
}

# Counts the patch, which is not encrypted.
zstd-prepare() { :; }
zstd-copy() {
  zstd -q -T0 --long=31 --patch-from="$older" "$newer" -o patch
  zstd -q -d --long=31 --patch-from="$older" patch -o copy
}
zstd-count() {
  size patch
}

"$1-$2" >output
[ "$2" != count ] || mv output sent
