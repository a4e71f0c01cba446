// The part of the address after # holds the whole view, so every view can be saved and shared:
// #/images?region=north&search=web
import { useEffect, useState } from './html.js';

/** Decodes a part of the address. A malformed part, typed by hand, stays as it is. */
function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch (e) {
    return part;
  }
}

/** The view that the address names now. Without a page, it means the first page of the session. */
export function currentView() {
  const [path, query] = location.hash.slice(1).split('?', 2);
  const parts = path.split('/').filter(Boolean).map(decoded);
  return { page: parts[0] || '', id: parts[1] || '', query: Object.fromEntries(new URLSearchParams(query || '')) };
}

/** The address of a view, without empty parameters. Keeps the region and the group unless others are given. */
export function address(page, id, query = {}) {
  const { region, group } = currentView().query;
  const given = Object.entries({ region, group, ...query }).filter(([, value]) => value !== '' && value !== undefined);
  const path = '#/' + page + (id ? '/' + encodeURIComponent(id) : '');
  return given.length ? path + '?' + new URLSearchParams(given) : path;
}

/** The current view. Updates when the address changes. */
export function useAddress() {
  const [view, setView] = useState(currentView);
  useEffect(() => {
    const changed = () => setView(currentView());
    addEventListener('hashchange', changed);
    return () => removeEventListener('hashchange', changed);
  }, []);
  return view;
}

/** Opens a view. With `replace`, the browser's back button skips the current one. */
export function go(to, replace = false) {
  if (replace) {
    history.replaceState(null, '', to);
    dispatchEvent(new HashChangeEvent('hashchange'));
  } else {
    location.hash = to;
  }
}
