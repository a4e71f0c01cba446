// Checks the console's frames against the golden files. BrowserSubsetTest in common describes them.
import assert from 'node:assert/strict';
import { webcrypto } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { hashSegment } from './digest.js';
import { openAnswer, sealUpload } from './frames.js';

globalThis.crypto ??= webcrypto;
const counting = (length) => Uint8Array.from({ length }, (_, i) => i);
const golden = (name) => Uint8Array.from(Buffer.from(readFileSync(`${process.argv[2]}/${name}.hex`, 'ascii').replace(/\s/g, ''), 'hex'));
const key = counting(32);
const bytes = new Uint8Array(9 * 4096 + 100).fill(1, 4096, 8192);
bytes.set(counting(100), 9 * 4096);
const segment = await hashSegment(bytes, 4096);
const plain = (block) => ({ block, bytes: bytes.subarray(block * 4096, (block + 1) * 4096) });
const sealed = async (blocks) => new Uint8Array(await (await sealUpload(key, segment.list, blocks.map(plain))).arrayBuffer());
const opened = (answer) => openAnswer(key, segment, answer.buffer);

assert.deepEqual(await sealed([1, 9]), golden('full.request'));
assert.deepEqual(await sealed([]), golden('list.request'));
assert.deepEqual(await sealed([9]), golden('changed.request'));

assert.deepEqual(await opened(golden('full.answer')), { wanted: [1, 9], isDone: true });
assert.deepEqual(await opened(golden('equal.answer')), { isDone: true });
assert.deepEqual(await opened(golden('missing.answer')), { wanted: [9], refusal: { status: 409, reason: 'ended too early' } });
assert.deepEqual(await opened(golden('changed.answer')), { wanted: [9], isDone: true });

// No altered, shortened or reflected answer says "done".
const done = golden('changed.answer');
for (let at = 0; at < done.length; at++) {
  assert.ok(!(await opened(done.map((byte, i) => (i === at ? byte ^ 1 : byte)))).isDone, `byte ${at} altered`);
  assert.ok(!(await opened(done.slice(0, at))).isDone, `cut at ${at}`);
}
assert.deepEqual(await opened(golden('changed.request')), {});
