// Where the time of a job went, and the history of its targets.
import { html } from '../html.js';
import { duration, time } from '../format.js';
import { t } from '../texts.js';
import { Bar, State } from '../parts/basics.js';

const STAGES = ['keyService', 'turn', 'limit', 'source', 'network', 'compare', 'open', 'seal', 'write', 'sync'];
const STAYS = ['WAITING', 'PREFLIGHT', 'CREATING', 'COMMITTING', 'PAUSED'];

/** The time that all targets together spent in each step. */
export function Steps({ timeline, running }) {
  const all = STAGES.map((stage) => ({ label: t('stage.' + stage), millis: sum(timeline.targets.map(({ times }) => ({ millis: times[stage + 'Millis'] }))) }));
  return html`<section class="card steps"><h2>${t('past.stages')}</h2>
    ${sum(all) > 0 ? html`<${Shares} of=${all} /><p class="hint">${t('past.stages.hint')}</p>` : html`<p class="soft">${t(running ? 'past.stages.none' : 'past.stages.gone')}</p>`}</section>`;
}

export const Past = ({ timeline, running }) => html`<details class="card"><summary>${t('past')}</summary>
  ${timeline.targets.map((target) => html`<section class="section past" key=${target.region} data-past=${target.region} aria-label=${t('past.of', { name: target.region })}>
    <h3>${target.region}</h3>
    <div class="columns">
      <ol class="plain states">${target.states.map((step, i) => html`<li key=${i} class="row"><time class="number soft" datetime=${step.at}>${time(step.at, 'medium')}</time> <${State} state=${step.state} />
        ${step.code && html`<span class="small">${step.code}</span>`}</li>`)}</ol>
      <${Shares} of=${stays(target.states, running)} /></div>
  </section>`)}</details>`;

/** Milliseconds in each state. The current state counts up to now while the job runs. */
function stays(states, running) {
  const spent = {};
  states.forEach(({ state, at }, i) => {
    const next = states[i + 1];
    const end = next ? Date.parse(next.at) : running ? Date.now() : Date.parse(at);
    spent[state] = (spent[state] || 0) + Math.max(0, end - Date.parse(at));
  });
  return STAYS.filter((state) => state in spent).map((state) => ({ label: t('state.' + state), millis: spent[state] }));
}

const sum = (parts) => parts.reduce((total, { millis }) => total + millis, 0);

function Shares({ of: parts }) {
  const all = Math.max(1, sum(parts));
  return html`<dl class="shares">${parts.map(({ label, millis }) => html`<div key=${label}><dt>${label}</dt>
    <dd><${Bar} max=${all} value=${millis} label=${label} tone="still" /></dd>
    <dd class="number">${Math.round((100 * millis) / all)} %<span class="unseen">, ${millis < 500 ? t('past.short') : duration(millis / 1000)}</span></dd></div>`)}</dl>`;
}
