// Which errors come from an outage, and which clients are disconnected in their place.
//
// One server that is down gives no reply: its connections close. Libraries recover from that. An error that one server never gives
// ends a worker such as Celery's for good, and after one to its login a library does not connect again.

import type { Command } from '@slotmesh/command-table';
import { canBlock } from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';
import { refusalOf } from '@slotmesh/router';
import { LOST } from '@slotmesh/router/internal';
import { wordsOf } from '../commands/blocking.ts';
import { causeOf, lacksReplicas } from '../nodes/batch-replies.ts';
import type { Cluster } from '../nodes/cluster.ts';
import { NO_REPLY } from '../nodes/pinned-caller.ts';
import { startsWith } from '../runtime/bytes.ts';
import type { Connection } from '../runtime/host.ts';
import type { Task } from '../runtime/task.ts';

/** The client, as far as an outage can end its connection. */
export interface DisconnectedClient {
  readonly proxy: { readonly cluster: Cluster };
  readonly connection: Connection;
  /** Closes the connection after the replies to all commands so far. */
  leave(): void;
}

/** Whether a reply says that the shard did not serve the command. A command that is blamed for the outage gets a longer error. */
export function isOutageError(reply: Uint8Array): boolean {
  const cause = causeOf(reply);
  return (
    refusalOf(cause, 0, cause.length) !== null ||
    lacksReplicas(cause, 0, false) ||
    startsWith(cause, `-${LOST}\r\n`)
  );
}

/** Whether a closed connection can stand for this reply. An error that names a wrong setting of the proxy has to reach the client. */
export function mayDisconnectFor(
  { proxy, connection }: DisconnectedClient,
  reply: Uint8Array,
): boolean {
  return isOutageError(reply) && !connection.isHttp && !proxy.cluster.isMisconfigured;
}

/** Whether a command can block with these arguments. */
export function blocks(command: Command | null, args: Arguments): boolean {
  return command?.facts.flags?.split(' ').includes('blocking') === true && canBlock(wordsOf(args));
}

/** For the reply to a command that blocks, or that sets up the connection. Returns {@link NO_REPLY} if the client is disconnected instead. */
export function answerOrLeave(client: DisconnectedClient, reply: Uint8Array): Uint8Array {
  const isLost = reply === NO_REPLY || startsWith(reply, `-${LOST}`);
  if (!isLost && !mayDisconnectFor(client, reply)) return reply;
  if (!isLost) client.proxy.cluster.logDisconnection(client.connection, reply);
  client.leave();
  return NO_REPLY;
}

/** The same for a running command. */
export function* answerOrLeaveAfter(
  client: DisconnectedClient,
  running: Task<Uint8Array>,
): Task<Uint8Array> {
  return answerOrLeave(client, yield* running);
}
