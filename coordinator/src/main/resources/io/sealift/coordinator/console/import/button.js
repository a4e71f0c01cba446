// The button that imports a disk. A file can also be dropped anywhere on its page.
import { html, useEffect, useState } from '../html.js';
import { t } from '../texts.js';
import { Icon } from '../parts/basics.js';
import { ImportDialog } from './dialog.js';

export function ImportButton({ region, name }) {
  const [open, setOpen] = useState(null);
  useEffect(() => {
    const over = (event) => event.preventDefault();
    const dropped = (event) => {
      event.preventDefault();
      const file = event.dataTransfer.files[0];
      if (file && !document.querySelector('dialog[open]')) setOpen({ file });
    };
    addEventListener('dragover', over);
    addEventListener('drop', dropped);
    return () => {
      removeEventListener('dragover', over);
      removeEventListener('drop', dropped);
    };
  }, []);
  return html`<button type="button" class="primary" onClick=${() => setOpen({})}><${Icon} name="plus" />${t(name ? 'import.version' : 'import')}</button>
    ${open && html`<${ImportDialog} dropped=${open.file} region=${region} name=${name} onClose=${() => setOpen(null)} />`}`;
}
