// Opens connections with the settings of the caller's ioredis or node-redis client, such as its login and TLS.
//
// The caller's own connections would not do: a migration selects databases, and a client that reconnects sends commands again, perhaps
// to another node at the same address. So each connection is a duplicate that never reconnects, speaks RESP2 and returns bytes.

import type { Command } from '../coordinator/cluster-access.ts';
import { MigrationError } from '../coordinator/errors.ts';
import type { NodeAddress } from '../coordinator/task.ts';
import { within } from './time-limit.ts';

/** Exists wherever node-redis runs. */
declare const Buffer: unknown;

/** A client of ioredis, iovalkey or node-redis, for a whole cluster or for one of its nodes. */
export interface RedisClient {
  duplicate(): unknown;
}

export interface Duplicate {
  connect(): Promise<unknown>;
  send(command: Command): Promise<unknown>;
  close(): void;
}

/** The caller's client of one node. */
export interface NodeClient {
  readonly address: NodeAddress;
  readonly login: Login;
  duplicate(address: NodeAddress, onError: (error: Error) => void): Duplicate;
}

interface Login {
  readonly username?: string;
  readonly password?: string;
}

interface SocketOptions extends Partial<NodeAddress> {
  readonly path?: string;
}

interface Connectable {
  duplicate(options: object): this;
  connect(): Promise<unknown>;
  on(event: 'error', listener: (error: Error) => void): this;
}

interface Ioredis extends Connectable {
  readonly options: Login & SocketOptions & { readonly sentinels?: unknown };
  callBuffer(...command: Command): Promise<unknown>;
  disconnect(): void;
}

interface IoredisCluster {
  nodes(): Ioredis[];
  ping(): Promise<unknown>;
  on(event: '+node', listener: () => void): unknown;
  off(event: '+node', listener: () => void): unknown;
}

interface NodeRedis extends Connectable {
  readonly options: Login & { readonly socket?: SocketOptions };
  readonly isOpen: boolean;
  sendCommand(command: Command, options: object): Promise<unknown>;
  destroy(): void;
}

interface NodeRedisCluster {
  readonly masters: readonly unknown[];
  nodeClient(node: unknown): Promise<NodeRedis>;
  /** node-redis 4 lacks it, and cannot return bytes in the way of later versions. */
  destroy(): void;
}

const DEFAULT_PORT = 6379;
/** node-redis names the types of RESP by their first byte. */
const BULK_STRING = 0x24;

/** At least one. @throws TypeError for anything but a client; MigrationError if the client of a cluster knows no node */
export async function nodeClientsOf(client: unknown, timeoutMs: number): Promise<NodeClient[]> {
  const has = <T>(value: unknown, ...names: (keyof T)[]): value is T =>
    names.every((name) => name in Object(value));
  let found: Promise<NodeClient[]>[];
  if (has<IoredisCluster>(client, 'nodes', 'ping')) {
    found = [nodesOfIoredis(client, timeoutMs)];
  } else if (has<NodeRedisCluster>(client, 'nodeClient', 'masters', 'destroy')) {
    const open = async (node: unknown) => [ofNodeRedis(await client.nodeClient(node))];
    found = client.masters.map((node) => within(timeoutMs, open(node)).catch(() => []));
  } else if (has<Ioredis>(client, 'duplicate', 'callBuffer') && !client.options.sentinels) {
    return [ofIoredis(client)];
  } else if (has<NodeRedis>(client, 'duplicate', 'options', 'destroy')) {
    return [ofNodeRedis(client)];
  } else {
    let given = '';
    if ('then' in Object(client)) given = ', not a promise: await it';
    if ('totalClients' in Object(client)) given = ', not a pool: use createClient';
    throw new TypeError(`client must be a client of ioredis, or of node-redis 5 or later${given}`);
  }
  const clients = (await Promise.all(found)).flat();
  if (clients.length > 0) return clients;
  throw new MigrationError('NODE_UNREACHABLE', 'the client is not connected to any node');
}

async function nodesOfIoredis(client: IoredisCluster, timeoutMs: number): Promise<NodeClient[]> {
  // The client drops the nodes that it cannot use. A duplicate of one of them reveals the cause, such as a wrong password.
  let tried = client.nodes();
  const remember = () => {
    tried = client.nodes();
  };
  client.on('+node', remember);
  // A new client learns its nodes before its first command. A refusal of that command does not matter.
  await within(timeoutMs, client.ping()).catch(() => undefined);
  client.off('+node', remember);
  return (client.nodes().length > 0 ? client.nodes() : tried).map(ofIoredis);
}

function ofIoredis(client: Ioredis): NodeClient {
  return {
    address: addressOf(client.options),
    login: client.options,
    duplicate(address, onError) {
      const own = client.duplicate({
        ...socketOf(address),
        ...{ protocol: 2, replyMapping: undefined, stringNumbers: false },
        ...{ db: 0, keyPrefix: '', readOnly: false, enableAutoPipelining: false },
        ...{ lazyConnect: true, enableReadyCheck: false, enableOfflineQueue: false },
        ...{ retryStrategy: () => null, reconnectOnError: null, disconnectTimeout: 0 },
        ...{ commandTimeout: undefined, socketTimeout: undefined },
      });
      own.on('error', onError);
      return {
        connect: () => own.connect(),
        send: (command) => own.callBuffer(...command),
        close: () => own.disconnect(),
      };
    },
  };
}

function ofNodeRedis(client: NodeRedis): NodeClient {
  const { socket = {} } = client.options;
  return {
    address: addressOf(socket),
    login: client.options,
    duplicate(address, onError) {
      const once = { reconnectStrategy: false, socketTimeout: undefined };
      const own = client.duplicate({
        ...{ url: undefined, socket: { ...socket, ...socketOf(address), ...once } },
        ...{ RESP: 2, clientSideCache: undefined, maintNotifications: 'disabled' },
        ...{ database: 0, readonly: false, emitInvalidate: false, pingInterval: undefined },
        ...{ commandOptions: { timeout: undefined }, commandsQueueMaxLength: undefined },
      });
      own.on('error', onError);
      return {
        connect: () => own.connect(),
        send: (command) => own.sendCommand(command, { typeMapping: { [BULK_STRING]: Buffer } }),
        close() {
          if (own.isOpen) own.destroy();
        },
      };
    },
  };
}

/** Port 0 stands for a unix socket. */
function addressOf({ path, host = 'localhost', port = DEFAULT_PORT }: SocketOptions): NodeAddress {
  return path ? { host: path, port: 0 } : { host, port: Number(port) };
}

function socketOf({ host, port }: NodeAddress): object {
  return port === 0 ? { path: host } : { host, port, path: undefined };
}
