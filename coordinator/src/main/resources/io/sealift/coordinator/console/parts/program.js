// The release of Sealift on a site, an agent or a host.
import { html } from '../html.js';
import { t } from '../texts.js';

const TONES = { TOO_OLD: 'bad', NEWER: 'warn' };

export const isTooOld = ({ program }) => program?.age === 'TOO_OLD';

/** Only a release that needs an action has a colour. */
export function Program({ version, date, age }) {
  const tone = TONES[age];
  return html`<span class=${tone ? 'badge' : 'soft'} data-tone=${tone} title=${t('program.date', { version, date })}>${tone ? t('program.' + age, { version }) : version}</span>`;
}

export const programColumn = () => ({ id: 'program', label: t('program'), isLabelled: true, cell: ({ program }) => program && html`<${Program} ...${program} />` });
