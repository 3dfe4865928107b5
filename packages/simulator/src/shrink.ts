// Makes a failing run smaller: with fewer faults, fewer nodes, less time, fewer strikes. Each attempt is a whole run; it is kept if it
// fails in the same way. The result is settings again, so one command shows the small run.

import { getOrAdd, rangeWords } from './collections.ts';
import type { SimulationOptions } from './options.ts';
import { type RunSeedParts, runSeed } from './run-seed.ts';
import { type Settings, SettingsError } from './settings.ts';
import type { Failure } from './simulation.ts';

/** Most strikes that a list may name. */
const NAMES_MAX = 100_000;
const ITEM = /^([\w-]+)#(\d{1,9})(?:-(\d{1,9}))?$/;

/** The strikes in a short list, such as partition#1-7,operator#3. Throws SettingsError for an item of another form. */
export function parseMasks(items: readonly string[]): string[] {
  const names: string[] = [];
  for (const item of items) {
    const match = ITEM.exec(item);
    if (match === null) {
      throw new SettingsError(`'${item}' is no strike: one is named partition#3, or partition#3-7`);
    }
    const [, name, from, to = from] = match;
    if (Number(to) - Number(from) >= NAMES_MAX - names.length) {
      throw new SettingsError(`'${item}' makes it more than ${NAMES_MAX} strikes`);
    }
    for (let number = Number(from); number <= Number(to); number++) names.push(`${name}#${number}`);
  }
  return names;
}

/** A short list that {@link parseMasks} makes the same names of, sorted. */
export function formatMasks(names: readonly string[]): string[] {
  const byName = new Map<string, number[]>();
  for (const one of names) {
    const [name, number] = one.split('#');
    getOrAdd(byName, name, () => []).push(Number(number));
  }
  return [...byName].flatMap(([name, numbers]) => {
    return rangeWords(numbers.sort((a, b) => a - b)).map((range) => `${name}#${range}`);
  });
}

/** One run of the shrinker's. */
export interface Attempt extends Pick<SimulationOptions, 'nodes' | 'faultyMs' | 'codec' | 'start'> {
  readonly failure: Failure | null;
  readonly faults: readonly string[];
  readonly operators: readonly string[];
  readonly workloads: readonly string[];
  /** Names of the strikes and actions that happened, in their order. */
  readonly strikes: readonly string[];
  readonly events: number;
}

/** How a strike is noted: 'partition#3: isolate 1'. */
const STRIKE = /^([\w-]+#\d+): /;

/** Runs a seed with these settings. Throws SettingsError if there is no such run. */
export function attempt(seed: number, settings: Settings, parts: RunSeedParts = {}): Attempt {
  const strikes: string[] = [];
  const noted = (_what: string, detail: string): void => {
    const name = STRIKE.exec(detail)?.[1];
    if (name !== undefined) strikes.push(name);
  };
  const result = runSeed(seed, settings, { ...parts, observe: () => [{ noted }] });
  const { nodes, faultyMs, codec, start, faults, operators, workloads } = result.options;
  return {
    ...{ failure: result.failure, events: result.events, nodes, faultyMs, codec, start, strikes },
    faults: faults.map(({ name }) => name),
    operators: operators.actions,
    workloads: workloads.map(({ name }) => name),
  };
}

/** A step of the shrinker: a smaller run that fails as the first one did. */
export interface Shrunk {
  readonly settings: Settings;
  readonly attempt: Attempt;
  /** Runs so far. */
  readonly attempts: number;
}

/** A failing run, and how to repeat it with other settings. */
export interface ShrinkParts {
  readonly settings: Settings;
  /** The run to be made smaller; it must have failed. */
  readonly first: Attempt;
  /** Runs with other settings; throws SettingsError where they make no run. */
  readonly run: (settings: Settings) => Attempt;
  /** Most runs. */
  readonly attemptsMax: number;
}

/** Yields every smaller run that it finds, the smallest one last. */
export function* shrink({
  settings: given,
  first,
  run,
  attemptsMax,
}: ShrinkParts): Generator<Shrunk, void, undefined> {
  let settings = given;
  let best = first;
  let attempts = 0;
  /** One run. True: it fails as before, and is the one to go on from. */
  function* tryAll(tried: Settings): Generator<Shrunk, boolean> {
    if (attempts >= attemptsMax) return false;
    attempts++;
    let attempt: Attempt;
    try {
      attempt = run(tried);
    } catch (error) {
      if (error instanceof SettingsError) return false;
      throw error;
    }
    const { failure } = attempt;
    if (!failure || !isSameFailure(failure, first.failure as Failure)) return false;
    settings = tried;
    best = attempt;
    yield { settings, attempt, attempts };
    return true;
  }
  const tryWith = (change: Settings) => tryAll({ ...settings, ...change });

  let before: Settings;
  do {
    before = settings;
    for (const kind of ['faults', 'operators', 'workloads'] as const) {
      if (best[kind].length === 0 || (yield* tryWith({ [kind]: [] }))) continue;
      for (const name of best[kind]) {
        yield* tryWith({ [kind]: best[kind].filter((other) => other !== name) });
      }
    }
    if (best.codec) yield* tryWith({ codec: false });
    if (best.start === 'meet') yield* tryWith({ start: 'files' });

    // Fewer nodes are another run. The fewest come first, because they are quick.
    const { voters, ...others } = settings;
    for (let nodes = 1; nodes < best.nodes; nodes++) {
      const fewer = voters !== undefined && { voters: Math.min(voters, nodes) };
      if (yield* tryAll({ ...others, nodes, ...fewer })) break;
    }

    let [low, high] = [0, best.faultyMs];
    while (high - low > Math.max(100, high / 10)) {
      const middle = Math.floor((low + high) / 2);
      if (yield* tryWith({ faultyMs: middle })) high = middle;
      else low = middle;
    }

    const { masked = [] } = settings;
    const strikes = [...new Set(best.strikes)];
    const search = withoutParts(strikes);
    for (let next = search.next(); !next.done; ) {
      const kept = new Set(next.value);
      const left = strikes.filter((name) => !kept.has(name));
      next = search.next(yield* tryWith({ masked: [...masked, ...left] }));
    }
    // What was needed before may be idle now.
  } while (settings !== before);
}

/** Whether two failures are the same one: the same rule, and for an error the same sentence. */
export function isSameFailure(a: Failure, b: Failure): boolean {
  if (a.invariant !== b.invariant) return false;
  return a.invariant !== 'error' || withoutNumbers(a.message) === withoutNumbers(b.message);
}

/** Nodes' names and numbers differ from run to run. */
function withoutNumbers(message: string): string {
  return message.replace(/\b[0-9a-f]{40}\b|\d+/g, '#');
}

/**
 * Delta debugging (Zeller and Hildebrandt, 2002), the half that removes. Yields a shorter list to be tried, takes whether it still fails,
 * and ends when no part can go. Large parts are tried first, then ever smaller ones, down to single entries.
 */
export function* withoutParts<T>(list: readonly T[]): Generator<T[], void, boolean> {
  let rest = [...list];
  let parts = 1;
  while (rest.length > 0) {
    const size = Math.ceil(rest.length / parts);
    let removed = false;
    for (let start = 0; start < rest.length; ) {
      const shorter = [...rest.slice(0, start), ...rest.slice(start + size)];
      if (yield shorter) {
        rest = shorter;
        removed = true;
      } else {
        start += size;
      }
    }
    if (size === 1 && !removed) return;
    if (size > 1) parts = Math.min(rest.length, parts * 2);
    else parts = rest.length;
  }
}
