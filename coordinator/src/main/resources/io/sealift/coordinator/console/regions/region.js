// The page of one region.
import { html } from '../html.js';
import { address } from '../address.js';
import { api } from '../api.js';
import { rate, readable } from '../format.js';
import { t } from '../texts.js';
import { Alert, Empty, failureText, Heading, Loading, State, When } from '../parts/basics.js';
import { usePolled } from '../parts/polled.js';
import { Problems } from '../parts/problems.js';
import { Program, programColumn } from '../parts/program.js';
import { Table } from '../parts/table.js';
import { CopyState } from '../versions/facts.js';
import { RegionHosts } from '../versions/hosts.js';
import { Backup } from './backups.js';
import { Behind, Online } from './facts.js';
import { Links } from './links.js';
import { Logs } from './logs.js';
import { PAUSE, useRegions } from './regions.js';
import { Scrub } from './scrub.js';
import { Store } from './stores.js';
import { Usage } from './usage.js';

export function Region({ view, session }) {
  const found = useRegions(session);
  const agents = usePolled(() => api.get('/v1/agents'), 'agents', () => PAUSE).value?.agents || [];
  const back = html`<a class="back" href=${address('regions')}>← ${t('nav.regions')}</a>`;
  if (!found.value && !found.failure) return html`<${Heading} title=${view.id} back=${back} /><${Loading} />`;
  const all = found.value || [];
  const region = all.find((each) => each.region === view.id);
  if (!region) return html`<${Empty} page title=${found.value ? t('region.none', { region: view.id }) : failureText(found.failure)}><p>${back}</p><//>`;
  const own = agents.filter((agent) => agent.region === view.id);
  const mayChange = session.role === 'ADMINISTRATOR';
  return html`<${Heading} title=${view.id} back=${back} facts=${html`<${Online} ...${region} /><${Behind} ...${region} />${region.program && html`<span>${t('program')} <${Program} ...${region.program} /></span>`}`}>
      <div class="row controls"><a class="button" href=${address('jobs', '', { region: view.id })}>${t('nav.jobs')}</a>
        <a class="button" href=${address('images', '', { region: view.id })}>${t('nav.images')}</a></div><//>
    ${found.failure && html`<${Alert}>${failureText(found.failure)}<//>`}
    <${Problems} problems=${region.problems} />
    ${region.behind.length > 0 && html`<section class="section"><h2>${t('region.lacks')}</h2>
      <${Table} caption=${t('region.lacks')} columns=${BEHIND(view.id)} rows=${region.behind} rowKey=${({ named: { owner, name } }) => `${owner}/${name}`} /></section>`}
    <${RegionHosts} hosts=${region.hosts} />
    ${mayChange && html`<${Logs} key=${view.id} region=${view.id} />`}
    <${Links} region=${region} hubs=${all.map((each) => each.region).filter((each) => each !== view.id)} mayChange=${mayChange} onChanged=${found.again} />
    <${Store} region=${region} />
    ${mayChange && html`<${Backup} region=${view.id} />`}
    <${Scrub} region=${region} mayChange=${mayChange} onChanged=${found.again} />
    ${own.length > 0 && html`<section class="section"><h2>${t('regions.agents')}</h2>
      <${Table} caption=${t('regions.agents')} columns=${AGENTS()} rows=${own} rowKey=${(agent) => 'agent-' + agent.agentId} /></section>`}
    <${Usage} region=${view.id} mayChange=${mayChange} />`;
}

const BEHIND = (region) => [
  { id: 'name', label: t('image'), cell: ({ named }) => html`<a class="name whole" href=${named.href}>${named.title}</a>` },
  { id: 'count', label: t('versions'), cell: ({ count }) => t('region.behind', { n: count }) },
  { id: 'why', label: t('region.why'), isWide: true, cell: ({ named }) => {
    const copies = named.versions.flatMap(({ regions }) => regions).filter((copy) => copy.region === region && copy.state !== 'AVAILABLE');
    const copy = copies.find(({ imageId }) => imageId) || copies[0];
    return copy && html`<span class="row"><${CopyState} copy=${copy} /> <span class="soft">${readable(copy.reason)}</span></span>`;
  } },
];

const AGENTS = () => [
  { id: 'name', label: t('regions.agent'), cell: (agent) => html`<span class="name">${agent.agentId}</span>` },
  { id: 'status', label: t('images.state'), cell: (agent) => html`<${State} state=${agent.alive ? 'ALIVE' : 'SILENT'} text=${agent.alive ? t('agent.alive') : t('agent.lost')} />` },
  { id: 'address', label: t('agent.address'), isLabelled: true, cell: (agent) => agent.blockEndpoint },
  { id: 'slots', label: t('agent.slots'), align: 'end', isLabelled: true, cell: (agent) => t('agent.busy', { busy: agent.slots - agent.freeSlots, slots: agent.slots }) },
  { id: 'engine', label: t('agent.engine'), align: 'end', isLabelled: true, cell: (agent) => html`<span title=${agent.sealEngine}>${rate(agent.sealBytesPerSecond)}</span>` },
  programColumn(),
  { id: 'seen', label: t('agent.seen'), isLabelled: true, cell: (agent) => html`<${When} at=${agent.at} />` },
];
