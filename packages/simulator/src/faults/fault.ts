// How a fault is written: a row in the table of its family. A fault decides by the dice that it is given. Each strike has its own dice,
// so the shrinker can leave one out without changing the others.

import type { RecordedWorld } from '../history/history.ts';
import type { Assumption } from '../options.ts';
import type { Dice } from '../random.ts';
import type { SimNode, World } from '../world/contract.ts';

/** One strike of a fault, which ends by itself. */
export interface Strike {
  /** For the log: which nodes, and what happened to them. */
  readonly what: string;
  /** Virtual ms until {@link undo} is called. The end of the faulty phase calls it earlier. Default: 0. */
  readonly forMs?: number;
  /** Ends the strike. Other strikes may have hit the same nodes meanwhile. */
  readonly undo?: () => void;
}

/** A kind of fault, such as a partition, and how it strikes. */
export interface Fault<O extends object = object> {
  /** As on the command line: 'partition'. */
  readonly name: string;
  /** What it does, in one line. */
  readonly title: string;
  /** The mean time between two strikes is drawn between these; null = the fault lasts for the whole faulty phase. */
  readonly everyMs: { readonly min: number; readonly max: number } | null;
  /** An assumption that the fault breaks. It is drawn only in runs that allow this. */
  readonly breaks?: Assumption;
  /** Draws the options of the fault for a run: how strong it is. */
  draw(dice: Dice): O;
  /** Called once, when the faulty phase begins. */
  begin?(world: RecordedWorld, options: O, dice: Dice): Omit<Strike, 'forMs'> | null;
  /** Returns null if there was no node to strike. */
  strike?(world: RecordedWorld, options: O, dice: Dice): Strike | null;
}

/** A row of a table: the options have the type that `draw` returns. */
export function fault<O extends object>(row: Fault<O>): Fault {
  return row as unknown as Fault;
}

interface GroupFault<O extends object> extends Omit<Fault<O>, 'strike'> {
  /** The nodes that can be struck; default: all. */
  readonly among?: (world: World) => readonly SimNode[];
  /** Default of `what`: the numbers of the nodes. */
  strikeAll(
    nodes: readonly SimNode[],
    options: O,
    dice: Dice,
    world: RecordedWorld,
  ): Partial<Strike>;
}

/** A fault that strikes up to `nodesMax` nodes at once. */
export function groupFault<O extends { readonly nodesMax: number }>({
  among,
  strikeAll,
  ...row
}: GroupFault<O>): Fault {
  return fault({
    ...row,
    strike(world, options, dice) {
      const nodes = dice.sample(among?.(world) ?? world.nodes, dice.between(1, options.nodesMax));
      if (nodes.length === 0) return null;
      return { what: namesOf(nodes), ...strikeAll(nodes, options, dice, world) };
    },
  });
}

/** The indices of nodes, for the log. */
export function namesOf(nodes: readonly SimNode[]): string {
  return nodes.map(({ index }) => index).join(' ');
}

/** A time between `min` and `max` node timeouts, in ms. Each doubling is equally likely. */
export function timeouts({ options }: World, dice: Dice, min: number, max: number): number {
  return dice.logarithmic(min, max) * options.cluster.nodeTimeoutMs;
}

export function startAll(nodes: readonly SimNode[]): void {
  for (const node of nodes) node.start();
}

export const upNodes = (world: World): readonly SimNode[] => world.upNodes();
