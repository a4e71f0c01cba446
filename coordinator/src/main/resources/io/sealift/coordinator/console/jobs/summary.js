// A job in short: its title, and the progress of all its targets together.
import { html } from '../html.js';
import { bytes, duration, rate, sentText } from '../format.js';
import { t } from '../texts.js';
import { Progress, State } from '../parts/basics.js';

/** "web" and ":7 → 5 regions". A copy of a snapshot has no name. */
export function titleParts(job) {
  const n = job.group?.regions ?? job.targets.length;
  const to = n === 1 && job.targets.length === 1 ? job.targets[0].region : t('regions.count', { n });
  const name = job.name && job.kind === 'REPAIR' ? `${t('kind.REPAIR')}: ${job.name}` : job.name;
  return [name || t('kind.' + job.kind), `${name && job.version ? ':' + job.version : ''} → ${to}`];
}

export const titleOf = (job) => titleParts(job).join('');

const GIVEN_UP = ['CREATE_FAILED', 'CANCELLED'];

/** The sums of all targets that have not failed, and the time until the last one ends. */
export function totalOf(job) {
  if (job.group) return { progress: job.group.progress, rate: job.group.bytesPerSecond };
  const counted = job.state === 'RUNNING' ? job.targets.filter(({ state }) => !GIVEN_UP.includes(state)) : job.targets;
  const sum = (field) => counted.reduce((all, target) => all + (target[field] || 0), 0);
  const total = sum('bytesTotal');
  const done = sum('bytesDone');
  const times = counted.map(({ etaSeconds }) => etaSeconds).filter((each) => each !== undefined);
  return {
    done,
    total,
    progress: job.state === 'SUCCEEDED' ? 100 : total === 0 ? 0 : Math.min(99, Math.floor((100 * done) / total)),
    rate: sum('bytesPerSecond'),
    // Nobody knows when a job ends while one of its targets waits.
    seconds: times.length > 0 && !counted.some(({ waitingReason }) => waitingReason) ? Math.max(...times) : undefined,
  };
}

export const rateText = (perSecond) => (perSecond > 0 ? rate(perSecond) : '');
export const leftText = (seconds) => (seconds === undefined ? '' : duration(seconds));
export const doneText = ({ done, total }) => t('job.done', { done: bytes(done), total: bytes(total) });

/** The rate and the time left of a running job. Afterwards, how much its finished targets received. */
export function transferText(job) {
  if (job.state === 'RUNNING') {
    const total = totalOf(job);
    return [rateText(total.rate), total.seconds !== undefined && t('job.eta', { time: leftText(total.seconds) })].filter(Boolean).join(' · ');
  }
  if (job.group) return job.group.bytesTotal > 0 ? sentText(job.group.bytesTransferred, job.group.bytesTotal) : '';
  const finished = job.targets.filter(({ state, bytesTransferred }) => state === 'AVAILABLE' && bytesTransferred !== undefined);
  const sum = (field) => finished.reduce((all, target) => all + target[field], 0);
  return finished.length > 0 ? sentText(sum('bytesTransferred'), sum('bytesTotal')) : '';
}

/** The state of a job or a target. While data is copied, its progress. */
export const Doing = ({ state, progress, name }) => html`${state === 'CREATING' || state === 'RUNNING'
  ? html`<span class="unseen">${t('state.' + state)}</span><${Progress} value=${progress} label=${t('progress.of', { name })} />`
  : html`<${State} state=${state} />`}`;

/** A target that waits is shown as waiting, in whichever phase it is. */
export const targetState = ({ state, waitingReason }) => (waitingReason && state !== 'PAUSED' ? 'WAITING' : state);

/** A job waits if all its open targets do. A version's entry lists only some of them. */
export const stateOf = ({ state, paused, targets = [], group }) => {
  const open = targets.filter((target) => !['AVAILABLE', ...GIVEN_UP].includes(target.state));
  const areAllListed = !group || group.regions - group.available <= targets.length;
  if (areAllListed && open.length > 0 && open.every((target) => target.waitingReason && target.state !== 'PAUSED')) return 'WAITING';
  return paused ? 'PAUSED' : state;
};
