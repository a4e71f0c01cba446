// The columns of a table of versions and regions. Each line is {named, version}.
import { html } from '../html.js';
import { address } from '../address.js';
import { bytes } from '../format.js';
import { t } from '../texts.js';
import { Added, Stored } from '../images/facts.js';
import { Icon, When } from '../parts/basics.js';
import { CopyState, leastAddedCopy, storedCopy, VersionStatus } from './facts.js';

// Each region gets a column while their names, or the states below them, have this many characters together.
const ROOM = 36;
const WIDE_ROOM = 72;
const STATE_LENGTH = 11;
const MOST_EXCEPTIONS = 2;
const PASSING = ['CREATING', 'WAITING', 'MISSING'];

const Check = () => html`<span class="good"><${Icon} name="check" /></span>`;

function Cell({ copy }) {
  if (!copy) return html`<span class="absent" aria-hidden="true">–</span><span class="unseen">${t('version.absent')}</span>`;
  const state = copy.state === 'AVAILABLE' ? html`<${Check} /><span class="unseen">${t('state.AVAILABLE')}</span>` : html`<${CopyState} copy=${copy} />`;
  return copy.imageId ? html`<a class="cell" href=${address('images', copy.imageId)}>${state}</a>` : state;
}

/** The regions that have the version, and the others by name. Problems come first. */
function Summary({ copies }) {
  const ready = copies.filter(({ state }) => state === 'AVAILABLE');
  const others = copies.filter((copy) => !ready.includes(copy)).sort((one, other) => PASSING.indexOf(one.state) - PASSING.indexOf(other.state));
  const count = others.length > 0 ? t('version.regions.of', { n: ready.length, total: copies.length }) : t('regions.count', { n: ready.length });
  return html`<span class="summary">${ready.length > 0 && html`<span><${Check} /> ${copies.length <= MOST_EXCEPTIONS ? ready.map(({ region }) => region).join(', ') : count}</span>`}
    ${others.slice(0, MOST_EXCEPTIONS).map((copy) => html`<span key=${copy.region}><span class="soft">${copy.region}</span> <${CopyState} copy=${copy} /></span>`)}
    ${others.length > MOST_EXCEPTIONS && html`<span class="soft">${t('more', { n: others.length - MOST_EXCEPTIONS })}</span>`}</span>`;
}

/** One column for each region. Many regions, and all regions on a narrow screen, share one column. */
export function regionColumns(regions) {
  const length = regions.reduce((sum, region) => sum + Math.max(STATE_LENGTH, region.length), 0);
  const fits = length <= WIDE_ROOM;
  const [roomy, tight] = length <= ROOM ? ['table', 'cards'] : ['wide', 'narrow'];
  const summary = { id: 'regions', label: t('nav.regions'), isWide: true, only: fits ? tight : undefined,
    cell: ({ version }) => html`<${Summary} copies=${version.regions.filter(({ region }) => regions.includes(region))} />` };
  const single = (region) => ({ id: 'in-' + region, label: region, align: 'mark', only: roomy, cell: ({ version }) => html`<${Cell} copy=${version.regions.find((copy) => copy.region === region)} />` });
  return [...(fits ? regions.map(single) : []), summary];
}

export const Label = ({ version: { label } }) => label && html`<span class="label cut soft" title=${label}>${label}</span>`;

export const factColumns = () => [
  { id: 'release', label: t('images.state'), cell: (line) => html`<${VersionStatus} ...${line} />` },
  { id: 'created', label: t('images.created'), isLabelled: true, cell: ({ version }) => html`<${When} at=${version.createdAt} />` },
  { id: 'size', label: t('images.size'), align: 'end', isRare: true, only: 'table', cell: ({ version }) => bytes(version.sizeBytes) },
  { id: 'stored', label: t('image.stored'), align: 'end', isRare: true, only: 'table', cell: ({ version }) => html`<${Stored} disks=${storedCopy(version)} />` },
  { id: 'added', label: t('image.added'), align: 'end', isRare: true, only: 'table', cell: ({ version }) => html`<${Added} disks=${leastAddedCopy(version)} />` },
];

/** The regions that have a copy of these names, sorted. */
export const regionsOf = (names) => [...new Set(names.flatMap(({ versions }) => versions.flatMap(({ regions }) => regions.map(({ region }) => region))))].sort();
