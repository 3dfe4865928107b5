// `Server.processor` as a program for an earlier release uses it: with sessions of its own, whose transport has no `resume`.

import { expect, it } from 'vitest';
import { CommandProcessor, PubSub } from '../../commands/src/index.ts';
import { releasedClient } from '../../commands/test/support/released-client.ts';
import { MemoryServers } from '../src/index.ts';

function start() {
  const servers = new MemoryServers(1);
  servers.nodes[0].start();
  servers.advance(0);
  const { processor } = servers.nodes[0].server;
  return { servers, processor, send: releasedClient(processor, 1000, 0) };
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
