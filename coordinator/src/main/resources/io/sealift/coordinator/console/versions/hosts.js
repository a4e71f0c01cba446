// The hosts that follow a name: which of them lack its latest version, and why.
import { html, useState } from '../html.js';
import { moment } from '../format.js';
import { t } from '../texts.js';
import { State, When } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { isTooOld, programColumn } from '../parts/program.js';
import { Table } from '../parts/table.js';

const isCurrent = ({ state }) => state === 'CURRENT';

export const isFine = (host) => isCurrent(host) && !host.error && !isTooOld(host);

const needsPerson = ({ state, error }) => state === 'SILENT' || state === 'WITHDRAWN' || Boolean(error);

/** "on 5 of 7 hosts", or nothing for a name without hosts. */
export const hostsText = ({ hosts }) => hosts && t('hosts.count', { n: hosts.filter(isCurrent).length, total: hosts.length });

const TONES = { CURRENT: 'AVAILABLE', WAITING: 'HELD', BEHIND: 'HELD', WITHDRAWN: 'FAILED', SILENT: 'SILENT' };

/** The error of a host that no longer reports may have ended long ago. */
const fails = ({ state, error }) => Boolean(error) && state !== 'SILENT' && state !== 'UNKNOWN';

export const HostState = (host) => html`<${State} state=${fails(host) ? 'FAILED' : TONES[host.state]} text=${t(fails(host) ? 'hosts.fails' : 'hosts.' + host.state, { when: moment(host.reportedAt) })} />`;

const worstFirst = (hosts) => [...hosts].sort((one, other) => needsPerson(other) - needsPerson(one) || isFine(one) - isFine(other));

/** A machine reports once for each image that it follows. Keeps its worst report. */
export const machinesOf = (hosts) => worstFirst(hosts).filter((one, i, all) => all.findIndex(({ region, host }) => region === one.region && host === one.host) === i);

/** "5 of 7 hosts up to date, 1 unknown", or nothing without hosts. */
export function hostsSummary(hosts) {
  const machines = machinesOf(hosts);
  const unknown = machines.filter(({ state }) => state === 'UNKNOWN').length;
  return machines.length > 0 && t('hosts.summary', { fine: machines.filter(isFine).length, n: machines.length }) + (unknown > 0 ? ', ' + t('hosts.unknown', { n: unknown }) : '');
}

const columnsWith = (second) => [
  { id: 'name', label: t('holds.host'), cell: ({ host, entry }) => html`<span class="titled"><span class="name whole">${host}</span> <span class="small soft whole">${entry}</span></span>` },
  second,
  { id: 'version', label: t('version'), isLabelled: true, cell: ({ state, version = t('hosts.none') }) => (state === 'UNKNOWN' ? html`<span class="soft">${t('hosts.was', { version })}</span>` : version) },
  { id: 'host-state', label: t('images.state'), isWide: true, cell: (host) => html`<${HostState} ...${host} /> ${fails(host) && html`<div class="small soft whole">${host.error}</div>`}` },
  programColumn(),
  { id: 'reported', label: t('hosts.reported'), isLabelled: true, cell: ({ reportedAt }) => html`<${When} at=${reportedAt} />` },
];

/** The hosts of one region, with a row for each image that they follow. */
export const RegionHosts = ({ hosts }) => html`<section class="section hosts"><h2>${t('hosts')}</h2>
  ${hosts.length === 0 ? html`<p class="soft">${t('hosts.nobody')}</p>` : html`<${Table} caption=${t('hosts')} rows=${worstFirst(hosts)} rowKey=${({ named, host, entry }) => [named.title, host, entry].join('/')}
    columns=${columnsWith({ id: 'image', label: t('image'), cell: ({ named }) => html`<a class="whole" href=${named.href}>${named.title}</a>` })} />`}</section>`;

/** @param name as the hosts' account writes it: "web", or "OWNER/web" */
export function Hosts({ named, name, mayChange, onChanged }) {
  const [showsAll, setShowsAll] = useState(false);
  const [leaving, setLeaving] = useState(null);
  const { hosts } = named;
  const others = worstFirst(hosts).filter((host) => !isFine(host));
  const rows = showsAll ? [...others, ...hosts.filter(isFine)] : others;
  const forget = () => ({ path: '/v1/names/hosts/remove', body: { image: name, region: leaving.region, host: leaving.host, entry: leaving.entry } });
  const forgotten = () => {
    setLeaving(null);
    onChanged();
  };
  const columns = [
    ...columnsWith({ id: 'region', label: t('region'), isLabelled: true, cell: ({ region }) => region }),
    mayChange && { id: 'hold', label: t('actions'), head: html`<span class="unseen">${t('actions')}</span>`, align: 'end',
      cell: (host) => html`<button type="button" class="link" aria-label=${t('hosts.forget.of', host)} onClick=${() => setLeaving(host)}>${t('hosts.forget')}</button>` },
  ].filter(Boolean);
  const piloting = hosts.filter((host) => isCurrent(host) && host.version > (named.latest || 0)).length;
  const hasLatest = ({ state, version }) => version === named.latest && state !== 'SILENT' && state !== 'UNKNOWN';
  const counts = { name: `${named.name}:${named.latest}`, n: hosts.filter(hasLatest).length, total: hosts.length };
  return html`<section class="section hosts"><h2>${t('hosts')}</h2>
    <p class="row"><span>${named.latest ? t('hosts.answer', counts) : t('versions.unreleased')}${piloting > 0 && ' ' + t('hosts.pilot', { n: piloting })}</span>
      ${others.length < hosts.length && html`<button type="button" class="link" aria-expanded=${showsAll} onClick=${() => setShowsAll(!showsAll)}>${t(showsAll ? 'hosts.fewer' : 'hosts.all')}</button>`}</p>
    ${rows.length > 0 && html`<${Table} caption=${t('hosts')} columns=${columns} rows=${rows} rowKey=${({ region, host, entry }) => [region, host, entry].join('/')} />`}
    ${leaving && html`<${Asking} title=${t('hosts.forget.of', leaving)} go=${t('hosts.forget')} ready onClose=${() => setLeaving(null)} request=${forget} onDone=${forgotten}><p>${t('hosts.forget.what')}</p><//>`}
  </section>`;
}
