// Makes one text for Prometheus of those of several workers.

import { LARGEST_COUNTS } from './prometheus.ts';

/** The samples of one metric. */
interface Family {
  /** The lines that begin with #. */
  readonly heading: string;
  readonly isLargest: boolean;
  /** Values by name and labels, as text. */
  readonly samples: Map<string, number>;
}

/** Adds samples with the same name and labels. Of some metrics the largest sample counts: see `LARGEST_COUNTS`. */
export function addMetrics(texts: readonly string[]): string {
  const families = new Map<string, Family>();
  for (const text of texts) {
    for (const one of familiesOf(text)) {
      const sum = families.get(one.heading);
      if (sum === undefined) families.set(one.heading, one);
      else addSamples(sum, one.samples);
    }
  }
  return [...families.values()].map(format).join('');
}

/** Only the metrics that never fall. */
export function countersOf(text: string): string {
  return familiesOf(text)
    .filter(({ heading }) => !heading.endsWith(' gauge\n'))
    .map(format)
    .join('');
}

function addSamples({ samples: sums, isLargest }: Family, samples: Family['samples']): void {
  for (const [series, value] of samples) {
    const sum = sums.get(series) ?? 0;
    sums.set(series, isLargest ? Math.max(sum, value) : sum + value);
  }
}

function familiesOf(text: string): Family[] {
  return [...text.matchAll(/((?:^#.*\n)+)((?:^[^#].*\n)*)/gm)].map(([, heading, lines]) => ({
    heading,
    isLargest: LARGEST_COUNTS.some((name) => heading.includes(`${name} gauge\n`)),
    samples: new Map(
      [...lines.matchAll(/^(.*) (\S+)\n/gm)].map(([, series, value]) => [series, Number(value)]),
    ),
  }));
}

function format({ heading, samples }: Family): string {
  return heading + [...samples].map(([series, value]) => `${series} ${value}\n`).join('');
}
