// The page of one image.
import { html, useEffect, useState } from '../html.js';
import { address, go } from '../address.js';
import { api, isMissing, settled } from '../api.js';
import { CopyDialog } from '../copy/copy.js';
import { bytes, nameOf } from '../format.js';
import { t } from '../texts.js';
import { Cancel } from '../jobs/cancel.js';
import { Alert, Commands, Digest, Empty, failureText, Heading, Id, Loading, Said, SignedBy, When } from '../parts/basics.js';
import { perform } from '../parts/dialog.js';
import { Link } from '../parts/links.js';
import { Menu } from '../parts/menu.js';
import { usePolled } from '../parts/polled.js';
import { Table } from '../parts/table.js';
import { isReadable, UseDialog } from '../use/dialog.js';
import { VersionStatus, versionsAddress } from '../versions/facts.js';
import { Copies } from './copies.js';
import { Added, isMade, Key, Size, Source, Status, Stored } from './facts.js';
import { Holds } from './holds.js';
import { DeleteImage } from './remove.js';
import { ImageSharing } from './sharing.js';
import { EditTags, Tags } from './tags.js';

export function Image({ view, session, mayChange: mayChangeOwn }) {
  const path = '/v1/images/' + encodeURIComponent(view.id);
  const [dialog, setDialog] = useState('');
  const [said, setSaid] = useState(null);
  const [failure, setFailure] = useState(null);
  const found = usePolled(() => api.get(path), path, (image) => (isMade(image) ? 1000 : 5000));
  const image = found.value;
  // Only its owner's view of an image has a key. An administrator gets that view, but cannot read the image.
  const isOverseen = session.role === 'ADMINISTRATOR' && Boolean(image?.keyName) && image.owner !== session.accountId;
  useEffect(() => {
    if (isOverseen && !view.query.for) go(address('images', view.id, { for: image.owner }), true);
  }, [isOverseen]);
  const back = html`<a class="back" href=${address('images')}>← ${t('nav.images')}</a>`;
  if (found.failure && (!image || isMissing(found.failure))) {
    return html`<${Empty} page title=${isMissing(found.failure) ? t('image.none') : failureText(found.failure)}><p>${back}</p><//>`;
  }
  if (!image || (isOverseen && !view.query.for)) return html`<${Heading} title=${t('image')} back=${back} /><${Loading} />`;
  const isOwn = image.owner === session.accountId || isOverseen;
  const mayChange = mayChangeOwn && isOwn;
  const versions = versionsAddress(image.name, { account: isOwn ? '' : image.owner, for: view.query.for, version: image.version });
  const isAvailable = image.status === 'AVAILABLE';
  const close = () => setDialog('');
  const act = async (action, onDone) => {
    setFailure(null);
    setSaid(null);
    try {
      await perform({ title: t('image.' + action), go: t('image.' + action), request: { path: `${path}/${action}` }, onDone });
    } catch (e) {
      setSaid(null);
      setFailure(e);
    }
    found.again();
  };
  const verify = () => act('verify', async (operation) => {
    setSaid({ text: 'image.verifying' });
    await settled(operation);
    setSaid({ text: 'image.verified' });
  });
  const repair = () => act('repair', ({ jobIds }) => go(address('jobs', jobIds[0])));
  const tagged = () => {
    close();
    found.again();
  };
  return html`<${Heading} title=${nameOf(image)} back=${html`<a class="back" href=${versions}>← ${t('versions.of', { name: image.name })}</a>`} facts=${html`<${Status} image=${image} /><span>${t('in', { region: image.region })}</span><${StatusOfVersion} image=${image} isOwn=${isOwn} /><${Id} id=${image.imageId} />`}>
      <div class="row controls">
        ${mayChange && html`<${Menu} label=${t('actions.of', { name: nameOf(image) })} items=${[
          (isAvailable || image.status === 'DAMAGED') && { text: t('image.verify'), onPress: verify },
          !isOverseen && { text: t('image.tags'), onPress: () => setDialog('tags') },
          !isMade(image) && { text: t('image.delete'), danger: true, onPress: () => setDialog('delete') },
        ]} />`}
        ${mayChange && isMade(image) && html`<button type="button" class="danger" onClick=${() => setDialog('cancel')}>${t('cancel.copy')}</button>`}
        ${mayChange && ['DAMAGED', 'LOST'].includes(image.status) && html`<button type="button" class="primary" onClick=${repair}>${t('image.repair')}</button>`}
        ${!isOverseen && isReadable(image) && html`<button type="button" onClick=${() => setDialog('use')}>${t('use')}</button>`}
        ${mayChangeOwn && isAvailable && html`<button type="button" class="primary" onClick=${() => setDialog('copy')}>${t('copy.image')}</button>`}</div><//>
    <${Said} said=${said} />
    ${failure && html`<${Alert}>${failureText(failure)}<//>`}
    ${image.statusReason && html`<${Alert}>${t('unusable.' + image.status)}${image.status === 'DAMAGED' && ` ${image.statusReason}`}<//>`}
    <div class="card"><${Facts} image=${image} isOwn=${isOwn && !session.scope} /></div>
    ${isOwn && html`<${Copies} imageId=${image.imageId} />`}
    <section class="section disks"><h2>${t('image.disks')}</h2>
      <${Table} caption=${t('image.disks')} columns=${DISKS()} rows=${image.disks} rowKey=${(disk) => disk.snapshotId} /></section>
    ${image.holds && html`<${Holds} image=${image} mayChange=${mayChange} onChanged=${found.again} />`}
    ${isOwn && !isOverseen && !session.scope && html`<${ImageSharing} image=${image} mayChange=${mayChange} onChanged=${found.again} />`}
    ${!isOverseen && isAvailable && html`<details class="card export"><summary>${t('image.export')}</summary><p>${t('image.export.how')}</p>
      <${Commands} lines=${[`sealift image export ${image.imageId} --output disk.qcow2`]} /></details>`}
    ${dialog === 'copy' && html`<${CopyDialog} sources=${[{ ...image, isShared: !isOwn }]} onClose=${close} onSubmitted=${(done) => {
      close();
      setSaid(done);
    }} />`}
    ${dialog === 'cancel' && html`<${Cancel} jobId=${image.jobId} region=${image.region} name=${nameOf(image)} onClose=${close} onCancelled=${() => go(address('jobs', image.jobId))} />`}
    ${dialog === 'use' && html`<${UseDialog} name=${nameOf(image)} copies=${[{ ...image, state: image.status }]} session=${session} onClose=${close} />`}
    ${dialog === 'tags' && html`<${EditTags} image=${image} onClose=${close} onDone=${tagged} />`}
    ${dialog === 'delete' && html`<${DeleteImage} image=${image} onClose=${close} onDeleted=${() => go(address('images'))} />`}`;
}

// How many of the newest versions are searched for the one of an image.
const VERSIONS = 100;

/** Whether the version of an image is the latest, withdrawn, pinned or about to be deleted. */
function StatusOfVersion({ image, isOwn }) {
  const asked = { name: image.name, owner: isOwn ? 'self' : 'others', versions: VERSIONS };
  const { value } = usePolled(() => api.get('/v1/names', asked), JSON.stringify(asked), () => 5000);
  const named = value?.names.find(({ name, owner }) => name === image.name && owner === image.owner);
  const version = named?.versions.find((each) => each.version === image.version);
  // The state of the image already says that it is unfinished.
  if (!version || ['CREATING', 'FAILED'].includes(version.state)) return null;
  return html`<${VersionStatus} named=${named} version=${version} />`;
}

const DISKS = () => [
  { id: 'name', label: t('image.snapshot'), cell: (disk) => html`<${Id} id=${disk.snapshotId} />` },
  { id: 'digest', label: t('digest.disk'), isLabelled: true, isWide: true, cell: (disk) => html`<${Digest} digest=${disk.digest} />` },
  { id: 'size', label: t('images.size'), align: 'end', isLabelled: true, cell: (disk) => bytes(disk.sizeBytes) },
  { id: 'stored', label: t('image.stored'), align: 'end', isLabelled: true, cell: (disk) => bytes(disk.storedBytes) },
];

const Facts = ({ image, isOwn }) => html`<dl class="facts">
  <div><dt>${t('images.size')}</dt><dd><${Size} disks=${image.disks} /></dd></div>
  <div><dt>${t('image.stored')}</dt><dd><${Stored} disks=${image.disks} /></dd></div>
  <div><dt>${t('image.added')}</dt><dd><${Added} disks=${image.disks} /></dd></div>
  <div><dt>${t('key')}</dt><dd><${Key} ...${image} /></dd></div>
  <div><dt>${t('images.created')}</dt><dd><${When} at=${image.createdAt} /></dd></div>
  <div><dt>${t('image.owner')}</dt><dd>${image.owner}</dd></div>
  ${isOwn && html`<div><dt>${t('jobs.source')}</dt><dd class="lineage"><${Source} image=${image} /></dd></div>`}
  ${isOwn && image.origin !== 'SNAPSHOTS' && html`<div><dt>${t('jobs.job')}</dt><dd><${Link} page="jobs" id=${image.jobId} /></dd></div>`}
  ${image.label && html`<div><dt>${t('version.label')}</dt><dd>${image.label}</dd></div>`}
  ${image.platform && html`<div><dt>${t('image.platform')}</dt><dd>${image.platform}</dd></div>`}
  ${image.architecture && html`<div><dt>${t('image.architecture')}</dt><dd>${image.architecture}</dd></div>`}
  ${image.bootMode && html`<div><dt>${t('image.bootMode')}</dt><dd>${image.bootMode}</dd></div>`}
  ${image.importedFrom?.address && html`<div class="whole-row"><dt>${t('image.address')}</dt><dd>${image.importedFrom.address}</dd></div>`}
  ${image.importedFrom?.checksum && html`<div class="whole-row"><dt>${t('image.checksum')}</dt><dd><code>${image.importedFrom.checksum}</code></dd></div>`}
  ${image.resourceGroup && html`<div><dt>${t('group')}</dt><dd>${image.resourceGroup}</dd></div>`}
  ${image.description && html`<div><dt>${t('image.description')}</dt><dd>${image.description}</dd></div>`}
  ${Object.keys(image.tags).length > 0 && html`<div><dt>${t('images.tags')}</dt><dd><${Tags} tags=${image.tags} /></dd></div>`}
  ${image.digest && html`<div class="whole-row"><dt>${t('digest')}</dt><dd><${Digest} digest=${image.digest} whole /></dd></div>`}
  <${SignedBy} signatures=${image.signatures} />
</dl>`;
