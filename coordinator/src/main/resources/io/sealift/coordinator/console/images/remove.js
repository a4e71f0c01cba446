// Asks before an image is deleted, and lists what depends on it.
import { html, useEffect, useState } from '../html.js';
import { api } from '../api.js';
import { nameOf } from '../format.js';
import { t } from '../texts.js';
import { Alert, failureText, Loading } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { copiesOf } from './copies.js';
import { isMade } from './facts.js';

export function DeleteImage({ image, onClose, onDeleted }) {
  const [found, setFound] = useState({});
  useEffect(() => {
    copiesOf(image.imageId).then(({ images }) => setFound({ copies: images }), (failure) => setFound({ failure }));
  }, []);
  const remove = async () => {
    await api.remove('/v1/images/' + encodeURIComponent(image.imageId));
    onDeleted();
  };
  const unfinished = (found.copies || []).filter(isMade);
  return html`<${Asking} title=${t('image.delete.of', { name: nameOf(image), region: image.region })} go=${t('image.delete')} ready=${found.copies} danger=${t(image.status === 'LOST' ? 'image.delete.lost' : 'image.delete.what')} onClose=${onClose} onDo=${remove}>
    ${found.failure && html`<${Alert}>${failureText(found.failure)}<//>`}
    ${!found.copies && !found.failure && html`<${Loading} />`}
    ${found.copies && html`<ul class="depends">
      ${unfinished.length > 0 && html`<li class="bad">${t('image.delete.running', { regions: unfinished.map(({ region }) => region).join(', ') })}</li>`}
      ${image.holds && html`<li class="bad">${t('holds.hint')}</li>`}
      ${image.sharedWith.length > 0 && html`<li>${t('image.delete.shared', { accounts: image.sharedWith.join(', ') })}</li>`}
      <li>${t('image.delete.copies', { n: found.copies.length - unfinished.length })}</li></ul>`}<//>`;
}
