// The server's check of a copy, in one line for each region.
import { bytes, duration } from '../format.js';
import { knows, t } from '../texts.js';
import { failureText } from '../parts/basics.js';

/** The text for a problem that must be fixed before the copy. */
function problemText(problem) {
  if (problem.code === 'SOURCE_UNREACHABLE' || problem.reason === 'NOT_AT_HUB') return problem.message;
  if (problem.reason === 'VERSION_HAS_OTHER_KEY') return t('problem.otherKey');
  if (problem.code === 'CONFLICT' && problem.field.endsWith('keyId')) return t('problem.KEY_DISABLED');
  return knows('problem.' + problem.code) ? t('problem.' + problem.code) : failureText(problem);
}

/** The result for a region, of all copies into it. */
function lineOf(parts) {
  const sum = (field) => parts.reduce((total, part) => total + (part[field] || 0), 0);
  const free = parts.find(({ present }) => !present)?.storeFreeBytes;
  const isKnown = parts.every(({ estimatedTransferBytes }) => estimatedTransferBytes !== undefined);
  const data = isKnown && sum('estimatedTransferBytes') < sum('bytes') ? t('plan.send', { bytes: bytes(sum('bytes')), sent: bytes(sum('estimatedTransferBytes')) }) : t('plan.send.most', { bytes: bytes(sum('bytes')) });
  const bad = parts.find(({ problem }) => problem);
  if (bad) return { tone: 'bad', text: problemText(bad.problem) };
  if (parts.every(({ present }) => present)) return { tone: 'good', text: t('plan.present'), isPresent: true };
  if (free !== undefined && parts.length > 1 && sum('estimatedAddedBytes') > free) return { tone: 'bad', text: t('problem.NO_SPACE') };
  if (free === undefined) return { tone: 'warn', text: t('plan.noagent') };
  const place = Math.max(...parts.map(({ queuePlace }) => queuePlace));
  return {
    tone: 'good',
    text: [
      data,
      parts.length === 1 && parts[0].base && t('plan.base', parts[0].base),
      parts.find(({ route }) => route.length > 2)?.route.join(' → ') ?? parts.find(({ waitingReason }) => waitingReason)?.waitingReason,
      sum('estimatedSeconds') > 0 && t('plan.time.about', { time: duration(sum('estimatedSeconds')) }),
      place > 0 && t('plan.place', { n: place }),
    ].filter(Boolean).join(' · '),
  };
}

/** The name of the key that all copies into a region get, if their requests choose none. It may come from a rule. */
function usualKey(region, requests, parts) {
  const isChosen = requests.some(({ targets }) => targets.some((target) => target.region === region && target.encrypt));
  return !isChosen && parts.every(({ keyName }) => keyName === parts[0].keyName) ? parts[0].keyName : undefined;
}

/** The `lines` by region for a dry run. `blocks` says that the copy cannot start now. */
export function checkOf({ requests = [], previews = [], isStale }) {
  const lines = {};
  previews.flatMap(({ targets }) => targets).forEach((target) => (lines[target.region] ??= []).push(target));
  Object.keys(lines).forEach((region) => (lines[region] = { ...lineOf(lines[region]), usualKey: usualKey(region, requests.map(({ body }) => body), lines[region]) }));
  const blocks = Object.values(lines).some(({ tone }) => tone === 'bad');
  const ready = Object.values(lines).every(({ isPresent }) => isPresent) ? 'plan.present' : 'plan.ready';
  return { lines, blocks, text: isStale ? t('plan.checking') : blocks ? t('plan.fix') : previews.length > 0 && t(ready) };
}
