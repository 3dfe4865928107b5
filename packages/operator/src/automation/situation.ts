// A survey as the steward's rules read it.

import { keyCountOf } from '@slotmesh/slot-migration';
import { isInSync } from '../admin/agreement.ts';
import { type ClusterRecord, lastingNameOf, recording } from '../admin/cluster-record.ts';
import { isDurable, recordOf } from '../admin/durable-state.ts';
import { crowdingBeside } from '../admin/places.ts';
import { harmOfLeaving } from '../admin/service-guards.ts';
import type { Step } from '../admin/steps.ts';
import { isLive, type LiveNode, ownersOf, type SurveyedNode } from '../admin/survey.ts';

/** Returns the steps that are due. With none, the next rule is asked. */
export type Rule = (situation: Situation) => Step[];

/** `what` completes the sentence "It waits for ...". */
export function waitFor(what: string): Step[] {
  return [{ kind: 'wait', text: what, detail: what }];
}

/** The first of the items with the lowest cost. */
export function cheapest<T>(items: readonly T[], costOf: (item: T) => number): T | undefined {
  const costs = items.map(costOf);
  return items[costs.indexOf(costs.reduce((a, b) => Math.min(a, b), Infinity))];
}

export function isMovingSlots(node: LiveNode): boolean {
  const { info } = node.report;
  const isOpen = ['slots_migrating', 'slots_importing'].some((name) => Number(info.get(name)) > 0);
  return (isOpen && node.primary === null) || (recordOf(node)?.movingSlots.count ?? 0) > 0;
}

export class Situation {
  readonly record: ClusterRecord;
  readonly nodes: readonly SurveyedNode[];
  readonly live: readonly LiveNode[];
  readonly absent: readonly SurveyedNode[];
  /** The primaries that answer and have slots. */
  readonly owners: readonly LiveNode[];
  /** The absent nodes that may only be restarting, so that no data are moved for them yet. */
  readonly awaited: readonly SurveyedNode[];
  readonly #byId: ReadonlyMap<string, LiveNode>;
  readonly #replicas = new Map<string | null, LiveNode[]>();

  constructor(
    record: ClusterRecord,
    nodes: readonly SurveyedNode[],
    isAwaited: (node: SurveyedNode) => boolean = () => true,
  ) {
    this.record = record;
    this.nodes = nodes;
    this.live = nodes.filter(isLive);
    this.absent = nodes.filter((node) => !isLive(node));
    this.owners = ownersOf(this.live);
    // If half of the nodes are absent, the cause is more likely the network.
    const isMass = 2 * this.absent.length >= nodes.length;
    this.awaited = this.absent.filter((one) => !this.isLeaving(one) && (isMass || isAwaited(one)));
    this.#byId = new Map(this.live.map((node) => [node.id, node]));
    for (const node of this.live) {
      if (node.primary !== null)
        this.#replicas.set(node.primary, [...this.#of(node.primary), node]);
    }
  }

  #of(primary: string): readonly LiveNode[] {
    return this.#replicas.get(primary) ?? [];
  }

  /** Those that answer. */
  replicasOf({ id }: SurveyedNode): readonly LiveNode[] {
    return this.#of(id);
  }

  /** The primary of a replica, or the node itself. Undefined if it does not answer. */
  headOf(node: SurveyedNode): LiveNode | undefined {
    return this.#byId.get(node.primary ?? node.id);
  }

  /** Whether the node is in a shard with slots. */
  isPlaced(node: SurveyedNode): boolean {
    return (this.headOf(node)?.slots.count ?? 0) > 0;
  }

  isLeaving(node: SurveyedNode): boolean {
    return this.record.leaving.includes(lastingNameOf(node));
  }

  /** Whether the node is a primary, or could take over from its primary. */
  hasData(node: LiveNode): boolean {
    const head = this.headOf(node);
    if (head === undefined || head === node) return head === node;
    return isInSync(node) && (recordOf(head)?.members.includes(node.id) ?? true);
  }

  /** The nodes that count for the size of a shard. Those that leave count until the surplus shards have been emptied. */
  copiesOf(primary: LiveNode): LiveNode[] {
    const isDraining = this.owners.length > this.record.shards;
    const all = [primary, ...this.replicasOf(primary)];
    return all.filter((node) => isDraining || !this.isLeaving(node));
  }

  /** How many nodes with the data the shard has beyond the wanted number. */
  surplusOf(primary: LiveNode): number {
    const { length } = this.copiesOf(primary).filter((node) => this.hasData(node));
    return length - this.record.replicas - 1;
  }

  /** Every shard has its replicas, and they have the data. */
  get isStaffed(): boolean {
    return this.owners.every((primary) => this.surplusOf(primary) >= 0);
  }

  /** Whether a record of durable writes still counts on a node that does not answer. */
  get hasAbsentKeeper(): boolean {
    return this.owners.some((primary) => {
      const { keepers = [], members = [] } = recordOf(primary) ?? {};
      return [...keepers, ...members].some((id) => !this.#byId.has(id));
    });
  }

  /** Whether the node is outside of the shards, and no slots, keys or replicas depend on it. */
  isIdle(node: LiveNode): boolean {
    const head = this.headOf(node);
    if (this.isPlaced(node) || this.replicasOf(node).length > 0) return false;
    if (head === undefined) return true;
    return !isDurable(head) && !isMovingSlots(head) && keyCountOf(head.report.info) === 0;
  }

  /** The nodes that may be given another place: idle ones, and replicas that their shard can spare. */
  get free(): LiveNode[] {
    const surplus = this.owners
      .filter((primary) => this.surplusOf(primary) > 0)
      .flatMap((primary) => this.replicasOf(primary))
      .filter((node) => harmOfLeaving(node, this.nodes) === null);
    const idle = this.live.filter((node) => this.isIdle(node));
    return [...idle, ...surplus].filter((node) => !this.isLeaving(node));
  }

  /** How close a node is to the other nodes of the shard of `primary`. */
  crowdingIn(node: LiveNode, primary: LiveNode, without?: LiveNode): number {
    const others = this.copiesOf(primary).filter((one) => one !== node && one !== without);
    return crowdingBeside(node, others);
  }

  /** How close a node is to the other nodes of its own shard. */
  crowdingOf(node: LiveNode): number {
    return this.isPlaced(node) ? this.crowdingIn(node, this.headOf(node) as LiveNode) : 0;
  }

  /** The step by which the steward notes its progress in the record. */
  note(text: string, change: Partial<ClusterRecord>): Step[] {
    return recording(text, { ...this.record, ...change, step: this.record.step + 1 }, this.live);
  }
}
