// Asks before a copy is cancelled, because its data is deleted.
import { html } from '../html.js';
import { t } from '../texts.js';
import { Asking } from '../parts/dialog.js';

/** @param region cancels only the target in this region. Without it, all targets are cancelled. */
export function Cancel({ jobId, region, name, onClose, onCancelled }) {
  const request = { path: `/v1/jobs/${encodeURIComponent(jobId)}/cancel`, body: region ? { region } : {} };
  return html`<${Asking} title=${region ? t('cancel.in', { name, region }) : t('cancel.of', { name })} go=${t('cancel.copy')} stay=${t('cancel.stay')} ready
    danger=${t('cancel.what')} onClose=${onClose} request=${request} onDone=${onCancelled} />`;
}
