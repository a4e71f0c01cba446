// Accounts and their access keys. For administrators.
import { html, useState } from '../html.js';
import { api, required } from '../api.js';
import { t } from '../texts.js';
import { Alert, CommandBlock, CopyButton, failureText, Field, Heading, Icon, Loading, State, When } from '../parts/basics.js';
import { Asking, Dialog, perform } from '../parts/dialog.js';
import { Menu } from '../parts/menu.js';
import { usePolled } from '../parts/polled.js';
import { Table } from '../parts/table.js';
import { Notifications } from './notifications.js';
import { NewKey, scopeText } from './scope.js';

const PAUSE = 5000;
/** The cluster records one use of a key in this time. */
const HOUR = 3600 * 1000;
const ROLES = ['OPERATOR', 'VIEWER', 'ADMINISTRATOR'];

export function Accounts() {
  const [made, setMade] = useState(null);
  const [open, setOpen] = useState(null);
  const [failure, setFailure] = useState(null);
  const [busy, setBusy] = useState(false);
  const found = usePolled(() => api.get('/v1/accounts'), 'accounts', () => PAUSE);
  const close = () => setOpen(null);
  /** Runs one action at a time. */
  const change = async (question) => {
    if (busy) return;
    setBusy(true);
    setFailure(null);
    try {
      await perform({ ...question, onDone: found.again });
    } catch (e) {
      setFailure(e);
    }
    setBusy(false);
  };
  const created = (secret) => {
    setMade(secret);
    close();
    found.again();
  };
  const columns = [
    { id: 'name', label: t('accounts.account'), cell: (account) => html`<span class="name">${account.accountId}</span>` },
    { id: 'role', label: t('accounts.role'), cell: (account) => t('role.' + account.role) },
    { id: 'created', label: t('images.created'), cell: (account) => html`<${When} at=${account.createdAt} />` },
    { id: 'new', label: t('actions'), align: 'end', cell: (account) => html`<button type="button" aria-label=${t('accounts.newkey.of', { account: account.accountId })}
      onClick=${() => setOpen({ action: 'key', account })}>${t('accounts.newkey')}</button>` },
  ];
  const problem = failure || found.failure;
  return html`<${Heading} title=${t('nav.accounts')}>
      <button type="button" class="primary" onClick=${() => setOpen({ action: 'create' })}><${Icon} name="plus" />${t('accounts.create')}</button><//>
    ${problem && html`<${Alert}>${failureText(problem)}<//>`}
    ${!found.value && !problem && html`<${Loading} />`}
    ${found.value && html`<div class="section"><${Table} caption=${t('nav.accounts')} columns=${columns} rows=${found.value.accounts} rowKey=${(account) => account.accountId} /></div>
      <section class="section"><h2>${t('accounts.keys')}</h2>
        <${Table} caption=${t('accounts.keys')} columns=${keyColumns(change)} rowKey=${(key) => key.accessKeyId}
          rows=${found.value.accounts.flatMap((account) => account.accessKeys.map((key) => ({ ...key, account })))} /></section>
      <${Notifications} />`}
    ${open && open.action === 'create' && html`<${Create} onClose=${close} onDone=${created} />`}
    ${open && open.action === 'key' && html`<${NewKey} account=${open.account} onClose=${close} path=${keysOf(open.account)} edited=${editedAccount(open.account)} onDone=${created} />`}
    ${made && html`<${Secret} made=${made} onClose=${() => setMade(null)} />`}`;
}

const keysOf = ({ accountId }) => `/v1/accounts/${encodeURIComponent(accountId)}/keys`;
const editedAccount = (seen) => ({
  seen,
  load: async () => required((await api.get('/v1/accounts')).accounts, ({ accountId }) => accountId === seen.accountId),
  revision: ({ revision }) => revision,
  facts: ({ role, accessKeys }) => ({ [t('accounts.role')]: t('role.' + role),
    ...Object.fromEntries(accessKeys.map(({ accessKeyId, enabled, scope }) => [accessKeyId, `${t(enabled ? 'state.ENABLED' : 'state.DISABLED')}, ${scopeText(scope)}`])) }),
});
const when = (at) => (at ? html`<${When} at=${at} />` : html`<span class="soft">${t('scope.never')}</span>`);

const keyColumns = (onChange) => [
  { id: 'name', label: t('accounts.key'), cell: (key) => html`<div class="row"><code data-access-key=${key.accessKeyId}>${key.accessKeyId}</code>${key.description && html`<span class="name cut" title=${key.description}>${key.description}</span>`}</div>` },
  { id: 'account', label: t('accounts.account'), cell: (key) => key.account.accountId },
  { id: 'scope', label: t('scope'), cell: (key) => (key.kafka ? t('scope.kafka', { scope: scopeText(key.scope) }) : scopeText(key.scope)) },
  { id: 'status', label: t('images.state'), cell: (key) => (key.enabled && new Date(key.expiresAt) <= Date.now()
    ? html`<${State} state="FAILED" text=${t('scope.expired')} />`
    : html`<${State} state=${key.enabled ? 'ENABLED' : 'DISABLED'} />`) },
  { id: 'expires', label: t('scope.expires'), isLabelled: true, cell: (key) => when(key.expiresAt) },
  { id: 'used', label: t('scope.used'), isLabelled: true, cell: (key) => (Date.now() - new Date(key.lastUsedAt) < HOUR ? t('scope.used.lately') : when(key.lastUsedAt)) },
  { id: 'actions', label: t('actions'), cell: (key) => html`<${KeyMenu} ...${key} onChange=${onChange} />` },
];

function KeyMenu({ account, accessKeyId, enabled, onChange }) {
  const path = `${keysOf(account)}/${encodeURIComponent(accessKeyId)}`;
  const item = (action, request, danger) => ({ text: t(action), danger, onPress: () => onChange({
    title: t('accounts.' + action, { account: account.accountId }), go: t(action), always: danger, danger: danger && t(`accounts.${action}.what`), request, edited: editedAccount(account),
    children: html`<p class="soft">${t('accounts.key')} <code>${accessKeyId}</code></p>` }) });
  return html`<${Menu} label=${t('actions.of', { name: accessKeyId })} items=${enabled
    ? [item('disable', { path: path + '/disable' }, true)]
    : [item('enable', { path: path + '/enable' }), item('remove', { method: 'DELETE', path }, true)]} />`;
}

const Create = ({ onClose, onDone }) => html`<${Asking} title=${t('accounts.create')} go=${t('accounts.create')} ready onClose=${onClose} onDone=${onDone}
    request=${(form) => ({ path: '/v1/accounts', body: { accountId: form.get('accountId').trim(), role: form.get('role') } })}>
  <${Field} id="account-id" label=${t('accounts.account')}><input id="account-id" name="accountId" required autocomplete="off" /><//>
  <${Field} id="account-role" label=${t('accounts.role')}><select id="account-role" name="role">
    ${ROLES.map((role) => html`<option key=${role} value=${role}>${t('role.' + role)}</option>`)}</select><//><//>`;

/** Shows a new secret. The API returns it only once. */
const Secret = ({ made, onClose }) => html`<${Dialog} title=${t('accounts.secret', { account: made.accountId })} onClose=${onClose}><div>
  <${Alert} kind="warn">${t('accounts.secret.once')}<//>
  ${made.login && html`<${Field} id="made-login" label=${t('accounts.secret.login')}><div class="row">
    <input id="made-login" readonly value=${made.login} /><${CopyButton} text=${made.login} label=${t('accounts.secret.copy')} /></div><//>
    <p class="hint">${t('accounts.secret.parts')}</p>`}
  <${Field} id="made-id" label=${t('signin.keyId')}><input id="made-id" readonly value=${made.accessKeyId} /><//>
  <${Field} id="made-secret" label=${t('signin.secret')}><input id="made-secret" readonly value=${made.accessKeySecret} /><//>
  ${!made.login && html`<p class="hint">${t('accounts.secret.variables')}</p>
  <${CommandBlock} lines=${[`SEALIFT_ACCESS_KEY_ID=${made.accessKeyId}`, `SEALIFT_ACCESS_KEY_SECRET=${made.accessKeySecret}`]} />`}
  <footer><button type="button" class="primary" onClick=${onClose}>${t('accounts.secret.kept')}</button></footer></div><//>`;
