#!/bin/bash
# Creates TYPE-older.raw and TYPE-rebuilt.raw in the current directory, from the programs on older.raw.
# usage: create-file-system.sh ext4|xfs|ntfs|btrfs|squashfs
# The rebuild writes the same files in another order, adds one of 1 MiB, and changes ten. Only squashfs needs no root.
set -euo pipefail
type=$1
if [ -e "$type-rebuilt.raw" ]; then exit; fi
export PATH=$PATH:/usr/sbin:/sbin LC_ALL=C
rm -rf files
mkdir -p files mounted
debugfs -R 'rdump /usr/bin /usr/lib/python3.11 files' older.raw 2>/dev/null
find files -type l -delete

# Writes the files into a new disk. The further arguments are for sort.
create_disk() {
  rm -f unfinished.raw
  if [ "$type" = squashfs ]; then
    mksquashfs files unfinished.raw -comp zstd -Xcompression-level 3 -quiet -no-progress
  else
    truncate -s 320M unfinished.raw
    case $type in
      ext4) mkfs.ext4 -q -b 4096 unfinished.raw && mount -o loop unfinished.raw mounted ;;
      xfs) mkfs.xfs -q unfinished.raw && mount -o loop unfinished.raw mounted ;;
      ntfs) mkntfs -qFQ unfinished.raw && ntfs-3g unfinished.raw mounted ;;
      btrfs) mkfs.btrfs -q unfinished.raw && mount -o loop,compress=zstd:1 unfinished.raw mounted ;;
    esac
    mountpoint -q mounted
    trap 'umount mounted' EXIT
    (cd files && find . -type f | sort "${@:2}" | tar -cf - -T -) | tar -xf - -C mounted --no-same-owner
    umount mounted
    trap - EXIT
  fi
  mv unfinished.raw "$type-$1.raw"
}

create_disk older
head -c 1M /dev/urandom >files/000-new
find files -type f -size +20k -size -200k | sort | awk 'NR % 9 == 0 && ++changed <= 10' |
  while read -r file; do echo new >>"$file"; done
create_disk rebuilt --reverse
rm -r files mounted
