// A figure with a chart of its history. Pointing at one chart shows the figures of that moment in all of them.

import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { formatAge, formatTime } from '../model/format.ts';
import { useColours } from './theme.tsx';

const COLOURS = ['--accent', '--muted'];
/** A shorter history leaves the left part of the chart empty. */
const SPAN_MS_MIN = 60_000;

interface MetricProps {
  readonly label: string;
  readonly timesMs: readonly number[];
  /** Null leaves a gap. */
  readonly values: readonly (number | null)[];
  readonly format: (value: number) => string;
  /** Moments that get a dashed line. */
  readonly marksMs?: readonly number[];
}

export function Metric({ label, timesMs, values, format, marksMs = [] }: MetricProps) {
  const [pointed, setPointed] = useState<number | null>(null);
  const colours = useColours(COLOURS);
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const marks = useRef(marksMs);
  marks.current = marksMs;

  useLayoutEffect(() => {
    const element = box.current!;
    const options = chartOptions(colours, () => marks.current, setPointed);
    const chart = new uPlot(options, [[], []], element);
    const resizing = new ResizeObserver(([{ contentRect }]) => chart.setSize(contentRect));
    resizing.observe(element);
    plot.current = chart;
    return () => {
      resizing.disconnect();
      chart.destroy();
    };
  }, [colours]);
  useLayoutEffect(
    () => plot.current!.setData([[...timesMs], [...values]]),
    [timesMs, values, colours],
  );

  const index = pointed !== null && pointed < values.length ? pointed : null;
  const value = values.at(index ?? -1) ?? null;
  const known = values.filter((one) => one !== null);
  const history =
    known.length === 0
      ? 'No history'
      : `From ${format(Math.min(...known))} to ${format(Math.max(...known))} in the last ${formatAge(timesMs.at(-1)! - timesMs[0])}`;
  return (
    <div class="metric">
      <span class="muted">{label}</span>
      <p>
        <strong>{value === null ? '–' : format(value)}</strong>
        {index !== null && <span class="muted">{formatTime(timesMs[index])}</span>}
      </p>
      <div class="chart" ref={box} role="img" aria-label={history} />
    </div>
  );
}

function chartOptions(
  [line, mark]: readonly string[],
  marksMs: () => readonly number[],
  onPoint: (index: number | null) => void,
): uPlot.Options {
  const drawMarks = (chart: uPlot): void => {
    const { ctx, bbox } = chart;
    ctx.save();
    ctx.strokeStyle = mark;
    ctx.lineWidth = devicePixelRatio;
    ctx.setLineDash([2 * devicePixelRatio, 2 * devicePixelRatio]);
    ctx.beginPath();
    for (const atMs of marksMs()) {
      const x = chart.valToPos(atMs, 'x', true);
      ctx.moveTo(x, 0);
      ctx.lineTo(x, bbox.top + bbox.height);
    }
    ctx.stroke();
    ctx.restore();
  };
  return {
    ...{ width: 0, height: 0, padding: [2, 0, 1, 0], pxAlign: false },
    legend: { show: false },
    axes: [{ show: false }, { show: false }],
    cursor: { y: false, drag: { x: false }, sync: { key: 'metrics' } },
    scales: {
      x: { time: false, range: (_, min, max) => [Math.min(min, max - SPAN_MS_MIN), max] },
      y: { range: (_, _min, max) => [0, max * 1.15 || 1] },
    },
    series: [
      {},
      { stroke: line, width: 1.5, fill: line.replace(')', ', 0.1)'), points: { show: false } },
    ],
    hooks: { draw: [drawMarks], setCursor: [({ cursor }) => onPoint(cursor.idx ?? null)] },
  };
}
