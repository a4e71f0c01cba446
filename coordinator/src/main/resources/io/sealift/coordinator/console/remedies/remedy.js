// A remedy as a button, or as a command if the console cannot carry it out.
import { createContext, html, useContext, useState } from '../html.js';
import { knows, t } from '../texts.js';
import { CommandBlock, failureText, Icon, quoted } from '../parts/basics.js';
import { Asking, Effects, perform, useChanges } from '../parts/dialog.js';
import { reloadAll } from '../parts/polled.js';
import { buttonFor } from './buttons.js';

const Page = createContext();

/** The outcome of a change outlives the page on which it was made, because a deletion leads to another page. */
export function Remedies({ place, ...page }) {
  return html`<${PageRemedies} key=${place} ...${page} ...${useChanges()} />`;
}

/** Shows the questions and results for all remedies of a page, because a remedy disappears with its problem. */
function PageRemedies({ session, question, outcome, dismiss, children }) {
  const [asked, setAsked] = useState(null);
  const [result, setResult] = useState(null);
  const [busy, setBusy] = useState(false);
  const close = () => setAsked(null);
  const finish = (button) => {
    close();
    setResult({ kind: 'good', text: button.text('.done') });
    reloadAll();
  };
  const run = async (button) => {
    const { id, text, values, isDanger } = button;
    if (button.run) return button.run(values).then(() => finish(button));
    const what = knows(`remedy.${id}.what`) && text('.what');
    return perform({ title: text(what ? '.of' : ''), go: text(), always: what, danger: isDanger && what, children: what && !isDanger && html`<p>${what}</p>`,
      request: { account: values.account, ...await button.request(values) }, onDone: () => finish(button) });
  };
  const press = async (button) => {
    if (busy) return;
    setResult(null);
    if (button.Dialog) {
      setAsked(button);
      return;
    }
    setBusy(true);
    await run(button).catch((failure) => setResult({ kind: 'error', text: failureText(failure) }));
    setBusy(false);
  };
  const remedyOf = (remedy) => html`<${Remedy} ...${remedy} arguments=${outcome.account && !remedy.arguments.includes('--account') ? [...remedy.arguments, '--account', outcome.account] : remedy.arguments} />`;
  return html`<${Page.Provider} value=${{ session, press, busy }}>${children}
    ${asked && html`<${asked.Dialog} onClose=${close} onDone=${() => finish(asked)} />`}
    ${question && html`<${Asking} ...${question} />`}
    <div class="outcomes" aria-live="polite">
      ${result && html`<div class="remedied floating note" data-kind=${result.kind}><span>${result.text}</span><${Dismiss} onPress=${() => setResult(null)} /></div>`}
      ${outcome && html`<div class="outcome floating"><${Effects} title=${t('effects.done')} all=${outcome.consequences} remedy=${remedyOf} /><${Dismiss} onPress=${dismiss} /></div>`}</div><//>`;
}

const Dismiss = ({ onPress }) => html`<button type="button" class="quiet only-icon" aria-label=${t('link.dismiss')} onClick=${onPress}><${Icon} name="close" /></button>`;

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
