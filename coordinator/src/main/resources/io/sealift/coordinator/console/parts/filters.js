// What a person chooses above a list.
import { html, useEffect, useRef, useState } from '../html.js';
import { regionNames } from '../api.js';
import { t } from '../texts.js';
import { Icon } from './basics.js';

/**
 * Searches 300 ms after the last key. While a person types, nothing overwrites the text: it changes only when the
 * address holds another text than the last search.
 */
export function Search({ label, value, onSearch }) {
  const field = useRef(null);
  const asked = useRef(value);
  const timer = useRef(0);
  const search = useRef(null);
  search.current = () => {
    clearTimeout(timer.current);
    asked.current = field.current.value.trim();
    onSearch(asked.current);
  };
  const later = () => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => search.current(), 300);
  };
  useEffect(() => () => clearTimeout(timer.current), []);
  useEffect(() => {
    if (value !== asked.current) field.current.value = asked.current = value;
  }, [value]);
  return html`<form role="search" class="search" onSubmit=${(e) => {
    e.preventDefault();
    search.current();
  }}><${Icon} name="search" />
    <input id="search" ref=${field} type="search" aria-label=${label} placeholder=${label} defaultValue=${value} onInput=${(e) => e.isComposing || later()} oncompositionend=${later} /></form>`;
}

/** A list to choose from. `options` are pairs of value and text. */
export const Choice = ({ id, label, value, options, onChoose }) => html`<select id=${id} aria-label=${label} value=${value} onChange=${(e) => onChoose(e.target.value)}>
  ${options.map(([each, text]) => html`<option key=${each} value=${each}>${text}</option>`)}</select>`;

/** Shows only one region. The address keeps the choice on all pages. */
export function RegionChoice({ view, narrow }) {
  const [regions, setRegions] = useState([]);
  useEffect(() => {
    regionNames().then(setRegions, () => {});
  }, []);
  const chosen = view.query.region || '';
  const known = !chosen || regions.includes(chosen) ? regions : [chosen, ...regions];
  return html`<${Choice} id="region" label=${t('region')} value=${chosen} options=${[['', t('region.all')], ...known.map((region) => [region, region])]}
    onChoose=${(region) => narrow({ region, offset: '' })} />`;
}
