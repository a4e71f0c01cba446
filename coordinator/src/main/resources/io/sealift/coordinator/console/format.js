// Numbers and times in English. Times are in the browser's time zone.
import { t } from './texts.js';

// The browser's regional variant of English, such as en-GB, if there is one.
const locale = () => navigator.languages.find((tag) => tag.slice(0, 2).toLowerCase() === 'en') || 'en';

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

export function bytes(count) {
  let value = count;
  let unit = 0;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  const digits = unit === 0 || value >= 100 ? 0 : 1;
  return new Intl.NumberFormat(locale(), { maximumFractionDigits: digits }).format(value) + '\u00a0' + UNITS[unit];
}

/** "8.8 of 252 MiB sent, 96 % saved" */
export function sentText(sent, total) {
  const saved = Math.floor((100 * (total - sent)) / total);
  if (!(saved >= 1)) return t('sent.all', { sent: bytes(sent) });
  const [number, unit] = bytes(sent).split(/\u00a0(?=\w*B$)/);
  return t('sent', { sent: bytes(total).endsWith('\u00a0' + unit) ? number : bytes(sent), total: bytes(total), saved });
}

export const rate = (perSecond) => t('rate', { bytes: bytes(perSecond) });

export function time(iso, timeStyle = 'short') {
  return new Intl.DateTimeFormat(locale(), { dateStyle: 'medium', timeStyle }).format(new Date(iso));
}

const DAY = 86400000;

/** A time as people say it: "08:50", "tomorrow 08:50", or with its date. */
export function moment(iso) {
  const distance = Math.round((new Date(iso).setHours(0, 0, 0, 0) - new Date().setHours(0, 0, 0, 0)) / DAY);
  if (Math.abs(distance) > 1) return time(iso);
  const hour = new Intl.DateTimeFormat(locale(), { timeStyle: 'short' }).format(new Date(iso));
  return distance === 0 ? hour : t(distance > 0 ? 'tomorrow' : 'yesterday', { hour });
}

/** Rewrites the UTC times in a sentence of the coordinator, which does not know the reader's time zone. */
export const readable = (text) => text?.replace(/(\d{4}-\d\d-\d\d)[T ]([\d:.]+)(?:Z| UTC)/g, (whole, day, hour) => {
  const iso = `${day}T${hour}Z`;
  return Number.isNaN(Date.parse(iso)) ? whole : moment(iso);
}).replace(/\b(?:on|at) (?=tomorrow|yesterday)/g, '');

const AGES = [['second', 60], ['minute', 60], ['hour', 24], ['day', 30], ['month', 12], ['year', Infinity]];

/** The time relative to now, such as "3 min ago". */
export function ago(iso) {
  let count = (new Date(iso) - Date.now()) / 1000;
  let unit = 0;
  while (Math.abs(Math.round(count)) >= AGES[unit][1]) {
    count /= AGES[unit][1];
    unit++;
  }
  // Clocks differ, and a time of a few seconds is out of date when it is read.
  if (unit === 0) return t('now');
  return new Intl.RelativeTimeFormat(locale(), { style: 'short' }).format(Math.round(count), AGES[unit][0]);
}

/** Time of day, from seconds since 1970. */
export const clock = (seconds) => new Intl.DateTimeFormat(locale(), { timeStyle: 'medium' }).format(new Date(seconds * 1000));

/** No line breaks between a number and its unit. */
export const duration = (seconds) => durationText(seconds).replaceAll(' ', '\u00a0');

export const days = (count) => new Intl.NumberFormat(locale(), { style: 'unit', unit: 'day', unitDisplay: 'long', maximumFractionDigits: 1 }).format(count);

function durationText(seconds) {
  if (seconds < 60) return t('seconds', { n: Math.max(1, Math.round(seconds)) });
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) return t('minutes', { n: minutes });
  return t(minutes % 60 === 0 ? 'hours.whole' : 'hours', { n: Math.floor(minutes / 60), m: minutes % 60 });
}

/** A new request token. */
export function token() {
  const random = crypto.getRandomValues(new Uint8Array(16));
  return 'c-' + Array.from(random, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** The name of an image with its version, or of a snapshot. Copies of other programs can have none: then it is the ID. */
export const nameOf = ({ name, ecsName, version, imageId, snapshotId }) => ecsName || (name && version && name !== imageId ? `${name}:${version}` : name || imageId || snapshotId);

/** Returns the request token for a request. Equal requests in a row get the same token, so a repeated one runs once. */
export function tokens() {
  let last = {};
  return (wish) => {
    const text = JSON.stringify(wish);
    if (last.text !== text) last = { text, token: token() };
    return last.token;
  };
}
