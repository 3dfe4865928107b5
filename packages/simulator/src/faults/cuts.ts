// Shapes of network partitions that have broken clusters before.

import type { Dice } from '../random.ts';
import type { Network, SimNode, Traffic, World } from '../world/contract.ts';

const CUT_MODES = ['isolate', 'halves', 'bridge', 'ring', 'oneWay', 'pair'] as const;
export type CutMode = (typeof CUT_MODES)[number];

const DESCRIBED_MAX = 6;

/** The second node does not receive what the first one sends. */
export type Route = readonly [from: SimNode, to: SimNode];

export function drawModes(dice: Dice): CutMode[] {
  return dice.sample(CUT_MODES, dice.between(1, CUT_MODES.length));
}

type Cut = { readonly mode: CutMode; readonly routes: readonly Route[]; readonly name: string };

/** A cut of one of these modes; null if there is only one node. Its name has the first routes, for the log. */
export function drawCut({ nodes }: World, modes: readonly CutMode[], dice: Dice): Cut | null {
  if (nodes.length < 2) return null;
  const mode = dice.pick(modes);
  const routes = routesOfMode(mode, dice.shuffle(nodes), dice);
  const ends = routes.slice(0, DESCRIBED_MAX).map(([from, to]) => `${from.index}>${to.index}`);
  return { mode, routes, name: ends.join(' ') + (routes.length > DESCRIBED_MAX ? '...' : '') };
}

/** The order of the nodes decides on which side they are. */
function routesOfMode(mode: CutMode, nodes: readonly SimNode[], dice: Dice): Route[] {
  const half = Math.max(1, nodes.length >> 1);
  switch (mode) {
    case 'isolate':
      return apart(nodes.slice(0, 1), nodes.slice(1));
    case 'halves':
      return apart(nodes.slice(0, half), nodes.slice(half));
    case 'bridge':
      // The first node reaches both sides, which do not reach each other.
      return apart(nodes.slice(1, 1 + half), nodes.slice(1 + half));
    case 'ring':
      // Each node reaches only its two neighbours.
      return routesOf(nodes).filter(([from, to]) => {
        const distance = Math.abs(nodes.indexOf(from) - nodes.indexOf(to));
        return distance > 1 && distance < nodes.length - 1;
      });
    case 'oneWay': {
      const group = nodes.slice(0, dice.between(1, half));
      const rest = nodes.slice(group.length);
      return group.flatMap((from) => rest.map((to): Route => [from, to]));
    }
    case 'pair':
      return apart(nodes.slice(0, 1), nodes.slice(1, 2));
    default:
      return mode satisfies never;
  }
}

/** Both directions between each node on the left and each one on the right. */
export function apart(left: readonly SimNode[], right: readonly SimNode[]): Route[] {
  return left.flatMap((a) => right.flatMap((b) => routesOf([a, b])));
}

/** Every direction between two of these nodes. */
export function routesOf(nodes: readonly SimNode[]): Route[] {
  return nodes.flatMap((from) => {
    return nodes.flatMap((to): Route[] => (from === to ? [] : [[from, to]]));
  });
}

/** Holds all traffic of routes. Returns a function that releases it. */
export function holdRoutes(
  network: Network,
  routes: readonly Route[],
  traffic: Traffic = 'all',
): () => void {
  for (const [from, to] of routes) network.hold(from, to, traffic);
  return () => {
    for (const [from, to] of routes) network.release(from, to, traffic);
  };
}
