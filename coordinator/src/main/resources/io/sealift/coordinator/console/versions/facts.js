// Facts about versions that several pages show.
import { html } from '../html.js';
import { address } from '../address.js';
import { api, required } from '../api.js';
import { ago, time } from '../format.js';
import { t } from '../texts.js';
import { State } from '../parts/basics.js';

/** "web:7" */
export const referenceOf = (named, { version }) => `${named.name}:${version}`;

/** The page of a name. `account` is the owner of a shared one. */
export const versionsAddress = (name, query) => address('versions', name, query);

/** The account's names that have a rule, each with its latest and this many of its newest versions. */
export const ruledNames = async (versions) => (await api.get('/v1/names', { versions })).names.filter(({ rule }) => rule);

/** The present state of a name, with its newest version. */
export const loadName = async ({ owner, name }) => required((await api.get('/v1/names', { name, versions: 1 })).names, (each) => each.name === name && each.owner === owner);

/** Whether a stopped rule has left the version unreleased. Only a user can release it. */
export const isLeftWaiting = (named, { state }) => !named.rule && state === 'WAITING';

/** Whether pilot regions use the version before its release. */
export const isPilot = ({ approval }) => approval?.pilots.length > 0;

const MOVING = ['CREATING', 'WAITING'];

const isPaused = ({ paused }) => paused === true;

/** Whether a copy of the name runs, so that a page should load it more often. */
export const isMoving = ({ versions }) => versions.some(({ regions }) => regions.some((copy) => MOVING.includes(copy.state) && !isPaused(copy)));

/** The stored bytes of one copy, as disks for `Stored`. Only finished copies have them, and they hardly differ. */
export const storedCopy = ({ regions }) => regions.filter(({ storedBytes }) => storedBytes !== undefined).slice(0, 1);

/** The copy that added the least, as disks for `Added`. A new site or a bucket stores the version whole. */
export const leastAddedCopy = ({ regions }) => regions.filter(({ addedBytes }) => addedBytes !== undefined).sort((one, other) => one.addedBytes - other.addedBytes).slice(0, 1);

const MOST_NAMED = 4;

/** A few names, and how many more there are. */
export const someOf = (names) => (names.length > MOST_NAMED + 1 ? `${names.slice(0, MOST_NAMED).join(', ')} ${t('more', { n: names.length - MOST_NAMED })}` : names.join(', '));

const MINUTE = 60000;

/** The copy of an expired version has a reason if something keeps it, such as a linked disk. */
function expiryText({ deleteAt, regions }) {
  if (new Date(deleteAt) - Date.now() > MINUTE) return t('version.expires', { when: ago(deleteAt) });
  return t(regions.some(({ reason }) => reason) ? 'version.kept' : 'version.expired');
}

/** Where a version stands. A released version needs no word, unless it is the latest of several. */
export function VersionStatus({ named, version }) {
  const { state, latest, pinned, deleteAt, needsUser } = version;
  const shown = state === 'CANDIDATE' && !isMoving({ versions: [version] }) ? 'state.WAITING' : 'version.' + (isPilot(version) ? 'pilot' : isLeftWaiting(named, version) ? 'unreleased' : state);
  const isStuck = needsUser && state === 'CANDIDATE';
  return html`<span class="row">${latest && named.versionCount > 1 && html`<span class="badge" data-tone="accent">${t('version.latest')}</span>`}
    ${state !== 'RELEASED' && html`<${State} state=${isStuck ? 'FAILED' : state} text=${t(isStuck ? 'overview.attention' : shown)} />`}
    ${pinned && html`<span class="badge">${t('version.pinned')}</span>`}
    ${deleteAt && html`<span class="badge" data-tone="warn" title=${time(deleteAt)}>${expiryText(version)}</span>`}</span>`;
}

/** The state of a version in one region. Waiting has a colour only if a person can end it. */
export function CopyState({ copy }) {
  if (isPaused(copy)) return html`<${State} state="PAUSED" />`;
  const { progress, remedy } = copy;
  const state = copy.state === 'CREATING' && copy.reason ? 'WAITING' : copy.state;
  return html`<${State} state=${state === 'MISSING' && remedy ? 'HELD' : state}
    text=${state === 'CREATING' ? html`<span class="unseen">${t('state.CREATING')}</span> <span class="number">${progress} %</span>` : t('state.' + (state === 'MISSING' ? 'WAITING' : state))} />`;
}
