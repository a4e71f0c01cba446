// The first page. It answers "is everything all right?", and then shows the problems, the regions and the jobs.
import { html } from '../html.js';
import { address } from '../address.js';
import { api, overseen } from '../api.js';
import { t } from '../texts.js';
import { ImportCommand } from '../import/command.js';
import { ImportButton } from '../import/button.js';
import { failureOf, JobName } from '../jobs/jobs.js';
import { Operations } from '../jobs/operations.js';
import { Doing, leftText, rateText, stateOf, titleOf, totalOf } from '../jobs/summary.js';
import { Alert, Empty, failureText, Heading, Icon, Loading, When } from '../parts/basics.js';
import { usePolled } from '../parts/polled.js';
import { needsPerson, Problems } from '../parts/problems.js';
import { Table } from '../parts/table.js';
import { totalsText, useRegions } from '../regions/regions.js';
import { someOf } from '../versions/facts.js';
import { hostsSummary } from '../versions/hosts.js';
import { Restore } from './restore.js';
import { Sites } from './sites.js';

const BUSY_PAUSE = 2000;
const PAUSE = 5000;
const MOST = 5;
// How many running jobs are searched for targets with a problem.
const SEARCHED = 100;
const WEEK = 7 * 24 * 60 * 60 * 1000;

async function load(accounts) {
  const jobs = (state, limit = MOST) => api.get('/v1/jobs', { ...accounts, state, limit });
  const [versions, running, failed, partial, images] = await Promise.all([
    api.get('/v1/jobs', { ...accounts, state: 'RUNNING', limit: MOST, byVersion: true }),
    jobs('RUNNING', SEARCHED), jobs('FAILED'), jobs('PARTIALLY_SUCCEEDED'), api.get('/v1/names', { ...accounts, limit: 1, versions: 1 }),
  ]);
  const failures = [...failed.jobs, ...partial.jobs].filter(({ finishedAt }) => Date.now() - new Date(finishedAt) < WEEK);
  return {
    running: { ...running, versions },
    failures: failures.sort((one, other) => (one.finishedAt < other.finishedAt ? 1 : -1)).slice(0, MOST),
    images: images.total,
  };
}

/** A region can be silent for a short time before that is a problem, but it is not "all right" then. */
function verdictOf(problems, regions) {
  const urgent = problems.filter(needsPerson).length;
  const reconnecting = regions.filter(({ contact }) => contact === 'RECONNECTING').length;
  const offline = regions.filter((region) => region.agents === 0 && region.contact !== 'RECONNECTING' && region.problems.length === 0).length;
  if (urgent > 0) return { tone: 'bad', title: t('overview.problems', { n: urgent }) };
  if (offline > 0) return { tone: 'bad', title: t('overview.offline', { n: offline }) };
  if (reconnecting > 0) return { tone: 'still', title: t('overview.reconnecting', { n: reconnecting }) };
  return problems.length > 0 ? { tone: 'warn', title: t('overview.warnings', { n: problems.length }) } : { tone: 'good', title: t('overview.good') };
}

export function Overview({ mayChange, session }) {
  const found = usePolled(() => load(overseen(session)), 'overview', ({ running }) => (running.total > 0 ? BUSY_PAUSE : PAUSE));
  const { value: all, problems, failure: regionFailure } = useRegions(session);
  const isAdministrator = session.role === 'ADMINISTRATOR';
  const regions = all?.filter(({ images, hosts }) => isAdministrator || images.length + hosts.length > 0);
  const value = regions && found.value;
  const failure = found.failure || regionFailure;
  // An old answer must not look like a present one.
  const heading = failure ? { tone: 'still', title: t('overview.unknown') }
    : value ? { ...verdictOf(problems, regions), facts: html`<${Facts} ...${value} regions=${regions} />` } : { title: t('nav.overview') };
  return html`<${Heading} ...${heading}>${mayChange && value?.images === 0 && html`<${ImportButton} />`}<//>
    ${isAdministrator && html`<${Restore} />`}
    ${failure && html`<${Alert}>${failureText(failure)}<//>`}
    ${!value && !failure && html`<${Loading} />`}
    ${(value || failure) && html`<${Problems} problems=${problems} isAnnounced />`}
    ${value && html`<${Content} ...${value} regions=${regions} session=${session} mayChange=${mayChange} />`}`;
}

const Facts = ({ regions, running, failures }) => [
  regions.length > 0 && totalsText(regions),
  hostsSummary(regions.flatMap(({ hosts }) => hosts)),
  running.total > 0 && t('overview.jobs', { n: running.total }),
  failures.length > 0 && t('overview.failed'),
].filter(Boolean).map((fact) => html`<span>${fact}</span>`);

function Content({ running, failures, images, regions, session, mayChange }) {
  return html`${images === 0 && html`<div class="section"><${Empty} title=${t('images.none')}>
      <p>${t(mayChange ? 'images.none.next' : 'none.viewer')}</p>${mayChange && html`<${ImportCommand} />`}<//></div>`}
    ${regions.length > 0 && html`<${Sites} regions=${regions} />`}
    <${Interrupted} running=${running.jobs} failures=${failures} />
    ${running.versions.total > 0 && html`<section class="section running"><h2>${t('overview.running')}</h2>
      <${Table} caption=${t('overview.running')} columns=${RUNNING()} rows=${running.versions.jobs} rowKey=${(job) => job.jobId} />
      ${running.versions.total > MOST && html`<p class="hint"><a href=${address('jobs', '', { state: 'RUNNING' })}>${t('more', { n: running.versions.total - MOST })}</a></p>`}</section>`}
    <${Operations} session=${session} mayChange=${mayChange} />`;
}

/** The first failed and the first waiting target of a job that still runs. */
const targetLines = (job) => ['failure', 'waitingReason'].flatMap((kind) => {
  const targets = job.targets.filter((target) => target[kind]);
  const why = () => `${someOf(targets.filter((each) => each[kind].code === targets[0][kind].code).map(({ region }) => region))}: ${failureText(targets[0][kind])}`;
  return targets.length === 0 ? [] : [{ id: job.jobId + kind, to: address('jobs', job.jobId), name: titleOf(job), why: why() }];
});

/** The jobs that wait, or have failed in the last week. Each line leads to its job. */
function Interrupted({ running, failures }) {
  const lines = [
    ...running.flatMap(targetLines).slice(0, 2 * MOST),
    ...failures.map((job) => ({ id: job.jobId, to: address('jobs', job.jobId), name: titleOf(job), why: failureOf(job), at: job.finishedAt })),
  ];
  if (lines.length === 0) return null;
  return html`<section class="section interrupted"><h2>${t('overview.interrupted')}</h2>
    <ul class="plain lines">${lines.map(({ id, to, name, why, at }) => html`<li key=${id}><a href=${to}><${Icon} name="alert" /> <strong>${name}</strong> <span class="why">${why}</span> ${at && html`<${When} at=${at} />`}</a></li>`)}</ul></section>`;
}

const RUNNING = () => [
  { id: 'name', label: t('jobs.job'), cell: (job) => html`<${JobName} job=${job} />` },
  { id: 'status', label: t('images.state'), isWide: true, cell: (job) => html`<${Doing} state=${stateOf(job)} progress=${totalOf(job).progress} name=${titleOf(job)} />` },
  { id: 'rate', label: t('job.rate'), align: 'end', cell: (job) => rateText(totalOf(job).rate) },
  { id: 'left', label: t('job.left'), align: 'end', cell: (job) => leftText(totalOf(job).seconds) },
];
