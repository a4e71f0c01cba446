// The doctor's result and the recent log of a site, and why it was away. For administrators.
import { html, useState } from '../html.js';
import { api } from '../api.js';
import { time } from '../format.js';
import { t } from '../texts.js';
import { Alert, failureText, State, When } from '../parts/basics.js';
import { usePolled } from '../parts/polled.js';

const PAUSE = 10000;
const WAITING_PAUSE = 1000;

/** Only the button asks the site, because each answer costs its traffic. */
export function Logs({ region }) {
  const path = `/v1/regions/${region}/logs`;
  const found = usePolled(() => api.get(path), path, ({ waiting }) => (waiting ? WAITING_PAUSE : PAUSE));
  const [asked, setAsked] = useState(null);
  const ask = () => api.post(path, {}).then(() => setAsked({}), (failure) => setAsked({ failure })).then(found.again);
  const failure = asked?.failure || found.failure;
  const { agents, waiting } = found.value || {};
  return html`<section class="section" id="logs"><div class="row"><h2>${t('logs.title')}</h2>
      <button type="button" disabled=${waiting} onClick=${ask}>${waiting ? t('logs.waiting') : t('logs.ask')}</button></div>
    ${failure && html`<${Alert}>${failureText(failure)}<//>`}
    ${agents?.length === 0 && html`<p class="soft">${t('logs.none')}</p>`}
    ${agents?.map((agent) => html`<${Result} key=${agent.agentId} ...${agent} isLate=${asked && !waiting && !agent.answered} />`)}</section>`;
}

function Result({ agentId, online, isLate, at, checks, absences, log }) {
  const good = checks.filter(({ verdict }) => verdict === 'OK');
  return html`<div class="card diagnosis">
    <p class="soft">${t('logs.author', { agent: agentId })} <${When} at=${at} />. ${online ? isLate && t('logs.late') : t('logs.offline')} ${t('logs.quoted')}</p>
    <${Checks} checks=${checks.filter(({ verdict }) => verdict !== 'OK')} />
    ${absences.length > 0 && html`<ul>${[...absences].reverse().map(({ from, until, reason }) => html`<li><span>${t('logs.away')}</span>
      <span>${reason}<br /><span class="soft">${time(from)} – ${time(until)}</span></span></li>`)}</ul>`}
    <details><summary>${t('logs.good', { good: good.length, all: checks.length })}</summary><${Checks} checks=${good} /></details>
    <details><summary>${t('logs.log')}</summary><pre tabindex="0">${[...log].reverse().join('\n')}</pre></details></div>`;
}

const Checks = ({ checks }) => checks.length > 0 && html`<ul>${checks.map(({ check, verdict, text, remedy }) => html`<li>
  <${State} state=${verdict} text=${t('logs.' + verdict, { check })} />
  <span>${text}${remedy && html`<br /><span class="soft">${t('logs.remedy', { remedy })}</span>`}</span></li>`)}</ul>`;
