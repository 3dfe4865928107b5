// Faults that strike outside of the core when the other faults end, and stay until the clients have been served.

import { hangDisks } from '../durable-writes/hardware.ts';
import { apart, type Route, routesOf } from '../faults/cuts.ts';
import type { Fault } from '../faults/fault.ts';
import { NETWORK_FAULTS } from '../faults/network.ts';
import { CLOCK_FAULTS, PROCESS_FAULTS } from '../faults/processes.ts';
import { REPLICATION_FAULTS } from '../faults/replication.ts';
import type { Cut } from '../network/simulated-network.ts';
import type { Dice } from '../random.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { World } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { type KeptFault, keepCut, keepDown, keepPaused } from './kept-faults.ts';

export interface Scene {
  readonly world: ClusterWorld;
  readonly dice: Dice;
  readonly core: readonly SimulatedNode[];
  /** The nodes to strike. They are outside of the core. */
  readonly victims: readonly SimulatedNode[];
}

export interface LastingFault extends Fault {
  impose(scene: Scene): KeptFault[];
}

function lasting(name: string, title: string, impose: LastingFault['impose']): LastingFault {
  return { name, title, impose, everyMs: null, draw: () => ({}) };
}

function cutAll(world: ClusterWorld, routes: readonly Route[], cuts: readonly Cut[]): KeptFault[] {
  return routes.flatMap(([from, to]) => cuts.map((cut) => keepCut(world, from, to, cut)));
}

const HELD: readonly Cut[] = [{ held: 'all' }];
const CUTS: readonly (readonly Cut[])[] = [
  ...[HELD, HELD, HELD],
  [{ held: 'replication' }],
  [{ rejected: 'bus' }],
  [{ rejected: 'bus' }, { rejected: 'data' }],
];

export const LASTING_FAULTS: readonly LastingFault[] = [
  lasting('lasting', 'the faults in force stay for good outside of a core that suffices', () => []),

  lasting('lasting-crash', 'the same, and nodes outside of it are killed', ({ victims, dice }) =>
    victims.map((node) => {
      node.stop('killed', dice);
      return keepDown(node);
    }),
  ),

  lasting(
    'lasting-silence',
    'the same, and they lose their power or are paused',
    ({ victims, dice }) => {
      if (dice.chance(0.4)) return victims.map(keepPaused);
      for (const node of victims) node.stop('powerLost', dice);
      return victims.map(keepDown);
    },
  ),

  lasting('lasting-disk', 'the same, and their disks hang or are full', ({ victims, dice }) =>
    victims.flatMap((node) => {
      const trouble = dice.pick(['syncs', 'syncs', 'all', 'full'] as const);
      if (trouble !== 'full') {
        const what = `the disks of ${node.index} hang in ${trouble}`;
        return { what, nodes: [node], undo: hangDisks([node], trouble) };
      }
      return node.disks.map((disk, i) => {
        disk.files.capacityBytes = 0;
        return {
          what: `disk ${i} of ${node.index} is full`,
          nodes: [node],
          undo: () => disk.heal(),
        };
      });
    }),
  ),

  lasting(
    'lasting-split',
    'the same, and they are cut off from the core, perhaps one way, while clients reach all',
    ({ world, core, victims, dice }) => {
      const [deaf] = dice.sample([core, victims], dice.below(2));
      const routes = apart(core, victims).filter(
        ([, to]) => deaf?.some((one) => one === to) ?? true,
      );
      return cutAll(world, routes, dice.pick(CUTS));
    },
  ),

  lasting('lasting-links', 'the same, and some of their links fail, many one way', (scene) => {
    const { world, victims, dice } = scene;
    const share = dice.logarithmic(0.15, 0.7);
    const routes = routesOf(world.nodes).filter((ends) => {
      return victims.some((node) => ends.includes(node)) && dice.chance(share);
    });
    return cutAll(world, routes, dice.pick(CUTS));
  }),
];

export function lastingFaultsOf({ options }: World): LastingFault[] {
  return LASTING_FAULTS.filter(({ name }) => options.faults.some((one) => one.name === name));
}

export function hasLastingFaults(world: World): boolean {
  return world.options.durable === true && lastingFaultsOf(world).length > 0;
}

const PRECEDING = [...NETWORK_FAULTS, ...REPLICATION_FAULTS, ...PROCESS_FAULTS, ...CLOCK_FAULTS];
const DISK_TROUBLES = ['slow-disk', 'disk-errors', 'disk-full', 'disk-read-only'];

/** Whether a general fault is drawn beside lasting ones. The others leave work for an operator, so no core may exist after them. */
export function mayPrecede(fault: Fault): boolean {
  return !fault.breaks && (PRECEDING.includes(fault) || DISK_TROUBLES.includes(fault.name));
}
