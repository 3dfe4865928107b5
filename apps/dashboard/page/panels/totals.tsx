import { useMemo } from 'preact/hooks';
import { Figures } from '../parts/figures.tsx';
import type { ViewProps } from './props.ts';

/** The figures of the whole cluster. A dashed line marks each promotion. */
export function Totals({ view: { totals, events } }: ViewProps) {
  return useMemo(
    () => (
      <section class="panel totals" aria-label="Totals">
        <Figures
          timesMs={totals.map(({ atMs }) => atMs)}
          samples={totals}
          labels={{ latencyMs: 'Worst latency' }}
          marksMs={events.filter(({ kind }) => kind === 'promoted').map(({ atMs }) => atMs)}
        />
      </section>
    ),
    [totals, events],
  );
}
