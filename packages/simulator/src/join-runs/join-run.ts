// A run in which blank pods start with `--join`, and nobody creates or repairs their cluster: docs/join.md.

import { keyForSlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import { type Connect, clientMachine, keepAlive } from '../applications/proxy.ts';
import { countUp } from '../collections.ts';
import { claimants, machineOf, primaryOf, replicasOf } from '../durable-writes/shards.ts';
import { Traffic } from '../durable-writes/traffic.ts';
import { InvariantError, type Verdict } from '../invariants/invariant.ts';
import type { Phases } from '../phases.ts';
import { type Story, Timers } from '../story.ts';
import { isPrimary, isVoter } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimNode } from '../world/contract.ts';
import { APPLICATION_PREFIX } from '../world/keys.ts';
import { runningCommands, runTool } from './operators.ts';
import { fieldOf, isFounded, type Pods, passesProbe, podsOf, stateOf } from './pods.ts';
import { gapToShape, merger } from './rules.ts';

/** Each shard of each shape has one of them. */
const SLOTS = Array.from({ length: 8 }, (_, i) => Math.floor(((i + 0.5) * SLOT_COUNT) / 8));
const LOOK_EVERY_MS = 100;
const OPERATION_EVERY_MS = 150;
/** Longer than a ban, and than the steward's longest rest. */
const HEALING_MS_MAX = 90_000;

export class JoinRun {
  readonly #world: ClusterWorld;
  readonly #pods: Pods;
  readonly #traffic: Traffic;
  readonly #connect: Connect;
  readonly #clients: Timers;
  /** The slots whose witness key has been on the disks of a whole shard. */
  readonly #witnessed = new Set<number>();
  /** The pods that have started blank, and have neither had data nor passed their probe since. */
  readonly #empty = new Set<SimNode>();
  #clusterId: string | null = null;

  /** To be called before the first event of the world. */
  constructor(world: ClusterWorld) {
    this.#world = world;
    this.#pods = podsOf(world);
    this.#traffic = new Traffic({ world, proxy: null, acknowledged: () => undefined });
    this.#connect = clientMachine(world);
    this.#clients = new Timers(world);
    world.history.busySlots.push(...SLOTS);
    if (world.options.durable) for (const slot of SLOTS) world.history.guarantees.begin(slot, 0);
    world.observe({
      started: (node) => void (node.saved === null && this.#empty.add(node)),
      streamBegun: (node) => void this.#empty.delete(node),
      logged: (_node, line) => {
        const [, verb] = /^Automation: (\w+)/.exec(line) ?? [];
        if (verb !== undefined) countUp(this.outcomes, `steward: ${verb.toLowerCase()}`);
      },
    });
  }

  get outcomes(): Map<string, number> {
    return this.#traffic.outcomes;
  }

  /** The pods start in any order. */
  *form(): Story {
    const world = this.#world;
    const dice = world.dice('starts');
    const spreadMs = dice.logarithmic(1, 2000);
    for (let i = 0; i < world.options.nodes; i++) {
      const node = this.#pods.add();
      node.stop('killed', dice);
      world.after(dice.fraction() * spreadMs, () => node.start());
    }
    yield 0;
  }

  start(): void {
    const world = this.#world;
    const dice = world.dice('join');
    new Timers(world).repeat(
      () => LOOK_EVERY_MS,
      () => this.#look(),
    );
    this.#clients.repeat(
      () => dice.exponential(OPERATION_EVERY_MS),
      () => {
        const missing = SLOTS.filter((slot) => this.#clusterId && !this.#witnessed.has(slot));
        for (const slot of missing) this.#witness(slot);
        this.#traffic.act(dice.pick(SLOTS));
      },
    );
  }

  #look(): void {
    for (const node of this.#pods.all.filter((one) => one.isUp && isFounded(one))) {
      const id = fieldOf(node, 'cluster_id');
      this.#clusterId ??= id;
      demand('F1', id !== this.#clusterId && `${node.index} is in a second cluster, '${id}'`);
      if (this.#empty.has(node) && passesProbe(node) && stateOf(node) !== 'retired') {
        demand('F3', !this.#needsNoData(node) && `${node.index} is ready, and has no data`);
        this.#empty.delete(node);
      }
    }
    demand('F2', merger(this.#world));
  }

  /** Whether it is one of the first primaries, or may be a spare node. */
  #needsNoData(node: SimNode): boolean {
    const { firstShape, record } = this.#pods;
    const hasSpare = this.#world.nodes.length > firstShape.shards * (firstShape.replicas + 1);
    return isVoter(node) || (isPrimary(node) && (hasSpare || record?.version !== 1));
  }

  #witness(slot: number): void {
    const primary = primaryOf(this.#world, slot);
    // A primary that has been replaced has no replicas, but is not its whole shard.
    if (primary === undefined || claimants(this.#world, slot).length > 1) return;
    const { length } = replicasOf({ nodes: this.#pods.all }, primary);
    const line = this.#connect(primary.place);
    const commands = [
      ['SET', witnessOf(slot), 'kept'],
      ['WAITAOF', '1', `${length}`, '1000'],
    ];
    line.send(commands, (replies) => {
      line.leave();
      if (String(replies) === `OK,1,${length}`) this.#witnessed.add(slot);
    });
  }

  #mayHaveCopy(slot: number): boolean {
    return this.#pods.all.some(({ isServing, isLoading, server }) => {
      return !isServing || isLoading || server.keyspace.databases[0].countInSlot(slot) > 0;
    });
  }

  *audit(phases: Phases): Story {
    const world = this.#world;
    const sinceMs = world.nowMs;
    for (const slot of this.#witnessed) {
      demand('F4', !this.#mayHaveCopy(slot) && `no pod has the keys of slot ${slot}`);
    }
    const ask = (): Verdict => this.#supervise() ?? gapToShape(world);
    yield { rule: 'F6', withinMs: HEALING_MS_MAX, ask };
    phases.convergedMs = world.nowMs - sinceMs;
    phases.enter('auditing');
    this.#clients.stop();
    yield* this.#readWitnesses();
    yield* this.#judgeClients();
    yield* phases.account();
  }

  /** All that is done from outside: the automation is resumed, and there are enough pods. */
  #supervise(): Verdict {
    const [world, pods] = [this.#world, this.#pods];
    const { record, active, all } = pods;
    if (runningCommands(world).size > 0) return 'the tool is running';
    if (record === null) return null;
    const member = active.find((node) => stateOf(node) === 'member');
    if (record.isPaused && member)
      return runTool(world, member, { name: 'automation', mode: 'resume' });
    const count = record.shards * (record.replicas + 1);
    const isShort = active.some((node) => /^nodes to take/.test(fieldOf(node, 'join_waits_for')));
    if (active.length >= count && !(isShort && active.every(passesProbe))) return null;
    for (const node of all) if (!active.includes(node)) pods.remove(node);
    world.note('supervisor', `starts ${pods.add().index}`);
    return 'a pod is starting';
  }

  *#readWitnesses(): Story {
    const world = this.#world;
    const unread = new Set(this.#witnessed);
    const lost: number[] = [];
    this.outcomes.set('witnesses', unread.size);
    const ask = (): Verdict => {
      for (const slot of unread) {
        const line = this.#connect((primaryOf(world, slot) ?? world.nodes[0]).place);
        line.send([['GET', witnessOf(slot)]], (replies) => {
          line.leave();
          if (replies?.[0] === null) lost.push(slot);
          if (replies?.[0] === 'kept') unread.delete(slot);
        });
      }
      demand('F4', lost.length > 0 && `the keys of slot ${lost[0]} are lost`);
      return unread.size === 0 ? null : `no node serves the slots ${[...unread]}`;
    };
    yield { rule: 'F4', withinMs: HEALING_MS_MAX, ask };
  }

  *#judgeClients(): Story {
    const [world, traffic] = [this.#world, this.#traffic];
    const unread = new Set(traffic.histories.filter(({ isJudged }) => isJudged));
    const ask = (): Verdict => {
      keepAlive(world);
      const plain = this.#pods.active.find((node) => isVoter(node) && !machineOf(node).isLeading);
      if (world.options.durable && plain) return `${plain.index} has no durable writes`;
      return traffic.readAll(unread);
    };
    yield { rule: 'F5', withinMs: HEALING_MS_MAX, ask };
    for (const history of traffic.histories) demand('F5', history.verdict());
  }
}

function witnessOf(slot: number): string {
  return `${APPLICATION_PREFIX}witness{${keyForSlot(slot)}}`;
}

function demand(rule: string, verdict: Verdict | false): void {
  if (verdict) throw new InvariantError(rule, -1, verdict);
}
