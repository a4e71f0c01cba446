// "Add region": asks for a name, and shows the command that joins a machine. For administrators.
import { html, useEffect, useState } from '../html.js';
import { api } from '../api.js';
import { time } from '../format.js';
import { t } from '../texts.js';
import { Alert, CommandBlock, Field, State } from '../parts/basics.js';
import { Asking, Dialog, perform } from '../parts/dialog.js';

const agentsIn = (regions, name) => regions.find(({ region }) => region === name)?.agents || 0;

/** @param regions are kept up to date by the page, so the dialog shows when the machine has joined */
export function AddRegion({ regions, onChanged }) {
  const [step, setStep] = useState(null);
  const [imagesOf, setImagesOf] = useState('');
  const close = () => {
    setStep(null);
    setImagesOf('');
  };
  const added = async (answer) => {
    const { region } = answer;
    const show = (steps) => setStep({ ...steps, region, before: agentsIn(regions, region) });
    onChanged();
    if (!(await api.get('/v1/certificates')).hasAuthority) return show(answer);
    return perform({ title: t('join.title', answer), go: t('join.next'), request: { path: `/v1/regions/${region}/join-tokens`, body: imagesOf ? { imagesOf } : {} }, onDone: show });
  };
  return html`<button type="button" class="primary" onClick=${() => setStep({})}>${t('join.add')}</button>
    ${step && !step.region && html`<${Asking} title=${t('join.add')} go=${t('join.next')} ready onClose=${close} request=${(form) => ({ path: '/v1/regions', body: { region: form.get('region') } })} onDone=${added}>
      <${Field} id="join-region" label=${t('join.name')} hint=${t('join.name.hint')}>
        <input id="join-region" name="region" required autofocus maxlength="40" autocapitalize="none" aria-describedby="join-region-hint" /><//>
      <${ImagesOf} onChoose=${setImagesOf} /><//>`}
    ${step?.region && html`<${Dialog} title=${t('join.title', step)} wide onClose=${close}><div>
      <${Steps} ...${step} hasJoined=${agentsIn(regions, step.region) > step.before} /></div><//>`}`;
}

function ImagesOf({ onChoose }) {
  const [accounts, setAccounts] = useState([]);
  useEffect(() => {
    // Without the list, the first two choices still work.
    api.get('/v1/accounts').then((found) => setAccounts(found.accounts), () => {});
  }, []);
  return html`<${Field} id="join-images" label=${t('join.images')} hint=${t('join.images.hint')}>
    <select id="join-images" onChange=${({ target }) => onChoose(target.value)} aria-describedby="join-images-hint">
      <option value="">${t('join.images.own')}</option>
      <option value="none">${t('join.images.none')}</option>
      ${accounts.map(({ accountId }) => html`<option key=${accountId} value=${accountId}>${accountId}</option>`)}
    </select><//>`;
}

function Steps({ region, principal, command, expiresAt, hasJoined }) {
  if (!command) return html`<${Alert} kind="info">${t('join.manual', { region, principal })}<//>`;
  return html`<ol class="steps">
      <li>${t('join.install')}<${CommandBlock} lines=${['apt install ./sealift_*.deb']} /></li>
      <li>${t('join.run', { time: time(expiresAt) })}<${CommandBlock} lines=${[command]} /></li></ol>
    <p role="status"><${State} state=${hasJoined ? 'ALIVE' : 'WAITING'} text=${t(hasJoined ? 'join.done' : 'join.waiting')} /></p>
    <p class="hint">${t('join.ports')}</p>`;
}
