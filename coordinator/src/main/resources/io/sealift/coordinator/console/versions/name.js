// The page of one name: its rule, and each version in each region.
import { html } from '../html.js';
import { mayImport } from '../accounts/scope.js';
import { address } from '../address.js';
import { api } from '../api.js';
import { duration, moment, readable, sentText } from '../format.js';
import { t } from '../texts.js';
import { Added, Key, Size, Stored } from '../images/facts.js';
import { DropShare, NameSharing } from '../images/sharing.js';
import { ImportButton } from '../import/button.js';
import { keyText } from '../keys/names.js';
import { Alert, Digest, Empty, failureText, Heading, Icon, Loading, SignedBy, SshKeys, State } from '../parts/basics.js';
import { Menu } from '../parts/menu.js';
import { usePolled } from '../parts/polled.js';
import { about, Problems, useProblems, withConsequences } from '../parts/problems.js';
import { Table } from '../parts/table.js';
import { Remedy } from '../remedies/remedy.js';
import { columnForUse } from '../use/dialog.js';
import { isUsable, useActions, VersionMenu } from './actions.js';
import { factColumns, Label, regionColumns, regionsOf } from './columns.js';
import { CopyState, isLeftWaiting, isMoving, isPilot, leastAddedCopy, referenceOf, someOf, storedCopy } from './facts.js';
import { Hosts } from './hosts.js';
import { costText } from './rule.js';

const VERSIONS = 10;
const PAUSE = 3000;

export function NamePage({ view, session, mayChange, narrow }) {
  const { for: actor = session.accountId, account = actor, all } = view.query;
  const isOwn = account === actor;
  // An administrator who acts for another account cannot read, import or share its images.
  const isOverseen = actor !== session.accountId;
  const title = account === session.accountId ? view.id : `${account}/${view.id}`;
  const problems = about(useProblems(PAUSE).value, ({ image }) => image === title)
    .map((problem) => ({ ...problem, consequences: problem.consequences?.filter(({ image }) => image === title) }));
  const asked = { name: view.id, owner: isOwn ? 'self' : 'others', versions: all ? '' : VERSIONS };
  const found = usePolled(() => api.get('/v1/names', asked), JSON.stringify(asked), ({ names }) => (names.some(isMoving) ? 1000 : PAUSE));
  const [act, acting] = useActions(actor, found.again);
  const named = found.value && found.value.names.find(({ owner }) => owner === account);
  const back = html`<a class="back" href=${address('images', '', { owner: isOwn ? '' : 'others' })}>← ${t('nav.images')}</a>`;
  if (!found.value && !found.failure) return html`<${Heading} title=${view.id} back=${back} /><${Loading} />`;
  if (!named) return html`${acting}<${Empty} page title=${found.value ? t('image.none') : failureText(found.failure)}><p>${back}</p><//>`;
  const isOwner = mayChange && isOwn;
  const latest = named.versions.find((version) => version.latest);
  const pinned = named.versions.find((version) => version.pinned);
  const opened = Number(view.query.version ?? (named.versions.find(({ state }) => state === 'CANDIDATE') || named.versions[0]).version);
  return html`<${Heading} title=${title} back=${back}
      facts=${html`<span>${latest ? t('versions.latest', { name: referenceOf(named, latest) }) : t('versions.unreleased')}</span>`}>
      <div class="row controls">
        ${isOwner && html`<${Menu} label=${t('actions.of', { name: named.name })} items=${[
          named.rule && { text: t('version.stop'), danger: true, onPress: () => act('stop', named) },
          { text: t('version.deleteAll'), danger: true, why: pinned && t('version.deleteAll.pinned', { name: referenceOf(named, pinned) }), onPress: () => act('deleteAll', named) },
        ]} />`}
        ${isOwner && latest && named.versionCount > 1 && !named.versions.some(isPilot) && html`<button type="button" onClick=${() => act('rollback', named, latest)}>${t('version.rollback')}</button>`}
        ${!isOwn && !session.scope && html`<${DropShare} name=${`${account}/${named.name}`} />`}
        ${mayChange && latest && isUsable(latest) && html`<button type="button" onClick=${() => act('copy', named, latest)}>${t('copy.image')}</button>`}
        ${isOwn && !isOverseen && mayImport(session) && html`<${ImportButton} name=${named.name} needsSignature=${Boolean(named.rule?.trust)} region=${view.query.region} />`}</div><//>
    ${acting}
    ${found.failure && html`<${Alert}>${failureText(found.failure)}<//>`}
    <${Next} named=${named} problems=${problems} act=${isOwner && act} />
    ${named.hosts && html`<${Hosts} named=${named} name=${isOwn ? named.name : `${account}/${named.name}`} mayChange=${mayChange} onChanged=${found.again} />`}
    ${isOwn && session.scope?.allow !== 'PULL' && html`<${Rule} named=${named} act=${isOwner && act} />`}
    <section class="section versions"><h2>${t('versions')}</h2>
      <${Table} caption=${t('versions')} rows=${named.versions.map((version) => ({ named, version }))} rowKey=${({ version }) => referenceOf(named, version)}
        columns=${columnsFor({ named, opened, isOwn, use: !isOverseen && columnForUse(session, view.query.region, act), act: mayChange && act, onOpen: (version) => narrow({ version }) })}
        below=${({ version }) => version.version === opened && html`<${Content} version=${version} /><${Copies} named=${named} version=${version} />`} />
      ${named.versionCount > named.versions.length && html`<p><button type="button" class="link" onClick=${() => narrow({ all: 'yes' })}>${t('versions.all', { n: named.versionCount })}</button></p>`}</section>
    ${isOwn && !isOverseen && !session.scope && html`<${NameSharing} named=${named} mayChange=${mayChange} onChanged=${found.again} />`}`;
}

const columnsFor = ({ named, opened, isOwn, use, act, onOpen }) => [
  { id: 'version', label: t('version'), cell: ({ version }) => html`<button type="button" class="link opener" aria-label=${t('version.show', { name: referenceOf(named, version) })} aria-expanded=${version.version === opened}
    onClick=${() => onOpen(version.version === opened ? 0 : version.version)}><${Icon} name="down" />${version.version}</button> <${Label} version=${version} />` },
  ...factColumns(),
  ...regionColumns(regionsOf([named])),
  ...(use ? [use] : []),
  ...(act ? [{ id: 'actions', label: t('actions'), cell: ({ version }) => html`<${VersionMenu} named=${named} version=${version} isOwn=${isOwn} act=${act} />` }] : []),
];

/** What the next release waits for. The coordinator's problems say whether it is blocked. */
function Next({ named, problems, act }) {
  if (named.rule?.held) return html`<${Alert} kind="warn">${t('rule.held')}<//>`;
  const newer = named.versions.filter(({ version }) => version > (named.latest || 0));
  const remedies = problems.flatMap(withConsequences).map(({ remedy }) => remedy).filter((remedy) => remedy?.command === 'image release');
  const waitsForUser = (version) => (version.approval || isLeftWaiting(named, version)) && !remedies.some((remedy) => remedy.arguments.includes(referenceOf(named, version)));
  const ready = newer.find((version) => (named.rule?.manual ? version.state === 'READY' : waitsForUser(version)));
  const candidate = newer.find(({ state, waitsFor }) => state === 'CANDIDATE' && waitsFor.length > 0);
  const isOffered = remedies.some((remedy) => remedy.arguments.includes('--force'));
  const places = candidate && { name: referenceOf(named, candidate), regions: someOf(candidate.waitsFor) };
  return html`<${Problems} problems=${problems} />
    ${candidate && !isOffered && html`<div class="section row"><span role="status"><${State} state="CANDIDATE" text=${t('version.next')} /> ${t('version.waits', places)}</span>
      ${act && html`<${Remedy} command="image release" arguments=${[places.name, '--force']} />`}</div>`}
    ${ready && html`<${Approval} named=${named} version=${ready} act=${act} />`}`;
}

function Approval({ named, version, act }) {
  const { since, pilots = [], releaseAt, obstacles = [] } = version.approval ?? {};
  const reasons = obstacles.filter(({ failed }) => failed || releaseAt).map(({ reason }) => reason);
  const sentences = [t(isPilot(version) ? 'version.pilots' : named.rule ? 'version.ready' : 'version.left', { name: referenceOf(named, version), regions: someOf(pilots) }),
    since && t('version.since', { when: moment(since) }), releaseAt && t('version.releaseAt', { when: moment(releaseAt) }),
    reasons.length > 0 && t('version.obstacles', { reasons: someOf(reasons) })];
  return html`<${Alert} kind="info"><span class="row">${sentences.filter(Boolean).join(' ')}
    ${act && html`<button type="button" onClick=${() => act('release', named, version)}>${t('version.release')}</button>`}
    ${act && isPilot(version) && html`<button type="button" onClick=${() => act('rollback', named, version)}>${t('version.rollback')}</button>`}</span><//>`;
}

function Rule({ named, act }) {
  const { rule } = named;
  return html`<section class="card rule"><div class="row"><h2>${t('rule')}</h2><span class="space"></span>
      ${act && html`<button type="button" onClick=${() => act('rule', named)}>${t(rule ? 'rule.change' : 'rule.set')}</button>`}</div>
    ${rule ? html`<${RuleFacts} ...${rule} />` : html`<p class="soft">${t('rule.none')}</p>`}</section>`;
}

function RuleFacts({ allRegions, excluded, regions, keep, keepIn = {}, graceSeconds, maxWaitSeconds, manual, pilots = [], releaseAfterSeconds, transfer, trust, versionCost }) {
  const notes = ({ region, keyName, optional, leftOut }) => [keyName !== 'default' && `${t('key')}: ${keyText(keyName)}`, optional && t('rule.optional'),
    pilots.includes(region) && t('rule.pilot'), region in keepIn && t('rule.keeps', { n: keepIn[region] }), leftOut && t('rule.absent')].filter(Boolean).join(', ');
  const listed = regions.filter((each) => !allRegions || notes(each));
  return html`<dl class="facts">
    <div class="broad"><dt>${t('nav.regions')}</dt><dd><ul class="tags">${allRegions && html`<li>${excluded ? t('rule.except', { regions: excluded.join(', ') }) : t('region.all')}</li>`}
      ${listed.map((each) => html`<li key=${each.region}>${each.region} ${notes(each) && html`<span class="soft">(${notes(each)})</span>`}</li>`)}</ul></dd></div>
    <div><dt>${t('rule.keep')}</dt><dd>${keep ?? t('rule.keep.all')}</dd></div>
    ${(keep || Object.keys(keepIn).length > 0) && html`<div><dt>${t('rule.others')}</dt><dd>${graceSeconds > 0 ? t('rule.others.after', { time: duration(graceSeconds) }) : t('rule.others.now')}</dd></div>`}
    ${transfer && html`<div><dt>${t('copy.transfer')}</dt><dd>${t('transfer.' + transfer)}</dd></div>`}
    <div><dt>${t('rule.release')}</dt><dd>${releaseAfterSeconds === undefined ? t(manual ? 'rule.manual' : 'rule.automatic') : t('rule.tested', { time: releaseAfterSeconds > 0 ? duration(releaseAfterSeconds) : '0 s' })}
      <div class="small soft">${maxWaitSeconds === undefined ? t('rule.waits.forever') : t('rule.waits', { time: maxWaitSeconds > 0 ? duration(maxWaitSeconds) : 0 })}</div></dd></div>
    ${versionCost && html`<div class="whole-row"><dt>${t('rule.growth')}</dt><dd>${costText(versionCost)}</dd></div>`}
    ${trust && html`<div class="whole-row"><dt>${t('rule.trust')}</dt><dd><${SshKeys} keys=${trust} /></dd></div>`}</dl>`;
}

/** The facts of a version that are equal in all regions. */
const Content = ({ version }) => html`<dl class="facts content">
  <div><dt>${t('images.size')}</dt><dd><${Size} disks=${[version]} /></dd></div>
  <div><dt>${t('version.stored')}</dt><dd><${Stored} disks=${storedCopy(version)} /></dd></div>
  <div><dt>${t('image.added')}</dt><dd><${Added} disks=${leastAddedCopy(version)} /></dd></div>
  ${version.digest && html`<div><dt>${t('digest')}</dt><dd><${Digest} digest=${version.digest} whole /></dd></div>`}
  <${SignedBy} signatures=${version.signatures} /></dl>`;

/** One version in each of its regions: its key, how much was sent, and what it waits for. */
function Copies({ named, version }) {
  const isOptional = (region) => named.rule?.regions.some((each) => each.region === region && each.optional);
  // Among many regions, the unfinished ones must not be hard to find.
  const copies = [...version.regions].sort((one, other) => (one.state === 'AVAILABLE') - (other.state === 'AVAILABLE'));
  return html`<ul class="plain by-region">${copies.map((copy) => html`<li key=${copy.region} data-copy=${copy.region}>
    <span>${copy.imageId ? html`<a href=${address('images', copy.imageId)}>${copy.region}</a>` : copy.region} ${isOptional(copy.region) && html`<span class="small">${t('rule.optional')}</span>`}</span>
    <span><${CopyState} copy=${copy} /></span>
    <span class="soft">${copy.imageId && html`<${Key} ...${copy} isLabelled />`}</span>
    <div>${copy.bytesTransferred !== undefined && sentText(copy.bytesTransferred, copy.bytesTotal)}
      ${readable(copy.reason)}${copy.remedy && html`<${Remedy} ...${copy.remedy} />`}
      ${copy.jobId && copy.bytesTotal === undefined && html`<a href=${address('jobs', copy.jobId)}>${t('job.show')}</a>`}</div></li>`)}</ul>`;
}
