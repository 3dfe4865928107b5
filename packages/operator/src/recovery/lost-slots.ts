// Gives up shards that have no running node, and has other primaries serve their slots without the keys.
//
// 1. The cluster forgets the nodes. They then count for no majority.
// 2. A primary ends their record, if they had durable writes. That also decides a move that they took part in.
// 3. The slots get new owners. Durable writes stay on meanwhile.

import { SlotSet } from '@slotmesh/crc16-slots';
import { briefly, type Run, repairCluster } from '@slotmesh/slot-migration/internal';
import { durableOrder } from '../admin/durable.ts';
import { isDurable, recordOf } from '../admin/durable-state.ts';
import { listOf } from '../admin/node-names.ts';
import { forgetting } from '../admin/remove-node.ts';
import { isLost, lostSlotsOf, shardsOf, strandedRecords } from '../admin/shards.ts';
import { type Stages, type Step, send } from '../admin/steps.ts';
import { isLive, type LiveNode, ownersOf, type SurveyedNode } from '../admin/survey.ts';

/** A leader with durable writes takes slots a moment after its reply. */
const ADOPTION_MS = 200;

export interface Loss {
  readonly slots: SlotSet;
  /** The nodes that are given up. */
  readonly nodes: readonly SurveyedNode[];
  /** A primary that keeps the record of a lost shard. */
  readonly keeper: LiveNode | undefined;
}

/** Null if nothing is lost. */
export function lossOf(all: readonly SurveyedNode[]): Loss | null {
  const shards = shardsOf(all);
  const slots = lostSlotsOf(shards);
  const members = all.flatMap((node) => strandedRecords(node, all)).flat();
  if (slots.count === 0 && members.length === 0) return null;
  const ofShards = shards.filter(isLost).flatMap(({ nodes }) => nodes);
  return {
    slots,
    nodes: all.filter((node) => ofShards.includes(node) || members.includes(node.id)),
    keeper: all.filter(isLive).find((node) => strandedRecords(node, all).length > 0),
  };
}

export function lossLines({ slots, nodes }: Loss): string[] {
  const cause = nodes.length === 0 ? 'no running node has them' : `no answer from ${listOf(nodes)}`;
  if (slots.count === 0) {
    return [
      `A move of slots waits for a shard that is down${nodes.length > 0 ? `: ${cause}` : ''}.`,
      'The slots stay with the running shard, which has their keys.',
    ];
  }
  return [
    `Slots ${briefly(slots)} are down: ${cause}.`,
    'Warning: the keys of these slots are lost for good, unless a running primary has them.',
  ];
}

/** `agreed`: the slots whose loss the operator has seen. */
export function lossStages(run: Run, agreed: SlotSet, all: readonly SurveyedNode[]): Stages {
  const loss = lossOf(all);
  if (loss === null) return [];
  const { slots, nodes, keeper } = loss;
  if (!agreed.includes(slots)) {
    const detail = `slots ${briefly(slots.difference(agreed))} are down as well`;
    return [[{ kind: 'wait', text: 'Wait until all slots have an owner', detail }]];
  }
  const live = all.filter(isLive);
  // The primaries come last: they show the next run which nodes belong to the shard.
  const [replicas, primaries] = [false, true].map((isPrimary) =>
    nodes.filter(({ primary }) => (primary === null) === isPrimary),
  );
  const end = 'End the durable writes of the lost shards';
  return [
    replicas.flatMap((node) => forgetting(node, live)),
    primaries.flatMap((node) => forgetting(node, live)),
    keeper === undefined ? [] : [send(end, keeper, durableOrder('ACCEPT-LOSS'))],
    slots.count === 0 ? [] : [assignment(run, slots, all)],
  ];
}

function assignment(run: Run, slots: SlotSet, all: readonly SurveyedNode[]): Step {
  const text = `Give slots ${briefly(slots)} to the other primaries`;
  const shards = shardsOf(all).filter((shard) => !isLost(shard));
  const unready = shards.find(
    ({ primary }) => !isLive(primary) || recordOf(primary)?.movingSlots.intersects(slots),
  );
  if (unready !== undefined) {
    return {
      kind: 'wait',
      text,
      detail: `${unready.primary.name} is down, or is still moving them`,
    };
  }
  const owners = ownersOf(all).filter(isLive);
  if (owners.length > 0 && owners.every(isDurable)) return adoption(text, slots, owners);
  return {
    kind: 'work',
    text,
    *run() {
      yield* repairCluster(run, { abandonUnreachable: true });
      yield* run.cluster.wait(ADOPTION_MS);
    },
  };
}

/** One leader takes all. A repair would ask stalled primaries for their keys, and could pick an empty one without the mode. */
function adoption(text: string, slots: SlotSet, owners: readonly LiveNode[]): Step {
  const isFree = (node: LiveNode): boolean => {
    const record = recordOf(node);
    return (
      record?.role === 'leader' && record.movingSlots.count === 0 && record.cause !== 'keepers'
    );
  };
  const [heir] = owners.filter(isFree).sort((a, b) => a.slots.count - b.slots.count);
  if (heir === undefined) return { kind: 'wait', text, detail: 'no primary leads its shard' };
  const listed = heir.report.view.nodes.reduce((sum, one) => sum.union(one.slots), SlotSet.EMPTY);
  const stale = slots.intersection(listed);
  const order = (word: string, set: SlotSet) => ['CLUSTER', word, ...[...set].map(String)];
  return send(
    text,
    heir,
    ...(stale.count > 0 ? [order('DELSLOTS', stale)] : []),
    order('ADDSLOTS', slots),
  );
}
