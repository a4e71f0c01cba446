// The page of one job. The server sends each change as an event.
import { html, useEffect, useState } from '../html.js';
import { address, go } from '../address.js';
import { api, isMissing } from '../api.js';
import { duration, rate } from '../format.js';
import { t } from '../texts.js';
import { Alert, Empty, failureText, Heading, Id, Loading, Progress, State, When } from '../parts/basics.js';
import { perform } from '../parts/dialog.js';
import { Link } from '../parts/links.js';
import { AUDITED_PAUSE, usePolled } from '../parts/polled.js';
import { useWatched } from '../parts/watched.js';
import { Cancel } from './cancel.js';
import { Chart } from './chart.js';
import { Limits } from './limits.js';
import { Past, Steps } from './past.js';
import { doneText, stateOf, titleOf, totalOf, transferText } from './summary.js';
import { actionsFor, Targets } from './target.js';

const RETRY = 2000;
const PAUSE = 2000;
const AT_REST = 600000;

/** Follows the job by events while a person uses the page. Reconnects when the connection breaks. */
function useJob(id) {
  const [shown, setShown] = useState({ line: 'connecting' });
  const [round, setRound] = useState(0);
  const watched = useWatched();
  useEffect(() => {
    if (!watched) {
      setShown((before) => (before.line === 'ended' ? before : { ...before, line: 'resting' }));
      return undefined;
    }
    const path = '/v1/jobs/' + encodeURIComponent(id);
    const closing = new AbortController();
    let timer = 0;
    let over = false;
    let running = true;
    const told = (job) => {
      running = job.state === 'RUNNING';
      if (!over) setShown({ job, line: running ? 'live' : 'ended' });
    };
    const again = (failure) => {
      if (over) return;
      if (isMissing(failure) || failure.status === 401) {
        setShown({ failure, line: 'ended' });
        return;
      }
      setShown((before) => ({ ...before, line: 'broken' }));
      timer = setTimeout(begin, RETRY);
    };
    const begin = async () => {
      try {
        told(await api.get(path));
        if (running && !over) await api.events(path + '/events', told, closing.signal);
        if (running) again({ status: 0 });
      } catch (failure) {
        again(failure);
      }
    };
    begin();
    return () => {
      over = true;
      clearTimeout(timer);
      closing.abort();
    };
  }, [id, round, watched]);
  return [shown, () => setRound((before) => before + 1)];
}

/** The question closes when the copy ends before the answer. */
const mayCancel = ({ targets }, region) => actionsFor(targets.filter((target) => !region || target.region === region)).includes('cancel');

export function Job({ view, session, mayChange }) {
  const [{ job, line, failure }, again] = useJob(view.id);
  const [refusal, setRefusal] = useState(null);
  const [open, setOpen] = useState(null);
  const running = job && job.state === 'RUNNING';
  const isForeign = job && job.account !== session.accountId;
  const isOpen = mayChange && job && !job.archived;
  const path = '/v1/jobs/' + encodeURIComponent(view.id);
  const timeline = usePolled(() => api.get(path + '/timeline'), path + running, () => (!running ? AT_REST : isForeign ? AUDITED_PAUSE : PAUSE));
  const back = html`<a class="back" href=${address('jobs')}>← ${t('nav.jobs')}</a>`;
  if (failure) return html`<${Empty} page title=${isMissing(failure) ? t('job.none') : failureText(failure)}><p>${back}</p><//>`;
  if (!job) return html`<${Heading} title=${t('jobs.job')} back=${back} />${line === 'broken' ? html`<${Line} line=${line} />` : html`<${Loading} />`}`;
  const close = () => setOpen(null);
  const done = () => {
    close();
    again();
  };
  /** Without a region, the action applies to all targets. */
  const control = async (action, region) => {
    if (action === 'cancel') {
      setOpen({ dialog: 'cancel', region });
      return;
    }
    setRefusal(null);
    // A rule starts its cancelled copy again as a new job.
    const follow = ({ jobId }) => (jobId === job.jobId ? again() : go(address('jobs', jobId)));
    await perform({ title: t('do.' + action), go: t('do.' + action), request: { path: `${path}/${action}`, body: region ? { region } : {} }, onDone: follow }).catch(setRefusal);
  };
  return html`<${Heading} title=${titleOf(job)} back=${back} facts=${html`<${Facts} job=${job} isForeign=${isForeign} line=${line} />`}>
      ${isOpen && html`<${Controls} job=${job} onControl=${control} onLimits=${() => setOpen({ dialog: 'limits' })} />`}<//>
    ${refusal && html`<${Alert}>${failureText(refusal)}<//>`}
    ${running && html`<${Total} job=${job} />`}
    <div class="section"><${Targets} job=${job} onControl=${isOpen && control} /></div>
    ${timeline.value && html`<div class="columns section"><${Chart} timeline=${timeline.value} running=${running} /><${Steps} timeline=${timeline.value} running=${running} /></div>
      <${Past} timeline=${timeline.value} running=${running} />`}
    ${open && open.dialog === 'limits' && html`<${Limits} job=${job} onClose=${close} onDone=${done} />`}
    ${open && open.dialog === 'cancel' && mayCancel(job, open.region) && html`<${Cancel} jobId=${job.jobId} region=${open.region} name=${open.region && job.name ? job.name : titleOf(job)} onClose=${close} onCancelled=${done} />`}`;
}

/** Says when the page does not show the present state. */
const Line = ({ line }) => html`<span role="status" class="line" data-line=${line}>${line === 'broken' || line === 'resting' ? html`<span class="bad">${t('line.' + line)}</span>` : html`<span class="unseen">${t('line.' + line)}</span>`}</span>`;

const Facts = ({ job, isForeign, line }) => html`<${State} state=${stateOf(job)} />
  ${isForeign && html`<span>${t('accounts.account')} ${job.account}</span>`}
  ${job.sourceImageId && html`<span class="lineage">${t('job.source', { region: job.sourceRegion })} <${Link} page="images" id=${job.sourceImageId} named /></span>`}
  <span>${t('job.started')} <${When} at=${job.createdAt} /></span>
  ${job.finishedAt && html`<span>${t('job.took', { time: duration((new Date(job.finishedAt) - new Date(job.createdAt)) / 1000) })}</span>`}
  ${job.priority !== 5 && html`<span>${t('job.priority')} ${job.priority}</span>`}
  ${job.maxBytesPerSecond && html`<span>${t('job.limit')} ${rate(job.maxBytesPerSecond)}</span>`}
  <${Id} id=${job.jobId} /><${Line} line=${line} />`;

function Controls({ job, onControl, onLimits }) {
  const possible = job.restartable ? ['retry'] : actionsFor(job.targets, job.kind);
  const button = (action) => possible.includes(action) && html`<button type="button" onClick=${() => onControl(action)}>${t('do.' + action)}</button>`;
  return html`<div class="row controls">${button('resume')} ${button('pause')} ${button('retry')}
    ${job.state === 'RUNNING' && html`<button type="button" onClick=${onLimits}>${t('limits')}</button>`}
    ${possible.includes('cancel') && html`<button type="button" class="danger" onClick=${() => onControl('cancel')}>${t('cancel.copy')}</button>`}</div>`;
}

function Total({ job }) {
  const total = totalOf(job);
  return html`<div class="card total"><${Progress} value=${total.progress} label=${t('progress.of', { name: titleOf(job) })} />
    <div class="row soft number"><span>${doneText(total)}</span><span class="space"></span><span>${transferText(job)}</span></div></div>`;
}
