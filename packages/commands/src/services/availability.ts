// The owner of what a server can do at the moment: its role, and whether it loads data, fails to write its files or runs a long script.
// engine/state-checks.ts turns these facts into the errors that clients get.

import type { ExpiredKeys, Keyspace } from '@slotmesh/keyspace';
import type { AppendOnlyPort } from '../ports/append-only-port.ts';
import type { Ports } from '../ports/ports.ts';
import {
  NO_REPLICATION_FACTS,
  type ReplicationFacts,
  type ReplicationPort,
} from '../ports/replication-port.ts';
import type { Session } from '../sessions/session.ts';
import type { Pause } from './blocking/pause.ts';
import type { ImportState } from './import-state.ts';
import type { KeyEvents } from './notifications/key-events.ts';
import type { ChangeFeed } from './propagation/change-feed.ts';
import type { DurableReplies } from './propagation/durable-replies.ts';
import type { Propagation } from './propagation/propagation.ts';
import type { Settings } from './settings.ts';

interface AvailabilityParts {
  readonly ports: Ports;
  readonly keyspace: Keyspace;
  readonly settings: Settings;
  readonly replication: ReplicationPort | null;
  readonly appendOnly: AppendOnlyPort | null;
  readonly durableReplies: DurableReplies | null;
  readonly feed: ChangeFeed;
  readonly propagation: Propagation;
  readonly keyEvents: KeyEvents;
  readonly pause: Pause;
  readonly importState: ImportState;
}

export class Availability {
  /** The server replicates, as a replica. */
  isReplica = false;
  /** It is a replica, and no FAILOVER of its own can make it a primary again. */
  isDemoted = false;
  /** Data are being loaded. */
  isLoading = false;
  /** The node has started, and has not compared its users and libraries with those of the cluster yet. */
  isComparing = false;
  /** The cluster is being founded, and may still be given up. */
  isFounding = false;
  /** The last save has failed, so that later changes could be lost. */
  isUnsaved = false;
  /** Why the append-only file cannot be written, or null. */
  fileFailure: string | null = null;
  /** The host has opened the data only for reading. Call {@link updateRestrictions} after a change. */
  isReadOnly = false;
  /** The session that executes the commands of an append-only file; null while none is being loaded. */
  replaySession: Session | null = null;
  /** A script has been running for long, and is paused. Only then is a MULTI in the feeds without its EXEC between two commands. */
  isBusy = false;
  readonly #idleTasks: (() => void)[] = [];
  /** Something other than memory may forbid commands: the role, loading, a failed save, too few replicas, a long script. */
  isRestricted = false;
  /** What happens to expired keys that no running command names: a replica, a paused and an importing server delete none. */
  standingExpiry: ExpiredKeys = 'delete';
  readonly #server: AvailabilityParts;

  constructor(server: AvailabilityParts) {
    this.#server = server;
  }

  /** Reads the role, and the state of loading, saving and the append-only file, from the ports. */
  read(): void {
    const { ports, replication, appendOnly } = this.#server;
    const wasReplica = this.isReplica;
    this.isReplica = replication?.role === 'replica';
    this.isDemoted = this.isReplica && replication?.failover?.state !== 'failover-in-progress';
    this.isLoading = ports.persistence?.isLoading ?? false;
    this.isComparing = ports.cluster?.definitions?.isComparing ?? false;
    this.isFounding = ports.cluster?.automation?.isFounding ?? false;
    this.isUnsaved = ports.persistence?.isFailing ?? false;
    this.fileFailure = appendOnly?.failure ?? null;
    if (this.isReplica !== wasReplica) this.updateExpiry();
    this.updateRestrictions();
  }

  /** To be called when the settings have changed. */
  updateRestrictions(): void {
    const { durableReplies, replication, settings } = this.#server;
    this.isRestricted =
      this.isBusy ||
      this.isReplica ||
      this.isLoading ||
      this.isComparing ||
      this.isFounding ||
      this.#server.importState.isActive ||
      this.isUnsaved ||
      this.isReadOnly ||
      this.fileFailure !== null ||
      durableReplies?.isDown === true ||
      (replication !== null && settings.replicasToWrite > 0);
  }

  /** To be called when the settings or the pause have changed. */
  updateExpiry(): void {
    const { pause, keyspace } = this.#server;
    const deletes = !this.isReplica && !this.isImporting && pause.mode === null;
    if (this.replaySession !== null) this.standingExpiry = 'keep';
    else this.standingExpiry = deletes ? 'delete' : 'hide';
    keyspace.expiredKeys = this.standingExpiry;
  }

  /** The commands of a file run in this session from now on; null: the file is loaded. */
  setReplaying(session: Session | null): void {
    const { feed, keyEvents } = this.#server;
    this.replaySession = session;
    feed.isSuspended = session !== null;
    keyEvents.isMuted = session !== null;
    keyEvents.update();
    this.updateExpiry();
    if (session === null) keyEvents.loaded();
  }

  // ---- scripts that run for long ---------------------------------------------------------------------------------

  /** A script has been paused, or is over. */
  setBusy(isBusy: boolean): void {
    if (isBusy === this.isBusy) return;
    this.isBusy = isBusy;
    this.#server.propagation.isHeld = isBusy;
    this.updateRestrictions();
  }

  /**
   * Calls a task when no script is paused: now, or as soon as the script is over. Tasks keep their order. A paused script may have changed a
   * part of what it is going to change, so no snapshot may begin and no other command may change the data meanwhile.
   */
  whenIdle(task: () => void): void {
    if (this.isBusy || this.#idleTasks.length > 0) this.#idleTasks.push(task);
    else task();
  }

  /** The command with the script that was paused is over. */
  runIdleTasks(): void {
    const tasks = this.#idleTasks;
    for (let task = tasks.shift(); task !== undefined; task = tasks.shift()) task();
  }

  // ---- views of the state ----------------------------------------------------------------------------------------

  /** Another server decides when keys expire: in `import-mode`, and during `slotmesh import`. */
  get isImporting(): boolean {
    return this.#server.settings.isImporting || this.#server.importState.isActive;
  }

  get replicationFacts(): ReplicationFacts {
    return this.#server.replication?.facts() ?? NO_REPLICATION_FACTS;
  }

  /** The error that sends a client of this replica to the primary. Null at a primary and in a cluster. */
  get redirection(): string | null {
    const link = this.#server.ports.cluster === null ? this.replicationFacts.primaryLink : null;
    return link && `REDIRECT ${link.host}:${link.port}`;
  }

  /** The role as clients see it: that of the cluster's table if nothing is replicated. */
  get seemsReplica(): boolean {
    const { cluster } = this.#server.ports;
    if (this.#server.replication !== null) return this.isReplica;
    return cluster?.topology.isReplica(cluster.topology.self) ?? false;
  }

  /** Whether keys are evicted if memory is short. A replica may leave that to its primary, and a paused server evicts none. */
  get mayEvict(): boolean {
    if (this.isReplica && this.#server.settings.replicaIgnoresLimit) return false;
    // A paused script must find its keys as it has left them.
    if (this.isBusy || this.#server.durableReplies?.keepsKeys) return false;
    return this.#server.pause.mode === null && this.replaySession === null;
  }
}
