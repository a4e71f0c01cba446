// Sharing of a name, a version or a single image with other accounts.
import { html, useState } from '../html.js';
import { address, go } from '../address.js';
import { t } from '../texts.js';
import { SERVICE_KEY } from '../keys/names.js';
import { Alert, failureText } from '../parts/basics.js';
import { Asking, perform } from '../parts/dialog.js';
import { loadName, referenceOf } from '../versions/facts.js';
import { isMade } from './facts.js';

/** Why an image cannot be shared now. Empty if it can. */
function reason(image) {
  if (image.status !== 'AVAILABLE' && !isMade(image)) return t('sharing.why.state');
  if (image.keyId === SERVICE_KEY) return t('sharing.why.key');
  return '';
}

export const ImageSharing = ({ image, ...rest }) => html`<${Sharing} ...${rest} why=${reason(image)} load=${() => loadName(image)} hint=${t('sharing.hint')}
  choices=${[{ image: image.imageId }]} shares=${image.sharedWith.map((account) => ({ account, image: image.imageId }))} />`;

function subjectOf(named, { version, imageId, region }) {
  if (!version) return { image: named.name, text: t('sharing.all') };
  const name = referenceOf(named, { version });
  return imageId ? { image: imageId, text: `${name} (${region})` } : { image: name, text: name };
}

const sharesOf = (named) => named.shares.map((share) => ({ account: share.account, ...subjectOf(named, share) }));

const factsOf = (named) => Object.fromEntries(sharesOf(named).map(({ account }, i, all) => [account, all.filter((each) => each.account === account).map(({ text }) => text).join(', ')]));

export const NameSharing = ({ named, ...rest }) => html`<${Sharing} ...${rest} named=${named} load=${() => loadName(named)} hint=${t('sharing.hint.name')}
  choices=${[{}, ...named.versions].map((version) => subjectOf(named, version))} shares=${sharesOf(named)} />`;

/**
 * @param named the name as the page shows it, if it does. `load` returns the present one
 * @param choices what can be shared: its `image` for the API, and its `text`. Each share also has an `account`
 */
function Sharing({ named, load, shares, choices, why = '', hint, mayChange, onChanged }) {
  const [failure, setFailure] = useState(null);
  const change = async (body, question) => {
    setFailure(null);
    try {
      await perform({ ...question, request: { path: '/v1/shares', body }, edited: { seen: named ?? await load(), load, revision: ({ sharesRevision }) => sharesRevision, facts: factsOf } });
    } catch (e) {
      setFailure(e);
    }
  };
  const submit = (event) => {
    event.preventDefault();
    const form = event.target;
    const { account, image = choices[0].image } = Object.fromEntries(new FormData(form));
    change({ image, addAccounts: [account.trim()] }, { title: t('sharing.add.of', { account: account.trim() }), go: t('sharing.add'), onDone: () => {
      form.elements.account.value = '';
      onChanged();
    } });
  };
  const end = (share) => change({ image: share.image, removeAccounts: [share.account] },
    { always: true, title: t('sharing.end.of', share), go: t('sharing.end'), danger: t('sharing.end.what'), onDone: onChanged });
  return html`<section class="card sharing"><h2>${t('sharing')}</h2>
    <div aria-live="polite">${shares.length === 0 ? html`<p class="soft">${t('sharing.none')}</p>` : html`<ul class="plain">${shares.map((share) => html`<li key=${share.account + '/' + share.image} class="row">
      <span>${share.account}</span>${share.text && html`<span class="soft">${share.text}</span>`}
      ${mayChange && html`<button type="button" class="link danger" aria-label=${t('sharing.end.of', share)} onClick=${() => end(share)}>${t('sharing.end')}</button>`}</li>`)}</ul>`}</div>
    ${failure && html`<${Alert}>${failureText(failure)}<//>`}
    ${mayChange && html`<form class="row" onSubmit=${submit}>
      <input id="share-account" name="account" aria-label=${t('sharing.account')} placeholder=${t('sharing.account')} required disabled=${why !== ''} autocomplete="off" aria-describedby="share-account-hint" />
      ${choices.length > 1 && html`<select name="image" aria-label=${t('versions')}>${choices.map(({ image, text }) => html`<option key=${image} value=${image}>${text}</option>`)}</select>`}
      <button disabled=${why !== ''} aria-describedby="share-account-hint">${t('sharing.add')}</button></form>
      <p class="hint" id="share-account-hint">${why || hint}</p>`}
  </section>`;
}

/** Lets the receiver end all its shares of a name. */
export function DropShare({ name }) {
  const [asking, setAsking] = useState(false);
  return html`<button type="button" onClick=${() => setAsking(true)}>${t('sharing.drop')}</button>
    ${asking && html`<${Asking} title=${t('sharing.drop')} go=${t('sharing.drop')} ready danger=${t('sharing.drop.what', { name })} onClose=${() => setAsking(false)}
      request=${{ path: '/v1/shares/drop', body: { image: name } }} onDone=${() => go(address('images', '', { owner: 'others' }))} />`}`;
}
