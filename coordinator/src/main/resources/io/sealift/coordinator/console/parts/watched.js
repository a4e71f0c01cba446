// Whether a person uses the page: it is visible, and the last input was less than 10 minutes ago. An unused page
// sends no requests. They would load the server and keep an unused session alive.
import { useEffect, useState } from '../html.js';

const TIMEOUT = 600000;
const TOUCHES = ['pointerdown', 'pointermove', 'keydown', 'wheel', 'touchstart'];

const listeners = new Set();
let watched = false;
let timer = 0;

function tell(now) {
  if (now === watched) return;
  watched = now;
  listeners.forEach((listener) => listener(now));
}

function touched() {
  clearTimeout(timer);
  if (!document.hidden) timer = setTimeout(() => tell(false), TIMEOUT);
  tell(!document.hidden);
}

TOUCHES.forEach((touch) => addEventListener(touch, touched, { capture: true, passive: true }));
document.addEventListener('visibilitychange', touched);
touched();

/** Whether a person uses the page. Updates when that changes. */
export function useWatched() {
  const [now, setNow] = useState(watched);
  useEffect(() => {
    setNow(watched);
    listeners.add(setNow);
    return () => listeners.delete(setNow);
  }, []);
  return now;
}
