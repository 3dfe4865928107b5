// Hot path: per message. A connection to a node for the subscriptions of one client. Messages are passed on as they are.

import { encodeCommand, ProtocolError, Push, type Reply } from '@slotmesh/resp';
import { type ClusterNode, RawReplies } from '@slotmesh/router';
import { concatBytes } from '../bytes.ts';
import { decodeReply } from '../commands/merge-replies.ts';
import type { Connection, ConnectionHandler, HostNetwork } from '../host.ts';
import type { Greeting } from '../nodes/greeting.ts';
import { type Task, waitFor } from '../task.ts';
import { encodeChange, keyOf, type Subscription } from './subscription.ts';

const MINUS = 0x2d;
const LF = 0x0a;
const CR = 0x0d;
const STAR = 0x2a;
const GREATER = 0x3e;
/** The node answers this when it has executed everything before it. */
const PING: Uint8Array = encodeCommand(['PING']);
const decoder = new TextDecoder();

/** Hears what happens on a {@link SubscriptionLink}. */
export interface SubscriptionListener {
  /** A message, `bytes[start, end)`. The bytes change after the call. */
  readonly onMessage: (
    link: SubscriptionLink,
    bytes: Uint8Array,
    start: number,
    end: number,
  ) => void;
  /** The node has ended the subscription to a shard channel, because its slot has moved. */
  readonly onEnded: () => void;
  readonly onClosed: (link: SubscriptionLink) => void;
}

export class SubscriptionLink implements ConnectionHandler {
  node: ClusterNode;
  /** What the node sends messages for, by `keyOf`. */
  readonly subscriptions: Map<string, Subscription> = new Map();
  isOpen = true;
  /** Whether the node has ended the connection, or cannot be reached. */
  isFailed = false;
  /** Whether the node has executed a command. */
  hasAnswered = false;
  /** Which messages of channels and patterns reach the client: published ones, and keyspace events. */
  passesMessages = false;
  passesEvents = false;
  readonly #listener: SubscriptionListener;
  readonly #connection: Connection;
  readonly #replies: RawReplies = new RawReplies();
  #greetingsMissing: number;
  /** Called with the first error since the last PING, or null. */
  readonly #pings: ((error: string | null) => void)[] = [];
  #error: string | null = null;

  constructor(
    network: HostNetwork,
    node: ClusterNode,
    greeting: Greeting,
    listener: SubscriptionListener,
  ) {
    this.node = node;
    this.#greetingsMissing = greeting.replyCount;
    this.#listener = listener;
    this.#connection = network.connect({ host: node.host, port: node.port }, this);
    if (greeting.replyCount > 0) this.#connection.write(greeting.bytes);
  }

  /** Whether the node has not answered the last {@link run} yet. */
  get isWaiting(): boolean {
    return this.#pings.length > 0;
  }

  /** Begins a subscription. Ends like {@link run}. */
  *subscribe(subscription: Subscription): Task<string | null> {
    const key = keyOf(subscription);
    // The node can end a subscription right after it has begun, so it must be known before the reply.
    this.subscriptions.set(key, subscription);
    return yield* this.run(encodeChange('subscribe', subscription), () =>
      this.subscriptions.delete(key),
    );
  }

  /** Ends a subscription. Ends like {@link run}. */
  *unsubscribe(subscription: Subscription): Task<string | null> {
    this.subscriptions.delete(keyOf(subscription));
    return yield* this.run(encodeChange('unsubscribe', subscription));
  }

  /**
   * Sends commands. Returns the first error, or null if the node has executed all. `onFailed` is called before anything else can
   * happen.
   */
  run(commands: Uint8Array, onFailed: () => void = () => undefined): Task<string | null> {
    return waitFor((resume) => {
      const finish = (error: string | null): void => {
        if (error !== null) onFailed();
        resume(error);
      };
      if (this.isOpen) {
        this.#pings.push(finish);
        this.#connection.write(concatBytes([commands, PING]));
      } else finish('LOST the connection is closed');
    });
  }

  onData(chunk: Uint8Array): void {
    const replies = this.#replies;
    replies.push(chunk);
    try {
      while (this.isOpen && replies.next()) {
        this.#read(replies.bytes, replies.start, replies.end);
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.close();
    }
  }

  #read(bytes: Uint8Array, start: number, end: number): void {
    if (bytes[start] === MINUS) {
      this.#error ??= decoder.decode(bytes.subarray(start + 1, end - 2));
      if (this.#greetingsMissing > 0) this.close();
    } else if (this.#greetingsMissing > 0) {
      this.#greetingsMissing--;
    } else {
      const kind = kindOf(bytes, start);
      if (kind.endsWith('message')) this.#listener.onMessage(this, bytes, start, end);
      else if (kind === 'sunsubscribe') this.#ended(bytes.slice(start, end));
      else if (!kind.endsWith('subscribe')) this.#ponged();
    }
  }

  /** Subscriptions that the client has ended are not in {@link subscriptions} any more. */
  #ended(bytes: Uint8Array): void {
    const reply = decodeReply(bytes);
    const [, channel] = reply instanceof Push ? reply.items : (reply as Reply[]);
    if (!(channel instanceof Uint8Array)) return;
    if (this.subscriptions.delete(keyOf({ kind: 'shardChannel', name: channel }))) {
      this.#listener.onEnded();
    }
  }

  #ponged(): void {
    this.hasAnswered = true;
    const error = this.#error;
    this.#error = null;
    this.#pings.shift()?.(error);
  }

  onFinished(): void {
    this.isFailed = this.isOpen;
    this.close();
  }

  onClosed(): void {
    this.onFinished();
  }

  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#connection.destroy();
    for (const finish of this.#pings.splice(0)) finish(this.#error ?? 'LOST the connection broke');
    this.#listener.onClosed(this);
  }
}

/** The first string of an array or push, such as `message`. Empty for other replies. */
function kindOf(bytes: Uint8Array, start: number): string {
  if (bytes[start] !== STAR && bytes[start] !== GREATER) return '';
  const from = bytes.indexOf(LF, bytes.indexOf(LF, start) + 1) + 1;
  return String.fromCharCode(...bytes.subarray(from, bytes.indexOf(CR, from)));
}
