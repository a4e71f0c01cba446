// The steps that remain after the restore of a backup, or after a rebuild. For administrators.
import { html, useState } from '../html.js';
import { api } from '../api.js';
import { readable } from '../format.js';
import { t } from '../texts.js';
import { scopeText } from '../accounts/scope.js';
import { Alert, State } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { usePolled } from '../parts/polled.js';
import { Table } from '../parts/table.js';

const BUSY_PAUSE = 3000;
const PAUSE = 60000;
const SITE_TRIES = 10;

const isOpenRestore = (restore) => Boolean(restore?.restoredAt || restore?.doubtful?.length);

export function Restore() {
  const found = usePolled(() => api.get('/v1/restore'), 'restore', ({ restoredAt }) => (restoredAt ? BUSY_PAUSE : PAUSE));
  const [isOpen, setOpen] = useState(false);
  const restore = found.value;
  if (!isOpenRestore(restore)) return null;
  const confirmed = () => {
    setOpen(false);
    found.again();
  };
  const suspended = restore.accessKeys.length + restore.shares.length + restore.suspendedRegions.length + (restore.webhooks?.length ?? 0);
  const waiting = restore.regions.filter(({ compared }) => !compared);
  return html`<section class="section restore"><h2>${restore.loss ? t('restore.lost') : t('restore')}</h2>
    ${restore.loss && html`<p>${readable(restore.loss)}</p>`}
    ${(!restore.confirmed || suspended > 0) && html`<${Alert} kind="warn"><span class="row">${!restore.confirmed && t('restore.held')} ${suspended > 0 && t('restore.suspended', { number: suspended })} <button type="button" onClick=${() => setOpen(true)}>${t('restore.review')}</button></span><//>`}
    ${waiting.length > 0 && html`<${Table} caption=${t('restore')} columns=${COLUMNS()} rows=${waiting} rowKey=${({ region }) => 'restore-' + region} />`}
    ${isOpen && html`<${Confirm} ...${restore} onClose=${() => setOpen(false)} onDone=${confirmed} />`}</section>`;
}

const COLUMNS = () => [
  { id: 'name', label: t('region'), cell: ({ region }) => html`<span class="name">${region}</span>` },
  { id: 'status', label: t('images.state'), cell: ({ operation }) => html`<${State} state=${operation ? 'RUNNING' : 'WAITING'} />` },
  { id: 'why', label: t('restore.meaning'), isWide: true, cell: ({ operation }) => (operation && operation.failure) || t(operation ? 'restore.comparing' : 'restore.noagent') },
];

/** The dialog alone, as the remedy of a problem. */
export function ReviewRestore({ onClose, onDone }) {
  const { value } = usePolled(() => api.get('/v1/restore'), 'restore', () => PAUSE);
  return isOpenRestore(value) && html`<${Confirm} ...${value} onClose=${onClose} onDone=${onDone} />`;
}

async function awaitSites(names) {
  for (let tries = 0; tries < SITE_TRIES; tries++) {
    const { regions } = await api.get('/v1/restore');
    if (regions.every(({ region, compared }) => compared || !names.enable.includes('region:' + region))) return;
    await new Promise((resolve) => setTimeout(resolve, BUSY_PAUSE));
  }
}

function Confirm({ confirmed, accessKeys, shares, suspendedRegions, rules, recovered = [], doubtful = [], returned = [], keyDeletions = [], webhooks = [], onClose, onDone }) {
  const [choices, setChoices] = useState({});
  const choose = (rights, choice) => setChoices({ ...choices, ...Object.fromEntries(rights.map(({ id }) => [id, choice])) });
  const mark = (id) => doubtful.includes(id) && html`<em class="soft">${t('restore.doubtful')}</em>`;
  const keys = accessKeys.map(({ accessKeyId, accountId, description, scope }) => ({ id: accessKeyId,
    text: [description, accountId, scopeText(scope)].filter(Boolean).join(' · '), hint: html`<code>${accessKeyId}</code>` }));
  const shared = shares.map(({ share, ...about }) => ({ id: share, text: t(about.region ? 'restore.share' : 'restore.share.all', about) }));
  const sites = suspendedRegions.map((region) => ({ id: 'region:' + region, text: region }));
  const hooks = webhooks.map(({ webhookId, origin }) => ({ id: webhookId, text: origin, hint: html`<code>${webhookId}</code>` }));
  const chosen = (choice) => [...keys, ...shared, ...sites, ...hooks].map(({ id }) => id).filter((id) => choices[id] === choice);
  const names = { enable: chosen('enable'), except: chosen('except') };
  const path = '/v1/restore/confirm';
  // The sites come before the access keys. Otherwise a stolen one would work until the sites' proofs arrive.
  const admission = sites.some(({ id }) => choices[id] === 'enable') ? [{ path, body: { ...names, onlyRegions: true }, wait: () => awaitSites(names) }] : [];
  const group = (title, rights) => rights.length > 0 && html`<fieldset><legend>${title}</legend>
    ${rights.map((right) => html`<label key=${right.id} class="tick"><select value=${choices[right.id] ?? ''} onChange=${(event) => choose([right], event.target.value)}>
        <option value="">${t(doubtful.includes(right.id) ? 'restore.stays' : 'restore.cleared')}</option>
        <option value="enable">${t('restore.enable')}</option><option value="except">${t('restore.withdraw')}</option></select>
      <span>${right.text} ${mark(right.id)}${right.hint && html`<span class="hint">${right.hint}</span>`}</span></label>`)}
    ${rights.length > 1 && html`<button type="button" onClick=${() => choose(rights.filter(({ id }) => !choices[id]), 'enable')}>${t('restore.enable.rest')}</button>`}</fieldset>`;
  const title = t(confirmed ? 'restore.rights' : 'restore.confirm');
  return html`<${Asking} title=${title} go=${confirmed ? t('restore.apply') : title} ready onClose=${onClose} request=${[...admission, { path, body: names }]} onDone=${onDone}>
    ${keys.length + shared.length + sites.length + hooks.length > 0 && html`<p class="soft">${t('restore.hint')}</p>`}
    ${recovered.length > 0 && html`<p>${t('restore.recovered', { names: recovered.map(({ name }) => name).join(', ') })}</p>`}
    ${group(t('accounts.keys'), keys)}${group(t('restore.shares'), shared)}${group(t('nav.regions'), sites)}${group(t('restore.webhooks'), hooks)}
    ${returned.length > 0 && html`<p class="soft">${t('restore.returned.hint')}</p>
      <ul>${returned.map((name) => html`<li key=${name.owner + '/' + name.name}><strong>${name.owner}/${name.name}</strong> <span>${returnedText(name)}</span></li>`)}</ul>`}
    ${keyDeletions.length > 0 && html`<p>${t('restore.keys', { names: keyDeletions.map(({ keyId }) => keyId).join(', ') })}</p>`}
    ${!confirmed && html`<p class="soft">${t('restore.rules.hint')}</p>`}
    ${rules.length > 0 && html`<ul>${rules.map((rule) => html`<li key=${rule.owner + '/' + rule.name}><strong>${rule.owner}/${rule.name}</strong> <span>${ruleText(rule)}</span> ${mark(rule.owner + '/' + rule.name)}</li>`)}</ul>`}<//>`;
}

const ruleText = ({ latest, waiting, keep, expiring }) => [
  latest ? t('versions.latest', { name: latest }) : t('versions.unreleased'),
  waiting.length > 0 && t('restore.rule.waiting', { versions: waiting.join(', ') }),
  `${t('rule.keep')}: ${keep ?? t('rule.keep.all')}`,
  expiring.length > 0 && t('restore.rule.expiring', { versions: expiring.join(', ') }),
].filter(Boolean).join(' · ');

const returnedText = ({ versions, unreleased }) => [
  t('restore.returned', { versions: versions.join(', ') }),
  unreleased.length > 0 && t('restore.returned.unreleased', { versions: unreleased.join(', ') }),
].filter(Boolean).join(' · ');
