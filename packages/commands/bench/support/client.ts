// A client in the process, without a socket.

import { CommandDecoder, ReplyWriter } from '@slotmesh/resp';
import type { CommandProcessor } from '../../src/command-processor.ts';
import { Session } from '../../src/index.ts';

export function session(): Session {
  return new Session({
    id: 1,
    address: '127.0.0.1:1',
    localAddress: '127.0.0.1:2',
    isLocal: true,
    isUnixSocket: false,
    isTls: false,
    nowMs: 0,
    authenticated: true,
    reply: new ReplyWriter(),
    transport: {
      wake() {},
      flush() {},
      close() {},
      resume() {},
      inputBytes: 0,
      outputBytes: 0,
      descriptor: -1,
    },
  });
}

/** Executes chunks of commands. Returns the bytes of the replies. */
export function execute(
  processor: CommandProcessor,
  client: Session,
  input: readonly Uint8Array[],
): number {
  const decoder = new CommandDecoder();
  let written = 0;
  for (const chunk of input) {
    decoder.push(chunk);
    while (processor.readBatch(client, decoder, false)) {
      const { commands, size } = processor.batch;
      for (let i = 0; i < size; i++) processor.executePending(client, commands[i]);
    }
    written += client.reply.take().length;
  }
  return written;
}
