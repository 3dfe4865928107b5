// The runner of rounds. Contestants take turns, so that a change of the machine's speed affects all of them alike.

export interface RoundOptions {
  /** Rounds that count. An odd number makes the median a measured value. */
  readonly rounds: number;
  /** Rounds before them, whose samples are dropped. Default: none. */
  readonly warmUpRounds?: number;
  /** Each round begins with the next contestant. Default: always with the first. */
  readonly rotates?: boolean;
  /** One round without a warm-up, to see that the benchmark runs. */
  readonly quick?: boolean;
}

/** Samples each contestant once per round. `round` is negative during the warm-up. */
export async function takeTurns<Contestant, Sample>(
  contestants: readonly Contestant[],
  options: RoundOptions,
  sample: (contestant: Contestant, turn: { index: number; round: number }) => Promise<Sample>,
): Promise<Rounds<Sample>> {
  const { rounds, warmUpRounds = 0 } = options.quick ? { rounds: 1 } : options;
  if (!Number.isInteger(rounds) || rounds < 1) {
    throw new RangeError(`rounds must be a whole number from 1 on, not ${rounds}`);
  }
  const samples = contestants.map((): Sample[] => []);
  for (let round = -warmUpRounds; round < rounds; round++) {
    for (let i = 0; i < contestants.length; i++) {
      const index = options.rotates ? (i + round + warmUpRounds) % contestants.length : i;
      const taken = await sample(contestants[index], { index, round });
      if (round >= 0) samples[index].push(taken);
    }
  }
  return new Rounds(samples);
}

export class Rounds<Sample = number> {
  /** By contestant, then by round. */
  readonly samples: readonly (readonly Sample[])[];

  constructor(samples: readonly (readonly Sample[])[]) {
    this.samples = samples;
  }

  /** One field of all samples. */
  of<Field extends keyof Sample>(field: Field): Rounds<Sample[Field]> {
    return new Rounds(this.samples.map((all) => all.map((sample) => sample[field])));
  }

  median(this: Rounds, contestant = 0): number {
    return median(this.samples[contestant]);
  }

  /** The median of the ratios within a round. */
  ratio(this: Rounds, of = 0, to = 1): number {
    return median(this.samples[of].map((value, round) => value / this.samples[to][round]));
  }

  /** For a table: the median of the first contestant and, if there is a second one, its median and the ratio. */
  cells(this: Rounds, first: string, second: string, digits = 2): Record<string, string> {
    const own = { [first]: this.median(0).toFixed(digits) };
    if (this.samples.length === 1) return own;
    return {
      ...own,
      [second]: this.median(1).toFixed(digits),
      ratio: `${this.ratio().toFixed(2)}x`,
    };
  }
}

/** The middle of the values; of an even count the mean of the two in the middle. NaN of none. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}
