// One connection to the Sentinel port: its commands, its subscriptions, and its limits. It needs no login, so all limits are small.

import { Session, type SessionTransport } from '@slotmesh/commands';
import type { GlobPattern } from '@slotmesh/keyspace';
import {
  CommandDecoder,
  type CommandLimits,
  DEFAULT_COMMAND_LIMITS,
  ProtocolError,
  ReplyWriter,
} from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { addressText, isLoopback, plainAddress } from '../../clients/address.ts';
import type { Connection, ConnectionHandler } from '../../runtime/host.ts';
import type { SentinelParts } from './parts.ts';
import type { Instance } from './shard-view.ts';
import type { SentinelEvent } from './wording.ts';

/** Input that has not been executed. */
const INPUT_BYTES_MAX = 32 * 1024;
/** Output that the client has not read. */
const OUTPUT_BYTES_MAX = 128 * 1024;
const LIMITS: CommandLimits = {
  ...DEFAULT_COMMAND_LIMITS,
  argumentsMax: 65,
  bulkBytesMax: 16 * 1024,
  inlineBytesMax: 16 * 1024,
  commandBytesMax: INPUT_BYTES_MAX,
};

/** What a connection needs of the port. */
export interface SentinelClientOwner {
  /** Returns false if the command has to wait. It is then given again at each {@link SentinelClient.resume}. */
  execute(client: SentinelClient, words: readonly string[]): boolean;
  left(client: SentinelClient): void;
}

export class SentinelClient implements ConnectionHandler, SessionTransport {
  /** For logins and ACL LOG. The command processor does not know it, so it can reach no data. */
  readonly session: Session;
  readonly reply: ReplyWriter = new ReplyWriter(2);
  readonly channels: Set<string> = new Set();
  readonly patterns: Map<string, GlobPattern> = new Map();
  /** Checked again before a failover, because the user may have changed since. */
  login: readonly [user: string, password: string] = ['default', ''];
  readonly descriptor = -1;
  readonly #parts: SentinelParts;
  readonly #owner: SentinelClientOwner;
  readonly #connection: Connection;
  readonly #decoder = new CommandDecoder(LIMITS);
  #waiting: readonly string[] | null = null;
  #hasFinished = false;
  #isEnding = false;

  constructor(parts: SentinelParts, owner: SentinelClientOwner, connection: Connection) {
    this.#parts = parts;
    this.#owner = owner;
    this.#connection = connection;
    this.session = new Session({
      id: parts.server.clients.nextId(),
      address: addressText(connection.remoteAddress, connection.remotePort),
      localAddress: addressText(connection.localAddress, connection.localPort),
      isLocal: isLoopback(connection.remoteAddress),
      isUnixSocket: false,
      isTls: connection.tls !== undefined,
      nowMs: parts.host.time.wallMs(),
      authenticated: false,
      reply: this.reply,
      transport: this,
    });
  }

  get subscriptionCount(): number {
    return this.channels.size + this.patterns.size;
  }

  get isWaiting(): boolean {
    return this.#waiting !== null;
  }

  get inputBytes(): number {
    return this.#decoder.buffered;
  }

  get outputBytes(): number {
    return this.#connection.unsentBytes;
  }

  hostOf({ hosts }: Instance): string {
    const host = hosts[Number(this.session.address.startsWith('['))];
    return host || plainAddress(this.#connection.localAddress);
  }

  onData(chunk: Uint8Array): void {
    if (this.#isEnding) return;
    this.session.lastCommandAtMs = this.#parts.host.time.wallMs();
    this.#decoder.push(chunk);
    this.resume();
    this.#decoder.keep();
    if (this.inputBytes > INPUT_BYTES_MAX) this.close();
  }

  onFinished(): void {
    this.#hasFinished = true;
    this.resume();
  }

  onDrained(): void {
    this.flush();
  }

  onClosed(): void {
    this.#isEnding = true;
    this.#owner.left(this);
  }

  /** Executes the commands that have arrived, up to one that has to wait. */
  resume(): void {
    const { session } = this;
    try {
      while (!this.#isEnding && !session.closeAfterReply && !this.#isOverLimit) {
        const words = this.#waiting ?? this.#nextCommand();
        if (words === null) break;
        this.#waiting = this.#owner.execute(this, words) ? null : words;
        if (this.#waiting !== null) break;
      }
    } catch (error) {
      session.closeAfterReply = true;
      if (error instanceof ProtocolError) this.reply.protocolError(error);
      else this.#parts.server.guard.caught('answering a Sentinel client', error);
    }
    if (this.#hasFinished && this.#waiting === null) session.closeAfterReply = true;
    this.flush();
  }

  /** Its words have a character per byte. */
  #nextCommand(): string[] | null {
    const decoder = this.#decoder;
    if (!decoder.next()) return null;
    const { count, buffer, starts, ends } = decoder;
    return Array.from({ length: count }, (_, i) =>
      String.fromCharCode(...buffer.subarray(starts[i], ends[i])),
    );
  }

  /** Writes a message of the subscriber's protocol, whose last element is still to be written. */
  beginPush(...words: readonly (string | null)[]): void {
    this.reply.push(words.length + 1);
    for (const word of words) {
      if (word === null) this.reply.null();
      else this.reply.latin1(word);
    }
  }

  deliver(events: readonly SentinelEvent[]): void {
    for (const [channel, message] of events) {
      if (this.channels.has(channel)) {
        this.beginPush('message', channel);
        this.reply.text(message);
      }
      const name = latin1Bytes(channel);
      for (const [text, pattern] of this.patterns) {
        if (!pattern.matches(name, 0, name.length)) continue;
        this.beginPush('pmessage', text, channel);
        this.reply.text(message);
      }
    }
    this.flush();
  }

  get #isOverLimit(): boolean {
    return this.reply.length + this.outputBytes > OUTPUT_BYTES_MAX;
  }

  wake(): void {
    this.flush();
  }

  flush(): void {
    if (this.#isEnding) return;
    if (this.#isOverLimit) {
      this.close();
      return;
    }
    // The connection may keep the bytes, and the writer uses its memory again.
    while (this.reply.length > 0) this.#connection.write(this.reply.take().slice());
    this.reply.recycle();
    if (!this.session.closeAfterReply) return;
    this.#isEnding = true;
    this.#connection.end();
  }

  close(): void {
    this.#connection.destroy();
    this.onClosed();
  }
}
