// Searches for cliffs: each kind of command alone and each pair in one pipeline, through the proxy of both presets, beside Valkey 9.1.
// `--only=store,small,watch` chooses presets, sizes and rows. A word that is no preset or size is a regular expression for names such as `read/watch`.

import { randomBytes } from 'node:crypto';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, median, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { KINDS, type Kind } from './support/command-kinds.ts';
import { type Counts, fill, type Size, takeTurn } from './support/kinds-load.ts';
import { type Targets, withTargets } from './support/kinds-targets.ts';

const SHARE_MIN = 0.15;
const SLOWDOWN_MAX = 2;
/** A short turn is noisy, so a row is measured again from this fraction of a limit on. */
const SUSPICIOUS_SEVERITY = 0.8;
const REPEATED_TURNS = 3;

const PRESETS = ['store', 'cache'];
const SMALL: Size = { name: 'small', value: randomBytes(100), laneCount: 16 };
const LARGE: Size = { name: 'large', value: randomBytes(100_000), laneCount: 4 };

/** For each preset and size. `repeatsMs` is the time for all suspicious rows. */
const FULL = { warmUpMs: 10_000, turnMs: 150, repeatsMs: 25_000 };
const QUICK = { warmUpMs: 0, turnMs: 0, repeatsMs: 0 };

/** One preset with one size of values. */
interface Section extends Targets {
  readonly preset: string;
  readonly size: Size;
  readonly times: typeof FULL;
}

interface Row extends Counts {
  readonly preset: string;
  readonly size: Size;
  readonly kinds: readonly Kind[];
  readonly perSecond: number;
  readonly valkeyPerSecond: number;
  readonly share: number;
  /** Of a pair: the rate of its slower kind alone, divided by the pair's rate. */
  readonly slowdown?: number | undefined;
  readonly turns: number;
}

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const { presets, sizes, isChosen } = parseFilter(only);
  const plans = sizes
    .map((size) => ({ size, mixes: mixesOf(size).filter(isChosen) }))
    .filter(({ mixes }) => mixes.length > 0);
  if (plans.length === 0) {
    const names = KINDS.map(({ name }) => name).join(', ');
    console.log(`No row matches. A row is named KIND or KIND/KIND, in this order: ${names}`);
    return;
  }
  const rows: Row[] = [];
  const failures: string[] = [];
  for (const preset of presets) {
    await withTargets(preset, async (targets) => {
      for (const { size, mixes } of plans) {
        const section = { ...targets, preset, size, times: quick ? QUICK : FULL };
        rows.push(...(await measureSection(section, mixes, failures)));
      }
    });
  }
  report(rows);
  if (failures.length > 0) throw new Error(`these rows failed:\n${failures.join('\n')}`);
}

function parseFilter(only: readonly string[]) {
  const sizes = [SMALL, LARGE];
  const namedPresets = PRESETS.filter((preset) => only.includes(preset));
  const namedSizes = sizes.filter(({ name }) => only.includes(name));
  const patterns = only
    .filter((word) => !PRESETS.includes(word) && !sizes.some(({ name }) => name === word))
    .map((word) => new RegExp(word, 'i'));
  return {
    presets: namedPresets.length > 0 ? namedPresets : PRESETS,
    sizes: namedSizes.length > 0 ? namedSizes : sizes,
    isChosen: (kinds: readonly Kind[]): boolean =>
      patterns.length === 0 || patterns.some((pattern) => pattern.test(nameOf(kinds))),
  };
}

/** Each kind alone, then each pair. A mix without a value has no large variant. */
function mixesOf(size: Size): Kind[][] {
  const pairs = KINDS.flatMap((first, i) => KINDS.slice(i + 1).map((second) => [first, second]));
  const mixes = [...KINDS.map((kind) => [kind]), ...pairs];
  return mixes.filter((kinds) => size === SMALL || kinds.some((kind) => kind.hasValue));
}

function nameOf(kinds: readonly Kind[]): string {
  return kinds.map(({ name }) => name).join('/');
}

/** A mix that fails gets a line in `failures` instead of a row. */
async function measureSection(
  section: Section,
  mixes: readonly Kind[][],
  failures: string[],
): Promise<Row[]> {
  const { preset, size, times } = section;
  const aloneRates = new Map(mixes.flat().map((kind): [Kind, number[]] => [kind, []]));
  await warmUp(section, [...aloneRates.keys()]);
  const rows = new Map<readonly Kind[], Row>();
  const record = async (kinds: readonly Kind[], measure: () => Promise<Row>): Promise<void> => {
    try {
      rows.set(kinds, await measure());
    } catch (error) {
      rows.delete(kinds);
      failures.push(`${preset} ${size.name} ${nameOf(kinds)}: ${error}`);
    }
  };

  // The kinds run alone before, amid and after the rows. A single sample from a slow moment would hide the slow pairs of its kind.
  const half = Math.ceil(mixes.length / 2);
  for (const part of [[], mixes.slice(0, half), mixes.slice(half)]) {
    for (const kinds of part) await record(kinds, () => measureOnce(section, kinds));
    for (const [kind, rates] of aloneRates) {
      rates.push((await takeTurn(section.ours, [kind], size, times.turnMs)).perSecond);
    }
  }
  for (const [kinds, row] of rows) {
    if (kinds.length === 1) continue;
    const slowerRate = Math.min(...kinds.map((kind) => median(aloneRates.get(kind) ?? [])));
    rows.set(kinds, { ...row, slowdown: slowerRate / row.perSecond });
  }

  const endMs = performance.now() + times.repeatsMs;
  for (const row of worstFirst([...rows.values()])) {
    if (severityOf(row) < SUSPICIOUS_SEVERITY || performance.now() >= endMs) break;
    await record(row.kinds, () => measureAgain(section, row.kinds));
  }
  return [...rows.values()];
}

/** Lets V8 compile the code of all kinds. */
async function warmUp(section: Section, kinds: readonly Kind[]): Promise<void> {
  const { ours, valkey, size, times } = section;
  for (const target of [ours, valkey]) await fill(target, size);
  for (const endMs = performance.now() + times.warmUpMs; performance.now() < endMs; ) {
    for (const kind of kinds) await takeTurn(ours, [kind], size, times.turnMs);
  }
}

async function measureOnce(
  { preset, size, ours, valkey, times }: Section,
  kinds: readonly Kind[],
): Promise<Row> {
  const turn = await takeTurn(ours, kinds, size, times.turnMs);
  const valkeyPerSecond = (await takeTurn(valkey, kinds, size, times.turnMs)).perSecond;
  const share = turn.perSecond / valkeyPerSecond;
  return { preset, size, kinds, ...turn, valkeyPerSecond, share, turns: 1 };
}

/** The kinds of a pair also run alone in each round, so that a change of the machine's speed does not look like a slowdown. */
async function measureAgain(
  { preset, size, ours, valkey, times }: Section,
  kinds: readonly Kind[],
): Promise<Row> {
  const alone = kinds.length > 1 ? kinds.map((kind) => ({ target: ours, mix: [kind] })) : [];
  const contestants = [{ target: ours, mix: kinds }, { target: valkey, mix: kinds }, ...alone];
  const turns = await takeTurns(contestants, { rounds: REPEATED_TURNS }, ({ target, mix }) =>
    takeTurn(target, mix, size, times.turnMs),
  );
  const rates = turns.of('perSecond');
  return {
    preset,
    size,
    kinds,
    perSecond: rates.median(0),
    valkeyPerSecond: rates.median(1),
    share: rates.ratio(0, 1),
    slowdown: kinds.length > 1 ? Math.min(rates.ratio(2, 0), rates.ratio(3, 0)) : undefined,
    fsyncs: turns.of('fsyncs').median(),
    streamBytes: turns.of('streamBytes').median(),
    connections: turns.of('connections').median(),
    turns: REPEATED_TURNS,
  };
}

/** Above 1, the row is beyond one of the two limits. */
function severityOf({ share, slowdown = 0 }: Row): number {
  return Math.max(SHARE_MIN / share, slowdown / SLOWDOWN_MAX);
}

function worstFirst(rows: readonly Row[]): Row[] {
  return [...rows].sort((a, b) => severityOf(b) - severityOf(a));
}

function report(rows: readonly Row[]): void {
  console.log('An operation runs each kind of its row once. The counts are per operation.');
  console.log('fsyncs and new connections are those of all three nodes.\n');
  table(worstFirst(rows).map(cellsOf));
  const low = rows.filter(({ share }) => share < SHARE_MIN);
  const pairs = rows.filter(({ kinds }) => kinds.length > 1);
  const slow = pairs.filter(({ slowdown = 0 }) => slowdown > SLOWDOWN_MAX);
  console.log(
    `\n${low.length} of ${rows.length} rows are below ${SHARE_MIN} of Valkey's rate; ` +
      `${slow.length} of ${pairs.length} pairs are more than ${SLOWDOWN_MAX} times as slow as their slower kind alone`,
  );
}

function cellsOf(row: Row): TableRow {
  return {
    preset: row.preset,
    size: row.size.name,
    kinds: nameOf(row.kinds),
    share: row.share.toFixed(3),
    slowdown: row.slowdown === undefined ? '' : `${row.slowdown.toFixed(1)}x`,
    'ours/s': row.perSecond.toFixed(0),
    'Valkey/s': row.valkeyPerSecond.toFixed(0),
    fsyncs: row.fsyncs.toFixed(2),
    'stream bytes': row.streamBytes.toFixed(0),
    connections: row.connections.toFixed(2),
    turns: row.turns,
  };
}
