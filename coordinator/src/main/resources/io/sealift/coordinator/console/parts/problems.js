// The coordinator's list of problems. No page decides by itself what is wrong.
import { html } from '../html.js';
import { address } from '../address.js';
import { api } from '../api.js';
import { moment, readable, time } from '../format.js';
import { t } from '../texts.js';
import { Remedy } from '../remedies/remedy.js';
import { Icon } from './basics.js';
import { usePolled } from './polled.js';

const MOST = 20;
const MOST_CONSEQUENCES = 4;

export const useProblems = (pause) => usePolled(async () => (await api.get('/v1/problems')).problems, 'problems', () => pause);

export const needsPerson = ({ severity }) => severity !== 'WARNING';

/** The colour of the worst problem. */
export const toneOfAll = (problems) => (problems.some(needsPerson) ? 'bad' : problems.length > 0 ? 'warn' : 'good');

export const withConsequences = (problem) => [problem, ...(problem.consequences || [])];

/** The problems that pass the test, and the causes of the consequences that do. */
export const about = (problems = [], test) => problems.filter((problem) => withConsequences(problem).some(test));

/** The page on which the user can act. */
function pageOf({ code, subject, region, image }) {
  if (image) return address('versions', image.split('/').at(-1), { for: image.includes('/') ? image.split('/')[0] : '' });
  if (code === 'IMAGES_LOST' || code === 'DISKS_DAMAGED' || code === 'SOURCE_FAULTY') return address('copies', '', { region, order: 'status', for: subject.split('/')[0] });
  if (code === 'LOSS_SCHEDULED') return address('keys', '', { region });
  if (code === 'WEBHOOK_FAILING') return address('accounts');
  return address('regions', region);
}

const Moment = ({ word, at }) => at && html`${' '}<time datetime=${at} title=${time(at)}>${t(word, { when: moment(at) })}</time>`;

const Statement = (said) => html`<div class="statement"><div class="what">
    <a href=${pageOf(said)}>${readable(said.message)}<${Moment} word="since" at=${said.since} /><${Moment} word="until" at=${said.until} /></a>
    ${said.detail && html`<div class="soft">${readable(said.detail)}</div>`}</div>
  ${said.remedy && html`<${Remedy} ...${said.remedy} />`}</div>`;

const Consequences = ({ all }) => all.length > 0 && html`<ul class="plain consequences">${all.map((each) => html`<li data-code=${each.code}><${Statement} ...${each} /></li>`)}</ul>`;

function Line({ problem }) {
  const { code, consequences = [] } = problem;
  const further = consequences.slice(MOST_CONSEQUENCES);
  return html`<li data-code=${code} data-tone=${toneOfAll([problem])}>
    ${needsPerson(problem) ? html`<${Icon} name="alert" />` : html`<${Icon} name="notice" /><span class="unseen">${t('problems.warning')}</span>`}
    <${Statement} ...${problem} /><${Consequences} all=${consequences.slice(0, MOST_CONSEQUENCES)} />
    ${further.length > 0 && html`<details><summary>${t('more', { n: further.length })}</summary><${Consequences} all=${further} /></details>`}</li>`;
}

/** @param isAnnounced whether the page's title already says that there are problems */
export function Problems({ problems, isAnnounced }) {
  return problems.length > 0 && html`<section class="section problems"><h2 class=${isAnnounced ? 'unseen' : ''}>${t('problems')}</h2>
    <ul class="plain causes">${problems.slice(0, MOST).map((problem) => html`<${Line} key=${problem.code + ' ' + problem.subject} problem=${problem} />`)}</ul>
    ${problems.length > MOST && html`<p class="hint">${t('problems.more', { n: problems.length - MOST })}</p>`}</section>`;
}
