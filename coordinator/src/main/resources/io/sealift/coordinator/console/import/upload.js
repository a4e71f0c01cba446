// Imports a disk: encrypts its blocks for an agent of the region, and uploads them one segment after the other.
import { api, ApiFailure, isMissing } from '../api.js';
import { FULL } from '../copy/request.js';
import { token } from '../format.js';
import { refuseIf, UnusableFile } from './file.js';
import { openAnswer, sealUpload, transferKey } from './frames.js';
import { join, seal } from './hpke.js';

const KEPT = 'sealift-imports';
const PURPOSE = 'sealift transfer v1';
const PAUSE = 500;
// Each pause is twice as long as the one before. So an upload survives a minute without an agent or a coordinator.
const TRIES = 8;
const COMPARING_TRIES = 2;
// How many versions are searched for the one before an import.
const NEAR = 10;
const TOO_MANY = 429;
const BUSY = 409;
const BROKEN = 500;

const pause = (tries = 1) => new Promise((resolve) => setTimeout(resolve, PAUSE * 2 ** (tries - 1)));
const isPassing = ({ status }) => status === 0 || status === TOO_MANY || status >= BROKEN;
const digest = async (bytes) => new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
const hex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
const encoded = (bytes) => btoa(String.fromCharCode(...bytes));
const decoded = (base64) => Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));

// What this browser knows of unfinished imports, so that they continue after the page was loaded again.
const allKept = () => JSON.parse(localStorage.getItem(KEPT) || '{}');

function kept(key, changed) {
  const all = allKept();
  if (changed === undefined) return all[key];
  localStorage.setItem(KEPT, JSON.stringify({ ...all, [key]: changed || undefined }));
  return changed;
}

/** Calls the API until it accepts the call. An import takes uploads a moment after it was created. */
async function ready(jobId, path, signal, body) {
  for (let tries = 1; ;) {
    signal.throwIfAborted();
    try {
      return await api.post(`/v1/imports/${jobId}/${path}`, body);
    } catch (failure) {
      if (isPassing(failure) && tries < TRIES) await pause(tries++);
      else if (failure.status !== BUSY) throw failure;
      else {
        const job = await api.get('/v1/jobs/' + jobId);
        if (job.state !== 'RUNNING') throw job.targets[0].failure || failure;
        await pause();
      }
    }
  }
}

/** The numbers of the blocks that are not empty. */
function dataBlocks(bytes, size) {
  const words = new BigUint64Array(bytes.buffer, 0, Math.floor(bytes.length / 8));
  const blocks = [];
  for (let from = 0; from < bytes.length; from += size) {
    const end = Math.min(from + size, bytes.length);
    let at = from / 8;
    while (at < Math.floor(end / 8) && words[at] === 0n) at++;
    if (at < Math.floor(end / 8) || bytes.subarray(at * 8, end).some((byte) => byte !== 0)) blocks.push(from / size);
  }
  return blocks;
}

const sizeOf = (blocks, bytes, size) => blocks.reduce((sum, block) => sum + Math.min(size, bytes.length - block * size), 0);

/**
 * Announces one transfer, sends it, and returns what the agent told. Each call uses a new key, which only the agent
 * gets. So the coordinator cannot read a block, forge an answer, or test a guess against a proof.
 */
async function exchange(offer, segment, withProofs, sent, onShare, signal) {
  const { snapshotId, ticket } = offer.disks[0];
  const path = `/v1/uploads/${snapshotId}/${segment.number}`;
  const url = `${path}?region=${offer.region}&agentId=${offer.agentId}`;
  const secret = crypto.getRandomValues(new Uint8Array(32));
  const sealedKey = encoded(await seal(decoded(offer.publicKey), PURPOSE, path, secret));
  const { transferId } = await api.post(url, { sealedKey, transfer: withProofs ? 'PLAIN' : 'FULL' }, signal, { 'sealift-ticket': ticket });
  const key = await transferKey(secret, transferId);
  const body = await sealUpload(key, segment, withProofs, sent);
  return openAnswer(key, segment, await api.upload(url, { 'sealift-transfer': transferId }, body, onShare, signal));
}

/** The failure of a transfer that did not end with "done". */
function failureOf({ status, reason } = { status: BROKEN, reason: '' }) {
  const general = isPassing({ status }) ? 'UNAVAILABLE' : status === BUSY ? 'CONFLICT' : 'INVALID';
  const { code = general, message = reason } = reason.startsWith('{') ? JSON.parse(reason) : {};
  return new ApiFailure(status, code, message);
}

/** Sends the blocks of a segment that the agent does not have, and returns their size. */
async function sendBlocks(offer, segment, mayCompare, onShare, signal) {
  const compares = mayCompare && Boolean(offer.disks[0].baseSnapshotId);
  // A transfer without blocks ends with "done", or with the request for the missing ones.
  let told = compares ? await exchange(offer, segment, true, [], () => {}, signal) : { wanted: segment.blocks };
  const { wanted = [] } = told;
  if (wanted.length > 0) told = await exchange(offer, segment, compares, wanted, onShare, signal);
  if (!told.isDone) throw failureOf(told.refusal);
  return sizeOf(wanted, segment.bytes, segment.size);
}

const nameOf = (file, wish) => [wish.region, wish.name, wish.keyId ?? wish.encrypt, file.name, file.size, file.lastModified].join('/');

/** The wish of this file's interrupted import, if it can still continue. */
export async function interrupted(file) {
  const [, known] = Object.entries(allKept()).findLast(([name, { wish }]) => wish && name === nameOf(file, wish)) || [];
  return known && (await isRunning(known.jobId).catch(() => false)) ? known.wish : undefined;
}

/**
 * Imports a disk. An import of the same file that was interrupted continues.
 *
 * @param file the file that holds the disk
 * @param wish {region, name, label?, encrypt?, keyId?, baseId?}
 * @param onProgress gets how many bytes of the disk are done
 * @param signal ends the upload; the import stays, and can continue
 * @return {data, sent, version, hasRule, isSame, isWithdrawn}: the size of the blocks that are not empty, and of those that this call
 *     sent. With `isSame`, the version existed before and has this content
 */
export function upload(file, disk, wish, onProgress, signal) {
  const name = nameOf(file, wish);
  return navigator.locks.request(`import ${name}`, { ifAvailable: true }, (lock) => {
    refuseIf(!lock, 'import.twice');
    return uploadAlone(name, disk, wish, onProgress, signal);
  });
}

async function isRunning(jobId) {
  try {
    return (await api.get('/v1/jobs/' + jobId)).state === 'RUNNING';
  } catch (failure) {
    if (isMissing(failure)) return false;
    throw failure;
  }
}

/**
 * The version before an import, if the import would only repeat it. All data of the disk must have been found in the
 * snapshot `baseId`. The two are equal if that snapshot has no other data.
 */
async function repeated({ versions }, known, baseId, dataBytes) {
  const before = versions.find(({ version, state }) => version !== known.version && state !== 'FAILED');
  const own = await api.get('/v1/images/' + known.imageId);
  const copy = before?.regions.find(({ region, state, keyName }) => region === own.region && state === 'AVAILABLE' && keyName === own.keyName);
  if (!copy || copy.bytesTotal !== dataBytes) return undefined;
  const { disks } = await api.get('/v1/images/' + copy.imageId);
  return disks.length === 1 && disks[0].snapshotId === baseId && disks[0].sizeBytes === own.disks[0].sizeBytes ? before : undefined;
}

/** Waits until the image can be used. Throws if the import failed. */
async function finished(jobId, signal) {
  for (let tries = 1; ; await pause(tries)) {
    signal.throwIfAborted();
    const job = await api.get('/v1/jobs/' + jobId).catch((failure) => (isPassing(failure) && tries++ < TRIES ? { state: 'RUNNING' } : Promise.reject(failure)));
    if (job.state === 'SUCCEEDED') return;
    if (job.state !== 'RUNNING') throw job.targets[0].failure || { code: 'CANCELLED' };
  }
}

async function uploadAlone(name, disk, wish, onProgress, signal) {
  let known = kept(name);
  if (known && !(await isRunning(known.jobId))) known = undefined;
  if (!known) {
    const request = { requestToken: token(), ...wish, disks: [{ sizeBytes: disk.sizeBytes }] };
    known = kept(name, { ...(await api.post('/v1/imports', request)), wish });
  }
  refuseIf(wish.baseId && wish.baseId !== known.wish.baseId, 'import.otherBase');
  refuseIf(wish.label && wish.label !== known.wish.label, 'import.otherLabel');
  let offer = await ready(known.jobId, 'upload', signal);
  const { geometry, snapshotId, baseSnapshotId } = offer.disks[0];
  const withData = [];
  const sizes = { data: 0, sent: 0 };
  let equalBytes = 0;
  // Covers the disk up to the present segment.
  let sum = new Uint8Array();

  // A damaged file can never finish its import.
  const abandon = async (failure) => {
    if (failure instanceof UnusableFile) await api.post(`/v1/jobs/${known.jobId}/cancel`, {});
    throw failure;
  };

  const send = async (segment) => {
    const from = segment * geometry.segmentSizeBytes;
    const bytes = await disk.read(from, Math.min(geometry.segmentSizeBytes, geometry.sizeBytes - from)).catch(abandon);
    const blocks = dataBlocks(bytes, geometry.blockSizeBytes);
    sum = await digest(join(sum, blocks.length > 0 ? await digest(bytes) : new Uint8Array()));
    refuseIf(known.segment === segment && known.sum !== hex(sum), 'import.changed');
    if (blocks.length > 0) {
      withData.push(segment);
      sizes.data += sizeOf(blocks, bytes, geometry.blockSizeBytes);
      // Before the upload: the answer may be lost.
      if (!(known.segment >= segment)) known = kept(name, { ...known, segment, sum: hex(sum) });
      if (!offer.disks[0].sealedSegments.some((sealed) => sealed.segment === segment)) await transfer(segment, bytes, blocks, from);
    }
    onProgress(from + bytes.length);
  };

  const transfer = async (segment, bytes, blocks, from) => {
    for (let tries = 1; ; tries++) {
      try {
        // A slow older version must not fail the import.
        const mayCompare = known.transfer !== FULL && tries <= COMPARING_TRIES;
        const sent = await sendBlocks(offer, { number: segment, bytes, size: geometry.blockSizeBytes, blocks }, mayCompare, (share) => onProgress(from + share * bytes.length), signal);
        sizes.sent += sent;
        equalBytes += sizeOf(blocks, bytes, geometry.blockSizeBytes) - sent;
        return;
      } catch (failure) {
        if (signal.aborted || tries === TRIES) throw failure;
        await pause(tries);
        // The agent may be gone, or the ticket too old.
        offer = await ready(known.jobId, 'upload', signal);
        if (offer.disks[0].sealedSegments.some((sealed) => sealed.segment === segment)) return;
      }
    }
  };

  for (let segment = 0; segment * geometry.segmentSizeBytes < geometry.sizeBytes; segment++) {
    signal.throwIfAborted();
    await send(segment);
  }
  const [family] = (await api.get('/v1/families', { name: wish.name, versions: NEAR })).families;
  const same = family && equalBytes === sizes.data && (await repeated(family, known, baseSnapshotId, sizes.data));
  if (same) await api.post(`/v1/jobs/${known.jobId}/cancel`, {});
  else await ready(known.jobId, 'complete', signal, { disks: [{ snapshotId, dataSegments: withData }] });
  kept(name, null);
  if (!same) await finished(known.jobId, signal);
  return { ...sizes, version: (same || known).version, hasRule: Boolean(family?.rule), isSame: Boolean(same), isWithdrawn: same?.state === 'WITHDRAWN' };
}
