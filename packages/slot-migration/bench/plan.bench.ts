// What it costs to plan the balance and the repair of a large cluster.

import assert from 'node:assert/strict';
import { SlotSet } from '@slotmesh/crc16-slots';
import { seededRandom } from '@slotmesh/machine';
import { type BenchCase, interleave, printTimes } from '../../../scripts/bench-kit.ts';
import { type ClusterView, type Primary, planFix, planRebalance } from '../src/index.ts';

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const nodes = quick ? 6 : 500;
  const random = seededRandom(1);
  // Every second node is new, and the others have ranges of the same size.
  const primaries = Array.from({ length: nodes }, (_, i): Primary => {
    const [start, next] = [i, i + 2].map((n) => Math.floor((n * 16384) / nodes));
    const slots = i % 2 === 0 ? SlotSet.fromRanges([{ start, end: next - 1 }]) : SlotSet.EMPTY;
    return { id: `node-${i}`, slots };
  });
  const uniform = Float64Array.from({ length: 16384 }, () => 1 + random.below(1000));
  const hot = uniform.map((keys, slot) => (slot % 1000 === 0 ? 1_000_000 : keys));
  const views = viewsOf(primaries);
  const cases: BenchCase[] = [
    rebalancing('rebalance by slots', { primaries }),
    rebalancing('rebalance by keys', { primaries, loads: { keys: uniform } }),
    rebalancing('rebalance by keys, some slots hot', { primaries, loads: { keys: hot } }),
    {
      name: 'repair, a hundred slots without owner',
      operations: 1,
      run: () => assert.equal(planFix(views).problems.length, 0),
    },
  ];
  const measured = await interleave({ quick, rounds: 11, warmUpRounds: 2, cases });
  console.log(`Plans for 16384 slots on ${nodes} primaries`);
  printTimes('what', measured);
}

function rebalancing(name: string, input: Parameters<typeof planRebalance>[0]): BenchCase {
  return {
    name,
    operations: 1,
    run: () => {
      const { before, after } = planRebalance(input);
      assert.ok(after.spread < before.spread);
    },
  };
}

function viewsOf(primaries: readonly Primary[]): ClusterView[] {
  const lost = SlotSet.fromRanges([{ start: 5000, end: 5099 }]);
  const nodes = primaries.map(({ id, slots }, i) => ({
    id,
    host: '10.0.0.1',
    port: 1000 + i,
    flags: ['master'],
    role: 'primary' as const,
    primary: null,
    configEpoch: i,
    slots: slots.difference(lost),
  }));
  const keys = new Map([...lost].map((slot) => [slot, 0]));
  return nodes.map(({ id }) => ({
    self: id,
    nodes,
    migrating: new Map(),
    importing: new Map(),
    keys,
  }));
}
