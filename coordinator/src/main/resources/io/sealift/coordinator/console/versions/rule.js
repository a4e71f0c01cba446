// Sets or changes the replication rule of a name. A dry run shows what the rule would copy and delete.
import { html, useEffect, useState } from '../html.js';
import { api } from '../api.js';
import { TransferField } from '../copy/options.js';
import { ago, bytes } from '../format.js';
import { t } from '../texts.js';
import { KeyOptions, ownKeys, SERVICE_KEY } from '../keys/names.js';
import { Alert, failureText, Field, Loading } from '../parts/basics.js';
import { Asking, Dialog, merged, useInput } from '../parts/dialog.js';
import { loadName, referenceOf, someOf } from './facts.js';

const PATH = '/v1/names/replicate';
const HOUR = 3600;
const MOST_LINES = 3;

/** The present rule. A new one starts with the regions and keys of the newest version. */
function wishOf({ rule, versions }, keys) {
  const keyOf = ({ region, keyName }) => (keyName === 'service' ? SERVICE_KEY : keys.find((key) => key.owner && key.region === region && key.name === keyName)?.keyId);
  const targets = rule ? rule.regions : versions[0].regions.map((copy) => ({ region: copy.region, keyId: keyOf(copy) }));
  return {
    all: Boolean(rule?.allRegions),
    excluded: rule?.excluded ?? [],
    regions: targets.map(({ region }) => region),
    optional: targets.filter(({ optional }) => optional).map(({ region }) => region),
    keys: Object.fromEntries(targets.map(({ region, keyId }) => [region, keyId]).filter(([, keyId]) => keyId)),
    keep: rule?.keep ?? '',
    keepIn: rule?.keepIn ?? {},
    waitHours: rule && rule.maxWaitSeconds === undefined ? '' : Number(((rule?.maxWaitSeconds ?? 24 * HOUR) / HOUR).toFixed(4)),
    // Four decimals keep the exact second.
    hours: Number(((rule?.graceSeconds ?? 24 * HOUR) / HOUR).toFixed(4)),
    manual: Boolean(rule?.manual),
    pilots: rule?.pilots ?? [],
    testHours: rule?.releaseAfterSeconds === undefined ? '' : Number((rule.releaseAfterSeconds / HOUR).toFixed(4)),
    transfer: rule?.transfer ?? '',
    trust: (rule?.trust ?? []).map(({ key, name }) => (name ? `${key} ${name}` : key)).join('\n'),
  };
}

const deletes = (wish) => wish.keep !== '' || Object.keys(wish.keepIn).length > 0;

const covers = (wish, region) => (wish.all ? !wish.excluded.includes(region) : wish.regions.includes(region));

const chosenOf = (wish, regions) => regions.filter((region) => covers(wish, region));

const pilotsOf = (wish) => wish.pilots.filter((region) => covers(wish, region));

/** A region keeps the key of the present rule unless the request names one. */
function placesOf(wish, regions, rule) {
  const keyOf = (region) => wish.keys[region] || (rule?.regions.some((each) => each.region === region && each.keyId) ? 'default' : undefined);
  return {
    allRegions: wish.all,
    ...(wish.all && wish.excluded.length > 0 && { remove: wish.excluded }),
    targets: chosenOf(wish, regions).filter((region) => !wish.all || keyOf(region)).map((region) => ({ region, keyId: keyOf(region) })),
  };
}

function requestFor(named, wish, regions, keys) {
  const chosen = chosenOf(wish, regions);
  const pilots = pilotsOf(wish);
  const places = placesOf(wish, regions, named.rule);
  // Fields that a request leaves out keep their values.
  const isSame = named.rule && JSON.stringify(places) === JSON.stringify(placesOf(wishOf(named, keys), regions, named.rule));
  return chosen.length > 0 && {
    name: named.name,
    ...(!isSame && places),
    optional: chosen.filter((region) => wish.optional.includes(region)),
    ...(wish.keep === '' ? { keepAll: true } : { keep: Number(wish.keep) }),
    ...(deletes(wish) && { graceSeconds: Math.round(wish.hours * HOUR) }),
    ...(wish.waitHours !== wishOf(named, keys).waitHours && (wish.waitHours === '' ? { waitForever: true } : { maxWaitSeconds: Math.round(wish.waitHours * HOUR) })),
    manual: wish.manual || pilots.length > 0,
    ...((pilots.length > 0 || named.rule?.pilots) && { pilots }),
    ...(pilots.length > 0 && (wish.testHours === '' ? { releaseAfterNever: true } : { releaseAfterSeconds: Math.round(wish.testHours * HOUR) })),
    ...(wish.trust !== wishOf(named, keys).trust && { trust: wish.trust.split('\n').filter((line) => line.trim()) }),
    ...((wish.transfer || named.rule?.transfer) && { transfer: wish.transfer || 'auto' }),
  };
}

async function load(name) {
  const [named, { regions }, { keys }] = await Promise.all([loadName(name), api.get('/v1/regions'), api.get('/v1/keys')]);
  return { named, regions: regions.map(({ region }) => region).sort(), keys };
}

function factsOf({ named, keys }) {
  if (!named.rule) return {};
  const wish = wishOf(named, keys);
  return {
    [t('nav.regions')]: wish.all ? t(wish.excluded.length > 0 ? 'rule.except' : 'region.all', { regions: wish.excluded.join(', ') }) : wish.regions.join(', '),
    [t('rule.optional.all')]: wish.optional.join(', '),
    [t('rule.pilots')]: wish.pilots.join(', '),
    [t('nav.keys')]: named.rule.regions.filter(({ keyId }) => keyId).map(({ region, keyName }) => `${keyName} (${region})`).join(', '),
    [t('rule.keep')]: [wish.keep || t('rule.keep.all'), ownNumbers(wish.keepIn)].filter(Boolean).join(', '),
    [t('rule.grace')]: String(wish.hours),
    [t('rule.release')]: t(wish.manual ? 'rule.manual' : 'rule.automatic'),
    [t('rule.test')]: String(wish.testHours),
    [t('rule.wait')]: String(wish.waitHours) || t('rule.wait.forever'),
    [t('copy.transfer')]: t('transfer.' + (wish.transfer || 'auto')),
    [t('rule.trust.keys')]: (named.rule.trust ?? []).map(({ name, fingerprint }) => [name, fingerprint].filter(Boolean).join(' ')).join(', '),
  };
}

/** The rule of `seen.named`, as the `edited` of a dialog. */
export const editedRule = (seen) => ({ seen, load: () => load(seen.named), revision: ({ named }) => named.ruleRevision, facts: factsOf });

export function RuleDialog({ named, onClose, onDone }) {
  const [found, setFound] = useState({});
  useEffect(() => {
    load(named).then(setFound, (failure) => setFound({ failure }));
  }, []);
  const title = t('rule.of', { name: named.name });
  if (found.regions) return html`<${RuleForm} found=${found} title=${title} onClose=${onClose} onDone=${onDone} />`;
  return html`<${Dialog} title=${title} wide onClose=${onClose}><div>${found.failure ? html`<${Alert}>${failureText(found.failure)}<//>` : html`<${Loading} />`}</div><//>`;
}

const inputOf = ({ named, keys }) => wishOf(named, keys);

/** After somebody has stopped the rule, the defaults of a new one must not replace a manual release or a signature. */
const mergeRule = (base, mine, theirs) => (theirs.named.rule ? merged(inputOf(base), mine, inputOf(theirs)) : mine);

function RuleForm({ title, found, onClose, onDone }) {
  const [wish, change, edited] = useInput(editedRule(found), inputOf, mergeRule);
  const { named, regions, keys } = edited.seen;
  // The preview sends each change, and a pasted private key must not leave this machine.
  const isPrivate = /PRIVATE KEY|^\S{40,}$/m.test(wish.trust);
  const body = !isPrivate && requestFor(named, wish, regions, keys);
  const status = ({ previews, isStale }) => (isPrivate ? html`<span class="bad">${t('rule.trust.private')}</span>` : !body ? t('copy.choose') : previews ? html`<${Preview} ...${previews[0]} />` : isStale && t('plan.checking'));
  return html`<${Asking} title=${title} wide go=${t('rule.save')} ready=${body} status=${status} request=${{ path: PATH, body, hasPlan: true }} edited=${edited} onClose=${onClose} onDone=${() => onDone({ text: 'rule.saved' })}>
    <fieldset class="targets"><legend class="unseen">${t('nav.regions')}</legend>
      <div class="target heads"><span>${t('nav.regions')}</span><span></span><span>${t('key')}</span></div>
      <div class="target"><label><input id="rule-all" type="checkbox" checked=${wish.all} onChange=${() => change({ all: !wish.all })} /> <span>${t('region.all')}</span></label>
        <span class="check">${t('rule.all.hint')}</span></div>
      ${regions.map((region) => html`<${Target} key=${region} region=${region} wish=${wish} keys=${keys} onWish=${change} />`)}
      <p class="hint">${t('rule.optional.hint')}</p></fieldset>
    <div class="fields">
      <${Field} id="rule-keep" label=${t('rule.keep')} hint=${[t('rule.keep.hint'), ownNumbers(wish.keepIn) && t('rule.keep.own', { numbers: ownNumbers(wish.keepIn) })].filter(Boolean).join(' ')}>
        <input id="rule-keep" type="number" min="1" max="10000" placeholder=${t('rule.keep.all')} value=${wish.keep} aria-describedby="rule-keep-hint" onInput=${(e) => change({ keep: e.target.value })} /><//>
      <${Field} id="rule-grace" label=${t('rule.grace')} hint=${t('rule.grace.hint')}>
        <input id="rule-grace" type="number" min="0" step="any" required disabled=${!deletes(wish)} value=${wish.hours} aria-describedby="rule-grace-hint" onInput=${(e) => change({ hours: e.target.value })} /><//>
      ${pilotsOf(wish).length > 0 ? html`<${Field} id="rule-test" label=${t('rule.test')} hint=${t('rule.test.hint')}>
        <input id="rule-test" type="number" min="0" step="any" placeholder=${t('rule.manual')} value=${wish.testHours} aria-describedby="rule-test-hint" onInput=${(e) => change({ testHours: e.target.value })} /><//>`
    : html`<${Field} id="rule-manual" label=${t('rule.release')} hint=${t('rule.release.hint')}>
        <select id="rule-manual" value=${wish.manual ? 'manual' : 'automatic'} aria-describedby="rule-manual-hint" onChange=${(e) => change({ manual: e.target.value === 'manual' })}>
          <option value="automatic">${t('rule.automatic')}</option><option value="manual">${t('rule.manual')}</option></select><//>`}
      <${Field} id="rule-wait" label=${t('rule.wait')} hint=${t('rule.wait.hint')}>
        <input id="rule-wait" type="number" min="0" step="any" placeholder=${t('rule.wait.forever')} value=${wish.waitHours} aria-describedby="rule-wait-hint" onInput=${(e) => change({ waitHours: e.target.value })} /><//>
      <${TransferField} id="rule-transfer" wish=${wish} onWish=${change} /></div>
    <${Field} id="rule-trust" label=${t('rule.trust.keys')} hint=${t('rule.trust.hint')}>
      <textarea id="rule-trust" rows="2" wrap="off" spellcheck=${false} placeholder=${t('rule.trust.none')} value=${wish.trust} aria-describedby="rule-trust-hint" onInput=${(e) => change({ trust: e.target.value })} /><//><//>`;
}

const ownNumbers = (keepIn) => someOf(Object.entries(keepIn).map(([region, keep]) => `${region}=${keep}`));

const toggled = (all, one) => (all.includes(one) ? all.filter((each) => each !== one) : [...all, one]);

function Target({ region, wish, keys, onWish }) {
  const isChosen = covers(wish, region);
  const list = wish.all ? 'excluded' : 'regions';
  const key = wish.keys[region] || '';
  return html`<div class="target" data-target=${region}>
    <label><input type="checkbox" checked=${isChosen} onChange=${() => onWish({ [list]: toggled(wish[list], region) })} /> <span>${region}</span></label>
    ${isChosen && html`<span class="check row"><label class="row"><input type="checkbox" aria-label=${t('rule.optional.of', { region })} checked=${wish.optional.includes(region)}
        onChange=${() => onWish({ optional: toggled(wish.optional, region) })} /> ${t('rule.optional')}</label>
      <label class="row"><input type="checkbox" aria-label=${t('rule.pilot.of', { region })} checked=${wish.pilots.includes(region)}
        onChange=${() => onWish({ pilots: toggled(wish.pilots, region) })} /> ${t('rule.pilot')}</label></span>
      <select id=${'rule-key-' + region} aria-label=${t('copy.key', { region })} value=${key} onChange=${(e) => onWish({ keys: { ...wish.keys, [region]: e.target.value } })}>
        <option value="">${t('key.default')}</option>
        <option value=${SERVICE_KEY}>${t('key.service')}</option>
        <${KeyOptions} keys=${keys.filter((each) => each.region === region && (each.keyId === key || ownKeys(keys).includes(each)))} /></select>`}
  </div>`;
}

/** The cost of each further version under a rule that keeps all. */
export const costText = ({ regionCount, storedBytes, backupBytes, memoryBytes, upperBound }) => t('rule.cost', {
  about: t(upperBound ? 'rule.cost.most' : 'rule.cost.about'), stored: bytes(storedBytes), total: bytes(regionCount * storedBytes), memory: bytes(memoryBytes), backup: bytes(backupBytes) });

function Preview({ after: named, copies, deletions, regionDeletions = [] }) {
  const name = (version) => referenceOf(named, { version });
  const versions = [...new Set(copies.map(({ version }) => version))];
  const regionsOf = (version) => someOf(copies.filter((copy) => copy.version === version).map(({ region }) => region));
  const deleted = [...deletions.map(name), ...regionDeletions.map(({ version, region }) => `${name(version)} (${region})`)];
  const [first] = named.versions.map(({ deleteAt }) => deleteAt).filter(Boolean).sort();
  return html`<ul class="plain preview">
    ${versions.length === 0 && html`<li>${t('rule.copies.none')}</li>`}
    ${versions.slice(0, MOST_LINES).map((version) => html`<li key=${version}>${t('rule.copies', { name: name(version), regions: regionsOf(version) })}</li>`)}
    ${versions.length > MOST_LINES && html`<li>${t('rule.copies.more', { n: versions.length - MOST_LINES })}</li>`}
    ${deleted.length === 0 ? html`<li>${t('rule.deletes.none')}</li>` : html`<li class="bad">${t('rule.deletes', { names: someOf(deleted) })}
      ${first && t('rule.deletes.first', { when: new Date(first) > Date.now() ? ago(first) : t('now') })}</li>`}
    ${named.rule?.versionCost && html`<li>${costText(named.rule.versionCost)}</li>`}</ul>`;
}
