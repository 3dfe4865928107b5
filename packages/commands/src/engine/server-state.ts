// What all commands of a server share: its services, users, the dataset, moving slots and scripts. It passes on the changes that concern
// several of them. The state of one command is in context.ts.

import type { CommandTable } from '@slotmesh/command-table';
import type { Extension } from '@slotmesh/extension';
import type { DataTypes } from '../data/registry/data-type.ts';
import { Payloads } from '../dataset/payloads.ts';
import { SlotMoves } from '../migration/slot-moves.ts';
import type { Ports } from '../ports/ports.ts';
import { Access } from '../services/access.ts';
import { Sink } from '../services/propagation/change-feed.ts';
import { DurableReplies } from '../services/propagation/durable-replies.ts';
import { Services } from '../services/services.ts';
import { SlotStats } from '../services/statistics/slot-stats.ts';
import type { Session } from '../sessions/session.ts';
import { Dataset } from './dataset.ts';
import type { ScriptHost } from './script-host.ts';

const ENDED_BY_ROLE = 'ERR the script was ended, because this server has become a replica';

export class ServerState extends Services {
  readonly types: DataTypes;
  /** Those that have added commands and types. */
  extensions: readonly Extension[] = [];
  readonly payloads: Payloads;
  readonly dataset: Dataset;
  readonly access: Access;
  readonly moves: SlotMoves;
  readonly scripts: ScriptHost;

  constructor(
    ports: Ports,
    table: CommandTable,
    types: DataTypes,
    makeScripts: (server: ServerState) => ScriptHost,
  ) {
    super(ports, table, (kind) => types.of(kind).expiringElements !== undefined);
    this.types = types;
    this.payloads = new Payloads(types, ports.keyspace.collections, this.settings);
    this.dataset = new Dataset(this);
    this.access = new Access(this, table);
    this.moves = new SlotMoves(this);
    this.scripts = makeScripts(this);
    this.readSettings();
    this.stateChanged();
  }

  /** The configuration has changed. */
  readSettings(): void {
    const { settings, ports, replication, stats, keyEvents, availability } = this;
    settings.read(ports.config);
    keyEvents.classes = settings.keyEventClasses;
    keyEvents.update();
    this.dataset.readSettings();
    this.tracking.limitKeys(settings.trackedKeysMax);
    availability.updateExpiry();
    availability.updateRestrictions();
    if (!settings.countsBySlot || ports.cluster === null) this.slotStats = null;
    else this.slotStats ??= new SlotStats({ topology: ports.cluster.topology, replication, stats });
  }

  /** The role, the link to the primary, or the state of loading, saving or the append-only file has changed. */
  stateChanged(): void {
    const { availability, filePositions, propagation } = this;
    const { isReplica: wasReplica, isDemoted: wasDemoted } = availability;
    this.#updateHeldReplies();
    availability.read();
    this.messages.stateChanged();
    if (filePositions?.isActive === false) propagation.reset(Sink.file);
    if (availability.isReplica !== wasReplica) {
      propagation.reset(Sink.replicas);
      this.moves.roleChanged();
      this.importState.closeTransfers();
      if (availability.isReplica) this.stopScript(ENDED_BY_ROLE);
    }
    // A FAILOVER may still be aborted, so blocked clients wait for its outcome.
    if (availability.isDemoted && !wasDemoted) {
      this.waiting.roleChanged(availability.redirection, this.ports.cluster !== null);
    }
  }

  #updateHeldReplies(): void {
    const { filePositions, keyPositions } = this;
    const durable = this.ports.cluster?.durable;
    if (filePositions?.update()) keyPositions.begin();
    if (!durable?.holdsReplies || this.replication === null) this.durableReplies = null;
    else if (this.durableReplies === null) {
      this.durableReplies = new DurableReplies(durable, this.replication, this.table);
      keyPositions.begin();
    }
    keyPositions.isActive = this.durableReplies !== null || filePositions?.holdsReads === true;
  }

  /** A script that is paused ends with this error, and its changes are taken back if that is possible. */
  stopScript(error: string): void {
    if (!this.availability.isBusy) return;
    this.undo.rollBack(this.nowMs);
    this.scripts.stop(error);
  }

  // ---- clients ---------------------------------------------------------------------------------------------------

  /** The client is gone. */
  forget(session: Session): void {
    session.closed = true;
    this.clients.remove(session);
    this.memory.forget(session);
    this.waiting.forget(session);
    this.moves.slotImports.forget(session);
    this.tracking.forget(session);
    this.receipts.forget(session);
    this.forgetState(session);
  }

  /** Ends subscriptions, tracking, MONITOR, watches and the transaction of a client. */
  forgetState(session: Session): void {
    this.pubsub.forget(session);
    this.messages.forget(session);
    this.tracking.turnOff(session);
    this.observer.monitors.remove(session);
    this.endTransaction(session);
    this.keyEvents.update();
  }

  /** Nothing is queued or watched any more. */
  endTransaction(session: Session): void {
    session.transaction = null;
    this.clientBudget.count(session);
    this.unwatch(session);
  }

  unwatch(session: Session): void {
    session.watchBroken = false;
    if (session.names.watched.count === 0) return;
    this.watchedKeys.forget(session);
    this.keyEvents.update();
  }

  /** Frees the memory that the tables of names no longer need. To be called between commands. */
  shrinkNames(): void {
    this.pubsub.shrink();
    this.tracking.shrink();
    this.watchedKeys.table.shrink();
    this.waiting.awaitedKeys.table.shrink();
    this.probe.forgetKey();
  }

  /** Closes a client's connection. For all other clients it is gone at once. */
  drop(session: Session): void {
    this.moves.slotImports.dropped(session);
    this.forget(session);
    session.transport.close();
  }
}
