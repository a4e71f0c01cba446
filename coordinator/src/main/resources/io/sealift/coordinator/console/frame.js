// The header of every page: the product, its pages, and the account.
import { html, useState } from './html.js';
import { scopeText } from './accounts/scope.js';
import { address } from './address.js';
import { t } from './texts.js';
import { pagesOf } from './pages.js';
import { Icon } from './parts/basics.js';
import { Popup } from './parts/menu.js';
import { needsPerson, useProblems } from './parts/problems.js';
import { useWatched } from './parts/watched.js';

const TROUBLE_PAUSE = 15000;

export function Frame({ view, session, onSignOut, children }) {
  const watched = useWatched();
  return html`<a class="skip" href=${'#main'} onClick=${(e) => {
      e.preventDefault();
      document.getElementById('main').focus();
    }}>${t('skip')}</a>
    <header class="top">
      ${session && html`<${Pages} view=${view} pages=${pagesOf(session)} />`}
      ${!session && html`<${Brand} />`}
      <span class="space"></span>
      ${session && html`<${Account} session=${session} onSignOut=${onSignOut} />`}
    </header>
    ${children}
    ${session && !watched && html`<div class="resting floating note" role="status">${t('resting')}</div>`}`;
}

const Brand = () => html`<a class="brand" href=${address('')}><img src="icon.svg" alt="" /><span>Sealift</span></a>`;

/** The pages. A narrow screen shows them below a button. */
function Pages({ view, pages }) {
  const [open, setOpen] = useState(false);
  const current = pages.find(({ id }) => id === view.page)?.under || view.page || pages[0].id;
  const urgent = (useProblems(TROUBLE_PAUSE).value || []).filter(needsPerson);
  const troubles = pages.some(({ id }) => id === 'overview') ? urgent.map(({ subject }) => subject) : [];
  return html`<button type="button" class="nav-button quiet only-icon" aria-label=${t('nav')} aria-expanded=${open} onClick=${() => setOpen(!open)}><${Icon} name=${open ? 'close' : 'menu'} /></button>
    <${Brand} />
    <nav aria-label=${t('nav')} data-open=${open || null} onClick=${() => setOpen(false)}>
      ${pages.filter(({ under }) => !under).map(({ id }) => html`<a key=${id} href=${address(id)} aria-current=${current === id ? 'page' : null}>${t('nav.' + id)}${id === 'overview' && html`<${TroubleMark} names=${troubles} />`}</a>`)}
    </nav>
    ${troubles.length > 0 && html`<a class="badge narrow-trouble" data-tone="bad" href=${address('overview')}><${Icon} name="alert" /> <span class="unseen">${t('overview.attention')}:</span> ${troubles.length}</a>`}`;
}

/** Shows on every page that a problem needs a person. The overview explains it. */
function TroubleMark({ names }) {
  return names.length > 0 && html`<span class="trouble" aria-hidden="true" data-count=${names.length} title=${`${t('overview.attention')}: ${[...new Set(names)].join(', ')}`}></span>`;
}

const Account = ({ session, onSignOut }) => html`<${Popup} label=${t('account.of', { account: session.accountId })}
    text=${html`<span class="avatar" aria-hidden="true">${session.accountId.slice(0, 1).toUpperCase()}</span><span class="who" title=${session.accountId}>${session.accountId}</span><${Icon} name="down" />`}>${(close) => html`<div class="who-card"><strong>${session.accountId}</strong> <div class="role soft small">${session.scope ? scopeText(session.scope) : t('role.' + session.role)}</div></div><hr />
    <button type="button" onClick=${() => {
      close();
      onSignOut();
    }}>${t('signout')}</button>`}<//>`;
