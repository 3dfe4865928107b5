// Records a run for a player: the events, and views of the cluster. The result is one MessagePack file, whose format is
// documented in docs/recording.md.

import { encode } from '@msgpack/msgpack';
import { countUp } from './collections.ts';
import { logEvents } from './event-log.ts';
import { idOfPrimary, openLinks } from './tables.ts';
import type { Observer, SimNode, World } from './world/contract.ts';

/** How a node looks to a player of a run. Other nodes are given by their indices. */
export interface NodeView {
  readonly id: string;
  readonly address: string;
  readonly process: 'up' | 'paused' | 'down';
  /** Belongs to another cluster. */
  readonly isStranger: boolean;

  // Its view of the cluster.

  readonly isReplica: boolean;
  /** The primary that it replicates, if known. */
  readonly primary: number | null;
  /** "0-5460 6000". */
  readonly slots: string;
  readonly configEpoch: number;
  readonly currentEpoch: number;
  readonly isClusterOk: boolean;
  /** The nodes that it suspects, and those that have failed according to it. */
  readonly suspected: readonly number[];
  readonly failed: readonly number[];

  readonly keys: number;
  readonly replicationOffset: number;

  // The network.

  /** The nodes to which it has opened a connection on the bus. */
  readonly links: readonly number[];
  /** The nodes that do not receive its messages now. */
  readonly cutFrom: readonly number[];
}

/** All nodes by index. */
export function viewNodes(world: World): NodeView[] {
  const nodes = [...world.nodes, ...world.strangers].sort((a, b) => a.index - b.index);
  const started = nodes.filter(({ life }) => life > 0);
  const indexOf = new Map(started.map(({ id, index }) => [id, index]));
  const links = nodes.map((): number[] => []);
  for (const { from, to } of openLinks(world)) links[from.index].push(to.index);
  return nodes.map((node) => {
    const others = nodes.filter((other) => other !== node);
    const cut = others.filter((other) => world.network.isHeld(node, other));
    return {
      ...(node.life > 0 ? viewNode(node, indexOf) : viewUnstarted(node)),
      isStranger: world.strangers.includes(node),
      links: links[node.index].sort((a, b) => a - b),
      cutFrom: cut.map(({ index }) => index),
    };
  });
}

/** Its first nodes.conf is still being written. */
function viewUnstarted({ place }: SimNode) {
  return {
    ...{ id: '', address: `${place.host}:${place.port}`, isReplica: false, primary: null },
    ...{ slots: '', configEpoch: 0, currentEpoch: 0, isClusterOk: false },
    ...{ suspected: [], failed: [], keys: 0, replicationOffset: 0 },
    process: 'down',
  } as const;
}

function viewNode(node: SimNode, indexOf: ReadonlyMap<string, number>) {
  const { topology, place } = node;
  const { self, currentEpoch } = topology;
  const indices = (has: (row: typeof self) => boolean): number[] =>
    [...topology.nodes()].filter(has).flatMap((row) => indexOf.get(topology.idOf(row)) ?? []);
  return {
    id: node.id,
    address: `${place.host}:${place.port}`,
    process: !node.isUp ? 'down' : node.isPaused ? 'paused' : 'up',
    isReplica: topology.isReplica(self),
    primary: indexOf.get(idOfPrimary(node) ?? '') ?? null,
    slots: topology.slotsOf(self).toString(),
    configEpoch: topology.configEpochOf(self),
    currentEpoch,
    isClusterOk: topology.clusterState === 'ok',
    suspected: indices((row) => topology.isPfail(row)),
    failed: indices((row) => topology.isFail(row)),
    keys: node.data.size,
    replicationOffset: node.position.offset,
  } as const;
}

/** The fields that differ, by node. */
export function changesOf(
  before: readonly NodeView[],
  now: readonly NodeView[],
): [number, Partial<NodeView>][] {
  return now.flatMap((view, index) => {
    const old: Partial<NodeView> = before[index] ?? {};
    const changed = Object.entries(view).filter(([name, value]) => {
      return JSON.stringify(value) !== JSON.stringify(old[name as keyof NodeView]);
    });
    return changed.length === 0 ? [] : [[index, Object.fromEntries(changed)]];
  });
}

const VIEW_EVERY_MS = 250;

/** A recorded run, as in docs/recording.md. */
export interface RunRecording {
  readonly format: 'slotmesh-run';
  readonly version: 1;
  readonly seed: number;
  readonly nodeTimeoutMs: number;
  readonly simulatedMs: number;
  readonly hash: string;
  readonly failure: string | null;
  /** Time in ms, node or -1, what, detail. */
  readonly events: readonly (readonly [number, number, string, string])[];
  readonly views: readonly ClusterView[];
}

/** What has changed since the view before. */
export interface ClusterView {
  readonly atMs: number;
  readonly nodes: readonly (readonly [index: number, changes: Partial<NodeView>])[];
  /** Messages sent on the bus: from, to, kind, count. */
  readonly messages: readonly (readonly [number, number, string, number])[];
}

/** Records a run for a player. */
export class RunRecorder {
  readonly #world: World;
  readonly #events: RunRecording['events'][number][] = [];
  readonly #views: ClusterView[] = [];
  /** How many messages of each kind have left since the last view, by sender, receiver and kind. */
  readonly #messages = new Map<string, number>();
  #nodes: readonly NodeView[] = [];
  #nextViewMs = 0;

  constructor(world: World) {
    this.#world = world;
  }

  observers(): readonly Observer[] {
    const log = logEvents(this.#world, ({ atMs, node, what, detail, isNews }) => {
      if (isNews) this.#events.push([atMs, node, what, detail()]);
    });
    return [log, this];
  }

  /** Timers fire often enough. A schedule of its own would change the run. */
  ticking(): void {
    if (this.#world.nowMs >= this.#nextViewMs) this.#takeView();
  }

  sending(...[node, link, { kind }]: Parameters<NonNullable<Observer['sending']>>): void {
    const to = node.peerOf(link);
    if (to !== undefined) countUp(this.#messages, `${node.index} ${to.index} ${kind}`);
  }

  #takeView(): void {
    const { nowMs } = this.#world;
    const nodes = viewNodes(this.#world);
    this.#views.push({
      atMs: nowMs,
      nodes: changesOf(this.#nodes, nodes),
      messages: [...this.#messages].map(([key, count]) => {
        const [from, to, kind] = key.split(' ');
        return [Number(from), Number(to), kind, count];
      }),
    });
    this.#nodes = nodes;
    this.#messages.clear();
    this.#nextViewMs = nowMs + VIEW_EVERY_MS;
  }

  /** The content of the file. `failure`: why the run failed; null if it did not. */
  encode(failure: string | null): Uint8Array {
    const { options, nowMs } = this.#world;
    this.#takeView();
    const recording: RunRecording = {
      format: 'slotmesh-run',
      version: 1,
      seed: options.seed,
      nodeTimeoutMs: options.cluster.nodeTimeoutMs,
      simulatedMs: nowMs,
      hash: this.#world.digest(),
      failure,
      events: this.#events,
      views: this.#views,
    };
    return encode(recording);
  }
}
