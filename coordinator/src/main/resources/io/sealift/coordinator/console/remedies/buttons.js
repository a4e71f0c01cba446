// Which of the coordinator's remedies the console can carry out. All others stay commands to copy.
import { address } from '../address.js';
import { api, settled } from '../api.js';
import { t } from '../texts.js';
import { ReviewRestore } from '../overview/restore.js';

const anybody = () => true;
const administrator = ({ role, scope }) => role === 'ADMINISTRATOR' && !scope;
export const mayChange = ({ role, scope }) => role !== 'VIEWER' && !scope;

const pathOf = (...parts) => '/v1/' + parts.map(encodeURIComponent).join('/');

const release = ({ name, force }) => ({ path: '/v1/versions/release', body: { image: name, force } });

const onJob = (action) => ({ name, region }) => ({ path: pathOf('jobs', name, action), body: { region } });

const onImage = (action) => async ({ name, region, account }) => {
  const { image } = await api.get('/v1/lookup', { image: name, region, account });
  return { path: pathOf('images', image.imageId, action) };
};

/** A remedy names a key by its name or by its ID. */
const onKey = (action) => async ({ name, region, account }) => {
  const named = (await api.get('/v1/keys', { region, account })).keys.filter((key) => key.name === name);
  return { path: pathOf('keys', named.length === 1 ? named[0].keyId : name, action), wait: (answer) => settled(answer, account) };
};

/** The page of "web", or of the shared "OWNER/web". */
const versionsPage = ({ name, account }) => address('versions', name.split('/').at(-1), { for: account, account: name.split('/').at(-2) });

/**
 * `form` must match the whole command, with its options sorted and without --account. So an option that the console does
 * not know is never dropped. A button opens a `page` or a `Dialog`, makes the change that `request` returns, or `run`s a
 * request that changes no state. Its texts are `remedy.ID` and `remedy.ID.done`. It asks first if the change has
 * consequences, or if there is also a text `remedy.ID.what`.
 */
const BUTTONS = [
  { id: 'force', form: /^image release VERSION --force$/, request: release },
  { id: 'release', form: /^image release VERSION$/, request: release },
  { id: 'repair', form: /^image repair \w+ --region$/, request: onImage('repair') },
  { id: 'verify', form: /^image verify \w+ --region$/, request: onImage('verify') },
  { id: 'delete', form: /^image delete VERSION$/, isDanger: true, request: ({ name }) => ({ path: '/v1/versions/delete', body: { image: name } }) },
  // The page of an image says what depends on it before it is deleted.
  { id: 'image', form: /^image delete NAME$/, page: ({ name, account }) => address('images', name, { for: account }) },
  { id: 'versions', form: /^image list NAME$/, may: anybody, page: versionsPage },
  { id: 'add', form: /^image replicate NAME --add$/, request: ({ name, add }) => ({ path: '/v1/names/replicate', body: { name, add: [{ region: add }] } }) },
  { id: 'forget', form: /^image follow NAME --host --region --stop$/, request: ({ name, region, host }) => ({ path: '/v1/names/hosts/remove', body: { image: name, region, host } }) },
  { id: 'retry', form: /^job retry NAME( --region)?$/, request: onJob('retry') },
  { id: 'resume', form: /^job resume NAME( --region)?$/, request: onJob('resume') },
  { id: 'enable', form: /^key enable NAME( --region)?$/, request: onKey('enable') },
  { id: 'keep', form: /^key cancel-deletion NAME( --region)?$/, request: onKey('cancel-deletion') },
  { id: 'logs', form: /^region logs NAME$/, may: administrator, page: ({ name }) => address('regions', name) },
  { id: 'hub', form: /^region set NAME --via$/, may: administrator, page: ({ name }) => address('regions', name) },
  { id: 'backup', form: /^backup create$/, may: administrator, run: () => api.post('/v1/backups', {}) },
  { id: 'notify', form: /^notify test NAME$/, may: administrator, run: ({ name }) => api.post(pathOf('webhooks', name, 'test'), {}) },
  { id: 'restore', form: /^confirm-restore$/, may: administrator, Dialog: ReviewRestore },
];

const FLAGS = ['--force', '--stop'];

/** The button for a remedy with the `values` of its arguments, if there is one that this session may use. */
export function buttonFor({ command, arguments: given }, session) {
  const names = [];
  const options = {};
  for (let i = 0; i < given.length; i++) {
    const word = given[i];
    if (word.startsWith('--')) options[word.slice(2)] = FLAGS.includes(word) || given[++i];
    else names.push(word);
  }
  const { account, ...others } = options;
  const line = [command, ...names.map((name) => (/:\d+$/.test(name) ? 'VERSION' : 'NAME')), ...Object.keys(others).sort().map((option) => '--' + option)].join(' ');
  const button = BUTTONS.find(({ form, may = mayChange }) => form.test(line) && may(session) && (!account || administrator(session)));
  const values = { ...options, name: names[0] };
  return button && { ...button, values, text: (part = '') => t('remedy.' + button.id + part, { ...values, name: account ? `${account}/${names[0]}` : names[0] }) };
}
