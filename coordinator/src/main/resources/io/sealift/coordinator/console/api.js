// The public API. A session needs a cookie and a secret that only this page knows.
import { currentView } from './address.js';
import { t } from './texts.js';

export class ApiFailure extends Error {
  /** `text` is the message without its `remedy`. */
  constructor(status, code, message, { text, remedy, reason } = {}) {
    super(message);
    this.status = status;
    this.code = code;
    this.text = text;
    this.remedy = remedy;
    this.reason = reason;
  }
}

let signedOut = () => {};

/** Calls the listener when the session ends. */
export function onSignedOut(listener) {
  signedOut = listener;
}

const SECRET = 'sealift-page-secret';
const SHARING = 100;

// Session storage belongs to one tab, so a new tab asks the others for the secret.
const tabs = new BroadcastChannel(SECRET);
tabs.onmessage = ({ data }) => {
  const secret = sessionStorage.getItem(SECRET);
  if (secret && !data.secret) tabs.postMessage({ secret });
  if (!secret && data.secret) sessionStorage.setItem(SECRET, data.secret);
};

/** Whether this tab or another one has signed in. */
export async function hasSession() {
  if (!sessionStorage.getItem(SECRET)) {
    tabs.postMessage({});
    await new Promise((resolve) => setTimeout(resolve, SHARING));
  }
  return sessionStorage.getItem(SECRET) !== null;
}

// The other paths are the same for all accounts.
const OF_ACCOUNTS = /^\/v1\/(images|names|versions|lookup|jobs|operations|keys)\b/;

/** With `for=ACCOUNT` in the page's address, an administrator acts for that account, unless the path names one. */
function forAccount(path) {
  const account = currentView().query.for;
  return account && OF_ACCOUNTS.test(path) && !/[?&]account=/.test(path) ? `${path}${path.includes('?') ? '&' : '?'}${new URLSearchParams({ account })}` : path;
}

/** The parameter with which a list shows an administrator all accounts. */
export const overseen = ({ role }) => (role === 'ADMINISTRATOR' ? { allAccounts: true } : {});

async function call(method, path, body, { signal, revision } = {}) {
  const headers = { accept: 'application/json', 'x-sealift-console': sessionStorage.getItem(SECRET) || 'none' };
  if (body !== undefined) headers['content-type'] = 'application/json';
  if (revision) headers['if-match'] = `"${revision}"`;
  let answer;
  try {
    answer = await fetch(forAccount(path), {
      method,
      headers,
      body: body === undefined ? undefined : JSON.stringify(body),
      credentials: 'same-origin',
      cache: 'no-store',
      signal,
    });
  } catch (e) {
    throw new ApiFailure(0, 'UNREACHABLE', '');
  }
  if (answer.ok) return answer;
  const json = await answer.json().catch(() => ({}));
  if (answer.status === 401 && path !== '/v1/sessions') {
    sessionStorage.removeItem(SECRET);
    signedOut();
  }
  // Only the log explains an internal error. It names the request.
  const request = json.code === 'INTERNAL' ? `: ${json.requestId}` : '';
  throw new ApiFailure(answer.status, json.code || 'INTERNAL', (json.message || '') + request, json);
}

const send = async (...request) => (await call(...request)).json().catch(() => ({}));

async function signIn(keyOrLink) {
  if (!isSecureContext) throw new ApiFailure(403, 'NOT_PERMITTED', t('signin.plain'));
  const { pageSecret, ...session } = await send('POST', '/v1/sessions', keyOrLink);
  sessionStorage.setItem(SECRET, pageSecret);
  return session;
}

async function signOut() {
  await send('DELETE', '/v1/sessions/current');
  sessionStorage.removeItem(SECRET);
}

/** Calls `told` for each server-sent event until the stream ends. EventSource cannot send the secret. */
async function events(path, told, signal) {
  const answer = await call('GET', path, undefined, { signal });
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    const frames = (rest + value).split('\n\n');
    rest = frames.pop();
    frames.forEach((frame) => told(JSON.parse(frame.slice(frame.indexOf('data: ') + 6))));
  }
}

const query = (parameters) => {
  const given = Object.entries(parameters).filter(([, value]) => value !== '' && value !== undefined);
  return given.length ? '?' + new URLSearchParams(given) : '';
};

/**
 * A request that changes the cluster. `Asking` and `perform` in parts/dialog.js send it.
 *
 * @typedef {object} Change
 * @property {string} path
 * @property {string} [method] POST by default
 * @property {object} [body]
 * @property {string} [account] the account for which an administrator acts
 * @property {string} [revision] of the edited object, as the user has seen it
 * @property {boolean} [hasPlan] whether the endpoint has its own dry run, which also returns a plan
 * @property {(answer: object) => Promise<unknown>} [wait] ends when the accepted change has taken effect
 */

/** @param {Change} change */
const sendChange = ({ method = 'POST', path, body = method === 'POST' ? {} : undefined, account, revision }, parameters) =>
  send(method, path + query({ account, ...parameters }), body, { revision });

export const api = {
  get: (path, parameters = {}) => send('GET', path + query(parameters)),
  /** Only for requests that do not change the cluster's state, and so have no dry run. */
  post: (path, body) => send('POST', path, body),
  /** Returns the `consequences` that a change would have, and their `consequencesDigest`. */
  preview: (change) => (change.hasPlan ? sendChange({ ...change, body: { ...change.body, dryRun: true } }) : sendChange(change, { dryRun: true })),
  /** The coordinator refuses the change unless it has exactly the consequences of this preview. */
  change: (change, preview) => sendChange(change, { consequences: preview.consequencesDigest }).catch((failure) => {
    throw failure.code === 'UNREACHABLE' ? new ApiFailure(0, 'UNANSWERED', '') : failure;
  }),
  events,
  signIn,
  signOut,
};

/** Whether a failure means that the object does not exist. The API answers 400 to a malformed id. */
export const isMissing = ({ status }) => status === 404 || status === 400;

/** The first item that passes the test. Throws if somebody has deleted it. */
export function required(items, test) {
  const item = items.find(test);
  if (!item) throw new ApiFailure(404, 'NOT_FOUND', '');
  return item;
}

/** The names of all regions, sorted. */
export const regionNames = async () => (await api.get('/v1/regions')).regions.map((each) => each.region).sort();

const PAUSE = 300;

/** Waits until an operation has ended. Throws if it failed. */
export async function settled({ operationId }, account) {
  for (;;) {
    const operation = await api.get('/v1/operations/' + encodeURIComponent(operationId), { account });
    if (operation.state === 'SUCCEEDED') return operation;
    if (operation.state === 'CANCELLED') throw new ApiFailure(0, 'CANCELLED', '');
    if (operation.state !== 'RUNNING') {
      throw new ApiFailure(0, 'INTERNAL', operation.failure || '');
    }
    await new Promise((resolve) => setTimeout(resolve, PAUSE));
  }
}
