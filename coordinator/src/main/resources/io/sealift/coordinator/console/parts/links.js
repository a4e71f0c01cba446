// Links that lead somewhere. The API also names images and jobs that are deleted or belong to other accounts.
import { html, useEffect, useState } from '../html.js';
import { address } from '../address.js';
import { api, isMissing } from '../api.js';
import { nameOf } from '../format.js';
import { Id } from './basics.js';

const requests = new Map();

/** The object if it exists. Links that appear together and have the same target share one request. */
function find(path) {
  if (!requests.has(path)) {
    const answer = api.get(path).catch((failure) => !isMissing(failure) && failure.status !== 403 && {});
    requests.set(path, answer.finally(() => requests.delete(path)));
  }
  return requests.get(path);
}

/** An image or a job, with a link if the account can open it. With `named`, it is shown by its name if it has one. */
export function Link({ page, id, named }) {
  const [found, setFound] = useState(false);
  useEffect(() => {
    let over = false;
    setFound(false);
    find(`/v1/${page}/${encodeURIComponent(id)}`).then((answer) => over || setFound(answer));
    return () => {
      over = true;
    };
  }, [page, id]);
  if (named && found && found.name) return html`<a href=${address(page, id)}>${nameOf(found)}</a>`;
  return html`<${Id} id=${id} href=${found ? address(page, id) : undefined} />`;
}
