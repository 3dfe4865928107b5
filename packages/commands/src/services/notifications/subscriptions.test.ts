import { encodeCommand } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { TestNode } from '../../../test/support/test-node.ts';

it('gives all subscribers one copy of a large message', () => {
  const node = new TestNode();
  const [publisher, ...subscribers] = Array.from({ length: 4 }, () => node.connect());
  for (const [i, one] of subscribers.entries()) one.run(i === 0 ? 'PSUBSCRIBE' : 'SUBSCRIBE', 'c');
  for (const letter of 'ab') {
    const message = letter.repeat(100_000);
    publisher.run('PUBLISH', 'c', message);
    const payloads = subscribers.map(({ session: { reply } }) => [reply.take(), reply.take()][1]);
    expect(new Set(payloads).size).toBe(1);
    expect(Buffer.from(payloads[0]).toString()).toBe(`$100000\r\n${message}\r\n`);
  }
});

it("enforces a subscriber's output limit on shared messages", () => {
  const node = new TestNode();
  const [publisher, subscriber] = [node.connect(), node.connect()];
  subscriber.run('SUBSCRIBE', 'c');
  subscriber.session.reply.lengthMax = 1_000_000;
  for (let i = 0; i < 10; i++) publisher.feed(encodeCommand(['PUBLISH', 'c', 'a'.repeat(600_000)]));
  expect(subscriber.session.reply.isOverLimit).toBe(true);
});
