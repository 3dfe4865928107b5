// The command line of `npm run fuzz`.

import { parseArgs } from 'node:util';

export interface FuzzArguments {
  /** The number of the first scene: each depends on its number alone. */
  readonly seed: number;
  readonly scenes: number;
  /** Null: until the scenes are done. */
  readonly minutes: number | null;
  /** Ends after this many kinds of differences. */
  readonly findingsMax: number;
  /** Pairs of servers that play at the same time, because most of the time goes by in waiting for answers. */
  readonly pairs: number;
  /** `io-threads` of our server. */
  readonly threads: number;
  /** A file of scenes to play instead of grown ones; null = none. */
  readonly file: string | null;
}

/** A command line that cannot be carried out. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly code = 'USAGE';
}

export const HELP = `npm run fuzz [-- options]

Plays random scenes on our server and on Valkey 9.1: a few clients send commands, right and wrong ones, and leave, reset,
half-close or send half a command at any moment. Replies, figures of INFO and the data must be the same.

  --seed N        the number of the first scene (1); each scene depends on its number alone
  --scenes N      how many (1000)
  --minutes M     end after this time, if the scenes are not done before
  --findings N    end after so many kinds of differences (10)
  --pairs N       how many pairs of servers play at the same time (4)
  --io-threads N  that directive of our server (1)
  --file PATH     play the scenes of this file instead, as in apps/node/test/scenes
  --help          this text

A scene that differs is made small and printed. Ends with 1 where there is one.`;

/** Null where help is asked for. Throws UsageError. */
export function parseArguments(words: readonly string[]): FuzzArguments | null {
  const text = { type: 'string' } as const;
  const options = {
    ...{ seed: text, scenes: text, minutes: text, findings: text, pairs: text, file: text },
    'io-threads': text,
    help: { type: 'boolean' },
  } as const;
  let values: ReturnType<typeof parseArgs<{ options: typeof options }>>['values'];
  try {
    values = parseArgs({ args: [...words], options }).values;
  } catch (error) {
    throw new UsageError(`${(error as Error).message.split('. ', 1)[0]}; see --help`);
  }
  if (values.help) return null;
  const number = (
    name: 'seed' | 'scenes' | 'minutes' | 'findings' | 'pairs' | 'io-threads',
    missing: number,
  ): number => {
    const given = values[name];
    if (given === undefined) return missing;
    if (/^\d{1,9}$/.test(given)) return Number(given);
    throw new UsageError(`--${name} takes a whole number, not '${given}'`);
  };
  const minutes = values.minutes === undefined ? null : number('minutes', 0);
  return {
    seed: number('seed', 1),
    scenes: number('scenes', minutes === null ? 1000 : 1_000_000_000),
    minutes,
    findingsMax: number('findings', 10),
    pairs: Math.max(1, number('pairs', 4)),
    threads: Math.max(1, number('io-threads', 1)),
    file: values.file ?? null,
  };
}
