// The audit log: who did what with which key. For administrators.
import { html } from '../html.js';
import { address } from '../address.js';
import { api } from '../api.js';
import { t } from '../texts.js';
import { Alert, Empty, failureText, Heading, Id, Loading, State, When } from '../parts/basics.js';
import { Choice, Search } from '../parts/filters.js';
import { usePolled } from '../parts/polled.js';
import { Table } from '../parts/table.js';

const PAUSE = 5000;
const SIZE = 100;
const OUTCOMES = ['ACCEPTED', 'DENIED', 'FAILED'];

export function Audit({ view, narrow }) {
  const { outcome = '', search = '', before = '', steps = '' } = view.query;
  const asked = { outcome, search, before, steps: steps === 'true', limit: SIZE };
  const found = usePolled(() => api.get('/v1/audit', asked), JSON.stringify(asked), () => PAUSE);
  const { value, failure } = found;
  const to = (id) => address('audit', '', { ...view.query, before: id });
  return html`<${Heading} title=${t('nav.audit')} facts=${t('audit.what')} />
    ${failure && html`<${Alert}>${failureText(failure)}<//>`}
    <div class="filters"><${Search} label=${t('audit.search')} value=${search} onSearch=${(text) => narrow({ search: text, before: '' })} />
      <${Choice} id="outcome" label=${t('audit.outcome')} value=${outcome} options=${[['', t('audit.all')], ...OUTCOMES.map((each) => [each, t('audit.' + each)])]}
        onChoose=${(chosen) => narrow({ outcome: chosen, before: '' })} />
      <${Choice} id="steps" label=${t('audit.detail')} value=${steps} options=${[['', t('audit.activities')], ['true', t('audit.steps')]]}
        onChoose=${(chosen) => narrow({ steps: chosen, before: '' })} /></div>
    ${value?.missingCoordinators && html`<${Alert} kind="warn">${t('audit.missing', { names: value.missingCoordinators.join(', ') })}<//>`}
    ${!value && !failure && html`<${Loading} />`}
    ${value && value.records.length === 0 && html`<${Empty} title=${t('audit.none')}><p>${t(value.next ? 'audit.none.yet' : 'audit.none.next')}</p><//>`}
    ${value && value.records.length > 0 && html`<${Table} caption=${t('nav.audit')} columns=${columns()} rows=${value.records} busy=${found.busy} rowKey=${(record) => record.id} />`}
    ${value && html`<nav class="pages" aria-label=${t('pages')}>
      ${before && html`<a href=${to('')}>${t('audit.newest')}</a>`} ${value.next && html`<a href=${to(value.next)}>${t('audit.older')}</a>`}</nav>`}`;
}

// Ids are longer. Names of this length are shown whole.
const SHORT = 20;

const columns = () => [
  { id: 'name', label: t('audit.action'), cell: ({ what, count }) => html`<span class="name" title=${what.action}>${what.activity || what.action}</span> ${count && html`<span class="badge">${t('audit.count', { n: count })}</span>`}` },
  { id: 'status', label: t('audit.outcome'), cell: ({ outcome, code }) => html`<${State} state=${outcome} text=${t('audit.' + outcome)} /> ${code && html`<code class="soft">${code}</code>`}` },
  { id: 'who', label: t('audit.who'), cell: ({ who = {} }) => html`<span title=${who.accessKeyId}>${who.account || t('audit.unauthenticated')}</span> <span class="soft small">${who.address}</span>` },
  { id: 'time', label: t('audit.time'), cell: ({ time: at, recordedBy }) => html`<span title=${recordedBy}><${When} at=${at} /></span>` },
  { id: 'regions', label: t('region'), cell: ({ what }) => (what.regions || []).join(', ') },
  { id: 'resources', label: t('audit.resources'), cell: ({ what, keys = [] }) => html`${what.jobId && html`<${Id} id=${what.jobId} href=${address('jobs', what.jobId)} />`}
    ${[...(what.resources || []), ...keys.map((key) => key.keyId)].map((id) => (id.length > SHORT ? html`<${Id} key=${id} id=${id} />` : html`<code key=${id} class="soft">${id}</code>`)).flatMap((part) => [part, ' '])}` },
];
