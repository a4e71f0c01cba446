// Which region has which version of each image.
import { html } from '../html.js';
import { api, overseen } from '../api.js';
import { t } from '../texts.js';
import { ImagesHeading, NoImages } from '../images/heading.js';
import { Restore } from '../overview/restore.js';
import { Alert, failureText, Loading } from '../parts/basics.js';
import { RegionChoice, Search } from '../parts/filters.js';
import { usePolled } from '../parts/polled.js';
import { about, Problems, useProblems } from '../parts/problems.js';
import { Pages, Table } from '../parts/table.js';
import { columnForUse } from '../use/dialog.js';
import { useActions, VersionMenu } from './actions.js';
import { factColumns, Label, regionColumns, regionsOf } from './columns.js';
import { isMoving, versionsAddress } from './facts.js';
import { hostsText } from './hosts.js';

const SIZE = 50;
const PROBLEM_PAUSE = 15000;
const VERSIONS = 2;
// How many of the newest versions are searched for the one that a chosen region has.
const SEARCHED = 20;
// With more columns for regions, the stored bytes would leave no room for the names.
const FEW_COLUMNS = 6;
const UNFINISHED = ['MISSING', 'WAITING', 'CREATING', 'CREATE_FAILED'];

/** Keeps the newest versions, the latest, and the one that the name means in the region. */
function shortened(named, region) {
  const there = named.versions.find(({ state, regions }) => state === 'RELEASED' && regions.some((copy) => copy.region === region && !UNFINISHED.includes(copy.state)));
  return { ...named, versions: named.versions.filter((version, i) => i < VERSIONS || version.latest || version.approval || version === there) };
}

export function Images({ view, session, mayChange, narrow }) {
  const { region = '', search = '', owner = 'self' } = view.query;
  const isOwn = owner === 'self';
  const offset = Number(view.query.offset) || 0;
  const asked = { ...(isOwn ? overseen(session) : { owner }), search, versions: region ? SEARCHED : VERSIONS, offset, limit: SIZE };
  const found = usePolled(() => api.get('/v1/names', asked), JSON.stringify(asked), ({ names }) => (names.some(isMoving) ? 1000 : 5000));
  const [act, acting] = useActions(session.accountId, found.again);
  const { value } = found;
  const problems = about(useProblems(PROBLEM_PAUSE).value, ({ image }) => image);
  const isMine = (named) => named.owner === session.accountId;
  // An administrator changes the images of other accounts on their pages, and cannot read them.
  const unlessOverseen = (column) => ({ ...column, cell: (line) => (!isOwn || isMine(line.named)) && column.cell(line) });
  const pageOf = (named, query) => versionsAddress(named.name, { [isOwn ? 'for' : 'account']: isMine(named) ? '' : named.owner, ...query });
  const regions = value && regionColumns(region ? [region] : regionsOf(value.names));
  const columns = value && [
    { id: 'name', label: t('images.name'), cell: ({ named, isFirst }) => isFirst && html`<${Name} named=${named} isOwn=${isMine(named)} href=${pageOf(named)} />` },
    { id: 'version', label: t('version'), isLabelled: true, cell: ({ named, version }) => html`<a class="cell number" href=${pageOf(named, { version: version.version })}>${version.version}</a> <${Label} version=${version} />` },
    ...factColumns().filter(({ id }) => !['stored', 'added'].includes(id) || regions.length <= FEW_COLUMNS),
    ...regions,
    unlessOverseen(columnForUse(session, region, act, t('use.short'))),
    ...(mayChange ? [unlessOverseen({ id: 'actions', label: t('actions'), cell: ({ named, version }) => html`<${VersionMenu} named=${named} version=${version} isOwn=${isOwn} act=${act}
      more=${[{ text: t(named.rule ? 'rule.change' : 'rule.set'), onPress: () => act('rule', named) }]} />` })] : []),
  ];
  return html`<${ImagesHeading} tab=${owner} region=${region} session=${session} />
    ${session.role === 'ADMINISTRATOR' && html`<${Restore} />`}
    ${acting}
    ${found.failure && html`<${Alert}>${failureText(found.failure)}<//>`}
    ${isOwn && html`<${Problems} problems=${problems} />`}
    <div class="filters"><${Search} label=${t('versions.search')} value=${search} onSearch=${(text) => narrow({ search: text, offset: '' })} />
      <${RegionChoice} view=${view} narrow=${narrow} /></div>
    ${!value && !found.failure && html`<${Loading} />`}
    ${value && value.names.length === 0 && html`<${NoImages} isOwn=${isOwn} isFiltered=${search} region=${region} session=${session} />`}
    ${value && value.names.length > 0 && html`<div class="versions"><${Table} caption=${t('nav.images')} columns=${columns} rows=${region ? value.names.map((named) => shortened(named, region)) : value.names} busy=${found.busy}
      rowKey=${(named) => (named.owner === session.accountId ? named.name : `${named.owner}/${named.name}`)}
      linesOf=${(named) => named.versions.map((version, i) => ({ key: version.version, named, version, isFirst: i === 0 }))} /></div>`}
    ${value && value.total > 0 && html`<${Pages} offset=${offset} size=${SIZE} total=${value.total} onOffset=${(next) => narrow({ offset: next || '' })} />`}`;
}

function Name({ named, isOwn, href }) {
  const name = isOwn ? named.name : `${named.owner}/${named.name}`;
  const facts = [named.rule && t('rule.is'), named.versionCount > named.versions.length && t('versions.count', { n: named.versionCount }), hostsText(named)].filter(Boolean);
  return html`<span class="titled"><a class="name whole" href=${href}>${name}</a> ${facts.length > 0 && html`<span class="small soft">${facts.join(' · ')}</span>`}</span>`;
}
