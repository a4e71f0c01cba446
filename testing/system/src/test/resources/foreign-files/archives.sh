#!/bin/bash
# Makes OVAs, a cut download, thin disks, and versions of one disk. All data is random from fixed seeds.
# Needs qemu-utils, python3, fdisk, gzip, tar; the thin disks need a file system with holes.
# usage: archives.sh DIR
set -eu
mkdir -p "$1"; cd "$1"

disk() { # FILE SIZE SEED: data at the start, in the middle and in the last sector
  rm -f "$1"; truncate -s "$2" "$1"
  python3 - "$1" "$3" <<'P'
import os, random, sys
f = sys.argv[1]; n = os.path.getsize(f); r = random.Random(int(sys.argv[2]))
with open(f, 'r+b') as h:
    for at, length in ((0, 1 << 20), (n // 2, 1 << 20), (n - 512, 512)):
        h.seek(at); h.write(r.randbytes(length))
P
}
disk sys.raw 32M 1; disk data.raw 16M 2

# --- OVAs ------------------------------------------------------------------------------------------------------
ova() { # NAME FILE...: a description that says UEFI and names each file as a disk, a manifest, the files
  local name=$1 n=0 files='' disks='' f zip; shift
  for f in "$@"; do
    n=$((n + 1)); zip=''; [[ $f == *.gz ]] && zip=' ovf:compression="gzip"'
    files+="<File ovf:id=\"f$n\" ovf:href=\"$f\" ovf:size=\"$(stat -c %s "$f")\"$zip/>"
    disks+="<Disk ovf:diskId=\"d$n\" ovf:fileRef=\"f$n\" ovf:capacity=\"${CAPACITY:-$((n == 1 ? 32 : 16))}\" ovf:capacityAllocationUnits=\"byte * 2^20\"/>"
  done
  cat >vm.ovf <<END
<?xml version="1.0"?>
<Envelope xmlns="http://schemas.dmtf.org/ovf/envelope/1" xmlns:ovf="http://schemas.dmtf.org/ovf/envelope/1" xmlns:vmw="http://www.vmware.com/schema/ovf">
<References>$files</References>
<DiskSection><Info/>$disks${EXTRA-}</DiskSection>
<VirtualSystem ovf:id="vm"><Info/><VirtualHardwareSection><Info/>
<vmw:Config ovf:required="false" vmw:key="firmware" vmw:value="efi"/>
</VirtualHardwareSection></VirtualSystem></Envelope>
END
  for f in vm.ovf "$@"; do echo "SHA256($f)= $(sha256sum <"$f" | cut -d' ' -f1)"; done >vm.mf
  tar --format=ustar --owner=0 --group=0 -cf "$name.ova" vm.ovf vm.mf "$@"
}
for d in sys data; do
  qemu-img convert -f raw -O vmdk -o subformat=streamOptimized $d.raw $d.vmdk
  gzip -nc $d.vmdk >$d.vmdk.gz
done
qemu-img convert -f raw -O qcow2 sys.raw sys.qcow2
qemu-img convert -f raw -O vdi data.raw data.vdi
ova one sys.vmdk                                   # says UEFI
ova two sys.vmdk data.vmdk
ova all-gz sys.vmdk.gz
ova data-gz sys.vmdk data.vmdk.gz                  # second disk is compressed
ova sys-gz sys.vmdk.gz data.vmdk                   # the system disk is compressed
ova data-raw sys.vmdk data.raw                     # second disk is raw
ova data-vdi sys.vmdk data.vdi
CAPACITY=64 ova capacity sys.vmdk                  # the description makes the disk larger than its file
truncate -s 1G blank.raw
EXTRA='<Disk ovf:diskId="blank" ovf:capacity="1073741824"/>' ova blank sys.vmdk
# A download that ends exactly between two disks.
head -c $(( $(tar -tRf two.ova | sed -n 's/^block \([0-9]*\): data.vmdk$/\1/p') * 512 )) two.ova >cut.ova
# 4 KiB of zeros in the disk's data, as a resumed download leaves them. The manifest no longer fits.
ova bad-qcow2 sys.qcow2; cp one.ova bad-vmdk.ova
for f in bad-qcow2 bad-vmdk; do dd if=/dev/zero of=$f.ova bs=4096 seek=200 count=1 conv=notrunc status=none; done

# --- a compressed download that was cut off; the disk has a partition table that tells its size -----------------
cp sys.raw gpt.raw; dd if=/dev/zero of=gpt.raw bs=512 count=34 conv=notrunc status=none
printf 'label: gpt\n,\n' | sfdisk -q gpt.raw
head -c 17M gpt.raw >cut.raw
gzip -nc gpt.raw | head -c 1500000 >cut.raw.gz

# --- thin disks ------------------------------------------------------------------------------------------------
disk thin-1T.raw 1T 3; disk thin-3T.raw 3T 4; disk thin-15T.raw 15T 5

# --- versions of one disk: 6 MiB of data that does not compress --------------------------------------------------
python3 - <<'P'
import random
r = random.Random(6); M = 1 << 16; body = r.randbytes(96 * M)
def write(name, size, *parts):
    with open(name, 'wb') as h:
        h.truncate(size)
        for at, data in parts: h.seek(at); h.write(data)
write('v-base.raw', 128 * M, (M, body))
write('v-grown.raw', 200 * M + 512, (M, body), (199 * M, r.randbytes(M)))
write('v-shrunk.raw', 60 * M + 512, (M, body[:59 * M + 512]))
write('v-moved.raw', 128 * M, (9 * M, body))                      # the partition moved by 512 KiB
write('v-63.raw', 128 * M, (63 * 512, body))                      # the partition starts at sector 63
pages = [body[i:i + 4096] for i in range(0, len(body), 4096)]
files = [b''.join(pages[i:i + 16]) for i in range(0, len(pages), 16)]; r.shuffle(files)
write('v-rebuilt.raw', 128 * M, (M, b''.join(files)))             # the same files of 64 KiB in other places
write('v-63-rebuilt.raw', 128 * M, (63 * 512, b''.join(files)))
write('v-trimmed.raw', 128 * M, (M, body[:10 * M]))               # most data was discarded
P
