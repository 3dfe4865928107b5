// FAILOVER: a primary outside of a cluster changes places with one of its replicas, and loses no write.
//
//   1. `waiting-for-sync`: writes are paused, until the replica has acknowledged the whole stream.
//   2. `failover-in-progress`: this server becomes a replica of that one, and asks it by PSYNC FAILOVER to take over.
//   3. The replica accepts, and the pause ends. If it refuses, this server becomes a primary again.
//
// The steps are those of Redis and Valkey, so either of the two servers may be one of these.

import type {
  FailoverPort,
  FailoverRequest,
  FailoverState,
  ReplicaFacts,
  ReplicationFacts,
} from '@slotmesh/commands';
import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { PrimaryAddress, ReplicationNotice } from '@slotmesh/replication';
import type { HostTime, Log } from '../runtime/host.ts';
import { printable } from './notices.ts';

/** What a failover asks of `NodeReplication`. */
interface FailoverReplication {
  readonly offset: number;
  facts(): ReplicationFacts;
  follow(host: string, port: number, options: { readonly promotes: boolean }): void;
  followNobody(): void;
  pause(isPaused: boolean): void;
  refresh(): void;
}

export interface FailoverParts {
  readonly time: HostTime;
  readonly log: Log;
  readonly replication: FailoverReplication;
  readonly processor: () => CommandProcessor;
}

export class Failover implements FailoverPort {
  state: FailoverState = 'no-failover';
  readonly #parts: FailoverParts;
  /** Null: the first replica that catches up. */
  #target: PrimaryAddress | null = null;
  #isForced = false;
  #deadlineMs = Number.POSITIVE_INFINITY;

  constructor(parts: FailoverParts) {
    this.#parts = parts;
  }

  start({ target, timeoutMs, isForced }: FailoverRequest): string | null {
    const { time, log, replication, processor } = this.#parts;
    const replica = this.#candidates(target).at(0);
    if (replica === undefined) return 'FAILOVER target HOST and PORT is not a replica.';
    if (target !== null && replica.state !== 'online')
      return 'FAILOVER target replica is not online.';
    this.state = 'waiting-for-sync';
    this.#target = target;
    this.#isForced = isForced;
    this.#deadlineMs = time.monotonicMs() + timeoutMs;
    log.notice(`FAILOVER requested to ${this.#targetName}.`);
    processor().pauseWrites('failover');
    replication.pause(true);
    return null;
  }

  abort(reason: string): void {
    const { log, replication } = this.#parts;
    log.notice(`FAILOVER to ${this.#targetName} aborted: ${reason}`);
    if (this.state === 'failover-in-progress') replication.followNobody();
    this.#end();
  }

  /** To be called at each beat, and when a replica has acknowledged. */
  check(): void {
    if (this.state !== 'waiting-for-sync') return;
    const { time, log, replication, processor } = this.#parts;
    // A script that is paused may have written more than the stream has.
    const isAtRest = !processor().availability.isBusy;
    const synced = this.#candidates(this.#target).find(
      ({ state, offset }) => state === 'online' && offset === replication.offset,
    );
    if (synced !== undefined && isAtRest) {
      this.#target = { host: synced.address, port: synced.port };
      log.notice(`Failover target ${this.#targetName} is synced, failing over.`);
      this.#stepDown(this.#target);
    } else if (time.monotonicMs() >= this.#deadlineMs) {
      if (this.#isForced && this.#target !== null) {
        log.notice(`FAILOVER to ${this.#targetName} time out exceeded, failing over.`);
        this.#stepDown(this.#target);
      } else this.abort('Replica never caught up before timeout');
    }
  }

  /** Learns the outcome of PSYNC FAILOVER. A link that merely breaks is opened again. */
  noticed(notice: ReplicationNotice): void {
    if (this.state !== 'failover-in-progress') return;
    if (notice.kind === 'partialSyncAccepted' || notice.kind === 'fullSyncStarted') this.#end();
    else if (notice.kind === 'linkDropped' && notice.why === 'refused') {
      this.abort(`Failover target rejected psync request: ${printable(notice.reply)}`);
    }
  }

  #stepDown({ host, port }: PrimaryAddress): void {
    this.state = 'failover-in-progress';
    this.#parts.processor().pauseRedirects();
    this.#parts.replication.follow(host, port, { promotes: true });
  }

  #end(): void {
    const { replication, processor } = this.#parts;
    replication.pause(false);
    // The new role has to be known first: it decides what happens to blocked and paused clients.
    replication.refresh();
    this.state = 'no-failover';
    processor().stateChanged();
    processor().resumeWrites('failover');
  }

  #candidates(target: PrimaryAddress | null): readonly ReplicaFacts[] {
    const { replicas } = this.#parts.replication.facts();
    if (target === null) return replicas;
    const host = target.host.toLowerCase();
    return replicas.filter(
      ({ address, port }) => address.toLowerCase() === host && port === target.port,
    );
  }

  get #targetName(): string {
    const target = this.#target;
    return target === null ? 'any replica' : printable(`${target.host}:${target.port}`);
  }
}
