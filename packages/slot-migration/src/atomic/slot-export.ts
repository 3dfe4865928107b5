// The source's side of an atomic slot migration. The slots move as a whole: until the end the source serves them, and from then on
// the target does.
//
//   1. ESTABLISH: the target agrees to receive the slots, if it has all databases that they use.
//   2. KEYS: all keys are copied. What changes afterwards is sent again, as often as needed. Each batch has a number, and is confirmed.
//      Writers that outrun the link are slowed down (write-throttle.ts).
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
//
// With durable writes a SlotCommit takes the place of steps 5 and 6. The source sends nothing after the answer to PREPARE.

import { type CommandArgument, encodeCommands, ReplyDecoder, ReplyError } from '@slotmesh/resp';
import { withoutArguments } from '@slotmesh/resp/internal';
import { BatchWindow } from './batch-window.ts';
import {
  type SlotCommit,
  type SlotExportOptions,
  type SlotExportState,
  slotExportOptionsOf,
} from './slot-export-contract.ts';
import { WriteThrottle } from './write-throttle.ts';

const BATCH_BYTES = 64 * 1024;
/** The target stores the first batches before its code is compiled, at a tenth of its later speed. */
const FIRST_BATCH_BYTES = 8 * 1024;
const FIRST_BATCHES_BYTES = 256 * 1024;
/** Changes pile up only while nothing can be sent. The migration fails when they take this much memory. */
const CHANGES_BYTES_MAX = 256 * 1024 * 1024;
/** With so few keys left, writes are held back until these are sent too. It takes some milliseconds. */
const FEW_KEYS = 1000;
/** Writes are held back for this long at most before TAKE. Then clients go on, and the next attempt has less to send. */
const HOLD_MS_MAX = 3000;
/** A record takes several syncs, and a repeat makes slow disks no faster. So each attempt that has waited in vain doubles the limit, up to this. */
const RECORD_MS_MAX = 48_000;
const RETRY_MS = 1000;
/** Between two checks whether the handover is saved. */
const SAVE_POLL_MS = 1;
/** After so much time without anything to send the target is told that the source is still there. */
const ACK_INTERVAL_MS = 1000;
/** Timeout for the target's claim after TAKE. When it expires, the source asks the target. */
const CLAIM_MS_MAX = 5000;
const ATTEMPTS_MAX = 10;
/** Ends a refusal of a target that does not have the slots, and will not take them. */
const NOT_TAKEN = '; the slots are not taken';
const RESTARTED = 'This node has restarted, and the target has not taken the slots';
/** Errors of a target that may agree later: it loads its data, has no majority, or runs a long script. */
const TEMPORARY = /^(LOADING|CLUSTERDOWN|BUSY)\b/;
/** The target is deleting old keys of the slots. That ends by itself, so it does not count as an attempt. */
const DELETING = 'BUSY The target is deleting';

// Messages begin with the words of Valkey 9, which tools look for. These say that the cause is at the target.
const TARGET_LEFT = 'Connection lost to target';
const TARGET_LOST = `${TARGET_LEFT}: the target node has failed, or is not a primary any more`;
const BACKLOG_FULL = `${TARGET_LEFT}: its unconfirmed changes exceed the client-output-buffer-limit of replicas`;
const TOO_MANY_CHANGES = 'The changes that wait to be sent take more than 256 MB';
const NOT_LEADING = 'This node has stopped leading its shard, whose record decides about the slots';
const NOT_RECORDED = "The target's shard has not recorded the move in time";
const NOT_TAKEN_IN_TIME = 'Unpaused before migration completed: the target has not taken the slots';

type Question = 'auth' | 'establish' | 'keys' | 'parts' | 'ack' | 'copied' | 'prepare' | 'take';

/** The source's side of an atomic slot migration. */
export class SlotExport {
  state: SlotExportState = 'connecting';
  /** Why it failed, or what it waits for; '' = nothing to say. */
  message = '';
  /** An operator has stopped the copying for a while. */
  isPaused = false;
  /** Bytes per second; 0 = no limit. Does not hold while writes are held back. */
  rateMax = 0;
  /** A delay for each key of the first copy, for tests. */
  keyDelayMs = 0;
  /** The migration fails if the target does not reply within this timeout. */
  silenceMsMax: number = Number.POSITIVE_INFINITY;
  /** The migration fails if the target has not taken the slots within this time after TAKE. Clients still wait until the target has said so. */
  grantMsMax: number = Number.POSITIVE_INFINITY;
  /** The migration fails if {@link backlogBytes} exceeds this; 0 = no limit. */
  backlogBytesMax = 0;
  /** For tests: the migration waits before step 3, or before step 6. */
  stopsBeforePause = false;
  stopsBeforeTake = false;
  /** Bytes that the target has confirmed. */
  bytesSent = 0;
  /** How long writes were held back, all attempts together. */
  heldMs = 0;
  /** When the target has answered last; 0 = never. */
  answeredAtMs = 0;
  /** For how long the shards may take to record the move. @internal */
  recordMsMax: number = HOLD_MS_MAX;
  readonly #options: SlotExportOptions;
  #decoder = new ReplyDecoder();
  /** What the target has not answered yet, in order. */
  #questions: Question[] = [];
  #toSend: Uint8Array[] = [];
  #window = new BatchWindow();
  readonly #throttle: WriteThrottle;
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
  /** The argument of PREPARE that a commit has given for this attempt. */
  #offer: string | null = null;
  #isTakeDue = false;
  #grantedAtMs = 0;
  #watchedSinceMs: number | null = null;
  #attempts = 0;
  #sentAtMs = 0;
  /** No keys are sent before. */
  #waitsUntilMs = 0;
  /** The end of the pause after a failed attempt. */
  #retryAtMs = 0;
  /** The last look at whether the changes become fewer. */
  #look: { readonly sent: number; readonly left: number } | null = null;

  constructor(given: SlotExportOptions) {
    const options = slotExportOptionsOf(given);
    this.#options = options;
    this.#throttle = new WriteThrottle(options.source);
    if (options.resumedAtMs === undefined) return;
    this.#hold(options.resumedAtMs);
    this.state = 'failover-granted';
    // TAKE is not sent again, so the epoch is not needed.
    this.#handoverEpoch = 0;
  }

  get isOver(): boolean {
    return this.state === 'success' || this.state === 'cancelled' || this.state === 'failed';
  }

  /** Bytes of changes that the target has not confirmed. The first copy does not count. */
  get backlogBytes(): number {
    return this.#window.changesBytes;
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
    this.#window.rewind();
    this.#isOpen = true;
    this.#isEstablished = false;
    if (credentials.length > 0) this.#ask('auth', ['AUTH', ...credentials]);
    this.#establish();
  }

  #establish(): void {
    const { name, sourceId, slots, source } = this.#options;
    const ranges = slots.ranges().flatMap(({ start, end }) => [String(start), String(end)]);
    const words = ['SOURCE', sourceId, 'NAME', name, 'FORMAT', 'KEYS', 'SLOTSRANGE', ...ranges];
    // Older targets refuse the option. After TAKE the source only asks for the outcome, and must get an answer.
    const count = this.state === 'failover-granted' ? 1 : (source.databaseCount ?? 1);
    if (count > 1) words.push('DATABASES', String(count));
    if (this.#options.commit !== undefined) words.push('DURABLE', 'YES');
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
    this.#isTakeDue = false;
    this.#toSend = [];
    if (this.isOver || this.state === 'failover-granted') return;
    this.#release(nowMs);
    this.state = 'connecting';
  }

  /** The next bytes to send; null: none now. */
  next(nowMs: number): Uint8Array | null {
    if (this.state === 'failover-granted' && this.#options.commit !== undefined) return null;
    let bytes = this.#next(nowMs);
    const isGranted = this.state === 'failover-granted';
    const claimMs = isGranted ? Math.min(CLAIM_MS_MAX, this.grantMsMax) : 0;
    const isDue = nowMs - this.#sentAtMs > Math.max(ACK_INTERVAL_MS, claimMs);
    if (bytes === null && this.#isEstablished && isDue) {
      // After TAKE this asks whether the target has the slots.
      if (isGranted) this.#establish();
      else this.#ask('ack', ['CLUSTER', 'SYNCSLOTS', 'ACK']);
      bytes = this.#toSend.shift() ?? null;
    }
    if (bytes !== null) this.#sentAtMs = nowMs;
    return bytes;
  }

  #next(nowMs: number): Uint8Array | null {
    this.#endIfFlushed(nowMs);
    if (this.#isTakeDue && !this.stopsBeforeTake) {
      this.#isTakeDue = false;
      this.#ask('take', ['CLUSTER', 'SYNCSLOTS', 'TAKE', String(this.#handoverEpoch)]);
    }
    if (this.#isOpen && !this.isOver && !this.#isEstablished && this.#questions.length === 0) {
      if (nowMs < this.#waitsUntilMs) return null;
      this.#establish();
    }
    const first = this.#toSend.shift();
    if (first !== undefined) return first;
    if (this.isOver || !this.#isEstablished || this.state === 'failover-granted') return null;
    const repeated = this.#window.repeat();
    if (repeated !== null) {
      this.#questions.push('keys');
      return repeated;
    }
    const { source } = this.#options;
    // A key has become large meanwhile. It is copied while clients go on.
    if (this.#heldSinceMs !== null && !source.isCopied) {
      this.#release(nowMs);
      this.state = 'replicating';
    }
    const isHeld = this.#heldSinceMs !== null;
    this.#updateThrottle(nowMs);
    const isUrgent = isHeld || this.#throttle.isHolding;
    if (!isUrgent && (this.isPaused || nowMs < this.#waitsUntilMs)) return null;
    if (source.isBusy || this.#window.isFull) return null;
    if (!isHeld && source.isCopied) {
      if (this.state === 'snapshotting') this.state = 'replicating';
      // The target may need a while for the last large collection. Clients go on until it has it.
      const isStored = this.#window.isCopyStored;
      const isDue = isStored && !this.stopsBeforePause && this.#isAlmostOver();
      if (isDue && this.#mayHold()) this.#hold(nowMs);
      else if (isStored && source.keysLeft === 0 && this.#throttle.isHolding) {
        // The last step has to wait for something else than the writers.
        this.#throttle.forgive();
        this.#updateThrottle(nowMs);
      } else if (isStored && this.state === 'replicating' && !this.#questions.includes('copied')) {
        this.#ask('copied', ['CLUSTER', 'SYNCSLOTS', 'SNAPSHOT-EOF']);
        return this.#toSend.shift() ?? null;
      }
    }
    return this.#nextBatch(nowMs);
  }

  /** Writers wait only while that helps: not for a target that is away or silent, and not during a pause. */
  #updateThrottle(nowMs: number): void {
    if (this.#heldSinceMs !== null) return;
    const isAnswering = this.#isEstablished && nowMs - this.answeredAtMs <= HOLD_MS_MAX;
    const isSending = isAnswering && !this.isOver && !this.isPaused && nowMs >= this.#retryAtMs;
    this.heldMs += this.#throttle.update(isSending, nowMs);
  }

  #nextBatch(nowMs: number): Uint8Array | null {
    const { source } = this.#options;
    const { isCopied, keysSent } = source;
    const window = this.#window;
    const bytesMax = this.bytesSent < FIRST_BATCHES_BYTES ? FIRST_BATCH_BYTES : BATCH_BYTES;
    const batch = window.hasOpenBatch ? null : source.next(bytesMax);
    if (batch !== null) {
      window.add(batch, !isCopied);
      this.#throttle.sent(batch.length, source.causedBytes ?? 0);
    }
    if (window.mustAskForParts) {
      if (!this.#questions.includes('parts')) this.#ask('parts', ['CLUSTER', 'SYNCSLOTS', 'PARTS']);
      return this.#toSend.shift() ?? null;
    }
    const command = window.next();
    if (command !== null) {
      this.#questions.push('keys');
      let tookMs = this.rateMax > 0 ? (1000 * command.length) / this.rateMax : 0;
      if (!isCopied) tookMs += this.keyDelayMs * (source.keysSent - keysSent);
      if (tookMs > 0) {
        // The limit does not apply while writers wait, so it builds up no debt then.
        const fromMs = this.#throttle.isHolding ? nowMs : Math.max(nowMs, this.#waitsUntilMs);
        this.#waitsUntilMs = fromMs + tookMs;
      }
      return command;
    }
    const isReady = this.#heldSinceMs !== null && window.isEmpty;
    if (!isReady || this.#questions.length > 0) return null;
    const { takeoverMsMax, cluster } = this.#options;
    if (this.#handoverEpoch !== null && cluster.saveState() === 'pending') {
      this.#waitsUntilMs = nowMs + SAVE_POLL_MS;
      return null;
    }
    this.#isPreparing = true;
    this.#ask('prepare', ['CLUSTER', 'SYNCSLOTS', 'PREPARE', this.#offer ?? String(takeoverMsMax)]);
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
        if (error !== null)
          this.#refused(`Failed to AUTH to target node: ${withoutArguments(error)}`, nowMs);
        break;
      case 'establish':
        this.#established(error, text, nowMs);
        break;
      case 'keys':
        this.bytesSent += this.#window.confirm();
        if (error !== null) this.#end('failed', `${TARGET_LEFT}: ${error}`, nowMs);
        break;
      case 'parts':
        if (error === null || error === 'ERR syntax error')
          this.#window.takesParts = error === null;
        else this.#end('failed', `${TARGET_LEFT}: ${error}`, nowMs);
        break;
      case 'ack':
        if (error !== null && !TEMPORARY.test(error))
          this.#refused(`${TARGET_LEFT}: ${error}`, nowMs);
        break;
      case 'copied':
        // The step only changes what the nodes show, so it does not matter that older targets refuse it.
        if (this.state === 'replicating') this.state = 'waiting-to-pause';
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
      const reason = this.#refusalText(error);
      if (this.state === 'failover-granted' && !error.endsWith(NOT_TAKEN))
        this.#refused(reason, nowMs);
      else if (TEMPORARY.test(error)) this.#tryLater(error, nowMs);
      else this.#end('failed', reason, nowMs);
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
    else if (wasGranted && nowMs - this.#grantedAtMs > this.grantMsMax) {
      this.#end('failed', NOT_TAKEN_IN_TIME, nowMs);
    }
    if (this.isOver) return;
    if (text !== 'CONTINUE') {
      this.#window = new BatchWindow();
      this.#throttle.forgive();
      this.#options.source.startOver();
    }
    this.#window.rewind();
    this.#isEstablished = true;
    this.message = '';
    this.state = this.#options.source.isCopied ? 'replicating' : 'snapshotting';
    if (wasGranted) this.#tryLater('The target has not taken the slots', nowMs);
  }

  #refusalText(error: string): string {
    if (error.startsWith('ERR The import has ended')) return `${TARGET_LEFT}: ${error}`;
    const isTooOld = error === 'ERR syntax error' && (this.#options.source.databaseCount ?? 1) > 1;
    const reason = isTooOld ? 'its version has only database 0, and the slots use others' : error;
    return `The target has refused the slots: ${reason}`;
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
    // Writers wait already, and without the time limit of the last step.
    if (this.#throttle.isHolding) return keysLeft === 0;
    if (keysLeft <= FEW_KEYS) return true;
    const before = this.#look;
    if (before !== null && keysSent - before.sent < before.left) return false;
    this.#look = { sent: keysSent, left: keysLeft };
    return before !== null && keysLeft > before.left / 2;
  }

  /** A shard with durable writes ends one move at a time. */
  #mayHold(): boolean {
    const { commit, source } = this.#options;
    if (commit === undefined) return true;
    this.#offer = commit.offer();
    // A later read could see a key expire, and the target would not learn of that.
    if (this.#offer !== null) source.holdReads?.();
    return this.#offer !== null;
  }

  #hold(nowMs: number): void {
    this.heldMs += this.#throttle.handOver(nowMs);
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
    this.#isTakeDue = false;
    this.#endHandover(false);
    this.heldMs += this.#throttle.update(false, nowMs);
    if (this.#heldSinceMs === null) return;
    this.#options.commit?.withdraw();
    this.heldMs += nowMs - this.#heldSinceMs;
    this.#heldSinceMs = null;
    this.#isPreparing = false;
    this.#look = null;
    this.#options.source.releaseWrites();
  }

  #tryLater(reason: string, nowMs: number): void {
    this.#release(nowMs);
    if (reason === NOT_RECORDED) this.recordMsMax = Math.min(2 * this.recordMsMax, RECORD_MS_MAX);
    if (!reason.startsWith(DELETING)) this.#attempts++;
    if (this.#attempts >= ATTEMPTS_MAX) {
      this.#end('failed', reason, nowMs);
      return;
    }
    this.message = reason;
    // Two nodes that give slots to each other at the same time both have to try again, but not at the same time.
    const jitter = Number.parseInt(this.#options.name.slice(0, 4), 16) / 0x10000;
    this.#waitsUntilMs = nowMs + RETRY_MS * (1 + jitter);
    this.#retryAtMs = this.#waitsUntilMs;
    if (this.#isEstablished) this.state = 'replicating';
  }

  #grant(nowMs: number): void {
    const { cluster, takeoverMsMax, commit } = this.#options;
    if (commit !== undefined) {
      this.state = 'failover-granted';
      if (!this.stopsBeforeTake) commit.confirm();
      return;
    }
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
    this.#grantedAtMs = nowMs;
    this.#isTakeDue = true;
  }

  /** The target still has the flushed keys, so it must not take the slots. No client can flush while writes are held back. */
  #endIfFlushed(nowMs: number): void {
    if (this.#options.source.isFlushed === true) this.fail('Data was flushed', nowMs);
  }

  /** To be called several times a second, and when the cluster's table has changed. */
  watch(nowMs: number): void {
    this.#watchOwners(nowMs);
    this.#endIfFlushed(nowMs);
    this.#watchedSinceMs ??= nowMs;
    if (nowMs - Math.max(this.answeredAtMs, this.#watchedSinceMs) > this.silenceMsMax) {
      this.fail('Timed out after too long with no interaction', nowMs);
    } else if (this.backlogBytesMax > 0 && this.backlogBytes > this.backlogBytesMax) {
      this.fail(BACKLOG_FULL, nowMs);
    } else if ((this.#options.source.changesBytes ?? 0) > CHANGES_BYTES_MAX) {
      this.fail(TOO_MANY_CHANGES, nowMs);
    }
    this.#updateThrottle(nowMs);
  }

  #watchOwners(nowMs: number): void {
    if (this.isOver) return;
    const { cluster, commit } = this.#options;
    const isGranted = this.state === 'failover-granted';
    if (commit !== undefined && this.#watchCommit(commit, nowMs)) return;
    const owner = cluster.owner();
    if (owner === 'target' && isGranted) this.#end('success', '', nowMs);
    else if (owner !== 'source') {
      this.#end('failed', 'Slots are no longer owned by myself', nowMs);
    } else if (this.#isOutbidding || cluster.isTargetLost()) {
      if (!isGranted || this.#outbid()) this.#end('failed', TARGET_LOST, nowMs);
    } else if (
      !isGranted &&
      this.#heldSinceMs !== null &&
      nowMs - this.#heldSinceMs > (this.#isPreparing ? this.recordMsMax : HOLD_MS_MAX)
    ) {
      // The next attempt sends the backlog while writers wait, however long that takes.
      if (!this.#window.isEmpty) this.#throttle.exhaust();
      if (commit !== undefined && this.#isPreparing) this.#tryLater(NOT_RECORDED, nowMs);
      else this.#tryLater('Clients write faster than the target takes the changes', nowMs);
    }
  }

  /** True if the commit decides alone what happens next. */
  #watchCommit(commit: SlotCommit, nowMs: number): boolean {
    if (this.state !== 'failover-granted') {
      const obstacle = commit.obstacle();
      if (obstacle !== null) this.#end('failed', obstacle, nowMs);
      return this.isOver;
    }
    const outcome = commit.outcome();
    const isLate = nowMs - (this.#heldSinceMs ?? nowMs) > this.recordMsMax;
    if (outcome === 'taken') this.#end('success', '', nowMs);
    else if (outcome === 'unknown') this.#end('failed', NOT_LEADING, nowMs);
    else if ((this.#isCancelled || isLate) && commit.withdraw()) {
      this.state = 'connecting';
      if (this.#isCancelled) this.#end('cancelled', '', nowMs);
      else this.#tryLater(NOT_RECORDED, nowMs);
    } else if (!this.stopsBeforeTake) commit.confirm();
    return true;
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

  /** Ends the migration; the slots stay. Has no effect after TAKE, when only the target knows the outcome. */
  fail(message: string, nowMs: number): void {
    if (!this.isOver && this.state !== 'failover-granted') this.#end('failed', message, nowMs);
  }

  #end(state: 'success' | 'cancelled' | 'failed', message: string, nowMs: number): void {
    this.state = state;
    this.message = message;
    this.#release(nowMs);
    this.#window = new BatchWindow();
    if (state !== 'success') this.#toSend = [encodeCommands([['CLUSTER', 'SYNCSLOTS', 'CANCEL']])];
  }
}
