// The server's check of a copy, in one line for each region.
import { useEffect, useState } from '../html.js';
import { api } from '../api.js';
import { bytes, duration } from '../format.js';
import { knows, t } from '../texts.js';
import { failureText } from '../parts/basics.js';

const PAUSE = 400;
const AGAIN = 5000;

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
  if (free !== undefined && parts.length > 1 && sum('bytes') > free) return { tone: 'bad', text: t('problem.NO_SPACE') };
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

/**
 * Checks the requests shortly after each change, and again while there is a problem, because it can be fixed elsewhere.
 * `blocks` says that the copy cannot start now.
 */
export function useCheck(requests) {
  const wanted = JSON.stringify(requests);
  const [result, setResult] = useState({});
  useEffect(() => {
    if (requests.length === 0) return undefined;
    let over = false;
    let timer = 0;
    const ask = async () => {
      try {
        const answers = await Promise.all(requests.map((request) => api.post('/v1/jobs', { requestToken: 'check', ...request, dryRun: true })));
        const lines = {};
        answers.flatMap(({ targets }) => targets).forEach((target) => (lines[target.region] ??= []).push(target));
        Object.keys(lines).forEach((region) => (lines[region] = { ...lineOf(lines[region]), usualKey: usualKey(region, requests, lines[region]) }));
        if (over) return;
        setResult({ wanted, lines });
        if (Object.values(lines).some(({ tone }) => tone === 'bad')) timer = setTimeout(ask, AGAIN);
      } catch (failure) {
        if (!over) setResult({ wanted, lines: {}, failure });
      }
    };
    timer = setTimeout(ask, PAUSE);
    return () => {
      over = true;
      clearTimeout(timer);
    };
  }, [wanted]);
  if (result.wanted !== wanted) return { lines: result.lines || {}, blocks: true, text: t('plan.checking') };
  const isBad = Object.values(result.lines).some(({ tone }) => tone === 'bad');
  const ready = Object.values(result.lines).every(({ isPresent }) => isPresent) ? 'plan.present' : 'plan.ready';
  return { ...result, blocks: isBad, text: isBad ? t('plan.fix') : result.failure ? '' : t(ready) };
}
