// Members in three processes on loopback: memory, failover, and the time until 50 agree.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { table } from '../../../scripts/bench-kit.ts';
import { freePort, temporaryDirectory } from '../../../scripts/testing/ports.ts';
import { SLOT_COUNT, SlotSet } from '../../crc16-slots/src/index.ts';

const AGREEMENT_MS_MAX = 240_000;

class Process {
  static readonly running = new Set<Process>();
  state = { views: [] as { members: number; slots: string }[], residentBytes: 0, cpuMs: 0 };
  readonly #child;
  readonly #exit;
  size = 0;
  readonly #folder = temporaryDirectory();

  constructor(kind: string) {
    this.#child = fork(new URL('process.mjs', import.meta.url), [kind], { execArgv: [] });
    this.#child.on('message', (state) => Object.assign(this.state, state));
    this.#exit = once(this.#child, 'exit');
    Process.running.add(this);
  }

  static start(count: number, kind = 'member'): Promise<Process[]> {
    const all = Array.from({ length: count }, () => new Process(kind));
    return Promise.all(all.map((one) => once(one.#child, 'message').then(() => one)));
  }

  static async killAll(): Promise<void> {
    await Promise.all([...Process.running].map((one) => one.kill()));
  }

  join(options: object): void {
    this.#child.send({ ...options, dir: `${this.#folder.path}/${this.size++}` });
  }

  async ask(): Promise<Process['state']> {
    this.#child.send('report');
    return (await once(this.#child, 'message'))[0];
  }

  async kill(): Promise<void> {
    Process.running.delete(this);
    this.#child.kill('SIGKILL');
    await this.#exit;
    this.#folder.remove();
  }
}

/** Seconds until each lists all, and they own all slots in equal shares. */
async function agree(all: readonly Process[]): Promise<string> {
  const size = all.reduce((sum, one) => sum + one.size, 0);
  const startMs = performance.now();
  for (; performance.now() - startMs < AGREEMENT_MS_MAX; await sleep(20)) {
    const views = all.flatMap(({ state }) => state.views);
    if (views.filter(({ members }) => members === size).length < size) continue;
    const shares = views.map(({ slots }) => SlotSet.parse(slots));
    if (shares.some(({ count }) => Math.abs(count - SLOT_COUNT / size) >= 1)) continue;
    if (shares.reduce((a, b) => a.union(b)).count === SLOT_COUNT)
      return ((performance.now() - startMs) / 1000).toFixed(1);
  }
  throw new Error(`${size} members have not agreed`);
}

async function measure(
  count: number,
  nodeTimeoutMs: number,
  idleMs: number,
): Promise<Record<string, string | number>> {
  const [[bare], all, port] = await Promise.all([
    Process.start(1, 'bare'),
    Process.start(3),
    freePort(),
  ]);
  const options = { seeds: [`127.0.0.1:${port}`], nodeTimeoutMs };
  // The founder has a process of its own. The others share two, because 50 processes would only measure the scheduler.
  all[0].join({ ...options, port });
  for (let i = 1; i < count; i++) all[1 + (i % 2)].join({ ...options, port: 0 });
  const joinS = await agree(all);
  const before = await all[0].ask();
  await sleep(idleMs);
  const after = await all[0].ask();
  const addedBytes = after.residentBytes - (await bare.ask()).residentBytes;
  const [failoverS] = await Promise.all([agree(all.slice(1)), all[0].kill()]);
  return {
    members: count,
    'node timeout, s': nodeTimeoutMs / 1000,
    'all agree, s': joinS,
    'after kill -9, s': failoverS,
    'idle voter: added MB': (addedBytes / 1e6).toFixed(1),
    'CPU, %': ((100 * (after.cpuMs - before.cpuMs)) / idleMs).toFixed(1),
  };
}

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const rows = [];
  for (const [count, timeoutMs] of quick
    ? [[3, 2000]]
    : [
        [3, 5000],
        [50, 15_000],
      ])
    rows.push(await measure(count, timeoutMs, quick ? 100 : 30_000).finally(Process.killAll));
  table(rows);
}
