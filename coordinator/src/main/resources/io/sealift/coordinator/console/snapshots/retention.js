// The retention of a snapshot.
import { html } from '../html.js';
import { nameOf } from '../format.js';
import { t } from '../texts.js';
import { Field, When } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';

const DAY = 24 * 60 * 60 * 1000;

/** Shows the end, and says when it has passed. */
export function Retention({ snapshot: { retentionDays, createdAt } }) {
  if (!retentionDays) return t('snapshots.forever');
  const end = new Date(createdAt).getTime() + retentionDays * DAY;
  const isOver = end < Date.now();
  return html`<span class=${isOver ? 'warn' : ''} title=${isOver ? t('snapshots.over') : ''}>${isOver ? t('snapshots.ended') : t('snapshots.until')} <${When} at=${new Date(end).toISOString()} /></span>`;
}

export function ChangeRetention({ snapshot, onClose, onChanged }) {
  const change = (form) => {
    const days = form.get('days');
    return { path: `/v1/snapshots/${encodeURIComponent(snapshot.snapshotId)}/retention`, body: days ? { retentionDays: Number(days) } : {} };
  };
  return html`<${Asking} title=${t('snapshots.retention.of', { name: nameOf(snapshot) })} go=${t('save')} ready onClose=${onClose} request=${change} onDone=${onChanged}>
    <${Field} id="retention-days" label=${t('snapshots.days')} hint=${t('snapshots.days.hint')}>
      <input id="retention-days" name="days" type="number" min="1" max="65536" defaultValue=${snapshot.retentionDays} aria-describedby="retention-days-hint" /><//><//>`;
}
