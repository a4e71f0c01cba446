// The list of jobs, newest first. The jobs of a version share a row, which leads to a list of them.
import { html } from '../html.js';
import { address } from '../address.js';
import { api, overseen } from '../api.js';
import { t } from '../texts.js';
import { Alert, Empty, failureText, Heading, Id, Loading, When } from '../parts/basics.js';
import { Choice, RegionChoice, Search } from '../parts/filters.js';
import { AUDITED_PAUSE, usePolled } from '../parts/polled.js';
import { Pages, Table } from '../parts/table.js';
import { Doing, stateOf, targetState, titleOf, titleParts, totalOf, transferText } from './summary.js';

const SIZE = 50;
const STATES = ['RUNNING', 'SUCCEEDED', 'PARTIALLY_SUCCEEDED', 'FAILED', 'CANCELLED', 'ARCHIVED'];

const versionJobs = ({ name, version, account }) => address('jobs', '', { name, version, account });

export function JobName({ job }) {
  const title = titleOf(job);
  const to = job.group ? versionJobs(job) : address('jobs', job.jobId);
  const parts = titleParts(job).map((part) => html`<span class="cut" title=${title}>${part}</span>`);
  return html`<a class="name cut-first" aria-label=${title} href=${to}>${parts}</a>`;
}

/** The reason of the first target that failed. */
export function failureOf(job) {
  const failed = job.targets.find(({ failure }) => failure);
  return failed && `${failed.region}: ${failureText(failed.failure)}`;
}

/** Counts the regions in which a version's jobs have succeeded, and names some of the others. */
function exceptionsOf({ group, targets }) {
  if (!group || targets.length === 0) return null;
  const more = group.regions - group.available - targets.length;
  const named = targets.map((target) => `${target.region}: ${t('state.' + targetState(target))}`).join(' · ');
  return html`<span class="hint">${group.available > 0 && t('jobs.open', { done: group.available, total: group.regions })} ${named} ${more > 0 && t('more', { n: more })}</span>`;
}

const columns = (withAccount) => [
  { id: 'name', label: t('jobs.job'), cell: (job) => html`<${JobName} job=${job} />` },
  ...(withAccount ? [{ id: 'account', isLabelled: true, label: t('accounts.account'), cell: (job) => job.account }] : []),
  { id: 'status', label: t('images.state'), isWide: true, cell: (job) => html`<${Doing} state=${stateOf(job)} progress=${totalOf(job).progress} name=${titleOf(job)} />` },
  { id: 'transfer', isWide: true, label: t('copy.transfer'), cell: transferText },
  { id: 'source', isRare: true, isLabelled: true, label: t('jobs.source'), cell: (job) => job.sourceRegion || t('kind.' + job.kind) },
  { id: 'created', label: t('job.started'), isLabelled: true, cell: (job) => html`<${When} at=${job.createdAt} />` },
  { id: 'id', isRare: true, label: t('id'), cell: (job) => (job.group ? html`<a class="soft" href=${versionJobs(job)}>${t('jobs.count', { n: job.group.jobs })}</a>` : html`<${Id} id=${job.jobId} />`) },
];

export function Jobs({ view, session, mayChange, narrow }) {
  const { state = '' } = view.query;
  const archived = state === 'ARCHIVED';
  const region = archived ? '' : view.query.region || '';
  const offset = Number(view.query.offset) || 0;
  const { account = '' } = view.query;
  // The archive can be read only for one account.
  const accounts = [...(archived ? [] : [['', t('jobs.everybody')]]), [archived ? '' : session.accountId, t('jobs.own')], ...(account && account !== session.accountId ? [[account, account]] : [])];
  const { name = '', version = '', search = '' } = archived ? {} : view.query;
  const asked = { region, state, name, version, search, ...(!archived && !version && !search && { byVersion: true }), offset, limit: SIZE, ...(account || archived ? { account } : overseen(session)) };
  const found = usePolled(() => api.get('/v1/jobs', asked), JSON.stringify(asked),
    (answer) => (archived ? 600000 : account && account !== session.accountId ? AUDITED_PAUSE : answer.jobs.some((job) => job.state === 'RUNNING') ? 1000 : 5000));
  const answer = found.value;
  return html`<${Heading} title=${name ? t('jobs.of', { name: version ? `${name}:${version}` : name }) : t('nav.jobs')} back=${name && html`<a class="back" href=${address('jobs')}>← ${t('nav.jobs')}</a>`} />
    ${found.failure && html`<${Alert}>${failureText(found.failure)}<//>`}
    <div class="filters">${!archived && html`<${Search} label=${t('jobs.search')} value=${search} onSearch=${(text) => narrow({ search: text, offset: '' })} />`}
      <${Choice} id="state" label=${t('images.state')} value=${state} options=${[['', t('jobs.all')], ...STATES.map((each) => [each, t('state.' + each)])]}
        onChoose=${(chosen) => narrow({ state: chosen, offset: '' })} />
      ${session.role === 'ADMINISTRATOR' && html`<${Choice} id="jobs-account" label=${t('accounts.account')} value=${archived && account === session.accountId ? '' : account} options=${accounts} onChoose=${(chosen) => narrow({ account: chosen, offset: '' })} />`}
      ${!archived && html`<${RegionChoice} view=${view} narrow=${narrow} />`}</div>
    ${answer && answer.notice && html`<p class="hint">${archived ? t('jobs.omitted') : t('jobs.unarchived')}</p>`}
    ${!answer && !found.failure && html`<${Loading} />`}
    ${answer && answer.jobs.length === 0 && html`<${Empty} title=${t('jobs.none')}><p>${search ? html`${t('jobs.none.found')} <a href=${address('jobs', search)}>${search}</a>` : archived ? t('jobs.none.archived') : html`${t(mayChange ? 'jobs.none.next' : 'none.viewer')} <a href=${address('images')}>${t('nav.images')}</a>`}</p><//>`}
    ${answer && answer.jobs.length > 0 && html`<${Table} caption=${t('nav.jobs')} columns=${columns(answer.jobs.some((job) => job.account !== session.accountId))} rows=${answer.jobs} busy=${found.busy} below=${exceptionsOf} rowKey=${(job) => job.jobId} />`}
    ${answer && answer.total > 0 && html`<${Pages} offset=${offset} size=${SIZE} total=${answer.total} onOffset=${(next) => narrow({ offset: next || '' })} />`}`;
}
