// Asks before an image is deleted.
import { html } from '../html.js';
import { nameOf } from '../format.js';
import { t } from '../texts.js';
import { Asking } from '../parts/dialog.js';

export const DeleteImage = ({ image, onClose, onDeleted }) => html`<${Asking} title=${t('image.delete.of', { name: nameOf(image), region: image.region })} go=${t('image.delete')} ready
  danger=${t(image.status === 'LOST' ? 'image.delete.lost' : 'image.delete.what')} request=${{ method: 'DELETE', path: '/v1/images/' + encodeURIComponent(image.imageId) }} onClose=${onClose} onDone=${onDeleted} />`;
