// The digest of a disk, as docs/reference/formats.md defines it. The page computes it, so no region can change the image.
import { refuseIf } from './file.js';
import { join } from './hpke.js';

const BLOCK_BYTES = 2 ** 19;
const LEAST_SEGMENT_BYTES = 2 ** 26;
const MOST_SEGMENTS = 2 ** 15;
const HASH_BYTES = 32;

const label = (level) => new TextEncoder().encode(`sealift ${level} 1\n`);
const sha256 = async (bytes) => new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
const hex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
const bigEndian = (number, length) => Uint8Array.from({ length }, (_, i) => Math.floor(number / 256 ** (length - 1 - i)) % 256);

/** As SnapshotGeometry.ofSize. */
function segmentBytesOf(sizeBytes) {
  let bytes = LEAST_SEGMENT_BYTES;
  while (sizeBytes / bytes >= MOST_SEGMENTS) bytes *= 2;
  return bytes;
}

function isZero(bytes) {
  const words = new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length >> 2);
  for (let at = 0; at < words.length; at++) if (words[at] !== 0) return false;
  return bytes.subarray(words.byteLength).every((byte) => byte === 0);
}

/**
 * Hashes the bytes of one segment.
 *
 * @return {blocks, list, dataBytes}: the numbers of the blocks with data; their bitmap, followed by their hashes; and their size
 */
export async function hashSegment(bytes, blockBytes) {
  const plain = (block) => bytes.subarray(block * blockBytes, (block + 1) * blockBytes);
  const count = Math.ceil(bytes.length / blockBytes);
  const blocks = [...Array(count).keys()].filter((block) => !isZero(plain(block)));
  const bitmap = new Uint8Array(Math.ceil(count / 8));
  for (const block of blocks) bitmap[block >> 3] |= 0x80 >> (block & 7);
  const hashes = await Promise.all(blocks.map((block) => sha256(plain(block))));
  return { blocks, list: join(bitmap, ...hashes), dataBytes: blocks.reduce((sum, block) => sum + plain(block).length, 0) };
}

/**
 * Reads a disk once, with one segment in memory at a time. The hashes stay, about 80 KiB for each GiB of data, so the
 * upload reads only the blocks that it sends.
 *
 * @param onProgress gets how many bytes of the disk are done
 * @return {diskDigest, imageDigest, segments}: `imageDigest` is for an image with only this disk. Each segment with data
 *     is the result of `hashSegment`, with its `number` and its `offset`
 */
export async function hashDisk(disk, onProgress, signal) {
  const segmentBytes = segmentBytesOf(disk.sizeBytes);
  const segments = [];
  const entries = [];
  for (let number = 0, offset = 0; offset < disk.sizeBytes; number++, offset += segmentBytes) {
    signal.throwIfAborted();
    const length = Math.min(segmentBytes, disk.sizeBytes - offset);
    if (await disk.isHole(offset, length)) continue;
    const segment = await hashSegment(await disk.read(offset, length), BLOCK_BYTES);
    if (segment.blocks.length > 0) {
      const bitmap = segment.list.subarray(0, -segment.blocks.length * HASH_BYTES);
      entries.push(join(bigEndian(number, 4), bitmap, await sha256(join(label('segment'), segment.list))));
      segments.push({ ...segment, number, offset });
    }
    onProgress(offset + length);
  }
  const head = [label('disk'), bigEndian(disk.sizeBytes, 8), bigEndian(BLOCK_BYTES, 4), bigEndian(segmentBytes, 8)];
  const digest = await sha256(join(...head, ...entries));
  return { diskDigest: 'sld1-' + hex(digest), imageDigest: 'sl1-' + hex(await sha256(join(label('image'), digest))), segments };
}

/** Reads a block of a segment of `hashDisk` again. Refuses other bytes, so that the user learns the cause. */
export async function readBlock(disk, { offset, blocks, list }, block) {
  const from = offset + block * BLOCK_BYTES;
  // A browser refuses to read a file that has changed since it was chosen.
  const bytes = await disk.read(from, Math.min(BLOCK_BYTES, disk.sizeBytes - from)).catch(() => undefined);
  const at = list.length - (blocks.length - blocks.indexOf(block)) * HASH_BYTES;
  refuseIf(!bytes || hex(await sha256(bytes)) !== hex(list.subarray(at, at + HASH_BYTES)), 'import.changed');
  return bytes;
}
