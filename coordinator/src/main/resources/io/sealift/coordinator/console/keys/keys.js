// The keys of the account and of the regions.
import { html, useState } from '../html.js';
import { api } from '../api.js';
import { t } from '../texts.js';
import { Alert, Empty, failureText, Heading, Icon, Id, Loading, State, When } from '../parts/basics.js';
import { perform } from '../parts/dialog.js';
import { RegionChoice } from '../parts/filters.js';
import { Menu } from '../parts/menu.js';
import { usePolled } from '../parts/polled.js';
import { Table } from '../parts/table.js';
import { CreateKey, DeleteKey, DisableKey, keyChange, ShowUsage } from './dialogs.js';
import { keyName } from './names.js';

const PAUSE = 5000;

export function Keys({ view, mayChange, narrow }) {
  const { region = '' } = view.query;
  const [open, setOpen] = useState(null);
  const [failure, setFailure] = useState(null);
  const [busy, setBusy] = useState('');
  const found = usePolled(() => api.get('/v1/keys', { region }), region, () => PAUSE);
  const done = () => {
    setOpen(null);
    found.again();
  };
  const press = async (key, action, go) => {
    setFailure(null);
    setBusy(key.keyId);
    await perform({ title: t('keys.ask', { action: go, name: keyName(key), region: key.region }), go, request: keyChange(key, action), onDone: found.again }).catch(setFailure);
    setBusy('');
  };
  const { value } = found;
  const problem = failure || found.failure;
  const columns = [...COLUMNS(), { id: 'actions', label: t('actions'), cell: (key) => html`<${Menu} label=${t('actions.of', { name: keyName(key) })}
    items=${itemsFor(key, mayChange, key.keyId === busy, (action, go) => press(key, action, go), (dialog) => setOpen({ key, dialog }))} />` }];
  return html`<${Heading} title=${t('nav.keys')}>
      ${mayChange && html`<button type="button" class="primary" onClick=${() => setOpen({ dialog: CreateKey })}><${Icon} name="plus" />${t('keys.create')}</button>`}<//>
    ${problem && html`<${Alert}>${failureText(problem)}<//>`}
    <div class="filters"><${RegionChoice} view=${view} narrow=${narrow} /></div>
    ${!value && !problem && html`<${Loading} />`}
    ${value && value.keys.length === 0 && html`<${Empty} title=${t('keys.none')}><p>${t(mayChange ? 'keys.none.next' : 'none.viewer')}</p><//>`}
    ${value && value.keys.length > 0 && html`<${Table} caption=${t('nav.keys')} columns=${columns} rows=${value.keys} busy=${found.busy} rowKey=${(key) => key.keyId} />`}
    ${open && html`<${open.dialog} keyOf=${open.key} region=${region} onClose=${() => setOpen(null)} onDone=${done} />`}`;
}

const COLUMNS = () => [
  { id: 'name', label: t('images.name'), cell: (key) => html`<span class="name cut" title=${keyName(key)}>${keyName(key)}</span>` },
  { id: 'description', isRare: true, label: t('image.description'), cell: (key) => key.owner && key.description },
  { id: 'region', label: t('region'), cell: (key) => key.region },
  { id: 'status', label: t('images.state'), cell: (key) => html`<${State} state=${key.missingVersions ? 'KEY_MISSING' : key.state} text=${key.missingVersions && t('keys.missing')} /> ${key.deletionAt && html`<span class="soft">(<${When} at=${key.deletionAt} />)</span>`}` },
  { id: 'owner', isRare: true, isLabelled: true, label: t('image.owner'), cell: (key) => key.owner || t('keys.ofregion') },
  { id: 'version', label: t('keys.version'), align: 'end', isLabelled: true, cell: (key) => key.version },
  { id: 'created', label: t('images.created'), cell: (key) => html`<${When} at=${key.createdAt} />` },
  { id: 'id', isRare: true, label: t('id'), cell: (key) => html`<${Id} id=${key.keyId} />` },
];

function itemsFor(key, mayChange, isBusy, onPress, onOpen) {
  const isOwn = mayChange && key.owner !== undefined && !isBusy;
  const isEnabled = key.state === 'ENABLED';
  const isLeaving = key.state === 'PENDING_DELETION';
  const item = (action, text) => ({ text, onPress: () => onPress(action, text) });
  return [
    { text: t('keys.usage.show'), onPress: () => onOpen(ShowUsage) },
    isOwn && isEnabled && item('rotate', t('keys.rotate')),
    isOwn && key.state === 'DISABLED' && item('enable', t('enable')),
    isOwn && isLeaving && item('cancel-deletion', t('keys.keep')),
    isOwn && isEnabled && { text: t('disable'), danger: true, onPress: () => onOpen(DisableKey) },
    isOwn && !isLeaving && { text: t('keys.delete'), danger: true, onPress: () => onOpen(DeleteKey) },
  ];
}
