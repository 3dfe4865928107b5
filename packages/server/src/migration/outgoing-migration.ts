// One atomic migration of slots from this node: its connection, which is opened again whenever it breaks, and its figures.

import type { SlotExportStep, SlotMigrationFacts, SlotReader } from '@slotmesh/commands';
import type { SlotSet } from '@slotmesh/crc16-slots';
import { ProtocolError } from '@slotmesh/resp';
import { type SaveState, SlotExport, type SlotExportCluster } from '@slotmesh/slot-migration';
import { NO_NODE, type NodeIndex } from '@slotmesh/topology';
import type { ClusterNode } from '../cluster/cluster-node.ts';
import type { Config } from '../config/config.ts';
import type { Connection, ConnectionHandler, Host, Timer } from '../runtime/host.ts';
import { nodeCredentials } from '../security/node-login.ts';
import { replicationPort } from '../security/node-ports.ts';
import { connectToMember, type ExpectedPeer } from '../security/peer-check.ts';

const RECONNECT_MS = 500;
/** A target that answers nothing for so long has to be connected again. */
const SILENCE_MS_MAX = 10_000;
/** The share of a turn, like that of a client. With one small batch a turn, busy clients would starve the migration. */
const TURN_MS = 1;
const TURN_BYTES = 32 * 1024;
const RATE_PERIOD_MS = 1000;
/** Of the node timeout: a primary in contact with a majority is sure of its slots for longer than that. */
const TAKEOVER_SHARE = 1 / 8;
/** Of the words of `client-output-buffer-limit`. */
const REPLICA_HARD_LIMIT = 5;

/** The directives that {@link OutgoingMigration.readSettings} reads. */
export const MIGRATION_DIRECTIVES = [
  'slotmesh-slot-migration-rate',
  'rdb-key-save-delay',
  'repl-timeout',
  'cluster-manual-failover-timeout',
  'client-output-buffer-limit',
] as const;

export interface OutgoingMigrationParts {
  readonly host: Host;
  readonly config: Config;
  readonly cluster: () => ClusterNode;
  readonly readSlots: (slots: SlotSet) => SlotReader;
  /** Shows a connection in CLIENT LIST, until the returned function is called. */
  readonly listConnection: (connection: Connection, killed: () => void) => () => void;
  /** Steps before which DEBUG SLOTMIGRATION stops the migration. */
  readonly stops: ReadonlySet<SlotExportStep>;
  /** Asks for a call of {@link OutgoingMigration.watch}. */
  readonly ended: () => void;
  /** 40 hex digits. */
  readonly name: string;
  readonly slots: SlotSet;
  readonly targetId: string;
  /** The node has started with a saved handover of these slots. */
  readonly isResumed: boolean;
}

export class OutgoingMigration implements ConnectionHandler, SlotExportCluster {
  readonly #parts: OutgoingMigrationParts;
  readonly #reader: SlotReader;
  readonly #rules: SlotExport;
  readonly #credentials: readonly string[];
  readonly #createdAtMs: number;
  #connection: Connection | null = null;
  /** Where the last connection leads. */
  #address = { host: '', port: 0 };
  #timer: Timer | null = null;
  #state = '';
  #updatedAtMs: number;
  #heardAtMs: number;
  /** Monotonic times. */
  #connectedAtMs = 0;
  #measured = { atMs: 0, bytes: 0, perSecond: 0 };
  #isSending = false;
  /** The target has accepted a connection, or has been silent to the attempt. */
  #mayBeThere = false;
  #unlist: (() => void) | null = null;

  constructor(parts: OutgoingMigrationParts) {
    const { host, config, cluster, name, slots } = parts;
    const { topology } = cluster();
    this.#parts = parts;
    this.#createdAtMs = host.time.wallMs();
    this.#updatedAtMs = this.#createdAtMs;
    this.#heardAtMs = this.#createdAtMs;
    this.#reader = parts.readSlots(slots);
    this.#credentials = nodeCredentials(config);
    this.#rules = new SlotExport({
      name,
      sourceId: topology.idOf(topology.self),
      slots,
      credentials: this.#credentials,
      takeoverMsMax: Math.floor(config.number('cluster-node-timeout') * TAKEOVER_SHARE),
      source: this.#reader,
      cluster: this,
      commit: cluster().durable?.commitOf(name, slots),
      resumedAtMs: parts.isResumed ? this.#nowMs() : undefined,
    });
    if (parts.isResumed) this.#reader.holdReads();
    this.readSettings();
    this.#connect();
  }

  get slots(): SlotSet {
    return this.#parts.slots;
  }

  readSettings(): void {
    const { config, stops } = this.#parts;
    const rules = this.#rules;
    rules.rateMax = config.number('slotmesh-slot-migration-rate');
    rules.keyDelayMs = Math.max(0, config.number('rdb-key-save-delay')) / 1000;
    rules.silenceMsMax = config.number('repl-timeout') * 1000;
    rules.grantMsMax = config.number('cluster-manual-failover-timeout');
    rules.backlogBytesMax = Number(config.words('client-output-buffer-limit')[REPLICA_HARD_LIMIT]);
    rules.stopsBeforePause = stops.has('pause');
    rules.stopsBeforeTake = stops.has('failover');
  }

  facts(): SlotMigrationFacts {
    const { name, slots, targetId } = this.#parts;
    const { state, message, isPaused, bytesSent, heldMs } = this.#rules;
    const { topology } = this.#parts.cluster();
    return {
      ...{ name, operation: 'EXPORT', slots, targetId, state },
      sourceId: topology.idOf(topology.self),
      createdAtMs: this.#createdAtMs,
      updatedAtMs: this.#updatedAtMs,
      heardAtMs: this.#heardAtMs,
      message: isPaused && message === '' ? 'paused' : message,
      keysDone: this.#reader.keysSent,
      keysLeft: this.#rules.isOver ? 0 : this.#reader.keysLeft,
      bytesDone: bytesSent,
      changesBytes: this.#reader.changesBytes + this.#rules.backlogBytes,
      bytesPerSecond: this.#rules.isOver ? 0 : this.#measured.perSecond,
      writePauseMs: heldMs,
    };
  }

  // ---- what the rules ask ------------------------------------------------------------------------------------------

  get #target(): NodeIndex {
    return this.#parts.cluster().topology.find(this.#parts.targetId);
  }

  owner(): 'source' | 'target' | 'other' {
    const { topology } = this.#parts.cluster();
    const { slots } = this.#parts;
    if (topology.isPrimary(topology.self) && topology.slotsOf(topology.self).includes(slots)) {
      return 'source';
    }
    const target = this.#target;
    return target !== NO_NODE && topology.slotsOf(target).includes(slots) ? 'target' : 'other';
  }

  isOwnerFor(ms: number): boolean {
    return this.#parts.cluster().isPrimaryFor(ms);
  }

  isTargetLost(): boolean {
    const { topology } = this.#parts.cluster();
    const target = this.#target;
    if (target === NO_NODE || topology.isFail(target)) return true;
    if (!topology.isReplica(target)) return false;
    // The replica that has replaced the target has its slots. It has not announced them before it is a primary here.
    const successor = topology.primaryOf(target);
    return successor !== NO_NODE && topology.isPrimary(successor);
  }

  saveState(): SaveState {
    return this.#parts.cluster().saveState;
  }

  startHandover(): number {
    const { cluster, slots, targetId } = this.#parts;
    this.#reader.holdReads();
    cluster().execute({ kind: 'startHandover', slots, targetId });
    const { topology } = cluster();
    return topology.configEpochOf(topology.self);
  }

  endHandover(isTargetLost: boolean): void {
    const { cluster, slots } = this.#parts;
    cluster().execute({ kind: 'endHandover', slots, isTargetLost });
  }

  // ---- orders ------------------------------------------------------------------------------------------------------

  pause(isPaused: boolean): void {
    this.#rules.isPaused = isPaused;
    this.#goOn();
  }

  cancel(): void {
    this.#rules.cancel(this.#nowMs());
    this.#goOn();
  }

  /** To be called several times a second. True if the migration is over. */
  watch(): boolean {
    const nowMs = this.#nowMs();
    this.#rules.watch(nowMs);
    this.#measure(nowMs);
    const heardAtMs = Math.max(this.#rules.answeredAtMs, this.#connectedAtMs);
    const silenceMsMax = Math.max(SILENCE_MS_MAX, 2 * this.#rules.recordMsMax);
    const isSilent = nowMs - heardAtMs > silenceMsMax && !this.#rules.isPaused;
    if (isSilent || this.#hasMoved()) {
      this.#mayBeThere = true;
      this.#connection?.destroy();
    }
    this.#goOn();
    if (!this.#rules.isOver) return false;
    this.close();
    return true;
  }

  /** Another node may have the address now to which the connection leads. */
  #hasMoved(): boolean {
    const target = this.#target;
    if (target === NO_NODE) return false;
    const { host, port } = this.#addressOf(target);
    return host !== this.#address.host || port !== this.#address.port;
  }

  /** Ends the connection when it has sent everything. */
  close(): void {
    this.#timer?.cancel();
    this.#reader.close();
    this.#unlist?.();
    const connection = this.#connection;
    if (connection === null) return;
    const last = this.#rules.isOver ? this.#rules.next(this.#nowMs()) : null;
    if (last !== null) connection.write(last);
    connection.end();
  }

  #measure(nowMs: number): void {
    const { atMs, bytes } = this.#measured;
    if (nowMs - atMs < RATE_PERIOD_MS) return;
    const { bytesSent } = this.#rules;
    const perSecond = atMs === 0 ? 0 : (1000 * (bytesSent - bytes)) / (nowMs - atMs);
    this.#measured = { atMs: nowMs, bytes: bytesSent, perSecond };
  }

  #nowMs(): number {
    return this.#parts.host.time.monotonicMs();
  }

  // ---- the connection ----------------------------------------------------------------------------------------------

  #connect(): void {
    const target = this.#target;
    // A target that has left the cluster ends the migration: see `watch`.
    if (target === NO_NODE) return;
    this.#connectedAtMs = this.#nowMs();
    this.#address = this.#addressOf(target);
    const { host, cluster, targetId } = this.#parts;
    const expected: ExpectedPeer = {
      ...{ members: cluster(), id: targetId, credentials: this.#credentials },
      question: ['CLUSTER', 'SYNCSLOTS', 'MYID'],
      accepted: () => {
        this.#mayBeThere = true;
      },
      rejected: (reason) => this.#rejected(reason),
    };
    this.#connection = connectToMember(host, this.#address, expected, this);
  }

  /** A target that has answered before may come back, at this address or another one. */
  #rejected(reason: string): void {
    if (this.#rules.isOver) return;
    const message = `Unable to connect to target node: ${reason}`;
    this.#rules.message = message;
    if (this.#rules.answeredAtMs === 0) this.#rules.fail(message, this.#nowMs());
  }

  #addressOf(node: NodeIndex): { host: string; port: number } {
    const address = this.#parts.cluster().topology.addressOf(node);
    return { host: address.host, port: replicationPort(this.#parts.config, address) };
  }

  /** Sends the batches of one turn, and goes on in a later turn, so that clients are served in between. */
  #goOn(): void {
    this.#noteState();
    const connection = this.#connection;
    if (this.#isSending || connection === null || connection.unsentBytes > 0) return;
    const nowMs = this.#nowMs();
    let sentBytes = 0;
    do {
      const bytes = this.#rules.next(nowMs);
      this.#noteState();
      if (bytes === null) break;
      connection.write(bytes);
      sentBytes += bytes.length;
    } while (sentBytes < TURN_BYTES && this.#nowMs() - nowMs < TURN_MS);
    if (sentBytes === 0) {
      this.#waitForRate(nowMs);
      return;
    }
    this.#isSending = true;
    this.#parts.host.time.soon(() => {
      this.#isSending = false;
      this.#goOn();
    });
  }

  #waitForRate(nowMs: number): void {
    const delayMs = this.#rules.waitsUntilMs - nowMs;
    this.#timer?.cancel();
    this.#timer = null;
    if (delayMs > 0 && !this.#rules.isOver) {
      this.#timer = this.#parts.host.time.after(delayMs, () => this.#goOn());
    }
  }

  #noteState(): void {
    if (this.#rules.state === this.#state) return;
    this.#state = this.#rules.state;
    this.#updatedAtMs = this.#parts.host.time.wallMs();
    // A tool that sees the end may start the next migration at once.
    if (this.#rules.isOver) this.#parts.host.time.soon(this.#parts.ended);
  }

  onOpened(): void {
    const connection = this.#connection;
    // The migration may have ended while the connection was being opened.
    if (connection === null || this.#rules.isOver) return;
    this.#unlist = this.#parts.listConnection(connection, () => {
      this.#rules.fail('Connection lost to target: CLIENT KILL has closed it', this.#nowMs());
      if (!this.#rules.isOver) connection.destroy();
    });
    this.#rules.opened();
    this.#goOn();
  }

  onData(chunk: Uint8Array): void {
    this.#heardAtMs = this.#parts.host.time.wallMs();
    try {
      this.#rules.receive(chunk.slice(), this.#nowMs());
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#connection?.destroy();
      return;
    }
    this.#goOn();
  }

  onDrained(): void {
    this.#goOn();
  }

  onClosed(): void {
    this.#connection = null;
    this.#unlist?.();
    this.#rules.closed(this.#nowMs());
    if (!this.#mayBeThere) {
      this.#rules.fail('Unable to connect to target node: Connection refused', this.#nowMs());
    }
    if (this.#rules.isOver) return;
    this.#timer?.cancel();
    this.#timer = this.#parts.host.time.after(RECONNECT_MS, () => this.#connect());
  }
}
