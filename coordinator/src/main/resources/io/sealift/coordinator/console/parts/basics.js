// Small parts that all pages share: icons, messages, states, progress, IDs and times.
import { html, useEffect, useState } from '../html.js';
import { address } from '../address.js';
import { ago, readable, time } from '../format.js';
import { knows, t } from '../texts.js';

const ICONS = {
  alert: 'M8 5.5v3.2M8 11v.1M7.1 2.3 1.6 12a1 1 0 0 0 .9 1.5h11a1 1 0 0 0 .9-1.5L8.9 2.3a1 1 0 0 0-1.8 0z',
  check: 'm3.5 8.5 3 3 6-7',
  close: 'm4 4 8 8M12 4l-8 8',
  copy: 'M5.5 5.5v-3h8v8h-3M2.5 5.5h8v8h-8z',
  down: 'm4.5 6.5 3.5 3.5 3.5-3.5',
  menu: 'M2.5 4.5h11M2.5 8h11M2.5 11.5h11',
  more: 'M2.6 8a.4.4 0 1 0 .8 0 .4.4 0 1 0-.8 0M7.6 8a.4.4 0 1 0 .8 0 .4.4 0 1 0-.8 0M12.6 8a.4.4 0 1 0 .8 0 .4.4 0 1 0-.8 0',
  notice: 'M14 8A6 6 0 1 1 2 8a6 6 0 0 1 12 0zM8 5v3.4M8 11v.1',
  plus: 'M8 3v10M3 8h10',
  search: 'M11 7a4 4 0 1 1-8 0 4 4 0 0 1 8 0zM10 10l3.5 3.5',
};

export const Icon = ({ name }) => html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${ICONS[name]} /></svg>`;

/** The text for a refused request, or for a target that has failed or waits. Only a target has advice. */
export function failureText(failure) {
  if (failure.advice) return `${readable(failure.message)}. ${failure.advice}`;
  const general = t(knows('error.' + failure.code) ? 'error.' + failure.code : 'error.INTERNAL');
  return failure.message ? `${general} (${readable(failure.message)})` : general;
}

/** A message that screen readers announce at once. `kind` is error, warn, info or good. */
export const Alert = ({ children, kind = 'error' }) =>
  html`<div class="note" data-kind=${kind} role=${kind === 'error' ? 'alert' : 'status'}>${children}</div>`;

/** Reports a finished action: {text, jobId?}, and the values for the places in the text. */
export const Said = ({ said }) => html`<div role="status" class="said">${said && html`<div class="note" data-kind="good">${t(said.text, said)}
  ${said.jobId && html`<a href=${address('jobs', said.jobId)}>${t('job.show')}</a>`}
  ${said.jobs && html`<a href=${address('jobs')}>${t('jobs.show')}</a>`}</div>`}</div>`;

export const Loading = () => html`<p class="soft" role="status">${t('loading')}</p>`;

/**
 * The heading of a page, which also names the browser's tab.
 *
 * @param facts short facts below the title
 * @param tone marks a title that is an answer: good, warn, bad or still
 * @param children the page's actions; the most important one is the last
 */
export function Heading({ title, facts, back, tone, children }) {
  useEffect(() => {
    document.title = title + ' · Sealift';
  }, [title]);
  return html`<div class="heading" data-tone=${tone}><div>${tone && html`<span class="verdict"><${Icon} name=${{ good: 'check', bad: 'alert' }[tone] || 'notice'} /></span>`}${back}<h1>${title}</h1>${facts && html`<div class="facts-line">${facts}</div>`}</div>${children}</div>`;
}

const TONES = {
  good: ['AVAILABLE', 'SUCCEEDED', 'ACCEPTED', 'ENABLED', 'ALIVE', 'OK'],
  busy: ['CREATING', 'RUNNING', 'COMMITTING', 'PREFLIGHT', 'CANDIDATE', 'READY'],
  warn: ['PENDING_DELETION', 'UNREACHABLE', 'KEY_DISABLED', 'HELD', 'WITHDRAWN', 'UNSIGNED'],
  bad: ['CREATE_FAILED', 'LOST', 'KEY_MISSING', 'DAMAGED', 'FAILED', 'DENIED', 'PARTIALLY_SUCCEEDED', 'SILENT'],
};

const toneOf = (state) => Object.keys(TONES).find((tone) => TONES[tone].includes(state)) || 'still';

export const State = ({ state, text }) => html`<span class="state" data-state=${state} data-tone=${toneOf(state)}>${text || t('state.' + state)}</span>`;

/** @param tone good, busy, warn, bad or still */
export const Bar = ({ value, max = 100, label, tone }) => html`<progress max=${max} value=${value} aria-label=${label} data-tone=${tone}></progress>`;

export function Progress({ value, label, state = 'CREATING' }) {
  return html`<span class="progress"><${Bar} value=${value} label=${label} tone=${toneOf(state)} />
    <span class="percent">${value} %</span></span>`;
}

/** A time relative to now. The exact time is in its title, and for screen readers. */
export const When = ({ at }) => html`<time class="number" datetime=${at} title=${time(at)}>${ago(at)}<span class="unseen"> (${time(at)})</span></time>`;

/** Copies the text. Only pages on HTTPS or on this computer have a clipboard. */
function copyText(text, code) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  getSelection().selectAllChildren(code);
  document.execCommand('copy');
  return Promise.resolve();
}

/** Copies a text. The first element beside the button must show it. */
export function CopyButton({ text, label }) {
  const [copied, setCopied] = useState(false);
  const copy = async (event) => {
    await copyText(text, event.currentTarget.parentElement.firstElementChild);
    setCopied(true);
    setTimeout(() => setCopied(false), 1500);
  };
  return html`<button type="button" class="quiet only-icon" aria-label=${label} onClick=${copy}><${Icon} name=${copied ? 'check' : 'copy'} /></button>
    <span class="unseen" role="status">${copied && t('id.copied')}</span>`;
}

/** An ID in short form, with a button that copies all of it. */
export function Id({ id, href }) {
  const text = html`<code title=${id}>${id}</code>`;
  return html`<span class="id">${href ? html`<a href=${href}>${text}</a>` : text}<${CopyButton} text=${id} label=${t('id.copy', { id })} /></span>`;
}

/** SSH keys, each with its name if it has one. Only the fingerprint identifies a key. */
export const SshKeys = ({ keys }) => keys.map(({ name, fingerprint }) => html`<div key=${fingerprint} class="ssh-key">${name && html`<span>${name}</span>`}<code>${fingerprint}</code></div>`);

/** The fact "Signed by" of an image or a version. */
export const SignedBy = ({ signatures }) => signatures && html`<div class="whole-row"><dt>${t('version.signedBy')}</dt>
  <dd><${SshKeys} keys=${signatures.map(({ signer, signerName }) => ({ fingerprint: signer, name: signerName }))} /></dd></div>`;

/** A digest with a button that copies all of it. It is shortened unless it is `whole`. */
export const Digest = ({ digest, whole }) => html`<span class="id" data-digest=${whole ? 'whole' : 'short'}><code title=${digest}>${digest}</code><${CopyButton} text=${digest} label=${t('digest.copy')} /></span>`;

/** A field with its label and a hint. */
export const Field = ({ id, label, hint, children }) => html`<div class="field">
  <label for=${id}>${label}</label>${children}
  ${hint && html`<p class="hint" id=${id + '-hint'}>${hint}</p>`}
</div>`;

/** Shown instead of an empty list, or as the whole page with `page`. */
export const Empty = ({ title, page, children }) => html`<div class="empty">${page ? html`<h1>${title}</h1>` : html`<h2>${title}</h2>`}${children}</div>`;

// A narrow screen breaks a command only between words, and keeps "--region north" together.
const words = (line) => line.split(/ (?=-)|(?<! --\S+) /).map((word, i) => html`${i > 0 && ' '}<span class="word">${word}</span>`);

// No other computer reaches this address.
const isLocal = /^(localhost|127\.|\[::1])/.test(location.hostname);

/** Commands that work in a terminal exactly as shown, with a button that copies them. */
export const CommandBlock = ({ lines }) => html`<div class="commands"><pre tabindex="0"><code>${lines.map((line) => html`<span class="command">${words(line)}</span>`)}</code></pre>
  <${CopyButton} text=${lines.join('\n')} label=${t('commands.copy')} /></div>`;

/** Quotes a word, if needed, so that a shell reads it as one word. */
export const quoted = (word) => (/^[\w./:=,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

export const LoginHint = () => !isLocal && html`<p class="hint">${t('commands.login')} <code>sealift login</code><br />${t('commands.paste')}</p>`;

export const Commands = ({ lines }) => html`<${CommandBlock} lines=${lines} /><${LoginHint} />`;
