// The list of regions: one row tells whether a site is all right.
import { html } from '../html.js';
import { address } from '../address.js';
import { api, overseen } from '../api.js';
import { bytes } from '../format.js';
import { t } from '../texts.js';
import { Alert, Empty, failureText, Heading, Loading } from '../parts/basics.js';
import { usePolled } from '../parts/polled.js';
import { about, needsPerson, Problems, useProblems } from '../parts/problems.js';
import { programColumn } from '../parts/program.js';
import { Table } from '../parts/table.js';
import { versionsAddress } from '../versions/facts.js';
import { isFine } from '../versions/hosts.js';
import { AddRegion } from './add.js';
import { Backup } from './backups.js';
import { Behind, Online, ProblemMark, Space } from './facts.js';
import { LinkSummary } from './links.js';

export const PAUSE = 3000;

/** The list of all names can be long, so it is loaded less often than the regions. */
const RULES_PAUSE = 10000;

async function loadRegions() {
  const [{ regions, program }, { links }] = await Promise.all([api.get('/v1/regions'), api.get('/v1/links')]);
  return regions.map((each) => ({ ...each, officeProgram: program, links: links.filter(({ target }) => target === each.region) }));
}

/** How far the region is behind with each name that a rule sends there. */
const lags = (names, region) => names.flatMap((named) => (named.rule?.regions || [])
  .filter((each) => each.region === region).map(({ versionsBehind }) => ({ named, count: versionsBehind })));

const UNFINISHED = ['MISSING', 'WAITING', 'CREATING', 'CREATE_FAILED'];
const PASSED = ['WITHDRAWN', 'SKIPPED', 'FAILED'];

const isSettled = ({ copy, next }) => !next && copy.state === 'AVAILABLE';

/** For each name, the newest `version` and `copy` that the region has, and the `next` one that it still lacks. */
const imagesIn = (names, region) => names.flatMap(({ title, href, rule, versions }) => {
  const here = versions.filter(({ state }) => !PASSED.includes(state))
    .flatMap(({ version, state, regions, approval }) => regions.filter((copy) => copy.region === region)
      .map((copy) => ({ version, copy, isReleased: state === 'RELEASED', isPilot: Boolean(approval?.pilots.includes(region)) })));
  const newest = here.find(({ copy }) => !UNFINISHED.includes(copy.state));
  return here.length === 0 ? [] : [{ title, href, isRuled: Boolean(rule), ...newest, next: here[0] !== newest && here[0] }];
}).sort((one, other) => isSettled(one) - isSettled(other) || other.isRuled - one.isRuled);

/** Higher for a region that needs a look more urgently, and 0 if it is all right. */
export const urgency = ({ agents, versionsBehind, images, hosts, problems }) =>
  [true, !hosts.every(isFine) || !images.every(isSettled), versionsBehind > 0, problems.length > 0, problems.some(needsPerson), agents === 0].lastIndexOf(true);

/**
 * Polls the regions and all `problems`, with the same four requests for any number of regions. The most urgent region is
 * first. Each has its incoming `links`, `images`, `hosts` and `problems`, and the names that it is `behind` with.
 */
export function useRegions(session) {
  const found = usePolled(loadRegions, 'regions', () => PAUSE);
  const rules = usePolled(() => api.get('/v1/names', { ...overseen(session), versions: 2 }), 'rules', () => RULES_PAUSE);
  const problems = useProblems(PAUSE);
  const names = rules.value?.names.map((named) => {
    const account = named.owner === session.accountId ? '' : named.owner;
    return { ...named, title: account ? `${account}/${named.name}` : named.name, href: versionsAddress(named.name, { for: account }) };
  });
  const completed = (each) => {
    const isHere = ({ region }) => region === each.region;
    const ruled = lags(names, each.region);
    const behind = ruled.filter(({ count }) => count > 0);
    return { ...each, hasRule: ruled.length > 0, behind, versionsBehind: behind.reduce((sum, { count }) => sum + count, 0),
      images: imagesIn(names, each.region),
      hosts: names.flatMap((named) => (named.hosts || []).filter(isHere).map((host) => ({ ...host, named }))),
      problems: about(problems.value, isHere) };
  };
  const value = names && problems.value && found.value?.map(completed)
    .sort((one, other) => urgency(other) - urgency(one) || one.region.localeCompare(other.region, 'en', { numeric: true }));
  return { value, problems: problems.value || [], failure: found.failure || rules.failure || problems.failure, again: found.again };
}

export function Regions({ session }) {
  const found = useRegions(session);
  const { value: regions, problems } = found;
  return html`<${Heading} title=${t('nav.regions')} facts=${regions?.length > 0 && `${totalsText(regions)} · ${t('program.office', regions[0].officeProgram)}`}>
      ${session.role === 'ADMINISTRATOR' && regions && html`<${AddRegion} regions=${regions} onChanged=${found.again} />`}<//>
    ${found.failure && html`<${Alert}>${failureText(found.failure)}<//>`}
    ${!regions && !found.failure && html`<${Loading} />`}
    ${regions?.length === 0 && html`<${Empty} title=${t('regions.none')} />`}
    ${regions?.length > 0 && html`<div class="section sites"><${Table} caption=${t('nav.regions')} columns=${COLUMNS()} rows=${regions} rowKey=${({ region }) => region} /></div>`}
    <${Problems} problems=${problems} />
    ${session.role === 'ADMINISTRATOR' && regions && html`<${Backup} />`}`;
}

export function totalsText(regions) {
  const behind = regions.filter(({ versionsBehind }) => versionsBehind > 0).length;
  const online = t('regions.online', { online: regions.filter(({ agents }) => agents > 0).length, n: regions.length });
  return behind > 0 ? `${online}, ${t('regions.behind', { n: behind })}` : online;
}

const Name = (site) => html`<span class="titled"><a class="name" href=${address('regions', site.region)}>${site.region}</a> <${ProblemMark} ...${site} /></span>`;

const COLUMNS = () => [
  { id: 'name', label: t('region'), cell: (region) => html`<${Name} ...${region} />` },
  { id: 'status', label: t('images.state'), cell: (region) => html`<${Online} ...${region} />` },
  { id: 'behind', label: t('versions'), cell: (region) => html`<${Behind} ...${region} />` },
  { id: 'used', label: t('regions.images'), align: 'end', isRare: true, only: 'table', cell: ({ storeUsedBytes }) => storeUsedBytes !== undefined && bytes(storeUsedBytes) },
  { id: 'space', label: t('regions.space'), cell: (region) => region.storeTotalBytes > 0 && html`<${Space} ...${region} />` },
  { id: 'link', label: t('regions.link'), cell: (region) => region.agents > 0 && html`<${LinkSummary} ...${region} />` },
  programColumn(),
];
