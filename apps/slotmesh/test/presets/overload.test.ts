// Three real nodes of each preset get more writes than they have memory, while they are killed. Nobody gives a command.
// SLOTMESH_TEST_ROUNDS=10 is the full size: ten kills of the primary, and twice the memory limit in writes.

import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { ask, RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { freePorts } from '../support/free-ports.ts';
import { endAll, Program } from '../support/program.ts';

const ROUNDS = Number(process.env.SLOTMESH_TEST_ROUNDS ?? 3);
const LIMIT_MIB = 512;
const VALUE_BYTES = 4096;
const BATCH = 64;
const BATCHES_PER_ROUND = 410;
const PATIENTLY = { timeoutMs: 120_000 };

const directory = useFolder();
afterEach(endAll);

class Nodes {
  readonly programs: Program[] = [];
  peakMiB = 0;
  constructor(
    readonly preset: string,
    readonly ports: number[],
  ) {}

  folder(i: number) {
    return join(directory, `${this.preset}-${i}`);
  }

  start(i: number) {
    mkdirSync(this.folder(i), { recursive: true });
    const list = this.ports.map((port) => `127.0.0.1:${port}`).join();
    const line = `--join ${list} --preset ${this.preset} --memory-limit ${LIMIT_MIB}mb --bind 127.0.0.1 --port ${this.ports[i]}`;
    this.programs[i] = new Program(this.folder(i), ...line.split(' '));
  }

  measure() {
    for (const { child } of this.programs) {
      const [, kib] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))!;
      this.peakMiB = Math.max(this.peakMiB, Number(kib) / 1024);
    }
  }

  async crash(...nodes: number[]) {
    this.measure();
    await Promise.all(nodes.map((i) => this.programs[i].end('SIGKILL')));
    for (const i of nodes) this.start(i);
  }

  /** The primary, once it serves with at least that many members. */
  leader(members = 1) {
    const find = () =>
      Promise.any(
        this.ports.map(async (port, i) => {
          const status = await ask(port, 'INFO', 'slotmesh');
          expect(status).toContain('durable_role:leader');
          expect(Number(/durable_member_count:(\d+)/.exec(status)![1])).toBeGreaterThanOrEqual(
            members,
          );
          await ask(port, 'MGET', 'a', 'b');
          return i;
        }),
      );
    return eventually(`a primary with ${members} members`, find, PATIENTLY);
  }
}

/** Each value begins with the number of its write. Every fourth write replaces an earlier value. */
class Ledger {
  readonly acknowledged = new Map<string, number>();
  refusals = 0;
  #count = 0;

  /** Whether each write was acknowledged or refused for lack of memory. */
  async write(connection: RespConnection) {
    const numbers = Array.from({ length: BATCH }, () => ++this.#count);
    const keys = numbers.map((n) => `key:${n % 4 === 0 ? n % 2000 : n}`);
    const replies = await connection.callAll(
      numbers.map((n, i) => ['SET', keys[i], `${n}`.padEnd(VALUE_BYTES)]),
    );
    for (const [i, reply] of replies.entries()) {
      if (reply === 'OK') this.acknowledged.set(keys[i], numbers[i]);
      else if (/OOM/.test(`${reply}`)) this.refusals++;
    }
    return replies.every((reply) => /^OK$|OOM/.test(`${reply}`));
  }

  /** Returns the number of missing keys. */
  audit(port: number) {
    return RespConnection.with(port, async (connection) => {
      const entries = [...this.acknowledged];
      let missing = 0;
      for (let at = 0; at < entries.length; at += 2000) {
        const part = entries.slice(at, at + 2000);
        const found = await connection.pipeline(part.map(([key]) => ['GETRANGE', key, 0, 9]));
        expect(part.filter(([, n], i) => found[i] !== '' && Number(found[i]) < n)).toEqual([]);
        missing += found.filter((value) => value === '').length;
      }
      return missing;
    });
  }
}

async function overload(preset: string) {
  const nodes = new Nodes(preset, await freePorts(3));
  const ledger = new Ledger();
  const audit = async () => ledger.audit(nodes.ports[await nodes.leader(3)]);
  const crashInWrite = async (all: boolean) => {
    const leader = await nodes.leader(3);
    await RespConnection.with(nodes.ports[leader], (connection) =>
      Promise.all([ledger.write(connection), nodes.crash(...(all ? [0, 1, 2] : [leader]))]),
    );
  };
  for (const i of [0, 1, 2]) nodes.start(i);
  for (let round = 0; round < ROUNDS; round++) {
    // These writes meet the synchronization of the node that was killed last.
    for (let left = BATCHES_PER_ROUND; left > 0; ) {
      await RespConnection.with(nodes.ports[await nodes.leader()], async (connection) => {
        while (left > 0 && (await ledger.write(connection))) left--;
      });
    }
    await audit();
    await crashInWrite(false);
  }
  const missing = await audit();
  await crashInWrite(true);
  const missingAtLast = await audit();
  nodes.measure();
  if (process.env.SLOTMESH_TEST_ROUNDS)
    process.stdout.write(`${preset}: at most ${Math.ceil(nodes.peakMiB)} MiB\n`);
  expect(nodes.peakMiB).toBeLessThan(LIMIT_MIB);
  expect(ledger.acknowledged.size - missing).toBeGreaterThan(30_000);
  return { nodes, ledger, missing, missingAtLast };
}

it('a store refuses with OOM, and has every acknowledged write', async () => {
  const { ledger, missing, missingAtLast } = await overload('store');
  expect(ledger.refusals).toBeGreaterThan(0);
  expect([missing, missingAtLast]).toEqual([0, 0]);
}, 900_000);

it('a cache evicts, returns no overwritten value, and serves again empty', async () => {
  const { nodes, ledger, missing, missingAtLast } = await overload('cache');
  expect(ledger.refusals).toBe(0);
  expect(missing).toBeGreaterThan(0);
  expect(missingAtLast).toBe(ledger.acknowledged.size);
  expect(await ask(nodes.ports[await nodes.leader()], 'SET', 'a', 1)).toBe('OK');
  const files = [0, 1, 2].flatMap((i) => readdirSync(nodes.folder(i)));
  expect(files.filter((name) => !name.includes('nodes.conf'))).toEqual([]);
}, 900_000);
