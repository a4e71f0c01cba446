// Changes the rate limit and the priority of a job.
import { html } from '../html.js';
import { t } from '../texts.js';
import { Field } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';

const MIB = 1048576;

export function Limits({ job, onClose, onDone }) {
  const change = (form) => ({ path: `/v1/jobs/${encodeURIComponent(job.jobId)}/limit`,
    body: { maxBytesPerSecond: Math.round(Number(form.get('rate')) * MIB), priority: Number(form.get('priority')) } });
  return html`<${Asking} title=${t('limits')} go=${t('limits.change')} ready onClose=${onClose} request=${change} onDone=${onDone}>
    <${Field} id="limit-rate" label=${t('limits.rate')} hint=${t('limits.rate.hint')}>
      <input id="limit-rate" name="rate" type="number" min="0" step="any" required defaultValue=${(job.maxBytesPerSecond || 0) / MIB} aria-describedby="limit-rate-hint" />
    <//>
    <${Field} id="limit-priority" label=${t('job.priority')} hint=${t('limits.priority.hint')}>
      <input id="limit-priority" name="priority" type="number" min="0" max="9" step="1" required defaultValue=${job.priority} aria-describedby="limit-priority-hint" />
    <//><//>`;
}
