// One pixel of the canvas is one cell; CSS stretches it. Each heat column of the view is a row here, the newest on top,
// so that a slot stands under its owner.

import { HEAT_CELL_SLOTS, type HeatColumn, type HotSlot } from '@slotmesh/observer';
import type { TargetedKeyboardEvent, TargetedPointerEvent } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type Cluster, SLOT_COUNT } from '../model/cluster.ts';
import { formatAge, formatAmount, formatBytes, formatCount, formatTime } from '../model/format.ts';
import { useColours } from '../parts/theme.tsx';

const CELLS = SLOT_COUNT / HEAT_CELL_SLOTS;
/** A shorter history leaves the lower part empty. */
const ROWS_MIN = 12;
/** The hottest colour needs this multiple of the mean, so that an even load looks calm. */
const HOT_FACTOR_MIN = 8;
/** Rates that are older than two rows are marked. */
const STALE_MS = 10_000;
const RAMP = ['--heat-0', '--heat-1', '--heat-2', '--heat-3', '--heat-4'];
const TICKS = [0, 4096, 8192, 12_288, 16_383];

const FORMATS: Record<HotSlot['metric'], (value: number) => string> = {
  operations: (value) => `${value < 10 ? value.toFixed(1) : formatCount(value)} ops/s`,
  keys: (value) => formatAmount(value, 'key'),
  bytes: formatBytes,
};

interface HeatMapProps {
  readonly columns: readonly HeatColumn[];
  readonly metric: HotSlot['metric'];
  readonly cluster: Cluster;
}

export function HeatMap({ columns, metric, cluster }: HeatMapProps) {
  const [cursor, setCursor] = useState({ cell: 0, row: 0 });
  const canvas = useRef<HTMLCanvasElement>(null);
  const ramp = useColours(RAMP);
  const height = Math.max(ROWS_MIN, columns.length);
  useLayoutEffect(
    () => paint(canvas.current!, columns.map((column) => column[metric]).reverse(), ramp),
    [columns, metric, ramp],
  );

  const { cell } = cursor;
  const row = clamp(cursor.row, columns.length);
  const onPointerMove = (event: TargetedPointerEvent<HTMLElement>): void => {
    const box = event.currentTarget.getBoundingClientRect();
    setCursor({
      cell: clamp(((event.clientX - box.left) / box.width) * CELLS, CELLS),
      row: ((event.clientY - box.top) / box.height) * height,
    });
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLElement>): void => {
    if (event.key !== 'ArrowUp' && event.key !== 'ArrowDown') return;
    event.preventDefault();
    setCursor({ cell, row: row + (event.key === 'ArrowUp' ? -1 : 1) });
  };
  const reading = readingOf(columns.at(-1 - row)!, cell, { metric, cluster });
  const newest = columns.at(-1)!;
  const ageMs = metric === 'operations' ? (newest.operationsAgeMs ?? 0) : 0;
  const hottest = newest.hottest.filter((one) => one.metric === metric && one.value > 0);
  return (
    <figure class="heat">
      <div class="heat-times muted" aria-hidden="true">
        <div style={{ height: `${(100 * columns.length) / height}%` }}>
          <time>{formatTime(newest.atMs)}</time>
          {columns.length > 2 && <time>{formatTime(columns[0].atMs)}</time>}
        </div>
      </div>
      <div class="heat-cells" onPointerMove={onPointerMove} onPointerDown={onPointerMove}>
        <canvas ref={canvas} width={CELLS} height={height} />
        <input
          type="range"
          max={CELLS - 1}
          value={cell}
          aria-label="Heat map. Left and right choose the slots, up and down the time."
          aria-valuetext={reading.join(', ')}
          onInput={({ currentTarget }) => setCursor({ cell: currentTarget.valueAsNumber, row })}
          onKeyDown={onKeyDown}
        />
        <div
          class="heat-cursor"
          style={{ '--x': `${cell / CELLS}`, '--y': `${row / height}`, '--rows': `${height}` }}
          aria-hidden="true"
        >
          <p>
            <strong>{reading[0]}</strong> in {reading[1]}
            <br />
            <span class="muted">{reading.slice(2).join(' · ')}</span>
          </p>
        </div>
      </div>
      <div class="heat-ticks muted" aria-hidden="true">
        {TICKS.map((slot) => (
          <span key={slot}>{slot}</span>
        ))}
      </div>
      <figcaption>
        <span class="muted">{hottest.length > 0 ? 'Top slots' : `No ${metric} in any slot`}</span>
        {hottest.map(({ slot, value }) => (
          <span key={slot} style={cluster.styleOf(cluster.ownerOf(slot)?.primary ?? '')}>
            <span class="swatch" /> <strong>{slot}</strong>{' '}
            <span class="muted">{FORMATS[metric](value)}</span>
          </span>
        ))}
        {ageMs > STALE_MS && (
          <span class="badge" data-tone="warning">
            measured up to {formatAge(ageMs)} ago
          </span>
        )}
        <span class="heat-legend muted" aria-hidden="true">
          less <span /> more
        </span>
      </figcaption>
    </figure>
  );
}

/** The value, the slots, their owners and the time of one cell. */
function readingOf(
  column: HeatColumn,
  cell: number,
  { metric, cluster }: Omit<HeatMapProps, 'columns'>,
): string[] {
  const first = cell * HEAT_CELL_SLOTS;
  const value = column[metric]?.[cell];
  const slots = Array.from({ length: HEAT_CELL_SLOTS }, (_, i) => first + i);
  const owners = [...new Set(slots.flatMap((slot) => cluster.ownerOf(slot)?.primary ?? []))];
  return [
    value === undefined ? 'Not measured' : FORMATS[metric](value),
    `slots ${first}–${slots.at(-1)}`,
    owners.length === 1 ? cluster.nameOf(owners[0]) : formatAmount(owners.length, 'owner'),
    formatTime(column.atMs),
  ];
}

/** The scale is logarithmic above the mean, so one very hot cell does not hide all others. */
function paint(
  canvas: HTMLCanvasElement,
  rows: readonly (readonly number[] | null)[],
  ramp: readonly string[],
): void {
  let [sum, count, peak] = [0, 0, 0];
  for (const row of rows) {
    for (const value of row ?? []) {
      sum += value;
      count++;
      peak = Math.max(peak, value);
    }
  }
  const mean = sum / count || 1;
  const top = Math.log1p(Math.max(HOT_FACTOR_MIN, peak / mean));
  const stops = ramp.map((colour) => colour.match(/\d+/g)!.map(Number));
  const image = new ImageData(canvas.width, canvas.height);
  for (const [y, row] of rows.entries()) {
    row?.forEach((value, x) => {
      const position = (Math.log1p(value / mean) / top) * (stops.length - 1);
      const below = clamp(position, stops.length - 1);
      const [from, to] = [stops[below], stops[below + 1]];
      const pixel = 4 * (y * CELLS + x);
      for (let i = 0; i < 3; i++) {
        image.data[pixel + i] = from[i] + (to[i] - from[i]) * (position - below);
      }
      image.data[pixel + 3] = 255;
    });
  }
  canvas.getContext('2d')!.putImageData(image, 0, 0);
}

/** The nearest index of an array with this length. */
function clamp(position: number, length: number): number {
  return Math.max(0, Math.min(length - 1, Math.floor(position)));
}
