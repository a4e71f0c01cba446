// The copies of an image.
import { html } from '../html.js';
import { api } from '../api.js';
import { t } from '../texts.js';
import { Alert, failureText } from '../parts/basics.js';
import { usePolled } from '../parts/polled.js';
import { Table } from '../parts/table.js';
import { imageColumns } from './columns.js';
import { isMade } from './facts.js';

const MOST = 50;

const copiesOf = (imageId) => api.get('/v1/images', { sourceImageId: imageId, limit: MOST });

/** The other images of the same version, and the copies of this image under other names. */
async function relativesOf(imageId) {
  const [{ copies }, made] = await Promise.all([api.get('/v1/lookup', { image: imageId }), copiesOf(imageId)]);
  const renamed = made.images.filter((image) => !copies.some((copy) => copy.imageId === image.imageId));
  return { images: [...copies.filter((copy) => copy.imageId !== imageId), ...renamed], more: made.total - made.images.length };
}

export function Copies({ imageId }) {
  const found = usePolled(() => relativesOf(imageId), imageId, (answer) => (answer.images.some(isMade) ? 1000 : 5000));
  const { value } = found;
  const columns = imageColumns().filter(({ id }) => id !== 'source').map((column) => ({ ...column, sort: undefined }));
  return html`<section class="section copies"><h2>${t('image.copies')}</h2>
    ${found.failure && html`<${Alert}>${failureText(found.failure)}<//>`}
    ${value && value.images.length === 0 && html`<p class="soft">${t('image.copies.none')}</p>`}
    ${value && value.images.length > 0 && html`<${Table} caption=${t('image.copies')} columns=${columns} rows=${value.images} rowKey=${(copy) => copy.imageId} />`}
    ${value && value.more > 0 && html`<p class="hint">${t('more', { n: value.more })}</p>`}
  </section>`;
}
