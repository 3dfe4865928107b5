// The slots from left to right: by owner on top, and their load below it, with the past further down.

import type { HotSlot, SlotRange } from '@slotmesh/observer';
import { useMemo, useState } from 'preact/hooks';
import { type Cluster, SLOT_COUNT } from '../model/cluster.ts';
import { formatCount } from '../model/format.ts';
import { Empty, Panel } from '../parts/panel.tsx';
import { Segmented } from '../parts/segmented.tsx';
import { HeatMap } from './heat-map.tsx';
import type { ViewProps } from './props.ts';

/** A narrower range has no room for its owner's address. */
const LABELLED_SLOTS_MIN = SLOT_COUNT / 10;

const METRICS = [
  { value: 'operations', label: 'Operations' },
  { value: 'keys', label: 'Keys' },
  { value: 'bytes', label: 'Bytes' },
] as const;

export function Slots({ view: { heat, heatAdvice, migrations }, cluster }: ViewProps) {
  const [chosen, choose] = useState<HotSlot['metric'] | null>(null);
  return useMemo(() => {
    const has = (metric: HotSlot['metric']) => heat.some((column) => column[metric] !== null);
    const metric = chosen ?? (heat.length === 0 || has('operations') ? 'operations' : 'keys');
    return (
      <Panel
        title="Slots"
        class="slots"
        summary="by owner, and over time"
        tools={<Segmented label="Heat map" options={METRICS} value={metric} onChange={choose} />}
      >
        <div class="panel-body">
          <Owners cluster={cluster} moving={migrations.flatMap(({ slots }) => slots)} />
          {has(metric) ? (
            <HeatMap columns={heat} metric={metric} cluster={cluster} />
          ) : heat.length === 0 ? (
            <Empty title="Measuring the slots">The first row appears in a few seconds.</Empty>
          ) : (
            <Empty title={`The nodes do not report ${metric} by slot`}>{heatAdvice}</Empty>
          )}
        </div>
      </Panel>
    );
  }, [heat, heatAdvice, migrations, cluster, chosen]);
}

function Owners({ cluster, moving }: { cluster: Cluster; moving: readonly SlotRange[] }) {
  const owned = cluster.serving.reduce((sum, { slotCount }) => sum + slotCount, 0);
  const label = `${formatCount(owned)} of 16,384 slots have an owner. The table of nodes lists them.`;
  return (
    <div class="owners" role="img" aria-label={label}>
      <svg viewBox={`0 0 ${SLOT_COUNT} 10`} preserveAspectRatio="none" aria-hidden="true">
        {cluster.serving.map(({ primary, slots }) => (
          <g
            key={primary}
            style={cluster.styleOf(primary)}
            data-down={cluster.isDown(primary) || undefined}
          >
            <path class="range" d={pathOf(slots, 10)} />
            <path class="edge" d={pathOf(slots, 1.3)} />
          </g>
        ))}
        <path class="moving pulsing" d={pathOf(moving, 10)} />
      </svg>
      {cluster.serving.flatMap(({ primary, slots }) =>
        slots
          .filter(([first, last]) => last - first >= LABELLED_SLOTS_MIN)
          .map(([first, last]) => (
            <span
              key={first}
              style={{ left: share(first), width: share(last - first + 1) }}
              data-down={cluster.isDown(primary) || undefined}
            >
              <bdi>
                {cluster.nameOf(primary)}
                {cluster.isDown(primary) && <span> is down</span>}
              </bdi>
            </span>
          )),
      )}
    </div>
  );
}

function pathOf(ranges: readonly SlotRange[], height: number): string {
  return ranges.map(([first, last]) => `M${first} 0H${last + 1}v${height}H${first}z`).join('');
}

function share(slots: number): string {
  return `${(100 * slots) / SLOT_COUNT}%`;
}
