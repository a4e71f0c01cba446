// Changes a region's hub, its bandwidth calendars and its offline limit.
import { html } from '../html.js';
import { api, required } from '../api.js';
import { t } from '../texts.js';
import { Field } from '../parts/basics.js';
import { Asking, useInput } from '../parts/dialog.js';

const MIB = 1048576;
const HOUR = 3600;
const DAY = 86400;

const toBytes = (mebibytes) => Math.round(Number(mebibytes) * MIB);

const inUnits = (value, unit) => (value === undefined ? '' : String(value / unit));

const rowsOf = (calendar) => (calendar?.windows ?? []).map(({ hours, bytesPerSecond }) => ({ hours, rate: inUnits(bytesPerSecond, MIB) }));

/** The settings of a region, as the fields of its dialogs show them. */
function inputOf({ via, calendar, sendLimit, machineZone, maxOfflineSeconds, scrub }) {
  const hasZone = calendar.zone !== 'UTC' || calendar.windows.length > 0 || sendLimit?.calendar.windows.length > 0;
  return {
    via: via ?? 'none',
    rate: inUnits(calendar.maxBytesPerSecond, MIB),
    rateWindows: rowsOf(calendar),
    sendRate: inUnits(sendLimit?.calendar.maxBytesPerSecond, MIB),
    sendRateWindows: rowsOf(sendLimit?.calendar),
    zone: hasZone ? calendar.zone : machineZone ?? Intl.DateTimeFormat().resolvedOptions().timeZone,
    offline: inUnits(maxOfflineSeconds, HOUR),
    scrubDays: inUnits(scrub.everySeconds, DAY),
    scrubRate: inUnits(scrub.bytesPerSecond, MIB),
  };
}

function factsOf(region) {
  const input = inputOf(region);
  const text = (windows) => windows.map(({ hours, rate }) => `${hours} (${rate} MiB/s)`).join(', ');
  return {
    [t('links.via')]: region.via,
    [t('links.rate')]: input.rate,
    [t('links.calendar')]: text(input.rateWindows),
    [t('links.sendRate')]: input.sendRate,
    [t('links.sendCalendar')]: text(input.sendRateWindows),
    [t('links.zone')]: region.calendar.zone,
    [t('links.offline.hours')]: input.offline,
    [t('scrub.days')]: input.scrubDays,
    [t('scrub.limit')]: input.scrubRate,
  };
}

/** Returns the settings' input, a function that changes it, the properties of a field by its name, and the `edited` for `Asking`. */
export function useSettings(seen) {
  const load = async () => required((await api.get('/v1/regions')).regions, ({ region }) => region === seen.region);
  const [input, change, edited] = useInput({ seen, load, revision: ({ revision }) => revision, facts: factsOf }, inputOf);
  return { input, change, edited, field: (name) => ({ value: input[name], onInput: ({ target }) => change({ [name]: target.value }) }) };
}

export const regionChange = ({ region }, change) => ({ path: '/v1/region-settings', body: { regions: [region], change } });

const windowsOf = (rows) => rows.map(({ hours, rate }) => ({ hours, bytesPerSecond: toBytes(rate) }));

const hasWindows = (input) => input.rateWindows.length + input.sendRateWindows.length > 0;

function changeOf(input) {
  return {
    via: input.via,
    ...(input.rate === '' ? { unlimited: true } : { maxBytesPerSecond: toBytes(input.rate) }),
    windows: windowsOf(input.rateWindows),
    ...(input.sendRate === '' ? { sendUnlimited: true } : { maxSendBytesPerSecond: toBytes(input.sendRate) }),
    sendWindows: windowsOf(input.sendRateWindows),
    zone: hasWindows(input) ? input.zone : undefined,
    maxOfflineSeconds: Math.round(Number(input.offline) * HOUR),
  };
}

/** The limit and the windows of one direction. */
function CalendarFields({ name, input, change, field }) {
  const windows = input[name + 'Windows'];
  const setWindows = (rows) => change({ [name + 'Windows']: rows });
  const cell = (id, part) => ({ value: windows[id][part], onInput: ({ target }) => setWindows(windows.with(id, { ...windows[id], [part]: target.value })) });
  return html`<${Field} id=${'links-' + name} label=${t('links.' + name)} hint=${t('links.' + name + '.hint')}>
      <input id=${'links-' + name} type="number" min="0" step="any" ...${field(name)} aria-describedby=${`links-${name}-hint`} /><//>
    ${windows.map((row, id) => html`<div key=${id} class="window">
      <${Field} id=${`${name}-hours-${id}`} label=${t('links.hours')}><input id=${`${name}-hours-${id}`} name=${name + 'Hours'} required ...${cell(id, 'hours')} /><//>
      <${Field} id=${`${name}-${id}`} label="MiB/s"><input id=${`${name}-${id}`} name=${name + 'Window'} type="number" min="0" step="any" required ...${cell(id, 'rate')} /><//>
      <button type="button" class="quiet" onClick=${() => setWindows(windows.toSpliced(id, 1))}>${t('links.remove')}</button></div>`)}
    <p class="field"><button type="button" onClick=${() => setWindows([...windows, { hours: 'mon-fri 08:00-18:00', rate: '1' }])}>${t('links.' + name + '.add')}</button></p>`;
}

export function LinkSettings({ region, hubs, onClose, onChanged }) {
  const settings = useSettings(region);
  const { input, field, edited } = settings;
  const saved = () => {
    onClose();
    onChanged();
  };
  return html`<${Asking} title=${t('links.settings', region)} go=${t('links.save')} ready request=${regionChange(region, changeOf(input))} edited=${edited} onClose=${onClose} onDone=${saved}>
    <${Field} id="links-via" label=${t('links.via')} hint=${t('links.via.hint')}><select id="links-via" ...${field('via')} aria-describedby="links-via-hint">
      <option value="none">${t('links.direct')}</option>${hubs.map((each) => html`<option key=${each} value=${each}>${each}</option>`)}</select><//>
    <${CalendarFields} name="rate" ...${settings} />
    <${CalendarFields} name="sendRate" ...${settings} />
    ${hasWindows(input) && html`<${Field} id="links-zone" label=${t('links.zone')}><input id="links-zone" list="zones" required ...${field('zone')} />
      <datalist id="zones">${Intl.supportedValuesOf('timeZone').map((zone) => html`<option key=${zone} value=${zone} />`)}</datalist><//>`}
    <${Field} id="links-offline" label=${t('links.offline.hours')} hint=${t('links.offline.hint')}>
      <input id="links-offline" type="number" min=${1 / 60} max=${366 * 24} step="any" ...${field('offline')} aria-describedby="links-offline-hint" /><//><//>`;
}
