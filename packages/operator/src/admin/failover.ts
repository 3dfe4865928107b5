// Promotes a replica. The request names the wanted result and not a swap, so a second run does not undo the first.

import type { ClusterTask } from '@slotmesh/slot-migration';
import type { Run } from '@slotmesh/slot-migration/internal';
import { awaitAgreement, awaitSync, isInSync, isServing, mayFollow } from './agreement.ts';
import { copiesOf, mayBeBetter, sizeOf } from './copies.ts';
import { stallsOf, withholdsReplies } from './durable.ts';
import { isDurable, recordOf } from './durable-state.ts';
import { refuse } from './errors.ts';
import { requireJoined } from './no-cluster.ts';
import { findNode, listOf, type NodeName } from './node-names.ts';
import { harmOfPromotion, postponement, refuseFor } from './service-guards.ts';
import { hasKeepers } from './shards.ts';
import { callTo, type Operation, type Stages, type Step } from './steps.ts';
import { isLive, type LiveNode, replicasOf, type SurveyedNode, survey } from './survey.ts';

export interface FailoverRequest {
  readonly name: 'failover';
  readonly node: NodeName;
  /** The role that the node has afterwards. For `replica`, its most advanced replica is promoted. */
  readonly becomes: 'primary' | 'replica';
  /** `force` does not wait for the primary. `takeover` does not wait for the votes of the other primaries either. */
  readonly mode: 'safe' | 'force' | 'takeover';
}

/** A manual failover is abandoned after five seconds. */
const REPEAT_MS = 6000;

export function* failover({ cluster }: Run, request: FailoverRequest): ClusterTask<Operation> {
  const { becomes, mode } = request;
  const nodes = yield* survey(cluster);
  requireJoined(nodes);
  const named = yield* findNode(cluster, nodes, request.node);
  const successor = becomes === 'primary' ? named : successorOf(named, nodes);
  if (!isLive(successor)) refuse(`${successor.name} does not answer: ${successor.silence}`);
  const primary = nodes.find(({ id }) => id === successor.primary);
  if (primary !== undefined) requireEligible(successor, primary, nodes);
  refuseFor(harmOfPromotion(successor, nodes));
  if (primary !== undefined && mode === 'safe') requireSafe(successor, primary);
  const replicas = replicasOf(nodes, named);
  const hint =
    replicas.length === 0 ? '' : `. To replace it, use --from or name ${listOf(replicas)}`;
  const isStranding = primary !== undefined && isLive(primary) && !mayFollow(primary, successor);
  return {
    stages: missingSteps(nodes, successor.id, mode),
    *replan() {
      return missingSteps(yield* survey(cluster), successor.id, mode);
    },
    remarks: [
      ...(mode === 'safe' || isDurable(successor)
        ? []
        : [
            'Warning: writes that the replica has not received are lost.',
            ...betterCopies(successor, nodes),
          ]),
      ...(isStranding ? [`Warning: ${primary.name} cannot read the data of its successor.`] : []),
    ],
    whenDone: `${named.name} is a ${becomes} already${becomes === 'primary' ? hint : ''}`,
  };
}

/** The primary that has replaced `node`, or else its best replica. */
function successorOf(node: SurveyedNode, nodes: readonly SurveyedNode[]): SurveyedNode {
  const present = nodes.find(({ id }) => id === node.primary);
  if (present !== undefined) return present;
  const offsetOf = ({ report }: LiveNode) => Number(report.info.get('slave_repl_offset') ?? 0);
  const isHarmful = (one: LiveNode) => harmOfPromotion(one, nodes) !== null;
  const [best] = replicasOf(nodes, node)
    .filter(isLive)
    .sort(
      (a, b) =>
        Number(isHarmful(a)) - Number(isHarmful(b)) ||
        Number(isOutsider(a)) - Number(isOutsider(b)) ||
        Number(isInSync(b)) - Number(isInSync(a)) ||
        offsetOf(b) - offsetOf(a),
    );
  return best ?? refuse(`${node.name} has no replica that answers`);
}

function isOutsider(node: SurveyedNode): boolean {
  return recordOf(node)?.role === 'outsider';
}

/** With durable writes, no flag promotes a replica that may lack some, or that cannot ask its keepers. */
function requireEligible(
  replica: LiveNode,
  primary: SurveyedNode,
  nodes: readonly SurveyedNode[],
): void {
  if (!hasKeepers(replica, nodes)) {
    refuse(
      `most keepers of the shard of ${replica.name} do not answer. Start them, or run 'recover'`,
    );
  }
  if (!isOutsider(replica)) return;
  const advice =
    recordOf(primary)?.role === 'leader' ? 'Wait until it is a member' : "Run 'recover'";
  refuse(`${replica.name} may lack acknowledged writes, so it cannot take over. ${advice}`);
}

/** Compares offsets only while the primary is down, because they advance otherwise. */
function betterCopies(replica: LiveNode, nodes: readonly SurveyedNode[]): string[] {
  const primary = nodes.find(({ id }) => id === replica.primary);
  if (primary === undefined || isLive(primary)) return [];
  const copies = copiesOf(replicasOf(nodes, primary), nodes);
  const own = copies.find(({ node }) => node === replica);
  return copies
    .filter((copy) => own !== undefined && mayBeBetter(copy, own))
    .map((copy) => `Warning: ${sizeOf(copy)} has more of them. 'recover' would promote that node.`);
}

function requireSafe(replica: LiveNode, primary: SurveyedNode): void {
  const loss = 'which loses the writes that it has not received';
  if (!isLive(primary)) {
    const force = `--force promotes ${replica.name} anyway${isDurable(replica) ? '' : `, ${loss}`}`;
    refuse(
      `${primary.name} does not answer. ${force}. 'recover' picks the best replica, and needs no votes`,
    );
  }
  if (!isInSync(replica)) {
    refuse(`${replica.name} is not in sync with ${primary.name}. Wait, or use --force, ${loss}`);
  }
}

export function promotion(
  node: LiveNode,
  nodes: readonly SurveyedNode[],
  mode: FailoverRequest['mode'],
): Step {
  const primary = nodes.find((one) => one.id === node.primary);
  const command = ['CLUSTER', 'FAILOVER', ...(mode === 'safe' ? [] : [mode.toUpperCase()])];
  return {
    kind: 'send',
    text: `Promote ${node.name} in place of ${primary?.name ?? node.primary}`,
    calls: [callTo(node, command)],
    repeatMs: REPEAT_MS,
    detail: 'the replica must catch up within 5 s, and needs the votes of most primaries',
  };
}

function missingSteps(
  nodes: readonly SurveyedNode[],
  id: string,
  mode: FailoverRequest['mode'],
): Stages {
  const live = nodes.filter(isLive);
  const node = live.find((one) => one.id === id);
  if (node === undefined) refuse('the replica has stopped answering');
  const harm = harmOfPromotion(node, nodes);
  if (harm !== null) return [[postponement(harm)]];
  // The former primary claims its slots until it learns of the promotion.
  const rivals = live.filter((one) => one !== node && one.slots.intersects(node.slots));
  const followers = [...replicasOf(live, node), ...rivals].filter((one) => mayFollow(one, node));
  const isUp = live.some((one) => one !== node && isServing(one));
  return [
    node.primary === null ? [] : [promotion(node, nodes, mode)],
    awaitAgreement(nodes, isUp ? [node] : []),
    awaitSync(followers),
    node.primary === null && withholdsReplies(node)
      ? [{ kind: 'wait', text: 'Wait until the shard serves', detail: stallsOf(nodes, node) }]
      : [],
  ];
}
