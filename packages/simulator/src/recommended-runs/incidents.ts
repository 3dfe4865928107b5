// One event in a cluster at rest, under a writer at the proxy. No other fault can be blamed, so the cluster's reaction is held to tight rules.

import { startDrill } from '../durable-writes/drills.ts';
import { primaryOf } from '../durable-writes/shards.ts';
import { firstFault, type Verdict } from '../invariants/invariant.ts';
import { demand } from '../join-runs/rules.ts';
import { slowest } from '../liveness/bounds.ts';
import type { Wait } from '../liveness/drill.ts';
import { isLive } from '../operators/operator.ts';
import type { Dice } from '../random.ts';
import { LOOK_EVERY_MS, type Story } from '../story.ts';
import { NODES_FILE } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { HARD_INCIDENTS } from './hard-incidents.ts';
import type { Incident, IncidentParts } from './incident.ts';
import { loseReplies } from './one-server/link-faults.ts';
import { OPERATOR_INCIDENTS } from './operator/incidents.ts';
import { rewindAll } from './rewinds.ts';
import { rollBackFolder } from './rollback.ts';
import type { Scene } from './scene.ts';
import { changeWhileAway } from './stored-settings.ts';

const SERVES_AFTER_LOAD_MS = 3000;
/** The default of Kubernetes. */
const GRACE_MS = 30_000;
/** By then all nodes know the outcome of an election. */
const SPREAD_MS = 1500;
/** Longer than a primary waits after its start before it serves. */
const ALONE_MS = 6000;

export const INCIDENTS: readonly Incident[] = [
  { name: 'crash', title: 'a node crashes, and returns when its shard serves again', play: crash },
  {
    name: 'rollout',
    title: 'each node of a shard in turn gets SIGTERM, and returns',
    play: rollOut,
  },
  { name: 'lost-disk', title: 'a node returns with an empty folder', play: loseDisk },
  { name: 'power-failure', title: 'all nodes lose their power, or are killed', play: cutPower },
  { name: 'drill', title: 'a drill of --judge durable', play: drill },
  {
    name: 'lost-table',
    title: 'a node of a store returns without its nodes.conf',
    needsFiles: true,
    play: loseTable,
  },
  {
    name: 'rollback',
    title: 'an operator takes a store back to the time before a FLUSHALL',
    needsFiles: true,
    play: rollBack,
  },
  {
    name: 'rewind',
    title: 'an operator rewinds a running store after a mistake, and may undo that',
    needsFiles: true,
    play: rewind,
  },
  {
    name: 'settings',
    title: 'users and settings change by a flag, and by commands while a node is away',
    play: ({ scene, dice }) => changeWhileAway(scene, dice),
  },
  ...HARD_INCIDENTS,
  ...OPERATOR_INCIDENTS,
];

export function incidentsOf(isCache = false): Incident[] {
  return INCIDENTS.filter(({ needsFiles }) => !(isCache && needsFiles));
}

function* crash(parts: IncidentParts): Story {
  const { scene, dice } = parts;
  const node = victimOf(parts);
  const expected = Number(node === scene.shard[0]);
  const before = scene.watch.promotions;
  expectNoCopy(parts, scene.shard);
  yield* writesInFlight(parts);
  node.stop(dice.pick(['killed', 'powerLost'] as const), dice);
  yield* returning(parts, node);
  const count = scene.watch.promotions - before;
  demand('N11', count !== expected && `${count} failovers after the crash of ${node.index}`);
}

function* rollOut(parts: IncidentParts): Story {
  const { scene, dice } = parts;
  for (const node of dice.shuffle(scene.shard)) {
    expectNoCopy(parts, scene.shard);
    yield* writesInFlight(parts);
    yield* terminate([node], dice);
    yield* returning(parts, node);
  }
}

function* loseDisk(parts: IncidentParts): Story {
  const node = victimOf(parts);
  expectNoCopy(
    parts,
    parts.scene.shard.filter((one) => one !== node),
  );
  yield* writesInFlight(parts);
  parts.scene.pods.wipe(node);
  yield* returning(parts, node);
}

function* loseTable(parts: IncidentParts): Story {
  const { scene, watch, writer, dice } = parts;
  const node = victimOf(parts);
  function* standAlone(): Story {
    watch.withoutTable = node;
    yield loaded(scene, [node]);
    yield ALONE_MS;
    if (node.isUp) node.send([['GET', writer.key.name]]);
    // The remedy of docs/risks.md.
    scene.pods.wipe(node);
    watch.withoutTable = null;
    node.start();
  }
  yield* terminate([node], dice);
  node.disk.files.put(NODES_FILE, null);
  yield* returning(parts, node, standAlone());
}

function* cutPower(parts: IncidentParts): Story {
  const { scene, dice } = parts;
  const { all } = scene.pods;
  const end = dice.pick(['killed', 'powerLost'] as const);
  expectNoCopy(parts, scene.shard);
  yield* writesInFlight(parts);
  for (const node of all) node.stop(end, dice);
  for (const node of dice.shuffle(all)) {
    yield dice.logarithmic(10, 2000);
    node.start();
  }
  yield loaded(scene, all);
  yield serves(parts, 'S2', slowest(scene.world.options, SERVES_AFTER_LOAD_MS));
}

function* drill(parts: IncidentParts): Story {
  const { world, watch, shard } = parts.scene;
  const [startMs, before] = [world.nowMs, watch.promotions];
  const started = startDrill(world, shard[0], parts.dice);
  if (started === null) return;
  const { what, servesWithinMs, forMs, failovers, undo } = started;
  world.note('drill', what);
  if (servesWithinMs !== null) yield serves(parts, 'N5', servesWithinMs);
  yield Math.max(0, startMs + forMs - world.nowMs);
  const count = watch.promotions - before;
  const isRight = count >= failovers.min && count <= failovers.max;
  demand('N11', !isRight && `${count} failovers after one fault: ${what}`);
  undo();
}

/** The three steps of docs/persistence.md. */
function* rollBack({ scene, writer, clients, dice }: IncidentParts): Story {
  const { shard } = scene;
  const [primary, ...replicas] = shard;
  const sizeOf = ({ server }: SimulatedNode): number => server.keyspace.databases[0].size;
  yield* writer.stop();
  yield* clients.pause();
  clients.unsubscribe();
  yield SPREAD_MS;
  const [timeMs, keyCount] = [primary.clockMs, sizeOf(primary)];
  yield SPREAD_MS;
  primary.send([['FLUSHALL']]);
  yield scene.eventually('S4', () => (shard.some(sizeOf) ? 'FLUSHALL has no effect' : null));
  yield* terminate(replicas, dice);
  yield* terminate([primary], dice);
  rollBackFolder(primary, timeMs);
  primary.start();
  if (dice.chance(0.5)) yield loaded(scene, [primary]);
  for (const node of replicas) {
    yield dice.logarithmic(10, 5000);
    node.start();
  }
  yield scene.rest('S4');
  for (const node of shard) {
    demand(
      'S4',
      sizeOf(node) !== keyCount &&
        `${node.index} has ${sizeOf(node)} keys, and ${keyCount} were restored`,
    );
  }
}

function* rewind({ scene, writer, clients, dice }: IncidentParts): Story {
  yield* writer.stop();
  yield* clients.pause();
  clients.unsubscribe();
  yield SPREAD_MS;
  yield* rewindAll(scene, dice);
}

// ---- steps

/** S1: starts a node once its shard serves without it. `meanwhile` is played after the start. */
function* returning(
  { scene, watch, writer, dice }: IncidentParts,
  node: SimulatedNode,
  meanwhile?: Story,
): Story {
  yield* writer.served();
  yield SPREAD_MS * dice.logarithmic(1, 4);
  // A replica that had a write which the successor lacks is still being copied.
  yield scene.eventually('S7', () =>
    firstFault(
      scene.shard.slice(1),
      ({ server, index }) => !server.cluster?.durable?.isMember && `${index} is no member`,
    ),
  );
  watch.expectCalm(scene.shard);
  writer.error = null;
  if (dice.chance(0.3)) scene.pods.move(node);
  scene.world.note('incident', `${node.index} returns`);
  node.start();
  yield* meanwhile ?? [];
  yield scene.rest();
  yield* writer.served();
  demand(
    'S1',
    writer.error !== null && `while ${node.index} returns, a client gets ${writer.error}`,
  );
  watch.clear();
}

function victimOf({ scene: { shard }, dice }: IncidentParts): SimulatedNode {
  return dice.chance(0.6) ? shard[0] : dice.pick(shard);
}

function expectNoCopy(
  { scene, watch, writer }: IncidentParts,
  nodes: readonly SimulatedNode[],
): void {
  if (!scene.world.options.cache) watch.expectNoCopy(nodes, writer.key);
}

/** Often their replies are lost, together with the node that the caller stops next. */
function* writesInFlight({ scene, writer, clients, dice }: IncidentParts): Story {
  const { world, slots } = scene;
  const { minMs, meanMs } = world.options.delay;
  const reset = dice.chance(0.4) ? loseReplies(world) : null;
  for (let left = dice.below(8); left > 0; left--) {
    writer.write();
    clients.act(slots[0]);
    yield dice.exponential(1 + minMs + meanMs);
  }
  if (reset === null) return;
  yield dice.logarithmic(5, 300);
  world.after(0, reset);
}

function* terminate(nodes: readonly SimulatedNode[], dice: Dice): Story {
  for (const node of nodes) node.shutDown(dice);
  const ask = (): Verdict =>
    firstFault(nodes, ({ isUp, index }) => isUp && `${index} does not stop at SIGTERM`);
  yield { rule: 'Y1', withinMs: GRACE_MS, ask };
}

/** A node may also refuse its files. */
function loaded(scene: Scene, nodes: readonly SimulatedNode[]): Wait {
  return scene.eventually('F6', () =>
    firstFault(nodes, ({ isUp, hasLoaded, index }) => isUp && !hasLoaded && `${index} is loading`),
  );
}

/** Asks the primary itself, so that the pauses of the proxy do not count. A DEL also works in a full store. */
function serves({ scene, writer }: IncidentParts, rule: string, withinMs: number): Wait {
  let verdict: Verdict = 'no primary answers';
  const ask = (): Verdict => {
    const node = primaryOf(scene.world, writer.key.slot);
    if (verdict === null || node === undefined || !isLive(node)) return verdict;
    node.send([['DEL', `${writer.key.name}-missing`]], (reply) => {
      verdict &&= reply === 0 ? null : `${node.index} answers ${reply}`;
    });
    return verdict;
  };
  return { rule, withinMs: withinMs + LOOK_EVERY_MS, ask };
}
