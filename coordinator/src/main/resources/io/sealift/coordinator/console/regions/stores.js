// The kind and the health of a region's store and key protection.
import { html } from '../html.js';
import { t } from '../texts.js';
import { Alert, State, When } from '../parts/basics.js';
import { FactCard, Space } from './facts.js';

const health = (kind, isBad) => html`<${State} state=${isBad ? 'SILENT' : 'ALIVE'} text=${t(isBad ? 'stores.bad' : 'stores.ok', { kind: t('stores.' + kind) })} />`;

function Backup({ lastAt, unsavedKeys }) {
  if (!lastAt) return html`<span class="bad">${t('backup.never')}</span>`;
  return html`<${When} at=${lastAt} /> ${unsavedKeys > 0 && html`<span class="bad">${t('backup.unsaved', { n: unsavedKeys })}</span>`}
    <div class="soft">${t('backup.elsewhere')}</div>`;
}

/** Only running agents report most of these facts. */
export function Store({ region }) {
  const { store, storeMissing, keyProtection, keyRing, keyRingBackup } = region;
  return (store || keyRingBackup) && html`<${FactCard} id="store" title=${t('stores')} facts=${[
    [t('regions.space'), region.storeTotalBytes > 0 && html`<${Space} ...${region} />`, true],
    [t('regions.store'), store && health(store.kind, store.problem || storeMissing)],
    [t('stores.keys'), keyProtection && health(keyRing === 'IN_ORDER' ? keyProtection.kind : 'ring', keyProtection.problem || keyRing !== 'IN_ORDER')],
    [t('backup'), keyRingBackup && html`<${Backup} ...${keyRingBackup} />`],
    [t('stores.location'), store?.location],
  ]}>${store?.singleAgentReason && html`<${Alert} kind="warn">${t('stores.single', { reason: store.singleAgentReason })}<//>`}<//>`;
}
