// One run: members start, write, and suffer some kinds of faults. Then everything heals, and they have to agree.

import { drawCut, drawModes } from '../../../simulator/src/faults/cuts.ts';
import { MapStore } from '../map-store.ts';
import { Judge } from './judge.ts';
import { BALANCER, HEADLESS, type Machine, PORT, type Seed, TIMEOUT_MS, World } from './world.ts';

const FAULTS_MS = 6 * TIMEOUT_MS;
const MACHINES_MAX = 7;
/** More than ever start at once. While a partition hides the cluster, only `expect` keeps newcomers from founding another. */
const LATE_EXPECT = 8;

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
    if (victim.store && !victim.isRetired && dice.chance(0.2)) {
      victim.judge.noteLostStore(victim);
      victim.store = new MapStore();
    }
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
    if (world.machines.length >= MACHINES_MAX) return undefined;
    const standbyFor = world.dice.chance(0.3) ? `${victim.host}:${PORT}` : '';
    const timeoutMs = world.dice.pick([0.5, 1, 1, 2]) * TIMEOUT_MS;
    world.add([victim.index], { ...settingsLike(victim), standbyFor, timeoutMs });
    return undefined;
  },
  leave: (_, victim) => {
    victim.leave();
    return () => victim.start();
  },
} satisfies Record<string, Fault>;

const settingsLike = ({ name, store }: Machine) => ({ name, store: store && new MapStore() });

/** Faults for a cluster that exists. One is under way at a time, as with a real deploy. */
function lastingFaults(world: World, isCalm: boolean) {
  const { dice, names, time } = world;
  let isDeploying = false;
  let neighbours: Machine[] = [];
  const expect = isCalm ? 1 : LATE_EXPECT;
  /** A new machine starts at a new address. When it is ready, the victim ends for good. */
  const replace = (victim: Machine, then: (fresh: Machine) => void) => {
    if (isDeploying || victim.isRetired || !victim.isReady) return undefined;
    isDeploying = true;
    const fresh = world.add([dice.pick([BALANCER, HEADLESS])], { ...settingsLike(victim), expect });
    fresh.onReady = () => {
      fresh.onReady = () => {};
      victim.retire(isCalm || dice.chance(0.4) ? 'leave' : 'kill');
      const awaitEnd = () => {
        if (victim.isRunning) time.after(20, awaitEnd);
        else {
          then(fresh);
          isDeploying = false;
        }
      };
      awaitEnd();
    };
    return undefined;
  };
  const rename = (victim: Machine, heir: Machine) =>
    names.set(String(victim.index), () => names.get(String(heir.index))?.() ?? []);
  const faults = {
    deploy: (_, victim) => replace(victim, (fresh) => rename(victim, fresh)),
    // The successor has the victim's address and seeds, which may be none or only itself.
    replacedSeed: (_, victim) =>
      replace(victim, () => {
        const { host, seeds } = victim;
        rename(victim, world.add(seeds, { ...settingsLike(victim), host, expect }));
      }),
    // Once it is founded, the seed of another cluster leads to this one too.
    secondCluster: (_, { name }) => {
      if (neighbours.length > 0) return undefined;
      const settings = { judge: new Judge(world), store: undefined, name: name ? '' : 'other' };
      const first = world.add([], settings);
      const second = world.add([first.index], settings);
      neighbours = [first, second];
      second.onReady = () =>
        names.set(String(first.index), () => [
          first.host,
          ...world.running.map(({ host }) => host),
        ]);
      return undefined;
    },
  } satisfies Record<string, Fault>;
  const hasWarned = ({ events }: Machine) =>
    events.some((event) => event.kind === 'warning' && event.value.code === 'OTHER_CLUSTER');
  const isOver = () =>
    !isDeploying && (neighbours.length === 0 || [neighbours[1], ...world.running].every(hasWarned));
  return { faults, isOver };
}

/** Throws at the first breach. `isCalm`: members only join and leave, so the judge excuses no loss. */
export function runSeed(seed: number, isCalm = false) {
  const world = new World(seed);
  const { dice, time, judge, traffic } = world;
  world.delayMs = dice.pick([1, 1, 5, 20]);
  startMembers(world, isCalm || dice.chance(0.3));
  const isFounded = isCalm || dice.chance(0.8);
  if (isFounded) world.settle();
  else time.advance(dice.below(4000));
  const { faults, isOver } = lastingFaults(world, isCalm);
  const kinds: Fault[] = isCalm
    ? [FAULTS.join, FAULTS.leave, faults.deploy, faults.replacedSeed]
    : [
        FAULTS.partition,
        FAULTS.pause,
        FAULTS.restart,
        ...dice.sample(Object.values(FAULTS), dice.below(8)),
        ...(isFounded ? dice.sample(Object.values(faults), dice.below(4)) : []),
      ];
  const endMs = time.nowMs + FAULTS_MS;
  const strike = (victim: Machine) => {
    // The last member to leave would keep its data.
    if (time.nowMs >= endMs || victim.isRetired || (isCalm && victim.index === 0)) return;
    const heal = dice.pick(kinds)(world, victim);
    if (heal) time.after(Math.min(dice.logarithmic(0.2, 6) * TIMEOUT_MS, endMs - time.nowMs), heal);
  };
  for (let count = dice.between(2, 12); count > 0; count--)
    time.after(dice.below(FAULTS_MS), () => strike(dice.pick(world.machines)));
  // A decision that only its proposer knows is the hardest case.
  judge.onChosen = (proposer) => dice.chance(proposer.store ? 0.05 : 0.3) && strike(proposer);
  while (time.nowMs <= endMs) {
    time.advance(20);
    judge.write(8);
    if (dice.chance(0.3)) traffic.send();
  }
  world.network.mend();
  time.advanceUntil(() => !world.running.some(({ isLeaving }) => isLeaving), 60 * TIMEOUT_MS);
  for (const machine of world.machines) machine.start();
  time.advanceUntil(isOver, 60 * TIMEOUT_MS);
  if (!isOver()) throw new Error('a deploy hangs, or two clusters have met in silence');
  world.settle();
  judge.write();
  return { ...judge.counts, lostKeys: judge.checkKeys(), outcomes: traffic.finish() };
}

/** The seeds are the first member, the next one in a ring, all, or a service. */
function startMembers(world: World, hasStores: boolean) {
  const { dice } = world;
  const all = Array.from({ length: dice.pick([2, 3, 3, 3, 3, 3, 4, 5]) }, (_, i) => i);
  const [seedsOf, expect] = dice.pick<[(i: number) => Seed[], number]>([
    [(i) => (i === 0 ? [] : [0]), 1],
    [() => [0], 1],
    [(i) => [(i + 1) % all.length], 1],
    [() => all, 1],
    [() => [BALANCER], all.length],
    [() => [HEADLESS], all.length],
  ]);
  const name = dice.pick(['', 'main']);
  for (const i of all) {
    world.add(seedsOf(i), { name, expect, ...(!hasStores && { store: undefined }) });
    world.time.advance(dice.below(300));
  }
}
