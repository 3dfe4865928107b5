// The steps of a repair, as commands that every server of Redis Cluster has.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Member } from './member.ts';

/** A command for one node. */
export interface FixCommand {
  readonly kind: 'command';
  /** The id of the node. */
  readonly node: string;
  /** The command and its arguments. */
  readonly args: readonly string[];
  /**
   * An error reply does not matter. The node may have become a replica because it has lost its last slot, and replicas
   * refuse SETSLOT.
   */
  readonly optional?: true;
}

/**
 * Moves all keys of a slot: CLUSTER GETKEYSINSLOT and MIGRATE on `from`, until it has no more keys in the slot. Do so in each
 * database that has keys.
 *
 * Use MIGRATE without REPLACE. If both nodes have a key, MIGRATE replies with BUSYKEY, and nothing is lost. Somebody who
 * knows the data then has to decide which value is right. MIGRATE replies with CLUSTERDOWN until the nodes have noticed
 * that all slots are covered. Repeat it then.
 */
export interface FixKeyMove {
  readonly kind: 'moveKeys';
  readonly slot: number;
  readonly from: string;
  readonly to: string;
}

/** One action of a repair. */
export type FixAction = FixCommand | FixKeyMove;

/** Something to repair. */
export interface FixStep {
  readonly slots: SlotSet;
  /** The id of the node that has the slots afterwards. */
  readonly owner: string;
  /** What is wrong and what will be done, as a sentence for operators. */
  readonly reason: string;
  /** In this order. If one fails, the rest of the step must not be carried out. */
  readonly actions: readonly FixAction[];
}

/** Gives slots that no node has to `owner`. */
export function coverStep(owner: Member, slots: readonly number[], reason: string): FixStep {
  // ADDSLOTS refuses slots that another node has according to the owner's table.
  const busy = slots.filter((slot) => owner.ownerInTable(slot) !== null);
  const open = slots.filter((slot) => owner.isOpen(slot));
  return {
    slots: SlotSet.from(slots),
    owner: owner.id,
    reason,
    actions: [
      ...(busy.length > 0 ? [cluster(owner, 'DELSLOTS', ...busy)] : []),
      cluster(owner, 'ADDSLOTS', ...slots),
      ...open.map((slot) => cluster(owner, 'SETSLOT', slot, 'STABLE')),
      cluster(owner, 'BUMPEPOCH'),
    ],
  };
}

/** Finishes a migration that has been interrupted. */
export function finishActions(slot: number, source: Member, target: Member): FixAction[] {
  // Redis 7.0 ignores the new owner of a slot that it imports, and is down if the former one has failed.
  const isStale = target.ownerInTable(slot) !== source.id;
  return [
    ...(isStale ? [cluster(target, 'SETSLOT', slot, 'NODE', source.id)] : []),
    ...(!isStale && target.importing(slot) === source.id
      ? []
      : [cluster(target, 'SETSLOT', slot, 'IMPORTING', source.id)]),
    ...(source.keys(slot) > 0 ? [moveKeys(slot, source, target)] : []),
    // The target comes first: if it stopped after the source had given the slot away, no node would have it.
    cluster(target, 'SETSLOT', slot, 'NODE', target.id),
    { ...cluster(source, 'SETSLOT', slot, 'NODE', target.id), optional: true },
  ];
}

/** Makes `owner`, which already has the slot, sure of it. */
export function settleActions(slot: number, owner: Member, disputed: boolean): FixAction[] {
  return [
    ...(owner.isOpen(slot) ? [cluster(owner, 'SETSLOT', slot, 'STABLE')] : []),
    // The greatest config epoch wins.
    ...(disputed ? [cluster(owner, 'BUMPEPOCH')] : []),
  ];
}

/** Takes the slot and its keys from a node that should not have them. */
export function withdrawActions(slot: number, node: Member, owner: Member): FixAction[] {
  const actions: FixAction[] = [];
  const hasKeys = node.keys(slot) > 0;
  const claims = node.slots.has(slot);
  // A node refuses to import a slot that it has.
  if (claims) actions.push(cluster(node, 'DELSLOTS', slot));
  if (node.migrating(slot) !== null) actions.push(cluster(node, 'SETSLOT', slot, 'STABLE'));
  // MIGRATE is refused if the slot has no owner in the node's table, or if the slot is not open.
  if (claims || (hasKeys && node.ownerInTable(slot) !== owner.id)) {
    actions.push(cluster(node, 'SETSLOT', slot, 'NODE', owner.id));
  }
  if (hasKeys) {
    actions.push(cluster(node, 'SETSLOT', slot, 'IMPORTING', owner.id));
    actions.push(moveKeys(slot, node, owner));
  }
  if (hasKeys || node.importing(slot) !== null) {
    actions.push(cluster(node, 'SETSLOT', slot, 'STABLE'));
  }
  return actions;
}

function cluster(node: Member, ...args: (string | number)[]): FixCommand {
  return { kind: 'command', node: node.id, args: ['CLUSTER', ...args.map(String)] };
}

function moveKeys(slot: number, from: Member, to: Member): FixKeyMove {
  return { kind: 'moveKeys', slot, from: from.id, to: to.id };
}
