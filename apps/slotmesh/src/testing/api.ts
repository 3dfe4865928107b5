// What a test sees of its servers.

import type { Duplex } from 'node:stream';
import type { Extension } from '@slotmesh/extension';
import type { ProxyCoreSettings } from '@slotmesh/proxy-core';
import type { CommandArgument } from '../in-process/argument.ts';
import type { StreamConnector } from '../in-process/connector.ts';
import type { Duration, Instant } from './duration.ts';
import type { InitialData } from './initial-data.ts';

/** Options of `startServer`. */
export interface ServerOptions {
  /** Directives with their names and values as in redis.conf: `{ maxmemory: '10mb', 'notify-keyspace-events': 'Ex' }`. */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  /** Commands and data types of your own, made with `slotmesh/extension`. */
  readonly extensions?: readonly Extension[];
  /** Keys that exist from the beginning. */
  readonly data?: InitialData;
  /** The time at which the clock starts. Default: the real time, also under fake timers. */
  readonly now?: Instant;
  /** Whether the ports speak TLS, with certificates that are made for this start. Default false. */
  readonly tls?: boolean;
  /** Whether a further port serves Upstash's HTTP protocol. A cluster needs `proxy` for it. Default false. */
  readonly rest?: boolean;
  /** Called with each line that a server logs; those of a cluster begin with the port of the node or proxy. Default: they are dropped. */
  readonly log?: (line: string) => void;
}

/** Options of `startCluster`. */
export interface ClusterOptions extends ServerOptions {
  /** How many nodes share the slots. Default 3. */
  readonly primaries?: number;
  /** How many replicas each of them has. Default 1. */
  readonly replicas?: number;
  /** Whether the cluster has durable writes: no failover loses an acknowledged write. It needs three nodes; one primary and two replicas fail over too. Default false. */
  readonly durable?: boolean;
  /** Whether the cluster is one shard for good: commands may cross slots, and there are 16 databases. Then `primaries` is 1, and `replicas` defaults to 2. Default false. */
  readonly singleShard?: boolean;
  /** Whether the cluster has a proxy, for clients that know nothing of clusters; or its settings. Default false. */
  readonly proxy?: boolean | ProxyOptions;
}

/** Settings of a cluster's proxy, as `RedisProxy.start` takes them. `password` and `nodePassword` default to the nodes' `requirepass`. */
export type ProxyOptions = Partial<Omit<ProxyCoreSettings, 'cluster' | 'drainSeconds'>>;

/** A reply as RESP2 has it, with text in place of bytes. */
export type ReplyValue = string | number | bigint | null | ReplyValue[];

/** What a client needs for the option `tls`, under the names of `tls.connect`. */
export interface TestTls {
  /** The authority that has signed the servers' certificate, in PEM. */
  readonly ca: string;
}

/** The options for `new Redis(…)` of `@upstash/redis`. */
export interface TestRest {
  /** Such as `http://127.0.0.1:41235`. */
  readonly url: string;
  readonly token: string;
  readonly readOnlyToken: string;
}

/** What all servers in a test can do. */
export interface ServerBase {
  /** `127.0.0.1`. */
  readonly host: string;
  /** The port for clients. It stays the same over kills and restarts. */
  readonly port: number;
  /** Such as `redis://127.0.0.1:41234`, or `rediss://` with the option `tls`. It has the password of `requirepass` if there is one. */
  readonly url: string;
  /** `paused`: it stands still. `down`: it was killed, or ended by SHUTDOWN. */
  readonly state: 'running' | 'paused' | 'down';
  /** Opens a connection without a port: a stream that has everything of a socket that Redis clients use. */
  connect(): Duplex;
  /**
   * Sends a command on a connection of its own, and resolves to the reply. Rejects with a `CommandError` if that is an error, and with a
   * `TestingError` if the server goes down before it replies.
   */
  call(...command: readonly CommandArgument[]): Promise<ReplyValue>;
  /** Ends the server as `kill -9` does: connections break, and data that were not saved are lost. */
  kill(): void;
  /** Starts the server again, with what it has saved. One that runs is killed first. */
  restart(): Promise<void>;
  /** Has the server stand still, as SIGSTOP does: connections stay open, and nothing is answered. */
  pause(): void;
  /** Has a paused server go on. */
  resume(): void;
  /** From now on everything to and from this server takes so much longer, up to 10 seconds. 0 ends that. */
  delay(duration: Duration): void;
}

/** What a server and a cluster have as a whole: their time, their certificates, and their end. */
export interface Lifetime {
  /** With the option `tls`: what clients of its ports have to trust. `connect`, `call` and `Connector` need none of it. */
  readonly tls?: TestTls | undefined;
  /** With the option `rest`. */
  readonly rest?: TestRest | undefined;
  /**
   * Lets time pass at once: keys expire, commands time out, failovers happen. Otherwise time passes as it does everywhere. Of a long time only
   * the first and the last seconds pass event by event, so what is due in between happens at the end of it.
   */
  advance(duration: Duration): Promise<void>;
  /** Unix time by the servers' clock, in milliseconds. */
  readonly now: number;
  /** Sets the clock, forward or back. It keeps running. Keys expire by it, but no time passes for failovers. */
  setTime(time: Instant): Promise<void>;
  /**
   * Prepares for the next test: ends all faults, and returns keys, functions, configuration and clock to those of the start. Blocked commands
   * time out. Connections, users and cached scripts stay, and so do the roles and slots of a cluster.
   */
  reset(): Promise<void>;
  /** Ends everything and closes the ports. May be called more than once. */
  stop(): Promise<void>;
  /** The same as {@link stop}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** A Redis server inside the process of a test. */
export interface TestServer extends ServerBase, Lifetime {
  /** For the option `Connector` of ioredis and iovalkey, which then need no port. */
  readonly Connector: StreamConnector;
}

/** A node of a cluster inside the process of a test. */
export interface TestNode extends ServerBase {
  /** The node id, 40 hex digits. */
  readonly id: string;
  /** The role that the cluster sees. */
  readonly role: 'primary' | 'replica';
  /** The primary that this node replicates; null of a primary. */
  readonly primary: TestNode | null;
  /** The replicas of this node. */
  readonly replicas: readonly TestNode[];
  /** The slots that this node owns, such as `0-5460`; empty if it has none. */
  readonly slots: string;
  /**
   * Has this replica take the place of its primary, and resolves when the cluster serves all slots again. While the primary runs, no write is
   * lost. Rejects with a `TestingError`.
   */
  failover(): Promise<void>;
}

/** The proxy of a cluster inside the process of a test. It shares the cluster's time, and ends with it. */
export interface TestProxy extends Pick<ServerBase, 'host' | 'port' | 'connect' | 'call'> {
  /** Such as `redis://127.0.0.1:41234`, with the password if clients need one. It stays the same over failovers. */
  readonly url: string;
  /** For the option `Connector` of ioredis and iovalkey, which then need no port. */
  readonly Connector: StreamConnector;
}

/** A range of hash slots, 0 to 16383, both ends included. */
export interface SlotRange {
  readonly start: number;
  readonly end: number;
}

/** A Redis Cluster inside the process of a test. */
export interface TestCluster extends Lifetime {
  /** All nodes: the first primaries in the order of their slots, then a replica of each, and so on. They keep their places. */
  readonly nodes: readonly TestNode[];
  /** The nodes that own slots now, in the order of their slots. */
  readonly primaries: readonly TestNode[];
  /** The nodes that are replicas now. */
  readonly replicas: readonly TestNode[];
  /** The URL of the first node that runs. */
  readonly url: string;
  /** The port of the first node that runs. */
  readonly port: number;
  /** For the option `Connector` in the `redisOptions` of a `Cluster` of ioredis or iovalkey, which then need no ports. */
  readonly Connector: StreamConnector;
  /** Null without the option `proxy`. */
  readonly proxy: TestProxy | null;
  /** The hash slot of a key. */
  slotOf(key: string | Uint8Array): number;
  /** The primary that owns the slot of a key. Throws a `TestingError` if the slot has no owner. */
  nodeOf(key: string | Uint8Array): TestNode;
  /** Cuts the ways between these nodes and all others. Clients and the proxy still reach every node. Ends with {@link reconnect}. */
  partition(nodes: readonly TestNode[]): void;
  /** Ends all partitions. What was on its way arrives now. */
  reconnect(): void;
  /** Moves a slot, or a range of slots, with its keys; resolves when all nodes know the new owner. */
  moveSlots(slots: number | SlotRange, target: TestNode): Promise<void>;
  /**
   * Lets time pass at once until the cluster serves all slots: all nodes that answer and are not cut off agree, and replicas have the data of
   * their primaries. Rejects with a `TestingError` that says what is missing.
   */
  healed(): Promise<void>;
}
