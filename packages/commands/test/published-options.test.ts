// Options of Redis 8.10 and Valkey 9.2, by their published descriptions.

import { expect, test } from 'vitest';
import { expectReplies, short } from './support/short-replies.ts';
import { TestNode } from './support/test-node.ts';

test('INCREX changes nothing if NX or XX fails', () => {
  expectReplies(
    new TestNode().connect(),
    `INCREX n XX LBOUND 5 SATURATE => 0 0
    INCREX n NX BYINT 3 => 3 3
    INCREX n NX EX 100 => 3 0
    TTL n => -1
    INCREX n BYFLOAT 0.5 XX => 3.5 0.5
    INCREX n NX XX => -ERR syntax error`,
  );
});

test('MAXCOUNT and MAXSIZE limit the entries of all streams together', () => {
  const node = new TestNode();
  const [client, waiter] = [node.connect(), node.connect()];
  waiter.run(...'XREAD MAXCOUNT 1 BLOCK 0 STREAMS s t $ $'.split(' '));
  expectReplies(
    client,
    `MULTI; XADD s 1 f a; XADD s 2 f b; XADD t 1 f c; XADD t 2 f d; EXEC => 1-0 2-0 1-0 2-0
    XREAD COUNT 2 MAXCOUNT 3 STREAMS s t 0 0 => s 1-0 f a 2-0 f b t 1-0 f c
    XREAD MAXCOUNT 2 STREAMS s t 0 0 => s 1-0 f a 2-0 f b
    XREAD MAXSIZE 1 STREAMS s t 2 0 => t 1-0 f c
    XREAD MAXSIZE 60 STREAMS s t 0 0 => s 1-0 f a 2-0 f b
    XGROUP CREATE s g 0; XGROUP CREATE t g 0 => OK
    XREADGROUP GROUP g c MAXSIZE 1 STREAMS s t > > => s 1-0 f a
    XREADGROUP GROUP g c MAXSIZE 1 CLAIM 0 STREAMS s t > > => s 1-0 f a 0 1
    XREADGROUP GROUP g c MAXCOUNT 2 STREAMS s t > > => s 2-0 f b t 1-0 f c
    XREADGROUP GROUP g c MAXCOUNT 1 STREAMS s t 0 0 => s 1-0 f a
    XPENDING t g => 1 1-0 1-0 c 1
    XREAD COUNT 2 MAXCOUNT 1 STREAMS s 0 => -ERR MAXCOUNT must be greater than or equal to COUNT
    XREAD MAXSIZE 0 STREAMS s 0 => -ERR MAXSIZE must be a positive integer`,
  );
  expect(short(waiter.take())).toBe('s 1-0 f a');
});
