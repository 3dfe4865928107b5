// The narrower commands that give data up: `durable accept-loss` and `fix --abandon-unreachable`. `recover` does the work of both.

import { SlotSet } from '@slotmesh/crc16-slots';
import { type ClusterTask, type FixOptions, MigrationError } from '@slotmesh/slot-migration';
import { briefly, errorOf, type Run } from '@slotmesh/slot-migration/internal';
import { durableOrder } from '../admin/durable.ts';
import { isDurable } from '../admin/durable-state.ts';
import { refuse } from '../admin/errors.ts';
import { findNode, type NodeName } from '../admin/node-names.ts';
import { isRunning } from '../admin/service-guards.ts';
import { isLost, outageOf, shardsOf } from '../admin/shards.ts';
import { callTo, type Operation, type Step } from '../admin/steps.ts';
import { isLive, type LiveNode, ownersOf, type SurveyedNode, survey } from '../admin/survey.ts';
import { lossOf } from './lost-slots.ts';
import { recover } from './recover.ts';

export interface AcceptLossRequest {
  readonly name: 'accept-loss';
  /** The data of this node count from then on. */
  readonly node: NodeName;
  /** The data of these nodes may be lost, although they are better. */
  readonly discard?: readonly NodeName[];
}

export function* acceptLoss(run: Run, request: AcceptLossRequest): ClusterTask<Operation> {
  const nodes = yield* survey(run.cluster);
  const node = yield* findNode(run.cluster, nodes, request.node);
  if (!isLive(node)) refuse(`${node.name} does not answer: ${node.silence}`);
  const owned = node.report.view.nodes.reduce((all, { slots }) => all.union(slots), SlotSet.EMPTY);
  const ownerless = SlotSet.ALL.difference(owned);
  const isDown = shardsOf(nodes).some(
    (one) => one.primary === node && outageOf(one, nodes) !== null,
  );
  if (ownerless.count > 0 && node.slots.count > 0 && !isDown)
    return abandonment(run, node, ownerless);
  if (!isDurable(node)) refuse(`${node.name} has no durable writes`);
  return yield* recover(run, { keep: [request.node], discard: request.discard ?? [] }, true);
}

/** All nodes of a shard have been forgotten. Its record still keeps other shards from taking its slots. */
function abandonment({ cluster }: Run, node: LiveNode, slots: SlotSet): Operation {
  // Nodes of an earlier release have no field that tells whether the step is done.
  let isDone = false;
  const step: Step = {
    kind: 'work',
    text: `Give up the keys of slots ${briefly(slots)}, which have no owner`,
    *run() {
      const command = durableOrder('ACCEPT-LOSS');
      const [reply] = yield* cluster.send([callTo(node, command)]);
      const error = errorOf(reply, node.name, command);
      if (error !== null) throw error;
      isDone = true;
    },
  };
  return {
    stages: [[step]],
    *replan() {
      yield* cluster.wait(0);
      return isDone ? [] : [[step]];
    },
    remarks: ["Afterwards 'recover' gives the slots an owner."],
    whenDone: 'no write was promised',
  };
}

/**
 * The recovery that has to replace a `fix`, because durable writes bind the slots of a lost shard; null if `fix` can do its work.
 * @throws AdminError if `fix` would discard the keys of a running replica, or wait for a primary that is down
 */
export function* recoveryForFix(run: Run, options: FixOptions): ClusterTask<Operation | null> {
  let nodes: SurveyedNode[];
  try {
    nodes = yield* survey(run.cluster);
  } catch (error) {
    // `fix` itself needs no right to run INFO.
    if (error instanceof MigrationError && error.code === 'ACCESS_DENIED') return null;
    throw error;
  }
  for (const shard of shardsOf(nodes).filter((one) => !isLost(one))) {
    const outage = outageOf(shard, nodes);
    const isAtStake = isLive(shard.primary) ? isDurable(shard.primary) : options.abandonUnreachable;
    if (outage !== null && isAtStake) {
      refuse(`a shard is down: ${outage}. Its running nodes may have its keys, so run 'recover'`);
    }
  }
  const loss = lossOf(nodes);
  if (loss === null) return null;
  if (loss.keeper === undefined && !nodes.some(isDurable)) {
    const running = ownersOf(loss.nodes).find((one) => isRunning(one, nodes));
    if (running === undefined || !options.abandonUnreachable) return null;
    refuse(`${running.name} does not answer here, but other nodes reach it, so it may still serve`);
  }
  if (options.abandonUnreachable) return yield* recover(run, {});
  return loss.keeper === undefined
    ? null
    : refuse("a shard with durable writes is lost. Run 'recover'");
}
