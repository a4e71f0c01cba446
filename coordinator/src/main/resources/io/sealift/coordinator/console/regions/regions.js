// Regions and their agents.
import { html } from '../html.js';
import { address } from '../address.js';
import { api } from '../api.js';
import { bytes, rate } from '../format.js';
import { t } from '../texts.js';
import { rateText } from '../jobs/summary.js';
import { Alert, Bar, Empty, failureText, Heading, Loading, State, When } from '../parts/basics.js';
import { RegionChoice } from '../parts/filters.js';
import { usePolled } from '../parts/polled.js';
import { Problems, useProblems } from '../parts/problems.js';
import { Table } from '../parts/table.js';
import { AddRegion } from './add.js';
import { Links } from './links.js';
import { Scrubs } from './scrub.js';
import { isUnlimited, Stores } from './stores.js';
import { Usage } from './usage.js';

const PAUSE = 3000;

async function load() {
  const [{ regions }, { agents }, { links }] = await Promise.all([api.get('/v1/regions'), api.get('/v1/agents'), api.get('/v1/links')]);
  return { regions: regions.sort((one, other) => (one.region < other.region ? -1 : 1)), agents, links };
}

export function Regions({ view, narrow, session }) {
  const found = usePolled(load, 'regions', () => PAUSE);
  const problems = useProblems(PAUSE).value || [];
  const chosen = view.query.region || '';
  const isShown = ({ region }) => !chosen || region === chosen;
  const shown = found.value && found.value.regions.filter(isShown);
  const agents = found.value && found.value.agents.filter(isShown);
  return html`<${Heading} title=${t('nav.regions')}>${session.role === 'ADMINISTRATOR' && found.value && html`<${AddRegion} regions=${found.value.regions} onChanged=${found.again} />`}<//>
    ${found.failure && html`<${Alert}>${failureText(found.failure)}<//>`}
    <div class="filters"><${RegionChoice} view=${view} narrow=${narrow} /></div>
    ${!found.value && !found.failure && html`<${Loading} />`}
    ${shown && shown.length === 0 && html`<${Empty} title=${t('regions.none', { region: chosen || t('region.all') })}><p>${t('regions.none.next')}</p><//>`}
    ${shown && shown.length > 0 && html`<div class="section"><${RegionTable} regions=${shown} problems=${problems} /></div>`}
    <${Problems} problems=${problems.filter(isShown)} />
    ${shown && html`<${Stores} regions=${shown} />`}
    ${shown && shown.length > 0 && html`<${Links} regions=${shown} all=${found.value.regions} links=${found.value.links} mayChange=${session.role === 'ADMINISTRATOR'} onChanged=${found.again} />`}
    ${shown && shown.length > 0 && html`<${Usage} regions=${shown.map(({ region }) => region)} mayChange=${session.role === 'ADMINISTRATOR'} />`}
    ${agents && agents.length > 0 && html`<section class="section"><h2>${t('regions.agents')}</h2>
      <${Table} caption=${t('regions.agents')} columns=${AGENTS()} rows=${agents} rowKey=${(agent) => agent.agentId} /></section>`}
    ${shown && shown.length > 0 && html`<${Scrubs} regions=${shown} mayChange=${session.role === 'ADMINISTRATOR'} onChanged=${found.again} />`}`;
}

/** Regions, one line each. */
export const RegionTable = ({ regions, problems, isShort }) => html`<${Table} caption=${t('nav.regions')} columns=${isShort ? REGIONS(problems) : [...REGIONS(problems), BACKUP()]} rows=${regions} rowKey=${({ region }) => region} />`;

const REGIONS = (problems) => [
  { id: 'name', label: t('region'), cell: ({ region }) => html`<a class="name" href=${address('regions', '', { region })}>${region}</a>` },
  { id: 'status', label: t('regions.agents'), cell: ({ agents }) => html`<${State} state=${agents > 0 ? 'ALIVE' : 'SILENT'} text=${t('regions.alive', { n: agents })} />` },
  { id: 'store', label: t('regions.store'), isWide: true, cell: (region) => region.storeTotalBytes > 0 && html`<${Store} of=${region} problems=${problems} />` },
  { id: 'running', label: t('regions.running'), align: 'end', isLabelled: true, cell: ({ running }) => running },
  { id: 'waiting', label: t('regions.waiting'), align: 'end', isLabelled: true, cell: ({ waiting }) => waiting },
  { id: 'rate', label: t('regions.rate'), align: 'end', cell: ({ bytesPerSecond }) => rateText(bytesPerSecond) },
];

const BACKUP = () => ({ id: 'backup', label: t('backup'), isLabelled: true, cell: ({ keyRingBackup }) => keyRingBackup && html`<${Backup} ...${keyRingBackup} />` });

function Backup({ lastAt, unsavedKeys }) {
  if (!lastAt) return html`<span class="bad">${t('backup.never')}</span>`;
  return html`<${When} at=${lastAt} /> ${unsavedKeys > 0 && html`<span class="bad">${t('backup.unsaved', { n: unsavedKeys })}</span>`}`;
}

function Store({ of: region, problems }) {
  const { storeFreeBytes: free, storeTotalBytes: total } = region;
  if (isUnlimited(region)) return t('stores.unlimited');
  const isFull = problems.some(({ code, subject }) => code === 'STORE_NEARLY_FULL' && subject === region.region);
  return html`<span class="progress"><${Bar} max=${total} value=${total - free} tone=${isFull ? 'bad' : 'still'} label=${t('regions.store')} />
  <span class=${isFull ? 'number bad' : 'number'}>${t('regions.used', { used: bytes(total - free), total: bytes(total) })}</span></span>`;
}

const AGENTS = () => [
  { id: 'name', label: t('regions.agent'), cell: (agent) => html`<span class="name">${agent.agentId}</span>` },
  { id: 'region', label: t('region'), cell: (agent) => agent.region },
  { id: 'status', label: t('images.state'), cell: (agent) => html`<${State} state=${agent.alive ? 'ALIVE' : 'SILENT'} text=${agent.alive ? t('agent.alive') : t('agent.lost')} />` },
  { id: 'slots', label: t('agent.slots'), align: 'end', isLabelled: true, cell: (agent) => t('agent.busy', { busy: agent.slots - agent.freeSlots, slots: agent.slots }) },
  { id: 'engine', label: t('agent.engine'), align: 'end', isLabelled: true, cell: (agent) => html`<span title=${agent.sealEngine}>${rate(agent.sealBytesPerSecond)}</span>` },
  { id: 'version', label: t('agent.version'), isLabelled: true, cell: (agent) => agent.softwareVersion },
  { id: 'seen', label: t('agent.seen'), isLabelled: true, cell: (agent) => html`<${When} at=${agent.at} />` },
];
