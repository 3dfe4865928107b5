// Asks a node for something on a connection of its own, which is closed after the answers.

import { type CommandArgument, encodeCommands, type Reply, ReplyError } from '@slotmesh/resp';
import { RequestQueue } from '@slotmesh/resp/internal';
import type { NodeAddress } from '@slotmesh/router';
import type { HostNetwork } from '../runtime/host.ts';
import { type Task, waitFor } from '../runtime/task.ts';
import { type Greeting, needsNoPassword } from './greeting.ts';

/** The message of an {@link AskError} for a silent node. */
export const TIMED_OUT = 'no answer in time';

/** A node has not answered, or not as expected. */
export class AskError extends Error {
  override readonly name = 'AskError';
  readonly code = 'NO_ANSWER';
}

/**
 * Sends one or more commands and returns their replies, in which strings are text unless `strings` is false. Throws an {@link AskError} if the node does
 * not answer all of them in time or refuses the login. `onOpened` gets the IP address that the connection has reached.
 */
export function askNode(
  network: HostNetwork,
  node: NodeAddress,
  greeting: Greeting,
  commands: readonly (readonly CommandArgument[])[],
  timeoutMs: number,
  { onOpened, strings = true }: { onOpened?: (peer: string) => void; strings?: boolean } = {},
): Task<Reply[]> {
  return waitFor((resume, fail, { time }) => {
    const end = (problem: string): void => queue.fail(new AskError(problem));
    const queue: RequestQueue<AskError> = new RequestQueue(
      (_, error) => end(`not a Redis server: ${error.message}`),
      { strings },
    );
    for (let i = 0; i < greeting.replyCount; i++) {
      queue.expect(1, ([reply]) => isRefusal(reply) && end(reply.message));
    }
    queue.expect(commands.length, (replies) => {
      timer.cancel();
      connection.destroy();
      const failure = replies.find((reply) => reply instanceof AskError);
      if (failure === undefined) resume(replies as Reply[]);
      else fail(failure);
    });
    const timer = time.after(timeoutMs, () => end(TIMED_OUT));
    const connection = network.connect(node, {
      onOpened() {
        onOpened?.(connection.remoteAddress);
        if (greeting.replyCount > 0) connection.write(greeting.bytes);
        connection.write(encodeCommands(commands));
      },
      onData: (chunk) => queue.receive(chunk),
      onClosed: (reason) => end(reason?.code ?? 'connection closed'),
    });
  });
}

function isRefusal(reply: Reply | AskError): reply is ReplyError {
  return reply instanceof ReplyError && !needsNoPassword(reply.message);
}
