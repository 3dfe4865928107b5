// The clients of a server: who may connect, what each of them may cost, and which have been idle for too long.

import type { Session } from '@slotmesh/commands';
import type { AuthPort, CommandProcessor } from '@slotmesh/commands/internal';
import { VALUE_BYTES_MAX } from '@slotmesh/keyspace';
import {
  type CommandLimits,
  DEFAULT_COMMAND_LIMITS,
  UNAUTHENTICATED_COMMAND_LIMITS,
} from '@slotmesh/resp';
import type { Config } from '../config/config.ts';
import type { ReplyBarrier } from '../replies/reply-barrier.ts';
import type { Clocks } from '../runtime/clocks.ts';
import type { Heartbeat } from '../runtime/heartbeat.ts';
import type { Connection, ConnectionHandler, HostTime, Log } from '../runtime/host.ts';
import type { Output, Turn } from '../runtime/turn.ts';
import { userNamesOf } from '../security/certificate-user.ts';
import type { LinkSecurity } from '../security/link-security.ts';
import { addressText, isLoopback } from './address.ts';
import {
  Client,
  type ClientAddresses,
  type ClientOwner,
  type DirectClient,
  type OutputLimitExceeded,
} from './client.ts';
import { DENIED } from './denied.ts';
import { NO_OUTPUT_LIMITS, type OutputLimits } from './output-meter.ts';
import type { SlowScripts } from './slow-scripts.ts';
import { noTraffic, type Traffic } from './traffic.ts';

/** A client that has not logged in needs no more than a few errors. */
const UNAUTHENTICATED_OUTPUT: OutputLimits = { hardBytes: 1024, softBytes: 0, softMs: 0 };
/** How long a client may leave its last replies unread. */
const LAST_REPLIES_UNREAD_MS = 5000;

/** A full server still finishes a few handshakes, to tell those clients that it is full. */
const HANDSHAKES_MIN = 4;

const MAX_CLIENTS_REPLY = '-ERR max number of clients reached\r\n';
const MAX_CONNECTIONS_REPLY = '-ERR max number of clients + cluster connections reached\r\n';
/** Nothing is read of connections that were refused. */
const REFUSED: ConnectionHandler = { onData: () => undefined, onClosed: () => undefined };
const encoder = new TextEncoder();

/** The heap of a connection at rest. All connections may take as much as the memory budget, and do not count against it. */
const CONNECTION_BYTES = 8 * 1024;
/** This many clients are admitted however small the budget is. */
const CLIENTS_MIN = 1000;

/** Limits by class, in the order of client-output-buffer-limit. */
const NORMAL = 0;
const PUBSUB = 2;

/** What replication hears of the clients that are replicas. */
export interface ReplicaListener {
  replicaHeard(session: Session): void;
  replicaDrained(): void;
}

export interface ClientsParts {
  readonly config: Config;
  readonly processor: CommandProcessor;
  readonly clocks: Clocks;
  readonly time: HostTime;
  readonly auth: AuthPort;
  readonly turn: Turn;
  readonly replicas: ReplicaListener;
  readonly barrier: ReplyBarrier;
  /** @internal */
  readonly slowScripts: SlowScripts;
  readonly security: LinkSecurity;
  /** Connections that the cluster bus has or needs; null without a cluster. */
  readonly clusterConnections: () => number | null;
  readonly memoryBudgetBytes: number | undefined;
  readonly heartbeat: Heartbeat;
  readonly log: Log;
}

export class Clients implements ClientOwner {
  readonly processor: CommandProcessor;
  readonly clocks: Clocks;
  readonly time: HostTime;
  readonly barrier: ReplyBarrier;
  /** @internal */
  readonly slowScripts: SlowScripts;
  readonly traffic: Traffic = noTraffic();
  readonly #parts: ClientsParts;
  readonly #clients = new Set<Client>();
  /** Clients that count no more, but have not read their last replies. */
  readonly #leaving = new Set<Client>();
  readonly #direct = new WeakMap<Session, Connection>();
  #lastId = 0;
  /** New clients are not read yet. */
  #isDeferring = false;
  #trustedLimits: CommandLimits = DEFAULT_COMMAND_LIMITS;
  #normalOutput: OutputLimits = NO_OUTPUT_LIMITS;
  #pubsubOutput: OutputLimits = NO_OUTPUT_LIMITS;

  constructor(parts: ClientsParts) {
    this.#parts = parts;
    this.processor = parts.processor;
    this.clocks = parts.clocks;
    this.time = parts.time;
    this.barrier = parts.barrier;
    this.slowScripts = parts.slowScripts;
    this.#readLimits();
    parts.config.onChange(
      ['client-output-buffer-limit', 'proto-max-bulk-len', 'client-query-buffer-limit'],
      () => {
        this.#readLimits();
        return null;
      },
    );
  }

  /** The id of the next client. */
  nextId(): number {
    return ++this.#lastId;
  }

  get size(): number {
    return this.#clients.size;
  }

  // ---- limits ------------------------------------------------------------------------------------------------------

  #readLimits(): void {
    const { config } = this.#parts;
    const bulkBytesMax = Math.min(config.number('proto-max-bulk-len'), VALUE_BYTES_MAX);
    const commandBytesMax = config.number('client-query-buffer-limit');
    this.#trustedLimits = { ...DEFAULT_COMMAND_LIMITS, bulkBytesMax, commandBytesMax };
    this.#normalOutput = this.#outputClass(NORMAL);
    this.#pubsubOutput = this.#outputClass(PUBSUB);
    for (const client of this.#clients) client.limitsChanged();
  }

  /** Each class of the directive has four words: `class hard soft seconds`. */
  #outputClass(index: number): OutputLimits {
    const words = this.#parts.config.words('client-output-buffer-limit').slice(index * 4);
    const [, hardBytes, softBytes, softS] = words.map(Number);
    return { hardBytes, softBytes, softMs: softS * 1000 };
  }

  get asksForPassword(): boolean {
    return this.#parts.auth.required;
  }

  /** Whether protected mode lets a connection from this IP address in. */
  admits(host: string): boolean {
    return !this.#parts.config.isOn('protected-mode') || this.asksForPassword || isLoopback(host);
  }

  nodeRefusal(connection: Connection): string | null {
    return this.#parts.security.nodeRefusal(connection);
  }

  /** @internal */
  isOfNode(connection: Connection): boolean {
    return this.#parts.security.isOfNode(connection);
  }

  /** Closes the links of other nodes that were opened with a secret that is not valid any more, or without one. */
  closeRefusedNodes(): void {
    for (const client of [...this.#clients]) {
      if (client.isNode && this.nodeRefusal(client.connection) !== null) client.close();
    }
  }

  commandLimits(trusted: boolean): CommandLimits {
    return trusted ? this.#trustedLimits : UNAUTHENTICATED_COMMAND_LIMITS;
  }

  outputLimits(session: Session): OutputLimits {
    if (!session.authenticated && this.#parts.auth.required) return UNAUTHENTICATED_OUTPUT;
    // The rules of replication have limits of their own.
    if (session.isReplica) return NO_OUTPUT_LIMITS;
    if (session.subscriptionCount === 0) return this.#normalOutput;
    // A program that publishes a burst to itself cannot read before the turn ends.
    return this.#direct.get(session)?.unsentBytes === 0 ? NO_OUTPUT_LIMITS : this.#pubsubOutput;
  }

  // ---- what clients need -------------------------------------------------------------------------------------------

  heard(session: Session): void {
    if (session.isReplica) this.#parts.replicas.replicaHeard(session);
    else this.#parts.heartbeat.noteEvent();
  }

  replicaDrained(): void {
    this.#parts.replicas.replicaDrained();
  }

  addResumed(goOn: () => void): void {
    this.#parts.turn.addResumed(goOn);
  }

  addOutput(output: Output): void {
    this.#parts.turn.addOutput(output);
  }

  settle(): void {
    this.#parts.turn.settle();
  }

  // ---- coming and going --------------------------------------------------------------------------------------------

  /** Takes a client that came by TCP. */
  readonly accept = (connection: Connection): ConnectionHandler => {
    const host = connection.remoteAddress;
    // The address of a client that has reset the connection already is unknown, so its commands are not trusted.
    if (host === '') return this.#refuse(connection, null);
    if (this.#room <= 0) return this.#refuse(connection, this.#fullReply);
    if (!this.admits(host)) return this.#refuse(connection, DENIED);
    return this.#admit(connection, addressesOf(connection));
  };

  /** Takes a client whose token the host has verified. The token stands for a password of the user `default`. @internal */
  readonly acceptWithToken = (connection: Connection): ConnectionHandler => {
    if (this.#room <= 0) return this.#refuse(connection, this.#fullReply);
    const client = this.#admit(connection, addressesOf(connection));
    client.session.authenticated = this.#parts.config.users.default.isEnabled;
    client.checkOutput();
    return client;
  };

  /** Takes a client that came by the unix socket. */
  readonly acceptUnix = (connection: Connection): ConnectionHandler => {
    if (this.#room <= 0) return this.#refuse(connection, this.#fullReply);
    const address = `${this.#parts.config.text('unixsocket')}:0`;
    return this.#admit(connection, {
      address,
      localAddress: address,
      isLocal: true,
      isUnixSocket: true,
    });
  };

  /** Takes the program that the server runs in as a client. It needs no password, and no descriptor that `maxclients` could refuse. */
  acceptDirect(connection: Connection): DirectClient {
    const address = 'embedded:0';
    const client = this.#admit(connection, {
      address,
      localAddress: address,
      isLocal: true,
      isUnixSocket: false,
    });
    this.#direct.set(client.session, connection);
    client.session.authenticated = true;
    client.checkOutput();
    return client;
  }

  #admit(connection: Connection, addresses: ClientAddresses): Client {
    this.traffic.connections++;
    connection.setKeepAlive(this.#parts.config.number('tcp-keepalive') * 1000);
    const client = new Client(this, connection, this.nextId(), addresses);
    this.#clients.add(client);
    if (this.#isDeferring) connection.pause();
    this.processor.connect(client.session);
    const names = connection.tls ? userNamesOf(connection.tls, this.#parts.config) : [];
    if (names.length > 0) this.processor.logInByCertificate(client.session, names);
    this.#parts.log.verbose(`Accepted ${client.session.address}`);
    return client;
  }

  /** Leaves the commands of new clients unread, or reads them. A short wait is better for a client than a LOADING error. */
  defer(on: boolean): void {
    if (this.#isDeferring && !on) for (const { connection } of this.#clients) connection.resume();
    this.#isDeferring = on;
  }

  /** The system takes a few words at once, so the descriptor is free again when this returns. */
  #refuse(connection: Connection, reply: string | null): ConnectionHandler {
    this.traffic.rejected++;
    if (reply !== null) connection.write(encoder.encode(reply));
    connection.destroy();
    return REFUSED;
  }

  /** Connections of the cluster bus count as well, because all of them take descriptors. */
  get #room(): number {
    const others = this.#parts.clusterConnections() ?? 0;
    const { config, memoryBudgetBytes = Number.POSITIVE_INFINITY } = this.#parts;
    const affordable = Math.max(CLIENTS_MIN, Math.floor(memoryBudgetBytes / CONNECTION_BYTES));
    return Math.min(config.number('maxclients'), affordable) - this.#clients.size - others;
  }

  /** Whether `maxclients` allows one more connection. @internal */
  get hasRoom(): boolean {
    return this.#room > 0;
  }

  /** A connection in its TLS handshake takes a descriptor too. */
  readonly handshakesMax = (): number => Math.max(HANDSHAKES_MIN, this.#room);

  get #fullReply(): string {
    return this.#parts.clusterConnections() === null ? MAX_CLIENTS_REPLY : MAX_CONNECTIONS_REPLY;
  }

  left(client: Client): void {
    if (client.isClosed) this.#leaving.delete(client);
    else this.#leaving.add(client);
    if (!this.#clients.delete(client)) return;
    this.processor.disconnect(client.session);
    this.#parts.log.verbose(`Client closed connection ${client.session.address}`);
  }

  sentTooMuch(client: Client): void {
    this.traffic.inputLimitCloses++;
    this.#parts.log.warning(
      `Closing client that reached max query buffer length: ${client.session.address}, ${client.inputBytes} bytes`,
    );
    client.close();
  }

  readTooLittle(client: Client, limit: OutputLimitExceeded, waitingBytes: number): void {
    this.traffic.outputLimitCloses++;
    this.#parts.log.warning(
      `Client ${client.session.address} closed for overcoming of output buffer limits (${limit}): ` +
        `${waitingBytes} bytes wait`,
    );
  }

  /** Once a second: closes clients that were idle for `timeout` seconds, and those that leave too much unread. */
  sweep(): void {
    const nowMs = this.time.monotonicMs();
    const timeoutMs = this.#parts.config.number('timeout') * 1000;
    for (const client of this.#clients) {
      client.shrink();
      if (client.unsentBytes > 0 && client.checkOutput()) continue;
      const idleMs = client.idleMs(nowMs);
      if (timeoutMs === 0 || idleMs <= timeoutMs || isNeverIdle(client.session)) continue;
      this.#parts.log.verbose('Closing idle client');
      client.close();
    }
    for (const client of this.#leaving) {
      if (client.idleMs(nowMs) > LAST_REPLIES_UNREAD_MS) client.close();
    }
  }

  /** The server ends. `gently`: clients are sent the replies that they have not received yet. */
  closeAll(gently: boolean): void {
    for (const client of [...this.#clients]) {
      if (gently) client.leave();
      else client.close();
    }
    for (const client of [...this.#leaving]) client.connection.end();
  }
}

function addressesOf(connection: Connection): ClientAddresses {
  return {
    address: addressText(connection.remoteAddress, connection.remotePort),
    localAddress: addressText(connection.localAddress, connection.localPort),
    isLocal: isLoopback(connection.remoteAddress),
    isUnixSocket: false,
  };
}

/** These clients are silent because they wait for the server, or because a reply is still to be sent. */
function isNeverIdle(session: Session): boolean {
  const { isWaiting, isReplica, isMonitor, subscriptionCount, reply } = session;
  return isWaiting || isReplica || isMonitor || subscriptionCount > 0 || reply.length > 0;
}
