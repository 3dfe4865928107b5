// Breaks slots of a real cluster, and repairs them once with our plan and once with redis-cli.

import { setTimeout as delay } from 'node:timers/promises';
import { keyForSlot, type SlotSet } from '@slotmesh/crc16-slots';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import {
  describeWithRedis,
  type RedisServer,
  runRedisCli,
  startRedis,
} from '../../../../scripts/testing/real-redis.ts';
import {
  type ClusterView,
  clusterViewOf,
  type FixAction,
  planFix,
  slotsToCount,
} from '../../src/index.ts';

/** What is done to a slot of the first node, and which node has it after a repair by us and by redis-cli. */
interface Situation {
  readonly name: string;
  /** The number of keys on each node. Only the first node has some by default. */
  readonly keys: readonly [number, number, number];
  /** The target of the migration on the first node. */
  readonly to?: number;
  /** The nodes that import the slot from the first one. */
  readonly importers?: readonly number[];
  readonly ours: number;
  readonly redisCli: number;
}

const SITUATIONS: readonly Situation[] = [
  { name: 'before the first key', keys: [3, 0, 0], to: 1, importers: [1], ours: 1, redisCli: 1 },
  { name: 'half done', keys: [3, 2, 0], to: 1, importers: [1], ours: 1, redisCli: 0 },
  { name: 'nearly done', keys: [1, 4, 0], to: 1, importers: [1], ours: 1, redisCli: 1 },
  { name: 'only migrating', keys: [3, 0, 0], to: 1, ours: 0, redisCli: 0 },
  { name: 'only importing', keys: [3, 0, 0], importers: [1], ours: 0, redisCli: 0 },
  { name: 'importing, with keys', keys: [1, 4, 0], importers: [1], ours: 0, redisCli: 1 },
  { name: 'two importers', keys: [3, 0, 0], importers: [1, 2], ours: 0, redisCli: 0 },
  { name: 'two importers with keys', keys: [3, 1, 2], importers: [1, 2], ours: 0, redisCli: 0 },
  { name: 'one of two importers', keys: [2, 0, 0], to: 2, importers: [1, 2], ours: 2, redisCli: 2 },
  { name: 'different targets', keys: [3, 0, 0], to: 2, importers: [1], ours: 0, redisCli: 1 },
];

describeWithRedis('a broken cluster of redis-server', () => {
  const servers: RedisServer[] = [];
  const cli = async (node: number, args: readonly string[], input?: string): Promise<string> => {
    const options = input === undefined ? {} : { input };
    const result = await runRedisCli(['-p', String(servers[node].port), ...args], options);
    return result.stdout.trim();
  };
  const idOf = (node: number): Promise<string> => cli(node, ['CLUSTER', 'MYID']);
  const NODES = [0, 1, 2];

  beforeAll(async () => {
    servers.push(...(await Promise.all(NODES.map(() => startRedis({ cluster: true })))));
    const addresses = servers.map(({ port }) => `127.0.0.1:${port}`);
    await runRedisCli(['--cluster', 'create', ...addresses, '--cluster-yes']);
    await untilUp();
  });
  afterAll(async () => {
    await Promise.all(servers.map((server) => server.stop('SIGKILL')));
  });

  async function untilUp(): Promise<void> {
    for (const node of NODES) {
      await eventually('the node serves', async () => {
        expect(await cli(node, ['CLUSTER', 'INFO'])).toContain('cluster_state:ok');
      });
    }
  }

  /** Puts slots from `first` on into the situations, one slot for each. */
  async function breakSlots(first: number): Promise<void> {
    const ids = await Promise.all(NODES.map(idOf));
    const lines: string[][] = [[], [], []];
    SITUATIONS.forEach(({ keys, to, importers = [] }, i) => {
      const slot = first + i;
      for (const node of [1, 2]) {
        if (keys[node] > 0 || importers.includes(node)) {
          lines[node].push(`CLUSTER SETSLOT ${slot} IMPORTING ${ids[0]}`);
        }
      }
      for (const node of NODES) {
        for (let n = 0; n < keys[node]; n++) {
          lines[node].push('ASKING', `SET ${keyForSlot(slot, `${node}-${n}-`)} value`);
        }
      }
      if (to !== undefined) lines[0].push(`CLUSTER SETSLOT ${slot} MIGRATING ${ids[to]}`);
    });
    for (const node of NODES) {
      const replies = await cli(node, [], `${lines[node].join('\n')}\n`);
      expect(replies.split('\n')).toEqual(lines[node].map(() => 'OK'));
    }
  }

  async function views(): Promise<ClusterView[]> {
    const all = [];
    for (const node of NODES) all.push(clusterViewOf(await cli(node, ['CLUSTER', 'NODES'])));
    const slots = [...slotsToCount(all)];
    return Promise.all(
      all.map(async (view, node) => {
        const counts = await countKeys(node, slots);
        return { ...view, keys: new Map(slots.map((slot, i) => [slot, counts[i]])) };
      }),
    );
  }

  async function countKeys(node: number, slots: readonly number[]): Promise<number[]> {
    if (slots.length === 0) return [];
    const lines = slots.map((slot) => `CLUSTER COUNTKEYSINSLOT ${slot}`);
    return (await cli(node, [], `${lines.join('\n')}\n`)).split('\n').map(Number);
  }

  async function carryOut(action: FixAction, ids: readonly string[]): Promise<void> {
    if (action.kind === 'command') {
      expect(await cli(ids.indexOf(action.node), action.args), action.args.join(' ')).toMatch(
        /^(OK|BUMPED|STILL)/,
      );
      return;
    }
    const from = ids.indexOf(action.from);
    const port = String(servers[ids.indexOf(action.to)].port);
    while (true) {
      const keys = await cli(from, ['CLUSTER', 'GETKEYSINSLOT', String(action.slot), '10']);
      if (keys === '') return;
      const args = ['MIGRATE', '127.0.0.1', port, '', '0', '5000', 'KEYS', ...keys.split('\n')];
      const reply = await cli(from, args);
      if (reply.includes('CLUSTERDOWN')) await delay(50);
      else expect(reply).toBe('OK');
    }
  }

  async function repair(): Promise<void> {
    const ids = await Promise.all(NODES.map(idOf));
    const { steps, problems } = planFix(await views());
    expect(problems).toEqual([]);
    for (const { actions } of steps) for (const action of actions) await carryOut(action, ids);
  }

  /** The nodes that have the slots of the situations. All keys must be there, and nothing may be left to repair. */
  async function ownersFrom(first: number): Promise<number[]> {
    const now = await views();
    expect(String(slotsToCount(now))).toBe('');
    const slots = SITUATIONS.map((_, i) => first + i);
    const has = now.map((view) => view.nodes.find(({ id }) => id === view.self)?.slots as SlotSet);
    const owners = slots.map((slot) => has.findIndex((set) => set.has(slot)));
    const counts = await Promise.all(NODES.map((node) => countKeys(node, slots)));
    expect(slots.map((_, i) => counts[owners[i]][i])).toEqual(
      SITUATIONS.map(({ keys }) => keys[0] + keys[1] + keys[2]),
    );
    return owners;
  }

  const named = (owners: readonly number[]): string[] =>
    SITUATIONS.map(({ name }, i) => `${name}: ${owners[i]}`);

  it('is repaired by our plan', async () => {
    await breakSlots(100);
    await repair();
    expect(named(await ownersFrom(100))).toEqual(named(SITUATIONS.map(({ ours }) => ours)));
  });

  it('is repaired by redis-cli, in some situations in another way', async () => {
    await breakSlots(200);
    const fix = ['--cluster', 'fix', `127.0.0.1:${servers[0].port}`, '--cluster-yes'];
    await runRedisCli(fix);
    expect(named(await ownersFrom(200))).toEqual(named(SITUATIONS.map(({ redisCli }) => redisCli)));
  });

  it('gets its slots covered, with their keys', async () => {
    const ids = await Promise.all(NODES.map(idOf));
    // Slot 300 has keys on two nodes, 301 on one, and the others have none.
    const keys = [300, 300, 301].map((slot, n) => keyForSlot(slot, `${n}-`));
    await cli(0, [], keys.map((key) => `SET ${key} value\n`).join(''));
    await cli(
      1,
      [],
      `CLUSTER SETSLOT 300 IMPORTING ${ids[0]}\nASKING\nSET ${keyForSlot(300, 'x')} value\n`,
    );
    for (const node of NODES) {
      expect(await cli(node, ['CLUSTER', 'DELSLOTSRANGE', '300', '309'])).toBe('OK');
    }
    await repair();
    await untilUp();
    expect(String(slotsToCount(await views()))).toBe('');
    expect(await countKeys(0, [300, 301])).toEqual([3, 1]);
    expect(await countKeys(1, [300, 301])).toEqual([0, 0]);
    const check = await runRedisCli(['--cluster', 'check', `127.0.0.1:${servers[0].port}`]);
    expect(check.stdout).toContain('[OK] All 16384 slots covered.');
  });
});
