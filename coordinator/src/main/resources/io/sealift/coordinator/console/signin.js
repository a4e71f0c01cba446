import { html, useState } from './html.js';
import { api } from './api.js';
import { t } from './texts.js';
import { Alert, Field, failureText } from './parts/basics.js';

/** The command line prints only a login, so a pasted one fills both fields. LoginString.java defines its format. */
function splitLogin({ target }) {
  // Whole groups of four characters always decode, also if the end is missing.
  const [, encoded = ''] = /^sealift-login1\.((?:[\w-]{4})+)/.exec(target.value.replace(/\s/g, '')) ?? [];
  const [, secret, id] = /^.{4}(\S+) (\S+) /s.exec(atob(encoded.replaceAll('-', '+').replaceAll('_', '/'))) ?? [];
  if (!id) return;
  target.form.elements.accessKeyId.value = id;
  target.form.elements.accessKeySecret.value = secret;
}

export function SignIn({ onSignedIn, notice }) {
  const [failure, setFailure] = useState(null);
  const [busy, setBusy] = useState(false);
  const submit = async (event) => {
    event.preventDefault();
    const form = new FormData(event.target);
    setBusy(true);
    setFailure(null);
    try {
      onSignedIn(
        await api.signIn({
          accessKeyId: form.get('accessKeyId').trim(),
          accessKeySecret: form.get('accessKeySecret').trim(),
        }),
      );
    } catch (e) {
      setFailure(e);
      setBusy(false);
    }
  };
  return html`<main class="sign-in" id="main">
    <h1>${t('signin.title')}</h1>
    ${notice && !failure && html`<${Alert} kind="info">${notice}<//>`}
    ${failure && html`<${Alert}>${failure.status === 401 ? t('signin.refused') : failureText(failure)}<//>`}
    <form onSubmit=${submit} onInput=${splitLogin}>
      <${Field} id="key-id" label=${t('signin.keyId')} hint=${t('signin.login')}>
        <input id="key-id" name="accessKeyId" required autocomplete="username" autocapitalize="off" spellcheck="false" aria-describedby="key-id-hint" />
      <//>
      <${Field} id="key-secret" label=${t('signin.secret')} hint=${t('signin.hint')}>
        <input id="key-secret" name="accessKeySecret" type="password" required autocomplete="current-password" aria-describedby="key-secret-hint" />
      <//>
      <button class="primary" disabled=${busy}>${t('signin.go')}</button>
    </form>
    <p>${t('signin.command')} <code>sealift console</code></p>
  </main>`;
}
