// The kind and the health of a region's store and key protection.
import { html } from '../html.js';
import { bytes } from '../format.js';
import { t } from '../texts.js';
import { Alert, State } from '../parts/basics.js';
import { FactCard, Space } from './facts.js';

const health = (kind, isBad) => html`<${State} state=${isBad ? 'SILENT' : 'ALIVE'} text=${t(isBad ? 'stores.bad' : 'stores.ok', { kind: t('stores.' + kind) })} />`;

/** Only running agents report most of these facts. */
export function Store({ region }) {
  const { store, storeMissing, keyProtection, keyRing } = region;
  return store && html`<${FactCard} id="store" title=${t('stores')} facts=${[
    [t('regions.space'), region.storeTotalBytes > 0 && html`<${Space} ...${region} />`, true],
    [t('regions.images'), region.storeUsedBytes !== undefined && bytes(region.storeUsedBytes)],
    [t('regions.store'), health(store.kind, store.problem || store.writeProblem || storeMissing)],
    [t('stores.keys'), keyProtection && health(keyRing === 'IN_ORDER' ? keyProtection.kind : 'ring', keyProtection.problem || keyRing !== 'IN_ORDER')],
    [t('stores.location'), store.location],
  ]}>${store.singleAgentReason && html`<${Alert} kind="warn">${t('stores.single', { reason: store.singleAgentReason })}<//>`}<//>`;
}
