// The kind and the health of each region's store and key protection.
import { html } from '../html.js';
import { t } from '../texts.js';
import { Alert, State } from '../parts/basics.js';
import { Table } from '../parts/table.js';

/** A bucket without a limit reports 1 PiB. */
export const isUnlimited = ({ storeFreeBytes }) => storeFreeBytes === 2 ** 50;

/** Only running agents report these facts. */
export function Stores({ regions }) {
  const rows = regions.filter(({ store }) => store);
  return rows.length > 0 && html`<section class="section"><h2>${t('stores')}</h2>
    <${Table} caption=${t('stores')} columns=${COLUMNS().filter(({ id }) => id !== 'location' || rows[0].store.location)} rows=${rows} rowKey=${({ region }) => 'store-' + region} below=${noteOf} /></section>`;
}

const noteOf = ({ store }) => store.singleAgentReason && html`<${Alert} kind="warn">${t('stores.single', { reason: store.singleAgentReason })}<//>`;

const health = (kind, isBad) => html`<${State} state=${isBad ? 'SILENT' : 'ALIVE'} text=${t(isBad ? 'stores.bad' : 'stores.ok', { kind: t('stores.' + kind) })} />`;

const COLUMNS = () => [
  { id: 'name', label: t('region'), cell: ({ region }) => html`<span class="name">${region}</span>` },
  { id: 'kind', label: t('regions.store'), isLabelled: true, cell: ({ store, storeMissing }) => health(store.kind, store.problem || storeMissing) },
  { id: 'keys', label: t('stores.keys'), isLabelled: true, cell: ({ keyProtection, keyRing }) => health(keyRing === 'IN_ORDER' ? keyProtection.kind : 'ring', keyProtection.problem || keyRing !== 'IN_ORDER') },
  { id: 'location', label: t('stores.location'), isWide: true, cell: ({ store }) => store.location },
];
