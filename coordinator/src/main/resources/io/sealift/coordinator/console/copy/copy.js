// Copies images, or one snapshot, to other regions. The server checks each choice before the copy starts.
import { html, useEffect, useMemo, useState } from '../html.js';
import { api } from '../api.js';
import { nameOf, tokens } from '../format.js';
import { t } from '../texts.js';
import { ownKeys } from '../keys/names.js';
import { Alert, failureText, Loading } from '../parts/basics.js';
import { Asking, Dialog } from '../parts/dialog.js';
import { checkOf } from './check.js';
import { Options } from './options.js';
import { requestsFor } from './request.js';
import { Targets } from './targets.js';

const NO_OPTIONS = { name: '', description: '', group: '', tags: [], days: '', transfer: '', base: {} };

/** @param sources images, or one snapshot. `isShared`: the image belongs to another account */
export function CopyDialog({ sources, onClose, onSubmitted }) {
  const [wish, setWish] = useState({ regions: [], keys: {}, ...NO_OPTIONS });
  const [found, setFound] = useState(null);
  const [failure, setFailure] = useState(null);
  const tokenOf = useMemo(() => sources.map(tokens), []);
  useEffect(() => {
    Promise.all([api.get('/v1/regions'), api.get('/v1/keys'), api.get('/v1/resource-groups')]).then(([{ regions, maxTargets }, { keys }, { resourceGroups }]) => {
      const possible = sources[0].isShared ? regions.filter(({ region }) => region === sources[0].region) : regions;
      setFound({ regions: possible, maxTargets, keys: ownKeys(keys), groups: resourceGroups });
    }, setFailure);
  }, []);
  // Repeating a request repeats its token, so it starts no second copy.
  const requests = requestsFor(sources, wish).map((body, i) => ({ path: '/v1/jobs', body: { requestToken: tokenOf[i](body), ...body }, hasPlan: true }));
  const change = (changes) => setWish((before) => ({ ...before, ...changes }));
  const submitted = (...jobs) => onSubmitted(jobs.length === 1 ? { text: 'copy.submitted', jobId: jobs[0].jobId } : { text: 'copy.submitted.many', n: jobs.length, jobs: true });
  const n = wish.regions.length;
  const title = sources.length > 1 ? t('copy.many', { n: sources.length }) : t(sources[0].imageId ? 'copy.of' : 'snapshots.copy.of', { name: nameOf(sources[0]) });
  if (!found) return html`<${Dialog} title=${title} wide onClose=${onClose}><div>${failure ? html`<${Alert}>${failureText(failure)}<//>` : html`<${Loading} />`}</div><//>`;
  return html`<${Asking} title=${title} wide go=${n === 0 ? t('copy.image') : n === 1 ? t('copy.to', { region: wish.regions[0] }) : t('copy.to.many', { n })} ready=${requests.length > 0}
    request=${requests} blocks=${(run) => checkOf(run).blocks} status=${(run) => (n === 0 ? t('copy.choose') : checkOf(run).text)} onClose=${onClose} onDone=${submitted}>${(run) => html`
      <${Targets} sources=${sources} wish=${wish} found=${found} check=${checkOf(run)} onWish=${change} />
      <${Options} sources=${sources} wish=${wish} groups=${found.groups} onWish=${change} />`}<//>`;
}
