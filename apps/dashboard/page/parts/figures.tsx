import type { Totals } from '@slotmesh/observer';
import { formatBytes, formatCount, formatDuration } from '../model/format.ts';
import { Metric } from './metric.tsx';

/** The figures that the cluster and each node have. */
export const FIGURES = [
  { name: 'commandsPerSecond', label: 'Commands/s', format: formatCount },
  { name: 'latencyMs', label: 'Latency', format: formatDuration },
  { name: 'memoryBytes', label: 'Memory', format: formatBytes },
  { name: 'keys', label: 'Keys', format: formatCount },
  { name: 'connections', label: 'Connections', format: formatCount },
] as const;

interface FiguresProps {
  readonly timesMs: readonly number[];
  /** One for each time. Undefined leaves a gap. */
  readonly samples: readonly (Omit<Totals, 'atMs'> | undefined)[];
  readonly marksMs?: readonly number[];
  /** Replaces the labels of some figures. */
  readonly labels?: Partial<Record<keyof Totals, string>>;
}

/** A row of all figures, each with its chart. */
export function Figures({ samples, labels, ...shared }: FiguresProps) {
  return (
    <div class="figures">
      {FIGURES.map(({ name, label, format }) => (
        <Metric
          key={name}
          {...shared}
          label={labels?.[name] ?? label}
          format={format}
          values={samples.map((sample) => sample?.[name] ?? null)}
        />
      ))}
    </div>
  );
}
