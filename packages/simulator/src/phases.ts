// The phases of a run before and after its faults. Each judge puts its audit together from them.

import { countUp } from './collections.ts';
import { formCluster, makeReplicas, meetAll } from './forming.ts';
import type { RecordedWorld } from './history/history.ts';
import { orphan, replicationGap } from './invariants/data.ts';
import { firstFault, InvariantError, type Monitor, type Verdict } from './invariants/invariant.ts';
import {
  convergenceBoundMs,
  formationBoundMs,
  longerRecoveryMs,
  migrationBoundMs,
  rediscoveryMs,
  replicationBoundMs,
  restMs,
  SAVE_RETRY_MS,
  slotMigrationBoundMs,
  slowest,
} from './liveness/bounds.ts';
import { definitionsAgree } from './liveness/definitions.ts';
import {
  edgeSlots,
  electionsMax,
  replacementBoundMs,
  unserved,
  victims,
  type Wait,
} from './liveness/drill.ts';
import { ordealOf } from './liveness/ordeals.ts';
import { pendingWork } from './liveness/pending-work.ts';
import { disagreement } from './liveness/quiescence.ts';
import { changed, hasNothing, hasOrphanedKeys, stateOf, unsavedTable } from './liveness/restart.ts';
import { meetCommand, order } from './operators/operator.ts';
import { adopt, bringForward, repair } from './operators/repair.ts';
import { closeSlots } from './operators/resharding.ts';
import type { Story } from './story.ts';
import { knows } from './tables.ts';
import { publishEverywhere } from './workloads.ts';
import { ClusterWorld } from './world/cluster-world.ts';
import { type End, NODES_FILE, type SimNode } from './world/contract.ts';
import type { SimulatedNode } from './world/simulated-node.ts';

/** Within this time, a node that could not save its table is started a second time. */
const REVIVAL_MS = 200;
/** How often a node may fail to start after the faults have ended. One more failure fails the run. */
const REVIVALS_MAX = 100;

/** The phase of a run. */
export type Phase =
  | 'forming'
  | 'faulty'
  | 'healing'
  | 'auditing'
  | 'resting'
  | 'drilling'
  | 'enduring'
  | 'restarting'
  | 'over';

export class Phases {
  readonly world: RecordedWorld;
  phase: Phase = 'forming';
  /** From the end of faults and bans until all nodes agreed, ms. */
  convergedMs: number | null = null;
  readonly #monitor: Monitor;

  constructor(world: RecordedWorld, monitor: Monitor) {
    this.world = world;
    this.#monitor = monitor;
    world.observe({ stopped: this.#revive });
  }

  enter(phase: Phase): void {
    this.phase = phase;
    this.world.note('phase', phase);
  }

  *form(): Story {
    formCluster(this.world);
    yield* this.#formed();
  }

  *#formed(): Story {
    const { world } = this;
    const { options } = world;
    yield this.agreement('L6', formationBoundMs(options));
    const ask = (): Verdict => (makeReplicas(world) ? null : 'replicas are not in step');
    yield { rule: 'L6', withinMs: replicationBoundMs(options), ask };
    yield this.agreement('L6', formationBoundMs(options));
  }

  heal(): void {
    const { world } = this;
    world.history.isHealed = true;
    world.network.heal();
    for (const node of world.nodes) {
      node.disk.heal();
      if (node.isShuttingDown) node.stop('killed', world.dice('healing'));
      if (!node.start()) this.#startAnew(node);
      node.resume();
    }
    // Of two processes with one id, started from copies of one file, an operator keeps the first.
    const ids = new Set<string>();
    for (const node of world.nodes) {
      if (ids.has(node.id)) {
        node.stop('killed', world.dice('doubles'));
        this.#startAnew(node);
      }
      ids.add(node.id);
    }
    // A copy replaces its original only after a restart.
    for (const node of world.nodes as readonly SimulatedNode[]) {
      if (!node.server.cluster?.duplicate?.isCopy) continue;
      node.stop('killed', world.dice('doubles'));
      node.start();
    }
  }

  /** An operator deletes the files of a node that cannot use them, and starts it as a new node. */
  #startAnew(node: SimNode): void {
    node.disk.files.put(NODES_FILE, null);
    node.loseDataFile();
    node.start();
  }

  readonly #revivals = new Map<SimNode, number>();

  /** Once all is healed, a process that could not save its table before is started again. */
  readonly #revive = (node: SimNode, end: End): void => {
    if (end !== 'diskFailed' || this.phase !== 'healing') return;
    countUp(this.#revivals, node);
    if ((this.#revivals.get(node) ?? 0) > REVIVALS_MAX) {
      throw new InvariantError('Q8', node.index, 'does not start on a sound disk');
    }
    this.world.after(0, () => node.start());
  };

  /** Waits until all tables are saved. `isPatient`: and until the last order of an operator has run out. */
  *settle(isPatient = true): Story {
    const { world } = this;
    yield Math.max(REVIVAL_MS, isPatient ? world.history.ordersEndMs - world.nowMs : 0);
    // A server whose disk was full tries to save its table again after a while. Until then it takes no commands of operators.
    const withinMs = slowest(world.options, SAVE_RETRY_MS);
    yield { rule: 'Q8', withinMs, ask: () => unsavedTable(world.nodes, 'cluster') };
  }

  /** Forged messages may damage the tables for ever. An operator deletes the data, resets all nodes, and creates the cluster again. */
  *rebuild(): Story {
    const { world } = this;
    yield* this.settle();
    yield convergenceBoundMs(world.options);
    this.#monitor.scanAll();
    for (const node of world.nodes) {
      node.stop('killed', world.dice('rebuild'));
      node.loseDataFile();
      if (!node.start()) throw new InvariantError('Q8', node.index, 'did not start again');
      world.note('repair', order(node, { kind: 'reset', hard: true }));
    }
    meetAll(world, world.nodes);
    yield* this.#formed();
  }

  /** Ends the exemptions `beyond-*`. Messages and leases from the time of the faults have to run out first. */
  *resumeChecks(): Story {
    const { world } = this;
    const { beyond } = world.options;
    if (beyond.length === 0) return;
    yield restMs(world.options);
    if (beyond.some((assumption) => assumption !== 'tcp')) world.history.writes.forgetLosses();
    this.#monitor.resume();
  }

  /** The audit of the judge `nodes`. */
  *all(): Story {
    const { converge, rest, drill, endure, account, restart } = this;
    for (const phase of [converge, rest, drill, endure, account, restart]) yield* phase.call(this);
  }

  /** W1, in a cluster that has healed. A replica may still have to save what it gives up. */
  *account(): Story {
    const { world } = this;
    if (!(world instanceof ClusterWorld)) return;
    const withinMs = replicationBoundMs(world.options);
    yield { rule: 'W1', withinMs, ask: () => world.custody.verdict() };
  }

  *converge(): Story {
    const { world } = this;
    yield* this.settle();
    const boundMs = convergenceBoundMs(world.options);
    const isRewound = world.history.rewound.size > 0;
    repair(world);
    if (isRewound) {
      // The nodes have to discover each other first.
      yield boundMs;
      bringForward(world);
    }
    yield* this.migrations();
    const healedMs = world.nowMs;
    yield this.agreement('L1', boundMs + rediscoveryMs(world) + longerRecoveryMs(world));
    this.convergedMs = world.nowMs - healedMs;
    yield* this.#replicas();
    yield* definitionsAgree(world);
    yield* this.resumeChecks();
  }

  /** L7: every migration of slots ends. Returns whether one was under way. */
  *migrations(): Story<boolean> {
    const { world } = this;
    const moving = (): Verdict => {
      const node = world.nodes.find(({ movingSlots }) => movingSlots.count > 0);
      return node ? `node ${node.index} is still moving slots ${node.movingSlots}` : null;
    };
    if (moving() === null) return false;
    yield { rule: 'L7', withinMs: slotMigrationBoundMs(world.options), ask: moving };
    return true;
  }

  /** Waits until no election, load or move is pending. Returns whether one was. */
  *beforeDrill(rule = 'L1'): Story<boolean> {
    const { nodes, options } = this.world;
    const hasMoved = yield* this.migrations();
    const ask = (): Verdict => firstFault(nodes, pendingWork);
    if (ask() === null) return hasMoved;
    yield { rule, withinMs: convergenceBoundMs(options) + replicationBoundMs(options), ask };
    return true;
  }

  /** Q5 and Q6: the replicas have found their primaries, and have their data. */
  *#replicas(): Story {
    const { world } = this;
    const withinMs = replicationBoundMs(world.options);
    const gap: Wait = { rule: 'Q5', withinMs, ask: () => replicationGap(world) };
    yield gap;
    yield { rule: 'A14', withinMs, ask: () => unsavedSlots(world) };
    yield { rule: 'Q6', withinMs: migrationBoundMs(world), ask: () => orphan(world) };
    yield this.agreement('L1', convergenceBoundMs(world.options));
    yield gap;
  }

  *rest(): Story {
    const { world } = this;
    const lateMs =
      Math.max(...world.nodes.map(({ clock }) => clock.lateUntilMs ?? 0)) - world.nowMs;
    if (lateMs > 0) yield lateMs;
    this.enter('resting');
    this.#monitor.atRest();
    world.after(restMs(world.options) / 2, () => publishEverywhere(world));
    yield restMs(world.options);
    const verdict = disagreement(world);
    if (verdict !== null) throw new InvariantError('L1', -1, `did not stay at rest: ${verdict}`);
    this.#monitor.atRest();
  }

  /** L2 to L4: in half of the runs with replicas, some primaries are killed together. */
  *drill(): Story {
    const { world } = this;
    const { options } = world;
    yield* this.beforeDrill();
    const dice = world.dice('drill');
    const isServed = world.nodes[0].topology.clusterState === 'ok';
    const killed = isServed && dice.chance(0.5) ? victims(world, dice) : [];
    if (killed.length === 0) return;
    this.enter('drilling');
    const slots = killed.flatMap(edgeSlots);
    const replicas = killed.map(({ topology }) => topology.replicasOf(topology.self).length);
    for (const node of killed) node.stop('killed', dice);
    world.note('drill', killed.map(({ index }) => index).join(' '));
    const before = world.history.electionCount;
    yield {
      rule: killed.length === 1 ? 'L2' : 'L3',
      withinMs: replacementBoundMs(options, killed.length, Math.max(...replicas)),
      ask: () => unserved(world, slots),
    };
    const count = world.history.electionCount - before;
    if (count > electionsMax(replicas)) {
      throw new InvariantError('L4', -1, `${count} elections for ${killed.length} primaries`);
    }
    for (const node of killed) node.start();
    yield this.agreement('L1', convergenceBoundMs(options));
    yield* this.#replicas();
    // Saves may still be in progress.
    yield restMs(options);
    // The replicas had all data, and no client writes now, so nothing may be lost.
    this.#monitor.atRest();
  }

  /** L8: an ordeal, in half of the runs with replicas. */
  *endure(): Story {
    const { world } = this;
    yield* this.beforeDrill();
    const dice = world.dice('ordeal');
    const ordeal = ordealOf(world, dice);
    if (ordeal === null) return;
    this.enter('enduring');
    world.note('ordeal', ordeal.name);
    yield* ordeal.run(world, dice);
    for (const node of world.nodes) node.start();
    // A node that all others have forgotten on an operator's order needs a MEET.
    for (const node of ordeal.name === 'forgotten' ? world.nodes : []) {
      const others = world.nodes.filter((other) => other !== node);
      if (!others.some((other) => knows(other, node))) others[0].execute(meetCommand(node));
    }
    yield this.agreement('L8', convergenceBoundMs(world.options));
    yield* this.#replicas();
  }

  /** Q8: all processes end at once, and come back with the same state. */
  *restart(): Story {
    const { world } = this;
    const { nodes } = world;
    if (nodes.some((node) => hasNothing(node) || hasOrphanedKeys(node))) return;
    this.enter('restarting');
    let unsavedData = nodes.length;
    for (const node of nodes) {
      node.execute({ kind: 'saveConfig' });
      // A primary that restarts without data would step down.
      node.saveData(() => unsavedData--);
    }
    const withinMs = convergenceBoundMs(world.options);
    const ask = (): Verdict =>
      unsavedTable(nodes, 'all') ?? (unsavedData > 0 ? 'data are not saved' : null);
    yield { rule: 'Q8', withinMs, ask };
    const states = nodes.map(({ topology }) => stateOf(topology));
    const agreed = nodes.map(({ topology }) => stateOf(topology, 'agreed'));
    const verify = (before: readonly string[], scope?: 'agreed'): void => {
      for (const [i, { index, topology }] of nodes.entries()) {
        const fault = changed(before[i], stateOf(topology, scope));
        if (fault !== null) throw new InvariantError('Q8', index, `was restarted, and ${fault}`);
      }
    };
    for (const { index, data } of nodes) {
      const bytes = data.drain();
      if (bytes !== 0) throw new InvariantError('D9', index, `keeps ${bytes} bytes without a key`);
    }
    const dice = world.dice('restart');
    const end = dice.chance(0.5) ? 'killed' : 'powerLost';
    for (const node of nodes) node.stop(end, dice);
    for (const node of nodes) {
      if (!node.start()) throw new InvariantError('Q8', node.index, 'did not start again');
    }
    verify(states);
    yield this.agreement('Q8', withinMs);
    verify(agreed, 'agreed');
    yield* definitionsAgree(world);
  }

  /** Waits until all nodes agree. */
  agreement(rule: string, withinMs: number): Wait {
    const { world } = this;
    const startMs = world.nowMs;
    const ask = (): Verdict => {
      const isFormed = world.upNodes().length === world.options.nodes || this.phase !== 'forming';
      if (this.phase === 'healing') adopt(world, startMs);
      const verdict = isFormed ? disagreement(world) : 'not all nodes have started';
      closeSlots(world, verdict);
      return verdict;
    };
    return { rule, withinMs, ask };
  }
}

/** A14 skips a node while it saves the keys of lost slots. On a sound disk that has to end. */
function unsavedSlots({ nodes }: RecordedWorld): string | null {
  const node = nodes.find((one) => one.isUp && one.isSavingSlots);
  return node === undefined ? null : `node ${node.index} still hides the keys of a lost slot`;
}
