// Changes a region's hub, its bandwidth calendars and its offline limit.
import { html, useState } from '../html.js';
import { api } from '../api.js';
import { t } from '../texts.js';
import { Field } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';

const MIB = 1048576;
const HOUR = 3600;

const toBytes = (mebibytes) => Math.round(Number(mebibytes) * MIB);

export const changeRegion = (region, change) => api.post('/v1/region-settings', { regions: [region], change });

const windowsOf = (form, name) => form.getAll(name + 'Hours').map((hours, index) => ({ hours, bytesPerSecond: toBytes(form.getAll(name + 'Window')[index]) }));

function changeOf(form) {
  return {
    via: form.get('via'),
    ...(form.get('rate') === '' ? { unlimited: true } : { maxBytesPerSecond: toBytes(form.get('rate')) }),
    windows: windowsOf(form, 'rate'),
    ...(form.get('sendRate') === '' ? { sendUnlimited: true } : { maxSendBytesPerSecond: toBytes(form.get('sendRate')) }),
    sendWindows: windowsOf(form, 'sendRate'),
    zone: form.get('zone') ?? undefined,
    maxOfflineSeconds: Math.round(Number(form.get('offline')) * HOUR),
  };
}

const useWindows = (calendar) => useState((calendar?.windows ?? []).map((each, id) => ({ ...each, id })));

/** The limit and the windows of one direction. */
function CalendarFields({ name, limit, windows, setWindows }) {
  const add = () => setWindows([...windows, { id: (windows.at(-1)?.id ?? 0) + 1, hours: 'mon-fri 08:00-18:00', bytesPerSecond: MIB }]);
  return html`<${Field} id=${'links-' + name} label=${t('links.' + name)} hint=${t('links.' + name + '.hint')}>
      <input id=${'links-' + name} name=${name} type="number" min="0" step="any" defaultValue=${limit === undefined ? '' : limit / MIB} aria-describedby=${`links-${name}-hint`} /><//>
    ${windows.map(({ id, hours, bytesPerSecond }) => html`<div key=${id} class="window">
      <${Field} id=${`${name}-hours-${id}`} label=${t('links.hours')}><input id=${`${name}-hours-${id}`} name=${name + 'Hours'} required defaultValue=${hours} /><//>
      <${Field} id=${`${name}-${id}`} label="MiB/s"><input id=${`${name}-${id}`} name=${name + 'Window'} type="number" min="0" step="any" required defaultValue=${bytesPerSecond / MIB} /><//>
      <button type="button" class="quiet" onClick=${() => setWindows(windows.filter((each) => each.id !== id))}>${t('links.remove')}</button></div>`)}
    <p class="field"><button type="button" onClick=${add}>${t('links.' + name + '.add')}</button></p>`;
}

export function LinkSettings({ region, via, calendar, sendLimit, machineZone, maxOfflineSeconds, hubs, onClose, onChanged }) {
  const [hub, setHub] = useState(via ?? 'none');
  const [windows, setWindows] = useWindows(calendar);
  const [sendWindows, setSendWindows] = useWindows(sendLimit?.calendar);
  const hasZone = calendar.zone !== 'UTC' || calendar.windows.length > 0 || sendLimit?.calendar.windows.length > 0;
  const firstZone = hasZone ? calendar.zone : machineZone ?? Intl.DateTimeFormat().resolvedOptions().timeZone;
  const save = async (form) => {
    await changeRegion(region, changeOf(form));
    onClose();
    onChanged();
  };
  return html`<${Asking} title=${t('links.settings', { region })} go=${t('links.save')} ready onClose=${onClose} onDo=${save}>
    <${Field} id="links-via" label=${t('links.via')} hint=${t('links.via.hint')}><select id="links-via" name="via" value=${hub} onChange=${({ target }) => setHub(target.value)} aria-describedby="links-via-hint">
      <option value="none">${t('links.direct')}</option>${hubs.map((each) => html`<option key=${each} value=${each}>${each}</option>`)}</select><//>
    <${CalendarFields} name="rate" limit=${calendar.maxBytesPerSecond} windows=${windows} setWindows=${setWindows} />
    <${CalendarFields} name="sendRate" limit=${sendLimit?.calendar.maxBytesPerSecond} windows=${sendWindows} setWindows=${setSendWindows} />
    ${windows.length + sendWindows.length > 0 && html`<${Field} id="links-zone" label=${t('links.zone')}><input id="links-zone" name="zone" list="zones" required defaultValue=${firstZone} />
      <datalist id="zones">${Intl.supportedValuesOf('timeZone').map((zone) => html`<option key=${zone} value=${zone} />`)}</datalist><//>`}
    <${Field} id="links-offline" label=${t('links.offline.hours')} hint=${t('links.offline.hint')}>
      <input id="links-offline" name="offline" type="number" min=${1 / 60} max=${366 * 24} step="any" defaultValue=${maxOfflineSeconds === undefined ? '' : maxOfflineSeconds / HOUR} aria-describedby="links-offline-hint" /><//><//>`;
}
