// The uploads of this tab. They go on while a person uses other pages.
import { html, useEffect, useState } from '../html.js';
import { duration, rate, sentText } from '../format.js';
import { knows, t } from '../texts.js';
import { Alert, Bar, failureText, Remedy } from '../parts/basics.js';
import { versionsAddress } from '../versions/facts.js';
import { upload } from './upload.js';

let uploads = [];
const listeners = new Set();
const changed = (next) => {
  uploads = next;
  listeners.forEach((listener) => listener(uploads));
};
const change = (id, values) => changed(uploads.map((each) => (each.id === id ? { ...each, ...values } : each)));
const drop = (id) => changed(uploads.filter((each) => each.id !== id));

addEventListener('beforeunload', (event) => uploads.some(({ failure, result }) => !failure && !result) && event.preventDefault());

/** Another person may sign in next. */
export function stopAll() {
  uploads.forEach(({ stop }) => stop.abort());
  changed([]);
}

/** Starts to upload a disk. `wish` is as for `upload`. */
export function start(file, disk, wish) {
  const id = crypto.randomUUID();
  const stop = new AbortController();
  changed([...uploads.filter(({ name, result }) => !result || name !== wish.name), { id, stop, name: wish.name, region: wish.region, step: 'hashing' }]);
  let last = { step: 'hashing', done: 0, since: Date.now() };
  const onProgress = ({ step, done = 0, total }) => {
    // Each step has its own rate. A segment that is sent again starts from its beginning.
    last = step === last.step ? { ...last, done: Math.max(last.done, done) } : { step, done, since: Date.now() };
    change(id, { ...last, total, now: Date.now() });
  };
  const run = async () => {
    try {
      const result = await upload(file, disk, wish, onProgress, stop.signal);
      change(id, { result });
    } catch (failure) {
      if (stop.signal.aborted) drop(id);
      else change(id, { failure });
    }
  };
  run();
}

function Failure({ name, failure }) {
  const { message, text, remedy } = failure;
  // The message of a refusal repeats its remedy.
  if (text && remedy) return html`<span>${t('import.refused', { name, reason: text })}</span><${Remedy} ...${remedy} />`;
  return `${t('import.failed', { name })} ${knows(message) ? t(message) : failureText(failure)}`;
}

function Result({ name, region, version, data, sent, hasRule, isSame, isElsewhere, onShow }) {
  const reference = { name: `${name}:${version}` };
  const link = (text) => html`<a href=${versionsAddress(name, { version })} onClick=${onShow}>${t(text)}</a>`;
  if (isElsewhere) return html`<span>${t('import.same.elsewhere', { ...reference, region })}</span> ${link('import.copy')}`;
  if (isSame) return t('import.same', reference);
  return html`<span>${t('import.done', { ...reference, sent: sentText(sent, data) })}</span> ${link(hasRule ? 'import.follow' : 'import.copy')}`;
}

/** One line for each upload, with its rate and the time left. Calls `onImported` when one has ended. */
export function Uploads({ onImported }) {
  const [shown, setShown] = useState(uploads);
  useEffect(() => {
    listeners.add(setShown);
    setShown(uploads);
    return () => listeners.delete(setShown);
  }, []);
  const ended = shown.filter(({ result }) => result).length;
  useEffect(() => {
    if (ended > 0 && onImported) onImported();
  }, [ended]);
  return shown.map(({ id, stop, name, region, step, total, done, since, now, failure, result }) => {
    const speed = now > since ? (done / (now - since)) * 1000 : 0;
    const close = html`<button type="button" class="link" onClick=${() => drop(id)}>${t('close')}</button>`;
    if (failure) return html`<${Alert} key=${id}><${Failure} name=${name} failure=${failure} /> ${close}<//>`;
    if (result) return html`<${Alert} key=${id} kind="good"><${Result} ...${result} name=${name} region=${region} onShow=${() => drop(id)} /> ${close}<//>`;
    return html`<div class="card upload" key=${id} data-upload=${name}><strong>${name} → ${region}</strong>
      <span>${t('import.step.' + step)}</span>
      <${Bar} value=${total ? done : Number(step === 'finishing')} max=${total || 1} label=${t('progress.of', { name })} />
      ${total > 0 && html`<span class="number soft">${Math.floor((done / total) * 100)} % ${speed > 0 && html`· ${rate(speed)} · ${t('job.eta', { time: duration((total - done) / speed) })}`}</span>`}
      <button type="button" onClick=${() => stop.abort()}>${t('import.stop')}</button></div>`;
  });
}
