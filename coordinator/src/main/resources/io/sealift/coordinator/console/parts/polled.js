// Data that a page loads again and again.
import { useEffect, useState } from '../html.js';
import { currentView } from '../address.js';
import { useWatched } from './watched.js';

/** The audit log records each look at one other account. */
export const AUDITED_PAUSE = 15000;

const shown = new Set();

/** Loads all values of the page at once, after a change that can affect any of them. */
export const reloadAll = () => shown.forEach((again) => again());

/**
 * Loads a value again and again while a person uses the page. `pause(value)` sets the time between two loads, and
 * `again()` loads at once. With a new key, the old value stays and `busy` is set until the new one is loaded.
 */
export function usePolled(load, key, pause) {
  const watched = useWatched();
  const [found, setFound] = useState({ key: null });
  const [round, setRound] = useState(0);
  const again = () => setRound((before) => before + 1);
  useEffect(() => {
    if (!watched) return undefined;
    let over = false;
    let timer = 0;
    const ask = async () => {
      let next = 5000;
      try {
        const value = await load();
        if (over) return;
        setFound({ key, value });
        next = Math.max(pause(value), currentView().query.for ? AUDITED_PAUSE : 0);
      } catch (failure) {
        if (over) return;
        setFound((before) => ({ key, value: before.key === key ? before.value : undefined, failure }));
      }
      timer = setTimeout(ask, next);
    };
    ask();
    shown.add(again);
    return () => {
      shown.delete(again);
      over = true;
      clearTimeout(timer);
    };
  }, [key, round, watched]);
  return found.key === key ? { ...found, again } : { value: found.value, busy: true, again };
}
