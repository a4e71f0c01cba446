// How a region receives and sends images: its links, its hub and its bandwidth calendars.
import { html, useState } from '../html.js';
import { duration, rate } from '../format.js';
import { t } from '../texts.js';
import { State } from '../parts/basics.js';
import { withConsequences } from '../parts/problems.js';
import { someOf } from '../versions/facts.js';
import { FactCard } from './facts.js';
import { LinkSettings } from './settings.js';

/** Further links are only named. */
const MOST = 5;
const STATES = { OPEN: 'ALIVE', CLOSED: 'SILENT', UNKNOWN: 'WAITING' };

const limitText = (limit) => (limit === undefined ? t('links.unlimited') : limit === 0 ? t('scrub.off') : rate(limit));

/** @param hubs the other regions */
export function Links({ region, hubs, mayChange, onChanged }) {
  const [isOpen, setOpen] = useState(false);
  const { running, waiting, bytesPerSecond, limitBytesPerSecond, calendar, sendLimit, maxOfflineSeconds } = region;
  return html`<${FactCard} id="links" title=${t('links')} action=${t('links.change')} onAction=${mayChange && (() => setOpen(true))} facts=${[
    [t('links.sources'), html`<${Sources} ...${region} />`, true],
    [t('image.copies'), t('links.copies', { running, waiting })],
    [t('regions.rate'), bytesPerSecond > 0 && rate(bytesPerSecond)],
    [t('links.now'), limitText(limitBytesPerSecond)],
    [t('links.offline'), maxOfflineSeconds && duration(maxOfflineSeconds)],
    [t('links.calendar'), calendar.windows.length > 0 && html`<${Calendar} ...${calendar} />`, true],
    [t('links.sendNow'), sendLimit && limitText(sendLimit.bytesPerSecond)],
    [t('links.sendCalendar'), sendLimit?.calendar.windows.length > 0 && html`<${Calendar} ...${sendLimit.calendar} />`, true],
  ]} />
    ${isOpen && html`<${LinkSettings} region=${region} hubs=${hubs} onClose=${() => setOpen(false)} onChanged=${onChanged} />`}`;
}

/** The source, and the one fact that says most about the link now. A closed link that no copy needs is normal. */
export function LinkSummary({ region, via, links, bytesPerSecond, limitBytesPerSecond, problems }) {
  if (problems.flatMap(withConsequences).some((each) => each.code === 'LINK_CLOSED' && each.region === region)) return html`<${State} state="SILENT" text=${t('links.CLOSED')} />`;
  const [best] = links.filter(({ state }) => state === 'OPEN').sort((one, other) => rank(one) - rank(other) || one.roundTripMicros - other.roundTripMicros);
  const source = via ? t('links.route', { region: via }) : best && (best.bytesPerSecond ? t('links.source', { region: best.source }) : t('links.OPEN'));
  const limit = limitBytesPerSecond === 0 ? t('links.off') : limitBytesPerSecond && t('links.most', { rate: rate(limitBytesPerSecond) });
  const fact = bytesPerSecond > 0 ? rate(bytesPerSecond) : limit || (best && delayText(best));
  return html`<span class="soft">${[source, fact].filter(Boolean).join(' · ') || t('links.idle')}</span>`;
}

const delayText = ({ roundTripMicros }) => `${(roundTripMicros / 1000).toFixed(roundTripMicros < 10000 ? 1 : 0)}\u00a0ms`;

/** Links that carry copies are first, then the other open ones. */
const rank = ({ state, bytesPerSecond }) => (bytesPerSecond ? 0 : state === 'OPEN' ? 1 : 2);

function Sources({ via, links }) {
  const sorted = links.length === 0 && via ? [{ source: via, state: 'UNKNOWN' }] : [...links].sort((one, other) => rank(one) - rank(other));
  const others = (state) => sorted.slice(MOST).filter((link) => link.state === state).map(({ source }) => source);
  return html`<div>${sorted.slice(0, MOST).map((link) => html`<div key=${link.source}>
      <${State} state=${STATES[link.state]} text=${via ? t('links.hub', { region: via }) : link.source} /> <span class="soft">${linkText(link)}</span></div>`)}
    ${Object.keys(STATES).filter((state) => others(state).length > 0).map((state) => html`<div key=${state} class="soft">${t('links.' + state)}: ${someOf(others(state))}</div>`)}
    ${sorted.length === 0 && html`<span class="soft">${t('links.UNKNOWN')}</span>`}</div>`;
}

function linkText({ state, address, problem, roundTripMicros, bytesPerSecond, tunnel }) {
  if (state === 'OPEN') return [delayText({ roundTripMicros }), bytesPerSecond && rate(bytesPerSecond), tunnel && t('links.tunnel')].filter(Boolean).join(' · ');
  return t('links.' + state) + (problem ? `: ${address} (${problem})` : '');
}

const Calendar = ({ windows, maxBytesPerSecond, zone }) => html`<div>
  ${windows.map(({ hours, bytesPerSecond }) => html`<div>${hours}: ${limitText(bytesPerSecond)}</div>`)}
  <div class="soft">${t('links.otherwise', { limit: limitText(maxBytesPerSecond) })} · ${zone}</div></div>`;
