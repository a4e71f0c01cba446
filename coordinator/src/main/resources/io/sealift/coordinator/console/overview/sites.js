// The regions on the first page: what each one has, and whether its hosts have it too.
import { html } from '../html.js';
import { address } from '../address.js';
import { t } from '../texts.js';
import { Icon, State } from '../parts/basics.js';
import { toneOfAll } from '../parts/problems.js';
import { Online, ProblemMark, Space } from '../regions/facts.js';
import { urgency } from '../regions/regions.js';
import { CopyState, someOf } from '../versions/facts.js';
import { HostState, hostsSummary, machinesOf } from '../versions/hosts.js';

// In a larger cluster, the regions that are all right share one card, so that the others stand out.
const MOST_CARDS = 8;
const MOST_LINES = 3;

export function Sites({ regions }) {
  const calm = regions.length > MOST_CARDS ? regions.filter((region) => urgency(region) === 0) : [];
  const others = regions.filter((region) => !calm.includes(region));
  return html`<section class="section"><h2>${t('nav.regions')}</h2>
    <div class="tiles">${others.map((region) => html`<${Site} key=${region.region} ...${region} />`)}
      ${calm.length > 0 && html`<${Calm} regions=${calm} />`}</div></section>`;
}

const referenceOf = ({ title, version }) => (version ? `${title}:${version}` : title);

/** A long name is cut off before its version. */
const ImageLink = (image) => html`<a class="cut-first" href=${image.href}><span class="cut" title=${referenceOf(image)}>${image.title}</span><span>${image.version && `:${image.version}`}</span></a>`;

function ImageState({ copy, next, isReleased, isPilot }) {
  if (copy && copy.state !== 'AVAILABLE') return html`<${CopyState} copy=${copy} />`;
  if (!next) return html`<${State} state="AVAILABLE" text=${!isReleased && t(isPilot ? 'overview.pilot' : 'overview.unreleased')} />`;
  return html`<span class="row"><span class="soft">${t('overview.next', next)}</span> <${CopyState} copy=${next.copy} /></span>`;
}

const Lines = ({ title, all, line }) => all.length > 0 && html`<div><div class="hint">${title}</div>
  <ul class="plain">${all.slice(0, MOST_LINES).map((each) => html`<li>${line(each)}</li>`)}</ul>
  ${all.length > MOST_LINES && html`<div class="hint">${t('more', { n: all.length - MOST_LINES })}</div>`}</div>`;

function Site(site) {
  const { region, images, hosts, problems, storeTotalBytes } = site;
  return html`<div class="tile" data-id=${region} data-tone=${toneOfAll(problems)}>
    <div class="row"><h3><a href=${address('regions', region)}>${region}</a></h3> <${ProblemMark} ...${site} /><span class="space"></span><${Online} ...${site} /></div>
    <${Lines} title=${t('versions')} all=${images} line=${(image) => html`<${ImageLink} ...${image} /> <${ImageState} ...${image} />`} />
    <${Lines} title=${t('hosts')} all=${machinesOf(hosts)} line=${(host) => html`<span class="cut" title=${host.host}>${host.host}</span> <${HostState} ...${host} />`} />
    ${storeTotalBytes > 0 && html`<div class="tile-foot"><${Space} ...${site} /></div>`}</div>`;
}

function Calm({ regions }) {
  const [first, ...others] = regions.map(({ images }) => images.map(referenceOf));
  const everywhere = first.filter((version) => others.every((versions) => versions.includes(version)));
  const facts = [everywhere.length > 0 && t('overview.everywhere', { versions: someOf(everywhere) }), hostsSummary(regions.flatMap(({ hosts }) => hosts))];
  return html`<div class="tile calm">
    <div class="row"><h3><span class="good"><${Icon} name="check" /></span> ${t('overview.calm', { n: regions.length })}</h3><span class="space"></span><span class="soft">${facts.filter(Boolean).join(' · ')}</span></div>
    <ul class="plain">${regions.map(({ region }) => html`<li key=${region}><a class="cut" title=${region} href=${address('regions', region)}>${region}</a></li>`)}</ul></div>`;
}
