// Unfinished work other than copies. Shows nothing if there is none.
import { html, useState } from '../html.js';
import { api, overseen } from '../api.js';
import { knows, t } from '../texts.js';
import { Alert, failureText, State, When } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { usePolled } from '../parts/polled.js';
import { Table } from '../parts/table.js';

const MOST = 10;
const PAUSE = 5000;

const titleOf = ({ kind, subject = '' }) => t(knows('operation.' + kind) ? 'operation.' + kind : 'operation.KEY', { name: subject });

const columns = (onCancel) => [
  { id: 'name', label: t('operations.operation'), cell: (operation) => html`<span class="name">${titleOf(operation)}</span>` },
  { id: 'region', label: t('region'), isLabelled: true, cell: ({ region }) => region },
  { id: 'status', label: t('images.state'), cell: ({ waitingReason }) => html`<${State} state=${waitingReason ? 'WAITING' : 'RUNNING'} />` },
  { id: 'created', label: t('job.started'), isLabelled: true, cell: ({ createdAt }) => html`<${When} at=${createdAt} />` },
  { id: 'cancel', head: html`<span class="unseen">${t('actions')}</span>`, align: 'end', cell: (operation) => onCancel && operation.cancellable && html`<button type="button" onClick=${() => onCancel(operation)}>${t('dismiss')}</button>` },
];

export function Operations({ session, mayChange }) {
  const { value, failure, again } = usePolled(() => api.get('/v1/operations', { ...overseen(session), limit: MOST }), 'operations', () => PAUSE);
  const [chosen, setChosen] = useState(null);
  const cancelled = () => {
    setChosen(null);
    again();
  };
  return html`${value?.total > 0 && html`<section class="section"><h2>${t('operations')}</h2>
      ${failure && html`<${Alert}>${failureText(failure)}<//>`}
      <${Table} caption=${t('operations')} columns=${columns(mayChange && setChosen)} rows=${value.operations} rowKey=${({ operationId }) => operationId}
        below=${({ waitingReason }) => waitingReason && html`<span class="soft small">${waitingReason}</span>`} />
      ${value.total > MOST && html`<p class="hint">${t('more', { n: value.total - MOST })}</p>`}</section>`}
    ${chosen && html`<${Asking} title=${t('operations.ask')} go=${t('operations.cancel')} stay=${t('close')} ready onClose=${() => setChosen(null)} request=${{ path: `/v1/operations/${encodeURIComponent(chosen.operationId)}/cancel` }} onDone=${cancelled}>
      <p>${titleOf(chosen)} (${chosen.region})</p><//>`}`;
}
