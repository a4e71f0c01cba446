// Reads disk files as other programs write them. A format maps each part of the disk to a place in the file.
import '../lib/pako.js';
import { bytesOf, refuseIf, whole } from './file.js';
import { openQcow2 } from './qcow2.js';
import { openVhd } from './vhd.js';
import { openVmdk } from './vmdk.js';

// Files that contain a disk in another form: [place, first bytes]. They must not be imported as they are.
const OTHERS = [
  [0, 'COWD'], [0, '\xbe\xba\xfe\xca\0\0\0\0'], // snapshots of ESXi
  [0, 'vhdxfile'], [64, '\x7f\x10\xda\xbe'], [0, 'QED\0'], [0, 'WithoutFreeSpace'], [0, 'WithouFreSpacExt'],
  [0, 'P*M\x18'], [0, 'VMA\0'], [0, ':\xff&\xed\x01\0'], [0, 'LUKS\xba\xbe'], [0, '<?xml '], [0, '<!DOCTYPE '], [0, '<!doctype '], [0, '<html'], [257, 'ustar'], [0, 'PK\x03\x04'],
  [0, '7z\xbc\xaf\'\x1c'], [0, 'Rar!\x1a\x07'], [0, '\x1f\x8b\x08'], [0, '\xfd7zXZ\0'], [0, '(\xb5/\xfd'], [4, '1AY&SY'], [0, '\x04"M\x18'],
];

/** The least size of a raw disk, by its MBR or GPT. The rules are those of PartitionTable.java. */
async function partitionedBytes(file) {
  const head = new Uint8Array(8192);
  head.set(await bytesOf(file, 0, head.length));
  const view = new DataView(head.buffer);
  const entries = [446, 462, 478, 494];
  if (view.getUint16(510) !== 0x55aa || entries.some((at) => head[at] & 0x7f)) return 0;
  const sector = [512, 4096].find((at) => String.fromCharCode(...head.subarray(at, at + 8)) === 'EFI PART');
  return Math.max(...entries.map((at) => {
    if (head[at + 4] === 0xee) return sector ? (Number(view.getBigUint64(sector + 32, true)) + 1) * sector : 0;
    const sectors = view.getUint32(at + 12, true);
    return head[at + 4] && sectors && (view.getUint32(at + 8, true) + sectors) * 512;
  }));
}

async function openRaw(file) {
  const head = String.fromCharCode(...(await bytesOf(file, 0, 512)));
  refuseIf(OTHERS.some(([place, bytes]) => head.startsWith(bytes, place)), 'import.other');
  // Without its start or its end, a file of another format looks like a raw disk.
  refuseIf(/\.(qcow2|vmdk|vhdx?|vdi|ova|gz|xz|zst|bz2)$/i.test(file.name));
  refuseIf(file.size === 0 || (await partitionedBytes(file)) > file.size);
  return { format: 'raw', sizeBytes: file.size, locate: async (offset) => ({ at: offset, length: file.size - offset }) };
}

/**
 * Returns the disk in a file: its format, its size, `read(offset, length)`, and `isHole(offset, length)`, which reads no data.
 *
 * `locate(offset)` of a format returns the next part: its length, and where it is in the file (`at`). Without `at`, the
 * part is empty. `unpack` returns all bytes of a compressed part, and `skip` says where the offset is in them.
 */
export async function openDisk(file) {
  const disk = (await openQcow2(file)) || (await openVmdk(file)) || (await openVhd(file)) || (await openRaw(file));
  // A guest can write the header of another format into its raw disk.
  refuseIf(disk.format !== 'raw' && /\.(raw|img)$/i.test(file.name), 'import.named');
  const read = async (offset, length) => {
    const target = new Uint8Array(length);
    const end = Math.min(length, disk.sizeBytes - offset);
    for (let done = 0; done < end;) {
      const part = await disk.locate(offset + done);
      let count = Math.min(part.length, end - done);
      if (part.unpack) {
        target.set(whole((await part.unpack()).subarray(part.skip, part.skip + count), count), done);
      } else if (part.at !== undefined) {
        // Neighbours in the file are read at once.
        for (let next; done + count < end; count += next.length) {
          next = await disk.locate(offset + done + count);
          if (next.unpack || next.at !== part.at + count) break;
        }
        count = Math.min(count, end - done);
        target.set(whole(await bytesOf(file, part.at, count), count), done);
      }
      done += count;
    }
    return target;
  };
  const isHole = async (offset, length) => {
    for (let done = 0; done < length;) {
      const part = await disk.locate(offset + done);
      if (part.unpack || part.at !== undefined) return false;
      done += part.length;
    }
    return true;
  };
  return { format: disk.format, sizeBytes: disk.sizeBytes, read, isHole };
}
