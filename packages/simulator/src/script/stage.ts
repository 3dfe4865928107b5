// The world of a script, with nothing random in it: messages take a millisecond, clocks run equally, nothing fails by itself.
// All invariants are checked.

import type { ClusterOptions } from '@slotmesh/cluster-core';
import type { LineValues, Roles } from '@slotmesh/memory-host';
import { formatNodesConf, fromTopology } from '@slotmesh/nodes-conf';
import { Topology } from '@slotmesh/topology';
import type { DiskOperation, DiskOutcome } from '../disk/virtual-disk.ts';
import { type Route, routesOf } from '../faults/cuts.ts';
import { rowOf, startFromFile, startFromRows } from '../forming.ts';
import type { RecordedWorld } from '../history/history.ts';
import { InvariantError, Monitor } from '../invariants/invariant.ts';
import { convergenceBoundMs, longerRecoveryMs } from '../liveness/bounds.ts';
import { disagreement } from '../liveness/quiescence.ts';
import { isLive } from '../operators/operator.ts';
import type { SimulationOptions } from '../options.ts';
import type { Dice } from '../random.ts';
import type { Registry } from '../registry.ts';
import { optionsOf } from '../settings.ts';
import type { Observer, SimNode } from '../world/contract.ts';
import { type Kind, phrase, ScriptError } from './grammar.ts';
import type { Duration, Link, NodeSet } from './kinds.ts';
import { Ids, idOf, nameOf } from './names.ts';
import { Traffic } from './traffic.ts';
import { Transcript } from './transcript.ts';

const DEFAULTS: Partial<SimulationOptions> = {
  nodes: 0,
  voters: 0,
  start: 'files',
  faultyMs: 0,
  codec: true,
  cluster: { nodeTimeoutMs: 2000, lease: true, requireFullCoverage: true, blacklistTtlS: 60 },
  replication: {
    ...{ replicas: 0, saveEveryMs: 0, shutdownTimeoutMs: 10_000 },
    machine: { disklessSyncDelayMs: 0, pingPeriodMs: 1000, timeoutMs: 60_000 },
  },
  delay: { minMs: 1, meanMs: 0 },
  clockRate: { min: 1, max: 1 },
  disk: { minMs: 2, meanMs: 0 },
  beyond: [],
  // Invariants that hold only without faults must not be checked.
  faults: [{ name: 'script', everyMs: 0, options: {} }],
  operators: { actions: [], everyMs: 1000, stepMs: 1, interruption: 0 },
  workloads: [],
  masked: [],
};

/** Between the starts of single nodes, so that their timers fire at different times. */
const START_PAUSE_MS = 7;

/** Events that only the log of a world has, and their names in transcripts. */
const NOTED: Readonly<Record<string, string>> = {
  ...{ saveFailed: 'unsaved', firstSaveFailed: 'ended', startRefused: 'refused' },
};

/** Changes to the options of a world. */
export interface WorldChange extends Partial<SimulationOptions> {
  readonly rules?: Partial<ClusterOptions>;
}

export class Stage {
  readonly world: RecordedWorld;
  readonly ids: Ids = new Ids();
  readonly transcript: Transcript = new Transcript(this.ids);
  readonly traffic: Traffic;
  /** Decides what remains of unsynced writes. */
  readonly dice: Dice;
  readonly registry: Registry;
  readonly monitor: Monitor;
  /** Operations of disks that a script waits for. */
  readonly #awaited = new Set<string>();

  constructor(registry: Registry, changes: readonly WorldChange[] = []) {
    this.registry = registry;
    let options = optionsOf(1, DEFAULTS, registry);
    for (const { rules, ...change } of changes) {
      options = { ...options, ...change, cluster: { ...options.cluster, ...rules } };
    }
    this.world = registry.createWorld({ options });
    this.monitor = new Monitor(this.world, registry.invariants);
    this.world.observe(this.monitor.observer, this.#observer());
    this.dice = this.world.dice('script');
    this.traffic = new Traffic(this.world.network, ({ action, from, to }, kind) => {
      this.transcript.add(action === 'drop' ? 'lost' : 'held', from, `${kind} to ${nameOf(to)}`);
    });
  }

  #observer(): Observer {
    const { transcript, ids } = this;
    const learn = ({ index, id }: SimNode): void => ids.learn(index, id);
    return {
      started: learn,
      executed: learn,
      noticed: ({ index }, notice) => transcript.notice(index, notice),
      noted: (what, detail, node) => {
        const kind = NOTED[what];
        if (kind !== undefined && node !== null) transcript.add(kind, node.index, detail);
      },
      sending: (node, link, message) => {
        const receiver = node.peerOf(link);
        if (receiver) transcript.sent(node.index, message, nameOf(receiver.index));
      },
    };
  }

  // ---- nodes

  /** All nodes by their names, also those of other clusters. */
  get all(): readonly SimNode[] {
    const { nodes, strangers } = this.world;
    return [...nodes, ...strangers].sort((a, b) => a.index - b.index);
  }

  node(index: number): SimNode {
    const node = this.all[index];
    if (node !== undefined) return node;
    throw new ScriptError('NO_SUCH_NODE', `there is no node ${nameOf(index)}`);
  }

  live(index: number): SimNode {
    const node = this.node(index);
    if (isLive(node)) return node;
    throw new ScriptError('NOT_POSSIBLE', `${nameOf(index)} is ${node.isUp ? 'paused' : 'down'}`);
  }

  nodes(set: NodeSet): readonly SimNode[] {
    return set === 'all' ? this.all : set.map((index) => this.node(index));
  }

  up(set: NodeSet): readonly SimNode[] {
    return this.nodes(set).filter((node) => node.isUp);
  }

  /** The directions of links, each as its sender and its receiver. */
  directions(links: readonly Link[]): Route[] {
    return links.flatMap(({ from, to, bothWays }) => {
      const senders = this.nodes(from);
      const receivers =
        to === 'others' ? this.all.filter((one) => !senders.includes(one)) : this.nodes(to);
      const pairs = senders.flatMap((sender) => receivers.map((one): Route => [sender, one]));
      const routes = pairs.filter(([sender, receiver]) => sender !== receiver);
      return bothWays ? routes.flatMap(routesOf) : routes;
    });
  }

  /** Starts nodes that are a cluster already. The first cluster of a world is the one that invariants look at. */
  startCluster(size: number, roles: Roles): readonly SimNode[] {
    const areStrangers = this.all.length > 0;
    const nodes = Array.from({ length: size }, () => {
      return areStrangers ? this.world.createStranger() : this.world.createNode();
    });
    startFromRows(nodes, nodes.map(rowWithName), roles);
    return nodes;
  }

  /** Starts a node that knows no other, and not even its own address. */
  startAlone(): SimNode {
    const node = this.world.createNode();
    const { index } = node;
    const table = new Topology(rowWithName({ index, place: { ...node.place, host: '' } }));
    startFromFile(node, new TextEncoder().encode(formatNodesConf(fromTopology(table))));
    this.world.run(START_PAUSE_MS);
    return node;
  }

  /** Why nodes do not agree. Nodes that are down are not asked. */
  disagreement(set: NodeSet): string | null {
    return disagreement({ nodes: this.up(set), network: this.world.network });
  }

  // ---- time

  ms({ amount, unit }: Duration): number {
    const { nodeTimeoutMs } = this.world.options.cluster;
    return Math.round(unit === 'ms' ? amount : amount * nodeTimeoutMs);
  }

  /** The time in which a cluster must heal by itself (L1). */
  get patienceMs(): number {
    return convergenceBoundMs(this.world.options) + longerRecoveryMs(this.world);
  }

  // ---- disks

  /** Calls `strike` at the `count`-th operation of that kind from now. It may return another outcome. */
  atOperation(
    { disk }: SimNode,
    operation: DiskOperation,
    count: number,
    strike: () => DiskOutcome | undefined,
  ): void {
    const former = disk.files.faults;
    const what = `${operation} number ${count} of a disk`;
    this.#awaited.add(what);
    let left = count;
    disk.files.faults = {
      outcome: (one) => {
        if (one !== operation || --left > 0) return former.outcome(one);
        disk.files.faults = former;
        this.#awaited.delete(what);
        return strike() ?? former.outcome(one);
      },
      delayMs: (one) => former.delayMs(one),
    };
  }

  // ---- the end

  /** The transcript since the last call. */
  takeTranscript(): string[] {
    for (const node of this.all) if (node.life > 0) this.ids.learn(node.index, node.id);
    return this.transcript.take();
  }

  /** Checks all invariants again, and that everything that the script ordered has happened. */
  end(): void {
    this.monitor.scanAll();
    const messages = this.traffic.orders.map(({ kind, from, to }) => {
      return `${kind} from ${nameOf(from)} to ${nameOf(to)}`;
    });
    const [first] = [...messages, ...this.#awaited];
    if (first !== undefined) throw new ScriptError('NOT_SO', `this never happened: ${first}`);
  }
}

function rowWithName({ index, place }: Pick<SimNode, 'index' | 'place'>) {
  const id = idOf(index);
  return rowOf(place, id, id.replace(/0$/, '5'));
}

/** The error of a line. Errors of packages and invariants are wrapped. */
export function asScriptError(error: unknown, line: number): ScriptError {
  if (error instanceof ScriptError && error.line !== 0) return error;
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof ScriptError) return new ScriptError(error.code, message, line, error);
  const rule = error instanceof InvariantError ? `${error.invariant}: ` : '';
  return new ScriptError('INVARIANT', `${rule}${message}`, line, error);
}

// ---- how a command is declared

/** Lines for the transcript, or the stage on which the script goes on. */
type Outcome = readonly string[] | Stage | undefined;

export type Action = (stage: Stage) => Outcome;

export type Commands = Readonly<Record<string, Kind<Action>>>;

export function command<const P extends readonly (string | Kind<unknown>)[]>(
  parts: P,
  run: (stage: Stage, ...values: LineValues<P>) => Outcome,
): Kind<Action> {
  return phrase(
    parts,
    (...values): Action =>
      (stage) =>
        run(stage, ...values),
  );
}
