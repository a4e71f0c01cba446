# shellcheck shell=bash
# usage: create-guest.sh BUILDER GUEST OUT BYTES
# Writes a Debian disk with at least BYTES of data. Builds the small disk GUEST first, unless it exists.
# Further copies of GUEST follow its last partition, so all data compresses as that of a real system.
set -euo pipefail
[ -e "$2" ] || "$1" "$2"
: >"$3"
while [ "$(du -B1 "$3" | cut -f1)" -lt "$4" ]; do
  dd if="$2" of="$3" bs=512K seek="$(stat -c %s "$3")" oflag=seek_bytes conv=sparse,notrunc status=none
done
