// The target regions of a copy, one line each: the region, the server's check, and the key.
import { html } from '../html.js';
import { address } from '../address.js';
import { bytes } from '../format.js';
import { t } from '../texts.js';
import { KeyOptions, keyText } from '../keys/names.js';
import { Icon } from '../parts/basics.js';
import { isUnlimited } from '../regions/facts.js';
import { keyFor, mayKeepKey, SERVICE } from './request.js';

export function Targets({ sources, wish, found, check, onWish }) {
  // The source's own region is the last, because a copy there is rare.
  const isSource = (region) => !sources.some((source) => mayKeepKey(source, region));
  const regions = found.regions.map(({ region }) => region).sort().sort((a, b) => isSource(a) - isSource(b));
  const others = regions.filter((region) => !isSource(region));
  const all = others.length > 1 && others.length <= found.maxTargets && others.some((region) => !wish.regions.includes(region));
  return html`<fieldset class="targets"><legend class="unseen">${t('copy.targets')}</legend>
    <div class="target heads"><span class="row">${t('copy.targets')}
      ${all && html`<button type="button" class="link" onClick=${() => onWish({ regions: others })}>${t('copy.all')}</button>`}</span><span></span><span>${wish.regions.length > 0 && t('key')}</span></div>
    ${regions.map((region) => html`<${Target} key=${region} region=${region} isSource=${isSource(region)} most=${found.maxTargets} sources=${sources} wish=${wish}
      place=${found.regions.find((place) => place.region === region)} keys=${found.keys.filter((key) => key.region === region)} line=${check.lines[region]} onWish=${onWish} />`)}
    ${sources[0].isShared && html`<p class="hint">${t('copy.why.shared')}</p>`}
    ${found.keys.length === 0 && html`<p class="hint"><a href=${address('keys')}>${t('copy.key.own')}</a></p>`}
  </fieldset>`;
}

function Target({ region, place, isSource, most, sources, wish, keys, line, onWish }) {
  const chosen = wish.regions.includes(region);
  const isFull = !chosen && wish.regions.length >= most;
  const id = 'target-' + region;
  const toggle = () => onWish({ regions: chosen ? wish.regions.filter((each) => each !== region) : [...wish.regions, region] });
  const hint = isFull ? t('copy.why.most', { n: most }) : isSource ? t('copy.why.same') : place.agents > 0 ? t(isUnlimited(place) ? 'stores.unlimited' : 'plan.free', { bytes: bytes(place.storeFreeBytes) }) : t('plan.noagent');
  return html`<div class="target" data-target=${region}>
    <label><input type="checkbox" checked=${chosen} disabled=${isFull} aria-describedby=${id + '-check'} onChange=${toggle} /> <span>${region}</span></label>
    <span class="check" id=${id + '-check'} data-tone=${chosen && line ? line.tone : null}>${chosen
      ? line && html`${line.tone === 'good' && html`<${Icon} name="check" />`} ${line.text}`
      : hint}</span>
    ${chosen && html`<select id=${id} aria-label=${t('copy.key', { region })} value=${keyFor(sources, wish, region)} onChange=${(e) => onWish({ keys: { ...wish.keys, [region]: e.target.value } })}>
        ${!isSource && html`<option value="">${line?.usualKey ? keyText(line.usualKey) : t('key.usual')}</option>`}
        ${(keyFor(sources, wish, region) === SERVICE || line?.usualKey !== SERVICE) && html`<option value=${SERVICE}>${t('key.service')}</option>`}
        <${KeyOptions} keys=${keys} />
      </select>`}
  </div>`;
}
