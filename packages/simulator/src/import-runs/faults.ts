// The faults of a run with imports: of the tool, the source, the cluster, and the addresses between them.

import { clientConnections } from '../applications/proxy.ts';
import { holdRoutes } from '../faults/cuts.ts';
import type { Fault, Strike } from '../faults/fault.ts';
import { pauseAll } from '../faults/processes.ts';
import type { Dice } from '../random.ts';
import { Timers } from '../story.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { GROUPS, keyOf } from './data.ts';
import { importStateOf, type Scene, sceneOf } from './scene.ts';
import { isAnswering, SENTINEL_NAME, type Side, sentinelOf } from './side.ts';
import { isFenced, NOWHERE } from './source.ts';
import { TOOL_HOST } from './tool-run.ts';

/** They strike the cluster. */
const GENERAL_FAULTS = ['partition', 'pause', 'replication-cut'];
// biome-ignore format: in their order
const AMBUSHED_STEPS = ['BEGIN', 'PSYNC', 'SNAPSHOT', 'LOADED', 'STREAM', 'SCAN', 'STATE', 'CONFIG SET', 'CONFIG SET', 'FINISH', 'FINISH'];

/** A cut-over takes less than a second, and faults have to meet it. */
const EVERY_MS = { min: 500, max: 3000 };

type Act = (scene: Scene, dice: Dice) => Strike | null;

function striking(name: string, title: string, act: Act): Fault {
  const strike: Fault['strike'] = (world, _options, dice) => act(sceneOf(world), dice);
  return { name, title, everyMs: EVERY_MS, draw: () => ({}), strike };
}

/** Without `act`, the run asks `Scene.has` for it. */
function lasting(name: string, title: string, act: Act = () => ({ what: title })): Fault {
  const begin: Fault['begin'] = (world, _options, dice) => act(sceneOf(world), dice);
  return { name, title, everyMs: null, draw: () => ({}), begin };
}

/** A cluster that may lose any write in a crash or a failover gets none once it serves. So no loss needs an excuse. */
function mayStrikeCluster({ decidedId, keepsWrites }: Scene): boolean {
  return decidedId === null || keepsWrites;
}

/** The manual says to stop failovers during a cut-over, because of the replicas that the fence cannot reach. */
function mayPromote({ source, tool, beyondFence, decidedId }: Scene, node: SimulatedNode): boolean {
  const isCutting = decidedId !== null || tool?.steps.has('STATE');
  const isReached = source.replicasLeadTo === null && !beyondFence.has(node);
  return isAnswering(node) && (!isCutting || isFenced(node) || isReached);
}

function failOver({ connect }: Scene, side: Side, replica: SimulatedNode, dice: Dice): Strike {
  if (side.kind === 'standalone') side.appoint(replica);
  else if (side.kind === 'cluster' || dice.chance(0.3)) replica.send([['CLUSTER', 'FAILOVER']]);
  else {
    const line = connect(sentinelOf(replica));
    line.send([['SENTINEL', 'FAILOVER', SENTINEL_NAME]], () => line.leave());
  }
  return { what: `to ${replica.index}` };
}

const TOOL_FAULTS = [
  striking('tool-kill', 'the tool is killed', ({ tool }) => {
    tool?.kill();
    return tool && { what: 'SIGKILL' };
  }),
  striking('tool-stop', 'the tool gets Ctrl-C', ({ tool }) => {
    tool?.stop();
    return tool && { what: 'SIGINT' };
  }),
  striking('tool-cut', 'connections of the tool are reset, or fall silent', ({ world }, dice) => {
    const { sockets } = world.network;
    const own = clientConnections(world).filter((end) => end.localAddress === TOOL_HOST);
    if (own.length === 0) return null;
    const ends = dice.sample(own, dice.between(1, own.length));
    for (const end of ends) sockets.break(end, []);
    const undo = (): void => {
      for (const end of ends) sockets.break(end, [end, end.peer]);
    };
    return { what: `${ends.length}`, forMs: dice.pick([0, dice.logarithmic(10, 3000)]), undo };
  }),
];

const SOURCE_FAULTS = [
  striking(
    'source-crash',
    'a server of the source restarts; another may have its address meanwhile',
    (scene, dice) => {
      const { source } = scene;
      const node = dice.pick(source.nodes);
      if (!node.isUp) return null;
      node.stop('killed', dice);
      source.mayHaveLost = true;
      if (dice.chance(0.5)) source.displaced.add(node);
      const undo = (): void => scene.restartSource([node]);
      return { what: `${node.index}`, forMs: dice.logarithmic(100, 3000), undo };
    },
  ),
  striking('source-failover', 'a replica of the source is promoted', (scene, dice) => {
    const { source } = scene;
    const replica = dice.shuffle(source.replicas).find((node) => mayPromote(scene, node));
    if (!replica || source.nodes.some((node) => node.isUp && !isAnswering(node))) return null;
    source.mayHaveLost = true;
    return failOver(scene, source, replica, dice);
  }),
  striking(
    'source-stall',
    'a server of the source stalls, or its peers do not hear it',
    ({ source, world }, dice) => {
      const [node, ...others] = dice.shuffle(source.nodes);
      if (!isAnswering(node)) return null;
      const routes = others.map((other) => [node, other] as const);
      const undo = dice.chance(0.5) ? pauseAll([node]) : holdRoutes(world.network, routes);
      source.mayHaveLost ||= source.kind === 'cluster';
      return { what: `${node.index}`, forMs: dice.logarithmic(50, 3000), undo };
    },
  ),
];

const CLUSTER_FAULTS = [
  striking('target-crash', 'a node of the cluster is killed, or loses its power', (scene, dice) => {
    const node = dice.pick(dice.pick([scene.target.nodes, scene.target.primaries]));
    if (!node.isUp || !mayStrikeCluster(scene)) return null;
    node.stop(dice.pick(['killed', 'killed', 'powerLost'] as const), dice);
    return { what: `${node.index}`, forMs: dice.logarithmic(10, 3000), undo: () => node.start() };
  }),
  striking('target-failover', 'a manual failover in the cluster', (scene, dice) => {
    const replica = dice.shuffle(scene.target.replicas).find(isAnswering);
    return replica ? failOver(scene, scene.target, replica, dice) : null;
  }),
];

/** It strikes as the verification begins. No tool can notice a change behind its last comparison. */
const differingKey = lasting('differing-key', 'a key in the cluster is changed', (scene, dice) => {
  const ambush = (step: string): void => {
    const group = dice.pick(GROUPS);
    const node = scene.target.primaryOf(group.slot);
    if (!READS.includes(step) || READS.some((one) => scene.tool?.steps.has(one))) return;
    if (!isAnswering(node) || node.replication.isPaused || !importStateOf(node).isActive) return;
    const change = dice.pick([
      ['SET', keyOf(group, dice.pick(['idle', 'extra', 'text'])), 'wrong'],
      ['DEL', keyOf(group, dice.pick(['idle', 'list', 'hash', 'wide', 'large0']))],
      ['EXPIRE', keyOf(group, dice.pick(['idle', 'ranks', 'stream'])), '5000'],
    ]);
    scene.isTampered = true;
    scene.world.note('differing-key', change.join(' '), node);
    // No client may write during an import. This stands for a command that is replayed wrongly.
    importStateOf(node).isActive = false;
    node.send([['SELECT', `${group.database}`], change], (reply) => {
      if (reply === 'OK' || reply === 1) scene.count('keys made to differ');
    });
    importStateOf(node).isActive = true;
  };
  scene.ambushes.add(ambush);
  return { what: 'in each run of the tool', undo: () => scene.ambushes.delete(ambush) };
});
const READS = ['SCAN', 'DUMP'];

const STRIKING = [...TOOL_FAULTS, ...SOURCE_FAULTS, ...CLUSTER_FAULTS];

const ambush = lasting(
  'ambush',
  'one of the faults above follows a step of the tool',
  (scene, dice) => {
    const { world, ambushes } = scene;
    const timers = new Timers(world);
    let awaited = dice.pick(AMBUSHED_STEPS);
    const strikeAfter = (step: string): void => {
      const row = dice.pick(STRIKING);
      const strike = row.strike?.(world, {}, dice);
      if (!strike) return;
      world.note(row.name, `after ${step}: ${strike.what}`);
      scene.count(`ambushes after ${step}`);
      if (strike.undo) timers.after(strike.forMs ?? 0, timers.atStop(strike.undo));
    };
    ambushes.add((step) => {
      if (step !== awaited || dice.chance(0.2)) return;
      awaited = dice.pick(AMBUSHED_STEPS);
      const delayMs = dice.logarithmic(0.1, 30) * world.options.delay.meanMs;
      timers.after(delayMs, () => strikeAfter(step));
    });
    return { what: `first after ${awaited}`, undo: timers.stop };
  },
);

const LASTING = [
  ambush,
  differingKey,
  lasting(
    'mapping',
    "the addresses of the source's replicas lead nowhere, or to another server",
    ({ source }, dice) => {
      source.replicasLeadTo = dice.chance(0.3) ? NOWHERE : source.unrelated.nodes[0].place;
      return { what: `to ${source.replicasLeadTo.host}` };
    },
  ),
  lasting('memory-limit', 'the source has large values, and is close to its maxmemory'),
  lasting(
    'no-config',
    'the source forbids CONFIG, so the operator stops its applications',
    ({ source }) => {
      for (const node of source.nodes)
        if (node.isUp) node.send([['ACL', 'SETUSER', 'default', '-config']]);
      return { what: 'until a restart' };
    },
  ),
  lasting('follow', 'the tool first runs without --cut-over'),
  lasting('abort', 'the operator aborts imports'),
  lasting('go-back', 'the operator lifts the fence after a cut-over, and cuts over again'),
  lasting('file', 'the source is an RDB file, or append-only files'),
];

export function importFaults(general: readonly Fault[]): Fault[] {
  const guarded = (row: Fault): Fault => ({
    ...row,
    everyMs: EVERY_MS,
    strike: (world, ...rest) =>
      (mayStrikeCluster(sceneOf(world)) && row.strike?.(world, ...rest)) || null,
  });
  const chosen = general.filter(({ name }) => GENERAL_FAULTS.includes(name));
  return [...STRIKING, ...LASTING, ...chosen.map(guarded)];
}
