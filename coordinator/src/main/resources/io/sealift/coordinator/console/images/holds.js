// The linked disks that keep an image from deletion.
import { html, useState } from '../html.js';
import { t } from '../texts.js';
import { When } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { Table } from '../parts/table.js';

// A host chooses its name and its path, so they stay under their labels and join no sentence of ours.
export function Holds({ image, mayChange, onChanged }) {
  const [ending, setEnding] = useState(null);
  const remove = () => ({ method: 'DELETE', path: `/v1/images/${encodeURIComponent(image.imageId)}/holds/${encodeURIComponent(ending.holdId)}` });
  const removed = () => {
    setEnding(null);
    onChanged();
  };
  const columns = [
    { id: 'name', label: t('holds.file'), cell: (hold) => hold.path },
    { id: 'host', label: t('holds.host'), isLabelled: true, cell: (hold) => hold.host },
    { id: 'created', label: t('images.created'), cell: (hold) => html`<${When} at=${hold.createdAt} />` },
    mayChange && { id: 'hold', label: t('holds.hold'), align: 'end', cell: (hold) => html`<button type="button" class="link danger" aria-label=${t('holds.remove.of', hold)} onClick=${() => setEnding(hold)}>${t('holds.remove')}</button>` },
  ].filter(Boolean);
  return html`<section class="section"><h2>${t('holds')}</h2>
    <${Table} caption=${t('holds')} columns=${columns} rows=${image.holds} rowKey=${(hold) => hold.holdId} />
    <p class="hint">${t('holds.hint')}</p>
    ${ending && html`<${Asking} title=${t('holds.remove.of', ending)} go=${t('holds.remove')} ready danger=${t('holds.remove.what')} onClose=${() => setEnding(null)} request=${remove} onDone=${removed}>
      <dl class="facts">${columns.slice(0, 2).map(({ id, label, cell }) => html`<div key=${id} class="whole-row"><dt>${label}</dt><dd>${cell(ending)}</dd></div>`)}</dl><//>`}
  </section>`;
}
