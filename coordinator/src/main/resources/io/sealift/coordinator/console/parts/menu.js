// Menus and other panels that open below a button.
import { html, useLayoutEffect, useRef, useState } from '../html.js';
import { Icon } from './basics.js';

// Pixels between a panel and the left edge of the screen.
const EDGE = 8;

/** A button that opens a panel. Escape, a click elsewhere and leaving with Tab close it. */
export function Popup({ label, text, role, children }) {
  const [open, setOpen] = useState(false);
  const box = useRef(null);
  const close = () => {
    setOpen(false);
    // A dialog that opens next returns the focus to this button.
    box.current.firstElementChild.focus();
  };
  // Before the next key is read, the focus is in the menu.
  useLayoutEffect(() => {
    if (!open) return undefined;
    const panel = box.current.lastElementChild;
    const { bottom, left } = panel.getBoundingClientRect();
    if (bottom > innerHeight) panel.dataset.up = '';
    if (left < EDGE) panel.style.translate = `${EDGE - left}px`;
    const first = panel.querySelector('[role=menuitem]');
    if (first) first.focus();
    const pressed = (event) => box.current.contains(event.target) || setOpen(false);
    addEventListener('pointerdown', pressed, true);
    return () => removeEventListener('pointerdown', pressed, true);
  }, [open]);
  const left = ({ relatedTarget }) => relatedTarget && !box.current.contains(relatedTarget) && setOpen(false);
  const typed = (event) => {
    if (!open) return;
    if (event.key === 'Escape') {
      event.preventDefault();
      close();
      return;
    }
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const items = [...box.current.querySelectorAll('[role=menuitem]')];
    if (!step || items.length === 0) return;
    event.preventDefault();
    items[(items.indexOf(document.activeElement) + step + items.length) % items.length].focus();
  };
  return html`<span class="popup" ref=${box} onKeyDown=${typed} onFocusOut=${left}>
    <button type="button" class=${text ? 'quiet' : 'quiet only-icon'} aria-label=${label} aria-haspopup=${role} aria-expanded=${open} onClick=${() => setOpen(!open)}>${text || html`<${Icon} name="more" />`}</button>
    ${open && html`<div class="panel" role=${role}>${children(close)}</div>`}</span>`;
}

/**
 * A menu of actions.
 *
 * @param items [{text, onPress, danger?, why?}]; `why` is the reason why the action is impossible now. False items are skipped
 */
export function Menu({ label, text, items }) {
  const shown = items.filter(Boolean);
  if (shown.length === 0) return null;
  return html`<${Popup} label=${label} text=${text} role="menu">${(close) => shown.map(({ text: name, onPress, danger, why }) => html`<button key=${name} type="button" role="menuitem"
    class=${danger ? 'danger' : ''} aria-disabled=${why ? 'true' : null} onClick=${() => {
      if (why) return;
      close();
      onPress();
    }}><span>${name} ${why && html`<span class="small">${why}</span>`}</span></button>`)}<//>`;
}
