// Faults of the network. What is held arrives later, as with TCP; only `lossy` loses messages of an open connection.

import { Timers } from '../story.ts';
import type { Connection, Told } from '../world/contract.ts';
import { drawCut, drawModes, holdRoutes, routesOf } from './cuts.ts';
import { type Fault, fault, timeouts } from './fault.ts';
import { cutting, slowReading } from './replication.ts';

const nameOf = ({ from, to }: Pick<Connection, 'from' | 'to'>): string =>
  `${from.index}>${to.index}`;

export const NETWORK_FAULTS: readonly Fault[] = [
  fault({
    name: 'delay',
    title: 'all messages take longer, by a minimum and an exponential part',
    everyMs: null,
    // One way, as a share of the node timeout.
    draw: (dice) => ({ share: dice.logarithmic(0.001, 0.1) }),
    begin({ network, options }, { share }) {
      const before = network.delay;
      const meanMs = share * options.cluster.nodeTimeoutMs;
      network.delay = { minMs: before.minMs + meanMs / 2, meanMs: before.meanMs + meanMs };
      const undo = (): void => {
        network.delay = before;
      };
      return { what: `${meanMs.toFixed(1)} ms more on average`, undo };
    },
  }),

  // Rarer than `delay`, and far longer.
  fault({
    name: 'clog',
    title: 'what one node sends to another is stuck for up to five seconds',
    everyMs: { min: 300, max: 20_000 },
    draw: (dice) => ({ longestMs: dice.logarithmic(200, 5000) }),
    strike({ nodes, network }, { longestMs }, dice) {
      if (nodes.length < 2) return null;
      const [from, to] = dice.sample(nodes, 2);
      const undo = holdRoutes(network, [[from, to]]);
      return { what: nameOf({ from, to }), forMs: dice.logarithmic(10, longestMs), undo };
    },
  }),

  // Old messages of a node arrive after newer ones (valkey#573).
  fault({
    name: 'late-connection',
    title: 'one connection is stuck in one direction, and others overtake it',
    everyMs: { min: 300, max: 20_000 },
    draw: (dice) => ({ timeoutsMax: dice.logarithmic(0.5, 10) }),
    strike(world, { timeoutsMax }, dice) {
      const { network } = world;
      const connections = network.connections().filter(({ channel }) => channel === 'bus');
      if (connections.length === 0) return null;
      const connection = dice.pick(connections);
      const to = dice.pick(['from', 'to'] as const);
      network.stall(connection, to);
      return {
        what: `${nameOf(connection)}, towards the one that ${to === 'to' ? 'took' : 'opened'} it`,
        forMs: timeouts(world, dice, 0.05, timeoutsMax),
        undo: () => network.resume(connection, to),
      };
    },
  }),

  cutting('all', {
    name: 'partition',
    title: 'nodes cannot reach each other: one alone, halves, a bridge, a ring, one way only',
    timeoutsMax: 5,
  }),

  // Connections are never gone for long enough to be noticed, nor there for long enough to be useful.
  fault({
    name: 'flapping',
    title: 'a cut that opens and closes again and again',
    everyMs: { min: 5000, max: 60_000 },
    draw: (dice) => ({
      modes: drawModes(dice),
      periodTimeouts: dice.logarithmic(0.2, 1),
      changesMax: dice.between(4, 20),
    }),
    strike(world, { modes, periodTimeouts, changesMax }, dice) {
      const cut = drawCut(world, modes, dice);
      if (cut === null) return null;
      const periodMs = periodTimeouts * world.options.cluster.nodeTimeoutMs;
      const timers = new Timers(world);
      let release: (() => void) | undefined;
      const flap = (): void => {
        release?.();
        release = release ? undefined : timers.atStop(holdRoutes(world.network, cut.routes));
        timers.after(periodMs, flap);
      };
      flap();
      return {
        what: `${cut.mode} ${cut.name} each ${Math.round(periodMs)} ms`,
        forMs: dice.between(1, changesMax) * periodMs,
        undo: timers.stop,
      };
    },
  }),

  // Messages arrive in every order. FoundationDB calls it swizzle-clogging, and found most of its bugs with it.
  fault({
    name: 'swizzle',
    title: 'routes stop one by one, and go on in another order',
    everyMs: { min: 3000, max: 60_000 },
    // `shareMax`: of all routes.
    draw: (dice) => ({
      shareMax: dice.logarithmic(0.05, 1),
      timeoutsMax: dice.logarithmic(0.1, 3),
    }),
    strike(world, { shareMax, timeoutsMax }, dice) {
      const routes = routesOf(world.nodes);
      if (routes.length === 0) return null;
      const stopped = dice.sample(routes, dice.between(1, Math.ceil(routes.length * shareMax)));
      const forMs = timeouts(world, dice, 0.05, timeoutsMax);
      const timers = new Timers(world);
      const later = (run: () => void): void => timers.after(dice.fraction() * forMs, run);
      for (const route of stopped) {
        later(() => later(timers.atStop(holdRoutes(world.network, [route]))));
      }
      return {
        what: `${stopped.length} of ${routes.length} routes within ${Math.round(forMs)} ms`,
        forMs: 2 * forMs + 1,
        undo: timers.stop,
      };
    },
  }),

  fault({
    name: 'reset',
    title: 'connections of the bus break, noticed by both ends or by one alone',
    everyMs: { min: 200, max: 20_000 },
    draw: (dice) => ({
      connectionsMax: dice.between(1, 10),
      // Probability that only one end notices.
      halfOpen: dice.chance(0.5) ? dice.fraction() : 0,
    }),
    strike({ network }, { connectionsMax, halfOpen }, dice) {
      const broken = dice.sample(network.connections(), dice.between(1, connectionsMax));
      for (const connection of broken) {
        const told = dice.chance(halfOpen) ? dice.pick(['from', 'to'] as const) : 'both';
        network.reset(connection, told);
      }
      return broken.length === 0 ? null : { what: broken.map(nameOf).join(' ') };
    },
  }),

  // A router forgets connections. Some time later the network rejects packets for them, which breaks them.
  fault({
    name: 'half-open',
    title: 'connections that are dead, and that one end or both believe in',
    everyMs: { min: 500, max: 30_000 },
    draw: (dice) => ({
      connectionsMax: dice.between(1, 10),
      timeoutsMax: dice.logarithmic(0.1, 2),
    }),
    strike(world, { connectionsMax, timeoutsMax }, dice) {
      const { network } = world;
      const dead = dice.sample(network.connections(), dice.between(1, connectionsMax));
      if (dead.length === 0) return null;
      const told: readonly Told[] = ['nobody', 'nobody', 'from', 'to'];
      for (const one of dead) network.reset(one, dice.pick(told));
      const undo = (): void => {
        for (const one of dead) network.mend(one);
      };
      const forMs = timeouts(world, dice, 0.05, timeoutsMax);
      return { what: dead.map(nameOf).join(' '), forMs, undo };
    },
  }),

  // Messages pile up in the network, and then at their senders, until a buffer is full and the connection is closed.
  slowReading('all', {
    name: 'slow-reader',
    title: 'a node takes its messages more slowly than they come',
    timeoutsMax: 5,
  }),

  // TCP does not do this. Rules that rely on the order of a connection should survive it all the same.
  fault({
    name: 'lossy',
    title: 'messages of open connections are lost, doubled or swapped',
    everyMs: null,
    breaks: 'tcp',
    draw: (dice) => ({
      loss: dice.chance(0.7) ? dice.fraction() * 0.3 : 0,
      duplicate: dice.chance(0.7) ? dice.fraction() * 0.5 : 0,
      reorder: dice.chance(0.7) ? dice.fraction() * 0.5 : 0,
    }),
    begin({ network }, options) {
      network.beyondTcp = options;
      const percent = (share: number): string => `${(share * 100).toFixed(0)} %`;
      const { loss, duplicate, reorder } = options;
      const undo = (): void => {
        network.beyondTcp = null;
      };
      const what = `${percent(loss)} lost, ${percent(duplicate)} doubled, ${percent(reorder)} swapped`;
      return { what, undo };
    },
  }),
];
