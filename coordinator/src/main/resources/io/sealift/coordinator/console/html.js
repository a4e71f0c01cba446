// Preact without a build step: markup in tagged templates. A value in a template is always text, never markup.
import { createContext, h, render, Fragment } from './lib/preact.js';
import htm from './lib/htm.js';

const markup = htm.bind(h);
const spaced = new WeakMap();

// htm deletes line breaks, so a word and the element on the next line would stick together. HTML shows a space.
function withSpaces(strings) {
  let result = spaced.get(strings);
  if (!result) {
    result = strings.map((part) => part.replace(/\s*\n\s*/g, ' '));
    result[0] = result[0].trimStart();
    result[result.length - 1] = result[result.length - 1].trimEnd();
    spaced.set(strings, result);
  }
  return result;
}

export const html = (strings, ...values) => markup(withSpaces(strings), ...values);
export { createContext, render, Fragment };
export { useContext, useState, useEffect, useLayoutEffect, useRef, useMemo } from './lib/hooks.js';
