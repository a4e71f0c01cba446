// How each region receives images: its links, its hub and its bandwidth calendar.
import { html, useState } from '../html.js';
import { duration, rate } from '../format.js';
import { t } from '../texts.js';
import { State } from '../parts/basics.js';
import { Menu } from '../parts/menu.js';
import { Table } from '../parts/table.js';
import { someOf } from '../versions/facts.js';
import { ReceiveSettings } from './settings.js';

/** A region shows so many of its links, unless the page shows only this region. */
const MOST = 3;
const STATES = { OPEN: 'ALIVE', CLOSED: 'SILENT', UNKNOWN: 'WAITING' };

const limitText = (limit) => (limit === undefined ? t('links.unlimited') : limit === 0 ? t('scrub.off') : rate(limit));

/** @param all every region, for the choice of a hub */
export function Links({ regions, all, links, mayChange, onChanged }) {
  const [chosen, setChosen] = useState(null);
  const menu = (region) => html`<${Menu} label=${t('links.settings', region)} items=${[{ text: t('links.change'), onPress: () => setChosen(region) }]} />`;
  const columns = [
    { id: 'name', label: t('region'), cell: ({ region }) => html`<span class="name">${region}</span>` },
    { id: 'sources', label: t('links.sources'), isWide: true, cell: (region) => html`<${Sources} ...${region} links=${links.filter(({ target }) => target === region.region)} most=${regions.length === 1 ? Infinity : MOST} />` },
    { id: 'limit', label: t('links.now'), isLabelled: true, cell: ({ limitBytesPerSecond }) => limitText(limitBytesPerSecond) },
    { id: 'calendar', label: t('links.calendar'), isWide: true, cell: ({ calendar }) => calendar.windows.length > 0 && html`<${Calendar} ...${calendar} />` },
    ...(regions.some((region) => region.maxOfflineSeconds) ? [{ id: 'offline', label: t('links.offline'), isLabelled: true, cell: ({ maxOfflineSeconds }) => (maxOfflineSeconds ? duration(maxOfflineSeconds) : t('links.unlimited')) }] : []),
    ...(mayChange ? [{ id: 'actions', label: t('actions'), cell: menu }] : []),
  ];
  return html`<section class="section"><h2>${t('links')}</h2>
    <${Table} caption=${t('links')} columns=${columns} rows=${regions} rowKey=${({ region }) => 'links-' + region} />
    ${chosen && html`<${ReceiveSettings} ...${chosen} hubs=${all.map(({ region }) => region).filter((each) => each !== chosen.region)} onClose=${() => setChosen(null)} onChanged=${onChanged} />`}</section>`;
}

/** Links that carry copies are first, then the other open ones. */
const rank = ({ state, bytesPerSecond }) => (bytesPerSecond ? 0 : state === 'OPEN' ? 1 : 2);

function Sources({ via, links, most }) {
  const sorted = links.length === 0 && via ? [{ source: via, state: 'UNKNOWN' }] : [...links].sort((one, other) => rank(one) - rank(other));
  const others = (state) => sorted.slice(most).filter((link) => link.state === state).map(({ source }) => source);
  return html`<div>${sorted.slice(0, most).map((link) => html`<div key=${link.source}>
      <${State} state=${STATES[link.state]} text=${via ? t('links.hub', { region: via }) : link.source} /> <span class="soft">${linkText(link)}</span></div>`)}
    ${Object.keys(STATES).filter((state) => others(state).length > 0).map((state) => html`<div key=${state} class="soft">${t('links.' + state)}: ${someOf(others(state))}</div>`)}
    ${sorted.length === 0 && html`<span class="soft">${t('links.UNKNOWN')}</span>`}</div>`;
}

function linkText({ state, address, problem, roundTripMicros, bytesPerSecond }) {
  if (state === 'OPEN') return [`${(roundTripMicros / 1000).toFixed(1)}\u00a0ms`, bytesPerSecond && rate(bytesPerSecond)].filter(Boolean).join(' · ');
  return t('links.' + state) + (problem ? `: ${address} (${problem})` : '');
}

const Calendar = ({ windows, maxBytesPerSecond, zone }) => html`<div>
  ${windows.map(({ hours, bytesPerSecond }) => html`<div>${hours}: ${limitText(bytesPerSecond)}</div>`)}
  <div class="soft">${t('links.otherwise', { limit: limitText(maxBytesPerSecond) })} · ${zone}</div></div>`;
