// All parts of the design system on one page, for those who build pages. It is English only.
import { html, useState } from './html.js';
import { Alert, Bar, Commands, Digest, Empty, Field, Heading, Icon, Id, Progress, State, When } from './parts/basics.js';
import { Asking } from './parts/dialog.js';
import { Choice, Search } from './parts/filters.js';
import { Menu } from './parts/menu.js';
import { Pages, Table } from './parts/table.js';

const STATES = ['AVAILABLE', 'CREATING', 'WAITING', 'UNREACHABLE', 'FAILED'];
const ROWS = STATES.map((state, i) => ({ id: 'm-4hbn88qc6qi1ct' + i, name: i === 2 ? 'a-name-that-is-much-longer-than-the-column-in-which-it-has-to-find-its-place' : 'web-' + i, state, size: 40 + i }));

const Part = ({ title, children }) => html`<section class="card"><h2>${title}</h2>${children}</section>`;

export function Design() {
  const [selected, setSelected] = useState([]);
  const [asking, setAsking] = useState('');
  const items = [{ text: 'Copy', onPress: () => {} }, { text: 'Verify', why: 'Available images only', onPress: () => {} }, { text: 'Delete', danger: true, onPress: () => setAsking('danger') }];
  const columns = [
    { id: 'name', label: 'Name', sort: { ascending: 'name' }, cell: ({ name }) => html`<a class="name cut" title=${name} href="#/design">${name}</a>` },
    { id: 'status', label: 'State', cell: ({ state }) => html`<${State} state=${state} />` },
    { id: 'size', label: 'Size', align: 'end', cell: ({ size }) => size + ' GiB' },
    { id: 'id', label: 'ID', cell: ({ id }) => html`<${Id} id=${id} />` },
    { id: 'actions', label: 'Actions', cell: ({ name }) => html`<${Menu} label=${'Actions for ' + name} items=${items} />` },
  ];
  return html`<${Heading} title="Design system" facts="Pages use these parts and add no styles."><button type="button" class="primary"><${Icon} name="plus" />One clear action</button><//>
    <${Part} title="Text"><h1>Page title</h1><h2>Section</h2><h3>Part</h3><p>Text with a <a href="#/design">link</a> and <code>code</code>.</p><p class="soft">Less important</p><p class="hint">A hint</p><//>
    <${Part} title="Buttons"><div class="row"><button type="button" class="primary">Primary</button> <button type="button">Plain</button> <button type="button" class="danger">Danger</button>
      <button type="button" class="primary danger">Confirm danger</button> <button type="button" disabled>Disabled</button> <button type="button" class="link">Link</button> <${Menu} label="More" items=${items} /></div><//>
    <${Part} title="Fields"><div class="filters"><${Search} label="Search by name" value="" onSearch=${() => {}} /> <${Choice} id="choice" label="Region" value="" options=${[['', 'All regions'], ['north', 'north']]} onChoose=${() => {}} /></div>
      <${Field} id="field" label="Name" hint="2 to 128 characters"><input id="field" aria-describedby="field-hint" /><//><//>
    <${Part} title="States"><div class="row">${STATES.map((state) => html`<${State} key=${state} state=${state} />`)} <span class="badge">badge</span></div><//>
    <${Part} title="Progress, times and IDs"><${Progress} value=${64} label="Progress" /><p><${Bar} value=${95} label="Store" tone="bad" /></p>
      <p><${When} at=${new Date(Date.now() - 200000).toISOString()} /> <${Id} id="m-4hbn88qc6qi1ctsnam5u" /> <${Digest} digest=${'sl1-' + '9f3c71ab'.repeat(8)} /></p><//>
    <${Part} title="Messages"><${Alert}>An error says what happened and what to do next.<//><${Alert} kind="warn">A warning<//><${Alert} kind="good">A result<//><${Alert} kind="info">Information<//><//>
    <${Part} title="Table"><${Table} caption="Images" columns=${columns} rows=${ROWS} rowKey=${({ id }) => id} selected=${selected} onSelect=${setSelected} labelOf=${({ name }) => 'Select ' + name}
      order="name" onOrder=${() => {}} below=${({ state }) => state === 'FAILED' && html`<${Alert}>The reason is below its row.<//>`} /><${Pages} offset=${50} size=${50} total=${180} onOffset=${() => {}} /><//>
    <${Part} title="Dialogs"><div class="row"><button type="button" onClick=${() => setAsking('plain')}>Ask</button> <button type="button" class="danger" onClick=${() => setAsking('danger')}>Ask before danger</button></div><//>
    <${Part} title="Nothing to show"><${Empty} title="No images yet"><p>Say what to do next:</p><${Commands} lines=${['sealift image import disk.qcow2 --region north']} /><//><//>
    ${asking && html`<${Asking} title=${asking === 'danger' ? 'Delete web in north?' : 'Change limit'} go=${asking === 'danger' ? 'Delete' : 'Save'} ready danger=${asking === 'danger' && 'The image and its snapshots are deleted for good.'}
      onClose=${() => setAsking('')} onDone=${() => setAsking('')}><p>What depends on it is here.</p><//>`}`;
}
