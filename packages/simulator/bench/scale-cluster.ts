// The life of one cluster of a given size, for the bench of growth: one node meets all others, gossip
// does the rest; a slot moves, and a node joins; a third of the primaries loses its power, and is replaced; it returns, and the cluster
// comes to rest. What each of these phases takes, in virtual time and in real cost.

import assert from 'node:assert/strict';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { NO_NODE } from '@slotmesh/topology';
import { makeReplicas } from '../src/forming.ts';
import { RunHash } from '../src/hash.ts';
import {
  ClusterWorld,
  disagreement,
  type Observer,
  optionsOf,
  REGISTRY,
  type SimNode,
  type SimulationOptions,
} from '../src/index.ts';
import { Monitor } from '../src/invariants/invariant.ts';
import type { Dice } from '../src/random.ts';
import type { SimulatedNode } from '../src/world/simulated-node.ts';
import type { Phase, PhaseFigures, RunFigures, ScaleCase, ScaleFigures } from './scale-figures.ts';

const NODE_TIMEOUT_MS = 15_000;
/** Up to so many nodes every step is checked; the checks of a larger cluster would outweigh it. */
const CHECKED_NODES_MAX = 30;
/** Tables that are checked at the end of each phase in a cluster whose steps are not. */
const TABLES_CHECKED = 30;
/** Before a phase the cluster is left alone for this long, and for up to half as long again. So a phase meets no news of the last one, and any moment between two PINGs. */
const PAUSE_MS = NODE_TIMEOUT_MS / 2;
/** In a cluster above this size a virtual second takes many real ones. Its rest is shorter, only that has a pause before it, and the lost nodes do not return. */
const LARGE_NODES_MAX = 300;
/** All nodes start within this time: the interval between two ticks of the cluster's rules. */
const START_WITHIN_MS = 100;
/** Nodes are left alone for so long before they meet: epochs are set, and saved. */
const BEFORE_MEETING_MS = 1000;
/** How often the cluster is looked at: whether a large one agrees takes long to say. */
const LOOK_EVERY_MS = { small: 50, large: 100 };
/** A comparison of all tables and links takes square time, so the pause after a failed one grows with the cluster. */
const COMPARISON_PAUSE_MS_PER_NODE = 1;
/** No phase may take longer. */
const PHASE_MS_MAX = 10 * NODE_TIMEOUT_MS;

/** Is told of each phase when it is over. */
export type TellPhase = (figures: PhaseFigures) => void;

/** Runs a cluster through all phases. Throws an AssertionError if one of them does not come to its end. */
export function runScale(
  scaleCase: ScaleCase,
  seed: number,
  tell: TellPhase = () => {},
): ScaleFigures {
  const startCpu = process.cpuUsage();
  const cluster = new ScaleCluster(scaleCase, seed, tell);
  const phases = cluster.live();
  const { user, system } = process.cpuUsage(startCpu);
  const { world, traffic, isChecked } = cluster;
  const run: RunFigures = {
    ...scaleCase,
    checked: isChecked ? 'every step' : 'every phase',
    simulatedS: round(world.nowMs / 1000),
    messages: traffic.messages,
    cpuS: round((user + system) / 1e6),
    peakMib: Math.round(process.resourceUsage().maxRSS / 1024),
  };
  return { phases, runs: [run] };
}

/** A local network, ordinary disks, and nothing that goes wrong beside what the bench does. */
function calmOptions({ nodes, setup }: ScaleCase, seed: number): SimulationOptions {
  const voters = setup === 'primaries' ? nodes : nodes / 2;
  const options = optionsOf(seed, {
    nodes,
    voters,
    codec: false,
    cluster: {
      nodeTimeoutMs: NODE_TIMEOUT_MS,
      lease: true,
      shortMessages: setup !== 'full',
      requireFullCoverage: true,
      blacklistTtlS: 60,
    },
    delay: { minMs: 1, meanMs: 2 },
    clockRate: { min: 0.999, max: 1.001 },
    disk: { minMs: 5, meanMs: 20 },
    beyond: [],
    faults: [],
    workloads: [],
  });
  const replication = {
    ...options.replication,
    replicas: nodes - voters,
    saveEveryMs: 0,
    machine: {},
  };
  return { ...options, replication, operators: { ...options.operators, actions: [] } };
}

/** For a world whose hash is not needed: hashing is a considerable part of the cost of a message. */
class NoRunHash extends RunHash {
  override event(): void {}

  override input(): void {}

  override message(): void {}

  override value(): void {}

  override text(): void {}

  override digest(): string {
    return '';
  }
}

/** Counts what is handed to the network. */
class Traffic implements Observer {
  messages = 0;
  /** By the bus of each process that has run. */
  readonly #counts = new Set<{ readonly sent: number }>();

  get bytes(): number {
    return [...this.#counts].reduce((sum, { sent }) => sum + sent, 0);
  }

  started(node: SimNode): void {
    const counts = (node as SimulatedNode).server.cluster?.bus.byteCounts.all;
    if (counts !== undefined) this.#counts.add(counts);
  }

  sending(): void {
    this.messages++;
  }
}

class ScaleCluster {
  readonly world: ClusterWorld;
  readonly traffic: Traffic = new Traffic();
  readonly isChecked: boolean;
  readonly #case: ScaleCase;
  readonly #tell: TellPhase;
  readonly #dice: Dice;
  #monitor: Monitor | null = null;

  constructor(scaleCase: ScaleCase, seed: number, tell: TellPhase) {
    this.#case = scaleCase;
    this.#tell = tell;
    this.isChecked = scaleCase.nodes <= CHECKED_NODES_MAX && scaleCase.setup !== 'durable';
    this.world = new ClusterWorld({
      options: calmOptions(scaleCase, seed),
      hash: new NoRunHash(),
      keepsLeases: this.isChecked,
    });
    this.#dice = this.world.dice('scale');
    this.world.observe(this.traffic);
    if (!this.isChecked) return;
    this.#monitor = new Monitor(this.world, REGISTRY.invariants);
    this.world.observe(this.#monitor.observer);
  }

  live(): PhaseFigures[] {
    const { world } = this;
    const nodes = this.#deal();
    const primaries = nodes.slice(0, world.options.voters);
    const lost = primaries.filter((_, i) => i % 3 === 2);
    const left = nodes.filter((node) => !lost.includes(node));
    const isAgreed = agreement(world);
    const knowsAll = ({ topology }: SimNode): boolean => topology.size === world.nodes.length;
    const isFormed = (): boolean => nodes.every(knowsAll) && makeReplicas(world) && isAgreed();
    const phases = [this.#phase('forming', isFormed, () => meetAll(nodes))];
    if (this.#case.setup === 'durable') {
      for (const node of primaries) order(node, 'DURABLE', 'ON');
      world.run(NODE_TIMEOUT_MS);
    }
    const [slot] = primaries[0].topology.slotsOf(primaries[0].topology.self);
    const { id } = primaries[1];
    const hasMoved = (): boolean =>
      nodes.every(({ topology }) => topology.idOf(topology.ownerOf(slot)) === id);
    phases.push(
      this.#phase(
        'resting',
        () => true,
        () => world.run(restingMs(nodes.length)),
      ),
      this.#phase('moving', hasMoved, () => this.#moveSlot(slot, primaries[0], primaries[1])),
      this.#phase(
        'joining',
        () => world.nodes.every(knowsAll),
        () => this.#join(nodes[1]),
      ),
      this.#phase('losing', isRecovered(left, lost, nodes.length > primaries.length), () => {
        for (const node of lost) node.stop('powerLost', world.dice(`losing/${node.index}`));
      }),
    );
    if (nodes.length > LARGE_NODES_MAX) return phases;
    phases.push(
      this.#phase('returning', isAgreed, () => {
        for (const node of lost) assert.ok(node.start());
      }),
    );
    // The nodes that have returned are still synchronizing.
    if (this.isChecked) world.run(NODE_TIMEOUT_MS);
    this.#monitor?.atRest();
    return phases;
  }

  /** As redis-cli moves an empty slot. Durable writes allow only the atomic migration. */
  #moveSlot(slot: number, source: SimNode, target: SimNode): void {
    if (this.#case.setup === 'durable') {
      order(source, 'MIGRATESLOTS', 'SLOTSRANGE', `${slot}`, `${slot}`, 'NODE', target.id);
      return;
    }
    const steps = [
      [target, 'IMPORTING', source.id],
      [source, 'MIGRATING', target.id],
      [target, 'NODE', target.id],
      [source, 'NODE', target.id],
    ] as const;
    for (const [node, ...words] of steps) {
      const isDone = order(node, 'SETSLOT', `${slot}`, ...words);
      while (!isDone()) this.world.run(1);
    }
  }

  #join(member: SimNode): void {
    const node = this.world.createNode();
    assert.ok(node.start());
    meetAll([node, member]);
  }

  /**
   * Nodes that know nobody, each with an epoch of its own, and the primaries with their slots. They start within
   * a tick, evenly: nodes whose ticks all come in the same millisecond, as those of no real cluster do,
   * have a hundred thousand first messages under way at once, with ten million gossip entries.
   */
  #deal(): SimNode[] {
    const { world } = this;
    const { nodes: size } = this.#case;
    const nodes: SimNode[] = [];
    while (nodes.length < size) {
      const node = world.createNode();
      node.start();
      nodes.push(node);
      const dueMs = Math.floor((nodes.length * START_WITHIN_MS) / size);
      if (dueMs > world.nowMs) world.run(dueMs - world.nowMs);
    }
    const { voters } = world.options;
    const edge = (i: number): number => Math.floor((i * SLOT_COUNT) / voters);
    nodes.forEach((node, i) => {
      const length = edge(i + 1) - edge(i);
      const slots = Array.from({ length }, (_, k) => edge(i) + k);
      if (i < voters) assert.ok(node.execute({ kind: 'addSlots', slots }).ok);
      assert.ok(node.execute({ kind: 'setConfigEpoch', epoch: i + 1 }).ok);
    });
    world.run(BEFORE_MEETING_MS);
    return nodes;
  }

  /** Lets something happen, and waits for what comes of it. */
  #phase(phase: Phase, isOver: () => boolean, act: () => void): PhaseFigures {
    const { world, traffic } = this;
    const follows = phase === 'resting' || phase === 'joining' || phase === 'losing';
    const isHuge = this.#case.nodes > LARGE_NODES_MAX;
    if (follows && (phase === 'resting' || !isHuge))
      world.run(Math.round(PAUSE_MS * (1 + this.#dice.fraction() / 2)));
    const { nowMs } = world;
    const { messages, bytes } = traffic;
    act();
    while (!isOver()) {
      assert.ok(world.nowMs - nowMs < PHASE_MS_MAX, `${phase}: ${disagreement(world)}`);
      world.run(this.isChecked ? LOOK_EVERY_MS.small : LOOK_EVERY_MS.large);
    }
    const up = world.upNodes();
    for (const node of up.slice(0, TABLES_CHECKED)) node.core.invariants();
    const figures: PhaseFigures = {
      ...this.#case,
      phase,
      seconds: round((world.nowMs - nowMs) / 1000),
      messagesPerNode: round((traffic.messages - messages) / this.#case.nodes),
      kibPerNode: round((traffic.bytes - bytes) / this.#case.nodes / 1024),
    };
    this.#tell(figures);
    return figures;
  }
}

/** At least one round of PINGs. */
function restingMs(nodes: number): number {
  return nodes > LARGE_NODES_MAX ? NODE_TIMEOUT_MS / 2 : NODE_TIMEOUT_MS;
}

/** The first node meets all others; who they are they learn from it, and from each other. */
function meetAll([first, ...others]: readonly SimNode[]): void {
  for (const { place } of others) {
    const { host, port } = place;
    assert.ok(first.execute({ kind: 'meet', host, port, busPort: port + 10_000 }).ok);
  }
}

/** Sends a subcommand of CLUSTER, which has to succeed. Returns whether the reply has come. */
function order(node: SimNode, ...words: string[]): () => boolean {
  let isDone = false;
  node.send([['CLUSTER', ...words]], (reply) => {
    assert.equal(reply, 'OK');
    isDone = true;
  });
  return () => isDone;
}

/** Whether all tables say the same, that the cluster is served among it. */
function agreement(world: ClusterWorld): () => boolean {
  const { nodes } = world;
  const isReady = ({ topology }: SimNode): boolean =>
    topology.clusterState === 'ok' &&
    topology.size === nodes.length &&
    topology.linkedCount === nodes.length - 1 &&
    topology.currentEpoch === nodes[0].topology.currentEpoch &&
    ![...topology.nodes()].some((node) => topology.isFail(node) || topology.isPfail(node));
  // Most looks find somebody who is not there yet: whoever it was last is asked first.
  let suspect = 0;
  let nextComparisonMs = 0;
  return () => {
    if (world.nowMs < nextComparisonMs || !isReady(nodes[suspect])) return false;
    const other = nodes.findIndex((node) => !isReady(node));
    suspect = Math.max(0, other);
    if (other !== -1) return false;
    nextComparisonMs = world.nowMs + nodes.length * COMPARISON_PAUSE_MS_PER_NODE;
    return disagreement(world) === null;
  };
}

/** Whether all nodes that are left know of all failures, and of a successor for each if there are replicas. */
function isRecovered(
  left: readonly SimNode[],
  lost: readonly SimNode[],
  hasReplicas: boolean,
): () => boolean {
  const ids = lost.map(({ id }) => id);
  return () =>
    left.every(({ topology }) =>
      ids.every((id) => {
        const node = topology.find(id);
        return (
          node !== NO_NODE && topology.isFail(node) && !(hasReplicas && topology.isVoter(node))
        );
      }),
    );
}

/** Tenths are as much as a figure of one run says. */
function round(value: number): number {
  return Number(value.toFixed(1));
}
