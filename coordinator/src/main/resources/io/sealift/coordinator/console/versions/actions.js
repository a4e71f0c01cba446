// What a person can do with a version, and the questions before it.
import { html, useRef, useState } from '../html.js';
import { api } from '../api.js';
import { CopyDialog } from '../copy/copy.js';
import { knows, t } from '../texts.js';
import { Alert, failureText, Said } from '../parts/basics.js';
import { Asking, perform } from '../parts/dialog.js';
import { Menu } from '../parts/menu.js';
import { UseDialog } from '../use/dialog.js';
import { isLeftWaiting, referenceOf } from './facts.js';
import { editedRule, RuleDialog } from './rule.js';

const UNFINISHED = ['CREATING', 'FAILED'];
const RELEASABLE = ['READY', 'SKIPPED', 'WITHDRAWN'];

export const isUsable = ({ regions }) => regions.some(({ state }) => state === 'AVAILABLE');

/**
 * Returns `act(action, name, version?, more?)`, and the messages and dialogs for the page.
 *
 * @param onChanged is called after each change
 */
export function useActions(accountId, onChanged) {
  const [open, setOpen] = useState(null);
  const [said, setSaid] = useState(null);
  const [failure, setFailure] = useState(null);
  // An action without a dialog only reports, because the user may have opened another one meanwhile.
  const report = (message) => {
    setSaid(message);
    onChanged();
  };
  const done = (message) => {
    setOpen(null);
    report(message);
  };
  const act = async (action, named, version, more) => {
    setSaid(null);
    setFailure(null);
    const name = version ? referenceOf(named, version) : named.name;
    try {
      if (action === 'pin' || action === 'unpin') {
        await perform({ title: t(`version.${action}.of`, { name }), go: t('version.' + action), request: { path: '/v1/versions/' + action, body: { image: name } },
          onDone: () => report({ text: `version.${action}.done`, name }) });
      } else if (action === 'copy') {
        const { image } = await api.get('/v1/lookup', { image: `${named.owner}/${name}` });
        setOpen({ action, sources: [{ ...image, isShared: named.owner !== accountId }] });
      } else {
        setOpen({ action, named, version, name, ...more });
      }
    } catch (e) {
      setFailure(e);
    }
  };
  const shown = html`<${Said} said=${said} />
    ${failure && html`<${Alert}>${failureText(failure)}<//>`}
    ${open && html`<${DIALOGS[open.action]} ...${open} onClose=${() => setOpen(null)} onDone=${done} onSubmitted=${done} />`}`;
  return [act, shown];
}

export function VersionMenu({ named, version, isOwn, act, more = [] }) {
  const item = (action, options) => ({ text: t('version.' + action), onPress: () => act(action, named, version), ...options });
  const isFinished = !UNFINISHED.includes(version.state);
  return html`<${Menu} label=${t('actions.of', { name: referenceOf(named, version) })} items=${[
    item('copy', { text: t('copy.image'), why: !isUsable(version) && t('copy.not') }),
    ...(isOwn ? [
      ...more,
      (RELEASABLE.includes(version.state) || isLeftWaiting(named, version)) && item('release'),
      isFinished && item(version.pinned ? 'unpin' : 'pin'),
      version.latest && named.versionCount > 1 && item('rollback', { danger: true }),
      isFinished && version.state !== 'WITHDRAWN' && item('withdraw', { danger: true }),
      item('delete', { text: t('image.delete'), danger: true, why: version.pinned && t('version.delete.pinned') }),
    ] : []),
  ]} />`;
}

/** Asks, and then sends one request. If the coordinator refuses it without `force`, the user may agree to that. */
function Change({ action, name, path = '/v1/versions/' + action, body = { image: name }, go = t('version.' + action), danger, edited, onClose, onDone, children }) {
  const [force, setForce] = useState(false);
  const mayForce = useRef(false);
  const content = ({ failure }) => {
    mayForce.current ||= knows(`version.${action}.force`) && Boolean(failure?.remedy?.arguments.includes('--force'));
    return html`${children}
      ${mayForce.current && html`<p><label><input type="checkbox" checked=${force} onChange=${() => setForce(!force)} /> ${t(`version.${action}.force`, { name })}</label></p>`}`;
  };
  return html`<${Asking} title=${t(`version.${action}.of`, { name })} go=${go} ready danger=${danger} edited=${edited} request=${{ path, body: { ...body, ...(force && { force }) } }}
    onClose=${onClose} onDone=${() => onDone({ text: `version.${action}.done`, name })}>${content}<//>`;
}

const Withdraw = (asked) => html`<${Change} ...${asked} danger=${t('version.withdraw.what', asked)} />`;

const Release = (asked) => html`<${Change} ...${asked}><p>${t('version.release.what')}</p><//>`;

const Delete = (asked) => html`<${Change} ...${asked} go=${t('image.delete')} danger=${t('version.delete.what')} />`;

const DeleteAll = (asked) => html`<${Change} ...${asked} path="/v1/versions/delete" body=${{ image: asked.name, allVersions: true }} danger=${t('version.deleteAll.what')} />`;

const Stop = (asked) => html`<${Change} ...${asked} path="/v1/names/stop" body=${{ name: asked.name }} edited=${editedRule({ named: asked.named, keys: [] })} danger=${t('version.stop.what')} />`;

const DIALOGS = { use: UseDialog, copy: CopyDialog, rule: RuleDialog, stop: Stop, rollback: Withdraw, withdraw: Withdraw, release: Release, delete: Delete, deleteAll: DeleteAll };
