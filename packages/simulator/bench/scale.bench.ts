// How a cluster grows: what it takes to form, to spread news, to replace a third of its primaries, and to come to
// rest again, as there are more nodes.
//
// SLOTMESH_WRITE_DOCS=1 writes the figures, and their plot, to the docs. SLOTMESH_SCALE_NODES=10,30
// runs these sizes only; 1,000 nodes are not among those that run by default.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { table } from '../../../scripts/bench-kit.ts';
import { runScale } from './scale-cluster.ts';
import {
  PHASES,
  parseFigures,
  replaceFigures,
  type ScaleCase,
  type ScaleFigures,
  SETUPS,
  type Setup,
} from './scale-figures.ts';
import { scalePlot } from './scale-plot.ts';

const SIZES = [10, 100, 300];
/** Larger clusters would take too long. */
const NODES_MAX: Readonly<Record<Setup, number>> = {
  default: Number.POSITIVE_INFINITY,
  full: 300,
  durable: 100,
  primaries: 300,
};
/** Of small clusters, in which chance decides more, the median of several is told. */
const SEEDS_OF_SMALL = 15;
const SMALL_NODES_MAX = 30;

const PAGE = new URL('../docs/scale.md', import.meta.url);
const PLOT = new URL('../docs/scale.svg', import.meta.url);

export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  const parts: ScaleFigures[] = [];
  if (quick) parts.push(runScale({ nodes: 6, setup: 'default' }, 1));
  else for (const scaleCase of casesOf(sizes())) parts.push(await measure(scaleCase));
  const figures: ScaleFigures = {
    phases: parts.flatMap(({ phases }) => phases),
    runs: parts.flatMap(({ runs }) => runs),
  };
  if (quick) assert.equal(figures.phases.length, PHASES.length);
  table(figures.phases.map((row) => ({ ...row })));
  console.log();
  table(figures.runs.map((row) => ({ ...row })));
  if (!quick && process.env.SLOTMESH_WRITE_DOCS === '1') await writeDocs(figures);
}

function sizes(): number[] {
  const wanted = process.env.SLOTMESH_SCALE_NODES;
  return wanted === undefined ? SIZES : wanted.split(',').map(Number);
}

function casesOf(wanted: readonly number[]): ScaleCase[] {
  return SETUPS.flatMap((setup) =>
    wanted.filter((nodes) => nodes <= NODES_MAX[setup]).map((nodes) => ({ nodes, setup })),
  );
}

/** Runs a case in a process of its own. */
async function measure({ nodes, setup }: ScaleCase): Promise<ScaleFigures> {
  const worker = fileURLToPath(new URL('./scale-worker.ts', import.meta.url));
  const seeds = nodes <= SMALL_NODES_MAX ? SEEDS_OF_SMALL : 1;
  // Nearly everything that a message needs is garbage soon: it should not be copied about before.
  const options = ['--max-semi-space-size=64', '--max-old-space-size=14000'];
  const args = [...process.execArgv, ...options, worker, `${nodes}`, setup, `${seeds}`];
  // What it says on the way goes to whoever waits: the largest take minutes.
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const figures = await text(child.stdout);
  assert.notEqual(figures, '', `the run of ${nodes} nodes ended without figures`);
  return JSON.parse(figures) as ScaleFigures;
}

/** The figures of the cases that were measured, in place of those that the page has. */
async function writeDocs(figures: ScaleFigures): Promise<void> {
  const page = await readFile(PAGE, 'utf8');
  const merged = mergeFigures(parseFigures(page), figures);
  await writeFile(PAGE, replaceFigures(page, merged));
  await writeFile(PLOT, scalePlot(merged));
}

function mergeFigures(former: ScaleFigures, now: ScaleFigures): ScaleFigures {
  const isKept = ({ nodes, setup }: ScaleCase): boolean =>
    !now.runs.some((one) => one.nodes === nodes && one.setup === setup);
  const order = (a: ScaleCase, b: ScaleCase): number =>
    SETUPS.indexOf(a.setup) - SETUPS.indexOf(b.setup) || a.nodes - b.nodes;
  return {
    phases: [...former.phases.filter(isKept), ...now.phases].sort(order),
    runs: [...former.runs.filter(isKept), ...now.runs].sort(order),
  };
}
