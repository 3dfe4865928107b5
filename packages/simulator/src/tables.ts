// Questions about the tables and the data of nodes that many parts ask.

import type { OperatorCommand, Route } from '@slotmesh/cluster-core';
import { SlotSet } from '@slotmesh/crc16-slots';
import { NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';
import type { Change, Connection, Place, SimNode, World } from './world/contract.ts';

export function isPrimary({ topology }: SimNode): boolean {
  return topology.isPrimary(topology.self);
}

export function ownSlots({ topology }: SimNode): SlotSet {
  return topology.slotsOf(topology.self);
}

export function isVoter({ topology }: SimNode): boolean {
  return topology.isVoter(topology.self);
}

/** According to its own table. */
export function owns({ topology }: SimNode, slot: number): boolean {
  return topology.ownerOf(slot) === topology.self;
}

/** The id of a row; null for `NO_NODE`. */
export function idAt(topology: Topology, row: NodeIndex): string | null {
  return row === NO_NODE ? null : topology.idOf(row);
}

/** The id of the primary that a node follows; null if it follows none. */
export function idOfPrimary({ topology }: SimNode): string | null {
  return idAt(topology, topology.primaryOf(topology.self));
}

/** Whether `a` has `b` in its table. */
export function knows(a: SimNode, b: SimNode): boolean {
  return a.topology.find(b.id) !== NO_NODE;
}

/** Whether a node is in the shard of another one, according to its own table. */
export function isOfSameShard({ topology }: SimNode, { id }: SimNode): boolean {
  const row = topology.find(id);
  return row !== NO_NODE && topology.shardIdOf(row) === topology.shardIdOf(topology.self);
}

export function votersOf(topology: Topology): NodeIndex[] {
  return [...topology.nodes()].filter((node) => topology.isVoter(node));
}

/** The smallest number of votes that decides. */
export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** The open connections of the bus. */
export function openLinks({ network }: Pick<World, 'network'>): Connection[] {
  return network.connections().filter(({ isOpen, channel }) => isOpen && channel === 'bus');
}

export function isSamePlace(a: Place, b: Place): boolean {
  return a.host === b.host && a.port === b.port;
}

/** Whether the data of a node reflect a change. */
export function hasHappened({ data }: SimNode, { kind, slot, value }: Change): boolean {
  return data.has(slot, value) === (kind === 'add');
}

/** The node that owns a slot according to its own table. */
export function ownerOf({ nodes }: Pick<World, 'nodes'>, slot: number): SimNode | undefined {
  return nodes.find((node) => owns(node, slot));
}

/** Whether a node moves the keys of a slot to another one, or receives them, one by one. */
export function isOpen({ topology }: SimNode, slot: number): boolean {
  return topology.migratingSlots.has(slot) || topology.importingSlots.has(slot);
}

/** The slots that a node takes by this command from a node that had them. */
export function slotsTaken({ id }: SimNode, command: OperatorCommand): SlotSet {
  if (command.kind === 'takeSlots') return command.slots;
  const isAssigned = command.kind === 'setSlot' && command.state === 'node' && command.id === id;
  return isAssigned && command.mode === 'do' ? SlotSet.of(command.slot) : SlotSet.EMPTY;
}

export interface RoutedCommand {
  readonly slot: number;
  readonly write: boolean;
  readonly asking?: boolean;
  /** The number in its key; without one, all nodes have the key. */
  readonly value?: number | undefined;
}

/** What a node would answer to a client's command, without sending one. */
export function routeAt(
  node: SimNode,
  { slot, write, asking = false, value }: RoutedCommand,
): Route {
  const isMissing = value !== undefined && !node.data.has(slot, value);
  const missingCount = (): number => (isMissing ? 1 : 0);
  return node.core.route(node.clockMs, {
    slot,
    write,
    asking,
    crossSlot: false,
    shardedPubSub: false,
    isMigrate: false,
    readonlyClient: false,
    presence: { keyCount: 1, missingCount },
  });
}
