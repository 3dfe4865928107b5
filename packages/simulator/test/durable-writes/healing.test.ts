// Clients probe only their own slots. These runs move such a slot away, and then let its former shard lose all its data.

import { SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { machineOf, primaryOf, replicasOf } from '../../src/durable-writes/shards.ts';
import { migrateSlots } from '../../src/operators/resharding.ts';
import { optionsWith } from '../../src/settings.ts';
import { Simulation } from '../../src/simulation.ts';
import type { SimNode } from '../../src/world/contract.ts';

const FAULTY_MS = 900;
const LOSSES = 'accepted losses of members';
const [FIRST_SLOT, SECOND_SLOT] = [4096, 12288];

/** Kills the first shard amid the faults, and again while the operator's ACCEPT-LOSS is in flight. */
function loseIdleShard(): { simulation: Simulation; shard: readonly SimNode[] } {
  const { appendfsync: _, ...options } = optionsWith(1, {
    ...{ judge: 'durable', nodes: 6, voters: 2, faultyMs: FAULTY_MS, configured: false },
    ...{ faults: [], operators: [] },
  });
  const simulation = new Simulation({
    ...options,
    cluster: { ...options.cluster, requireFullCoverage: false },
    ...{ delay: { minMs: 1, meanMs: 1 }, disk: { minMs: 1, meanMs: 1 } },
  });
  const { world } = simulation;
  const runUntil = (isDone: () => boolean): void => {
    while (!isDone()) expect(simulation.advance(1)).toBe(true);
  };
  runUntil(() => simulation.phase === 'faulty');
  const healedMs = world.nowMs + FAULTY_MS;
  const [source, target] = [FIRST_SLOT, SECOND_SLOT].map((one) => primaryOf(world, one) as SimNode);
  const shard = [source, ...replicasOf(world, source)];
  source.send([migrateSlots(SlotSet.of(FIRST_SLOT), target)]);
  runUntil(() => !machineOf(source).record?.slots.has(FIRST_SLOT));
  expect(world.nowMs).toBeLessThan(healedMs);
  for (const node of shard) node.stop('killed', world.dice('test'));
  runUntil(() => simulation.phase === 'healing');
  runUntil(() => simulation.result().operations?.has(LOSSES) === true);
  for (const node of shard) node.stop('killed', world.dice('test'));
  return { simulation, shard };
}

describe('a durable shard without a slot that clients use', () => {
  it('gets a second ACCEPT-LOSS if a crash has undone the first', () => {
    const { simulation, shard } = loseIdleShard();
    for (const node of shard) node.start();
    const { failure, operations } = simulation.run();
    expect(failure).toBeNull();
    expect(operations?.get(LOSSES)).toBe(2);
  });

  it('breaks N4 if it stays down', () => {
    const { failure, convergedMs } = loseIdleShard().simulation.run();
    expect(failure).toMatchObject({ invariant: 'N4', phase: 'healing' });
    expect(failure?.message).toMatch(/a shard has no leader: .* slots 0-4095 4097-8191 /);
    expect(convergedMs).toBeNull();
  });
});
