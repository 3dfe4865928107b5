// Asks a node for something on a connection of its own, which is closed after the answers.

import {
  type CommandArgument,
  encodeCommands,
  ProtocolError,
  type Reply,
  ReplyDecoder,
  ReplyError,
} from '@slotmesh/resp';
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
 * Sends the commands and returns their replies, in which strings are text. Throws an {@link AskError} if the node does
 * not answer all of them in time or refuses the login. `onOpened` gets the IP address that the connection has reached.
 */
export function askNode(
  network: HostNetwork,
  node: NodeAddress,
  greeting: Greeting,
  commands: readonly (readonly CommandArgument[])[],
  timeoutMs: number,
  onOpened?: (peer: string) => void,
): Task<Reply[]> {
  return waitFor((resume, fail, { time }) => {
    const decoder = new ReplyDecoder({ strings: true });
    const replies: Reply[] = [];
    const end = (problem: string | null): void => {
      timer.cancel();
      connection.destroy();
      if (problem === null) resume(replies.slice(greeting.replyCount));
      else fail(new AskError(problem));
    };
    const timer = time.after(timeoutMs, () => end(TIMED_OUT));
    const connection = network.connect(node, {
      onOpened() {
        onOpened?.(connection.remoteAddress);
        if (greeting.replyCount > 0) connection.write(greeting.bytes);
        if (commands.length > 0) connection.write(encodeCommands(commands));
      },
      onData(chunk) {
        try {
          decoder.push(chunk);
          for (let one = decoder.next(); one !== undefined; one = decoder.next()) replies.push(one);
        } catch (error) {
          if (!(error instanceof ProtocolError)) throw error;
          end(`not a Redis server: ${error.message}`);
          return;
        }
        const refusal = replies.slice(0, greeting.replyCount).find(isRefusal);
        if (refusal !== undefined) end(refusal.message);
        else if (replies.length >= greeting.replyCount + commands.length) end(null);
      },
      onClosed: (reason) => end(reason?.code ?? 'connection closed'),
    });
  });
}

function isRefusal(reply: Reply): reply is ReplyError {
  return reply instanceof ReplyError && !needsNoPassword(reply.message);
}
