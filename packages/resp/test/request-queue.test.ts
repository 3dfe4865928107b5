import { expect, it } from 'vitest';
import { Push } from '../src/index.ts';
import { RequestQueue } from '../src/internal/index.ts';
import { latin1 } from './support.ts';

function client(options?: ConstructorParameters<typeof RequestQueue>[1]) {
  const queue: RequestQueue<string> = new RequestQueue((problem) => queue.fail(problem), options);
  const ended: unknown[] = [];
  const ask = (count: number) => queue.expect(count, (results) => ended.push(results));
  return { queue, ended, ask };
}

it('gives each request its replies, and keeps a reply for a later request', () => {
  const { queue, ended, ask } = client();
  ask(2);
  ask(1);
  queue.receive(latin1(':1\r\n:'));
  expect(ended).toEqual([]);
  queue.receive(latin1('2\r\n:3\r\n:4\r\n'));
  ask(1);
  queue.receive();
  expect(ended).toEqual([[1, 2], [3], [4]]);
});

it('ends waiting and later requests with the first failure', () => {
  const { queue, ended, ask } = client();
  ask(2);
  ask(1);
  queue.receive(latin1(':1\r\n'));
  queue.fail('closed');
  ask(1);
  queue.fail('timeout');
  expect(ended).toEqual([[1, 'closed'], ['closed'], ['closed']]);
});

it('reports bytes that are not RESP', () => {
  const { queue, ended, ask } = client();
  ask(2);
  queue.receive(latin1(':1\r\nHTTP/1.1 400\r\n'));
  expect(ended).toEqual([[1, expect.stringMatching(/^not a reply of a Redis server/)]]);
});

it('diverts what answers no request', () => {
  const diverted: unknown[] = [];
  const { queue, ended, ask } = client({
    divert: (reply, isAwaited) => (!isAwaited || reply instanceof Push) && diverted.push(reply) > 0,
  });
  ask(1);
  queue.receive(latin1('>1\r\n+message\r\n:1\r\n:2\r\n'));
  expect([ended, diverted]).toEqual([[[1]], [new Push(['message']), 2]]);
});
