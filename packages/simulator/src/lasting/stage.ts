// N12: heal only a core of nodes that suffices, keep all other faults, and require that clients are served (docs/lasting.md).

import { PROXY } from '../applications/proxy.ts';
import { countUp } from '../collections.ts';
import type { RecordWatch } from '../durable-writes/record-watch.ts';
import { chosenRecord, describeRecord, primaryOf } from '../durable-writes/shards.ts';
import type { Traffic } from '../durable-writes/traffic.ts';
import { namesOf } from '../faults/fault.ts';
import type { Verdict } from '../invariants/invariant.ts';
import { slowest } from '../liveness/bounds.ts';
import type { Dice } from '../random.ts';
import { play, type Story } from '../story.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { neighboursOf } from '../world/machines.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { needsOf, withoutSpare } from './core.ts';
import { lastingFaultsOf } from './faults.ts';
import { type KeptFault, keepFaults } from './kept-faults.ts';
import { LIBRARIES, PROXY_CLIENT, RECONNECT_MS } from './libraries.ts';
import { ASK_MS, LibraryClient } from './library-client.ts';

export interface StageParts {
  readonly world: ClusterWorld;
  readonly traffic: Traffic;
  readonly watch: RecordWatch;
  /** One of each shard with durable writes. The clients use the first. */
  readonly slots: readonly number[];
}

/** The stated bound: this many node timeouts, and `EXTRA_MS`. */
const TIMEOUTS = 8;
const EXTRA_MS = 3000;
/** The service has to last for this many node timeouts. That is longer than it takes to notice any fault. */
const STEADY_TIMEOUTS = 2;

export function* endureLastingFaults(parts: StageParts, endStrikes: () => void): Story {
  const { world, traffic } = parts;
  const dice = world.dice('lasting');
  const faults = keepFaults(world, endStrikes);
  const core = chooseCore(parts, dice);
  countUp(traffic.outcomes, core === null ? 'runs without a core' : 'runs with lasting faults');
  if (core === null) {
    for (const { undo } of faults) undo();
    return;
  }
  const clients = createClients(parts);
  const kept = [...healCore(world, core, faults), ...strikeOutside(world, core, dice)];
  world.note('lasting', `core ${namesOf(core)}; ${kept.map(({ what }) => what).join(', ')}`);
  for (const client of clients) play(world, client.run());
  const { nodeTimeoutMs } = world.options.cluster;
  const steadyMs = STEADY_TIMEOUTS * nodeTimeoutMs;
  // A client may first try to reconnect, and then ask each silent node in turn.
  const searchMs = (world.nodes.length - core.length) * ASK_MS + RECONNECT_MS;
  const withinMs =
    slowest(world.options, TIMEOUTS * nodeTimeoutMs + EXTRA_MS) + searchMs + steadyMs;
  yield { rule: 'N12', withinMs, ask: () => unserved(parts, clients, steadyMs) };
  for (const client of clients) client.stop();
  for (const { undo } of kept) undo();
}

/** Null if not even all nodes suffice, because members have lost their data. */
function chooseCore(
  { world, watch, slots }: StageParts,
  dice: Dice,
): readonly SimulatedNode[] | null {
  const needsAll = world.options.cluster.requireFullCoverage || dice.chance(0.3);
  const suffices = needsOf(world, watch, needsAll ? slots : slots.slice(0, 1));
  // A node that is shutting down may come back with other files.
  const nodes = world.nodes.filter(({ isShuttingDown }) => !isShuttingDown);
  if (suffices === null || !suffices(nodes)) return null;
  const primary = primaryOf(world, slots[0]);
  const first = primary !== undefined && dice.chance(0.8) ? primary : dice.pick(nodes);
  const more = dice.sample(nodes, dice.between(0, nodes.length)).map((node) => [node]);
  return withoutSpare(nodes, [neighboursOf(world, first), [first], ...more], suffices);
}

/** Ends the faults of the core's nodes, and of the links between them. Returns the others. */
function healCore(
  { network }: ClusterWorld,
  core: readonly SimulatedNode[],
  faults: readonly KeptFault[],
): KeptFault[] {
  const isInside = (nodes: readonly object[]): boolean =>
    nodes.every((node) => core.some((one) => one === node));
  for (const { nodes, undo } of faults) if (isInside(nodes)) undo();
  for (const connection of network.connections()) {
    if (connection.isBroken && isInside([connection.from, connection.to])) network.mend(connection);
  }
  for (const node of core) {
    for (const disk of node.disks) disk.heal();
    node.start();
  }
  return faults.filter(({ nodes }) => !isInside(nodes));
}

/** The first fault strikes all nodes outside of the core, unless others follow. Then each takes some. */
function strikeOutside(
  world: ClusterWorld,
  core: readonly SimulatedNode[],
  dice: Dice,
): KeptFault[] {
  const outside = world.nodes.filter((node) => !core.includes(node));
  const faults = lastingFaultsOf(world);
  return faults.flatMap(({ impose }) => {
    const victims = outside.filter(() => faults.length === 1 || dice.chance(0.6));
    return impose({ world, dice, core, victims });
  });
}

/** The clients have all addresses as seeds, and last wrote to the present primary. */
function createClients({ world, traffic, slots: [slot] }: StageParts): LibraryClient[] {
  const seeds = world.nodes.map(({ place }) => place);
  const first = primaryOf(world, slot)?.place ?? seeds[0];
  const shared = { world, traffic, slot, replyMs: 1.5 * world.options.cluster.nodeTimeoutMs };
  return [
    ...LIBRARIES.map((library) => new LibraryClient({ ...shared, library, seeds, first })),
    new LibraryClient({ ...shared, library: PROXY_CLIENT, seeds: [PROXY], first: PROXY }),
  ];
}

function unserved(
  { world, slots }: StageParts,
  clients: readonly LibraryClient[],
  steadyMs: number,
): Verdict {
  const waiting = clients.filter(({ servedSinceMs, servedMs }) => {
    return servedSinceMs === null || servedMs - servedSinceMs < steadyMs;
  });
  if (waiting.length === 0) return null;
  const record = chosenRecord(world, slots[0]);
  const troubles = waiting.map(({ name, lastTrouble }) => `${name}: ${lastTrouble}`);
  return `${troubles.join('; ')}; the record is ${record && describeRecord(world, record)}`;
}
