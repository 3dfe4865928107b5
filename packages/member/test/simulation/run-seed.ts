// One run: members start, write, and suffer some kinds of faults. Then everything heals, and they have to agree.

import { drawCut, drawModes } from '../../../simulator/src/faults/cuts.ts';
import { type Machine, PORT, TIMEOUT_MS, World } from './world.ts';

const FAULTS_MS = 6 * TIMEOUT_MS;
const MACHINES_MAX = 7;

/** Returns what ends the fault. */
type Fault = (world: World, victim: Machine) => (() => void) | undefined;

const FAULTS = {
  partition: (world) => {
    // The shapes of cuts need nothing of a node but its index.
    const cut = drawCut({ nodes: world.machines } as never, drawModes(world.dice), world.dice);
    return world.cut((cut?.routes ?? []) as never);
  },
  pause: (_, { process }) => {
    process.pause();
    return () => process.resume();
  },
  restart: ({ dice, network }, victim) => {
    for (const socket of [...network.sockets]) {
      if (socket.process === victim.process && dice.chance(0.5))
        network.break(socket, [socket.peer]);
    }
    victim.kill(dice.chance(0.7));
    if (dice.chance(0.1)) victim.host = `10.0.${dice.between(1, 200)}.${victim.index + 1}`;
    return () => victim.start();
  },
  disk: ({ dice }, victim) => {
    if (dice.chance(0.5)) victim.isDiskFull = true;
    else victim.saveMs = TIMEOUT_MS / 2;
    return () => Object.assign(victim, { isDiskFull: false, saveMs: 2 });
  },
  reset: ({ dice, network }) => {
    for (const socket of dice.sample([...network.sockets], 4))
      network.break(socket, dice.sample([socket, socket.peer], dice.below(3)));
    return () => network.mend();
  },
  // Safety must not rest on failure detection, so voters get false reports that a healthy member is silent.
  slander: (world, victim) => {
    world.slandered.add(victim);
    return () => world.slandered.delete(victim);
  },
  join: (world, victim) => {
    if (world.machines.length === MACHINES_MAX) return undefined;
    const standbyFor = world.dice.chance(0.3) ? `${victim.host}:${PORT}` : '';
    const timeoutMs = world.dice.pick([0.5, 1, 1, 2]) * TIMEOUT_MS;
    world.add([victim.index], {
      standbyFor,
      timeoutMs,
      ...(!victim.store && { store: undefined }),
    });
    return undefined;
  },
  leave: (_, victim) => {
    victim.leave();
    return () => victim.start();
  },
} satisfies Record<string, Fault>;

/** Throws at the first breach. `isCalm`: members only join and leave, so the judge excuses no loss. */
export function runSeed(seed: number, isCalm = false) {
  const world = new World(seed);
  const { dice, time, judge, machines } = world;
  world.delayMs = dice.pick([1, 1, 5, 20]);
  startMembers(world, isCalm || dice.chance(0.15));
  if (isCalm || dice.chance(0.8)) world.settle();
  const kinds: Fault[] = isCalm
    ? [FAULTS.join, FAULTS.leave]
    : [
        FAULTS.partition,
        FAULTS.pause,
        FAULTS.restart,
        ...dice.sample(Object.values(FAULTS), dice.below(8)),
      ];
  const endMs = time.nowMs + FAULTS_MS;
  const strike = (victim: Machine) => {
    // The last member to leave would keep its data.
    if (time.nowMs >= endMs || (isCalm && victim.index === 0)) return;
    const heal = dice.pick(kinds)(world, victim);
    if (heal) time.after(Math.min(dice.logarithmic(0.2, 6) * TIMEOUT_MS, endMs - time.nowMs), heal);
  };
  for (let count = dice.between(2, 12); count > 0; count--)
    time.after(dice.below(FAULTS_MS), () => strike(dice.pick(machines)));
  // A decision that only its proposer knows is the hardest case.
  judge.onChosen = (proposer) => dice.chance(proposer.store ? 0.05 : 0.3) && strike(proposer);
  while (time.nowMs <= endMs) {
    time.advance(20);
    judge.write(8);
  }
  world.network.mend();
  time.advanceUntil(() => !world.running.some(({ isLeaving }) => isLeaving), 60 * TIMEOUT_MS);
  for (const machine of machines) machine.start();
  world.settle();
  judge.write();
  return judge.counts;
}

/** The seeds are the first member, the next one in a ring, or all. */
function startMembers(world: World, hasStores: boolean) {
  const all = Array.from({ length: world.dice.pick([2, 3, 3, 3, 3, 3, 4, 5]) }, (_, i) => i);
  const seedsOf = world.dice.pick([
    (i: number) => (i === 0 ? [] : [0]),
    (i: number) => [(i + 1) % all.length],
    () => all,
  ]);
  for (const i of all) {
    world.add(seedsOf(i), hasStores ? {} : { store: undefined });
    world.time.advance(world.dice.below(300));
  }
}
