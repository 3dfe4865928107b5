// Serves the replicas of this node. A replica can have replicas too: they get the stream of its primary byte for byte, so
// they can continue with any node of the same history.

import { assert } from '@slotmesh/machine';
import { type Arguments, encodeCommand } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import type { Context } from './context.ts';
import type { PartialRefusal, ReplicationInput } from './contract.ts';
import { ExtensionWrites } from './extension-writes.ts';
import { positionSuffix } from './handshake.ts';
import { PING } from './history.ts';
import { KEEP_ALIVE_MS } from './limits.ts';
import { flushStreams, sendBytes } from './outflow.ts';
import { replconf } from './replconf.ts';
import type { Replica } from './replica.ts';
import { ReplicaTable } from './replica-table.ts';
import { findResumption } from './resumption.ts';
import { Snapshots } from './snapshot.ts';
import { NOT_SYNCED } from './synced-offset.ts';
import { argumentText, errorReply, parseInteger } from './text.ts';

const GETACK = latin1Bytes('*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n');
/** Saves an acknowledgement per write and replica. Other servers ignore the value, and answer at once. */
const GETACK_SYNCED = latin1Bytes('*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\nS\r\n');
const NEWLINE = latin1Bytes('\n');

type CommandInput = Extract<ReplicationInput, { kind: 'command' }>;

/** What the machine as a whole does for a request of a client. */
export interface PrimarySideParts {
  /** Whether the stream of our own primary is there to be passed on. */
  isLinkConnected(): boolean;
  /** `PSYNC id offset FAILOVER`: our primary asks this node to replace it. */
  promote(): void;
}

export class PrimarySide {
  readonly table: ReplicaTable;
  readonly snapshots: Snapshots;
  readonly extensionWrites: ExtensionWrites;
  /** Full synchronizations begun, partial ones granted, and those refused: `sync_full` and so on in INFO. */
  fullSyncs = 0;
  partialSyncs = 0;
  partialSyncsRefused = 0;
  isPaused = false;
  /** The next batch sends REPLCONF GETACK. */
  wantsAcks = false;
  /** Only writes wait for it. */
  isForWrites = false;
  /** The end of the last one in this node's own stream. */
  markOffset = 0;
  readonly #context: Context;
  readonly #parts: PrimarySideParts;
  #pingedMs: number;
  #newlineMs: number;

  constructor(context: Context, parts: PrimarySideParts) {
    this.#context = context;
    this.#parts = parts;
    this.table = new ReplicaTable(context);
    this.snapshots = new Snapshots(context, this.table);
    this.extensionWrites = new ExtensionWrites(context, this.table);
    this.#pingedMs = context.nowMs;
    this.#newlineMs = context.nowMs;
  }

  command(input: CommandInput): void {
    const { client, args, remoteHost } = input;
    const name = argumentText(args, 0).toLowerCase();
    const replica = this.table.open(client, remoteHost);
    if (replica === undefined) {
      this.#context.reply(client, errorReply('max number of replicas reached'));
      return;
    }
    switch (name) {
      case 'replconf':
        replconf(replica, args, {
          ack: (offset, syncedOffset) => this.ack(client, offset, syncedOffset),
          reply: (bytes) => this.#context.reply(client, bytes),
        });
        break;
      case 'sync':
      case 'psync':
        this.#sync(replica, name === 'psync' ? args : null, input.hasPendingOutput ?? false);
        break;
      default:
        assert(false, `'${name}' is no command of replication`);
    }
  }

  /** SYNC (`args` is null) or PSYNC. */
  #sync(replica: Replica, args: Arguments | null, hasPendingOutput: boolean): void {
    // A repeated SYNC or PSYNC is ignored, as in Redis.
    if (replica.state !== 'idle') return;
    const refusal = this.#refusal(replica, args, hasPendingOutput);
    if (refusal !== null) {
      this.#context.reply(replica.client, errorReply(refusal));
      return;
    }
    if (args === null) {
      replica.isPrePsync = true;
    } else {
      const offset = parseInteger(argumentText(args, 2));
      if (offset === undefined) {
        const text = 'value is not an integer or out of range';
        this.#context.reply(replica.client, errorReply(text));
        return;
      }
      if (this.#tryPartial(replica, argumentText(args, 1), offset)) return;
    }
    this.fullSyncs++;
    this.table.skippedWrites.fullSyncBegins(replica);
    const { history, options } = this.#context;
    if (history.log === null) {
      // No write has been counted so far, so no other node shares this history.
      history.openLog(options.backlogBytes, true);
      this.#context.notice({ kind: 'backlogCreated', id: history.id });
    }
    replica.state = 'waitStart';
    this.table.attach(replica);
    this.snapshots.enlist(replica);
  }

  #refusal(replica: Replica, args: Arguments | null, hasPendingOutput: boolean): string | null {
    if (args !== null && args.count < 3) return "wrong number of arguments for 'psync' command";
    if (args !== null && args.count > 3 && argumentText(args, 3).toLowerCase() === 'failover') {
      if (this.#context.isPrimary) return "PSYNC FAILOVER can't be sent to a master.";
      if (argumentText(args, 1).toLowerCase() !== this.#context.history.id) {
        return 'PSYNC FAILOVER replid must match my replid.';
      }
      this.#parts.promote();
    }
    if (!this.#context.isPrimary && !this.#parts.isLinkConnected()) {
      return "-NOMASTERLINK Can't SYNC while not connected with my master";
    }
    if (hasPendingOutput) return 'SYNC and PSYNC are invalid with pending output';
    const { data, functions } = replica.content;
    if (!(data && functions) && !replica.canEof) return 'Filtered replica requires EOF capability';
    return null;
  }

  #tryPartial(replica: Replica, id: string, asked: number): boolean {
    const { history, nowMs, isPrimary } = this.#context;
    const { client } = replica;
    const refusal = history.refusal(id, asked);
    const mayResume = isPrimary && refusal !== null && refusal !== 'notAsked';
    const resumption = mayResume ? findResumption(history, replica) : null;
    const offset = resumption === null ? asked : resumption.offset + 1;
    const why =
      (resumption === null ? refusal : null) ??
      this.#tooMuch(offset) ??
      (this.extensionWrites.canFollow(replica, offset - 1) ? null : 'lacksExtension');
    if (why !== null) {
      if (why !== 'notAsked') this.partialSyncsRefused++;
      this.#context.notice({ kind: 'fullSyncAsked', client, why });
      return false;
    }
    this.partialSyncs++;
    replica.state = 'online';
    replica.ackMs = nowMs;
    replica.sentOffset = offset - 1;
    replica.streamOffset = offset - 1;
    this.table.attach(replica);
    this.table.holdLog();
    this.#context.reply(
      client,
      replica.canPsync2
        ? `+CONTINUE ${history.id}${positionSuffix(replica, history.position, resumption)}\r\n`
        : '+CONTINUE\r\n',
    );
    for (const piece of resumption?.bridge ?? []) sendBytes(this.#context, replica, piece);
    const bytes = history.offset - replica.sentOffset + (resumption?.bridgeBytes ?? 0);
    this.#context.notice({ kind: 'partialSyncGranted', client, offset, bytes });
    return true;
  }

  /**
   * The missing bytes exceed the output limit: the replica would be dropped at once, and ask for the same bytes again. The
   * log can be that long if one command exceeds all limits.
   */
  #tooMuch(offset: number): PartialRefusal | null {
    const { history, options } = this.#context;
    const { outputHardBytesMax, backlogBytes } = options;
    const isLimited = outputHardBytesMax > 0;
    const bytes = history.offset - offset + 1;
    return isLimited && bytes > Math.max(outputHardBytesMax, backlogBytes)
      ? 'outsideBacklog'
      : null;
  }

  ack(client: number, offset: number, syncedOffset: number = NOT_SYNCED): void {
    const replica = this.table.ack(client, offset, syncedOffset);
    if (replica !== undefined) this.snapshots.acked(replica);
  }

  active(client: number): void {
    const replica = this.table.get(client);
    if (replica === undefined) return;
    replica.ackMs = this.#context.nowMs;
    if (!replica.isStreaming) replica.advancedMs = replica.ackMs;
  }

  sent(client: number, bytes: number): void {
    const replica = this.table.get(client);
    if (replica === undefined) return;
    replica.inFlightBytes -= bytes;
    assert(replica.inFlightBytes >= 0, `client ${client}: more bytes left than were sent`);
    replica.progressMs = this.#context.nowMs;
    if (!replica.isStreaming) replica.advancedMs = replica.progressMs;
    this.snapshots.resume();
  }

  closed(client: number): void {
    this.table.remove(client);
  }

  /** A cluster takes a replica with offset 0 for one that is loading, and hides it from clients. */
  #needsFirstPing(): boolean {
    if (this.#context.history.offset !== 0) return false;
    return this.table.attached.some(({ nodeId, state }) => nodeId !== null && state === 'online');
  }

  tick(): void {
    const { nowMs, options, isPrimary } = this.#context;
    this.#dropTimedOut();
    if (isPrimary && (nowMs - this.#pingedMs >= options.pingPeriodMs || this.#needsFirstPing())) {
      this.#pingedMs = nowMs;
      // During a failover the new primary waits for an offset that must not move any more.
      if (this.table.attached.length > 0 && !this.isPaused) {
        this.#context.history.appendKeepalive(PING);
      }
    }
    if (nowMs - this.#newlineMs >= KEEP_ALIVE_MS) {
      this.#newlineMs = nowMs;
      for (const replica of this.table.attached) {
        if (this.snapshots.needsNewline(replica)) this.#context.reply(replica.client, NEWLINE);
      }
    }
    this.#freeBacklog();
    this.#context.history.trimLoaded();
    this.snapshots.startPending(false);
  }

  #dropTimedOut(): void {
    const { nowMs, options } = this.#context;
    for (const replica of this.table.attached) {
      const { state, inFlightBytes, progressMs, ackMs, isPrePsync } = replica;
      if (state === 'online') {
        if (!isPrePsync && nowMs - ackMs > options.timeoutMs)
          this.table.drop(replica, 'ackTimeout');
      } else if (inFlightBytes > 0 && nowMs - progressMs > options.timeoutMs) {
        this.table.drop(replica, 'sendTimeout');
      }
    }
  }

  #freeBacklog(): void {
    const { nowMs, options, history, isPrimary } = this.#context;
    if (!isPrimary || history.log === null || options.backlogTtlMs === 0) return;
    if (this.table.attached.length > 0 || this.#context.membership !== null) return;
    if (nowMs - this.table.emptySinceMs <= options.backlogTtlMs) return;
    history.closeLog();
    this.#context.notice({ kind: 'backlogFreed', id: history.id });
  }

  /** Does the work that was deferred to the end of the batch. */
  settle(): void {
    if (this.wantsAcks && !this.isPaused) this.#mark();
    this.extensionWrites.dropLacking();
    flushStreams(this.#context, this.table);
  }

  /** With durable writes, replies wait for a mark behind the last write. It has to be in the stream before the offset is final. */
  pause(isPaused: boolean): void {
    const { membership, history } = this.#context;
    const isUnmarked = this.wantsAcks || this.markOffset < history.offset;
    if (membership !== null && isPaused && !this.isPaused && isUnmarked) this.#mark();
    this.isPaused = isPaused;
  }

  /** A member that is away reads its marks when it is back. */
  #mark(): void {
    const { history, isPrimary, membership } = this.#context;
    const mark = this.wantsAcks && this.isForWrites ? GETACK_SYNCED : GETACK;
    this.wantsAcks = false;
    if (!isPrimary || (this.table.attached.length === 0 && membership === null)) return;
    const request = membership?.takeLeaseRequest?.() ?? null;
    history.appendKeepalive(request ? encodeCommand(['REPLCONF', 'GETACK', request]) : mark);
    this.markOffset = history.offset;
  }

  invariants(): void {
    this.table.invariants();
    this.snapshots.invariants();
  }
}
