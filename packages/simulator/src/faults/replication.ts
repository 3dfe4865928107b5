// Faults of replication, which the cluster bus does not notice.

import type { Traffic } from '../world/contract.ts';
import { drawCut, drawModes, holdRoutes } from './cuts.ts';
import { type Fault, fault, groupFault, startAll, timeouts, upNodes } from './fault.ts';

export const REPLICATION_FAULTS: readonly Fault[] = [
  // No node is suspected, and replicas fall behind.
  cutting('replication', {
    name: 'replication-cut',
    title: 'nodes do not reach each other to replicate, while the bus goes on',
    timeoutsMax: 10,
  }),

  // The stream piles up at the primary until a limit ends it. A snapshot may take longer than the backlog lasts (redis#13517).
  slowReading('replication', {
    name: 'slow-replica',
    title: 'a node takes what is replicated to it slowly',
    timeoutsMax: 10,
  }),

  // A primary may be back with an empty data set before it is missed, and its replicas must not copy that (kubeblocks#10753).
  groupFault({
    name: 'lost-data',
    title: 'processes are killed, their data files are lost, and they are back soon',
    everyMs: { min: 5000, max: 60_000 },
    among: upNodes,
    draw: (dice) => ({
      timeoutsMax: dice.logarithmic(0.1, 4),
      nodesMax: Math.round(dice.logarithmic(1, 6)),
    }),
    strikeAll(nodes, { timeoutsMax }, dice, world) {
      for (const node of nodes) {
        node.stop('killed', dice);
        node.loseDataFile();
      }
      return { forMs: timeouts(world, dice, 0.001, timeoutsMax), undo: () => startAll(nodes) };
    },
  }),
];

type Row = Pick<Fault, 'name' | 'title'> & { readonly timeoutsMax: number };

/** Routes that deliver nothing for a while. */
export function cutting(traffic: Traffic, row: Row): Fault {
  return fault({
    ...{ name: row.name, title: row.title, everyMs: { min: 2000, max: 60_000 } },
    draw: (dice) => ({
      modes: drawModes(dice),
      timeoutsMax: dice.logarithmic(0.5, row.timeoutsMax),
    }),
    strike(world, { modes, timeoutsMax }, dice) {
      const cut = drawCut(world, modes, dice);
      if (cut === null) return null;
      const undo = holdRoutes(world.network, cut.routes, traffic);
      const what = traffic === 'all' ? `${cut.mode} ${cut.name}` : cut.name;
      return { what, forMs: timeouts(world, dice, 0.05, timeoutsMax), undo };
    },
  });
}

/** A node that reads more slowly than it is sent. */
export function slowReading(traffic: Traffic, row: Row): Fault {
  const unit = traffic === 'all' ? 'message' : 'KiB';
  return fault({
    ...{ name: row.name, title: row.title, everyMs: { min: 2000, max: 60_000 } },
    draw: (dice) => ({
      msMax: dice.logarithmic(50, 5000),
      timeoutsMax: dice.logarithmic(0.5, row.timeoutsMax),
    }),
    strike(world, { msMax, timeoutsMax }, dice) {
      const node = dice.pick(world.nodes);
      const ms = Math.ceil(dice.logarithmic(10, msMax));
      world.network.throttle(node, ms, traffic);
      return {
        what: `${node.index} takes ${ms} ms for a ${unit}`,
        forMs: timeouts(world, dice, 0.1, timeoutsMax),
        undo: () => world.network.throttle(node, 0, traffic),
      };
    },
  });
}
