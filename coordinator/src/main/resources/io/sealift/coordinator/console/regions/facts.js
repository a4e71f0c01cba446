// Facts about a region that its row and its page show.
import { html } from '../html.js';
import { bytes, moment, time } from '../format.js';
import { t } from '../texts.js';
import { Bar, State } from '../parts/basics.js';
import { needsPerson, toneOfAll } from '../parts/problems.js';

/** A bucket without a limit reports 1 PiB. */
export const isUnlimited = ({ storeFreeBytes }) => storeFreeBytes === 2 ** 50;

/** An offline region has the colour and the time of its problem. */
export function Online({ region, agents, contact, lastSeenAt, problems }) {
  if (agents > 0) return html`<${State} state="ALIVE" text=${t('region.online')} />`;
  // If the head office hears nobody, it knows nothing about the site.
  if (contact === 'UNKNOWN' || problems.some(({ code }) => code === 'KAFKA_UNAVAILABLE' || code === 'COORDINATOR_NOT_READY')) return html`<${State} state="UNKNOWN" />`;
  if (contact === 'NOT_JOINED') return html`<${State} state="HELD" text=${t('region.unjoined')} />`;
  if (contact === 'RECONNECTING') return html`<${State} state="WAITING" text=${t('region.reconnecting')} />`;
  const problem = problems.find((each) => each.code === 'NO_AGENT' && each.region === region);
  const since = lastSeenAt && (problem?.since || lastSeenAt);
  return html`<span title=${since && time(since)}><${State} state=${problem && !needsPerson(problem) ? 'HELD' : 'SILENT'} text=${since ? t('region.offline.since', { when: moment(since) }) : t('region.offline')} /></span>`;
}

/** Leaves out what `Online` and `Space` show. */
export function ProblemMark({ agents, problems }) {
  const others = problems.filter(({ code }) => code !== 'STORE_NEARLY_FULL');
  return agents > 0 && others.length > 0 && html`<span class="badge" data-tone=${toneOfAll(others)} title=${others.map(({ message }) => message).join('\n')}>${t(others.some(needsPerson) ? 'regions.problem' : 'regions.warning')}</span>`;
}

/** Being behind is normal while a copy runs. For an offline region it is only a consequence, so it has no colour. */
export function Behind({ hasRule, versionsBehind, running, agents }) {
  if (!versionsBehind) return html`<span class="soft">${t(hasRule ? 'region.current' : 'region.unruled')}</span>`;
  const isMoving = agents > 0 && running > 0;
  return html`<${State} state=${isMoving ? 'RUNNING' : agents > 0 ? 'HELD' : 'WAITING'} text=${t(isMoving ? 'region.catching' : 'region.behind', { n: versionsBehind })} />`;
}

export function Space(region) {
  const { storeFreeBytes: free, storeTotalBytes: total, problems } = region;
  if (isUnlimited(region)) return html`<span class="soft">${t('stores.unlimited')}</span>`;
  const shortage = problems.filter(({ code }) => code === 'STORE_NEARLY_FULL');
  const tone = shortage.length > 0 ? toneOfAll(shortage) : total > 0 && free === 0 ? 'bad' : 'still';
  return html`<span class="progress" title=${t('regions.used', { used: bytes(total - free), total: bytes(total) })}>
    <${Bar} max=${total} value=${total - free} tone=${tone} label=${t('regions.store')} />
    <span class="number" data-tone=${tone}>${t('plan.free', { bytes: bytes(free) })}</span></span>`;
}

/** A card with facts. `facts` are `[label, value, isBroad?]`; those without a value are left out. */
export const FactCard = ({ id, title, action, onAction, facts, children }) => html`<section class="card" data-id=${id}>
  <div class="row"><h2>${title}</h2><span class="space"></span>${onAction && html`<button type="button" onClick=${onAction}>${action}</button>`}</div>
  <dl class="facts site-facts">${facts.filter(([, value]) => value).map(([label, value, isBroad]) => html`<div key=${label} class=${isBroad ? 'broad' : ''}><dt>${label}</dt><dd>${value}</dd></div>`)}</dl>
  ${children}</section>`;
