// The clients of a run that is judged by what they see, with the proxy and the judge: docs/clients.md.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { UNIX_START_MS } from '@slotmesh/memory-host';
import { latin1 } from '@slotmesh/resp';
import { Application } from './applications/application.ts';
import { CachingClient } from './applications/caching-client.ts';
import {
  clientConnections,
  clientMachine,
  drawProxySettings,
  keepAlive,
  startProxy,
} from './applications/proxy.ts';
import { Subscriber } from './applications/subscriber.ts';
import type { Surroundings } from './applications/surroundings.ts';
import { auditTenants } from './applications/tenants.ts';
import { type ClientSetting, drawClients } from './client-settings.ts';
import { drawDirectives } from './configuration/draws.ts';
import { SHARED } from './configuration/table.ts';
import { TracedLog } from './custody/traced-log.ts';
import { InvariantError } from './invariants/invariant.ts';
import {
  auditData,
  auditSubscribers,
  blockedClient,
  eventually,
  NEWS,
  publishAll,
  unanswered,
} from './judge/audit.ts';
import { Disturbances } from './judge/disturbances.ts';
import { Ledger } from './judge/ledger.ts';
import { NodeCalls } from './judge/node-calls.ts';
import { PlainServer } from './judge/plain-server.ts';
import { probeReplicas, probeState } from './judge/probes.ts';
import { auditProxy } from './judge/proxy-audit.ts';
import type { Fail } from './judge/rules.ts';
import { SlotModel } from './judge/slot-model.ts';
import type { Phases } from './phases.ts';
import { type Story, Timers } from './story.ts';
import { owns } from './tables.ts';
import { OperationMaker } from './workload/operation-maker.ts';
import { SlotKeys } from './workload/slot-keys.ts';
import { Values } from './workload/values.ts';
import type { ClusterWorld } from './world/cluster-world.ts';
import type { Observer, Position, SimNode } from './world/contract.ts';

const PROBE_EVERY_MS = 150;
const TRACE_EVERY_MS = 250;
const HURRY_HOPS = 5;
const PUBLISH_EVERY_MS = 300;

export class ClientRun {
  readonly #setting: ClientSetting;
  readonly #parts: Surroundings;
  readonly #calls: NodeCalls;
  readonly #applications: Application[] = [];
  readonly #caches: CachingClient[] = [];
  readonly #subscribers: Subscriber[] = [];

  /** To be called before the first event of the world. */
  constructor(world: ClusterWorld) {
    const setting = drawClients(world.options, world.dice('clients'));
    const model = new PlainServer();
    for (const pair of drawDirectives(world.options, SHARED)) {
      model.call(['CONFIG', 'SET', ...pair], UNIX_START_MS);
    }
    const fail: Fail = (rule, message, node = -1) => {
      world.fail(new InvariantError(rule, node, message));
    };
    const { streams, doubledKeys, tally } = world.history;
    const hasReached = (node: SimNode, position: Position): boolean =>
      streams.contains(node.position, position);
    const slots = Array.from({ length: setting.slots }, (_, i) => {
      const slot = Math.floor(((i + 0.5) * SLOT_COUNT) / setting.slots);
      const keys = new SlotKeys(slot, setting.mix.types, world.options.databases);
      return new SlotModel({ keys, model, fail, hasReached, doubledKeys, tally });
    });
    const judge = { world, model, slots, disturbances: new Disturbances(world, slots), fail };
    const ledger = new Ledger(judge);
    this.#setting = setting;
    this.#parts = {
      ...judge,
      ledger,
      retryMs: setting.retrySeconds * 1000,
      connect: clientMachine(world),
      timers: new Timers(world),
      wallMs: () => UNIX_START_MS + world.nowMs,
    };
    this.#calls = new NodeCalls(this.#parts);
    world.history.busySlots.push(...slots.map(({ keys }) => keys.slot));
    world.observe(judge.disturbances, this.#criticalMoments(), this.#calls, {
      published: (_node, { message }) => ledger.published(latin1(message)),
      // A full synchronization would hide the cause.
      replicationNoticed: (node, notice) => {
        if (notice.kind === 'stalled') fail('C17', `cannot apply: ${notice.reason}`, node.index);
      },
    });
  }

  /** How many operations have ended in each way, and how often a slot has gone back to an earlier state. */
  get outcomes(): Map<string, number> {
    const { ledger, slots } = this.#parts;
    const rollbacks = slots.reduce((sum, slot) => sum + slot.rollbacks, 0);
    const unplaced = slots.reduce((sum, slot) => sum + slot.unplacedRollbacks, 0);
    return new Map(ledger.outcomes)
      .set('rollbacks', rollbacks)
      .set('rollbacks at a known offset', rollbacks - unplaced);
  }

  start(): void {
    const { world, slots, timers } = this.#parts;
    const repeat = (everyMs: number, act: () => void): void => timers.repeat(() => everyMs, act);
    const { resetEveryMs, retrySeconds, proxyConnections } = this.#setting;
    const dice = world.dice('probes');
    startProxy(world, {
      ...(world.options.configured && drawProxySettings(world.dice('configuration/proxy'))),
      // These applications share their keys with direct clients, and do not log in.
      prefixDatabases: false,
      passLogin: false,
      retrySeconds,
      connections: proxyConnections,
    });
    this.#startApplications();
    this.#startListeners();
    repeat(PROBE_EVERY_MS, () => {
      const slot = dice.pick(slots);
      this.#calls.noteBlocked();
      probeReplicas(this.#parts, slot, dice.sample(slot.keys.all, 1));
      if (dice.chance(0.3)) probeState(this.#parts, dice);
    });
    repeat(PUBLISH_EVERY_MS, () => publishAll(this.#parts));
    for (const { keys } of slots) {
      // In the next slot, because the model knows all keys of this one.
      const log = new TracedLog(world, keys.slot + 1);
      repeat(TRACE_EVERY_MS, () => {
        for (const node of world.nodes) if (node.isUp && owns(node, log.key.slot)) log.append(node);
      });
    }
    if (resetEveryMs > 0) repeat(resetEveryMs, () => this.#resetConnection());
  }

  /** No further operations are sent. */
  stop(): void {
    this.#parts.timers.stop();
  }

  *audit(phases: Phases): Story {
    yield* phases.converge();
    phases.enter('auditing');
    const parts = this.#parts;
    keepAlive(parts.world);
    yield* auditData(parts, false);
    yield eventually(parts, 'C14', () => unanswered(parts));
    for (const application of this.#applications) application.leave();
    yield eventually(parts, 'C14', () => blockedClient(parts));
    yield* auditData(parts, true);
    for (const cache of this.#caches) yield eventually(parts, 'C15', () => cache.staleEntry());
    yield* auditSubscribers(parts, this.#subscribers);
    yield* phases.account();
    yield* auditProxy(parts);
    if (parts.world.options.configured) yield* auditTenants(parts);
    for (const subscriber of this.#subscribers) subscriber.isSettled = false;
  }

  /** Keys change hands within a few round trips. The applications are at their busiest then. */
  #criticalMoments(): Observer {
    const hurry = (): void => {
      const { minMs, meanMs } = this.#parts.world.network.delay;
      for (const one of this.#applications) one.hurry(HURRY_HOPS * (1 + minMs + meanMs));
    };
    return {
      commandBeginning: (_node, { command: { fullName } }) => {
        if (fullName === 'migrate' || fullName === 'cluster|migrateslots') hurry();
      },
      executed: (_node, { kind }) => {
        if (kind === 'startHandover') hurry();
      },
      noticed: (_node, { kind }) => {
        if (kind === 'manualFailoverReady') hurry();
      },
    };
  }

  #startApplications(): void {
    const { world, model, wallMs } = this.#parts;
    const { mix, applications, thinkMs } = this.#setting;
    const values = new Values(world.dice('workload'), wallMs);
    const operations = new OperationMaker(mix, values, model.digests);
    for (let i = 0; i < applications; i++) {
      const own = { dice: world.dice(`application/${i}`), isProxied: i < mix.proxied, thinkMs };
      this.#applications.push(new Application({ ...this.#parts, operations, values, ...own }));
    }
  }

  #startListeners(): void {
    const parts = this.#parts;
    const dice = parts.world.dice('listeners');
    this.#caches.push(new CachingClient(parts, dice), new CachingClient(parts, dice));
    const channels = [
      { command: 'SUBSCRIBE', channel: NEWS },
      { command: 'PSUBSCRIBE', channel: 'new?' },
      ...parts.slots.map(({ keys }) => ({ command: 'SSUBSCRIBE', channel: keys.channel }) as const),
    ] as const;
    for (const channel of channels) {
      for (const isProxied of [false, true]) {
        this.#subscribers.push(new Subscriber(parts, { ...channel, isProxied }, dice));
      }
    }
  }

  #resetConnection(): void {
    const { world } = this.#parts;
    for (const end of world.dice(`reset/${world.nowMs}`).sample(clientConnections(world), 2)) {
      world.note('client-reset', `${end.localAddress}:${end.localPort} to ${end.remoteAddress}`);
      world.network.sockets.break(end, [end, end.peer]);
    }
  }
}
