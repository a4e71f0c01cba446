// A region's checks for damage, and their settings.
import { html, useState } from '../html.js';
import { days, duration, rate } from '../format.js';
import { t } from '../texts.js';
import { Field, When } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { FactCard } from './facts.js';
import { changeRegion } from './settings.js';

const MIB = 1048576;
const DAY = 86400;

const interval = (seconds) => (seconds < DAY ? duration(seconds) : days(seconds / DAY));

export function Scrub({ region, scrub, mayChange, onChanged }) {
  const [isOpen, setOpen] = useState(false);
  const change = async (settings) => {
    await changeRegion(region, settings);
    setOpen(false);
    onChanged();
  };
  return html`<${FactCard} id="scrub" title=${t('scrub')} action=${t('scrub.change')} onAction=${mayChange && (() => setOpen(true))} facts=${[
    [t('scrub.every'), scrub.everySeconds > 0 ? interval(scrub.everySeconds) : t('scrub.off')],
    [t('scrub.rate'), rate(scrub.bytesPerSecond)],
    [t('scrub.last'), scrub.lastEndedAt && html`<${When} at=${scrub.lastEndedAt} />${scrub.uncheckedSnapshots > 0 && ` · ${t('scrub.unchecked', { n: scrub.uncheckedSnapshots })}`}`],
    [t('scrub.next'), scrub.running ? t('scrub.running') : scrub.nextAt && html`<${When} at=${scrub.nextAt} />`],
  ]} />
    ${isOpen && html`<${Settings} region=${region} scrub=${scrub} onClose=${() => setOpen(false)} onChange=${change} />`}`;
}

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
