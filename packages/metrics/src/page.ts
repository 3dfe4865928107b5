// The text format of Prometheus, version 0.0.4.

/** The `Content-Type` of {@link MetricsPage.text}, which is sent as UTF-8. */
export const METRICS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** What the samples of one metric have in common. */
export interface MetricFamily {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram' | 'summary' | 'untyped';
  readonly help: string;
}

/** Label values by label name. A value may be any text. */
export type Labels = Readonly<Record<string, string>>;

interface Samples {
  readonly family: MetricFamily;
  /** Values by the sample's name with its labels. */
  readonly values: Map<string, number>;
}

const NAME = /^[a-zA-Z_]\w*$/;

/** One answer to a scrape. Samples may be added in any order: the page groups them by family, as the format demands. */
export class MetricsPage {
  readonly #families = new Map<string, Samples>();

  /**
   * Adds a sample. `suffix` names a part of a histogram or a summary. A sample replaces an earlier one with the same name and labels,
   * because Prometheus refuses duplicates. Throws a RangeError for an invalid name of a metric or a label.
   */
  add(
    family: MetricFamily,
    value: number,
    labels: Labels = {},
    suffix: '' | '_bucket' | '_sum' | '_count' = '',
  ): void {
    const series = family.name + suffix + labelsText(labels);
    let samples = this.#families.get(family.name);
    if (samples === undefined) {
      samples = { family, values: new Map() };
      this.#families.set(checked(family.name), samples);
    }
    samples.values.set(series, value);
  }

  /** The page, with the families in the order of their first samples. */
  text(): string {
    let text = '';
    for (const { family, values } of this.#families.values()) {
      text += `# HELP ${family.name} ${escaped(family.help, /[\\\n]/g)}\n`;
      text += `# TYPE ${family.name} ${family.type}\n`;
      for (const [series, value] of values) text += `${series} ${numberText(value)}\n`;
    }
    return text;
  }
}

function labelsText(labels: Labels): string {
  const pairs = Object.entries(labels).map(
    ([name, value]) => `${checked(name)}="${escaped(value, /[\\\n"]/g)}"`,
  );
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}

function checked(name: string): string {
  if (NAME.test(name)) return name;
  throw new RangeError(`${JSON.stringify(name)} is not a valid name of a metric or a label`);
}

function escaped(text: string, special: RegExp): string {
  return text.replace(special, (one) => (one === '\n' ? '\\n' : `\\${one}`));
}

function numberText(value: number): string {
  if (Math.abs(value) !== Number.POSITIVE_INFINITY) return String(value);
  return value > 0 ? '+Inf' : '-Inf';
}
