// Libraries with a timeout of one second write through two proxies of the recommended setup, while its nodes fail. SLOTMESH_TEST_ROUNDS is the number of faults.
//
// Each writer appends growing numbers to a list, which thereby shows the order in which its writes took effect. A number behind a
// larger, acknowledged one would have replaced that one in a SET.

import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, it } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';
import {
  FRAMEWORKS,
  missingPrograms,
  thisMachine,
} from '../../../../scripts/testing/install-programs.ts';
import { needProgram } from '../../../../scripts/testing/installed.ts';
import { forTest, testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { REDIS_PY } from '../../../../scripts/testing/redis-py.ts';
import { endAll } from '../support/program.ts';
import { askAt, logIn, PASSWORD, RecommendedSetup } from '../support/recommended-setup.ts';
import { IMPATIENT_LIBRARIES, type ImpatientClient } from './impatient-clients.ts';

const FAULT_COUNT = Number(process.env.SLOTMESH_TEST_ROUNDS ?? 5);
const PAUSE_MS = 20;
/** Longer than the clients wait. A primary is replaced only after a longer silence. */
const SHORT_FREEZE_MS = 1500;
const ABSENCE_MS = 4000;
const PATIENTLY = { timeoutMs: 60_000 };

afterEach(endAll);

class Writer {
  readonly key: string;
  readonly acknowledged: number[] = [];
  failureCount = 0;
  #isWorking = true;
  readonly #working: Promise<void>;

  /** Its writes take the URLs in turn. */
  constructor(key: string, client: ImpatientClient, urls: readonly string[]) {
    this.key = key;
    this.#working = this.#work(client, urls);
  }

  async #work(client: ImpatientClient, urls: readonly string[]): Promise<void> {
    for (let number = 0; this.#isWorking; number++) {
      await client.push(urls[number % urls.length], this.key, `${number}`).then(
        () => this.acknowledged.push(number),
        () => this.failureCount++,
      );
      await sleep(PAUSE_MS);
    }
  }

  untilServed(): Promise<void> {
    const count = this.acknowledged.length + 2;
    return until(`${this.key} is served`, () => this.acknowledged.length >= count, PATIENTLY);
  }

  finish(): Promise<void> {
    this.#isWorking = false;
    return this.#working;
  }

  /** A library may send a write again, so the last copy counts as the acknowledged one. */
  problemsIn(list: readonly number[]): string[] {
    const lastPlaces = new Map(list.map((number, at) => [number, at]));
    const acknowledged = new Set(this.acknowledged);
    const problems = this.acknowledged
      .filter((one) => !lastPlaces.has(one))
      .map((one) => `${one} is lost`);
    let newest = -1;
    for (const [at, number] of list.entries()) {
      if (number < newest) problems.push(`${newest} went back to ${number}`);
      else if (acknowledged.has(number) && lastPlaces.get(number) === at) newest = number;
    }
    return problems.map((problem) => `${this.key}: ${problem}`);
  }
}

type Fault = (setup: RecommendedSetup, primary: number, replicas: number[]) => Promise<unknown>;

async function freeze(
  { nodes }: RecommendedSetup,
  frozen: readonly number[],
  meanwhile: () => Promise<unknown>,
): Promise<void> {
  for (const i of frozen) nodes[i].child.kill('SIGSTOP');
  await meanwhile().finally(() => frozen.map((i) => nodes[i].child.kill('SIGCONT')));
}

function untilOneLeads({ ports }: RecommendedSetup, nodes: readonly number[]): Promise<void> {
  const leads = async (i: number) =>
    (await askAt(ports[i], 'INFO', 'slotmesh')).includes('durable_role:leader');
  const oneLeads = async () => (await Promise.all(nodes.map(leads))).includes(true);
  return until('a successor leads', oneLeads, PATIENTLY);
}

const FAULTS: Readonly<Record<string, Fault>> = {
  'short freeze': (setup, primary) => freeze(setup, [primary], () => sleep(SHORT_FREEZE_MS)),
  'long freeze': (setup, primary, replicas) =>
    freeze(setup, [primary], () => untilOneLeads(setup, replicas).then(() => sleep(1000))),
  async kill(setup, primary, replicas) {
    await setup.nodes[primary].end('SIGKILL');
    await untilOneLeads(setup, replicas);
    setup.startNode(primary);
  },
  async 'manual failover'(setup, _primary, replicas) {
    await askAt(setup.ports[replicas[0]], 'CLUSTER', 'FAILOVER');
    await untilOneLeads(setup, replicas);
  },
  async 'replicas away'(setup, _primary, replicas) {
    await Promise.all(replicas.map((i) => setup.nodes[i].end('SIGKILL')));
    await sleep(ABSENCE_MS);
    for (const i of replicas) setup.startNode(i);
  },
};

it(
  `no acknowledged value goes back in ${FAULT_COUNT} faults`,
  async ({ skip }) => {
    needProgram(REDIS_PY.name, existsSync(REDIS_PY.command), skip);
    needProgram('redis-rb', missingPrograms(thisMachine, FRAMEWORKS).length === 0, skip);
    const setup = new RecommendedSetup(testFolder(), 'store');
    await setup.start();
    const ports = [setup.proxyPort, await freePort()];
    await setup.startProxy(ports[1]);
    const urls = ports.map((port) => `redis://:${PASSWORD}@127.0.0.1:${port}`);
    const writers = IMPATIENT_LIBRARIES.flatMap(({ name, open, keepsConnection }, i) => [
      new Writer(`${name}:one-proxy`, forTest(open()), [urls[i % 2]]),
      ...(keepsConnection ? [] : [new Writer(`${name}:both`, forTest(open()), urls)]),
    ]);
    const faults = Object.values(FAULTS);
    try {
      for (let i = 0; i <= FAULT_COUNT; i++) {
        const primary = await setup.leader();
        await Promise.all(writers.map((writer) => writer.untilServed()));
        const replicas = [0, 1, 2].filter((one) => one !== primary);
        if (i < FAULT_COUNT) await faults[i % faults.length](setup, primary, replicas);
      }
    } finally {
      await Promise.all(writers.map((writer) => writer.finish()));
    }

    const reader = forTest(await logIn(setup.proxyPort));
    const problems: string[] = [];
    for (const writer of writers) {
      const list = ((await reader.call('LRANGE', writer.key, 0, -1)) as unknown[]).map(Number);
      problems.push(...writer.problemsIn(list));
      const { key, acknowledged, failureCount } = writer;
      console.log(
        `${key}: ${acknowledged.length} acknowledged, ${failureCount} failed, ${list.length} stored`,
      );
    }
    expect(problems).toEqual([]);
    expect(writers.some(({ failureCount }) => failureCount > 0)).toBe(true);
  },
  (FAULT_COUNT + 2) * 60_000,
);
