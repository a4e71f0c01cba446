// The target regions of a job, one row each, and what can be done with them.
import { html } from '../html.js';
import { address } from '../address.js';
import { readable, sentText } from '../format.js';
import { t } from '../texts.js';
import { Key } from '../images/facts.js';
import { Alert, Progress } from '../parts/basics.js';
import { Link } from '../parts/links.js';
import { Menu } from '../parts/menu.js';
import { Table } from '../parts/table.js';
import { RemedyCommand } from '../remedies/remedy.js';
import { doneText, Doing, leftText, rateText, targetState } from './summary.js';

const OPEN = ['WAITING', 'PREFLIGHT', 'CREATING'];
const CAN = {
  pause: (target) => OPEN.includes(target.state),
  resume: (target) => target.state === 'PAUSED',
  // Only the client that started an import has its disks. A failed copy of a snapshot has lost its name and tags.
  retry: (target, kind) => target.state === 'CREATE_FAILED' && kind !== 'IMPORT' && kind !== 'SNAPSHOT_COPY',
  cancel: (target) => OPEN.includes(target.state) || target.state === 'PAUSED' || target.state === 'COMMITTING',
};

/** The actions that at least one of the targets allows, in a job of this kind. */
export const actionsFor = (targets, kind) => Object.keys(CAN).filter((action) => targets.some((target) => CAN[action](target, kind)));

/** Progress of a disk in per cent. An empty disk is complete. */
const share = ({ bytesDone, bytesTotal }) => (bytesTotal === 0 ? 100 : Math.floor((100 * bytesDone) / bytesTotal));

function amountOf({ state, queuePlace, bytesDone, bytesTotal, bytesTransferred }) {
  if (queuePlace !== undefined) return t('plan.place', { n: queuePlace });
  return state === 'AVAILABLE' && bytesTransferred !== undefined ? sentText(bytesTransferred, bytesTotal) : doneText({ done: bytesDone, total: bytesTotal });
}

const Facts = ({ target }) => [
  amountOf(target),
  target.base && t('plan.base', target.base),
  target.attempts > 1 && t('job.attempts', { n: target.attempts }),
].filter(Boolean).join(' · ');

const Disks = ({ target }) => html`<ul class="plain disks">${target.disks.map((disk, i) => html`<li key=${disk.snapshotId} class="row"><span class="small soft">${t('job.disk', { n: i + 1 })}</span>
  <${Progress} value=${share(disk)} state=${target.state} label=${t('progress.of', { name: `${target.region}, ${t('job.disk', { n: i + 1 })}` })} /></li>`)}</ul>`;

const Reason = ({ message, advice }) => html`<span>${advice}</span> <span class="small">${readable(message)}</span>`;

function Below({ target, kind, onControl }) {
  return html`${target.waitingReason && html`<${Alert} kind="warn"><${Reason} ...${target.waitingReason} /><//>`}
    ${target.failure && html`<${Alert}><${Reason} ...${target.failure} />
      ${target.failure.code.startsWith('KEY_') && html`<a href=${address('keys')}>${t('nav.keys')}</a>`}
      ${onControl && CAN.retry(target, kind) && html`<button type="button" class="link" aria-label=${t('job.retry.of', target)} onClick=${() => onControl('retry', target.region)}>${t('do.retry')}</button>`}
      ${kind === 'SNAPSHOT_COPY' && html`<span>${t('job.snapshot.again')}</span>`}
      ${kind === 'IMPORT' && html`<span>${t('job.import.again')}</span>`}
      ${!onControl && target.failure.remedy && html`<${RemedyCommand} ...${target.failure.remedy} />`}<//>`}`;
}

/** @param onControl runs an action for a region; absent if the account cannot change the job */
export function Targets({ job, onControl }) {
  const columns = [
    { id: 'name', label: t('region'), cell: ({ region, via }) => html`<span class="swatch" data-series=${job.targets.findIndex((each) => each.region === region) % 5}></span><span class="name">${region}</span>${via && html` <span class="soft">${t('links.route', { region: via })}</span>`}` },
    { id: 'status', label: t('images.state'), isWide: true, cell: (target) => html`<${Doing} ...${target} state=${targetState(target)} name=${target.region} />${target.disks.length > 1 && target.state === 'CREATING' && html`<${Disks} target=${target} />`}` },
    ...(job.state === 'RUNNING' ? [
      { id: 'rate', label: t('job.rate'), align: 'end', cell: (target) => rateText(target.bytesPerSecond) },
      { id: 'left', label: t('job.left'), align: 'end', cell: (target) => leftText(target.etaSeconds) },
    ] : []),
    { id: 'done', label: t('job.copied'), cell: (target) => html`<${Facts} target=${target} />` },
    { id: 'key', isRare: true, isLabelled: true, label: t('key'), cell: (target) => html`<${Key} ...${target} />` },
    { id: 'image', only: 'table', label: t('image'), cell: (target) => target.imageId && html`<${Link} key=${target.state} page="images" id=${target.imageId} />` },
    ...(onControl ? [{ id: 'actions', label: t('actions'), cell: (target) => html`<${Menu} label=${t('actions.of', { name: target.region })}
      items=${actionsFor([target], job.kind).map((action) => ({ text: t('do.' + action), danger: action === 'cancel', onPress: () => onControl(action, target.region) }))} />` }] : []),
  ];
  return html`<${Table} caption=${t('copy.targets')} columns=${columns} rows=${job.targets} rowKey=${(target) => target.region}
    below=${(target) => (target.waitingReason || target.failure) && html`<${Below} target=${target} kind=${job.kind} onControl=${onControl} />`} />`;
}
