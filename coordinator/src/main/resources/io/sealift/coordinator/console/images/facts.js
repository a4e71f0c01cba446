// Facts about an image that several pages show.
import { html } from '../html.js';
import { bytes, nameOf } from '../format.js';
import { t } from '../texts.js';
import { keyText } from '../keys/names.js';
import { Id, Progress, State } from '../parts/basics.js';
import { Link } from '../parts/links.js';

export const isMade = (image) => image.status === 'CREATING' || image.status === 'WAITING';

export const Status = ({ image }) => (image.status === 'CREATING'
  ? html`<span class="unseen">${t('state.CREATING')}</span><${Progress} value=${image.progress} label=${t('progress.of', { name: nameOf(image) })} />`
  : html`<${State} state=${image.status} />`);

const sum = (disks, field) => disks.reduce((total, disk) => total + disk[field], 0);

export const Size = ({ disks }) => html`<span class="number">${bytes(sum(disks, 'sizeBytes'))}</span>`;

/** The space that the disks would take alone in one region's store. It is unknown until they are finished. */
export function Stored({ disks }) {
  const stored = sum(disks, 'storedBytes');
  return html`<span class="number" title=${t('image.stored.what')}>${stored > 0 ? bytes(stored) : '–'}</span>`;
}

/** The space that storing the disks took, without the files that they share with an older version. */
export function Added({ disks }) {
  const added = sum(disks, 'addedBytes');
  return html`<span class="number" title=${t('image.added.what')}>${added > 0 ? bytes(added) : '–'}</span>`;
}

/** The key of an image or a snapshot. Only the owner can see it. The ID stands for a key without a name. */
export function Key({ keyName, isLabelled }) {
  if (!keyName) return t('key.owners');
  const text = keyText(keyName);
  return html`${isLabelled && text === keyName && t('key') + ': '}${keyName.startsWith('key-') ? html`<${Id} id=${keyName} />` : text}`;
}

/** The source image and its region, or how the image was created. The API shows it only to the owner. */
export function Source({ image }) {
  if (!image.sourceImageId) return image.origin ? t('origin.' + image.origin) : '';
  return html`<${Link} page="images" id=${image.sourceImageId} named /> ${t('in', { region: image.sourceRegion })}`;
}
