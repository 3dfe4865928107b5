// A client as the hosts of released versions make it: its transport has no `resume`.

import { CommandDecoder, encodeCommand, ReplyWriter } from '@slotmesh/resp';
import { type CommandProcessor, Session } from '../../src/index.ts';

/** Returns a function that sends commands, and returns the replies that have come since its last call. */
export function releasedClient(
  processor: Pick<CommandProcessor, 'connect' | 'execute'>,
  id: number,
  nowMs: number,
  transport = {},
) {
  const none = () => undefined;
  const session = new Session({
    id,
    address: '127.0.0.1:50000',
    localAddress: '127.0.0.1:6379',
    isLocal: true,
    isUnixSocket: false,
    isTls: false,
    nowMs,
    authenticated: true,
    reply: new ReplyWriter(),
    transport: {
      wake: none,
      flush: none,
      close: none,
      inputBytes: 0,
      outputBytes: 0,
      descriptor: -1,
      ...transport,
    },
  });
  processor.connect(session);
  const decoder = new CommandDecoder();
  return (...commands: string[]): string => {
    for (const command of commands) decoder.push(encodeCommand(command.split(' ')));
    while (decoder.next()) processor.execute(session, decoder);
    return new TextDecoder().decode(session.reply.take());
  };
}
