// Sends an RDB file to all shards with a sliding window. A durable primary answers a piece only when its replicas have loaded it too,
// so it needs further pieces to work on meanwhile.

import { ServerConnection } from '@slotmesh/connect';
import { loginCommands } from '@slotmesh/resp';
import type { ImportRecord } from '@slotmesh/slot-migration/internal';
import { checkPeer } from '../connections.ts';
import { all, Disruption, errorOf } from './errors.ts';
import { type Access, nameOf, REPLY_MS_MAX, type Server } from './servers.ts';
import { importCommand } from './target.ts';

/** Of all parts together: twice what a node reads in one turn. With many more, its replicas would miss `cluster-durable-timeout`. */
const PIECES_IN_FLIGHT = 16;
const PART_PIECES_MIN = 2;

export interface SnapshotTransfer {
  readonly access: Access;
  readonly shards: readonly Server[];
  readonly record: ImportRecord;
  readonly part: number;
  readonly signal: AbortSignal;
  /** All shards have loaded this many bytes. */
  loaded(bytes: number): void;
}

/** A piece has to stay valid only until the next one is asked for. @throws Disruption, ImportError, ConnectionError */
export async function sendSnapshot(
  { access, shards, record, part, signal, loaded }: SnapshotTransfer,
  pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): Promise<void> {
  const connections: ServerConnection[] = [];
  const close = (): void => {
    for (const connection of connections) connection.close();
  };
  const open = async (shard: Server): Promise<ServerConnection> => {
    const login = loginCommands(access.credentials ?? {});
    const connection = await ServerConnection.open(shard.address, login, REPLY_MS_MAX, access.tls);
    connections.push(connection);
    const error = errorOf(
      await checkPeer(connection, [shard], REPLY_MS_MAX),
      nameOf(shard),
      'CLUSTER',
    );
    if (error !== null) throw error;
    return connection;
  };
  signal.addEventListener('abort', close);
  try {
    const links = await all(shards.map(open));
    const window = Math.max(PART_PIECES_MIN, Math.ceil(PIECES_IN_FLIGHT / record.parts.length));
    const inFlight: Promise<void>[] = [];
    let latest = Promise.resolve();
    let hasFailed = false;
    let offset = 0;
    for await (const piece of pieces) {
      signal.throwIfAborted();
      if (hasFailed) break;
      const command = importCommand('SNAPSHOT', record.id, part, offset, piece);
      for (const link of links) link.send([command]);
      offset += piece.length;
      const end = offset;
      latest = latest.then(async () => {
        await all(links.map((link, i) => requireSuccess(link, nameOf(shards[i]))));
        loaded(end);
      });
      latest.catch(() => {
        hasFailed = true;
      });
      if (inFlight.push(latest) === window) await inFlight.shift();
    }
    await latest;
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

async function requireSuccess(connection: ServerConnection, name: string): Promise<void> {
  const reply = await connection.receive(REPLY_MS_MAX).catch(({ message }: Error) => {
    throw new Disruption(`${name}: ${message}`);
  });
  const error = errorOf(reply, name, 'CLUSTER');
  if (error !== null) throw error;
}
