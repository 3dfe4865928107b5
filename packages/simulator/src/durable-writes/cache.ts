// What a run adds if its shards are caches: evictions, a model that allows for them, and the rule N15.

import type { ShardRecord } from '@slotmesh/durability';
import { type Fault, timeouts } from '../faults/fault.ts';
import type { Verdict } from '../invariants/invariant.ts';
import { isLive } from '../operators/operator.ts';
import type { Dice } from '../random.ts';
import type { World } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { Operation } from './data-types.ts';
import { crash, isolate, shardFault } from './faults.ts';
import { holderOf } from './shards.ts';

const POLICIES = [
  ...['allkeys-lru', 'allkeys-lfu', 'allkeys-random'].flatMap((one) => [one, one, one]),
  ...['volatile-lru', 'volatile-lfu', 'volatile-random', 'volatile-ttl'],
];

export function cacheDirectives(dice: Dice): Record<string, string> {
  return {
    'slotmesh-disposable': 'yes',
    'slotmesh-lost-writes-max-size': 'auto',
    'maxmemory-policy': dice.pick(POLICIES),
    save: '',
  };
}

const SHORT_MEMORY: Fault = shardFault(
  'short-memory',
  'the nodes of a cache get a maxmemory that is a little below what they use',
  ({ dice, primary, replicas }) => {
    const nodes = [primary, ...replicas].filter(isLive) as SimulatedNode[];
    const limit = (node: SimulatedNode, bytes: number): void => {
      // A slow script would refuse CONFIG SET.
      node.server.config.set([['maxmemory', `${bytes}`]]);
      node.server.processor.readSettings();
    };
    for (const node of nodes) {
      const { countedBytes = 0, otherBytes } = node.server.keyspace;
      limit(node, Math.max(1, countedBytes + otherBytes - dice.below(200)));
    }
    const undo = (): void => {
      for (const node of nodes) if (node.isUp) limit(node, 2 ** 30);
    };
    return { what: `${primary.index}`, forMs: dice.logarithmic(20, 2000), undo };
  },
);

const STALE_SURVIVOR: Fault = shardFault(
  'stale-survivor',
  'a node of a cache is cut off until it is stale; then the others crash, and it becomes the primary',
  ({ world, dice, timers, primary, replicas }) => {
    const [survivor, ...others] = dice.shuffle([primary, ...replicas]);
    const release = timers.atStop(isolate(world, [survivor]));
    const cutMs = timeouts(world, dice, 0.5, 2);
    timers.after(cutMs, () => {
      timers.atStop(crash(world, others, dice));
      // The node still takes itself for a member.
      if (isLive(survivor)) survivor.execute({ kind: 'failover', mode: 'takeover' });
      release();
    });
    return { what: `${survivor.index}`, forMs: cutMs + timeouts(world, dice, 0.01, 1) };
  },
);

export const CACHE_FAULTS: readonly Fault[] = [SHORT_MEMORY, STALE_SURVIVOR];

/** Each key may vanish before the operation, and nothing brings its value back. `|` separates the two keys of a pair of logs. */
export function withMisses(operation: Operation): Operation {
  const remainsOf = (state: string): string[] => {
    const [first, second] = state.split('|');
    return second === undefined ? [state, ''] : [state, `${first}|`, `|${second}`, ''];
  };
  return { ...operation, transition: (state) => remainsOf(state).flatMap(operation.transition) };
}

/** Whether the leader of a chosen record has started empty. Any other new term keeps the members. */
export function startsEmpty(record: ShardRecord, previous: ShardRecord): boolean {
  const idsOf = ({ members }: ShardRecord): string => members.map(({ dataId }) => dataId).join();
  const isSuccessor = record.term > previous.term && record.version === previous.version;
  return isSuccessor && previous.phase === 'on' && idsOf(record) !== idsOf(previous);
}

/** N15, for the record before such a start. */
export function needlessWipe(world: Pick<World, 'nodes'>, { members }: ShardRecord): Verdict {
  const [holder] = members.flatMap((member) => holderOf(world, member) ?? []);
  return holder ? `the cache starts empty, although node ${holder.index} has its data` : null;
}
