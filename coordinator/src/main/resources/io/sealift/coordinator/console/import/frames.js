// The sealed frames of one upload, as docs/reference/agent-http.md describes them. A page cannot keep a request open, so it sends
// its answers in advance.
const BLOCK_LIST = 1;
const WANT_BLOCKS = 2;
const BLOCK = 3;
const DONE = 6;
const REFUSAL = 7;
const HEADER_BYTES = 5;
const TAG_BYTES = 16;
// The first four bytes of a nonce.
const FROM_CLIENT = 0;
const FROM_AGENT = 1;

const text = (bytes) => new TextDecoder().decode(bytes);
const keyOf = (secret, use) => crypto.subtle.importKey('raw', secret, 'AES-GCM', false, [use]);

function cipher(direction, number, additionalData) {
  const iv = new DataView(new ArrayBuffer(12));
  iv.setUint32(0, direction);
  iv.setUint32(8, number);
  return { name: 'AES-GCM', iv, additionalData };
}

function associated(kind, length, block = 0) {
  const data = new DataView(new ArrayBuffer(HEADER_BYTES + 4));
  data.setUint8(0, kind);
  data.setUint32(1, length);
  data.setUint32(HEADER_BYTES, block);
  return data.buffer;
}

const hasBlock = (bitmap, block) => (parseInt(bitmap[block >> 2], 16) & (8 >> (block & 3))) !== 0;

/** The key of a transfer. It depends on the agent's id for it, so a repeated announcement repeats no nonce. */
export async function transferKey(secret, transferId) {
  const material = await crypto.subtle.importKey('raw', secret, 'HKDF', false, ['deriveBits']);
  const salt = new TextEncoder().encode(transferId);
  return new Uint8Array(await crypto.subtle.deriveBits({ name: 'HKDF', hash: 'SHA-256', salt, info: new Uint8Array() }, material, 256));
}

/**
 * Returns the body of an upload.
 *
 * @param secret the transfer's key, for this body only
 * @param list the bitmap and the hashes of the segment's blocks
 * @param sent [{block, bytes}], in ascending order
 */
export async function sealUpload(secret, list, sent) {
  const key = await keyOf(secret, 'encrypt');
  const parts = [];
  let number = 0;
  const add = async (kind, message, block) => {
    const data = associated(kind, message.length, block);
    parts.push(data.slice(0, HEADER_BYTES), await crypto.subtle.encrypt(cipher(FROM_CLIENT, number++, data), key, message));
  };
  await add(BLOCK_LIST, list);
  for (const { block, bytes } of sent) await add(BLOCK, bytes, block);
  return new Blob(parts);
}

/**
 * Reads the agent's answer up to the first frame that does not open.
 *
 * @param answer an ArrayBuffer
 * @return {isDone?, wanted?, refusal?}: `wanted` are the blocks that the agent asked for, and `refusal` is {status, reason}
 */
export async function openAnswer(secret, { blocks }, answer) {
  const key = await keyOf(secret, 'decrypt');
  const view = new DataView(answer);
  const told = {};
  for (let at = 0, number = 0; at + HEADER_BYTES <= answer.byteLength; number++) {
    const kind = view.getUint8(at);
    const length = view.getUint32(at + 1);
    const sealed = answer.slice(at + HEADER_BYTES, at + HEADER_BYTES + length + TAG_BYTES);
    const message = await crypto.subtle.decrypt(cipher(FROM_AGENT, number, associated(kind, length)), key, sealed).catch(() => undefined);
    if (!message) break;
    if (kind === DONE) told.isDone = true;
    if (kind === WANT_BLOCKS) told.wanted = blocks.filter((block) => hasBlock(text(message), block));
    if (kind === REFUSAL) told.refusal = { status: new DataView(message).getUint16(0), reason: text(message.slice(2)).trim() };
    at += HEADER_BYTES + sealed.byteLength;
  }
  return told;
}
