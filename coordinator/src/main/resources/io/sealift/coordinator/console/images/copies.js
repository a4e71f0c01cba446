// The copies of an image.
import { html } from '../html.js';
import { api } from '../api.js';
import { t } from '../i18n.js';
import { Alert, failureText } from '../parts/basics.js';
import { usePolled } from '../parts/polled.js';
import { Table } from '../parts/table.js';
import { imageColumns } from './columns.js';
import { isMade } from './facts.js';

const MOST = 50;

export const copiesOf = (imageId) => api.get('/v1/images', { sourceImageId: imageId, limit: MOST });

export function Copies({ imageId }) {
  const found = usePolled(() => copiesOf(imageId), imageId, (answer) => (answer.images.some(isMade) ? 1000 : 5000));
  const { value } = found;
  const columns = imageColumns().filter(({ id }) => id !== 'source').map((column) => ({ ...column, sort: undefined }));
  return html`<section class="section copies"><h2>${t('image.copies')}</h2>
    ${found.failure && html`<${Alert}>${failureText(found.failure)}<//>`}
    ${value && value.total === 0 && html`<p class="soft">${t('image.copies.none')}</p>`}
    ${value && value.total > 0 && html`<${Table} caption=${t('image.copies')} columns=${columns} rows=${value.images} rowKey=${(copy) => copy.imageId} />`}
    ${value && value.total > MOST && html`<p class="hint">${t('more', { n: value.total - MOST })}</p>`}
  </section>`;
}
