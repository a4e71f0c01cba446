// Creates an image from a snapshot, its system disk, and other snapshots with the same key.
import { html, useEffect, useMemo, useState } from '../html.js';
import { api } from '../api.js';
import { nameOf, tokens } from '../format.js';
import { t } from '../texts.js';
import { TagFields, tagsOf } from '../images/tags.js';
import { Alert, failureText, Field, Id } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';

const MOST_DISKS = 17;
const MOST_SHOWN = 1000;

export function CreateImage({ snapshot, onClose, onCreated }) {
  const [others, setOthers] = useState([]);
  const [failure, setFailure] = useState(null);
  const [chosen, setChosen] = useState([]);
  const [tags, setTags] = useState([]);
  const tokenOf = useMemo(tokens, []);
  useEffect(() => {
    const fits = (each) => each.snapshotId !== snapshot.snapshotId && each.status === 'AVAILABLE' && each.keyId === snapshot.keyId;
    api.get('/v1/snapshots', { region: snapshot.region, limit: MOST_SHOWN }).then((found) => setOthers(found.snapshots.filter(fits)), setFailure);
  }, []);
  const create = (form) => {
    const description = form.get('description').trim();
    const wish = { region: snapshot.region, name: form.get('name').trim(), snapshotIds: [snapshot.snapshotId, ...chosen], tags: tagsOf(tags), ...(description && { description }) };
    return { path: '/v1/images', body: { requestToken: tokenOf(wish), ...wish } };
  };
  const toggle = (id) => setChosen((before) => (before.includes(id) ? before.filter((each) => each !== id) : [...before, id]));
  return html`<${Asking} title=${t('snapshots.image.of', { name: nameOf(snapshot) })} go=${t('snapshots.image')} ready onClose=${onClose} request=${create} onDone=${({ imageId }) => onCreated(imageId)}>
    ${failure && html`<${Alert}>${failureText(failure)}<//>`}
    <${Field} id="image-name" label=${t('snapshots.image.name')} hint=${t('copy.name.hint')}>
      <input id="image-name" name="name" required minlength="2" maxlength="128" aria-describedby="image-name-hint" /><//>
    <${Field} id="image-description" label=${t('copy.description')} hint=${t('copy.description.hint')}>
      <input id="image-description" name="description" minlength="2" maxlength="256" aria-describedby="image-description-hint" /><//>
    <fieldset class="disks"><legend>${t('image.disks')}</legend>
      <p>${t('snapshots.system', { name: nameOf(snapshot) })} <${Id} id=${snapshot.snapshotId} /></p>
      ${others.length === 0 && html`<p class="hint">${t('snapshots.data.none')}</p>`}
      ${others.length > 0 && html`<p class="hint">${t('snapshots.data')}</p>`}
      ${others.map((other) => html`<label key=${other.snapshotId} class="row"><input type="checkbox" checked=${chosen.includes(other.snapshotId)}
        disabled=${!chosen.includes(other.snapshotId) && chosen.length >= MOST_DISKS - 1} onChange=${() => toggle(other.snapshotId)} /> ${nameOf(other)} <code class="soft">${other.snapshotId}</code></label>`)}
    </fieldset>
    <${TagFields} label=${t('copy.tags')} hint=${t('snapshots.tags.hint')} rows=${tags} onRows=${setTags} /><//>`;
}
