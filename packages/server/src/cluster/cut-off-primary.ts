// A primary that cannot serve, and has lost a replica, may have a successor without learning of it. It cannot answer MOVED, so it has to make
// its clients ask another node. `client-libraries.ts` says which push each library needs. Two kinds of clients are known without a name:
//
// - One that asks again on the same connection after a command was refused takes the first answer, so it gets an error.
// - Subscribers, blocked clients, and caches that wait for invalidations send no command that could be refused. They are disconnected,
//   again and again, because they may come back here.
//
// A primary with durable writes that is stuck in its start is in the same position: its keepers replace it, and it has no link to learn that.
//
// All other connections stay, so operators and probes can still look at this node.

import type { Session } from '@slotmesh/commands';
import type { CommandProcessor, CutOffPort } from '@slotmesh/commands/internal';
import { NO_NODE, type NodeIndex } from '@slotmesh/topology';
import type { Config } from '../config/config.ts';
import type { Clocks } from '../runtime/clocks.ts';
import type { Heartbeat } from '../runtime/heartbeat.ts';
import type { Log } from '../runtime/host.ts';
import { hasHabit } from './client-libraries.ts';
import type { ClusterNode } from './cluster-node.ts';
import { doubtedPrimaries } from './doubted-primaries.ts';
import type { ClusterFeature } from './features.ts';

const SWEEP_MS = 1000;
/** redis-py removes the code, and then asks the next node only if it finds that word in the rest. */
const ASK_ANOTHER =
  'CLUSTERDOWN This node is cut off, and answers commands with CLUSTERDOWN. Ask another node';

export interface CutOffParts {
  readonly server: {
    readonly config: Config;
    readonly clocks: Clocks;
    readonly heartbeat: Heartbeat;
    readonly processor: CommandProcessor;
  };
  readonly cluster: ClusterNode;
  readonly log: Log;
}

export class CutOffPrimary implements ClusterFeature, CutOffPort {
  readonly task = 'sending clients to other nodes';
  readonly messageTypes: readonly number[] = [];
  readonly #parts: CutOffParts;
  /** How many commands have got CLUSTERDOWN. */
  #refusalCount = 0;
  /** How often redis-py has got the slots. */
  #turn = 0;
  /** That count, when a client last got the slots from this node while it was cut off. */
  readonly #answered = new WeakMap<Session, number>();
  /** Null while this node keeps its clients. */
  #sweptMs: number | null = null;
  /** Null once the node has started. */
  #startingSinceMs: number | null;
  /** Features get no ticks before the start has ended. */
  readonly #tickInStart = (): void => this.tick();

  constructor(parts: CutOffParts) {
    const { clocks, heartbeat } = parts.server;
    this.#parts = parts;
    this.#startingSinceMs = clocks.clusterNow();
    if (this.#hasKeepers) heartbeat.add(this.task, this.#tickInStart);
  }

  start(): void {
    this.#startingSinceMs = null;
    this.#parts.server.heartbeat.remove(this.#tickInStart);
  }

  /** Whether this is a primary with durable writes, also before its data are loaded. */
  get #hasKeepers(): boolean {
    const { durable, topology } = this.#parts.cluster;
    const slots = topology.slotsOf(topology.self);
    return durable?.machine.liveRecords.some((record) => record.slots.intersects(slots)) === true;
  }

  get isStuckInStart(): boolean {
    const { cluster, server } = this.#parts;
    if (this.#startingSinceMs === null || !this.#hasKeepers) return false;
    return server.clocks.clusterNow() - this.#startingSinceMs > cluster.core.options.nodeTimeoutMs;
  }

  get isCutOff(): boolean {
    const { topology } = this.#parts.cluster;
    if (!topology.isVoter(topology.self) || !this.#isStuck) return false;
    const { self } = topology;
    // Right after a promotion, the other nodes of the shard are not listed as replicas yet.
    const isOfShard = (node: NodeIndex): boolean =>
      topology.primaryOf(node) === self || topology.shardIdOf(node) === topology.shardIdOf(self);
    return [...topology.nodes()].some(
      (node) =>
        node !== self && isOfShard(node) && (topology.isPfail(node) || topology.isFail(node)),
    );
  }

  /** Whether this primary lacks the majority that would elect its successor. */
  get #isStuck(): boolean {
    const { core, durable, topology } = this.#parts.cluster;
    if (durable === null || !core.reliesOnKeepers) {
      return topology.census.reachableVoters < topology.census.majority;
    }
    return durable.isDown || durable.machine.stall?.cause === 'keepers';
  }

  /** Shards with durable writes may serve without this node, which may name former primaries, and answer CLUSTERDOWN in place of MOVED. */
  get #isInMinorityBesideKeepers(): boolean {
    const { durable, topology } = this.#parts.cluster;
    const { reachableVoters, majority } = topology.census;
    if (reachableVoters >= majority) return false;
    return (durable?.machine.liveRecords.length ?? 0) > 0 && !this.#hasKeepers;
  }

  /** With `cluster-allow-reads-when-down` the operator wants clients to stay. Durable writes allow no such reads. */
  get #letsClientsGo(): boolean {
    const { cluster, server } = this.#parts;
    if (this.isStuckInStart) return true;
    const keepsReaders = server.config.isOn('cluster-allow-reads-when-down');
    if (!this.isCutOff) {
      const isDown = cluster.topology.clusterState === 'fail';
      return isDown && !keepsReaders && this.#isInMinorityBesideKeepers;
    }
    if (cluster.core.reliesOnKeepers) return cluster.durable?.isDown === true;
    return !keepsReaders;
  }

  noteRefusal(): void {
    this.#refusalCount++;
  }

  /** Every second request gets an answer, in case that the client knows no other node. */
  slotsRefusal(session: Session): string | null {
    const former = this.#answered.get(session) ?? this.#refusalCount;
    this.#answered.delete(session);
    const takesFirstAnswer = hasHabit(session, 'takesFirstAnswer');
    if (takesFirstAnswer && this.#isInMinorityBesideKeepers) return ASK_ANOTHER;
    if (!this.#letsClientsGo) return null;
    if (former < this.#refusalCount || takesFirstAnswer) return ASK_ANOTHER;
    this.#answered.set(session, this.#refusalCount);
    return null;
  }

  /**
   * redis-py would ask no other node, and an error would also keep it from the shards that serve. So it gets the nodes of a doubted shard
   * as the primary in turn. A replica redirects it.
   */
  doubtedFor(session: Session): Map<NodeIndex, NodeIndex> {
    const { topology, durable } = this.#parts.cluster;
    const turn = hasHabit(session, 'takesFirstAnswer') ? this.#turn++ : 0;
    const doubted = new Map<NodeIndex, NodeIndex>();
    const records = durable?.machine.liveRecords ?? [];
    for (const [primary, replicas] of doubtedPrimaries(topology, records)) {
      const shard = [primary, ...replicas];
      doubted.set(primary, shard[turn % shard.length]);
    }
    const rival = this.#rival;
    if (rival !== null || this.isCutOff || this.isStuckInStart) {
      doubted.set(topology.self, rival ?? topology.self);
    }
    return doubted;
  }

  /** The shard's last leader, if it may serve while this primary is down. This node can have a greater config epoch that it could not announce. */
  get #rival(): NodeIndex | null {
    const { topology, durable } = this.#parts.cluster;
    const leader = durable?.isDown ? topology.find(durable.machine.record?.leader ?? '') : NO_NODE;
    if (leader === NO_NODE || leader === topology.self) return null;
    const mayServe =
      topology.isPrimary(leader) || topology.isPfail(leader) || topology.isFail(leader);
    return mayServe ? leader : null;
  }

  turnsAway(session: Session): boolean {
    return (
      hasHabit(session, 'asksAfterFailedHandshakes') &&
      session.transaction === null &&
      this.#letsClientsGo
    );
  }

  tick(): void {
    const { server, log } = this.#parts;
    if (!this.#letsClientsGo) {
      this.#sweptMs = null;
      return;
    }
    const nowMs = server.clocks.clusterNow();
    if (this.#sweptMs === null) {
      log.warning(
        'This node is cut off, and other nodes may serve: disconnecting the clients that would stay',
      );
    } else if (nowMs - this.#sweptMs < SWEEP_MS) return;
    this.#sweptMs = nowMs;
    for (const session of [...server.processor.clients]) {
      if (onlyListens(session) || hasHabit(session, 'asksAfterFailedHandshakes'))
        session.transport.close();
    }
  }

  receive(): void {
    // It has no messages.
  }

  settle(): void {
    // It acts at the beats.
  }
}

function onlyListens({ subscriptionCount, tracking, waitsFor }: Session): boolean {
  return subscriptionCount > 0 || tracking !== null || waitsFor?.kind === 'keys';
}
