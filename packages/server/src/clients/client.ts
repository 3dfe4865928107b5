// Hot path (per chunk and per command). One client: bytes become commands, commands run, and their replies leave in one write
// when the turn is over.
//
// The connection is always read, also while the client waits for a reply, so that a disconnect is noticed at once. What the
// client sends meanwhile is kept as bytes.
//
// No client holds up the others: when its commands have taken their time in a turn, the rest of them runs in the next one, and the
// connection is not read before that.

import { type CommandBatch, Session, type SessionTransport } from '@slotmesh/commands';
import type { CommandProcessor } from '@slotmesh/commands/internal';
import { CommandDecoder, type CommandLimits, ProtocolError, ReplyWriter } from '@slotmesh/resp';
import { HeldOutput } from '../replies/held-output.ts';
import type { HeldReplies } from '../replies/position-waits.ts';
import type { PublisherBrake } from '../replies/publisher-brake.ts';
import type { ReplyBarrier } from '../replies/reply-barrier.ts';
import type { Clocks } from '../runtime/clocks.ts';
import type { Connection, ConnectionHandler, HostTime } from '../runtime/host.ts';
import type { Output } from '../runtime/turn.ts';
import { KeptInput } from './kept-input.ts';
import { type OutputLimits, OutputMeter } from './output-meter.ts';
import type { SlowScripts } from './slow-scripts.ts';
import type { Traffic } from './traffic.ts';

/**
 * Replies of one turn that leave before its end. The connection bounds their memory then, and the next ones are written to the same
 * buffer, which is still in the processor's cache.
 */
const FLUSH_EARLY_BYTES: number = 64 * 1024;
/** redis-server has a buffer of this size for replies beside the list that client-output-buffer-limit is about. */
const UNCOUNTED_OUTPUT_BYTES = 16 * 1024;
/** How much a waiting client may send where there is no limit for its commands. */
const KEPT_BYTES_MAX_DEFAULT = 2 ** 30;

/** While more replies than this wait for the members of a shard, the client's commands do not run and its connection is not read. */
const HELD_BYTES_MAX = 4 * 1024 * 1024;
/** The same while the replies of more turns than this wait, also for the disk: each turn's part takes heap. */
const HELD_PARTS_MAX = 1024;

/** How long the commands of one client run in one turn, to the end of the command that is running then. */
const SLICE_MS = 1;

/** Both ends of a connection, as CLIENT LIST prints them. */
export interface ClientAddresses {
  readonly address: string;
  readonly localAddress: string;
  readonly isLocal: boolean;
  readonly isUnixSocket: boolean;
}

/** A client in the server's own process, as its host sees it. */
export interface DirectClient extends ConnectionHandler {
  readonly session: Session;
  /** A command that arrives now would have to wait for earlier ones. */
  readonly isBehind: boolean;
  /** Writes the replies that may leave, without waiting for the end of the turn. */
  flush(): void;
}

export type OutputLimitExceeded = 'hard' | 'soft';

/** What a client needs of the server that it belongs to. */
export interface ClientOwner {
  readonly processor: CommandProcessor;
  readonly clocks: Clocks;
  readonly time: HostTime;
  readonly traffic: Traffic;
  readonly barrier: ReplyBarrier;
  readonly slowScripts: SlowScripts;
  /** Whether clients have to log in. */
  readonly asksForPassword: boolean;
  commandLimits(trusted: boolean): CommandLimits;
  outputLimits(session: Session): OutputLimits;
  /** Why this connection may not be a link of replication or migration; null if it may. */
  nodeRefusal(connection: Connection): string | null;
  isOfNode(connection: Connection): boolean;
  /** The client has sent something. */
  heard(session: Session): void;
  /** Everything written to a replica has left. */
  replicaDrained(): void;
  /** Calls `goOn` when the turn is over, before replies leave: the client's wait has ended. */
  addResumed(goOn: () => void): void;
  /** Has the client's replies written when the turn is over. */
  addOutput(output: Output): void;
  /** Saves what has changed and sends the writes to the replicas: to be called before replies leave. */
  settle(): void;
  /** The client has sent more than it may while it waits. */
  sentTooMuch(client: Client): void;
  /** The client leaves too much output unread. Its connection is closed already. */
  readTooLittle(client: Client, limit: OutputLimitExceeded, waitingBytes: number): void;
  /** The client is gone, or only its last replies are still to be sent. May be called again. */
  left(client: Client): void;
}

export class Client implements DirectClient, SessionTransport, Output, HeldReplies {
  readonly session: Session;
  readonly connection: Connection;
  readonly #owner: ClientOwner;
  readonly #processor: CommandProcessor;
  readonly #decoder: CommandDecoder;
  readonly #reply: ReplyWriter;
  readonly #meter: OutputMeter;
  readonly #kept = new KeptInput();
  readonly #held: HeldOutput;
  readonly #isThreaded: boolean;
  /** The limits of a client that has logged in are in force. */
  #isTrusted: boolean;
  /** Input is kept because the client waited: newer input has to queue behind it. */
  #isBehind = false;
  /** The commands have taken their time in this turn. The connection is not read until the rest has run. */
  #isPostponed = false;
  /** Postponed until fewer replies are held. */
  #isThrottled = false;
  /** Something else than this client's commands has written output since the last {@link flush}. */
  #wasWoken = false;
  /** The replies are written at the end of this turn. */
  #isScheduled = false;
  /** The other side has finished sending. The connection ends when everything has been answered. */
  #hasFinished = false;
  /** The last replies are on their way: nothing that arrives counts any more. */
  #isLeaving = false;
  /** Nothing can be sent any more. */
  isClosed = false;
  receivedBytes = 0;
  sentBytes = 0;
  /** It has asked for a replication stream, or has sent keys of a migration. */
  isNode = false;
  /** Size of the reply buffer at the last {@link shrink}. */
  #replyBufferBytes = 0;
  /** Chunks read and written, and what was unsent, at the last {@link idleMs}. */
  #chunks = 0;
  #chunksSeen = 0;
  #unsentSeen = 0;
  #activeMs: number;

  constructor(owner: ClientOwner, connection: Connection, id: number, addresses: ClientAddresses) {
    this.#owner = owner;
    this.#processor = owner.processor;
    this.connection = connection;
    this.#isThreaded = connection.isThreaded ?? false;
    this.#reply = new ReplyWriter(2);
    this.#meter = new OutputMeter(owner.time);
    this.#held = new HeldOutput(owner.barrier, this);
    this.#activeMs = owner.time.monotonicMs();
    this.#isTrusted = !owner.asksForPassword;
    this.#decoder = new CommandDecoder(owner.commandLimits(this.#isTrusted));
    this.session = new Session({
      id,
      ...addresses,
      // A connection with the secret has come by the plain port, so redirections name plain ports.
      isTls: connection.tls !== undefined && connection.tls.secret === undefined,
      nowMs: owner.clocks.wallMs(),
      authenticated: this.#isTrusted,
      reply: this.#reply,
      transport: this,
    });
    this.checkOutput();
  }

  // ---- input -------------------------------------------------------------------------------------------------------

  get isBehind(): boolean {
    return this.#isBehind;
  }

  onData(chunk: Uint8Array): void {
    if (this.#isLeaving) return;
    const { traffic } = this.#owner;
    traffic.inputBytes += chunk.length;
    traffic.reads++;
    if (this.#isThreaded) traffic.threadedReads++;
    this.receivedBytes += chunk.length;
    this.#chunks++;
    this.#owner.heard(this.session);
    if (this.#isBehind) {
      this.#keep(chunk);
      return;
    }
    this.#inBatch(() => {
      this.#decoder.push(chunk);
      // A command that is too large for `maxmemory-clients` must not run.
      this.#processor.checkClientMemory(this.session);
      if (!this.isClosed) this.#execute();
    });
    // The memory of the chunk is the connection's.
    if (this.#isBehind) this.#decoder.keep();
    this.#processor.checkClientMemory(this.session);
    this.#send();
  }

  /** An exception costs this client its connection, because it may have been sent half a reply. */
  #inBatch(execute: () => void): void {
    const { clocks } = this.#owner;
    clocks.beginBatch(SLICE_MS);
    try {
      execute();
    } catch (error) {
      this.close();
      throw error;
    } finally {
      clocks.endBatch();
    }
  }

  #keep(chunk: Uint8Array): void {
    this.#kept.add(chunk);
    const { commandBytesMax = KEPT_BYTES_MAX_DEFAULT } = this.#decoder.limits;
    if (this.inputBytes > commandBytesMax) this.#owner.sentTooMuch(this);
  }

  /** Runs what the client has sent and was not executed yet. One of these commands may make it wait, or the time may be over again. */
  readonly #catchUp = (): void => {
    const { session } = this;
    if (!this.#isBehind || session.isWaiting || session.closed || this.#isThrottled) return;
    const wasPostponed = this.#isPostponed;
    this.#isBehind = false;
    this.#isPostponed = false;
    this.#inBatch(() => {
      this.#execute();
      while (!this.#isBehind && !session.closeAfterReply && !session.closed) {
        const bytes = this.#kept.take();
        if (bytes === null) break;
        this.#decoder.push(bytes);
        this.#execute();
      }
    });
    if (wasPostponed && !this.#isPostponed) this.connection.resume();
    if (this.#hasFinished && !this.#isPostponed) this.onFinished();
    else this.#send();
  };

  /** Has the rest of what was received executed later. Timers and other clients have a turn in between. */
  #postpone(brake: PublisherBrake | SlowScripts | null = null): void {
    const { time } = this.#owner;
    this.#isBehind = true;
    this.#isPostponed = true;
    this.connection.pause();
    const resume = (): void => time.soon(this.#catchUp);
    if (brake === null) time.soon(resume);
    else brake.hold(resume);
  }

  #execute(): void {
    const { session } = this;
    const { clocks, barrier, slowScripts } = this.#owner;
    const { publishers } = barrier;
    publishers.isPulled = false;
    const processor = this.#processor;
    try {
      for (;;) {
        if (slowScripts.holdsClients && !session.isWaiting && !session.isReplica) {
          this.#postpone(slowScripts);
          return;
        }
        // A client that logs in gets other limits, so commands are not read ahead before that.
        if (!this.#isTrusted && session.authenticated) this.#trust();
        if (!processor.readBatch(session, this.#decoder, !this.#isTrusted)) break;
        this.#executeBatch(processor.batch);
        if (session.closeAfterReply || session.closed) return;
        if (publishers.isPulled && !session.isWaiting) {
          this.#postpone(publishers);
          return;
        }
        if (clocks.isTimeOver && !session.isWaiting && this.#hasMore) {
          this.#postpone();
          return;
        }
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#reply.protocolError(error);
      processor.stats.countError(`ERR ${error.message}`);
      if (error.code === 'COMMAND_TOO_LONG') this.#owner.traffic.inputLimitCloses++;
      session.closeAfterReply = true;
    }
    if (session.isWaiting) this.#isBehind = true;
  }

  /** Commands that were received and have not run, or the beginning of one. */
  get #hasMore(): boolean {
    return this.session.kept.length > 0 || this.#decoder.buffered > 0;
  }

  #executeBatch({ commands, size }: CommandBatch): void {
    const { session } = this;
    const { clocks } = this.#owner;
    const processor = this.#processor;
    for (let i = 0; i < size; i++) {
      clocks.runs(commands[i].count);
      processor.executePending(session, commands[i]);
      if (session.closeAfterReply || session.closed) return;
      if (this.#reply.length > FLUSH_EARLY_BYTES) this.flush();
      clocks.ran(commands[i].count);
      if (clocks.isTimeOver) {
        processor.keepPending(session, i + 1);
        return;
      }
    }
  }

  #trust(): void {
    this.#isTrusted = true;
    this.limitsChanged();
  }

  /**
   * redis-server disconnects such a client at once, and so does this server while the client waits for a reply. Replies to
   * commands that have run are sent, because the client may still be reading.
   */
  onFinished(): void {
    this.#hasFinished = true;
    const { waitsFor } = this.session;
    // A script that runs in one piece answers before the server notices this.
    if (waitsFor?.kind === 'script' && this.#owner.slowScripts.holdsClients) return;
    if (waitsFor !== null) {
      this.close();
      return;
    }
    if (this.#isBehind) return; // until the kept input has run
    this.session.closeAfterReply = true;
    this.#send();
  }

  onClosed(): void {
    this.isClosed = true;
    this.#owner.left(this);
  }

  // ---- output ------------------------------------------------------------------------------------------------------

  /** Has the replies written when the turn is over. Replies after which the connection ends are written now. */
  readonly #send = (): void => {
    if (!this.session.closeAfterReply) {
      if (this.#outputLength > 0) this.#schedule();
      return;
    }
    this.#holdUnsaved();
    if (this.#held.isWaiting) this.#schedule();
    else this.leave();
  };

  /** Bytes that were not handed to the connection yet. */
  get #outputLength(): number {
    return this.#held.length + this.#reply.length;
  }

  #schedule(): void {
    // The limits are checked here while the client reads nothing: `flush` writes nothing then.
    if (this.connection.unsentBytes > 0 && this.checkOutput()) return;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#owner.addOutput(this);
  }

  /** Writes the replies that may leave. What the connection does not take follows when it is drained. */
  flush(): void {
    this.#isScheduled = false;
    if (this.isClosed || this.connection.unsentBytes > 0) return;
    const reply = this.#reply;
    while (this.#outputLength > 0) {
      this.#owner.settle();
      if (this.checkOutput()) return;
      this.#holdUnsaved();
      // Settling may have written to this connection already, if the client is a replica.
      if (this.connection.unsentBytes > 0) return;
      if (this.#outputLength === 0) break;
      const bytes = this.#held.length > 0 ? this.#held.take() : reply.take();
      if (bytes === null || this.#isThrottled) this.#throttle();
      if (bytes === null) return;
      const { traffic } = this.#owner;
      traffic.outputBytes += bytes.length;
      traffic.writes++;
      if (this.#isThreaded) traffic.threadedWrites++;
      this.sentBytes += bytes.length;
      this.#chunks++;
      this.connection.write(bytes);
      if (this.session.isReplica) this.connection.fence?.();
      if (this.connection.unsentBytes > 0) {
        this.checkOutput();
        return;
      }
    }
    reply.recycle();
    if (this.session.isReplica) this.#owner.replicaDrained();
    if (this.#isLeaving) this.connection.end();
  }

  /** Starts or ends the backpressure of held replies. */
  #throttle(): void {
    const isFull =
      this.#held.waitingParts > HELD_PARTS_MAX ||
      (this.#held.length > HELD_BYTES_MAX && this.#owner.barrier.limitsBytes);
    if (isFull === this.#isThrottled) return;
    this.#isThrottled = isFull;
    this.#postpone();
  }

  onDrained(): void {
    this.flush();
  }

  #holdUnsaved(): void {
    if (this.#wasWoken) this.#owner.barrier.notePush(this.session);
    this.#wasWoken = false;
    this.#held.holdIfUnsaved(this.session);
  }

  /** What the replies acknowledge is on the disk. */
  release(): void {
    // A client may send all its commands before it reads, so the backpressure must end without a write.
    if (this.#isThrottled) this.#throttle();
    this.#send();
  }

  /** It cannot be saved. A closed connection tells the client that the outcome is unknown. */
  refuse(): void {
    this.close();
  }

  /** Closes the connection if the client leaves too much unread; true if so. */
  checkOutput(): boolean {
    const limits = this.#owner.outputLimits(this.session);
    const { hardBytes } = limits;
    this.#reply.lengthMax = hardBytes > 0 ? hardBytes : Number.POSITIVE_INFINITY;
    const { unsentBytes } = this;
    const waitingBytes =
      unsentBytes > 0
        ? unsentBytes + this.#outputLength
        : Math.max(0, this.#outputLength - UNCOUNTED_OUTPUT_BYTES);
    // Replies were dropped under the limit that a command began with. It may have changed the client's class, as UNSUBSCRIBE does.
    const exceeded = this.#reply.isOverLimit ? 'hard' : this.#meter.check(waitingBytes, limits);
    if (exceeded === null) return false;
    this.#owner.readTooLittle(this, exceeded, waitingBytes);
    this.close();
    return true;
  }

  /** Sends the last replies, then closes the connection. The client counts no more. */
  leave(): void {
    this.#isLeaving = true;
    this.#owner.left(this);
    this.flush();
  }

  // ---- what commands ask for ---------------------------------------------------------------------------------------

  wake(): void {
    this.#wasWoken = true;
    if (this.session.closeAfterReply) this.#owner.time.soon(this.#send);
    else this.#schedule();
  }

  resume(): void {
    // A link that has waited for an ACK was read on, so it has kept commands without being behind.
    this.#isBehind = true;
    this.#owner.addResumed(this.#catchUp);
  }

  close(): void {
    this.isClosed = true;
    this.connection.destroy();
    this.#owner.left(this);
  }

  actAsNode(): string | null {
    const refusal = this.#owner.nodeRefusal(this.connection);
    this.isNode ||= refusal === null;
    return refusal;
  }

  isOfNode(): boolean {
    return this.#owner.isOfNode(this.connection) && this.actAsNode() === null;
  }

  get inputBytes(): number {
    return this.#decoder.buffered + this.#kept.length;
  }
  /** Output that the connection has taken, and that is still in this process. */
  get unsentBytes(): number {
    return this.connection.unsentBytes + (this.connection.relayedBytes ?? 0);
  }
  get outputBytes(): number {
    return this.unsentBytes + this.#held.length;
  }
  get descriptor(): number {
    return -1;
  }

  // ---- housekeeping ------------------------------------------------------------------------------------------------

  /** Takes over limits that CONFIG SET has changed. */
  limitsChanged(): void {
    this.#decoder.limits = this.#owner.commandLimits(this.#isTrusted);
  }

  /** Gives up memory that large replies and long pipelines have left behind. */
  shrink(): void {
    this.#decoder.shrink();
    const { traffic } = this.#owner;
    if (this.#reply.heldBytes > this.#replyBufferBytes) traffic.replyBufferExpands++;
    this.#reply.shrink();
    if (this.#reply.heldBytes < this.#replyBufferBytes) traffic.replyBufferShrinks++;
    this.#replyBufferBytes = this.#reply.heldBytes;
  }

  /** How long nothing has arrived and no output has left, as far as regular calls of this method can tell. */
  idleMs(nowMs: number): number {
    const { unsentBytes } = this.connection;
    const hasTraffic = this.#chunks !== this.#chunksSeen || unsentBytes !== this.#unsentSeen;
    const isHeldUp = this.#isPostponed && this.#owner.slowScripts.holdsClients;
    if (hasTraffic || isHeldUp || this.#held.isWaiting || this.connection.relayedBytes) {
      this.#chunksSeen = this.#chunks;
      this.#unsentSeen = unsentBytes;
      this.#activeMs = nowMs;
    }
    return nowMs - this.#activeMs;
  }
}
