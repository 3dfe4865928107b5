// `Server.processor` as a program for an earlier release uses it: with sessions of its own, whose transport has no `resume`.

import { CommandDecoder, encodeCommand, ReplyWriter } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { CommandProcessor, PubSub, Session } from '../../commands/src/index.ts';
import { MemoryServers } from '../src/index.ts';

function start() {
  const servers = new MemoryServers(1);
  servers.nodes[0].start();
  servers.advance(0);
  const { processor } = servers.nodes[0].server;
  const none = () => undefined;
  const session = new Session({
    id: 1000,
    address: '127.0.0.1:50000',
    localAddress: '127.0.0.1:6379',
    isLocal: true,
    isUnixSocket: false,
    isTls: false,
    nowMs: 0,
    authenticated: true,
    reply: new ReplyWriter(),
    transport: {
      wake: none,
      flush: none,
      close: none,
      inputBytes: 0,
      outputBytes: 0,
      descriptor: -1,
    },
  });
  processor.connect(session);
  const decoder = new CommandDecoder();
  /** Returns the replies that have come since the last call. */
  const send = (...commands: string[]): string => {
    for (const command of commands) decoder.push(encodeCommand(command.split(' ')));
    while (decoder.next()) processor.execute(session, decoder);
    return new TextDecoder().decode(session.reply.take());
  };
  return { servers, processor, send };
}

it('executes what a session has sent while it was blocked', () => {
  const { servers, send } = start();
  expect(send('BLPOP list 0', 'PING')).toBe('');
  servers.call(0, 'RPUSH', 'list', 'x');
  servers.advance(1000);
  expect(send()).toBe('*2\r\n$4\r\nlist\r\n$1\r\nx\r\n+PONG\r\n');
});

it('pauses and resumes writes without a purpose', () => {
  const { processor, send } = start();
  processor.pauseWrites(Number.MAX_SAFE_INTEGER);
  expect(send('SET a 1', 'GET a')).toBe('');
  processor.resumeWrites();
  expect(send()).toBe('+OK\r\n$1\r\n1\r\n');
  expect(processor.deleteSlot(0)).toBe(1);
});

it('is an instance of the exported classes', () => {
  const { processor } = start();
  expect(processor).toBeInstanceOf(CommandProcessor);
  expect(processor.pubsub).toBeInstanceOf(PubSub);
});
