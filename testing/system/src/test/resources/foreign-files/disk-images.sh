#!/bin/bash
# Makes disk files as other programs write them. Needs qemu-utils, python3, e2fsprogs, xz, bzip2, zstd, and 1 GB of disk.
# usage: disk-images.sh DIR
set -eu
mkdir -p "$1"; cd "$1"

# A disk of 40 MiB: data at the start, in the middle, and in the very last sector (as a GPT has its backup there).
base() { # FILE BYTES
  rm -f "$1"; truncate -s "$2" "$1"
  python3 - "$1" "$2" <<'P'
import sys, random
f, n = sys.argv[1], int(sys.argv[2]); r = random.Random(7)
with open(f, 'r+b') as h:
    h.write(r.randbytes(min(n, 300_000)))
    if n > 20_000_000:
        h.seek(n // 2 + 12_345); h.write(r.randbytes(1_000_000))
    if n > 600_000:
        h.seek(n - 777); h.write(r.randbytes(777))
P
}
base base.raw $((40 << 20))
Q="qemu-img convert -f raw"

# --- qcow2 -----------------------------------------------------------------------------------------------------
$Q -O qcow2 base.raw q-plain.qcow2
$Q -O qcow2 -o compat=0.10 base.raw q-v2.qcow2
for c in 512 1024 4096 2097152; do $Q -O qcow2 -o cluster_size=$c base.raw q-cluster$c.qcow2; done
$Q -O qcow2 -c base.raw q-zlib.qcow2
$Q -O qcow2 -c -o compression_type=zstd base.raw q-zstd.qcow2
$Q -O qcow2 -c -o cluster_size=2M base.raw q-zlib2m.qcow2
$Q -O qcow2 -c -o cluster_size=512 base.raw q-zlib512.qcow2
$Q -O qcow2 -o extended_l2=on,cluster_size=128k base.raw q-extl2.qcow2
$Q -O qcow2 -o refcount_bits=1 base.raw q-refcount1.qcow2
$Q -O qcow2 -o refcount_bits=64 base.raw q-refcount64.qcow2
$Q -O qcow2 -o lazy_refcounts=on base.raw q-lazy.qcow2
for p in metadata falloc full; do $Q -O qcow2 -o preallocation=$p base.raw q-pre-$p.qcow2; done
cp q-plain.qcow2 q-snap.qcow2                                # internal snapshots, then further writes
qemu-img snapshot -c one q-snap.qcow2
qemu-io -f qcow2 -c 'write -P 7 1M 3M' q-snap.qcow2 >/dev/null
qemu-img snapshot -c two q-snap.qcow2
qemu-io -f qcow2 -c 'write -P 9 2M 1M' -c 'write -z 20M 2M' -c 'discard 4M 1M' q-snap.qcow2 >/dev/null
cp q-plain.qcow2 q-bitmap.qcow2                              # persistent dirty bitmap, as backups leave it
qemu-img bitmap --add q-bitmap.qcow2 b0
cp q-lazy.qcow2 q-dirty.qcow2                                # a VM that was killed: the dirty bit stays
qemu-io -f qcow2 -c 'write -P 5 5M 1M' -c 'abort' q-dirty.qcow2 >/dev/null 2>&1 || true
cp q-plain.qcow2 q-parent.qcow2                              # an overlay, flattened by rebase: no backing file any more
qemu-img create -q -f qcow2 -F qcow2 -b q-parent.qcow2 q-overlay.qcow2
cp q-overlay.qcow2 q-flattened.qcow2
qemu-img rebase -f qcow2 -b '' q-flattened.qcow2
cp q-plain.qcow2 q-resized.qcow2; qemu-img resize -q -f qcow2 q-resized.qcow2 +100M
cp q-snap.qcow2 q-shrunk.qcow2; qemu-img snapshot -d one q-shrunk.qcow2; qemu-img snapshot -d two q-shrunk.qcow2
qemu-img resize -q -f qcow2 --shrink q-shrunk.qcow2 30M
cp q-plain.qcow2 q-trail.qcow2; head -c 1000 /dev/urandom >>q-trail.qcow2       # trailing garbage
head -c 1200000 q-plain.qcow2 >q-cut.qcow2                                      # a download that was cut off
# --- vmdk ------------------------------------------------------------------------------------------------------
for s in monolithicSparse monolithicFlat twoGbMaxExtentSparse streamOptimized; do $Q -O vmdk -o subformat=$s base.raw v-$s.vmdk; done
# streamOptimized as VMware and VirtualBox write it: grain directory's place in a footer; and with a name that is not ASCII, as on a
# German or Chinese Windows (dissect.hypervisor#90, libvmdk#10, DiscUtils#214).
python3 - <<'P'
import struct
b = bytearray(open('v-streamOptimized.vmdk', 'rb').read())
h = bytes(b[:512]); assert not any(b[-1536:])
b[-1536:-1536+8] = struct.pack('<Q', 1); b[-1536+12:-1536+16] = struct.pack('<I', 3)      # marker: 1 sector, type footer
b[-1024:-512] = h
b[56:64] = b'\xff' * 8
open('v-footer.vmdk', 'wb').write(b)
for src in ('v-streamOptimized', 'v-monolithicSparse'):
    for enc, name in (('windows-1252', 'Büro.vmdk'), ('GBK', '系统盘.vmdk'), ('UTF-8', 'Büro.vmdk')):
        b = bytearray(open(src + '.vmdk', 'rb').read())
        o, n = struct.unpack('<QQ', b[28:44]); d = bytes(b[o*512:(o+n)*512]).rstrip(b'\0')
        d = d.replace(b'version=1\n', b'version=1\nencoding="' + enc.encode() + b'"\n').replace((src + '.vmdk').encode(), name.encode(enc))
        b[o*512:(o+n)*512] = d.ljust(n*512, b'\0')
        open(f'v-name-{enc}-{src[2:5]}.vmdk', 'wb').write(b)
P
# --- vhd -------------------------------------------------------------------------------------------------------
$Q -O vpc base.raw h-dyn.vhd                                  # rounded up to a disk geometry
$Q -O vpc -o force_size base.raw h-dyn-exact.vhd
$Q -O vpc -o subformat=fixed base.raw h-fix.vhd
$Q -O vpc -o subformat=fixed,force_size base.raw h-fix-exact.vhd
# A file system that fills its disk, to see by e2fsck what a disk that became shorter means. Named h-ext4-azure.vhd below.
truncate -s 40M fs.raw; mkfs.ext4 -q -b 4096 -F fs.raw; $Q -O vpc -o subformat=fixed,force_size fs.raw h-ext4.vhd
$Q -O vhdx base.raw x.vhdx
$Q -O vdi base.raw x.vdi
# The same exact-size VHDs as other writers make them: creator, and the geometry that the VHD specification computes from the size
# (rounded down), where qemu-img writes the largest one there is. Hyper-V, Azure and VirtualBox go by the size and ignore the geometry.
python3 - <<'P'
import struct
def geometry(sectors):
    if sectors >= 65535 * 16 * 63: spt, heads, cth = 255, 16, sectors // 255
    else:
        spt = 17; cth = sectors // spt; heads = max(4, (cth + 1023) // 1024)
        if cth >= heads * 1024 or heads > 16: spt, heads = 31, 16; cth = sectors // spt
        if cth >= heads * 1024: spt, heads = 63, 16; cth = sectors // spt
    return struct.pack('>HBB', cth // heads, heads, spt)
def creator(src, dst, app):
    b = bytearray(open(src, 'rb').read())
    def fix(o):
        b[o+28:o+32] = app; b[o+56:o+60] = geometry(struct.unpack('>Q', b[o+48:o+56])[0] // 512); b[o+64:o+68] = bytes(4)
        b[o+64:o+68] = struct.pack('>I', ~sum(b[o:o+512]) & 0xffffffff)
    fix(len(b) - 512)
    if b[:8] == b'conectix': fix(0)
    open(dst, 'wb').write(b)
for name, app in (('azure', b'wa\0\0'), ('hyperv', b'win ')):
    creator('h-fix-exact.vhd', f'h-fix-{name}.vhd', app)
    creator('h-dyn-exact.vhd', f'h-dyn-{name}.vhd', app)
creator('h-ext4.vhd', 'h-ext4-azure.vhd', b'wa\0\0')
P
# --- raw with sizes that are no multiple of anything -----------------------------------------------------------
for n in 1 511 513 1000000 4097 $(((64 << 20) + 1)) $(((64 << 20) - 1)); do base r-$n.raw $n; done
# --- what people download and import as it is ------------------------------------------------------------------
xz -k -T1 -0 -c base.raw >base.raw.xz; gzip -1 -c base.raw >base.raw.gz; bzip2 -1 -c base.raw >base.raw.bz2; zstd -q -f base.raw -o base.raw.zst
printf '<Envelope/>' >vm.ovf; tar cf vm.ova vm.ovf v-streamOptimized.vmdk       # an OVA is a tar
tar czf disk.tar.gz base.raw                                                    # as Google Compute Engine exports
# --- names -----------------------------------------------------------------------------------------------------
cp --reflink=auto q-plain.qcow2 'Büro Server (Kopie) 100%.qcow2'
cp --reflink=auto q-plain.qcow2 'nbd:localhost:10809.qcow2'
cp --reflink=auto q-plain.qcow2 'a,b=c:d"e'"'"'f.qcow2'
ln -sf q-plain.qcow2 latest.qcow2; ln -sf base.raw latest.raw
