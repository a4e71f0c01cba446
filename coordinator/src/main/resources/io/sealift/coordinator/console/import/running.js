// The uploads of this tab. They go on while a person uses other pages.
import { html, useEffect, useState } from '../html.js';
import { duration, rate, sentText } from '../format.js';
import { knows, t } from '../texts.js';
import { Alert, Bar, failureText } from '../parts/basics.js';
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
  changed([...uploads.filter(({ name, result }) => !result || name !== wish.name), { id, stop, name: wish.name, region: wish.region, total: disk.sizeBytes, done: 0, since: Date.now() }]);
  const run = async () => {
    try {
      // A segment that is sent again starts from its beginning.
      let most = 0;
      const result = await upload(file, disk, wish, (done) => change(id, { done: (most = Math.max(most, done)), now: Date.now() }), stop.signal);
      change(id, { result });
    } catch (failure) {
      if (stop.signal.aborted) drop(id);
      else change(id, { failure });
    }
  };
  run();
}

const reason = (failure) => (knows(failure.message) ? t(failure.message) : failureText(failure));

function Result({ name, version, data, sent, hasRule, isSame, isWithdrawn, onShow }) {
  const reference = { name: `${name}:${version}` };
  if (isSame) return t(isWithdrawn ? 'import.same.withdrawn' : 'import.same', reference);
  return html`<span>${t('import.done', { ...reference, sent: sentText(sent, data) })}</span>
    <a href=${versionsAddress(name, { version })} onClick=${onShow}>${t(hasRule ? 'import.follow' : 'import.copy')}</a>`;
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
  return shown.map(({ id, stop, name, region, total, done, since, now, failure, result }) => {
    const speed = now > since ? (done / (now - since)) * 1000 : 0;
    const close = html`<button type="button" class="link" onClick=${() => drop(id)}>${t('close')}</button>`;
    if (failure) return html`<${Alert} key=${id}>${t('import.failed', { name })} ${reason(failure)} ${close}<//>`;
    if (result) return html`<${Alert} key=${id} kind="good"><${Result} ...${result} name=${name} onShow=${() => drop(id)} /> ${close}<//>`;
    return html`<div class="card upload" key=${id} data-upload=${name}><strong>${name} → ${region}</strong>
      <${Bar} value=${done} max=${total} label=${t('progress.of', { name })} />
      <span class="number soft">${Math.floor((done / total) * 100)} % ${speed > 0 && html`· ${rate(speed)} · ${t('job.eta', { time: duration((total - done) / speed) })}`}</span>
      <button type="button" onClick=${() => stop.abort()}>${t('import.stop')}</button></div>`;
  });
}
