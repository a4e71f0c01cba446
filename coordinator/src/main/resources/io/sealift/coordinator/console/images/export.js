// Exports an image to files.
import { html } from '../html.js';
import { t } from '../texts.js';
import { Commands, Field } from '../parts/basics.js';

const FORMATS = ['raw', 'qcow2', 'vmdk', 'vhd'];

/** The command line writes the files where it runs. The agents of the region write them to a bucket. */
export function Export({ image, mayChange, onExport }) {
  const submit = (event) => {
    event.preventDefault();
    onExport(Object.fromEntries(new FormData(event.target)));
  };
  return html`<details class="card export"><summary>${t('image.export')}</summary><p>${t('image.export.how')}</p>
    <${Commands} lines=${[`sealift image export ${image.imageId} --output disk.qcow2`]} />
    ${mayChange && image.keyName === 'default' && html`<p>${t('image.export.into', { account: image.owner })}</p>
      <form class="row form" onSubmit=${submit}>
        <${Field} id="export-bucket" label=${t('image.export.bucket')}><input id="export-bucket" name="bucket" required minlength="3" maxlength="63" autocomplete="off" /><//>
        <${Field} id="export-format" label=${t('image.export.format')}><select id="export-format" name="format">${FORMATS.map((format) => html`<option key=${format}>${format}</option>`)}</select><//>
        <button>${t('image.export')}</button></form>`}
  </details>`;
}
