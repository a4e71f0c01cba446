// Prints the digests of a disk with the size and the bytes in the arguments: SIZE OFFSET=BYTE...
import assert from 'node:assert/strict';
import { webcrypto } from 'node:crypto';
import { hashDisk, readBlock } from './digest.js';

globalThis.crypto ??= webcrypto;
const [size, ...written] = process.argv.slice(2);
const values = new Map(written.map((each) => each.split('=').map(Number)));
const within = (offset, length) => [...values].filter(([at]) => at >= offset && at < offset + length);
const disk = {
  sizeBytes: Number(size),
  isHole: async (offset, length) => within(offset, length).length === 0,
  read: async (offset, length) => {
    const bytes = new Uint8Array(length);
    for (const [at, value] of within(offset, length)) bytes[at - offset] = value;
    return bytes;
  },
};

const { diskDigest, imageDigest, segments } = await hashDisk(disk, () => {}, new AbortController().signal);

const blocks = segments.flatMap((segment) => segment.blocks.map((block) => () => readBlock(disk, segment, block)));
for (const read of blocks) await read();
values.forEach((value, at) => values.set(at, value + 1));
for (const read of blocks) await assert.rejects(read, { message: 'import.changed' });
await assert.rejects(hashDisk(disk, () => {}, AbortSignal.abort()), { name: 'AbortError' });
console.log(diskDigest, imageDigest);
