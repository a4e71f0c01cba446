// The regions' checks for damage, and their settings.
import { html, useState } from '../html.js';
import { days, duration, rate } from '../format.js';
import { t } from '../texts.js';
import { Field, When } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { Menu } from '../parts/menu.js';
import { Table } from '../parts/table.js';
import { changeRegion } from './settings.js';

const MIB = 1048576;
const DAY = 86400;

export function Scrubs({ regions, mayChange, onChanged }) {
  const [chosen, setChosen] = useState(null);
  const menu = (region) => html`<${Menu} label=${t('actions.of', { name: region.region })} items=${[{ text: t('scrub.change'), onPress: () => setChosen(region) }]} />`;
  const columns = [...COLUMNS(), ...(mayChange ? [{ id: 'actions', label: t('actions'), cell: menu }] : [])];
  const change = async (settings) => {
    await changeRegion(chosen.region, settings);
    setChosen(null);
    onChanged();
  };
  return html`<section class="section"><h2>${t('scrub')}</h2>
    <${Table} caption=${t('scrub')} columns=${columns} rows=${regions} rowKey=${({ region }) => 'scrub-' + region} />
    ${chosen && html`<${Settings} ...${chosen} onClose=${() => setChosen(null)} onChange=${change} />`}</section>`;
}

const interval = (seconds) => (seconds < DAY ? duration(seconds) : days(seconds / DAY));

const COLUMNS = () => [
  { id: 'name', label: t('region'), cell: ({ region }) => html`<span class="name">${region}</span>` },
  { id: 'every', label: t('scrub.every'), isLabelled: true, cell: ({ scrub }) => (scrub.everySeconds > 0 ? interval(scrub.everySeconds) : t('scrub.off')) },
  { id: 'limit', label: t('scrub.rate'), isLabelled: true, cell: ({ scrub }) => rate(scrub.bytesPerSecond) },
  { id: 'last', label: t('scrub.last'), isLabelled: true, cell: ({ scrub }) => scrub.lastEndedAt && html`<${When} at=${scrub.lastEndedAt} />${scrub.uncheckedSnapshots > 0 && ` · ${t('scrub.unchecked', { n: scrub.uncheckedSnapshots })}`}` },
  { id: 'next', label: t('scrub.next'), isLabelled: true, cell: ({ scrub }) => (scrub.running ? t('scrub.running') : scrub.nextAt && html`<${When} at=${scrub.nextAt} />`) },
];

function Settings({ region, scrub, onClose, onChange }) {
  const change = (form) => onChange({ scrubEverySeconds: Math.round(Number(form.get('days')) * DAY), scrubBytesPerSecond: Math.round(Number(form.get('rate')) * MIB) });
  return html`<${Asking} title=${t('scrub.of', { region })} go=${t('scrub.change')} ready onClose=${onClose} onDo=${change}>
    <${Field} id="scrub-days" label=${t('scrub.days')} hint=${t('scrub.days.hint')}>
      <input id="scrub-days" name="days" type="number" min="0" max="366" step="any" required defaultValue=${scrub.everySeconds / DAY} aria-describedby="scrub-days-hint" />
    <//>
    <${Field} id="scrub-rate" label=${t('scrub.limit')} hint=${t('scrub.limit.hint')}>
      <input id="scrub-rate" name="rate" type="number" min="1" step="any" required defaultValue=${scrub.bytesPerSecond / MIB} aria-describedby="scrub-rate-hint" />
    <//><//>`;
}
