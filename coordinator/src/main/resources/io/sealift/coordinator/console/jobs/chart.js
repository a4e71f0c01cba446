// The rate of each target over time. After a restart, the server knows only the last hour.
import { html, useEffect, useRef, useState } from '../html.js';
import { bytes, clock } from '../format.js';
import { t } from '../texts.js';

const HEIGHT = 190;
const LEAST_SECONDS = 60;
const STEPS = Array.from({ length: 45 }, (each, power) => 2 ** power);
const COLOURS = ['--chart-1', '--chart-2', '--chart-3', '--chart-4', '--chart-5'];

/** Agents report whole blocks. At the lowest rate limit, a block takes this long. */
const BLOCK_SECONDS = 8;

/** The steps without the current one, and without those whose block may still come. */
function complete({ bytes, stepSeconds }) {
  const past = bytes.slice(0, -1);
  const end = past.findLastIndex((count) => count > 0) + 1;
  return (past.length - end) * stepSeconds <= BLOCK_SECONDS ? past.slice(0, end) : past;
}

/** Times, and the rates of each region at these times. */
function ratesOf(timeline, running) {
  const regions = timeline.targets.filter((target) => target.rates);
  const points = {};
  for (const { region, rates } of regions) {
    const bytes = running ? complete(rates) : rates.bytes;
    bytes.forEach((count, i) => {
      ((points[Date.parse(rates.since) / 1000 + i * rates.stepSeconds] ??= {})[region] = count / rates.stepSeconds);
    });
  }
  const times = Object.keys(points).map(Number).sort((a, b) => a - b);
  return { times, rates: Object.fromEntries(regions.map(({ region }) => [region, times.map((at) => points[at][region] ?? null)])) };
}

/** Whether the page is dark. The chart is a bitmap, so it must be drawn again when the colours change. */
function useDark() {
  const [scheme] = useState(() => matchMedia('(prefers-color-scheme: dark)'));
  const [dark, setDark] = useState(scheme.matches);
  useEffect(() => {
    const changed = () => setDark(scheme.matches);
    scheme.addEventListener('change', changed);
    return () => scheme.removeEventListener('change', changed);
  }, []);
  return dark;
}

export function Chart({ timeline, running }) {
  const rates = ratesOf(timeline, running);
  const dark = useDark();
  const box = useRef(null);
  const plot = useRef(null);
  const regions = Object.keys(rates.rates);
  const count = rates.times.length;
  const enough = count > 1;
  useEffect(() => {
    if (!enough || !window.uPlot) return undefined;
    const style = getComputedStyle(document.documentElement);
    const colour = (name) => style.getPropertyValue(name).trim();
    const axis = { font: getComputedStyle(box.current).font, stroke: colour('--soft'), grid: { stroke: colour('--line'), width: 1 }, ticks: { show: false }, gap: 10 };
    const width = () => Math.max(200, box.current.clientWidth);
    plot.current = new window.uPlot({
      width: width(),
      height: HEIGHT,
      padding: [null, 44, null, null], // Room for half of the last time.
      legend: { live: false },
      series: [{}, ...regions.map((region, i) => ({ label: region, stroke: colour(COLOURS[timeline.targets.findIndex((each) => each.region === region) % COLOURS.length]), width: 2, spanGaps: true, points: { show: false }, dash: i ? [4 + 4 * i, 4] : [] }))],
      axes: [{ ...axis, space: 100, values: (u, values) => values.map(clock) }, { ...axis, size: 88, incrs: STEPS, values: (u, values) => values.map((value) => t('rate', { bytes: bytes(value) })) }],
      scales: { x: { range: (u, first, last) => [Math.min(first, last - LEAST_SECONDS), last] }, y: { range: (u, low, high) => [0, Math.max(1, high * 1.1)] } },
    }, [rates.times, ...regions.map((region) => rates.rates[region])], box.current);
    const resized = () => plot.current && plot.current.setSize({ width: width(), height: HEIGHT });
    addEventListener('resize', resized);
    return () => {
      removeEventListener('resize', resized);
      plot.current.destroy();
      plot.current = null;
    };
  }, [enough, regions.join(), dark]);
  useEffect(() => {
    if (plot.current) plot.current.setData([rates.times, ...regions.map((region) => rates.rates[region])]);
  }, [count, rates.times[count - 1]]);
  const last = regions.map((region) => `${region}: ${t('rate', { bytes: bytes(rates.rates[region].findLast((each) => each !== null) || 0) })}`).join(', ');
  return html`<section class="card chart"><h2>${t('chart')}</h2>${enough
    ? html`<div ref=${box} role="img" aria-label=${t('chart.now', { rates: last })}></div>`
    : html`<p class="soft">${t(running ? 'chart.none' : 'chart.gone')}</p>`}</section>`;
}
