// The source's side of an atomic slot migration. The slots move as a whole: until the end the source serves them, and from then on
// the target does.
//
//   1. ESTABLISH: the target agrees to receive the slots.
//   2. KEYS: all keys are copied. What changes afterwards is sent again, as often as needed. Each batch has a number, and is confirmed.
//   3. When few keys are left, the source holds writes to the slots back, and sends the rest.
//   4. PREPARE: the target has everything, and so have its replicas.
//   5. The source saves that it hands the slots over.
//   6. TAKE: the target takes the slots with a new config epoch. The source releases the waiting clients when it receives that
//      claim on the bus, and redirects them to the target.
//
// If the connection breaks, the next one continues where it ended: batches without a confirmation are sent again, and the target leaves out
// those that it has had.
//
// After TAKE the source does not know whether the target has the slots until it hears from it. It holds writes back until then, so no
// write is lost. If the cluster counts the target as failed, the source keeps the slots, with a config epoch that the target's late
// claim cannot beat. A source that restarts with a saved handover continues from this point.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { type CommandArgument, encodeCommands, ReplyDecoder, ReplyError } from '@slotmesh/resp';

const BATCH_BYTES = 64 * 1024;
/** Bytes that may be on their way without a confirmation. */
const UNCONFIRMED_BYTES_MAX = 1024 * 1024;
/** With so few keys left, writes are held back until these are sent too. It takes some milliseconds. */
const FEW_KEYS = 1000;
/** Writes are held back for this long at most before TAKE. Then clients go on, and the next attempt has less to send. */
const HOLD_MS_MAX = 3000;
const RETRY_MS = 1000;
/** Between two checks whether the handover is saved. */
const SAVE_POLL_MS = 1;
/** After so much time without anything to send the target is told that the source is still there. */
const SILENCE_MS_MAX = 5000;
const ATTEMPTS_MAX = 10;
/** Ends a refusal of a target that does not have the slots, and will not take them. */
const NOT_TAKEN = '; the slots are not taken';
const RESTARTED = 'This node has restarted, and the target has not taken the slots';
const TARGET_LOST = 'The target node has failed, or is not a primary any more';

/** The words of Valkey 9. The last three are final. */
export type SlotExportState =
  | 'connecting'
  | 'snapshotting'
  | 'replicating'
  | 'failover-paused'
  | 'failover-granted'
  | 'success'
  | 'cancelled'
  | 'failed';

/** The keys of the slots, and the clients that write them. */
export interface SlotSource {
  /** The next batch, of about `bytesMax` bytes, valid until the next call. Null: the target has been sent everything. */
  next(bytesMax: number): Uint8Array | null;
  /** A command has been interrupted that may have made a part of its changes. Nothing may be read before it is over. */
  readonly isBusy: boolean;
  /** Every key has been sent once. What is left are changes. */
  readonly isCopied: boolean;
  readonly keysSent: number;
  readonly keysLeft: number;
  /** The target has nothing: everything is to be sent again. */
  startOver(): void;
  /** From now on commands that write to the slots wait. */
  holdWrites(): void;
  releaseWrites(): void;
}

/** Whether the configuration of the cluster is on the disk of this node. `pending`: it is being saved. `failing`: it cannot be saved now. */
export type SaveState = 'saved' | 'pending' | 'failing';

/** The cluster, as the source knows it. */
export interface SlotExportCluster {
  /** `source`: this node is a primary and owns all the slots. */
  owner(): 'source' | 'target' | 'other';
  /** Whether no other node can take this node's place within this time. */
  isOwnerFor(ms: number): boolean;
  /** The target has left the cluster or failed, or a replica has replaced it. */
  isTargetLost(): boolean;
  /** Whether the handover and the config epoch of this node are saved. The target takes a greater one, and this node must know its own after a restart. */
  saveState(): SaveState;
  /**
   * Once this is saved, the target may take the slots. Until `endHandover` this node takes no new config epoch, because it would win
   * the slots back. Returns its present one.
   */
  startHandover(): number;
  /** `isTargetLost`: takes a config epoch that is greater than the one with which the target may have claimed the slots. */
  endHandover(isTargetLost: boolean): void;
}

/** Which slots move, and to whom. */
export interface SlotExportOptions {
  /** 40 hex digits, for this migration alone. */
  readonly name: string;
  /** Id of this node. */
  readonly sourceId: string;
  readonly slots: SlotSet;
  /** Arguments of AUTH; empty: the target needs none. */
  readonly credentials: readonly string[];
  /** The target takes the slots within this time after it has answered PREPARE, or not at all. */
  readonly takeoverMsMax: number;
  readonly source: SlotSource;
  readonly cluster: SlotExportCluster;
  /** This node has restarted during the handover. Writes wait from this time until the outcome is known, and no keys are sent. */
  readonly resumedAtMs?: number | undefined;
}

type Question = 'auth' | 'establish' | 'keys' | 'ack' | 'prepare' | 'take';

/** The source's side of an atomic slot migration. */
export class SlotExport {
  state: SlotExportState = 'connecting';
  /** Why it failed, or what it waits for; '' = nothing to say. */
  message = '';
  /** An operator has stopped the copying for a while. */
  isPaused = false;
  /** Bytes per second; 0 = no limit. Does not hold while writes are held back. */
  rateMax = 0;
  /** Bytes that the target has confirmed. */
  bytesSent = 0;
  /** How long writes were held back, all attempts together. */
  heldMs = 0;
  /** When the target has answered last; 0 = never. */
  answeredAtMs = 0;
  readonly #options: SlotExportOptions;
  #decoder = new ReplyDecoder();
  /** What the target has not answered yet, in order. */
  #questions: Question[] = [];
  #toSend: Uint8Array[] = [];
  /** Batches without a confirmation, oldest first. The first {@link #repeated} of them were sent on this connection. */
  readonly #unconfirmed: Uint8Array[] = [];
  #repeated = 0;
  /** Number of the last batch. */
  #batches = 0;
  /** Number of the last batch with keys that had not been sent before. */
  #copyEnd = 0;
  #isOpen = false;
  #isEstablished = false;
  #isCancelled = false;
  /** The config epoch of this node during the handover; null outside of it. */
  #handoverEpoch: number | null = null;
  /** This node keeps the slots with a new config epoch. Writes wait until that is saved. */
  #isOutbidding = false;
  #heldSinceMs: number | null = null;
  /** The target was asked for PREPARE since writes are held back. */
  #isPreparing = false;
  #attempts = 0;
  #sentAtMs = 0;
  /** No keys are sent before. */
  #waitsUntilMs = 0;
  /** The last look at whether the changes become fewer. */
  #look: { readonly sent: number; readonly left: number } | null = null;

  constructor(options: SlotExportOptions) {
    this.#options = options;
    if (options.resumedAtMs === undefined) return;
    this.#hold(options.resumedAtMs);
    this.state = 'failover-granted';
    // TAKE is not sent again, so the epoch is not needed.
    this.#handoverEpoch = 0;
  }

  get isOver(): boolean {
    return this.state === 'success' || this.state === 'cancelled' || this.state === 'failed';
  }

  /** When {@link next} may have something again, if it has nothing because of the limit or after a failed attempt. */
  get waitsUntilMs(): number {
    return this.#waitsUntilMs;
  }

  // ---- the connection ----------------------------------------------------------------------------------------------

  /** A connection to the target is open. */
  opened(): void {
    const { credentials } = this.#options;
    this.#decoder = new ReplyDecoder();
    this.#questions = [];
    this.#toSend = [];
    this.#repeated = 0;
    this.#isOpen = true;
    this.#isEstablished = false;
    if (credentials.length > 0) this.#ask('auth', ['AUTH', ...credentials]);
    this.#establish();
  }

  #establish(): void {
    const { name, sourceId, slots } = this.#options;
    const ranges = slots.ranges().flatMap(({ start, end }) => [String(start), String(end)]);
    const words = ['SOURCE', sourceId, 'NAME', name, 'FORMAT', 'KEYS', 'SLOTSRANGE', ...ranges];
    this.#ask('establish', ['CLUSTER', 'SYNCSLOTS', 'ESTABLISH', ...words]);
  }

  #ask(question: Question, command: readonly CommandArgument[]): void {
    this.#questions.push(question);
    this.#toSend.push(encodeCommands([command]));
  }

  /** The connection is closed, or could not be opened. */
  closed(nowMs: number): void {
    this.#isOpen = false;
    this.#isEstablished = false;
    this.#toSend = [];
    if (this.isOver || this.state === 'failover-granted') return;
    this.#release(nowMs);
    this.state = 'connecting';
  }

  /** The next bytes to send; null: none now. */
  next(nowMs: number): Uint8Array | null {
    let bytes = this.#next(nowMs);
    if (bytes === null && this.#isEstablished && nowMs - this.#sentAtMs > SILENCE_MS_MAX) {
      // After TAKE this asks whether the target has the slots.
      if (this.state === 'failover-granted') this.#establish();
      else this.#ask('ack', ['CLUSTER', 'SYNCSLOTS', 'ACK']);
      bytes = this.#toSend.shift() ?? null;
    }
    if (bytes !== null) this.#sentAtMs = nowMs;
    return bytes;
  }

  #next(nowMs: number): Uint8Array | null {
    if (this.#isOpen && !this.isOver && !this.#isEstablished && this.#questions.length === 0) {
      if (nowMs < this.#waitsUntilMs) return null;
      this.#establish();
    }
    const first = this.#toSend.shift();
    if (first !== undefined) return first;
    if (this.isOver || !this.#isEstablished || this.state === 'failover-granted') return null;
    if (this.#repeated < this.#unconfirmed.length) {
      this.#questions.push('keys');
      return this.#unconfirmed[this.#repeated++];
    }
    const { source } = this.#options;
    // A key has become large meanwhile. It is copied while clients go on.
    if (this.#heldSinceMs !== null && !source.isCopied) {
      this.#release(nowMs);
      this.state = 'replicating';
    }
    const isHeld = this.#heldSinceMs !== null;
    if (!isHeld && (this.isPaused || nowMs < this.#waitsUntilMs)) return null;
    if (source.isBusy || this.#unconfirmedBytes() >= UNCONFIRMED_BYTES_MAX) return null;
    if (!isHeld && source.isCopied) {
      if (this.state === 'snapshotting') this.state = 'replicating';
      // The target may need a while for the last large collection. Clients go on until it has it.
      const isStored = this.#batches - this.#unconfirmed.length >= this.#copyEnd;
      if (isStored && this.#isAlmostOver()) this.#hold(nowMs);
    }
    return this.#nextBatch(nowMs);
  }

  #unconfirmedBytes(): number {
    return this.#unconfirmed.reduce((sum, { length }) => sum + length, 0);
  }

  #nextBatch(nowMs: number): Uint8Array | null {
    const { source } = this.#options;
    const { isCopied } = source;
    const batch = source.next(BATCH_BYTES);
    if (batch !== null) {
      this.#batches++;
      if (!isCopied) this.#copyEnd = this.#batches;
      const words = ['CLUSTER', 'SYNCSLOTS', 'KEYS', String(this.#batches)];
      const command = encodeCommands([[...words, batch]]);
      this.#unconfirmed.push(command);
      this.#repeated++;
      this.#questions.push('keys');
      if (this.rateMax > 0) {
        const tookMs = (1000 * command.length) / this.rateMax;
        this.#waitsUntilMs = Math.max(nowMs, this.#waitsUntilMs) + tookMs;
      }
      return command;
    }
    const isReady = this.#heldSinceMs !== null && this.#unconfirmed.length === 0;
    if (!isReady || this.#questions.length > 0) return null;
    const { takeoverMsMax, cluster } = this.#options;
    if (this.#handoverEpoch !== null && cluster.saveState() === 'pending') {
      this.#waitsUntilMs = nowMs + SAVE_POLL_MS;
      return null;
    }
    this.#isPreparing = true;
    this.#ask('prepare', ['CLUSTER', 'SYNCSLOTS', 'PREPARE', String(takeoverMsMax)]);
    return this.#toSend.shift() ?? null;
  }

  /** Takes bytes from the target. @throws ProtocolError */
  receive(chunk: Uint8Array, nowMs: number): void {
    this.answeredAtMs = nowMs;
    this.#decoder.push(chunk);
    for (let reply = this.#decoder.next(); reply !== undefined; reply = this.#decoder.next()) {
      const question = this.#questions.shift();
      const error = reply instanceof ReplyError ? reply.message : null;
      if (question !== undefined && !this.isOver && !this.#isOutbidding) {
        this.#answered(question, error, String(reply), nowMs);
      }
    }
  }

  #answered(question: Question, error: string | null, text: string, nowMs: number): void {
    switch (question) {
      case 'auth':
        if (error !== null) this.#refused(`The target has refused AUTH: ${error}`, nowMs);
        break;
      case 'establish':
        this.#established(error, text, nowMs);
        break;
      case 'keys':
        if (error !== null) this.#end('failed', `The target has refused keys: ${error}`, nowMs);
        this.#repeated--;
        this.bytesSent += this.#unconfirmed.shift()?.length ?? 0;
        break;
      case 'ack':
        break;
      case 'prepare':
        // If writes were let go meanwhile, the target does not have everything any more.
        if (!this.#isPreparing) break;
        if (error !== null) this.#tryLater(error, nowMs);
        else this.#grant(nowMs);
        break;
      case 'take':
        // Whether the target has the slots now is for the target to say, also if it has answered with an error.
        if (error !== null) this.#isEstablished = false;
        break;
    }
  }

  #established(error: string | null, text: string, nowMs: number): void {
    if (error !== null) {
      if (this.state === 'failover-granted' && error.endsWith(NOT_TAKEN)) {
        this.#end('failed', `The target has refused the slots: ${error}`, nowMs);
        return;
      }
      // A target that is loading its data, or has no majority, may agree later.
      const isTemporary = /^(LOADING|CLUSTERDOWN|BUSY)\b/.test(error);
      if (isTemporary && this.state !== 'failover-granted') this.#tryLater(error, nowMs);
      else this.#refused(`The target has refused the slots: ${error}`, nowMs);
      return;
    }
    if (text === 'TAKEN') {
      // The target has the slots. The cluster tells this node, which ends the migration.
      this.#waitsUntilMs = nowMs + RETRY_MS;
      return;
    }
    const wasGranted = this.state === 'failover-granted';
    this.#release(nowMs);
    if (this.#isCancelled) this.#end('cancelled', '', nowMs);
    else if (this.#options.resumedAtMs !== undefined) this.#end('failed', RESTARTED, nowMs);
    if (this.isOver) return;
    if (text !== 'CONTINUE') {
      this.#unconfirmed.length = 0;
      this.#batches = 0;
      this.#copyEnd = 0;
      this.#options.source.startOver();
    }
    this.#repeated = 0;
    this.#isEstablished = true;
    this.message = '';
    this.state = this.#options.source.isCopied ? 'replicating' : 'snapshotting';
    if (wasGranted) this.#tryLater('The target has not taken the slots', nowMs);
  }

  /** After TAKE the target may have the slots all the same. The cluster will tell, or the target's next answer. */
  #refused(reason: string, nowMs: number): void {
    if (this.state !== 'failover-granted') {
      this.#end('failed', reason, nowMs);
      return;
    }
    this.message = reason;
    this.#waitsUntilMs = nowMs + RETRY_MS;
  }

  // ---- the end -----------------------------------------------------------------------------------------------------

  /** Whether writes are to be held back now: few keys are left, or sending changes does not make them fewer. */
  #isAlmostOver(): boolean {
    const { keysLeft, keysSent } = this.#options.source;
    if (keysLeft <= FEW_KEYS) return true;
    const before = this.#look;
    if (before !== null && keysSent - before.sent < before.left) return false;
    this.#look = { sent: keysSent, left: keysLeft };
    return before !== null && keysLeft > before.left / 2;
  }

  #hold(nowMs: number): void {
    this.#heldSinceMs = nowMs;
    this.state = 'failover-paused';
    this.#options.source.holdWrites();
  }

  #endHandover(isTargetLost: boolean): void {
    if (this.#handoverEpoch === null) return;
    this.#handoverEpoch = null;
    this.#options.cluster.endHandover(isTargetLost);
  }

  #release(nowMs: number): void {
    this.#endHandover(false);
    if (this.#heldSinceMs === null) return;
    this.heldMs += nowMs - this.#heldSinceMs;
    this.#heldSinceMs = null;
    this.#isPreparing = false;
    this.#look = null;
    this.#options.source.releaseWrites();
  }

  #tryLater(reason: string, nowMs: number): void {
    this.#release(nowMs);
    this.#attempts++;
    if (this.#attempts >= ATTEMPTS_MAX) {
      this.#end('failed', reason, nowMs);
      return;
    }
    this.message = reason;
    // Two nodes that give slots to each other at the same time both have to try again, but not at the same time.
    const jitter = Number.parseInt(this.#options.name.slice(0, 4), 16) / 0x10000;
    this.#waitsUntilMs = nowMs + RETRY_MS * (1 + jitter);
    if (this.#isEstablished) this.state = 'replicating';
  }

  #grant(nowMs: number): void {
    const { cluster, takeoverMsMax } = this.#options;
    // A target that is back may still count as failed. This node would outbid it as soon as it had the slots.
    if (cluster.isTargetLost()) {
      this.#end('failed', TARGET_LOST, nowMs);
      return;
    }
    if (!cluster.isOwnerFor(takeoverMsMax)) {
      this.#tryLater('This node has not heard from a majority of the primaries lately', nowMs);
      return;
    }
    if (cluster.saveState() === 'failing') {
      this.#tryLater('This node cannot save the configuration of the cluster', nowMs);
      return;
    }
    this.#handoverEpoch ??= cluster.startHandover();
    // A save takes some milliseconds. The target is asked for PREPARE again afterwards, so that its time starts then.
    if (cluster.saveState() !== 'saved') return;
    this.state = 'failover-granted';
    this.#ask('take', ['CLUSTER', 'SYNCSLOTS', 'TAKE', String(this.#handoverEpoch)]);
  }

  /** To be called several times a second, and when the cluster's table has changed. */
  watch(nowMs: number): void {
    if (this.isOver) return;
    const { cluster } = this.#options;
    const isGranted = this.state === 'failover-granted';
    const owner = cluster.owner();
    if (owner === 'target' && isGranted) this.#end('success', '', nowMs);
    else if (owner !== 'source') {
      this.#end('failed', 'The slots are no longer owned by this node', nowMs);
    } else if (this.#isOutbidding || cluster.isTargetLost()) {
      if (!isGranted || this.#outbid()) this.#end('failed', TARGET_LOST, nowMs);
    } else if (
      !isGranted &&
      this.#heldSinceMs !== null &&
      nowMs - this.#heldSinceMs > HOLD_MS_MAX
    ) {
      this.#tryLater('Clients write faster than the target takes the changes', nowMs);
    }
  }

  /** Takes a config epoch that a late claim of the target cannot beat. True when clients may go on. */
  #outbid(): boolean {
    const { cluster } = this.#options;
    if (!this.#isOutbidding) {
      // This node may be the one that was cut off. A majority reports the target's claim with its answers.
      if (!cluster.isOwnerFor(0)) return false;
      this.#isOutbidding = true;
      this.#endHandover(true);
    }
    return cluster.saveState() !== 'pending';
  }

  /** Ends the migration; the slots stay. After TAKE it ends when the target has said that it does not have them. */
  cancel(nowMs: number): void {
    this.#isCancelled = true;
    if (!this.isOver && this.state !== 'failover-granted') this.#end('cancelled', '', nowMs);
  }

  #end(state: 'success' | 'cancelled' | 'failed', message: string, nowMs: number): void {
    this.state = state;
    this.message = message;
    this.#release(nowMs);
    this.#unconfirmed.length = 0;
    if (state !== 'success') this.#toSend = [encodeCommands([['CLUSTER', 'SYNCSLOTS', 'CANCEL']])];
  }
}
