// Facts about a region that its row and its page show.
import { html } from '../html.js';
import { ago, bytes, time } from '../format.js';
import { t } from '../texts.js';
import { Bar, State } from '../parts/basics.js';

/** A bucket without a limit reports 1 PiB. */
export const isUnlimited = ({ storeFreeBytes }) => storeFreeBytes === 2 ** 50;

export function Online({ agents, lastSeenAt }) {
  if (agents > 0) return html`<${State} state="ALIVE" text=${t('region.online')} />`;
  const isKnown = lastSeenAt && ago(lastSeenAt) !== t('now');
  return html`<span title=${lastSeenAt && time(lastSeenAt)}><${State} state="SILENT" text=${isKnown ? t('region.seen', { when: ago(lastSeenAt) }) : t('region.offline')} /></span>`;
}

/** Being behind is normal while a copy runs. */
export function Behind({ hasRule, versionsBehind, running, agents }) {
  if (!versionsBehind) return html`<span class="soft">${t(hasRule ? 'region.current' : 'region.unruled')}</span>`;
  const isMoving = agents > 0 && running > 0;
  return html`<${State} state=${isMoving ? 'RUNNING' : 'HELD'} text=${t(isMoving ? 'region.catching' : 'region.behind', { n: versionsBehind })} />`;
}

export function Space(region) {
  const { storeFreeBytes: free, storeTotalBytes: total, problems } = region;
  if (isUnlimited(region)) return html`<span class="soft">${t('stores.unlimited')}</span>`;
  const isFull = (total > 0 && free === 0) || problems.some(({ code }) => code === 'STORE_NEARLY_FULL');
  return html`<span class="progress" title=${t('regions.used', { used: bytes(total - free), total: bytes(total) })}>
    <${Bar} max=${total} value=${total - free} tone=${isFull ? 'bad' : 'still'} label=${t('regions.store')} />
    <span class=${isFull ? 'number bad' : 'number'}>${t('plan.free', { bytes: bytes(free) })}</span></span>`;
}

/** A card with facts. `facts` are `[label, value, isBroad?]`; those without a value are left out. */
export const FactCard = ({ id, title, action, onAction, facts, children }) => html`<section class="card" data-id=${id}>
  <div class="row"><h2>${title}</h2><span class="space"></span>${onAction && html`<button type="button" onClick=${onAction}>${action}</button>`}</div>
  <dl class="facts site-facts">${facts.filter(([, value]) => value).map(([label, value, isBroad]) => html`<div key=${label} class=${isBroad ? 'broad' : ''}><dt>${label}</dt><dd>${value}</dd></div>`)}</dl>
  ${children}</section>`;
