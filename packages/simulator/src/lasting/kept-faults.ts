// Keeps the faults that are in force at some moment, so that the end of their strikes changes nothing.

import { routesOf } from '../faults/cuts.ts';
import type { Cut } from '../network/simulated-network.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimNode } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';

/** A fault that stays until `undo` is called. */
export interface KeptFault {
  /** For the log. */
  readonly what: string;
  /** The node, or the two ends of the link. */
  readonly nodes: readonly SimNode[];
  readonly undo: () => void;
}

/** Calls `endStrikes`, and returns the faults of processes, links and disks that were in force and still are. */
export function keepFaults(world: ClusterWorld, endStrikes: () => void): KeptFault[] {
  const { nodes, network } = world;
  const kept = [
    ...nodes.filter(({ isUp }) => !isUp).map(keepDown),
    ...nodes.filter(({ isPaused }) => isPaused).map(keepPaused),
    ...routesOf(nodes).flatMap(([from, to]) => {
      return network.cutsOf(from, to).map((cut) => keepCut(world, from, to, cut));
    }),
    ...nodes.flatMap(keepHanging),
  ];
  // These faults are not counted, so they have to be set again.
  const failing = nodes.flatMap(failingDisksOf);
  endStrikes();
  return [...kept, ...failing.map((fail) => fail())];
}

export function keepDown(node: SimulatedNode): KeptFault {
  node.isKeptDown = true;
  const undo = (): void => {
    node.isKeptDown = false;
  };
  return { what: `${node.index} is down`, nodes: [node], undo };
}

export function keepPaused(node: SimNode): KeptFault {
  node.pause();
  return { what: `${node.index} is paused`, nodes: [node], undo: () => node.resume() };
}

export function keepCut(
  { network }: ClusterWorld,
  from: SimNode,
  to: SimNode,
  cut: Cut,
): KeptFault {
  const [route, nodes] = [`${from.index}>${to.index}`, [from, to]];
  if ('rejected' in cut) {
    const undo = network.reject(from, to, cut.rejected);
    return { what: `${route} rejects ${cut.rejected}`, nodes, undo };
  }
  network.hold(from, to, cut.held);
  const undo = (): void => network.release(from, to, cut.held);
  return { what: `${route} holds ${cut.held}`, nodes, undo };
}

function keepHanging(node: SimulatedNode): KeptFault[] {
  return node.disks.flatMap(({ faults }, i) =>
    faults.hangScopes.map((scope) => {
      return { what: `disk ${i} of ${node.index} hangs`, nodes: [node], undo: faults.hang(scope) };
    }),
  );
}

/** For each disk that is full or gives errors: a function that makes it so again. */
function failingDisksOf(node: SimulatedNode): (() => KeptFault)[] {
  return node.disks.flatMap((disk, i) => {
    const { capacityBytes } = disk.files;
    const { isBroken, isReadOnly, options } = disk.faults;
    const errorChance = options.syncErrorChance + options.ioErrorChance;
    if (!isBroken && !isReadOnly && errorChance === 0 && !Number.isFinite(capacityBytes)) return [];
    return () => {
      disk.files.capacityBytes = capacityBytes;
      Object.assign(disk.faults, { isBroken, isReadOnly, options });
      return { what: `disk ${i} of ${node.index} fails`, nodes: [node], undo: () => disk.heal() };
    };
  });
}
