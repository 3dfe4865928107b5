import { expect, test } from 'vitest';
import type { SimNode } from '../../src/index.ts';
import { ownSlots } from '../../src/tables.ts';
import { patch, QUIET, run } from './support.ts';

const replication = {
  replicas: 1,
  saveEveryMs: 0,
  shutdownTimeoutMs: 1000,
  machine: { disklessSyncDelayMs: 0 },
};
const ORDERS = {
  'forced-failover': ([, , , d]: readonly SimNode[]) =>
    d.execute({ kind: 'failover', mode: 'takeover' }),
  'contested-slot': ([a]: readonly SimNode[]) => {
    const slots = [...ownSlots(a)];
    for (const kind of ['delSlots', 'addSlots'] as const) a.execute({ kind, slots });
  },
};

/** After an order to the first shard, a node of another shard takes writes to the slots of `owner` as well. */
function twoWriters(order: keyof typeof ORDERS, owner: number) {
  return run({
    id: 'C5',
    options: { replication, workloads: [{ name: 'writes', everyMs: 3, options: { slots: 40 } }] },
    atMs: 500,
    breakIt(_world, nodes) {
      const slots = ownSlots(nodes[owner]);
      const { core } = nodes[2];
      const route = core.route.bind(core);
      const wrong: typeof route = (nowMs, request) =>
        slots.has(request.slot) ? { kind: 'serve' } : route(nowMs, request);
      ORDERS[order](nodes);
      patch(core, 'route', wrong);
    },
  });
}

test.each(['forced-failover', 'contested-slot'] as const)(
  '%s excuses two writers in one shard, until the nodes agree',
  (order) => {
    const [same, other] = [0, 1].map((owner) => twoWriters(order, owner));
    expect(same.excused?.get(`C5 ${order}`)).toBeGreaterThan(0);
    expect(same.failure?.invariant).toBe('C5');
    expect(other.failure?.invariant).toBe('C5');
    expect(other.simulatedMs).toBeLessThan(same.simulatedMs);
  },
);

const cluster = { ...QUIET.cluster, lease: false } as NonNullable<typeof QUIET.cluster>;

test('without the lease, the writes of a replaced primary are counted, and fail nothing', () => {
  const result = run({
    id: 'C5',
    options: { cluster, replication },
    breakIt(world, [a, ...others]) {
      for (const other of others) {
        world.network.hold(a, other);
        world.network.hold(other, a);
      }
      const slots = ownSlots(a);
      const route = a.core.route.bind(a.core);
      const stubborn: typeof route = (nowMs, request) =>
        slots.has(request.slot) ? { kind: 'serve' } : route(nowMs, request);
      patch(a.core, 'route', stubborn);
    },
  });
  expect(result.failure).toBeNull();
  expect(result.writeOverlapMs).toBeGreaterThan(0);
  expect(result.excused?.get('C5 no-lease')).toBeGreaterThan(0);
});

test('without the lease, two writers fail if no primary was replaced', () => {
  const { failure } = run({
    id: 'C5',
    options: { cluster },
    breakIt(_world, [a, b]) {
      for (const { core } of [a, b]) patch(core, 'route', () => ({ kind: 'serve' }));
    },
  });
  expect(failure?.invariant).toBe('C5');
});
