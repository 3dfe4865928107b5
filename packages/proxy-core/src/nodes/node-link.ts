// Hot path: per command. One connection to a node. Requests are sent without waiting for earlier replies.

import { encodeCommand, ProtocolError } from '@slotmesh/resp';
import {
  type ClusterNode,
  RawReplies,
  type RequestRouter,
  type RoutedRequest,
  refusalOf,
} from '@slotmesh/router';
import { concatBytes, utf8Bytes } from '../bytes.ts';
import type { Connection, ConnectionHandler, HostNetwork, HostTime } from '../host.ts';
import type { Metrics, ReplyObserver } from '../metrics/metrics.ts';
import { BlockPool, Output } from '../output.ts';
import type { Turn } from '../turn.ts';
import type { Greeting } from './greeting.ts';
import type { RequestLink } from './request-link.ts';
import { RequestQueue } from './request-queue.ts';

const MINUS = 0x2d;
const GREATER = 0x3e;
const ASKING: Uint8Array = encodeCommand(['ASKING']);
const BLOCKS = new BlockPool(64 * 1024);
const decoder = new TextDecoder();

/** What all links of a proxy have in common. */
export interface LinkHost {
  readonly turn: Turn;
  readonly time: HostTime;
  readonly network: HostNetwork;
  readonly router: RequestRouter;
  readonly metrics: Metrics;
  /** A link can be used. */
  readonly nodeAnswered: (node: ClusterNode) => void;
  /** A link has ended for another reason than a decision of the proxy. */
  readonly linkFailed: (node: ClusterNode, reason: string) => void;
}

/** A connection to a node. */
export class NodeLink implements ConnectionHandler, RequestLink {
  readonly node: ClusterNode;
  /** False as soon as nothing more can be sent. */
  isOpen = true;
  /** When the node has shown a sign of life, or was sent a request while no other one was waiting. */
  activeMs: number;
  readonly #host: LinkHost;
  readonly #observer: ReplyObserver | null;
  readonly #connection: Connection;
  readonly #output: Output;
  readonly #replies: RawReplies = new RawReplies();
  readonly #requests: RequestQueue = new RequestQueue();
  readonly #greeting: Greeting;
  /** Replies to the greeting that are still missing. Requests wait for them. */
  #greetingsMissing: number;
  #isReady = false;
  /** How many replies to the first request have arrived, if it is a batch, and the first error among them. */
  #collected = 0;
  #firstError: Uint8Array | null = null;
  /** Whether the next reply shows how long the node takes for a single request. */
  #isMeasuring = false;
  /** The last requests of the queue, which were not written yet, if {@link Output.writes} is still `#writes`. */
  #unwritten = 0;
  #writes = 0;

  constructor(
    host: LinkHost,
    node: ClusterNode,
    greeting: Greeting,
    observer: ReplyObserver | null,
  ) {
    this.#host = host;
    this.#observer = observer;
    this.node = node;
    this.activeMs = host.time.monotonicMs();
    this.#greeting = greeting;
    this.#greetingsMissing = greeting.replyCount;
    this.#connection = host.network.connect({ host: node.host, port: node.port }, this);
    this.#output = new Output(host.turn, BLOCKS, this.#connection);
  }

  /** Number of requests without a reply. */
  get waiting(): number {
    return this.#requests.length;
  }

  /** See `RouterEffects.send`. */
  send(request: RoutedRequest, isAsking: boolean): void {
    const requests = this.#requests;
    if (requests.length === 0) {
      this.activeMs = this.#host.time.monotonicMs();
      this.#isMeasuring = this.#isReady;
    }
    if (isAsking) this.#add(null);
    this.#add(request);
  }

  #add(request: RoutedRequest | null): void {
    this.#requests.push(request);
    if (this.#isReady) this.#write(request);
  }

  #write(request: RoutedRequest | null): void {
    const output = this.#output;
    if (request === null) output.append(ASKING, 0, ASKING.length);
    else output.append(request.bytes, request.start, request.end);
    if (output.writes !== this.#writes) {
      this.#writes = output.writes;
      this.#unwritten = 0;
    }
    this.#unwritten++;
  }

  onOpened(): void {
    const { bytes, replyCount } = this.#greeting;
    if (replyCount === 0) this.#becomeReady();
    else this.#connection.write(bytes);
  }

  #becomeReady(): void {
    this.#isReady = true;
    this.node.isReachable = true;
    this.#host.nodeAnswered(this.node);
    // Every request goes once around the ring.
    for (let i = this.#requests.length; i > 0; i--) {
      const request = this.#requests.shift();
      this.#requests.push(request);
      this.#write(request);
    }
  }

  onData(chunk: Uint8Array): void {
    const nowMs = this.#host.time.monotonicMs();
    if (this.#isMeasuring) {
      this.#isMeasuring = false;
      this.node.measured(nowMs - this.activeMs);
    }
    this.activeMs = nowMs;
    const replies = this.#replies;
    replies.push(chunk);
    try {
      while (replies.next()) {
        const { bytes, start, end } = replies;
        if (bytes[start] === GREATER) continue;
        if (this.#greetingsMissing > 0) {
          this.#greeted(bytes, start, end);
          if (!this.isOpen) return;
        } else if (this.#requests.length === 0) {
          this.#fail('sent a reply without a request');
          return;
        } else {
          const { first } = this.#requests;
          if (first !== null && first.replyCount > 1) {
            this.#collect(nowMs, first, bytes, start, end);
          } else {
            this.#requests.shift();
            if (first !== null) this.#replied(nowMs, first, bytes, start, end);
          }
        }
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#fail(error.message);
    }
  }

  /**
   * One of several replies to a batch. The last one counts. But if it is an error, an earlier error has the reason: a redirection for
   * example.
   */
  #collect(
    nowMs: number,
    batch: RoutedRequest,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (++this.#collected < batch.replyCount) {
      if (bytes[start] === MINUS) this.#firstError ??= bytes.slice(start, end);
      return;
    }
    const reason = bytes[start] === MINUS ? this.#firstError : null;
    this.#collected = 0;
    this.#firstError = null;
    this.#requests.shift();
    if (reason === null) this.#replied(nowMs, batch, bytes, start, end);
    else {
      const reply = refusalOf(reason, 0, reason.length) === null ? abortedBy(reason) : reason;
      this.#replied(nowMs, batch, reply, 0, reply.length);
    }
  }

  #replied(
    nowMs: number,
    request: RoutedRequest,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    this.#observer?.replied(nowMs, request, bytes, start, end);
    this.#host.router.replied(nowMs, request, bytes, start, end);
  }

  #greeted(bytes: Uint8Array, start: number, end: number): void {
    if (bytes[start] === MINUS) {
      this.#fail(`refuses the login: ${decoder.decode(bytes.subarray(start + 1, end - 2))}`);
    } else if (--this.#greetingsMissing === 0) this.#becomeReady();
  }

  onFinished(): void {
    this.#fail('has closed the connection');
  }

  onClosed(): void {
    this.#fail('cannot be reached');
  }

  /** Closes the connection. Requests without a reply are sent again elsewhere, or fail. */
  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#connection.destroy();
    const requests = this.#requests;
    const unwritten = this.#output.writes === this.#writes ? this.#unwritten : 0;
    const nowMs = this.#host.time.monotonicMs();
    while (requests.length > 0) {
      const wasSent = this.#isReady && requests.length > unwritten;
      const request = requests.shift();
      if (request !== null) this.#host.router.lost(nowMs, request, wasSent);
    }
  }

  #fail(reason: string): void {
    if (!this.isOpen) return;
    this.node.isReachable = false;
    this.close();
    this.#host.linkFailed(this.node, reason);
  }
}

/** The error of a transaction, with the reason as Redis gives it. */
function abortedBy(error: Uint8Array): Uint8Array {
  return concatBytes([
    utf8Bytes('-EXECABORT Transaction discarded because of: '),
    error.subarray(1),
  ]);
}
