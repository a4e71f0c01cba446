// Dialogs that create, disable and delete keys.
import { html, useEffect, useState } from '../html.js';
import { regionNames, settled } from '../api.js';
import { t } from '../texts.js';
import { Field, Id } from '../parts/basics.js';
import { Asking, Dialog } from '../parts/dialog.js';
import { keyName } from './names.js';
import { Usage, useUsage } from './usage.js';

/** A change of a key is complete when the key service of its region has made it. */
export const keyChange = ({ keyId }, action, body) => ({ path: `/v1/keys/${encodeURIComponent(keyId)}/${action}`, body, wait: settled });

export function CreateKey({ region, onClose, onDone }) {
  const [regions, setRegions] = useState([]);
  useEffect(() => {
    regionNames().then(setRegions, () => {});
  }, []);
  const create = (form) => ({ path: '/v1/keys', wait: settled,
    body: { region: form.get('region'), name: form.get('name'), ...(form.get('description') && { description: form.get('description') }) } });
  return html`<${Asking} title=${t('keys.create')} go=${t('keys.create')} ready=${regions.length > 0} onClose=${onClose} request=${create} onDone=${onDone}>
    <${Field} id="key-name" label=${t('images.name')} hint=${t('keys.name.hint')}>
      <input id="key-name" name="name" required maxlength="64" pattern="[A-Za-z][A-Za-z0-9_\\-]*" autocomplete="off" aria-describedby="key-name-hint" /><//>
    <${Field} id="key-region" label=${t('region')}><select id="key-region" name="region" required>
      ${regions.map((each) => html`<option key=${each} value=${each} selected=${each === region}>${each}</option>`)}</select><//>
    <${Field} id="key-description" label=${t('copy.description')}><input id="key-description" name="description" maxlength="256" /><//>
  <//>`;
}

const TakeKey = ({ keyOf, children, ...question }) => html`<${Asking} ...${question} ready>
  ${children}
  <p class="soft">${t('key')} <${Id} id=${keyOf.keyId} /></p>
<//>`;

export const DisableKey = ({ keyOf, onClose, onDone }) => html`<${TakeKey} keyOf=${keyOf} title=${t('keys.disable.of', { name: keyName(keyOf), region: keyOf.region })} go=${t('keys.disable')} danger=${t('keys.disable.what')}
  onClose=${onClose} onDone=${onDone} request=${keyChange(keyOf, 'disable')} />`;

export const DeleteKey = ({ keyOf, onClose, onDone }) => html`<${TakeKey} keyOf=${keyOf} title=${t('keys.delete.of', { name: keyName(keyOf), region: keyOf.region })} go=${t('keys.delete')} danger=${t('keys.delete.what')}
    onClose=${onClose} onDone=${onDone} request=${(form) => keyChange(keyOf, 'schedule-deletion', { days: Number(form.get('days')) })}>
  <${Field} id="key-days" label=${t('keys.days')} hint=${t('keys.days.hint')}>
    <input id="key-days" name="days" type="number" min="7" max="366" required defaultValue="30" aria-describedby="key-days-hint" /><//>
<//>`;

export function ShowUsage({ keyOf, onClose }) {
  const usage = useUsage(keyOf);
  return html`<${Dialog} title=${t('keys.usage.of', { key: keyName(keyOf) })} onClose=${onClose}><div><${Usage} ...${usage} /><p class="hint">${t('keys.used.disks')}</p></div><//>`;
}
