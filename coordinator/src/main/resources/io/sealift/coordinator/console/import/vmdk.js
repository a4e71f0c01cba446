// VMDK in one file, as VMware and OVA files have it: Virtual Disk Format 5.0, "Hosted sparse extents".
import { bytesOf, refuseIf, tables, unpacked, viewOf } from './file.js';

const SECTOR = 512;
const MAGIC = 0x564d444b;
const COMPRESSED = 1 << 16;
const ENTRIES = 512;
// As in VmdkInspection.java. A compressed grain is unpacked in memory.
const LEAST_GRAIN = 8 * SECTOR;
const MOST_GRAIN = 4096 * SECTOR;
// Programs look for the parent in these bytes.
const DESCRIPTOR_BYTES = 20 * SECTOR;
const AT_END = 0xffffffffffffffffn;

export async function openVmdk(file) {
  let head = new DataView((await bytesOf(file, 0, SECTOR)).buffer);
  if (head.byteLength < SECTOR) return null;
  const latin = new TextDecoder('latin1');
  // This text file only names the files with the data.
  refuseIf(latin.decode(head).startsWith('# Disk Descriptor'), 'import.parts');
  if (head.getUint32(0, true) !== MAGIC) return null;
  const descriptor = latin.decode(await bytesOf(file, SECTOR, DESCRIPTOR_BYTES));
  refuseIf(/parentfilenamehint/i.test(descriptor), 'import.backing');
  refuseIf(!/^createType\s*=\s*"?(monolithicSparse|streamOptimized)\b/im.test(descriptor), 'import.parts');
  // A file that was written in one go has its directory at the end, where a second header names it.
  if (head.getBigUint64(56, true) === AT_END) head = await viewOf(file, file.size - 2 * SECTOR, SECTOR);
  const number = (at) => Number(head.getBigUint64(at, true));
  const isCompressed = (head.getUint32(8, true) & COMPRESSED) !== 0;
  const sizeBytes = number(12) * SECTOR;
  const grain = number(20) * SECTOR;
  refuseIf(grain < LEAST_GRAIN || grain > MOST_GRAIN || head.getUint32(44, true) !== ENTRIES);
  const directory = await viewOf(file, number(56) * SECTOR, Math.ceil(sizeBytes / grain / ENTRIES) * 4);
  const table = tables((place) => viewOf(file, place * SECTOR, ENTRIES * 4));

  const unpack = (at) => async () => {
    const length = (await viewOf(file, at + 8, 4)).getUint32(0, true);
    return unpacked(await bytesOf(file, at + 12, length), grain);
  };

  const locate = async (offset) => {
    const index = Math.floor(offset / grain);
    const skip = offset % grain;
    const length = grain - skip;
    const place = directory.getUint32(Math.floor(index / ENTRIES) * 4, true);
    const sector = place === 0 ? 0 : (await table(place)).getUint32((index % ENTRIES) * 4, true);
    // 1 means a grain of zeros.
    if (sector <= 1) return { length };
    const at = sector * SECTOR;
    return isCompressed ? { length, skip, unpack: unpack(at) } : { length, at: at + skip };
  };
  return { format: 'VMDK', sizeBytes, locate };
}
