// Warnings about certificates that end soon. For administrators.
import { html } from '../html.js';
import { api } from '../api.js';
import { time } from '../format.js';
import { t } from '../texts.js';
import { Alert } from '../parts/basics.js';
import { usePolled } from '../parts/polled.js';

const PAUSE = 30000;

function Warning({ holder, region, expiresAt, renews }) {
  const hasExpired = new Date(expiresAt) < Date.now();
  const overdue = region && hasExpired ? 'certificate.join' : 'certificate.overdue';
  return html`<div>${t(hasExpired ? 'certificate.expired' : 'certificate.expires', { holder, time: time(expiresAt) })} ${t(renews ? overdue : 'certificate.replace', { region })}</div>`;
}

export function CertificateWarnings() {
  const { value } = usePolled(() => api.get('/v1/certificates'), 'certificates', () => PAUSE);
  const ending = (value?.certificates || []).filter(({ needsUser }) => needsUser);
  return ending.length > 0 && html`<${Alert} kind="warn"><div>${ending.map((certificate) => html`<${Warning} key=${certificate.holder} ...${certificate} />`)}</div><//>`;
}
