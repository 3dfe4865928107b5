// The check of growth: real processes with a small heap pass every shape through every step, at a size n and at 10 n, beside
// Valkey 9.1 at 10 n. It fails if a step fails, if its cost per item more than doubles, or if background work pauses a node.
//
//   --only=huge-hash,channels   the shapes whose names contain one of these words
//   GROWTH_ITEMS=100000         10 n; a million by default
//   GROWTH_CHECKOUT=PATH        a built checkout whose programs run; this one by default
//   GROWTH_PEER=no              without Valkey

import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type BenchOptions, type TableRow, table } from '../../../../scripts/bench-kit.ts';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { CLIENT_SHAPES, type ClientShape } from './client-shapes.ts';
import { uncoveredCommands } from './coverage.ts';
import { DATA_SHAPES } from './data-shapes.ts';
import { playData } from './data-steps.ts';
import { HEAP_MB } from './program.ts';
import { Scene, type SceneOptions } from './scene.ts';
import { type Cost, cpuMsAllowed, findFaults, growth, longestMs, SIZE_FACTOR } from './verdict.ts';

const ITEMS = 1_000_000;
const QUICK_ITEMS = 2000;
/** A step that takes this much CPU time is given up, unless its cost at n allows more. */
const STEP_CPU_MS_MAX = 30_000;

const SHAPES: readonly (ClientShape & { readonly isOwn?: boolean })[] = [
  ...DATA_SHAPES.map((shape) => ({
    name: shape.name,
    isOwn: shape.isOwn ?? false,
    play: (scene: Scene, items: number) => playData(scene, shape, items),
  })),
  ...CLIENT_SHAPES,
];

type Costs = ReadonlyMap<string, Cost>;

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const { GROWTH_ITEMS, GROWTH_CHECKOUT, GROWTH_PEER } = process.env;
  const items = Number(GROWTH_ITEMS ?? (quick ? QUICK_ITEMS : ITEMS));
  const checkout = GROWTH_CHECKOUT ?? fileURLToPath(new URL('../../../..', import.meta.url));
  const hasPeer = GROWTH_PEER !== 'no' && existsSync(VALKEY_9.command);
  const shapes = SHAPES.filter(
    ({ name }) => only.length === 0 || only.some((w) => name.includes(w)),
  );
  if (process.platform !== 'linux') throw new Error('the check of growth needs Linux');
  if (!(items > 0 && items % QUICK_ITEMS === 0)) {
    throw new Error(`GROWTH_ITEMS must be a multiple of ${QUICK_ITEMS}`);
  }
  if (shapes.length === 0) throw new Error(`the shapes are ${SHAPES.map(({ name }) => name)}`);

  console.log(
    `10 n = ${items} items, heap of ${HEAP_MB} MB. Growth is the cost per item at 10 n over that at n.`,
  );
  const faults = uncoveredCommands().map((name) => `${name}: no template walks with this command`);
  const certificates = testCertificates();
  try {
    for (const shape of shapes) {
      const size = items / (shape.weight ?? 1);
      const [small, large, peer] = await measure(
        shape,
        size,
        { checkout, certificates },
        hasPeer && !shape.isOwn,
      );
      let peakBytes = 0;
      const rows = [...new Set([...small.keys(), ...large.keys()])].map((step) => {
        // The garbage of earlier steps may still be resident, so the base is the highest peak so far.
        const base = small.get(step);
        peakBytes = Math.max(peakBytes, base?.peakBytes ?? 0);
        const costs = [base && { ...base, peakBytes }, large.get(step)] as const;
        // At tiny sizes only failures mean something.
        const found = quick
          ? costs.flatMap((cost) => cost?.failure ?? []).slice(0, 1)
          : findFaults(...costs);
        faults.push(...found.map((fault) => `${shape.name}, ${step}: ${fault}`));
        return { [shape.name]: step, ...cells(...costs, peer.get(step)), '': found.join('; ') };
      });
      console.log('');
      table(rows);
    }
  } finally {
    await certificates.remove();
  }
  if (faults.length > 0) throw new Error(`faults of growth:\n${faults.join('\n')}`);
  console.log('\nNo fault of growth.');
}

/** The costs at n, at 10 n, and of Valkey at 10 n. */
async function measure(
  shape: ClientShape,
  size: number,
  options: Pick<SceneOptions, 'checkout' | 'certificates'>,
  hasPeer: boolean,
): Promise<[Costs, Costs, Costs]> {
  const play = async (items: number, isPeer: boolean, small?: Costs): Promise<Costs> => {
    const cpuMsMax = (step: string): number => {
      const cost = small?.get(step);
      return Math.max(STEP_CPU_MS_MAX, cost === undefined ? 0 : cpuMsAllowed(cost));
    };
    const scene = new Scene({ ...options, isPeer, cpuMsMax });
    await scene.play(() => shape.play(scene, items));
    return scene.costs;
  };
  const ours = async (): Promise<[Costs, Costs]> => {
    const small = await play(size / SIZE_FACTOR, false);
    return [small, await play(size, false, small)];
  };
  const [own, peer] = await Promise.all([ours(), hasPeer ? play(size, true) : new Map()]);
  return [...own, peer];
}

function cells(small?: Cost, large?: Cost, peer?: Cost): TableRow {
  const shown = (cost: Cost | undefined, of: (cost: Cost) => number): string =>
    cost?.failure === null ? of(cost).toFixed(0) : '';
  const grown = (of: (cost: Cost) => number): string =>
    small?.failure === null && large?.failure === null && of(small) > 0
      ? growth(of(small), of(large)).toFixed(2)
      : '';
  const cpu = ({ cpuMs }: Cost): number => cpuMs;
  const pause = ({ pauses }: Cost): number => longestMs(pauses);
  const peak = ({ peakBytes }: Cost): number => peakBytes / 1e6;
  return {
    ...{ 'CPU ms': shown(large, cpu), 'CPU growth': grown(cpu), 'Valkey CPU': shown(peer, cpu) },
    ...{ 'pause ms': shown(large, pause), 'Valkey pause': shown(peer, pause) },
    ...{
      'peak MB': shown(large, peak),
      'peak growth': grown(peak),
      'Valkey MB': shown(peer, peak),
    },
  };
}
