// Unchanged libraries work through the proxy while primaries are killed and frozen, and shards restart. They must notice only pauses.
// FAULTS is the number of faults, PRESET the preset, and APPLICATIONS a list such as `celery,rq`. The logs stay in the working directory.

import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { APPLICATIONS, Application } from './application.ts';
import { Setup, type Shard } from './setup.ts';

const FAULT_COUNT = Number(process.env.FAULTS ?? 30);
const NAMES = process.env.APPLICATIONS?.split(',') ?? Object.keys(APPLICATIONS);
const SHARD_COUNT = process.argv[2] === 'libraries-shards' ? 3 : 1;
const CALM_MS = 1000;
/** Each move takes one of these ranges. Each shard begins with two of them and keeps one further slot, so that it stays a shard. */
const RANGES = [0, 5461, 10_923].flatMap((first) => [
  [first + 1, first + 2730],
  [first + 2731, first + 5460],
]);

execFileSync('ip', ['link', 'set', 'lo', 'up']);
const setup = new Setup(process.env.PRESET ?? 'store', SHARD_COUNT);
const FAULTS: readonly [string, (shard: Shard) => Promise<void>][] = [
  ['kill of the primary', (shard) => setup.killPrimary(shard)],
  ['freeze of the primary', (shard) => setup.freezePrimary(shard)],
  ['rolling restart', (shard) => setup.restartInTurn(shard)],
];
let isOver = false;

/** Resolves to the number of finished moves. */
async function keepMovingSlots(): Promise<number> {
  let count = 0;
  for (let turn = 0; !isOver; turn++) {
    const [first, last] = RANGES[turn % RANGES.length];
    if (await setup.moveSlots(first, last)) count++;
    await sleep(CALM_MS);
  }
  return count;
}

await setup.start();
const applications = NAMES.map((name) => new Application(name, setup.variables));
await Promise.all(applications.map((one) => one.started()));
const moving = SHARD_COUNT > 1 ? keepMovingSlots() : null;

for (let i = 0; i < FAULT_COUNT; i++) {
  await sleep(CALM_MS);
  const shard = (await setup.whole())[Math.floor(Math.random() * SHARD_COUNT)];
  const [name, strike] = FAULTS[i % FAULTS.length];
  console.log(`${new Date().toISOString().slice(11, 23)} ${i + 1}: ${name}, at ${shard[0]}`);
  await strike(shard);
}
await setup.whole();
await sleep(CALM_MS);
isOver = true;
const moveCount = await moving;
await Promise.all(applications.map((one) => one.finish()));

console.table(
  applications.map(({ name, stepCount, problemCount }) => ({
    name,
    steps: stepCount,
    problems: problemCount,
  })),
);
if (moveCount !== null) console.log(`${moveCount} moves of slots have finished`);
const hasPassed = moveCount !== 0 && applications.every(({ problemCount }) => problemCount === 0);
if (!hasPassed) console.log(`---- the proxy\n${setup.proxyLog.slice(-5000)}`);
process.exit(hasPassed ? 0 : 1);
