// What few copies need: another name, a description, a group, a retention and tags. New options of a copy belong here.
import { html, useEffect, useState } from '../html.js';
import { api } from '../api.js';
import { ago, nameOf } from '../format.js';
import { t } from '../texts.js';
import { TagFields } from '../images/tags.js';
import { Field } from '../parts/basics.js';
import { FULL } from './request.js';

const TRANSFERS = ['', 'compact', 'plain', FULL];

/** How blocks are sent. With an empty `wish.transfer`, the cluster's settings decide. */
export const TransferField = ({ id, wish, onWish }) => html`<${Field} id=${id} label=${t('copy.transfer')} hint=${t('copy.transfer.hint')}>
  <select id=${id} value=${wish.transfer} aria-describedby=${id + '-hint'} onChange=${(e) => onWish({ transfer: e.target.value })}>
    ${TRANSFERS.map((each) => html`<option key=${each} value=${each}>${t('transfer.' + (each || 'auto'))}</option>`)}
  </select><//>`;

export function Options({ sources, wish, groups, onWish }) {
  const isSnapshot = !sources[0].imageId;
  // A browser cannot show the problem of a field that is folded away.
  const unfold = (event) => {
    event.currentTarget.open = true;
  };
  return html`<details class="options" onInvalidCapture=${unfold}><summary>${t('copy.options')}</summary>
    ${sources.length === 1 && html`<${Field} id="copy-name" label=${t('copy.name')} hint=${t('copy.name.hint')}>
      <input id="copy-name" minlength="2" maxlength="128" placeholder=${sources[0].name} value=${wish.name} aria-describedby="copy-name-hint" onInput=${(e) => onWish({ name: e.target.value })} />
    <//>`}
    <${Field} id="copy-description" label=${t('copy.description')} hint=${t('copy.description.hint')}>
      <input id="copy-description" minlength="2" maxlength="256" value=${wish.description} aria-describedby="copy-description-hint" onInput=${(e) => onWish({ description: e.target.value })} />
    <//>
    ${groups.length > 0 && html`<${Field} id="copy-group" label=${t('copy.group')}>
      <select id="copy-group" value=${wish.group} onChange=${(e) => onWish({ group: e.target.value })}>
        <option value="">${t('group.none')}</option>
        ${groups.map((group) => html`<option key=${group.resourceGroupId} value=${group.resourceGroupId}>${group.name}</option>`)}
      </select><//>`}
    ${isSnapshot && html`<${Field} id="copy-days" label=${t('snapshots.days')} hint=${t('snapshots.days.hint')}>
      <input id="copy-days" type="number" min="1" max="65536" value=${wish.days} aria-describedby="copy-days-hint" onInput=${(e) => onWish({ days: e.target.value })} /><//>`}
    <${TransferField} id="copy-transfer" wish=${wish} onWish=${onWish} />
    ${sources.length === 1 && wish.transfer !== FULL && wish.regions.filter((region) => region !== sources[0].region).map((region) => html`<${OlderVersion}
      key=${region} region=${region} kind=${isSnapshot ? 'snapshot' : 'image'} chosen=${wish.base[region] || ''} onChoose=${(id) => onWish({ base: { ...wish.base, [region]: id } })} />`)}
    <${TagFields} label=${t('copy.tags')} hint=${t('copy.tags.hint')} rows=${wish.tags} onRows=${(tags) => onWish({ tags })} />
  </details>`;
}

/** The older version in a region. Its equal data is not sent again. Hidden if the region has no images. */
function OlderVersion({ region, kind, chosen, onChoose }) {
  const [found, setFound] = useState([]);
  useEffect(() => {
    api.get(`/v1/${kind}s`, { region, limit: 50 }).then((answer) => setFound(answer[kind + 's'].filter(({ status }) => status === 'AVAILABLE')), () => {});
  }, []);
  if (found.length === 0) return null;
  const id = 'copy-base-' + region;
  return html`<${Field} id=${id} label=${t('copy.base', { region })}>
    <select id=${id} value=${chosen} onChange=${(e) => onChoose(e.target.value)}>
      <option value="">${t('copy.base.auto')}</option>
      ${found.map((each) => html`<option key=${each[kind + 'Id']} value=${each[kind + 'Id']}>${nameOf(each)}, ${ago(each.createdAt)}</option>`)}
    </select><//>`;
}
