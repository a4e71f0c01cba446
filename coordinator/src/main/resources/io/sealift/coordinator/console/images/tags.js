// Shows and edits tags.
import { html } from '../html.js';
import { api } from '../api.js';
import { t } from '../texts.js';
import { Icon } from '../parts/basics.js';
import { Asking, merged, useInput } from '../parts/dialog.js';

const MOST_TAGS = 20;

/** The API returns tags in no fixed order. */
const rowsOf = (tags) => Object.entries(tags).sort(([a], [b]) => a.localeCompare(b));

export const Tags = ({ tags }) => html`<ul class="tags">${rowsOf(tags).map(([key, value]) => html`<li key=${key}>${key}${value && `: ${value}`}</li>`)}</ul>`;

/** Converts rows of key and value for the API. Skips rows without a key. */
export const tagsOf = (rows) => Object.fromEntries(rows.filter(([key]) => key.trim()).map(([key, value]) => [key.trim(), value.trim()]));

export function TagFields({ label, hint, rows, onRows }) {
  const change = (at, which, text) => onRows(rows.map((row, i) => (i === at ? row.map((part, j) => (j === which ? text : part)) : row)));
  return html`<fieldset class="tag-fields"><legend>${label}</legend>
    <p class="hint">${hint}</p>
    ${rows.map(([key, value], i) => html`<div class="pair" key=${i}>
      <input aria-label=${t('tag.key', { n: i + 1 })} value=${key} maxlength="128" onInput=${(e) => change(i, 0, e.target.value)} />
      <input aria-label=${t('tag.value', { n: i + 1 })} value=${value} maxlength="128" onInput=${(e) => change(i, 1, e.target.value)} />
      <button type="button" class="quiet only-icon" aria-label=${t('tag.remove', { n: i + 1 })} onClick=${() => onRows(rows.filter((row, j) => j !== i))}><${Icon} name="close" /></button>
    </div>`)}
    <button type="button" disabled=${rows.length >= MOST_TAGS} onClick=${() => onRows([...rows, ['', '']])}>${t('tag.add')}</button>
  </fieldset>`;
}

const mergeTags = (base, { rows }, theirs) => ({ rows: [...Object.entries(merged(base.tags, tagsOf(rows), theirs.tags)), ...rows.filter(([key]) => !key.trim())] });

const factsOf = ({ tags }) => Object.fromEntries(Object.entries(tags).map(([key, value]) => [key, value || t('tag.empty')]));

export function EditTags({ image, onClose, onDone }) {
  const path = '/v1/images/' + encodeURIComponent(image.imageId);
  const [{ rows }, change, edited] = useInput({ seen: image, load: () => api.get(path), revision: ({ tagsRevision }) => tagsRevision, facts: factsOf }, ({ tags }) => ({ rows: rowsOf(tags) }), mergeTags);
  return html`<${Asking} title=${t('image.tags')} go=${t('save')} ready request=${{ path: path + '/tags', body: { tags: tagsOf(rows) } }} edited=${edited} onClose=${onClose} onDone=${onDone}>
    <${TagFields} label=${t('images.tags')} hint=${t('image.tags.hint')} rows=${rows} onRows=${(next) => change({ rows: next })} /><//>`;
}
