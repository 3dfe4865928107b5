// Hot path: per message. A connection to a node for the subscriptions of one client. Messages are passed on as they are.

import { encodeCommand, latin1, ProtocolError, Push, type Reply } from '@slotmesh/resp';
import { type ClusterNode, RawReplies } from '@slotmesh/router';
import { concatBytes } from '../bytes.ts';
import { decodeReply } from '../commands/merge-replies.ts';
import type { Connection, ConnectionHandler, HostNetwork, HostTime } from '../host.ts';
import { type Greeting, needsNoPassword } from '../nodes/greeting.ts';
import { type Task, waitFor } from '../task.ts';
import { encodeChange, keyOf, PREFIXES, type Subscription } from './subscription.ts';

const MINUS = 0x2d;
const LF = 0x0a;
const CR = 0x0d;
const STAR = 0x2a;
const GREATER = 0x3e;
/** The node answers this when it has executed everything before it. */
const PING: Uint8Array = encodeCommand(['PING']);
/**
 * A node ends a shard subscription with the same push that confirms SUNSUBSCRIBE. So one of these errors may follow what looked like the
 * confirmation.
 */
const NEVER_FOR_PING = /^(MOVED|ASK|CLUSTERDOWN) /;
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

/** A change of a subscription followed by PING, or PING alone. */
interface Request {
  /** The confirmation that has not arrived yet, as `<kind> <name>`. Null: the next reply is that to PING. */
  awaited: string | null;
  /** The node's reply to the change, if it is an error. */
  error: string | null;
  readonly sentMs: number;
  readonly finish: (error: string | null) => void;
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
  readonly #time: HostTime;
  readonly #connection: Connection;
  readonly #replies: RawReplies = new RawReplies();
  #greetingsMissing: number;
  readonly #requests: Request[] = [];
  /** What waits for the connection to open. Null after that. */
  #unsent: Uint8Array[] | null;

  constructor(
    { network, time }: { readonly network: HostNetwork; readonly time: HostTime },
    node: ClusterNode,
    greeting: Greeting,
    listener: SubscriptionListener,
  ) {
    this.node = node;
    this.#greetingsMissing = greeting.replyCount;
    this.#listener = listener;
    this.#time = time;
    this.#connection = network.connect({ host: node.host, port: node.port }, this);
    this.#unsent = greeting.replyCount > 0 ? [greeting.bytes] : [];
  }

  /** Whether the node has not answered everything yet. */
  get isWaiting(): boolean {
    return this.#requests.length > 0;
  }

  /** The age of the oldest command without a reply; 0 if there is none. */
  get waitingMs(): number {
    return this.isWaiting ? this.#time.monotonicMs() - this.#requests[0].sentMs : 0;
  }

  /** Begins a subscription. Returns the error, or null if the node has done it. */
  *subscribe(subscription: Subscription): Task<string | null> {
    const key = keyOf(subscription);
    // The node can end a subscription right after it has begun, so it must be known before the reply.
    this.subscriptions.set(key, subscription);
    return yield* this.#change('subscribe', subscription, () => this.subscriptions.delete(key));
  }

  /** Ends a subscription. Returns the error, or null if the node has done it. */
  *unsubscribe(subscription: Subscription): Task<string | null> {
    const key = keyOf(subscription);
    this.subscriptions.delete(key);
    return yield* this.#change('unsubscribe', subscription, (error) => {
      if (error.startsWith('BUSY ')) this.subscriptions.set(key, subscription);
    });
  }

  /** Any reply shows that the node is alive, also BUSY. `done` is called after it, or when the connection is closed. */
  ping(done: () => void = () => undefined): void {
    this.#send(PING, null, done);
  }

  /** `onFailed` is called before anything else can happen. */
  #change(
    verb: 'subscribe' | 'unsubscribe',
    subscription: Subscription,
    onFailed: (error: string) => void,
  ): Task<string | null> {
    const commands = concatBytes([encodeChange(verb, subscription), PING]);
    const awaited = `${PREFIXES[subscription.kind]}${verb} ${latin1(subscription.name)}`;
    return waitFor((resume) => {
      this.#send(commands, awaited, (error) => {
        if (error !== null) onFailed(error);
        resume(error);
      });
    });
  }

  #send(commands: Uint8Array, awaited: string | null, finish: Request['finish']): void {
    if (this.isOpen) {
      this.#requests.push({ awaited, error: null, sentMs: this.#time.monotonicMs(), finish });
      if (this.#unsent === null) this.#connection.write(commands);
      else this.#unsent.push(commands);
    } else finish('LOST the connection is closed');
  }

  onOpened(): void {
    for (const bytes of this.#unsent ?? []) this.#connection.write(bytes);
    this.#unsent = null;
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
    if (bytes[start] === MINUS) this.#refused(decoder.decode(bytes.subarray(start + 1, end - 2)));
    else if (this.#greetingsMissing > 0) this.#greetingsMissing--;
    else {
      const kind = kindOf(bytes, start);
      if (kind.endsWith('message')) this.#listener.onMessage(this, bytes, start, end);
      else if (kind.endsWith('subscribe')) this.#confirmed(kind, bytes.slice(start, end));
      else if (this.#requests[0]?.awaited === null) this.#pingAnswered();
    }
  }

  #refused(error: string): void {
    const [request] = this.#requests;
    if (this.#greetingsMissing > 0 && needsNoPassword(error)) this.#greetingsMissing--;
    else if (this.#greetingsMissing > 0) this.close(error);
    else if (request?.awaited === null && !NEVER_FOR_PING.test(error)) this.#pingAnswered();
    else if (request !== undefined) {
      request.awaited = null;
      request.error ??= error;
    }
  }

  #confirmed(kind: string, bytes: Uint8Array): void {
    const reply = decodeReply(bytes);
    const [, name] = reply instanceof Push ? reply.items : (reply as Reply[]);
    if (!(name instanceof Uint8Array)) return;
    const [request] = this.#requests;
    if (request?.awaited === `${kind} ${latin1(name)}`) request.awaited = null;
    // Subscriptions that the client has ended are not in `subscriptions` any more.
    const key = keyOf({ kind: 'shardChannel', name });
    if (kind === 'sunsubscribe' && this.subscriptions.delete(key)) this.#listener.onEnded();
  }

  #pingAnswered(): void {
    this.hasAnswered = true;
    const request = this.#requests.shift();
    request?.finish(request.error);
  }

  onFinished(): void {
    this.isFailed = this.isOpen;
    this.close();
  }

  onClosed(): void {
    this.onFinished();
  }

  /** Changes without a reply fail with `reason`. */
  close(reason = 'LOST the connection broke'): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#connection.destroy();
    for (const { finish, error } of this.#requests.splice(0)) finish(error ?? reason);
    this.#listener.onClosed(this);
  }
}

/** The first string of an array or push, such as `message`. Empty for other replies. */
function kindOf(bytes: Uint8Array, start: number): string {
  if (bytes[start] !== STAR && bytes[start] !== GREATER) return '';
  const from = bytes.indexOf(LF, bytes.indexOf(LF, start) + 1) + 1;
  return String.fromCharCode(...bytes.subarray(from, bytes.indexOf(CR, from)));
}
