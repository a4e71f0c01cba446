// The columns of an image in any list.
import { html } from '../html.js';
import { address } from '../address.js';
import { nameOf } from '../format.js';
import { t } from '../texts.js';
import { Id, State, When } from '../parts/basics.js';
import { Key, Size, Status, Stored } from './facts.js';

export const imageColumns = () => [
  { id: 'name', label: t('images.name'), sort: { ascending: 'name', descending: 'nameDescending' },
    cell: (image) => html`<a class="name cut" title=${nameOf(image)} href=${address('images', image.imageId)}>${nameOf(image)}</a>` },
  { id: 'region', label: t('region'), cell: (image) => image.region },
  { id: 'status', label: t('images.state'), sort: { ascending: 'status' }, cell: (image) => (image.withdrawn && image.status === 'AVAILABLE'
    ? html`<${State} state="WITHDRAWN" text=${t('version.WITHDRAWN')} />` : html`<${Status} image=${image} />`) },
  { id: 'size', label: t('images.size'), align: 'end', isLabelled: true, cell: (image) => html`<${Size} disks=${image.disks} />` },
  { id: 'stored', label: t('image.stored'), align: 'end', isLabelled: true, cell: (image) => html`<${Stored} disks=${image.disks} />` },
  { id: 'created', label: t('images.created'), sort: { ascending: 'oldest', descending: 'newest' }, cell: (image) => html`<${When} at=${image.createdAt} />` },
  { id: 'key', isRare: true, isLabelled: true, label: t('key'), cell: (image) => html`<${Key} ...${image} />` },
  { id: 'source', isRare: true, isLabelled: true, label: t('jobs.source'), cell: (image) => image.sourceRegion || (image.origin ? t('origin.' + image.origin) : '') },
  { id: 'id', isRare: true, label: t('id'), cell: (image) => html`<${Id} id=${image.imageId} />` },
];
