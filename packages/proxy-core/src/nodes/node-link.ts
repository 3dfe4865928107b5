// Hot path: per command. One connection to a node. Requests are sent without waiting for earlier replies.
//
// A script can return any error after it has written, also the very words of a redirection. So it is sent between MULTI and EXEC:
// its own reply then comes inside an array, and a bare error proves that it has not run. Where a node refuses that (the user may not
// call MULTI, or Redis 7.0 has no memory left to queue a command), the script is sent bare, and is never repeated.
//
// Requests are held back while the link connects, waits for the answer to OPEN (`link-receipts.ts`), or has stalled. If the node never
// answers, they have not run and cannot be the cause, so they can go to its successor. If it answers, those whose clients have gone are
// not written. A stalled link sends only empty lines: a machine that has restarted answers them with a reset.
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
import type { LostRequest, RequestLink } from './request-link.ts';
import { type LinkEntry, RequestQueue } from './request-queue.ts';
import { STALL_MS } from './silence-limits.ts';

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

/** `single` is a side link that has one request in flight at a time. */
export type LinkKind = 'plain' | 'side' | 'single';

/** Only a link that is `flowing` writes requests. */
type LinkState = 'connecting' | 'opening' | 'stalled' | 'flowing' | 'closed';

/** A connection to a node. */
export class NodeLink implements ConnectionHandler, RequestLink {
  readonly node: ClusterNode;
  /** When the node has shown a sign of life, or was sent a request while no other one was waiting. */
  activeMs: number;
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
  #state: LinkState = 'connecting';
  readonly #kind: LinkKind;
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
  /** Requests that wait until the link flows. They follow those of the queue. */
  #held: PendingRequest[] = [];
  readonly #receipts: LinkReceipts = new LinkReceipts();

  constructor(
    host: LinkHost,
    node: ClusterNode,
    greeting: Greeting,
    observer: ReplyObserver | null,
    kind: LinkKind = 'plain',
  ) {
    this.#kind = kind;
    this.#host = host;
    this.#observer = observer;
    this.node = node;
    this.activeMs = host.time.monotonicMs();
    this.#greeting = greeting;
    this.scripts = new LinkScripts(host.sentScripts, greeting.user ?? '', (load) =>
      this.#add(load),
    );
    this.#greetingsMissing = greeting.replyCount + (this.#isSide ? 1 : 0);
    this.#connection = host.network.connect(node, this);
    this.#output = new Output(host.turn, BLOCKS, this.#connection);
  }

  /** False as soon as nothing more can be sent. */
  get isOpen(): boolean {
    return this.#state !== 'closed';
  }

  /** Number of requests without a reply. */
  get waiting(): number {
    return this.#requests.length + this.#held.length;
  }

  /** Whether the node owes a reply, and has been silent for a while. */
  hasStalled(nowMs: number): boolean {
    return nowMs - this.activeMs > STALL_MS && this.waiting > 0;
  }

  /** Whether requests wait for the greeting. None was sent, so another link can take them all. */
  get isConnecting(): boolean {
    return this.#state === 'connecting';
  }

  /** Whether requests wait for the greeting or for OPEN. */
  get isStarting(): boolean {
    return this.isConnecting || this.#state === 'opening';
  }

  /** Whether a command may be silent for ever. */
  get isBlocked(): boolean {
    return this.#unanswered().some(({ wait }) => wait !== null);
  }

  get #isSide(): boolean {
    return this.#kind !== 'plain';
  }

  get #mayWrite(): boolean {
    return this.#state === 'flowing' && (this.#kind !== 'single' || this.#requests.length === 0);
  }

  #unanswered(): PendingRequest[] {
    return [...(this.#requests.requests() as PendingRequest[]), ...this.#held];
  }

  /** To be called regularly while the link has stalled. */
  nudge(): void {
    if (this.isConnecting || this.#output.queuedBytes > 0) return;
    this.#output.append(EMPTY_LINE, 0, EMPTY_LINE.length);
  }

  /** See `RouterEffects.send`. */
  send(request: RoutedRequest, isAsking: boolean): void {
    const isIdle = this.waiting === 0;
    if (isIdle) {
      this.activeMs = this.#host.time.monotonicMs();
      // Commands on a connection without an observer may block.
      this.#isMeasuring = !this.isConnecting && this.#observer !== null;
    } else if (this.#state === 'flowing') {
      // The time of a first attempt saves reading the clock.
      const isFirst = (request as PendingRequest).attempts === 1;
      const nowMs = isFirst ? request.sinceMs : this.#host.time.monotonicMs();
      if (this.hasStalled(nowMs)) this.#state = 'stalled';
    }
    this.isOnlyAsked = isAsking && this.isOnlyAsked !== false;
    const mayWrite = this.#held.length === 0 && this.#mayWrite && !this.#opens(request);
    if (mayWrite) this.#writeRequest(request as PendingRequest);
    else {
      this.scripts.remember(request);
      this.#held.push(request as PendingRequest);
    }
  }

  /** Writes OPEN if the request needs it. The request then has to wait. */
  #opens(request: RoutedRequest): boolean {
    if (!this.#receipts.mustOpen(request)) return false;
    this.#add(this.#host.openReceipts);
    this.#state = 'opening';
    return true;
  }

  #writeRequest(request: PendingRequest): void {
    this.scripts.prepare(request);
    const isScript = runsScript(request);
    // After READONLY, a primary that has become a replica would run a script up to its first write, instead of redirecting it.
    const needsPrimary =
      this.#greeting.readsReplicas && !request.isRead && (isScript || request.replyCount > 1);
    if (needsPrimary) this.#add(READWRITE);
    if (request.isAsking) this.#add(ASKING);
    if (isScript && this.#mayUseMulti && !this.#unqueued?.delete(request)) this.#add(MULTI);
    this.#add(request);
    if (needsPrimary) this.#add(READONLY);
  }

  /** Writes the requests that were held. With `hasOpened`, they have waited for the answer to OPEN, so they do not ask again. */
  #release(nowMs: number, hasOpened: boolean): void {
    const { router } = this.#host;
    const held = this.#held;
    const returned: PendingRequest[] = [];
    let i = 0;
    for (; i < held.length && this.#mayWrite; i++) {
      const request = held[i];
      if (request.isAbandoned) router.suspend(request);
      // The request would overtake an earlier one of its client, which was refused or is given back.
      if (request.lane.isInterrupted) returned.push(request);
      else if (hasOpened || !this.#opens(request)) this.#writeRequest(request);
      else break;
    }
    this.#held = held.slice(i);
    for (const request of returned) router.takeBack(nowMs, request);
  }

  #add(entry: LinkEntry): void {
    this.#requests.push(entry);
    this.#number(entry);
    this.#write(entry);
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
    else if (replyCount > 0) this.#connection.write(bytes);
    else {
      const nowMs = this.#host.time.monotonicMs();
      this.#heard(nowMs);
      this.#becomeReady();
      this.#release(nowMs, false);
    }
  }

  /** A node that takes a long request is not silent. */
  onDrained(): void {
    if (this.#output.queuedBytes > 0) this.activeMs = this.#host.time.monotonicMs();
    this.#output.drained();
  }

  #becomeReady(): void {
    this.#state = 'flowing';
    this.node.isReachable = true;
    this.#host.nodeAnswered(this.node);
  }

  /** The node has shown a sign of life. */
  #heard(nowMs: number): void {
    if (this.hasStalled(nowMs)) {
      for (const request of this.#unanswered()) this.#host.router.noteOutage(nowMs, request);
    }
    this.activeMs = nowMs;
    if (this.#state === 'stalled') this.#state = 'flowing';
  }

  onData(chunk: Uint8Array): void {
    const nowMs = this.#host.time.monotonicMs();
    if (this.#isMeasuring) {
      this.#isMeasuring = false;
      this.node.measured(nowMs - this.activeMs);
    }
    this.#heard(nowMs);
    const wasOpening = this.#state === 'opening';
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
      if (this.#held.length > 0 && this.#mayWrite) this.#release(nowMs, wasOpening);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#fail(error.message);
    } finally {
      if (endsTurn) turn.endInput();
    }
  }

  /** Passes a long reply on as it is. Returns false if the link has to look at it. */
  #readParts(nowMs: number, parts: readonly Uint8Array[]): boolean {
    const type = parts[0][0];
    if (this.#requests.length === 0 || type === MINUS || type === GREATER) return false;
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
    this.#host.health.noteDurable(this.node, this.#receipts.isDurable);
    this.#state = 'flowing';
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
      this.#host.router.linkRefused(nowMs, request, firstError, 0, firstError.length);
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
      // Only the link's last OPEN is outdated, unless the node has refused that too.
      if (!this.#receipts.refusesWrites && this.#mayWait(request, bytes, start)) {
        this.#host.router.linkRefused(nowMs, request, bytes, start, end);
        return;
      }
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
    const wasReady = !this.isConnecting;
    if (wasReady && (this.#isSide || this.#greeting.onRefused !== undefined)) this.#end(true);
    else this.#fail(reason, wasReady);
  }

  /**
   * Makes the node end a command that blocks. A reply that it has sent already still arrives, which {@link close} would lose.
   * `onClosed` is called when no reply can come any more, unless the link {@link awaitsReceipts}.
   */
  halfClose(onClosed: () => void): void {
    const timer = this.#host.time.after(HALF_CLOSED_MS_MAX, () => this.close());
    this.#halfClosed = { timer, onClosed };
    const isWritten = this.#unwrittenCount === 0 && this.#output.queuedBytes === 0;
    const isSent = this.#held.length === 0 && this.waiting > 0 && isWritten;
    if (isSent && this.#connection.halfClose !== undefined) this.#connection.halfClose();
    else this.close();
  }

  get #unwrittenCount(): number {
    return this.#output.writes === this.#writes ? this.#unwritten : 0;
  }

  /** Closes the connection, which no client waits for. The node can forget its receipts. */
  retire(): void {
    const hasReceipts = this.#receipts.ticket !== null;
    this.#receipts.ticket = null;
    if (!this.isOpen || !hasReceipts || this.waiting > 0) {
      this.close();
      return;
    }
    this.#state = 'closed';
    this.#connection.write(END_RECEIPTS);
    this.#connection.end();
  }

  /** Closes the connection. Requests without a reply get `reply`. Without one they get their receipt, are sent again, or fail. */
  close(reply?: Uint8Array): void {
    this.#end(false, reply);
  }

  #end(isClosedByNode: boolean, reply?: Uint8Array): void {
    if (!this.isOpen) return;
    this.#state = 'closed';
    this.#connection.destroy();
    this.#halfClosed?.timer.cancel();
    const nowMs = this.#host.time.monotonicMs();
    const silentSinceMs = this.hasStalled(nowMs) ? this.activeMs : null;
    const isAlone = this.#isSide && this.#requests.requests().length === 1;
    const requests = this.#takeRequests();
    const { ticket, refusesWrites } = this.#receipts;
    const hasWrite = requests.some(({ wasSent, request }) => wasSent && !request.isRead);
    this.awaitsReceipts = ticket !== null && hasWrite;
    if (!this.awaitsReceipts) this.#halfClosed?.onClosed();
    if (reply !== undefined) {
      const { router } = this.#host;
      for (const { request } of requests) router.executed(nowMs, request, reply, 0, reply.length);
      return;
    }
    const closing = isClosedByNode ? (isAlone ? 'alone' : 'shared') : 'none';
    const { node } = this;
    this.#host.linkBroke({ node, silentSinceMs, closing, requests, ticket, refusesWrites });
  }

  #takeRequests(): LostRequest[] {
    const requests = this.#requests;
    const unwritten = this.#unwrittenCount;
    const lost: LostRequest[] = [];
    for (let isWrapped = this.#isInScript; requests.length > 0; ) {
      const wasSent = requests.length > unwritten;
      const request = requests.shift() as PendingRequest | Uint8Array;
      if (!(request instanceof Uint8Array)) lost.push({ request, wasSent, isWrapped });
      isWrapped = request === MULTI;
    }
    for (const request of this.#held.splice(0))
      lost.push({ request, wasSent: false, isWrapped: false });
    return lost;
  }

  #fail(reason: string, isClosedByNode = false): void {
    if (this.#halfClosed !== null) this.#end(isClosedByNode);
    if (!this.isOpen) return;
    this.node.isReachable = false;
    this.#end(isClosedByNode);
    this.#host.linkFailed(this.node, reason);
  }
}
