// Copies images, or one snapshot, to other regions. The server checks each choice before the copy starts.
import { html, useEffect, useMemo, useState } from '../html.js';
import { api } from '../api.js';
import { nameOf, tokens } from '../format.js';
import { t } from '../texts.js';
import { ownKeys } from '../keys/names.js';
import { Alert, failureText, Loading } from '../parts/basics.js';
import { Dialog } from '../parts/dialog.js';
import { useCheck } from './check.js';
import { Options } from './options.js';
import { requestsFor } from './request.js';
import { Targets } from './targets.js';

const NO_OPTIONS = { name: '', description: '', group: '', tags: [], days: '', transfer: '', base: {} };

/** @param sources images, or one snapshot. `isShared`: the image belongs to another account */
export function CopyDialog({ sources, onClose, onSubmitted }) {
  const [wish, setWish] = useState({ regions: [], keys: {}, ...NO_OPTIONS, name: sources[0].name });
  const [found, setFound] = useState(null);
  const [failure, setFailure] = useState(null);
  const [busy, setBusy] = useState(false);
  const tokenOf = useMemo(() => sources.map(tokens), []);
  useEffect(() => {
    Promise.all([api.get('/v1/regions'), api.get('/v1/keys'), api.get('/v1/resource-groups')]).then(([{ regions, maxTargets }, { keys }, { resourceGroups }]) => {
      const possible = sources[0].isShared ? regions.filter(({ region }) => region === sources[0].region) : regions;
      setFound({ regions: possible, maxTargets, keys: ownKeys(keys), groups: resourceGroups });
    }, setFailure);
  }, []);
  const requests = requestsFor(sources, wish);
  const check = useCheck(requests);
  const change = (changes) => setWish((before) => ({ ...before, ...changes }));
  const submit = async (event) => {
    event.preventDefault();
    if (busy || check.blocks) return;
    setBusy(true);
    setFailure(null);
    try {
      const ids = [];
      // Repeating a request repeats its token, so it starts no second copy.
      for (const [i, request] of requests.entries()) ids.push((await api.post('/v1/jobs', { requestToken: tokenOf[i](request), ...request })).jobId);
      onSubmitted(ids.length === 1 ? { text: 'copy.submitted', jobId: ids[0] } : { text: 'copy.submitted.many', n: ids.length, jobs: true });
    } catch (e) {
      setFailure(e);
      setBusy(false);
    }
  };
  const n = wish.regions.length;
  const title = sources.length > 1 ? t('copy.many', { n: sources.length }) : t(sources[0].imageId ? 'copy.of' : 'snapshots.copy.of', { name: nameOf(sources[0]) });
  return html`<${Dialog} title=${title} wide onClose=${onClose}>
    ${!found && html`<div>${failure ? html`<${Alert}>${failureText(failure)}<//>` : html`<${Loading} />`}</div>`}
    ${found && html`<form onSubmit=${submit}>
      <${Targets} sources=${sources} wish=${wish} found=${found} check=${check} onWish=${change} />
      <${Options} sources=${sources} wish=${wish} groups=${found.groups} onWish=${change} />
      ${(failure || check.failure) && html`<${Alert}>${failureText(failure || check.failure)}<//>`}
      <footer><p role="status" class="hint" id="copy-state">${n === 0 ? t('copy.choose') : check.text}</p>
        <button type="button" onClick=${onClose}>${t('dismiss')}</button>
        <button class="primary" disabled=${busy || n === 0} aria-disabled=${check.blocks} aria-describedby="copy-state">${n === 0 ? t('copy.image') : n === 1 ? t('copy.to', { region: wish.regions[0] }) : t('copy.to.many', { n })}</button></footer>
    </form>`}<//>`;
}
