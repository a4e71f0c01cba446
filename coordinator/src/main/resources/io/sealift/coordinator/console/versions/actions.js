// What a person can do with a version, and the questions before it.
import { html, useState } from '../html.js';
import { api } from '../api.js';
import { CopyDialog } from '../copy/copy.js';
import { t } from '../texts.js';
import { Alert, failureText, Said } from '../parts/basics.js';
import { Asking } from '../parts/dialog.js';
import { Menu } from '../parts/menu.js';
import { UseDialog } from '../use/dialog.js';
import { isPilot, referenceOf, someOf } from './facts.js';
import { RuleDialog } from './rule.js';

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
  const done = (message) => {
    setOpen(null);
    setSaid(message);
    onChanged();
  };
  const act = async (action, named, version, more) => {
    setSaid(null);
    setFailure(null);
    const name = version ? referenceOf(named, version) : named.name;
    try {
      if (action === 'pin' || action === 'unpin') {
        await api.post('/v1/versions/' + action, { image: name });
        done({ text: `version.${action}.done`, name });
      } else if (action === 'copy') {
        const { image } = await api.get('/v1/lookup', { image: `${named.owner}/${name}` });
        setOpen({ action, sources: [{ ...image, isShared: named.owner !== accountId }] });
      } else if (action === 'rollback' || action === 'withdraw') {
        // The page may not have loaded the version that becomes the latest.
        const { names } = await api.get('/v1/names', { name: named.name });
        setOpen({ action, named: names.find((each) => each.name === named.name) || named, version, name });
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
      RELEASABLE.includes(version.state) && item('release'),
      isFinished && item(version.pinned ? 'unpin' : 'pin'),
      version.latest && named.versionCount > 1 && item('rollback', { danger: true }),
      isFinished && version.state !== 'WITHDRAWN' && item('withdraw', { danger: true }),
      item('delete', { text: t('image.delete'), danger: true, why: version.pinned && t('version.delete.pinned') }),
    ] : []),
  ]} />`;
}

/** Asks, and then sends one request. */
const Change = ({ action, name, path = '/v1/versions/' + action, body = { image: name }, go = t('version.' + action), ready = true, danger, onClose, onDone, children }) => html`<${Asking}
  title=${t(`version.${action}.of`, { name })} go=${go} ready=${ready} danger=${danger} onClose=${onClose} onDo=${async () => {
    await api.post(path, body);
    onDone({ text: `version.${action}.done`, name });
  }}>${children}<//>`;

/** Withdraws a version. If no complete one can take the place of the latest, the user must agree to an incomplete one. */
function Withdraw(asked) {
  const { action, named, version, name } = asked;
  const [force, setForce] = useState(false);
  const earlier = version.latest ? named.versions.filter((each) => each.version < version.version && each.state === 'RELEASED') : [];
  const isChecked = action === 'rollback' || named.rule;
  const next = (isChecked && earlier.find((each) => each.rollbackObstacles.length === 0)) || earlier[0];
  const regions = isChecked && next ? next.rollbackObstacles : [];
  const isPossible = Boolean(next) || isPilot(version) || action === 'withdraw';
  const places = next && { name: referenceOf(named, next), regions: someOf(regions) };
  return html`<${Change} ...${asked} body=${{ image: name, force }} ready=${isPossible && (regions.length === 0 || force)} danger=${isPossible && t('version.withdraw.what', { name })}>
    ${version.latest && html`<p>${next ? t(regions.length > 0 ? 'version.rollback.incomplete' : 'version.rollback.to', places) : t('version.rollback.none')}</p>`}
    ${isPilot(version) && html`<p>${t(named.latest ? 'version.rollback.pilots' : 'version.rollback.none', { name: `${named.name}:${named.latest}` })}</p>`}
    ${regions.length > 0 && html`<p><label><input type="checkbox" checked=${force} onChange=${() => setForce(!force)} /> ${t('version.rollback.force', places)}</label></p>`}<//>`;
}

const Release = (asked) => html`<${Change} ...${asked}><p>${t(asked.version.version > (asked.named.latest || 0) ? 'version.release.what' : 'version.release.older', asked)}</p><//>`;

const Delete = (asked) => html`<${Change} ...${asked} go=${t('image.delete')} danger=${t('version.delete.what', { regions: someOf(asked.version.regions.filter(({ imageId }) => imageId).map(({ region }) => region)) })}>
  ${asked.version.latest && html`<p>${t('version.latest.leaves')}</p>`}<//>`;

const DeleteAll = (asked) => html`<${Change} ...${asked} path="/v1/versions/delete" body=${{ image: asked.name, allVersions: true }}
  danger=${t('version.deleteAll.what', { n: asked.named.versionCount })}>${asked.named.rule && html`<p>${t('version.deleteAll.rule')}</p>`}<//>`;

const Stop = (asked) => html`<${Change} ...${asked} path="/v1/names/stop" body=${{ name: asked.name }} danger=${t('version.stop.what')} />`;

const DIALOGS = { use: UseDialog, copy: CopyDialog, rule: RuleDialog, stop: Stop, rollback: Withdraw, withdraw: Withdraw, release: Release, delete: Delete, deleteAll: DeleteAll };
