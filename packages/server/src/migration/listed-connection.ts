// The connection of an atomic migration to its target, as an entry of CLIENT LIST with the flag E. No command runs in this session.

import { Session } from '@slotmesh/commands';
import type { CommandProcessor } from '@slotmesh/commands/internal';
import { ReplyWriter } from '@slotmesh/resp';
import { addressText } from '../clients/address.ts';
import type { Connection } from '../runtime/host.ts';

export interface ListingParts {
  readonly processor: CommandProcessor;
  /** Among the ids of all clients. */
  readonly id: number;
  /** Unix milliseconds. */
  readonly nowMs: number;
}

/** Lists the connection until the returned function is called. `killed` is called if CLIENT KILL names it. */
export function listConnection(
  { processor, id, nowMs }: ListingParts,
  connection: Connection,
  killed: () => void,
): () => void {
  const session = new Session({
    ...{ id, nowMs, isLocal: false, isUnixSocket: false, isTls: false, authenticated: true },
    address: addressText(connection.remoteAddress, connection.remotePort),
    localAddress: addressText(connection.localAddress, connection.localPort),
    reply: new ReplyWriter(),
    transport: {
      wake: () => undefined,
      flush: () => undefined,
      close: killed,
      inputBytes: 0,
      get outputBytes() {
        return connection.unsentBytes;
      },
      descriptor: -1,
    },
  });
  session.migrationLink = 'export';
  processor.connect(session);
  return () => {
    if (!session.closed) processor.disconnect(session);
  };
}
