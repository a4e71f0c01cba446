// Changes a region's hub, its bandwidth calendar and its offline limit.
import { html, useState } from '../html.js';
import { api } from '../api.js';
import { t } from '../texts.js';
import { Field } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';

const MIB = 1048576;
const HOUR = 3600;

const toBytes = (mebibytes) => Math.round(Number(mebibytes) * MIB);

export const changeRegion = (region, change) => api.post('/v1/region-settings', { regions: [region], change });

function changeOf(form) {
  const rates = form.getAll('windowRate');
  return {
    via: form.get('via'),
    ...(form.get('rate') === '' ? { unlimited: true } : { maxBytesPerSecond: toBytes(form.get('rate')) }),
    windows: form.getAll('hours').map((hours, index) => ({ hours, bytesPerSecond: toBytes(rates[index]) })),
    zone: form.get('zone') ?? undefined,
    maxOfflineSeconds: Math.round(Number(form.get('offline')) * HOUR),
  };
}

export function ReceiveSettings({ region, via, calendar, maxOfflineSeconds, hubs, onClose, onChanged }) {
  const [hub, setHub] = useState(via ?? 'none');
  const [windows, setWindows] = useState(calendar.windows.map((each, id) => ({ ...each, id })));
  const add = () => setWindows([...windows, { id: (windows.at(-1)?.id ?? 0) + 1, hours: 'mon-fri 08:00-18:00', bytesPerSecond: MIB }]);
  const save = async (form) => {
    await changeRegion(region, changeOf(form));
    onClose();
    onChanged();
  };
  return html`<${Asking} title=${t('links.settings', { region })} go=${t('links.save')} ready onClose=${onClose} onDo=${save}>
    <${Field} id="links-via" label=${t('links.via')} hint=${t('links.via.hint')}><select id="links-via" name="via" value=${hub} onChange=${({ target }) => setHub(target.value)} aria-describedby="links-via-hint">
      <option value="none">${t('links.direct')}</option>${hubs.map((each) => html`<option key=${each} value=${each}>${each}</option>`)}</select><//>
    <${Field} id="links-rate" label=${t('links.rate')} hint=${t('links.rate.hint')}>
      <input id="links-rate" name="rate" type="number" min="0" step="any" defaultValue=${calendar.maxBytesPerSecond === undefined ? '' : calendar.maxBytesPerSecond / MIB} aria-describedby="links-rate-hint" /><//>
    ${windows.map(({ id, hours, bytesPerSecond }) => html`<div key=${id} class="window">
      <${Field} id=${'hours-' + id} label=${t('links.hours')}><input id=${'hours-' + id} name="hours" required defaultValue=${hours} /><//>
      <${Field} id=${'rate-' + id} label="MiB/s"><input id=${'rate-' + id} name="windowRate" type="number" min="0" step="any" required defaultValue=${bytesPerSecond / MIB} /><//>
      <button type="button" class="quiet" onClick=${() => setWindows(windows.filter((each) => each.id !== id))}>${t('links.remove')}</button></div>`)}
    <p class="field"><button type="button" onClick=${add}>${t('links.add')}</button></p>
    ${windows.length > 0 && html`<${Field} id="links-zone" label=${t('links.zone')}><input id="links-zone" name="zone" list="zones" required defaultValue=${calendar.zone} />
      <datalist id="zones">${Intl.supportedValuesOf('timeZone').map((zone) => html`<option key=${zone} value=${zone} />`)}</datalist><//>`}
    <${Field} id="links-offline" label=${t('links.offline.hours')} hint=${t('links.offline.hint')}>
      <input id="links-offline" name="offline" type="number" min=${1 / 60} max=${366 * 24} step="any" defaultValue=${maxOfflineSeconds === undefined ? '' : maxOfflineSeconds / HOUR} aria-describedby="links-offline-hint" /><//><//>`;
}
