// The list of snapshots.
import { html, useState } from '../html.js';
import { address, go } from '../address.js';
import { api } from '../api.js';
import { CopyDialog } from '../copy/copy.js';
import { nameOf } from '../format.js';
import { t } from '../texts.js';
import { Key, Size, Stored } from '../images/facts.js';
import { ImagesHeading } from '../images/heading.js';
import { Alert, Digest, Empty, failureText, Id, Loading, Said, State, When } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { RegionChoice, Search } from '../parts/filters.js';
import { Menu } from '../parts/menu.js';
import { usePolled } from '../parts/polled.js';
import { Pages, Table } from '../parts/table.js';
import { CreateImage } from './createimage.js';
import { ChangeRetention, Retention } from './retention.js';

const SIZE = 50;
const PAUSE = 5000;

export function Snapshots({ view, session, mayChange, narrow }) {
  const { region = '', search = '' } = view.query;
  const offset = Number(view.query.offset) || 0;
  const [open, setOpen] = useState(null);
  const [said, setSaid] = useState(null);
  const asked = { region, search, offset, limit: SIZE };
  const found = usePolled(() => api.get('/v1/snapshots', asked), JSON.stringify(asked), () => PAUSE);
  const close = () => setOpen(null);
  const changed = () => {
    close();
    found.again();
  };
  const { value, failure } = found;
  return html`<${ImagesHeading} tab="snapshots" region=${region} session=${session} />
    <p class="soft">${t('snapshots.what')}</p>
    <${Said} said=${said} />
    ${failure && html`<${Alert}>${failureText(failure)}<//>`}
    <div class="filters"><${Search} label=${t('snapshots.search')} value=${search} onSearch=${(text) => narrow({ search: text, offset: '' })} />
      <${RegionChoice} view=${view} narrow=${narrow} /></div>
    ${!value && !failure && html`<${Loading} />`}
    ${value && value.total === 0 && html`<${Empty} title=${t('snapshots.none')}><p>${t(!mayChange ? 'none.viewer' : search || region ? 'snapshots.none.found.next' : 'snapshots.none.next')}</p><//>`}
    ${value && value.total > 0 && html`<${Table} caption=${t('nav.snapshots')} columns=${columns(mayChange && setOpen)} rows=${value.snapshots} busy=${found.busy} rowKey=${(snapshot) => snapshot.snapshotId} />
      <${Pages} offset=${offset} size=${SIZE} total=${value.total} onOffset=${(next) => narrow({ offset: next || '' })} />`}
    ${open && open.dialog === 'copy' && html`<${CopyDialog} sources=${[open.snapshot]} onClose=${close} onSubmitted=${(done) => {
      close();
      setSaid(done);
    }} />`}
    ${open && open.dialog === 'image' && html`<${CreateImage} snapshot=${open.snapshot} onClose=${close} onCreated=${(imageId) => go(address('images', imageId))} />`}
    ${open && open.dialog === 'retention' && html`<${ChangeRetention} snapshot=${open.snapshot} onClose=${close} onChanged=${changed} />`}
    ${open && open.dialog === 'delete' && html`<${Asking} title=${t('snapshots.delete.of', { name: nameOf(open.snapshot), region: open.snapshot.region })} go=${t('image.delete')} ready danger=${t(open.snapshot.status === 'LOST' ? 'image.delete.lost' : 'snapshots.delete.what')} onClose=${close} request=${{ method: 'DELETE', path: '/v1/snapshots/' + encodeURIComponent(open.snapshot.snapshotId) }} onDone=${changed} />`}`;
}

const columns = (onOpen) => [
  { id: 'name', label: t('images.name'), cell: (snapshot) => html`<span class="name cut" title=${[nameOf(snapshot), snapshot.description].filter(Boolean).join(': ')}>${nameOf(snapshot)}</span>
    <div><${Digest} digest=${snapshot.digest} /></div>` },
  { id: 'region', label: t('region'), cell: (snapshot) => snapshot.region },
  { id: 'status', label: t('images.state'), cell: (snapshot) => html`<${State} state=${snapshot.status} />` },
  { id: 'size', label: t('images.size'), align: 'end', isLabelled: true, cell: (snapshot) => html`<${Size} disks=${[snapshot]} />` },
  { id: 'stored', label: t('image.stored'), align: 'end', isLabelled: true, cell: (snapshot) => html`<${Stored} disks=${[snapshot]} />` },
  { id: 'created', isRare: true, label: t('images.created'), cell: (snapshot) => html`<${When} at=${snapshot.createdAt} />` },
  { id: 'images', label: t('snapshots.in'), only: 'table', cell: ({ imageIds }) => (imageIds.length === 1
    ? html`<${Id} id=${imageIds[0]} href=${address('images', imageIds[0])} />`
    : imageIds.map((id) => html`<${Id} key=${id} id=${id} href=${address('images', id)} />`)) },
  { id: 'retention', label: t('snapshots.retention'), isLabelled: true, cell: (snapshot) => html`<${Retention} snapshot=${snapshot} />` },
  { id: 'key', isRare: true, isLabelled: true, label: t('key'), cell: (snapshot) => html`<${Key} ...${snapshot} />` },
  { id: 'source', isRare: true, isLabelled: true, label: t('jobs.source'), cell: ({ sourceRegion, sourceSnapshotId }) => (sourceRegion ? html`<span title=${sourceSnapshotId}>${sourceRegion}</span>` : t('origin.IMPORT')) },
  { id: 'id', isRare: true, label: t('id'), cell: (snapshot) => html`<${Id} id=${snapshot.snapshotId} />` },
  ...(onOpen ? [{ id: 'actions', label: t('actions'), cell: (snapshot) => html`<${Actions} snapshot=${snapshot} onOpen=${(dialog) => onOpen({ dialog, snapshot })} />` }] : []),
];

function Actions({ snapshot, onOpen }) {
  const early = snapshot.status === 'AVAILABLE' ? '' : t('snapshots.not');
  const used = snapshot.imageIds.length > 0 ? t('snapshots.used') : '';
  const item = (dialog, text, why, danger) => ({ text, why, danger, onPress: () => onOpen(dialog) });
  return html`<${Menu} label=${t('actions.of', { name: nameOf(snapshot) })} items=${[
    item('copy', t('snapshots.copy'), early),
    item('image', t('snapshots.image'), early),
    item('retention', t('snapshots.retention.change'), ''),
    item('delete', t('image.delete'), used || (snapshot.status === 'CREATING' && early), true),
  ]} />`;
}
