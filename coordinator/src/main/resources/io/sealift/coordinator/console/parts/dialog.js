// Dialogs, and the one way in which the console changes the cluster: it shows the coordinator's list of consequences,
// and states that list and the revision that the user has seen.
import { html, useEffect, useLayoutEffect, useRef, useState } from '../html.js';
import { currentView } from '../address.js';
import { api } from '../api.js';
import { t } from '../texts.js';
import { Alert, failureText, Icon } from './basics.js';
import { useWatched } from './watched.js';

const PAUSE = 300;
const AGAIN = 5000;

/** A dialog that holds the keyboard focus and returns it. Escape closes it. */
export function Dialog({ title, wide, onClose, children }) {
  const box = useRef(null);
  useEffect(() => {
    const dialog = box.current;
    dialog.showModal();
    return () => dialog.open && dialog.close();
  }, []);
  return html`<dialog ref=${box} class=${wide ? 'wide' : ''} aria-labelledby="dialog-title" onCancel=${(e) => {
    e.preventDefault();
    onClose();
  }}>
    <header><h2 id="dialog-title">${title}</h2>
      <button type="button" class="quiet only-icon" aria-label=${t('close')} onClick=${onClose}><${Icon} name="close" /></button></header>
    ${children}
  </dialog>`;
}

const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other);

/** The consequences in these answers, each once. */
const listOf = (answers = []) => [...new Map(answers.flatMap(({ consequences = [] }) => consequences).map((each) => [each.text, each])).values()];

const isAmong = (answers, shown) => listOf(answers).every(({ text }) => listOf(shown).some((each) => each.text === text));

/** @param remedy shows the remedy of a consequence */
export const Effects = ({ title, all, remedy }) => html`<section class="effects" tabindex="0" aria-label=${title}><strong>${title}</strong>
  <ul>${all.map((each) => html`<li key=${each.text} data-effect=${each.kind}>${each.text}${each.remedy && remedy?.(each.remedy)}</li>`)}</ul></section>`;

let showChanges = () => {};

const page = () => location.hash.split('?')[0];

/** The open `question` of `perform`, and the `outcome` of the last change. Both end when the user leaves their page. */
export function useChanges() {
  const [shown, setShown] = useState({});
  useLayoutEffect(() => {
    showChanges = (next) => setShown((before) => ({ ...before, ...next, page: page() }));
    return () => {
      showChanges = () => {};
    };
  }, []);
  useLayoutEffect(() => setShown((before) => (before.page === page() ? before : {})), [page()]);
  return { ...shown, dismiss: () => showChanges({ outcome: null }) };
}

/**
 * Sends the requests in their order, calls `onDone` with their answers, and shows the consequences that they had.
 *
 * @param sent the answers by request, so that an attempt after a failure sends only the rest
 */
async function carryOut(requests, previews, onDone, sent = new Map()) {
  const account = requests[0]?.account ?? currentView().query.for;
  const answers = [];
  try {
    for (const [i, request] of requests.entries()) {
      const id = JSON.stringify(request);
      if (!sent.has(id)) {
        // An earlier request may already have had some of the consequences that were shown for this one.
        const present = sent.size > 0 && await api.preview(request);
        const answer = await api.change(request, present && isAmong([present], previews) ? present : previews[i]);
        await request.wait?.(answer);
        sent.set(id, { answer, preview: previews[i] });
      }
      answers.push(sent.get(id).answer);
    }
    sent.clear();
    await onDone(...answers);
  } finally {
    const consequences = listOf(answers);
    showChanges({ outcome: consequences.length > 0 && { consequences, account } });
  }
}

/**
 * Makes the change of a button. If it has consequences, or if somebody has changed its object, a dialog asks first.
 * Takes the properties of `Asking`.
 *
 * @param always asks in any case
 */
export async function perform({ always, onDone, ...question }) {
  if (!always) {
    const request = { ...question.request, revision: question.edited?.revision(question.edited.seen) };
    try {
      const preview = await api.preview(request);
      if (listOf([preview]).length === 0) return await carryOut([request], [preview], onDone);
    } catch (failure) {
      if (failure.code !== 'CHANGED') throw failure;
    }
  }
  const onClose = () => showChanges({ question: null });
  return showChanges({ question: { ready: true, ...question, onClose, onDone: async (answer) => {
    await onDone(answer);
    onClose();
  } } });
}

/** A three-way merge: the user's changes to `base`, applied to `theirs`. A list of names merges as a set. */
export function merged(base, mine, theirs) {
  if (isSame(mine, base)) return theirs;
  const all = [base, mine, theirs];
  if (all.every((each) => Array.isArray(each) && each.every((item) => typeof item === 'string'))) {
    return [...new Set([...theirs, ...mine])].filter((item) => (mine.includes(item) === base.includes(item) ? theirs : mine).includes(item));
  }
  if (!all.every((each) => typeof each === 'object' && !Array.isArray(each))) return mine;
  const maps = all.map((each) => new Map(Object.entries(each)));
  return Object.fromEntries(Object.keys({ ...theirs, ...mine }).map((key) => [key, merged(...maps.map((map) => map.get(key)))]).filter(([, value]) => value !== undefined));
}

/**
 * The input of a dialog that edits an object. Returns the input, a function that changes some of its fields, and the
 * `edited` for `Asking`. When somebody else has changed the object, the fields that the user has not changed follow.
 */
export function useInput(edited, inputOf, merge = (base, mine, theirs) => merged(inputOf(base), mine, inputOf(theirs))) {
  const [{ seen, input }, set] = useState(() => ({ seen: edited.seen, input: inputOf(edited.seen) }));
  const change = (fields) => set((before) => ({ ...before, input: { ...before.input, ...fields } }));
  const onLoaded = (present) => set((before) => ({ seen: present, input: merge(before.seen, before.input, present) }));
  return [input, change, { ...edited, seen, onLoaded }];
}

/** What somebody else has changed, from the facts of an object before and after. */
function Changed({ before, after }) {
  const [old, present] = [before, after].map((facts) => new Map(Object.entries(facts)));
  const labels = Object.keys({ ...before, ...after }).filter((label) => (old.get(label) || '') !== (present.get(label) || ''));
  return html`<${Alert} kind="warn"><div class="changed">${t('changed.revision')}
    ${labels.length > 0 && html`<ul>${labels.map((label) => html`<li key=${label}>${t('changed.fact', { label, old: old.get(label) || t('changed.none'), present: present.get(label) || t('changed.none') })}</li>`)}</ul>`}</div><//>`;
}

/**
 * A dialog with a form that makes a change. It shows the consequences while the user fills it in, and stays open with
 * the reason if the change fails. `status` and `children` may be functions of the dry run: {previews, failure, isStale}.
 *
 * @param go text of the button that starts the action
 * @param stay text of the button that changes nothing
 * @param ready whether the action can start
 * @param danger the effect of an action that deletes or stops something
 * @param status stays in view beside the buttons
 * @param request a `Change` (see api.js), a list of them, or a function that makes one from the form's data
 * @param edited the object that the request edits: {seen, load(), revision(object), facts(object)}. Only the first `seen`
 *   counts, so a page that polls cannot move the revision. `facts` returns texts by their labels
 * @param blocks whether the answers of the dry run forbid the change
 * @param onDone is called with the answer to each request
 */
export function Asking({ title, go, stay = t('dismiss'), ready, danger, wide, status, request = [], edited, blocks, onClose, onDone, children }) {
  const form = useRef(null);
  const first = useRef(edited?.seen).current;
  const sent = useRef(new Map()).current;
  const hasWaited = useRef(false);
  const watched = useWatched();
  const [seen, setSeen] = useState(first);
  const [wanted, setWanted] = useState('');
  const [check, setCheck] = useState({});
  const [refusal, setRefusal] = useState({});
  const [busy, setBusy] = useState(false);
  const read = () => ready && form.current.matches(':valid')
    && [typeof request === 'function' ? request(new FormData(form.current)) : request].flat().map((each) => ({ ...each, revision: edited?.revision(seen) }));
  const reread = () => setWanted(JSON.stringify(read() || undefined) ?? '');
  useLayoutEffect(reread);

  /** Returns the failure, unless it says that somebody has changed the object. Then the dialog takes the present one. */
  const unlessEdited = async (failure) => {
    if (failure.reason !== 'REVISION_CHANGED') return failure;
    return edited.load().then((present) => {
      setSeen(present);
      edited.onLoaded?.(present);
    }, (other) => other);
  };
  const dryRun = async (requests) => {
    const id = JSON.stringify(requests);
    const previewOf = (each) => (sent.has(JSON.stringify(each)) ? { ...sent.get(JSON.stringify(each)).preview, consequences: [] } : api.preview(each));
    try {
      return { id, requests, previews: await Promise.all(requests.map(previewOf)) };
    } catch (e) {
      const failure = await unlessEdited(e);
      return failure ? { id, failure } : {};
    }
  };
  const isStale = wanted !== '' && check.id !== wanted;
  const isBlocked = wanted !== '' && !isStale && Boolean(check.failure || blocks?.(check));
  // A conflict can be resolved elsewhere, and a server can come back.
  const mayPass = isBlocked && watched && ![400, 403, 404].includes(check.failure?.status);
  useEffect(() => {
    if (busy || !(isStale || mayPass)) return undefined;
    let over = false;
    const timer = setTimeout(async () => {
      const requests = read();
      const result = requests ? await dryRun(requests) : {};
      if (!over) setCheck(result);
    }, !isStale ? AGAIN : hasWaited.current ? PAUSE : 0);
    hasWaited.current = true;
    return () => {
      over = true;
      clearTimeout(timer);
    };
  }, [wanted, check, busy, mayPass]);

  const submit = async (event) => {
    event.preventDefault();
    const requests = read();
    if (busy || !requests) return;
    setBusy(true);
    setRefusal({});
    // A quick user need not wait for the dry run, unless it lists something that the dialog has not shown.
    const result = check.id === JSON.stringify(requests) && !isBlocked ? check : await dryRun(requests);
    setCheck(result);
    if (result.previews && !blocks?.(result) && isAmong(result.previews, wanted ? check.previews : [])) {
      try {
        await carryOut(requests, result.previews, onDone, sent);
        return;
      } catch (e) {
        setRefusal(e.reason === 'CONSEQUENCES_CHANGED' ? { isOutdated: true } : { id: result.id, failure: await unlessEdited(e) });
        if (e.code === 'CHANGED') setCheck({});
      }
    }
    setBusy(false);
  };
  // Rendering between the events "input" and "change" would reset a choice before its own handler has read it.
  const typed = ({ target }) => {
    hasWaited.current = true;
    if (!target.matches('select, [type=checkbox]')) reread();
  };
  const shown = { ...(wanted && check), isStale };
  const part = (content) => (typeof content === 'function' ? content(shown) : content);
  const failure = (refusal.id === wanted && refusal.failure) || (!isStale && shown.failure);
  const consequences = listOf(shown.previews);
  const hint = part(status);
  return html`<${Dialog} title=${title} wide=${wide} onClose=${onClose}><form ref=${form} onSubmit=${submit} onInput=${typed} onChange=${reread}>
    ${danger && html`<div class="at-risk"><${Icon} name="alert" /><span>${danger}</span></div>`}
    ${part(children)}
    <footer><div class="review" aria-live="polite" aria-busy=${isStale}>
        ${seen !== first && html`<${Changed} before=${edited.facts(first)} after=${edited.facts(seen)} />`}
        ${refusal.isOutdated && html`<${Alert} kind="warn">${t('changed.consequences')}<//>`}
        ${!busy && sent.size > 0 && html`<${Alert} kind="info">${t('changed.partly', { n: sent.size })}<//>`}
        ${failure && html`<${Alert}>${failureText(failure)}<//>`}
        ${consequences.length > 0 && html`<${Effects} title=${t('effects')} all=${consequences} />`}</div>
      ${hint && html`<div role="status" class="hint" id="dialog-status">${hint}</div>`}<button type="button" onClick=${onClose}>${stay}</button>
      <button class=${danger ? 'primary danger' : 'primary'} disabled=${busy || !ready} aria-disabled=${isStale || isBlocked} aria-describedby=${hint ? 'dialog-status' : null}>${go}</button></footer>
  </form><//>`;
}
