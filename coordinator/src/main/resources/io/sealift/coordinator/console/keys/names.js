// The names of keys.
import { html } from '../html.js';
import { t } from '../texts.js';

/** The service key, as images and rules name it. */
export const SERVICE_KEY = 'alias/acs/ecs';

const OF_REGIONS = ['default', 'service'];

/** The text for the name that the API gives a key. */
export const keyText = (name) => (OF_REGIONS.includes(name) ? t('key.' + name) : name);

export const keyName = (key) => keyText(key.name);

/** The keys that the account can choose. */
export const ownKeys = (keys) => keys.filter((key) => key.owner && key.state === 'ENABLED');

export const KeyOptions = ({ keys }) => keys.map((key) => html`<option key=${key.keyId} value=${key.keyId}>${key.name}</option>`);
