// Hot path: per command. One connection to a node. Requests are sent without waiting for earlier replies.
//
// A script can return any error after it has written, also the very words of a redirection. So it is sent between MULTI and EXEC:
// its own reply then comes inside an array, and a bare error proves that it has not run. Where a node refuses that (the user may not
// call MULTI, or Redis 7.0 has no memory left to queue a command), the script is sent bare, and is never repeated.
//
// When a node has stalled, later requests are held back until it answers. If it never does, they have not run and cannot be the cause, so
// they can go to its successor. Only empty lines are sent meanwhile: a machine that has restarted answers them with a reset.
//
// A write is held back until the node has answered whether it keeps receipts for the link (`link-receipts.ts`).
//
// A side link carries requests at which the node may close the connection (`shared-links.ts`). It begins with PING, so that a node which
// refuses one request differs from an address that closes every connection.

import { encodeCommand, ProtocolError } from '@slotmesh/resp';
import {
  type ClusterNode,
  RawReplies,
  type RoutedRequest,
  readRedirection,
  refusalOf,
} from '@slotmesh/router';
import type { PendingRequest } from '@slotmesh/router/internal';
import type { ReplyObserver } from '../metrics/metrics.ts';
import { concatBytes, startsWith, utf8Bytes } from '../runtime/bytes.ts';
import type { Connection, ConnectionHandler, Timer } from '../runtime/host.ts';
import { BlockPool, Output } from '../runtime/output.ts';
import {
  BatchReplies,
  batchError,
  causeOf,
  isTransaction,
  lacksDisk,
  lacksReplicas,
  refusalInScript,
} from './batch-replies.ts';
import { type Greeting, needsNoPassword, refusesLogin } from './greeting.ts';
import type { LinkHost } from './link-host.ts';
import { END_RECEIPTS, LinkReceipts, lacksReceipts } from './link-receipts.ts';
import { LinkScripts, runsScript } from './link-scripts.ts';
import { type LostRequest, type RequestLink, STALL_MS } from './request-link.ts';
import { type LinkEntry, RequestQueue } from './request-queue.ts';

const MINUS = 0x2d;
const GREATER = 0x3e;
const ASKING: Uint8Array = encodeCommand(['ASKING']);
const MULTI: Uint8Array = encodeCommand(['MULTI']);
const EXEC: Uint8Array = encodeCommand(['EXEC']);
const PING: Uint8Array = encodeCommand(['PING']);
/** A node ignores it, and sends no reply. */
const EMPTY_LINE: Uint8Array = utf8Bytes('\r\n');
const READWRITE: Uint8Array = encodeCommand(['READWRITE']);
const READONLY: Uint8Array = encodeCommand(['READONLY']);
/** The length of `*1\r\n`, which comes before the reply of a script in that of EXEC. */
const ARRAY_OF_ONE_BYTES = 4;
const MAYBE_REDIRECTED: Uint8Array = utf8Bytes(
  '-ERR the script was redirected or has returned a redirection, and the proxy needs MULTI and EXEC to tell which\r\n',
);
/** How long a node has to close its side of a connection that was half-closed. */
const HALF_CLOSED_MS_MAX = 1_000;
/** Longer requests and replies are passed on without a copy. */
const COPIED_BYTES_MAX = 256 * 1024;
const BLOCKS = new BlockPool(64 * 1024);
const decoder = new TextDecoder();

/** A connection to a node. */
export class NodeLink implements ConnectionHandler, RequestLink {
  readonly node: ClusterNode;
  /** False as soon as nothing more can be sent. */
  isOpen = true;
  /** When the node has shown a sign of life, or was sent a request while no other one was waiting. */
  activeMs: number;
  /** The {@link activeMs} of a silence in which the node has answered elsewhere. No request of this link has stopped it then. */
  excusedMs = -1;
  /** The link has ended with a write in flight, whose outcome its receipts will show. */
  awaitsReceipts = false;
  readonly scripts: LinkScripts;
  /** All requests have followed an ASK, and the node has owned no slot. Null before the first request. */
  isOnlyAsked: boolean | null = null;
  readonly #host: LinkHost;
  readonly #observer: ReplyObserver | null;
  readonly #connection: Connection;
  readonly #output: Output;
  readonly #replies: RawReplies = new RawReplies(COPIED_BYTES_MAX);
  readonly #requests: RequestQueue = new RequestQueue();
  readonly #greeting: Greeting;
  /** Replies to the greeting that are still missing. Requests wait for them. */
  #greetingsMissing: number;
  #isReady = false;
  readonly #isSide: boolean;
  /** Whether the node has closed the connection after it was ready. */
  #wasDropped = false;
  readonly #batch: BatchReplies = new BatchReplies();
  /** Whether the last entry that was written is the MULTI of a script. */
  #owesExec = false;
  /** Whether the first request is a script between MULTI and EXEC. */
  #isInScript = false;
  /** The reply of that script, if MULTI was refused. */
  #bareReply: Uint8Array | null = null;
  #mayUseMulti = true;
  /** Scripts that the node had no memory to queue. */
  #unqueued: WeakSet<RoutedRequest> | null = null;
  /** Set by {@link halfClose}. */
  #halfClosed: { readonly timer: Timer; readonly onClosed: () => void } | null = null;
  /** Whether the next reply shows how long the node takes for a single request. */
  #isMeasuring = false;
  /** The last requests of the queue, which were not written yet, if {@link Output.writes} is still `#writes`. */
  #unwritten = 0;
  #writes = 0;
  /** The last entries of the queue, which wait for a sign of life or for the reply to OPEN. Null while nothing has to wait. */
  #held: LinkEntry[] | null = null;
  #isOpening = false;
  readonly #receipts: LinkReceipts = new LinkReceipts();

  constructor(
    host: LinkHost,
    node: ClusterNode,
    greeting: Greeting,
    observer: ReplyObserver | null,
    isSide = false,
  ) {
    this.#isSide = isSide;
    this.#host = host;
    this.#observer = observer;
    this.node = node;
    this.activeMs = host.time.monotonicMs();
    this.#greeting = greeting;
    this.scripts = new LinkScripts(host.sentScripts, greeting.user ?? '', (load) =>
      this.#add(load),
    );
    this.#greetingsMissing = greeting.replyCount + (isSide ? 1 : 0);
    this.#connection = host.network.connect(node, this);
    this.#output = new Output(host.turn, BLOCKS, this.#connection);
  }

  /** Number of requests without a reply. */
  get waiting(): number {
    return this.#requests.length;
  }

  /** Whether the node owes a reply, and has been silent for a while. */
  hasStalled(nowMs: number): boolean {
    return this.waiting > 0 && nowMs - this.activeMs > STALL_MS;
  }

  /** Whether requests wait for the greeting or for OPEN. */
  get isStarting(): boolean {
    return !this.#isReady || this.#isOpening;
  }

  /** The link has not opened, although its node has answered on a later one. No request was sent, so another link can take them all. */
  get isLostUnopened(): boolean {
    return !this.#isReady && this.excusedMs === this.activeMs;
  }

  /** Whether a command may be silent for ever. */
  get isBlocked(): boolean {
    return this.#requests.requests().some((request) => (request as PendingRequest).wait !== null);
  }

  /** Sends no further request until the node has sent something. */
  holdBack(): void {
    if (!this.#isReady) return;
    this.#held ??= [];
    if (this.#output.queuedBytes === 0) this.#output.append(EMPTY_LINE, 0, EMPTY_LINE.length);
  }

  /** See `RouterEffects.send`. */
  send(request: RoutedRequest, isAsking: boolean): void {
    const requests = this.#requests;
    if (requests.length === 0) {
      this.activeMs = this.#host.time.monotonicMs();
      // Commands on a connection without an observer may block.
      this.#isMeasuring = this.#isReady && this.#observer !== null;
    }
    this.isOnlyAsked = isAsking && this.isOnlyAsked !== false;
    if (this.#receipts.mustOpen(request)) this.#add(this.#host.openReceipts);
    this.scripts.prepare(request);
    const isScript = runsScript(request);
    // After READONLY, a primary that has become a replica would run a script up to its first write, instead of redirecting it.
    const needsPrimary =
      this.#greeting.readsReplicas && !request.isRead && (isScript || request.replyCount > 1);
    if (needsPrimary) this.#add(READWRITE);
    if (isAsking) this.#add(ASKING);
    if (isScript && this.#mayUseMulti && !this.#unqueued?.delete(request)) this.#add(MULTI);
    this.#add(request);
    if (needsPrimary) this.#add(READONLY);
  }

  #add(entry: LinkEntry): void {
    this.#requests.push(entry);
    if (this.#isReady) this.#writeOrHold(entry);
  }

  #writeOrHold(entry: LinkEntry): void {
    if (this.#held !== null) {
      this.#held.push(entry);
      return;
    }
    this.#number(entry);
    this.#write(entry);
    if (entry !== this.#host.openReceipts) return;
    this.#isOpening = true;
    this.#held = [];
  }

  #number(entry: LinkEntry): void {
    if (entry instanceof Uint8Array) {
      this.#receipts.writesOwn();
      return;
    }
    const acknowledgement = this.#receipts.writes(entry, this.#owesExec ? 2 : entry.replyCount);
    if (acknowledgement !== null) this.#output.append(acknowledgement, 0, acknowledgement.length);
  }

  #write(entry: LinkEntry): void {
    const output = this.#output;
    let endsInBlock = true;
    const rewritten = entry instanceof Uint8Array ? null : this.scripts.rewritten(entry);
    if (entry instanceof Uint8Array) output.append(entry, 0, entry.length);
    else if (rewritten !== null) output.append(rewritten, 0, rewritten.length);
    else if (entry.end - entry.start <= COPIED_BYTES_MAX) {
      output.append(entry.bytes, entry.start, entry.end);
    } else {
      output.appendLasting(entry.bytes.subarray(entry.start, entry.end));
      endsInBlock = false;
    }
    if (output.writes === this.#writes) this.#unwritten++;
    else {
      this.#writes = output.writes;
      this.#unwritten = endsInBlock ? 1 : 0;
    }
    if (this.#owesExec) output.append(EXEC, 0, EXEC.length);
    this.#owesExec = entry === MULTI;
  }

  onOpened(): void {
    const { bytes, replyCount } = this.#greeting;
    if (this.#isSide) this.#connection.write(concatBytes([bytes, PING]));
    else if (replyCount === 0) this.#becomeReady();
    else this.#connection.write(bytes);
  }

  /** A node that takes a long request is not silent. */
  onDrained(): void {
    if (this.#output.queuedBytes > 0) this.activeMs = this.#host.time.monotonicMs();
    this.#output.drained();
  }

  #becomeReady(): void {
    this.#isReady = true;
    this.node.isReachable = true;
    this.#host.nodeAnswered(this.node);
    // Every request goes once around the ring.
    for (let i = this.#requests.length; i > 0; i--) {
      const request = this.#requests.shift();
      this.#requests.push(request);
      this.#writeOrHold(request);
    }
  }

  onData(chunk: Uint8Array): void {
    const nowMs = this.#host.time.monotonicMs();
    if (this.#isMeasuring) {
      this.#isMeasuring = false;
      this.node.measured(nowMs - this.activeMs);
    }
    this.activeMs = nowMs;
    if (!this.#isOpening) this.#release();
    const replies = this.#replies;
    replies.push(chunk);
    const { turn } = this.#host;
    const endsTurn = this.waiting === 1 && turn.beginInput();
    try {
      while (replies.next()) {
        if (replies.parts !== null) {
          if (this.#readParts(nowMs, replies.parts)) continue;
          replies.join();
        }
        const { bytes, start, end } = replies;
        if (bytes[start] === GREATER) continue;
        if (this.#greetingsMissing > 0) {
          this.#greeted(bytes, start, end);
          if (!this.isOpen) return;
        } else if (this.#requests.length === 0) {
          this.#fail('sent a reply without a request');
          return;
        } else {
          this.#read(nowMs, bytes, start, end);
        }
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#fail(error.message);
    } finally {
      if (endsTurn) turn.endInput();
    }
  }

  #release(): void {
    const held = this.#held;
    if (held === null) return;
    this.#held = null;
    for (const entry of held) this.#writeOrHold(entry);
  }

  /** Passes a long reply on as it is. Returns false if the link has to look at it. */
  #readParts(nowMs: number, parts: readonly Uint8Array[]): boolean {
    const type = parts[0][0];
    if (!this.#isReady || this.waiting === 0 || type === MINUS || type === GREATER) return false;
    const { first } = this.#requests;
    if (first instanceof Uint8Array || this.#isInScript || first.replyCount > 1) return false;
    this.#requests.shift();
    const size = parts.reduce((sum, { length }) => sum + length, 0);
    this.scripts.answered(first, parts[0], 0, 1);
    this.#receipts.answered(first, size);
    this.#observer?.succeeded(nowMs, first, size);
    this.#host.router.executedInParts(nowMs, first, parts);
    return true;
  }

  /** The next reply to the first entry. */
  #read(nowMs: number, bytes: Uint8Array, start: number, end: number): void {
    const { first } = this.#requests;
    if (first instanceof Uint8Array) {
      this.#requests.shift();
      this.#isInScript = first === MULTI;
      if (this.#isInScript) this.#batch.add(bytes, start, end, 3);
      else if (first === this.#host.openReceipts) this.#opened(bytes, start, end);
      else if (bytes[start] === MINUS) this.scripts.doubt();
    } else if (this.#isInScript) {
      this.#readScript(nowMs, first, bytes, start, end);
    } else if (first.replyCount > 1) {
      this.#readBatch(nowMs, first, bytes, start, end);
    } else {
      this.#requests.shift();
      const isError = bytes[start] === MINUS;
      // The node is about to close the connection.
      if (isError && this.#isSide && startsWith(bytes, '-ERR Protocol error', start)) this.close();
      if (isError && runsScript(first)) this.#ranBare(nowMs, first, bytes.subarray(start, end));
      else this.#replied(nowMs, first, bytes, start, end);
    }
  }

  #opened(bytes: Uint8Array, start: number, end: number): void {
    this.#receipts.opened(bytes, start, end);
    this.#host.hasDurableWrites = this.#receipts.isDurable;
    this.#isOpening = false;
    // A held write would overtake an earlier command of its client that the node has refused. On a new link they keep their order.
    if (this.#receipts.ticket !== null && this.#held?.some(followsRefusal)) this.retire();
    else this.#release();
  }

  /** The first error of a batch counts, or else its last reply. */
  #readBatch(
    nowMs: number,
    request: RoutedRequest,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (!this.#batch.add(bytes, start, end, request.replyCount)) return;
    this.#requests.shift();
    const { firstError, firstErrorAt } = this.#batch;
    if (firstError === null) this.#replied(nowMs, request, bytes, start, end);
    else {
      const isAborted = isTransaction(request) || startsWith(bytes, '-EXECABORT ', start);
      const error = batchError(firstError, firstErrorAt, isAborted);
      this.#replied(nowMs, request, error, 0, error.length);
    }
  }

  /** The reply to a script after MULTI, or to its EXEC. */
  #readScript(
    nowMs: number,
    request: RoutedRequest,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const isLast = this.#batch.add(bytes, start, end, 3);
    const { firstError, firstErrorAt } = this.#batch;
    if (!isLast) {
      this.#bareReply = firstError !== null && firstErrorAt === 0 ? bytes.slice(start, end) : null;
      return;
    }
    this.#isInScript = false;
    this.#requests.shift();
    if (firstError === null) {
      const at = start + ARRAY_OF_ONE_BYTES;
      const refusal = request.isRead ? refusalInScript(bytes, at) : null;
      if (refusal === null) this.#executed(nowMs, request, bytes, at, end);
      else this.#replied(nowMs, request, refusal, 0, refusal.length);
    } else if (this.#bareReply !== null) {
      this.#mayUseMulti = false;
      this.#ranBare(nowMs, request, this.#bareReply);
    } else if (startsWith(firstError, '-OOM ') && !this.#receipts.isDurable) {
      // The script may be the one that frees memory.
      this.#unqueued ??= new WeakSet();
      this.#unqueued.add(request);
      this.scripts.answered(request, firstError, 0, firstError.length);
      this.#host.router.lost(nowMs, request, false);
    } else {
      const cause = causeOf(firstError);
      this.#replied(nowMs, request, cause, 0, cause.length);
    }
  }

  /** The reply to a script without MULTI. If it looks like a refusal, the script may have run nevertheless. */
  #ranBare(nowMs: number, request: RoutedRequest, reply: Uint8Array): void {
    const mayBeRefusal =
      refusalOf(reply, 0, reply.length) !== null || lacksReplicas(reply, 0, false);
    if (request.isRead || !mayBeRefusal || lacksReceipts(reply, 0)) {
      this.#replied(nowMs, request, reply, 0, reply.length);
      return;
    }
    this.#host.refresh();
    const shown = readRedirection(reply, 0, reply.length) === null ? reply : MAYBE_REDIRECTED;
    this.#executed(nowMs, request, shown, 0, shown.length);
  }

  #executed(
    nowMs: number,
    request: RoutedRequest,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    this.#observer?.replied(nowMs, request, bytes, start, end);
    this.scripts.answered(request, bytes, start, end);
    this.#receipts.answered(request, end - start);
    this.#host.router.executed(nowMs, request, bytes, start, end);
  }

  #replied(
    nowMs: number,
    request: RoutedRequest,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    this.#observer?.replied(nowMs, request, bytes, start, end);
    this.scripts.answered(request, bytes, start, end);
    this.#receipts.answered(request, end - start);
    if (bytes[start] === MINUS && lacksReceipts(bytes, start)) {
      this.#receipts.refused();
      // Only the link's ticket is outdated, so the next attempt needs no long pause.
      if (this.#receipts.ticket !== null) (request as PendingRequest).attempts = 1;
    }
    if (bytes[start] === MINUS && this.#mayWait(request, bytes, start)) {
      this.#host.router.writeRefused(nowMs, request, bytes, start, end);
      return;
    }
    if (bytes[start] === MINUS && startsWith(bytes, '-CLUSTERDOWN Hash slot', start)) {
      this.#host.slotUnserved(this.node);
    } else if (bytes[start] === MINUS && startsWith(bytes, '-CROSSSLOT ', start)) {
      this.#host.slotsCrossed();
    }
    this.#host.router.replied(nowMs, request, bytes, start, end);
  }

  /** A transaction on a link without an observer has watched keys. A refusal ends the watch, so it cannot be sent again. */
  #mayWait(request: RoutedRequest, error: Uint8Array, start: number): boolean {
    const isBatch = isTransaction(request);
    // A durable shard replaces a primary whose disk fails.
    const isPassing =
      lacksReplicas(error, start, isBatch) ||
      lacksReceipts(error, start) ||
      (this.#receipts.isDurable && lacksDisk(error, start, isBatch));
    return isPassing && !(isBatch && this.#observer === null);
  }

  #greeted(bytes: Uint8Array, start: number, end: number): void {
    const error =
      bytes[start] === MINUS ? decoder.decode(bytes.subarray(start + 1, end - 2)) : null;
    const { onRefused } = this.#greeting;
    const isToPing = this.#isSide && this.#greetingsMissing === 1;
    if (error === null || needsNoPassword(error) || (isToPing && !error.startsWith('ERR max '))) {
      if (--this.#greetingsMissing === 0) this.#becomeReady();
    } else if (onRefused !== undefined && refusesLogin(error)) {
      const { host, port } = this.node;
      this.close(utf8Bytes(`-${error} (from node ${host}:${port}, when the proxy connected)\r\n`));
      onRefused();
    } else this.#fail(`refuses the login: ${error}`);
  }

  onFinished(): void {
    this.#ended('has closed the connection');
  }

  onClosed(reason?: { readonly code?: string }): void {
    this.#ended(`cannot be reached${reason?.code === undefined ? '' : ` (${reason.code})`}`);
  }

  /**
   * A node closes the connections of a deleted user, and one that exceeds a limit. If the node has failed instead, the next connection
   * shows that.
   */
  #ended(reason: string): void {
    this.#wasDropped = this.#isReady;
    if (this.#isReady && (this.#isSide || this.#greeting.onRefused !== undefined)) this.close();
    else this.#fail(reason);
  }

  /**
   * Makes the node end a command that blocks. A reply that it has sent already still arrives, which {@link close} would lose.
   * `onClosed` is called when no reply can come any more, unless the link {@link awaitsReceipts}.
   */
  halfClose(onClosed: () => void): void {
    const timer = this.#host.time.after(HALF_CLOSED_MS_MAX, () => this.close());
    this.#halfClosed = { timer, onClosed };
    const isWritten = this.#unwrittenCount === 0 && this.#output.queuedBytes === 0;
    const isSent = this.#isReady && this.waiting > 0 && isWritten;
    if (isSent && this.#connection.halfClose !== undefined) this.#connection.halfClose();
    else this.close();
  }

  get #unwrittenCount(): number {
    const buffered = this.#output.writes === this.#writes ? this.#unwritten : 0;
    return buffered + (this.#held?.length ?? 0);
  }

  /** Closes the connection, which no client waits for. The node can forget its receipts. */
  retire(): void {
    const hasReceipts = this.#receipts.ticket !== null;
    this.#receipts.ticket = null;
    if (!this.isOpen || !hasReceipts || this.waiting > 0) {
      this.close();
      return;
    }
    this.isOpen = false;
    this.#connection.write(END_RECEIPTS);
    this.#connection.end();
  }

  /** Closes the connection. Requests without a reply get `reply`. Without one they get their receipt, are sent again, or fail. */
  close(reply?: Uint8Array): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#connection.destroy();
    this.#halfClosed?.timer.cancel();
    const requests = this.#requests;
    const { router, time } = this.#host;
    const isToBlame = this.#isSide && requests.requests().length === 1;
    const isExcused = this.excusedMs === this.activeMs;
    const hasStalled = this.hasStalled(time.monotonicMs()) && !isExcused;
    // A limit closes a connection at once. A node that has answered elsewhere meanwhile was holding the reply.
    const wasDropped = this.#wasDropped && !(isToBlame && isExcused);
    const lost = this.#takeRequests();
    const { ticket } = this.#receipts;
    this.awaitsReceipts = ticket !== null && lost.some((one) => one.wasSent && !one.request.isRead);
    if (!this.awaitsReceipts) this.#halfClosed?.onClosed();
    this.#host.linkBroke({
      node: this.node,
      hasStalled,
      requests: lost,
      ticket,
      refusesWrites: this.#receipts.refusesWrites,
      report: ({ request, wasSent }) => {
        const nowMs = time.monotonicMs();
        if (reply !== undefined) router.executed(nowMs, request, reply, 0, reply.length);
        else if (wasSent && wasDropped) router.dropped(nowMs, request, isToBlame, hasStalled);
        else router.lost(nowMs, request, wasSent, hasStalled);
      },
    });
  }

  #takeRequests(): LostRequest[] {
    const requests = this.#requests;
    const unwritten = this.#unwrittenCount;
    const lost: LostRequest[] = [];
    for (let isWrapped = this.#isInScript; requests.length > 0; ) {
      const wasSent = this.#isReady && requests.length > unwritten;
      const request = requests.shift();
      if (!(request instanceof Uint8Array)) lost.push({ request, wasSent, isWrapped });
      isWrapped = request === MULTI;
    }
    return lost;
  }

  #fail(reason: string): void {
    if (this.#halfClosed !== null) this.close();
    if (!this.isOpen) return;
    this.node.isReachable = false;
    this.close();
    this.#host.linkFailed(this.node, reason);
  }
}

function followsRefusal(entry: LinkEntry): boolean {
  return !(entry instanceof Uint8Array) && (entry as PendingRequest).lane.isOrderAtRisk;
}
