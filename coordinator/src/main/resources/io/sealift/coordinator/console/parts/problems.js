// The coordinator's list of problems. No page decides by itself what is wrong.
import { html } from '../html.js';
import { address } from '../address.js';
import { api } from '../api.js';
import { t } from '../texts.js';
import { Icon, Remedy, When } from './basics.js';
import { usePolled } from './polled.js';

const MOST = 20;

export const useProblems = (pause) => usePolled(async () => (await api.get('/v1/problems')).problems, 'problems', () => pause);

export const needsPerson = ({ severity }) => severity !== 'WARNING';

/** The page on which the user can act. */
function pageOf({ code, subject, region, image }) {
  if (image) return address('versions', image.split('/').at(-1), { for: image.includes('/') ? image.split('/')[0] : '' });
  if (code === 'IMAGES_LOST' || code === 'DISKS_DAMAGED' || code === 'SOURCE_FAULTY') return address('copies', '', { region, order: 'status', for: subject.split('/')[0] });
  if (code === 'WEBHOOK_FAILING') return address('accounts');
  return address('regions', region);
}

const Line = ({ problem }) => html`<li data-code=${problem.code} data-tone=${needsPerson(problem) ? 'bad' : 'warn'}>
  <a href=${pageOf(problem)}><${Icon} name="alert" /><span class="what">${!needsPerson(problem) && html`<strong>${t('problems.warning')}</strong>`} ${problem.message}</span><${When} at=${problem.since} /></a>
  ${problem.remedy && html`<${Remedy} ...${problem.remedy} />`}</li>`;

/** @param children further actions, below the list */
export function Problems({ problems, children }) {
  return problems.length > 0 && html`<section class="section problems"><h2>${t('problems')}</h2>
    <ul class="plain lines">${problems.slice(0, MOST).map((problem) => html`<${Line} key=${problem.code + ' ' + problem.subject} problem=${problem} />`)}</ul>
    ${problems.length > MOST && html`<p class="hint">${t('problems.more', { n: problems.length - MOST })}</p>`}${children}</section>`;
}
