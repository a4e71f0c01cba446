// A remedy as a button, or as a command if the console cannot carry it out.
import { createContext, html, useContext, useState } from '../html.js';
import { knows, t } from '../texts.js';
import { CommandBlock, failureText, Icon, quoted } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { reloadAll } from '../parts/polled.js';
import { buttonFor } from './buttons.js';

const Page = createContext();

/** Shows the questions and results for all remedies of a page, because a remedy disappears with its problem. */
export function Remedies({ session, children }) {
  const [asked, setAsked] = useState(null);
  const [result, setResult] = useState(null);
  const [busy, setBusy] = useState(false);
  const close = () => setAsked(null);
  const finish = async (button) => {
    await button.run?.(button.values);
    close();
    setResult({ kind: 'good', text: button.text('.done') });
    reloadAll();
  };
  const press = async (button) => {
    if (busy) return;
    setResult(null);
    if (button.Dialog || knows(`remedy.${button.id}.what`)) {
      setAsked(button);
      return;
    }
    setBusy(true);
    await finish(button).catch((failure) => setResult({ kind: 'error', text: failureText(failure) }));
    setBusy(false);
  };
  return html`<${Page.Provider} value=${{ session, press, busy }}>${children}<//>
    ${asked && html`<${asked.Dialog || Question} ...${asked} onClose=${close} onDone=${() => finish(asked)} />`}
    <div aria-live="polite">${result && html`<div class="remedied floating note" data-kind=${result.kind}><span>${result.text}</span>
      <button type="button" class="quiet only-icon" aria-label=${t('link.dismiss')} onClick=${() => setResult(null)}><${Icon} name="close" /></button></div>`}</div>`;
}

const Question = ({ text, isDanger, onClose, onDone }) => html`<${Asking} title=${text('.of')} go=${text()} ready danger=${isDanger && text('.what')} onClose=${onClose} onDo=${onDone}>
  ${!isDanger && html`<p>${text('.what')}</p>`}<//>`;

export const RemedyCommand = ({ purpose, command, arguments: values }) => html`<div class="remedy"><span class="purpose">${purpose}:</span>
  <${CommandBlock} lines=${[['sealift', ...command.split(' '), ...values].map(quoted).join(' ')]} /></div>`;

/** A purpose such as "to retry" only repeats the button. Others name a condition or another way, so they stay. */
export function Remedy(remedy) {
  const { session, press, busy } = useContext(Page);
  const button = buttonFor(remedy, session);
  if (!button) return html`<${RemedyCommand} ...${remedy} />`;
  const href = button.page?.(button.values);
  if (href?.split('?')[0] === location.hash.split('?')[0]) return null;
  return html`<div class="remedy">${remedy.purpose && !remedy.purpose.startsWith('to ') && html`<span class="purpose">${remedy.purpose}:</span>`}
    ${href ? html`<a class="button" href=${href}>${button.text()}</a>`
      : html`<button type="button" aria-disabled=${busy} onClick=${() => press(button)}>${button.text()}</button>`}</div>`;
}
