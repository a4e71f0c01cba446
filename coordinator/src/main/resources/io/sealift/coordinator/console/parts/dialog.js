// Dialogs.
import { html, useEffect, useRef, useState } from '../html.js';
import { t } from '../texts.js';
import { Alert, failureText, Icon } from './basics.js';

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

/**
 * A dialog with a form. It stays open and shows the reason if the action fails.
 *
 * @param go text of the button that starts the action
 * @param stay text of the button that changes nothing
 * @param ready whether the action can start
 * @param danger the effect of an action that deletes or stops something
 * @param status stays in view beside the buttons
 */
export function Asking({ title, go, stay = t('dismiss'), ready, danger, wide, status, onClose, onDo, children }) {
  const [failure, setFailure] = useState(null);
  const [busy, setBusy] = useState(false);
  const submit = async (event) => {
    event.preventDefault();
    setBusy(true);
    setFailure(null);
    try {
      await onDo(new FormData(event.target));
    } catch (e) {
      setFailure(e);
      setBusy(false);
    }
  };
  return html`<${Dialog} title=${title} wide=${wide} onClose=${onClose}><form onSubmit=${submit}>
    ${danger && html`<div class="at-risk"><${Icon} name="alert" /><span>${danger}</span></div>`}
    ${children}
    ${failure && html`<${Alert}>${failureText(failure)}<//>`}
    <footer>${status && html`<div role="status" class="hint">${status}</div>`}<button type="button" onClick=${onClose}>${stay}</button>
      <button class=${danger ? 'primary danger' : 'primary'} disabled=${busy || !ready}>${go}</button></footer>
  </form><//>`;
}
