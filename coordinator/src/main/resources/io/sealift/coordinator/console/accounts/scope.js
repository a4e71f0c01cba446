// The scope of an access key: in words, and as a form.
import { html, useEffect, useState } from '../html.js';
import { regionNames } from '../api.js';
import { t } from '../texts.js';
import { Field } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';

const DAYS = [30, 90, 365];

/** The same words as on the command line and in the API's errors, such as "pull web in south". */
export const scopeText = (scope) => (scope
  ? [t('scope.' + scope.allow), scope.images.join(', '), scope.regions.length && t('scope.regions', { regions: scope.regions.join(', ') })].filter(Boolean).join(' ')
  : t('scope.ALL'));

/** Whether a session may import. Other changes need a key without a scope. */
export const mayImport = (session) => session.role !== 'VIEWER';

function requestOf(form) {
  const text = (name) => (form.get(name) || '').trim() || undefined;
  return {
    allow: text('allow') === 'ALL' ? undefined : text('allow'),
    regions: text('region') && [...new Set([text('source'), text('region')].filter(Boolean))],
    images: text('images') && text('images').split(/[\s,]+/).filter(Boolean),
    expiresInSeconds: text('days') && text('days') * 86400,
    description: text('description'),
  };
}

export function NewKey({ account, path, edited, onClose, onDone }) {
  const [allow, setAllow] = useState('PULL');
  const [regions, setRegions] = useState([]);
  const [region, setRegion] = useState('');
  useEffect(() => {
    regionNames().then(setRegions, () => {});
  }, []);
  const levels = account.role === 'VIEWER' ? ['PULL', 'ALL'] : ['PULL', 'PUSH', 'SEED', 'COPY', 'ALL'];
  // A seed key must name its region and its images.
  const isNarrow = allow === 'SEED';
  const options = regions.map((name) => html`<option key=${name}>${name}</option>`);
  return html`<${Asking} title=${t('accounts.newkey.of', { account: account.accountId })} go=${t('scope.create')} ready onClose=${onClose} request=${(form) => ({ path, body: requestOf(form) })} edited=${edited} onDone=${onDone}>
    <${Field} id="key-description" label=${t('scope.user')}><input id="key-description" name="description" maxlength="64" placeholder="pve1" autocomplete="off" /><//>
    <${Field} id="key-allow" label=${t('scope')} hint=${t(`scope.${allow}.what`)}><select id="key-allow" name="allow" aria-describedby="key-allow-hint" value=${allow} onChange=${(event) => setAllow(event.target.value)}>
      ${levels.map((level) => html`<option key=${level} value=${level}>${t('scope.' + level)}</option>`)}</select><//>
    ${allow !== 'ALL' && html`<${Field} id="key-region" label=${t('region')}><select id="key-region" name="region" value=${region || (isNarrow ? regions[0] : '')} onChange=${(event) => setRegion(event.target.value)}>${!isNarrow && html`<option value="">${t('scope.any')}</option>`}
        ${options}</select><//>
      ${allow === 'COPY' && region && html`<${Field} id="key-source" label=${t('scope.source')} hint=${t('scope.source.what')}><select id="key-source" name="source" aria-describedby="key-source-hint">${options}</select><//>`}
      <${Field} id="key-images" label=${t('nav.images')} hint=${t('scope.images')}><input id="key-images" name="images" aria-describedby="key-images-hint" required=${isNarrow} placeholder=${isNarrow ? 'web' : t('scope.any')} autocomplete="off" /><//>`}
    <${Field} id="key-days" label=${t('scope.expires')}><select id="key-days" name="days"><option value="">${t('scope.never')}</option>
      ${DAYS.map((days) => html`<option key=${days} value=${days}>${t('scope.days', { days })}</option>`)}</select><//><//>`;
}
