// The clients and the last phases of a run with durable writes: docs/durable.md.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { keepAlive, PROXY, startProxy } from '../applications/proxy.ts';
import { countUp } from '../collections.ts';
import { startClones } from '../faults/clones.ts';
import { damageVolume } from '../faults/volumes.ts';
import { InvariantError, type Verdict } from '../invariants/invariant.ts';
import { stateOf } from '../judge/key-state.ts';
import { wordsOf } from '../judge/node-calls.ts';
import { hasLastingFaults } from '../lasting/faults.ts';
import { endureLastingFaults } from '../lasting/stage.ts';
import { convergenceBoundMs, replicationBoundMs, slowest } from '../liveness/bounds.ts';
import type { Wait } from '../liveness/drill.ts';
import { disagreement } from '../liveness/quiescence.ts';
import { isLive } from '../operators/operator.ts';
import { adopt, joinGroups, repair } from '../operators/repair.ts';
import { closeSlots } from '../operators/resharding.ts';
import type { Phases } from '../phases.ts';
import type { Dice } from '../random.ts';
import { type Story, Timers } from '../story.ts';
import { isPrimary, ownSlots } from '../tables.ts';
import { workMsOf } from '../workload/scripts.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place, SimNode } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { Operation } from './data-types.ts';
import { startDrill } from './drills.ts';
import { HttpTraffic } from './http-traffic.ts';
import type { DurableRule } from './invariants.ts';
import { describe, type KeyHistory } from './key-history.ts';
import { acceptLoss, coverSlots, fixDroppedSlots, takeOverAfterLoss, turnOn } from './operators.ts';
import { RecordWatch } from './record-watch.ts';
import {
  clientsRecord,
  currentRecords,
  holderOf,
  lacksKeepers,
  lossOf,
  lostKeeper,
  machineOf,
  nodesWithIds,
  primaryOf,
  replicasOf,
  shardWithoutLeader,
} from './shards.ts';
import { Traffic } from './traffic.ts';

const PROXY_CHANCE = 0.4;
const DRILL_CHANCE = 0.4;
/** The first shard has this many times the traffic and the faults of each other one. */
const FOCUS = 6;
const OPERATOR_EVERY_MS = 1000;
const HTTP_EVERY_MS = 30;
/** Clients are busiest right after a record has changed. */
const BURST = 3;
const BURST_MS = 30;
/** After this time an operator tries other remedies. */
const PATIENCE_MS = 20_000;
/** More than the time between two scripts that were queued. */
const SCRIPT_GAP_MS = 200;
/** A leader spreads its keepers at its next beat after a machine has returned. */
const SPREAD_MS = 500;
/** A write is tried this long before its limit. The regular attempts are too far apart for a short limit. */
const LAST_ATTEMPT_MS = 50;

export class DurableRun {
  readonly #world: ClusterWorld;
  readonly #dice: Dice;
  readonly #proxy: Place | null;
  readonly #traffic: Traffic;
  readonly #http: HttpTraffic | null;
  readonly #watch: RecordWatch;
  readonly #slots: readonly number[];
  /** By slot: the last acknowledged write to a log. */
  readonly #witnesses = new Map<number, readonly [KeyHistory, string]>();
  /** Null before and after the faults. */
  #timers: Timers | null = null;
  #hasAcceptedLoss = false;

  /** To be called before the first event of the world. */
  constructor(world: ClusterWorld) {
    const { voters, replication } = world.options;
    const shards = Math.min(voters, Math.max(1, replication.replicas));
    this.#world = world;
    this.#dice = world.dice('durable');
    this.#http = world.options.http ? new HttpTraffic(world) : null;
    this.#proxy =
      this.#dice.chance(PROXY_CHANCE) || hasLastingFaults(world) || this.#http ? PROXY : null;
    this.#slots = Array.from({ length: shards }, (_, i) =>
      Math.floor(((i + 0.5) * SLOT_COUNT) / voters),
    );
    world.history.busySlots.push(...Array(FOCUS - 1).fill(this.#slots[0]), ...this.#slots);
    this.#traffic = new Traffic({
      world,
      proxy: this.#proxy,
      acknowledged: (history, operation) => this.#acknowledged(history, operation),
    });
    this.#watch = new RecordWatch(world);
    world.observe(this.#watch, {
      noted: (what, _detail, node) => {
        if (what === 'chosen' && node !== null) this.#recordChanged(node);
      },
      stopped: (node) => {
        const { evictedCount } = (node as SimulatedNode).server.keyspace;
        if (evictedCount > 0) countUp(this.#traffic.outcomes, 'evictions', evictedCount);
      },
      dataReplaced: (node, position) => {
        if (position === null) for (const slot of this.#slots) this.#checkMembers(slot, node);
      },
      commandBeginning(node, { command }, args) {
        if (command.fullName === 'echo') (node as SimulatedNode).work(workMsOf(wordsOf(args)));
      },
    });
  }

  get outcomes(): Map<string, number> {
    const { terms, records, moves, emptyStarts } = this.#watch;
    const starts = emptyStarts > 0 ? [['empty starts', emptyStarts] as const] : [];
    return new Map([
      ...this.#traffic.outcomes,
      ...(this.#http?.outcomes ?? []),
      ['terms', terms],
      ['records', records],
      ...moves,
      ...starts,
    ]);
  }

  /** Turns the mode on. Without it the run claims the same promise, and shows that the checks notice the difference. */
  *prepare(): Story {
    const world = this.#world;
    const [first] = world.nodes;
    const spare = world.nodes.filter((node) => isPrimary(node) && ownSlots(node).count === 0);
    for (const node of spare) node.execute({ kind: 'replicate', id: first.id });
    const isKnown = (): boolean =>
      first.topology.replicasOf(first.topology.self).length > spare.length;
    yield this.#eventually('N4', () =>
      spare.length === 0 || isKnown() ? null : 'a replica is missing',
    );
    if (world.options.singleShard) {
      const isOn = ({ server }: SimulatedNode) => server.cluster?.singleShard?.isOn;
      yield this.#eventually('N4', () =>
        (world.nodes as SimulatedNode[]).every(isOn)
          ? null
          : 'the single-shard mode does not start',
      );
    }
    if (world.options.durable) {
      yield this.#eventually('N4', () => (turnOn(world) ? null : 'the mode does not start'));
    } else for (const slot of this.#slots) world.history.guarantees.begin(slot, 0);
  }

  start(): void {
    const world = this.#world;
    const dice = this.#dice;
    const timers = new Timers(world);
    this.#timers = timers;
    const repeat = (meanMs: number, act: () => void) =>
      timers.repeat(() => dice.exponential(meanMs), act);
    this.#traffic.hasSlowScripts = world.options.busyThresholdMs !== undefined;
    if (this.#proxy !== null)
      startProxy(world, { retrySeconds: 1, connections: dice.between(1, 2) });
    this.#traffic.subscribe();
    repeat(dice.logarithmic(20, 80), () => this.#traffic.act(dice.pick(world.history.busySlots)));
    if (this.#http)
      repeat(HTTP_EVERY_MS, () => this.#http?.act(dice.pick(world.history.busySlots)));
    repeat(OPERATOR_EVERY_MS, () => this.#acceptLosses());
  }

  *finish(endStrikes: () => void): Story {
    const world = this.#world;
    if (!hasLastingFaults(world)) return;
    this.#traffic.hasSlowScripts = false;
    const parts = { world, traffic: this.#traffic, watch: this.#watch, slots: this.#slots };
    yield* endureLastingFaults(parts, endStrikes);
  }

  stop(): void {
    this.#timers?.stop();
    this.#timers = null;
    this.#traffic.hasSlowScripts = false;
  }

  /** To be played once the faults have ended. Returns how long it took until all shards served, ms. */
  *#recover(phases: Phases): Story<number> {
    const world = this.#world;
    const sinceMs = world.nowMs;
    const operate = (): void => {
      adopt(world, sinceMs);
      if (world.history.commands.has('setSlot')) closeSlots(world, disagreement(world));
      this.#acceptLosses();
      this.#lowerMinimum();
      coverSlots(world);
      this.#insist(sinceMs);
    };
    yield* this.#served('N4', this.#slots, this.#healingBoundMs, operate);
    // Moves can leave a shard without any slot that clients use. That shard has to serve too, and may need the operator for that.
    const ask = (): Verdict => {
      const verdict = shardWithoutLeader(world);
      if (verdict !== null) operate();
      return verdict;
    };
    yield { rule: 'N4', withinMs: sinceMs + this.#healingBoundMs - world.nowMs, ask };
    const recoveredMs = world.nowMs - sinceMs;
    yield* phases.resumeChecks();
    const hasDrill = this.#dice.chance(DRILL_CHANCE) || world.options.faults.length === 0;
    if (world.options.durable && hasDrill) yield* this.#drill(phases, sinceMs);
    return recoveredMs;
  }

  /** Waits until the shards serve, reads every key, and judges all that clients have received. */
  *audit(phases: Phases): Story {
    const world = this.#world;
    // The shards must serve before the last order has run out, unless nodes have to meet again.
    yield* phases.settle(world.history.severed.size > 0);
    repair(world);
    phases.convergedMs = yield* this.#recover(phases);
    phases.enter('auditing');
    const traffic = this.#traffic;
    const unread = new Set(traffic.histories.filter(({ isJudged }) => isJudged));
    yield this.#eventually('N4', () => {
      keepAlive(world);
      return traffic.readAll(unread) ?? this.#http?.audit() ?? null;
    });
    this.#judge();
    yield this.#eventually('N3', () => {
      keepAlive(world);
      const [{ sending } = { sending: null }] = traffic.waiting;
      return (
        sending && `there is no reply to ${describe(sending.operation)}, sent ${sending.route}`
      );
    });
    this.#judge();
    yield* phases.account();
    // A member with an older volume lacks writes until the others have noticed that.
    this.#witnesses.clear();
    if (world.options.durable) yield* damageVolume(phases, this.#slots[0]);
    if (world.options.durable) yield* startClones(phases, this.#slots[0]);
  }

  // ---- safety

  #judge(): void {
    for (const history of this.#traffic.histories) this.#demand('N1', history.verdict());
  }

  #acknowledged(history: KeyHistory, { trace }: Operation): void {
    if (!history.isJudged) this.#world.history.tally.excuse('N1', 'waived');
    if (trace === undefined || !history.isJudged || this.#world.options.cache) return;
    this.#witnesses.set(history.slot, [history, trace]);
    this.#checkMembers(history.slot);
  }

  #recordChanged(leader: SimNode): void {
    const world = this.#world;
    this.#demand('N15', this.#watch.needlessWipe);
    const slots = this.#slots.filter((slot) => machineOf(leader).record?.slots.has(slot));
    for (const slot of slots) {
      this.#checkMembers(slot);
      for (let i = 0; i < BURST && this.#timers !== null; i++) {
        world.after(this.#dice.below(BURST_MS), () => this.#traffic.act(slot));
      }
    }
  }

  /** N2. The stream keeps its order, so a member that has the last write has all. Others than `emptied` may still be loading. */
  #checkMembers(slot: number, emptied?: SimNode): void {
    const [history, trace = ''] = this.#witnesses.get(slot) ?? [];
    if (history === undefined) return;
    const record = clientsRecord(this.#world, this.#world.options.nodes, slot);
    for (const member of record?.members ?? []) {
      const node = holderOf(this.#world, member) as SimulatedNode | undefined;
      if (node === undefined || (node.isLoading && node !== emptied)) continue;
      const place = { keyspace: node.server.keyspace, database: 0, slot };
      const values = stateOf(place, history.key, 0).value.split(/(?<=[ ;])/);
      if (values.includes(trace)) continue;
      if (!history.isJudged) this.#world.history.tally.excuse('N2', 'waived');
      else this.#demand('N2', `the member ${node.index} lacks ${trace} of ${history.key}`);
    }
  }

  #demand(rule: DurableRule, verdict: Verdict): void {
    if (verdict !== null) this.#world.fail(new InvariantError(rule, -1, verdict));
  }

  // ---- what an operator does about a shard that is down

  #acceptLosses(): void {
    const world = this.#world;
    for (const record of currentRecords(world)) {
      if (lossOf(world, record) === 'members') this.#demand('N6', this.#watch.needlessLoss(record));
      // A cache needs an operator only if nodes have lost their ids.
      const ids = [
        ...record.members.map(({ node }) => node),
        ...record.keepers,
        ...record.formerKeepers,
      ];
      if (world.options.cache && ids.every((id) => nodesWithIds(world, [id]).length > 0)) continue;
      const loss = acceptLoss(world, record, this.#dice);
      if (loss === null) continue;
      countUp(this.#traffic.outcomes, `accepted losses of ${loss}`);
      this.#hasAcceptedLoss = true;
    }
  }

  /** What is left to do when the cluster has not healed for a long time. */
  #insist(healedMs: number): void {
    const world = this.#world;
    if (world.nowMs - healedMs < PATIENCE_MS) return;
    // A node that has just started may have refused the first MEET.
    joinGroups(world);
    if (this.#hasAcceptedLoss) takeOverAfterLoss(world);
    if (this.#hasAcceptedLoss || world.history.commands.has('delSlots')) fixDroppedSlots(world);
  }

  /** Operators may have taken the last replica away. */
  #lowerMinimum(): void {
    const world = this.#world;
    for (const node of world.liveNodes()) {
      const isAlone = isPrimary(node) && replicasOf(world, node).length === 0;
      if (isAlone && this.#hasMinimum) node.send([['CONFIG', 'SET', 'min-replicas-to-write', '0']]);
    }
  }

  get #hasMinimum(): boolean {
    return this.#world.options.directives?.['min-replicas-to-write'] === '1';
  }

  // ---- liveness

  /** N5 and N11: one fault strikes the first shard of a cluster at rest. */
  *#drill(phases: Phases, healedMs: number): Story {
    const world = this.#world;
    const [slot] = this.#slots;
    yield Math.max(0, world.history.ordersEndMs - world.nowMs);
    const rest = this.#eventually('N4', () => {
      adopt(world, healedMs);
      this.#insist(healedMs);
      const verdict = disagreement(world) ?? this.#slowScript();
      closeSlots(world, verdict);
      return (
        verdict ??
        (turnOn(world) ? (this.#outsider() ?? lostKeeper(world, slot)) : 'the mode does not start')
      );
    });
    const settle = function* (): Story {
      do yield rest;
      while (yield* phases.beforeDrill('N4'));
    };
    yield* settle();
    if (world.options.machines) {
      yield slowest(world.options, SPREAD_MS);
      yield* settle();
    }
    const primary = primaryOf(world, slot) as SimNode;
    const replicas = replicasOf(world, primary);
    if (replicas.length <= Number(this.#hasMinimum)) return;
    const drill = startDrill(world, primary, this.#dice);
    if (drill === null) return;
    const { what, servesWithinMs, forMs, failovers } = drill;
    const [startMs, before] = [world.nowMs, this.#watch.promotions];
    world.note('drill', what);
    countUp(this.#traffic.outcomes, 'drills');
    if (servesWithinMs !== null) yield* this.#served('N5', [slot], servesWithinMs);
    yield Math.max(0, startMs + forMs - world.nowMs);
    const count = this.#watch.promotions - before;
    const isRight = count >= failovers.min && count <= failovers.max;
    this.#demand('N11', isRight ? null : `${count} failovers after one fault: ${what}`);
    drill.undo();
  }

  /** Slow scripts of the time of the faults may still be queued. */
  #slowScript(): Verdict {
    const { nodes, nowMs } = this.#world;
    const node = (nodes as SimulatedNode[]).find(
      ({ server, workEndMs }) => server.processor.isBusy || nowMs - workEndMs < SCRIPT_GAP_MS,
    );
    return node === undefined ? null : `node ${node.index} runs slow scripts`;
  }

  /** A replica of a durable shard that is no member, or a record that is still changing. */
  #outsider(): Verdict {
    const node = this.#world.nodes.find((one) => {
      const { role, proposal, record } = machineOf(one);
      const isShort = record && lacksKeepers(record, one.topology.size);
      const isChanging = proposal || isShort || record?.formerKeepers.length;
      return role === 'outsider' || role === 'candidate' || isChanging;
    });
    return node === undefined ? null : `node ${node.index} is ${machineOf(node).role}`;
  }

  /** Waits until each slot has acknowledged a write. `operate` is called before each attempt. */
  *#served(
    rule: DurableRule,
    slots: readonly number[],
    withinMs: number,
    operate?: () => void,
  ): Story {
    const world = this.#world;
    const left = new Set(slots);
    const ask = (): Verdict => {
      operate?.();
      for (const slot of left) {
        const node = primaryOf(world, slot);
        if (node && isLive(node)) this.#traffic.probe(slot, node.place, () => left.delete(slot));
      }
      const [slot] = left;
      if (slot === undefined) return null;
      const node = primaryOf(world, slot);
      if (node === undefined) return `no node owns slot ${slot}`;
      const { role, stall } = machineOf(node);
      return `node ${node.index} (${role}, stall: ${stall?.cause}) takes no write to slot ${slot}`;
    };
    world.after(Math.floor(withinMs - LAST_ATTEMPT_MS), () => void (left.size > 0 && ask()));
    yield { rule, withinMs, ask };
  }

  get #healingBoundMs(): number {
    const { options } = this.#world;
    return convergenceBoundMs(options) + replicationBoundMs(options);
  }

  #eventually(rule: DurableRule, ask: () => Verdict): Wait {
    return { rule, withinMs: this.#healingBoundMs, ask };
  }
}
