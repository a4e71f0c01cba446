// The URLs that get messages about problems and releases. For administrators.
import { html, useState } from '../html.js';
import { api } from '../api.js';
import { t } from '../texts.js';
import { Alert, failureText, Field, Said, State } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { Menu } from '../parts/menu.js';
import { usePolled } from '../parts/polled.js';
import { Table } from '../parts/table.js';

const PAUSE = 10000;
const PATH = '/v1/webhooks';
const FORMATS = { SLACK: 'Slack', TEAMS: 'Teams', DISCORD: 'Discord', GOOGLE: 'Google Chat', TELEGRAM: 'Telegram', NTFY: 'ntfy', GOTIFY: 'Gotify',
  DINGTALK: 'DingTalk', WECOM: 'WeCom', FEISHU: 'Feishu', JSON: 'JSON' };
const pathOf = ({ webhookId }) => `${PATH}/${encodeURIComponent(webhookId)}`;

export function Notifications() {
  const [open, setOpen] = useState(null);
  const [tested, setTested] = useState({});
  const found = usePolled(() => api.get(PATH), 'webhooks', () => PAUSE);
  const rows = found.value?.webhooks || [];
  const close = () => setOpen(null);
  const changed = () => {
    close();
    setTested({});
    found.again();
  };
  const test = (hook) => {
    setTested({});
    api.post(pathOf(hook) + '/test', {}).then(() => setTested({ said: { text: 'notify.tested', origin: hook.origin } }), (failure) => setTested({ failure }));
  };
  const columns = [
    { id: 'name', label: t('notify.to'), cell: ({ origin }) => html`<span class="name cut" title=${origin}>${origin}</span>` },
    { id: 'status', label: t('images.state'), cell: ({ failure }) => (failure ? html`<${State} state="FAILED" text=${failure} />` : html`<${State} state="ENABLED" />`) },
    { id: 'format', label: t('notify.format'), isLabelled: true, cell: ({ format = 'JSON' }) => FORMATS[format] || format },
    { id: 'pending', label: t('notify.pending'), align: 'end', isLabelled: true, cell: ({ pendingEvents }) => pendingEvents },
    { id: 'actions', label: t('actions'), cell: (hook) => html`<${Menu} label=${t('actions.of', { name: hook.origin })} items=${[
      { text: t('notify.test'), onPress: () => test(hook) },
      { text: t('remove'), danger: true, onPress: () => setOpen({ hook }) }]} />` },
  ];
  const failure = tested.failure || found.failure;
  return html`<section class="section"><div class="row"><h2>${t('notify')}</h2><span class="space"></span>
      <button type="button" class="link" onClick=${() => setOpen({})}>${t('notify.add')}</button></div>
    <p class="soft">${t('notify.what')}</p>
    ${failure && html`<${Alert}>${failure.message || failureText(failure)}<//>`}
    ${tested.said && html`<${Said} said=${tested.said} />`}
    ${rows.length > 0 && html`<${Table} caption=${t('notify')} columns=${columns} rows=${rows} rowKey=${(hook) => hook.webhookId} />`}
    ${open && !open.hook && html`<${Asking} title=${t('notify.add')} go=${t('save')} ready onClose=${close} onDone=${changed} request=${(form) => ({ path: PATH, body: { url: form.get('url').trim(), format: form.get('format') || undefined } })}>
      <${Field} id="notify-url" label=${t('notify.url')} hint=${t('notify.url.hint')}>
        <input id="notify-url" name="url" type="url" required autocomplete="off" aria-describedby="notify-url-hint" /><//>
      <${Field} id="notify-format" label=${t('notify.format')}><select id="notify-format" name="format"><option value="">${t('notify.format.auto')}</option>
        ${Object.entries(FORMATS).map(([format, name]) => html`<option key=${format} value=${format}>${name}</option>`)}</select><//><//>`}
    ${open?.hook && html`<${Asking} title=${t('notify.remove', open.hook)} go=${t('remove')} ready danger=${t('notify.remove.what')} onClose=${close}
      request=${{ method: 'DELETE', path: pathOf(open.hook) }} onDone=${changed} />`}</section>`;
}
