// What happens to pods beside crashes and partitions. No fault here destroys the last copy of any data, so only the automation could.

import {
  chosenRecords,
  hasQuorum,
  holderOf,
  machineOf,
  replicasOf,
} from '../durable-writes/shards.ts';
import { drawCut, holdRoutes } from '../faults/cuts.ts';
import { type Fault, fault, namesOf, startAll, timeouts } from '../faults/fault.ts';
import { Timers } from '../story.ts';
import { isVoter } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { World } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { fieldOf, PODS_MAX, passesProbe, podsOf, stateOf } from './pods.ts';

const RESTARTS = ['crash', 'rescheduling', 'substitutes', 'shutdown'];

/** A disruption budget asks the probes. They may be outdated during a partition, so this also asks what is true. */
export function canSpareVolume(world: World, node: SimulatedNode): boolean {
  const { all, active, record } = podsOf(world);
  if (record === null) return all.every((one) => !/^\w+\/1/.test(fieldOf(one, 'cluster_record')));
  if (stateOf(node) === 'blank') return true;
  if (!active.every(passesProbe) || record.replicas === 0) return false;
  const primaries = active.filter(isVoter);
  const hasCopy = (primary: SimulatedNode): boolean =>
    replicasOf({ nodes: active }, primary).some((one) => one.position.id === primary.position.id);
  if (!primaries.every(hasCopy)) return false;
  if (!world.options.durable) {
    // Without durable writes, a replica that restarts before its election needs `recover`.
    const { faults, operators } = world.options;
    const names = [...faults.map(({ name }) => name), ...operators.actions];
    const mayRestart = names.some((name) => RESTARTS.includes(name));
    return Math.min(primaries.length, record.shards) >= 3 && !(mayRestart && isVoter(node));
  }
  const stays = (id: string): boolean => active.some((one) => one !== node && one.id === id);
  const proposals = active.flatMap((one) => machineOf(one).proposal ?? []);
  return [...chosenRecords({ nodes: active }), ...proposals]
    .filter(({ phase }) => phase !== 'off')
    .every(
      (one) =>
        hasQuorum(one, stays) && one.members.filter((member) => holderOf(world, member)).length > 1,
    );
}

export const POD_FAULTS: readonly Fault[] = [
  fault({
    name: 'dns',
    title: 'answers of DNS are partial, outdated and slow',
    everyMs: null,
    draw: (dice) => ({
      staleMs: dice.logarithmic(200, 6000),
      delayMs: dice.logarithmic(1, 400),
      omission: dice.logarithmic(0.02, 0.4),
    }),
    begin(world, trouble) {
      const pods = podsOf(world);
      pods.dnsTrouble = trouble;
      const undo = (): void => {
        pods.dnsTrouble = null;
      };
      return { what: `up to ${Math.round(trouble.staleMs)} ms old`, undo };
    },
  }),

  fault({
    name: 'split-start',
    title: 'the pods start in two halves that cannot reach each other',
    everyMs: null,
    draw: () => ({}),
    begin(world, _options, dice) {
      const cut = drawCut(world, ['halves'], dice);
      if (cut === null) return null;
      const timers = new Timers(world);
      timers.atStop(holdRoutes(world.network, cut.routes));
      // With fewer pods neither half could found a cluster, and the time is better spent on other faults.
      timers.after(dice.between(300, podsOf(world).couldFoundTwice ? 20_000 : 2000), timers.stop);
      return { what: cut.name, undo: timers.stop };
    },
  }),

  fault({
    name: 'lost-volume',
    title: 'a pod is replaced by a blank one, as soon as the probes of all pods allow it',
    everyMs: { min: 700, max: 4000 },
    draw: () => ({}),
    strike(world, _options, dice) {
      const pods = podsOf(world);
      const node = dice.pick(pods.all);
      if (!node.isUp || !canSpareVolume(world, node)) return null;
      // Most of these strikes would otherwise be spent on the founding.
      if (pods.record === null && dice.chance(0.6)) return null;
      pods.wipe(node);
      if (dice.chance(0.7)) pods.move(node);
      const forMs = timeouts(world, dice, 0.01, 2);
      return { what: `${node.index}, next at ${node.place.host}`, forMs, undo: () => node.start() };
    },
  }),

  fault({
    name: 'rescheduling',
    title: 'pods of both clusters start again with their volumes, at the addresses of other pods',
    everyMs: { min: 3000, max: 12_000 },
    draw: (dice) => ({ nodesMax: dice.pick([1, 2, 3, 2 * PODS_MAX]) }),
    strike(world, { nodesMax }, dice) {
      const pods = podsOf(world);
      const running = [...pods.all, ...(world as ClusterWorld).strangers].filter(
        ({ isUp }) => isUp,
      );
      const nodes = dice.sample(running, dice.between(1, nodesMax));
      for (const node of nodes) {
        node.stop('killed', dice);
        pods.move(node);
      }
      const what = nodes.map(({ index, place }) => `${index} to ${place.host}`).join(', ');
      return { what, forMs: timeouts(world, dice, 0.01, 2), undo: () => startAll(nodes) };
    },
  }),

  fault({
    name: 'substitutes',
    title: 'a pod or a whole shard is away for long, blank pods start, and the old ones return',
    everyMs: { min: 3000, max: 12_000 },
    draw: () => ({}),
    strike(world, _options, dice) {
      const pods = podsOf(world);
      if (pods.record === null || pods.all.some(({ isUp }) => !isUp)) return null;
      const first = dice.pick(pods.all);
      const nodes = [first, ...(dice.chance(0.5) ? replicasOf({ nodes: pods.all }, first) : [])];
      for (const node of nodes) {
        node.stop('killed', dice);
        if (pods.all.length < PODS_MAX) pods.add();
      }
      const forMs = timeouts(world, dice, 2, 10);
      return { what: namesOf(nodes), forMs, undo: () => startAll(nodes) };
    },
  }),

  fault({
    name: 'second-cluster',
    title: 'another cluster forms in the same network, and an operator introduces their nodes',
    everyMs: { min: 2000, max: 8000 },
    draw: () => ({}),
    begin(world) {
      const pods = podsOf(world);
      return { what: namesOf([pods.addStranger(), pods.addStranger()]) };
    },
    strike(world, _options, dice) {
      const pair = dice.shuffle([dice.pick(podsOf(world).all), dice.pick(world.strangers)]);
      const [from, { place }] = pair;
      if (!from.isUp || from.isPaused || stateOf(from) !== 'member') return null;
      from.send([['CLUSTER', 'MEET', place.host, `${place.port}`]]);
      return { what: `MEET ${namesOf(pair)}` };
    },
  }),
];
