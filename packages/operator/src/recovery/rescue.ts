// Gives a shard that is down a primary again, with the data of one of its running nodes.

import { briefly, count } from '@slotmesh/slot-migration/internal';
import { awaitSync, mayFollow } from '../admin/agreement.ts';
import {
  type Copy,
  chooseCopy,
  copiesOf,
  copyLines,
  mayBeBetter,
  sizeOf,
} from '../admin/copies.ts';
import { durableOrder, stallsOf } from '../admin/durable.ts';
import { isDurable, recordOf } from '../admin/durable-state.ts';
import { refuse } from '../admin/errors.ts';
import { promotion } from '../admin/failover.ts';
import { listOf } from '../admin/node-names.ts';
import {
  hasFailingDisk,
  hasKeepers,
  isCountedAsFailed,
  outageOf,
  type SurveyedShard,
  shardsOf,
  silentKeepers,
} from '../admin/shards.ts';
import { type Step, send } from '../admin/steps.ts';
import {
  isLive,
  knows,
  type LiveNode,
  ownersOf,
  replicasMinOf,
  replicasOf,
  type SurveyedNode,
} from '../admin/survey.ts';

/** What the operator has agreed to for one shard. */
export interface Rescue {
  /** The id of the node whose data count. */
  readonly successor: string;
  readonly acceptsLoss: boolean;
  readonly discarded: readonly string[];
  /** Why the shard is down, its copies, and what is lost. */
  readonly lines: readonly string[];
}

/** The steps that one shard still needs. */
export interface RescueSteps {
  /** They have to count as failed before anything is changed. */
  readonly silent: readonly SurveyedNode[];
  readonly contact: readonly Step[];
  readonly acceptance: readonly Step[];
  readonly promotion: readonly Step[];
  readonly service: readonly Step[];
}

/** `kept` and `discarded` are the ids that the operator has named. @throws AdminError */
export function planRescue(
  shard: SurveyedShard,
  all: readonly SurveyedNode[],
  kept: readonly string[],
  discarded: readonly string[],
): Rescue {
  const copies = copiesOf(shard.nodes, all);
  const copy = chooseCopy(copies, kept, discarded);
  const slots = shard.slots.count > 0 ? `of slots ${briefly(shard.slots)}` : 'without slots';
  return {
    successor: copy.node.id,
    acceptsLoss: needsAcceptance(copy.node, all),
    discarded,
    lines: [
      `The shard ${slots} is down: ${outageOf(shard, all)}. Its copies:`,
      ...copyLines(shard.nodes, copies, copy),
      ...lossLines(shard, copies, copy, all),
      ...shortageLines(copy.node, copies.length - 1),
    ],
  };
}

function needsAcceptance(node: LiveNode, all: readonly SurveyedNode[]): boolean {
  return recordOf(node)?.role === 'outsider' || !hasKeepers(node, all);
}

function lossLines(
  shard: SurveyedShard,
  copies: readonly Copy[],
  kept: Copy,
  all: readonly SurveyedNode[],
): string[] {
  const { node } = kept;
  if (kept.isComplete && !needsAcceptance(node, all)) return ['No acknowledged write is lost.'];
  const absent = shard.nodes.filter((one) => !isLive(one));
  const better = copies.filter((copy) => mayBeBetter(copy, kept));
  return [
    node.report.settings?.get('slotmesh-disposable') === 'yes' && needsAcceptance(node, all)
      ? 'Warning: this cache starts empty, because its copies may have overwritten values.'
      : `Warning: acknowledged writes that ${node.name} lacks are lost for good.`,
    ...better.map((copy) => `Warning: the data of ${sizeOf(copy)} are discarded.`),
    ...(absent.length === 0
      ? []
      : [
          `Warning: ${listOf(absent)} may still have them, or serve clients behind a network partition.`,
        ]),
  ];
}

function shortageLines(node: LiveNode, replicaCount: number): string[] {
  const needed = replicasMinOf(node);
  if (replicaCount >= needed) return [];
  return [
    `Warning: ${node.name} then needs ${count(needed, 'replica')}, because of min-replicas-to-write.`,
  ];
}

/** @throws AdminError if the shard has changed so that more would be lost than the operator has seen */
export function rescueSteps(rescue: Rescue, all: readonly SurveyedNode[]): RescueSteps {
  const node = all.find(({ id }) => id === rescue.successor);
  if (node === undefined || !isLive(node))
    refuse('the chosen node has stopped answering. Run this again');
  const none = { silent: [], contact: [], acceptance: [], promotion: [], service: [] };
  const shard = shardsOf(all).find(({ nodes }) => nodes.includes(node));
  // A shard without slots turns the mode off, and is no shard then.
  if (shard === undefined) return none;
  if (outageOf(shard, all) === null) return { ...none, service: awaitService(shard, all) };
  chooseCopy(copiesOf(shard.nodes, all), [node.id], rescue.discarded);
  const accepts = needsAcceptance(node, all);
  if (accepts && !rescue.acceptsLoss)
    refuse(`${node.name} may lack acknowledged writes after all. Run this again`);
  const acceptance = send(
    `Continue with the data of ${node.name}`,
    node,
    durableOrder('ACCEPT-LOSS'),
  );
  const detail = outageOf(shard, all) as string;
  return {
    silent: [
      ...shard.nodes.filter((one) => !isLive(one)),
      ...(accepts ? silentKeepers(node, all) : []),
    ],
    contact: awaitContact(node, all),
    acceptance: accepts ? [acceptance] : [],
    promotion: node.primary === null ? [] : [promotion(node, all, modeOf(node, all))],
    service: [{ kind: 'wait', text: 'Wait until the shards serve', detail }],
  };
}

/** The votes keep a second replica from winning at the same time. With durable writes the record does that. */
function modeOf(node: LiveNode, all: readonly SurveyedNode[]): 'force' | 'takeover' {
  const owners = ownersOf(all);
  const voters = owners.filter(isLive).filter((one) => knows(one, { id: node.primary ?? '' }));
  return !isDurable(node) && voters.length * 2 > owners.length ? 'force' : 'takeover';
}

/** A node that has been away may not know the last moves of its shard, and would continue with the wrong slots. */
function awaitContact(node: LiveNode, all: readonly SurveyedNode[]): Step[] {
  const suspected = node.report.view.nodes.filter(({ flags }) => flags.includes('fail?'));
  const isApart =
    (node.primary !== null && isCountedAsFailed(node, all)) ||
    all.some((one) => isLive(one) && suspected.some(({ id }) => id === one.id));
  const text = `Wait until ${node.name} is in contact with the cluster`;
  return isApart ? [{ kind: 'wait', text, detail: 'check the bus ports' }] : [];
}

function awaitService({ primary, nodes }: SurveyedShard, all: readonly SurveyedNode[]): Step[] {
  if (!isLive(primary)) return [];
  const followers = replicasOf(nodes, primary)
    .filter(isLive)
    .filter((one) => mayFollow(one, primary) && !hasFailingDisk(one));
  const record = recordOf(primary);
  const hasJoined = (node: LiveNode): boolean => recordOf(node)?.role === 'member';
  const syncing = awaitSync(followers);
  const leads = record === null || record.role === 'leader';
  if (leads && (record === null || syncing.length > 0 || followers.every(hasJoined)))
    return syncing;
  return [{ kind: 'wait', text: 'Wait until the shards serve', detail: stallsOf(all, primary) }];
}
