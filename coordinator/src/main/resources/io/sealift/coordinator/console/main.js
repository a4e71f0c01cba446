import { html, render, useEffect, useState } from './html.js';
import { address, currentView, go, useAddress } from './address.js';
import { api, hasSession, onSignedOut } from './api.js';
import { Frame } from './frame.js';
import { t } from './texts.js';
import { pagesOf } from './pages.js';
import { Alert, Empty, failureText } from './parts/basics.js';
import { mayChange } from './remedies/buttons.js';
import { Remedies } from './remedies/remedy.js';
import { SignIn } from './signin.js';

const RETRY = 3000;

/** Takes the token of a link of `sealift console` out of the address. */
function takeLink() {
  const { page, id } = currentView();
  if (page !== 'link') return '';
  go(address(''), true);
  return id;
}

const firstLink = takeLink();

function App() {
  const view = useAddress();
  const [session, setSession] = useState(null);
  const [notice, setNotice] = useState('');
  const [failure, setFailure] = useState(null);
  const [stillIn, setStillIn] = useState(false);
  const [link, setLink] = useState(firstLink);
  useEffect(() => {
    onSignedOut(() => {
      setSession((before) => {
        if (before && before.accountId) setNotice('signin.ended');
        return { accountId: '' };
      });
    });
    const begin = async () => {
      try {
        setSession((await hasSession()) ? await api.get('/v1/sessions/current') : { accountId: '' });
        setFailure(null);
      } catch (e) {
        setFailure(e.status === 401 ? null : e);
        if (e.status !== 401) setTimeout(begin, RETRY);
      }
    };
    begin();
  }, []);
  const signedIn = (who) => {
    setNotice('');
    setSession(who);
  };
  const followLink = async () => {
    setLink('');
    setSession(null);
    try {
      setSession(await api.signIn({ linkToken: link }));
      setNotice('link.used');
    } catch (e) {
      setSession(session);
      setNotice(e.status === 401 ? 'link.refused' : 'link.failed');
    }
  };
  useEffect(() => {
    if (view.page === 'link') setLink(takeLink());
  }, [view]);
  // A stranger's link must not replace a session unnoticed: the user would work in the stranger's account.
  useEffect(() => {
    if (link && session && !session.accountId) followLink();
  }, [link, session]);
  const signOut = async () => {
    setLink('');
    setStillIn(false);
    try {
      await api.signOut();
      setNotice('signin.out');
      setSession({ accountId: '' });
    } catch (e) {
      // Status 401: the session had already ended, which the page reports by itself.
      setStillIn(e.status !== 401);
    }
  };
  if (failure) return html`<main id="main"><h1>Sealift</h1><${Alert}>${failureText(failure)}<//></main>`;
  if (!session) return html`<main id="main" aria-busy="true"><h1>Sealift</h1><p role="status">${t('loading')}</p></main>`;
  return html`<${Frame} view=${view} session=${session.accountId ? session : null} onSignOut=${signOut}>
    ${session.accountId && stillIn && html`<${Alert}>${t('signout.failed')}<//>`}
    ${session.accountId && (link || notice) && html`<${Alert} kind="info">
      <p>${t(link ? 'link.offered' : notice, { account: session.accountId })}</p>
      ${link && html`<button onClick=${followLink}>${t('link.follow')}</button>${' '}`}
      <button onClick=${() => { setLink(''); setNotice(''); }}>${t('link.dismiss')}</button>
    <//>`}
    ${session.accountId
      ? html`<${Page} view=${view} session=${session} />`
      : html`<${SignIn} onSignedIn=${signedIn} notice=${notice && t(notice)} />`}
  <//>`;
}

/** Shows the design system. Only servers with the classes of tests have its file. */
function Design() {
  const [page, setPage] = useState({});
  useEffect(() => {
    import('./design.js').then(setPage, () => setPage({ Design: null }));
  }, []);
  if (page.Design === undefined) return null;
  return html`<main id="main">${page.Design ? html`<${page.Design} />` : html`<${Empty} page title=${t('nowhere')} />`}</main>`;
}

function Page({ view, session }) {
  if (view.page === 'design') return html`<${Design} />`;
  const page = pagesOf(session).find((each) => !view.page || each.id === view.page);
  const shown = page && (view.id && page.one ? page.one : page.all);
  if (!shown) {
    return html`<main id="main"><${Empty} page title=${t('nowhere')}>
      <p><a href=${address('images')}>${t('nav.images')}</a></p><//></main>`;
  }
  const narrow = (changes) => go(address(page.id, view.id, { ...view.query, ...changes }), true);
  return html`<main id="main" tabindex="-1"><${Remedies} place=${[page.id, view.id, view.query.for].join()} session=${session}>
    <${shown} view=${view} session=${session} mayChange=${mayChange(session)} narrow=${narrow} /><//></main>`;
}

render(html`<${App} />`, document.getElementById('app'));
