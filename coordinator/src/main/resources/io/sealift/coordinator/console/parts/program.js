// The release of Sealift on a site, an agent or a host.
import { html } from '../html.js';
import { t } from '../texts.js';

const TONES = { TOO_OLD: 'bad', NEWER: 'warn' };

export const isTooOld = ({ program }) => program?.age === 'TOO_OLD';

/** Only a release that needs an action has a colour. */
export const Program = ({ version, date, age }) => html`<span class=${TONES[age] ? 'badge' : 'soft'} data-tone=${TONES[age]}
  title=${t('program.date', { version, date })}>${TONES[age] ? t('program.' + age, { version }) : version}</span>`;

export const programColumn = () => ({ id: 'program', label: t('program'), isLabelled: true, cell: ({ program }) => program && html`<${Program} ...${program} />` });
