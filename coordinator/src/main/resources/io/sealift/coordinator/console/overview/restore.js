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

export function Restore() {
  const found = usePolled(() => api.get('/v1/restore'), 'restore', ({ restoredAt }) => (restoredAt ? BUSY_PAUSE : PAUSE));
  const [isOpen, setOpen] = useState(false);
  const restore = found.value;
  if (!restore || !restore.restoredAt) return null;
  const confirmed = () => {
    setOpen(false);
    found.again();
  };
  const waiting = restore.regions.filter(({ compared }) => !compared);
  return html`<section class="section restore"><h2>${restore.loss ? t('restore.lost') : t('restore')}</h2>
    ${restore.loss && html`<p>${readable(restore.loss)}</p>`}
    ${!restore.confirmed && html`<${Alert} kind="warn"><span class="row">${t('restore.held')} ${restore.accessKeys.length + restore.shares.length > 0 && t('restore.suspended')} <button type="button" onClick=${() => setOpen(true)}>${t('restore.review')}</button></span><//>`}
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
  return value?.restoredAt && html`<${Confirm} ...${value} onClose=${onClose} onDone=${onDone} />`;
}

/** Comes before the access keys. Otherwise a stolen one would work until the sites' proofs arrive. */
async function admitSites(admitted, except) {
  await api.post('/v1/restore/confirm', { except, onlyRegions: true });
  for (let tries = 0; tries < SITE_TRIES; tries++) {
    const { regions } = await api.get('/v1/restore');
    if (regions.every(({ region, compared }) => compared || !admitted.includes(region))) return;
    await new Promise((resolve) => setTimeout(resolve, BUSY_PAUSE));
  }
}

function Confirm({ accessKeys, shares, suspendedRegions, rules, recovered = [], doubtful = [], returned = [], keyDeletions = [], onClose, onDone }) {
  const mark = (id) => doubtful.includes(id) && html`<em class="soft">${t('restore.doubtful')}</em>`;
  const keys = accessKeys.map(({ accessKeyId, accountId, description, scope }) => ({ id: accessKeyId,
    text: [description, accountId, scopeText(scope)].filter(Boolean).join(' · '), hint: html`<code>${accessKeyId}</code>` }));
  const shared = shares.map(({ share, ...about }) => ({ id: share, text: t(about.region ? 'restore.share' : 'restore.share.all', about) }));
  const sites = suspendedRegions.map((region) => ({ id: 'region:' + region, text: region }));
  const confirm = async (form) => {
    const except = [...keys, ...shared, ...sites].map(({ id }) => id).filter((id) => !form.has(id));
    if (suspendedRegions.length > 0) await admitSites(suspendedRegions, except);
    onDone(await api.post('/v1/restore/confirm', { except }));
  };
  const group = (title, rights) => rights.length > 0 && html`<fieldset><legend>${title}</legend>
    ${rights.map(({ id, text, hint }) => html`<label key=${id} class="tick"><input type="checkbox" name=${id} defaultChecked />
      <span>${text} ${mark(id)}${hint && html`<span class="hint">${hint}</span>`}</span></label>`)}</fieldset>`;
  return html`<${Asking} title=${t('restore.confirm')} go=${t('restore.confirm')} ready onClose=${onClose} onDo=${confirm}>
    ${keys.length + shared.length + sites.length > 0 && html`<p class="soft">${t('restore.hint')} ${doubtful.length > 0 && t('restore.doubtful.hint')}</p>`}
    ${recovered.length > 0 && html`<p>${t('restore.recovered', { names: recovered.map(({ name }) => name).join(', ') })}</p>`}
    ${group(t('accounts.keys'), keys)}${group(t('restore.shares'), shared)}${group(t('nav.regions'), sites)}
    ${returned.length > 0 && html`<p class="soft">${t('restore.returned.hint')}</p>
      <ul>${returned.map((name) => html`<li key=${name.owner + '/' + name.name}><strong>${name.owner}/${name.name}</strong> <span>${returnedText(name)}</span></li>`)}</ul>`}
    ${keyDeletions.length > 0 && html`<p>${t('restore.keys', { names: keyDeletions.map(({ keyId }) => keyId).join(', ') })}</p>`}
    <p class="soft">${t('restore.rules.hint')}</p>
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
