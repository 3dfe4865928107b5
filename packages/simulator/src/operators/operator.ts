// How an action of operators is written: a single command, or the whole procedure of a tool. It is a generator that executes one step
// and yields its description for the log. Time passes there, and a tool may be interrupted there.

import type { OperatorCommand } from '@slotmesh/cluster-core';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { NO_NODE } from '@slotmesh/topology';
import type { RecordedWorld } from '../history/history.ts';
import type { Dice } from '../random.ts';
import { ownSlots } from '../tables.ts';
import { BUS_PORT_OFFSET, type SimNode } from '../world/contract.ts';

/** What an operator sees and uses. */
export interface OperatorContext {
  readonly world: RecordedWorld;
  readonly dice: Dice;
  /** The nodes that answer now. There is at least one when the action starts. */
  nodes(): SimNode[];
}

/** Something that an operator does to a cluster, step by step. */
export interface OperatorAction {
  /** As on the command line: 'meet'. */
  readonly name: string;
  /** What the action does, in one line. */
  readonly title: string;
  /** How often it is chosen, relative to the other actions. */
  readonly weight: number;
  /** Only runs that name the action have it: a new action would change what all seeds do. */
  readonly isOnRequest?: boolean;
  run(context: OperatorContext): Generator<string, void>;
}

/** Operators add no nodes to a cluster of this size. */
export const NODES_MAX = 24;

/** How often a supervisor checks whether the process has ended. */
const STILL_ENDING_MS = 50;

/** An action that begins with a node that answers. */
export function onNode(
  row: Omit<OperatorAction, 'run'>,
  run: (node: SimNode, context: OperatorContext) => Generator<string, void>,
): OperatorAction {
  return {
    ...row,
    *run(context) {
      const node = anyOf(context.nodes(), context.dice);
      if (node !== null) yield* run(node, context);
    },
  };
}

/** A slot that applications use, with the node that owns it and answers; null if there is none. */
export function busySlot({ world, nodes, dice }: OperatorContext): [number, SimNode] | null {
  const { busySlots } = world.history;
  if (busySlots.length === 0) return null;
  const slot = dice.pick(busySlots);
  const owner = nodes().find((node) => ownSlots(node).has(slot));
  return owner === undefined ? null : [slot, owner];
}

export function anyOf(nodes: readonly SimNode[], dice: Dice): SimNode | null {
  return nodes.length === 0 ? null : dice.pick(nodes);
}

/** Gives a command to a node, and describes it with the answer. */
export function order(node: SimNode, command: OperatorCommand): string {
  const { text } = node.execute(command);
  const words = Object.values(command).map((value, i) => {
    const word = String(value);
    return i > 0 && word.length > 24 ? `${word.slice(0, 21)}...` : word;
  });
  return `${node.index}: ${words.join(' ')} -> ${text}`;
}

export function meetCommand({ place: { host, port } }: Pick<SimNode, 'place'>): OperatorCommand {
  return { kind: 'meet', host, port, busPort: port + BUS_PORT_OFFSET };
}

export function isLive(node: SimNode): boolean {
  return node.isUp && !node.isPaused;
}

/**
 * Nodes that may be the target of a MEET. Where a stranger has the address of a node, MEET would merge the two clusters, as it
 * should.
 */
export function meetable({ world }: OperatorContext): SimNode[] {
  return world.nodes.filter(({ place }) => {
    return !world.strangers.some((one) => one.place.host === place.host);
  });
}

/** Sends SIGTERM. After `delayMs`, or else when the process has ended, calls `meanwhile` and starts the node again. */
export function restartLater(
  world: RecordedWorld,
  node: SimNode,
  dice: Dice,
  delayMs: number,
  meanwhile?: () => void,
): void {
  const { life } = node;
  node.shutDown(dice);
  const startAgain = (): void => {
    if (node.life !== life || world.history.isHealed) return;
    if (node.isUp) {
      world.after(STILL_ENDING_MS, startAgain);
      return;
    }
    meanwhile?.();
    node.start();
  };
  world.after(delayMs, startAgain);
}

/** Creates and starts a node that no other node knows. */
export function startNode(world: RecordedWorld): SimNode {
  const node = world.createNode();
  node.start();
  severFromAll(world, node);
  return node;
}

/** From now on the node and all others need a MEET to find each other. */
export function severFromAll({ nodes, history }: RecordedWorld, node: SimNode): void {
  for (const other of nodes) history.sever(node, other);
}

/** CLUSTER RESET. The node leaves its cluster, its slots have no owner, and after a hard reset no node has its former id. */
export function resetNode(world: RecordedWorld, node: SimNode, hard: boolean): string {
  const { id } = node;
  const { history } = world;
  for (const slot of ownSlots(node)) history.releasedSlots.add(slot);
  severFromAll(world, node);
  const done = order(node, { kind: 'reset', hard });
  if (node.id !== id) history.abandonedIds.add(id);
  return done;
}

/** The slots that have no owner in the table of a node. */
export function freeSlots({ topology }: SimNode): number[] {
  if (topology.assignedSlotCount === SLOT_COUNT) return [];
  const slots = Array.from({ length: SLOT_COUNT }, (_, slot) => slot);
  return slots.filter((slot) => topology.ownerOf(slot) === NO_NODE);
}
