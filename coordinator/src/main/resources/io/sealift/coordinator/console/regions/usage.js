// Stored bytes and quotas in a region. Administrators see all accounts, and change the quotas.
import { html, useState } from '../html.js';
import { address, go } from '../address.js';
import { api } from '../api.js';
import { bytes } from '../format.js';
import { t } from '../texts.js';
import { Alert, Bar, failureText, Field } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { Menu } from '../parts/menu.js';
import { usePolled } from '../parts/polled.js';
import { Table } from '../parts/table.js';

const GIB = 2 ** 30;
/** The audit log records each look at other accounts. */
const PAUSE = 30000;
const ALMOST_FULL = 0.9;

export function Usage({ region, mayChange }) {
  const [chosen, setChosen] = useState(null);
  const found = usePolled(() => api.get('/v1/usage'), 'usage', () => PAUSE);
  const rows = (found.value?.usage || []).filter((row) => row.region === region);
  const menu = (row) => html`<${Menu} label=${t('actions.of', { name: `${row.accountId}, ${row.region}` })} items=${[
    { text: t('quota.set'), onPress: () => setChosen(row) },
    { text: t('nav.jobs'), onPress: () => go(address('jobs', '', { account: row.accountId })) }]} />`;
  const columns = [...COLUMNS(), ...(mayChange ? [{ id: 'actions', label: t('actions'), cell: menu }] : [])];
  return html`<section class="section"><div class="row"><h2>${t('quota.usage')}</h2><span class="space"></span>
      ${mayChange && html`<button type="button" class="link" onClick=${() => setChosen({})}>${t('quota.set')}</button>`}</div>
    ${found.failure && html`<${Alert}>${failureText(found.failure)}<//>`}
    ${found.value && rows.length === 0 && html`<p class="soft">${t('quota.empty')}</p>`}
    ${rows.length > 0 && html`<${Table} caption=${t('quota.usage')} columns=${columns} rows=${rows} rowKey=${(row) => `${row.accountId}/${row.region}`} />`}
    ${chosen && html`<${SetQuota} ...${chosen} region=${region} onClose=${() => setChosen(null)} onChanged=${found.again} />`}</section>`;
}

const COLUMNS = () => [
  { id: 'name', label: t('accounts.account'), cell: ({ accountId }) => html`<span class="name">${accountId}</span>` },
  { id: 'stored', label: t('image.stored'), align: 'end', isLabelled: true, cell: ({ storedBytes }) => bytes(storedBytes) },
  { id: 'store', label: t('quota'), isWide: true, cell: (row) => html`<${Quota} ...${row} />` },
];

function Quota({ storedBytes, quotaBytes }) {
  if (quotaBytes === undefined) return html`<span class="soft">${t('quota.none')}</span>`;
  const isFull = storedBytes >= quotaBytes * ALMOST_FULL;
  return html`<span class="progress"><${Bar} max=${quotaBytes || 1} value=${quotaBytes ? Math.min(storedBytes, quotaBytes) : 1} tone=${isFull ? 'bad' : 'still'} label=${t('quota')} />
    <span class=${isFull ? 'number bad' : 'number'}>${t('regions.used', { used: bytes(storedBytes), total: bytes(quotaBytes) })}</span></span>`;
}

function SetQuota({ accountId, region, quotaBytes, onClose, onChanged }) {
  const change = (form) => {
    const path = `/v1/accounts/${encodeURIComponent(form.get('account').trim())}/quotas/${encodeURIComponent(region)}`;
    return form.get('size') === '' ? { method: 'DELETE', path } : { path, body: { quotaBytes: Math.round(Number(form.get('size')) * GIB) } };
  };
  const changed = () => {
    onClose();
    onChanged();
  };
  return html`<${Asking} title=${t('quota.set.in', { region })} go=${t('save')} ready onClose=${onClose} request=${change} onDone=${changed}>
    <${Field} id="quota-account" label=${t('accounts.account')}><input id="quota-account" name="account" required autocomplete="off" readonly=${Boolean(accountId)} defaultValue=${accountId} /><//>
    <${Field} id="quota-size" label=${t('quota.size')} hint=${t('quota.size.hint')}>
      <input id="quota-size" name="size" type="number" min="0" step="any" defaultValue=${quotaBytes === undefined ? '' : quotaBytes / GIB} aria-describedby="quota-size-hint" />
    <//><//>`;
}
