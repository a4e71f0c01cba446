// A region's checks for damage, and their settings.
import { html, useState } from '../html.js';
import { days, duration, rate } from '../format.js';
import { t } from '../texts.js';
import { Field, When } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { FactCard } from './facts.js';
import { regionChange, useSettings } from './settings.js';

const MIB = 1048576;
const DAY = 86400;

const interval = (seconds) => (seconds < DAY ? duration(seconds) : days(seconds / DAY));

export function Scrub({ region, mayChange, onChanged }) {
  const { scrub } = region;
  const [isOpen, setOpen] = useState(false);
  const changed = () => {
    setOpen(false);
    onChanged();
  };
  return html`<${FactCard} id="scrub" title=${t('scrub')} action=${t('scrub.change')} onAction=${mayChange && (() => setOpen(true))} facts=${[
    [t('scrub.every'), scrub.everySeconds > 0 ? interval(scrub.everySeconds) : t('scrub.off')],
    [t('scrub.rate'), rate(scrub.bytesPerSecond)],
    [t('scrub.last'), scrub.lastEndedAt && html`<${When} at=${scrub.lastEndedAt} />${scrub.uncheckedSnapshots > 0 && ` · ${t('scrub.unchecked', { n: scrub.uncheckedSnapshots })}`}`],
    [t('scrub.next'), scrub.running ? t('scrub.running') : scrub.nextAt && html`<${When} at=${scrub.nextAt} />`],
  ]} />
    ${isOpen && html`<${Settings} region=${region} onClose=${() => setOpen(false)} onDone=${changed} />`}`;
}

function Settings({ region, onClose, onDone }) {
  const { input, field, edited } = useSettings(region);
  const change = { scrubEverySeconds: Math.round(Number(input.scrubDays) * DAY), scrubBytesPerSecond: Math.round(Number(input.scrubRate) * MIB) };
  return html`<${Asking} title=${t('scrub.of', region)} go=${t('scrub.change')} ready request=${regionChange(region, change)} edited=${edited} onClose=${onClose} onDone=${onDone}>
    <${Field} id="scrub-days" label=${t('scrub.days')} hint=${t('scrub.days.hint')}>
      <input id="scrub-days" name="days" type="number" min="0" max="366" step="any" required ...${field('scrubDays')} aria-describedby="scrub-days-hint" />
    <//>
    <${Field} id="scrub-rate" label=${t('scrub.limit')} hint=${t('scrub.limit.hint')}>
      <input id="scrub-rate" name="rate" type="number" min="1" step="any" required ...${field('scrubRate')} aria-describedby="scrub-rate-hint" />
    <//><//>`;
}
