// HyperLogLogs against Valkey: every reply, and the strings byte by byte.

import { describe, expect, test } from 'vitest';
import { describeOnReference } from '../../../../../../scripts/testing/real-redis.ts';
import { lines, numbersFrom } from '../../../../test/support/corpus.ts';
import { TestNode } from '../../../../test/support/test-node.ts';
import { differing, type TestCommand } from '../../../../test/support/transcript.ts';

const LINES = `
  PFADD
  PFADD a
  GET a
  PFADD a
  PFCOUNT a
  PFADD b x y z x
  GET b
  PFADD b x
  PFCOUNT b
  GET b
  PFCOUNT a b
  PFCOUNT nothing
  PFCOUNT nothing b
  PFCOUNT
  PFADD c ''
  DUMP c
  PFMERGE d
  GET d
  PFMERGE d a b c nothing
  GET d
  PFCOUNT d
  PFDEBUG ENCODING d
  PFDEBUG DECODE d
  PFDEBUG TODENSE d
  PFDEBUG TODENSE d
  PFDEBUG DECODE d
  PFDEBUG ENCODING d
  PFDEBUG GETREG c
  PFDEBUG ENCODING c
  PFDEBUG FOO c
  PFDEBUG ENCODING nothing
  PFDEBUG ENCODING
  PFDEBUG
  PFMERGE e d b
  DUMP e
  PFMERGE b d
  DUMP b
  PFCOUNT b e
  SET s text
  PFADD s x
  PFCOUNT s
  PFCOUNT a s
  PFMERGE s a
  PFMERGE a s
  PFDEBUG ENCODING s
  SET s 123456789012345678
  PFCOUNT s
  SADD set x
  PFADD set x
  PFCOUNT set
  PFMERGE a set
  PFADD f x
  SETRANGE f 4 x
  PFCOUNT f
  PFADD g x
  SETRANGE g 16 x
  PFCOUNT g
  PFADD g y
  PFMERGE a g
  PFCOUNT a g
  PFSELFTEST
  PFSELFTEST x
`;

describeOnReference('HyperLogLogs', (server) => {
  async function compare(commands: readonly TestCommand[]): Promise<string> {
    const all: TestCommand[] = [['FLUSHALL'], ...commands];
    return differing(server.port, all);
  }

  test('answer as Valkey does', async () => {
    expect(await compare(lines(LINES))).toBe('');
  });

  test('have the same bytes as those of Valkey while they grow', async () => {
    const below = numbersFrom(5);
    const commands: TestCommand[] = [];
    for (let i = 0; i < 1500; i++) {
      const key = `h${below(4)}`;
      const elements = Array.from({ length: below(key === 'h0' ? 3 : 12) }, () => {
        return `${below(1e6)}`.repeat(1 + below(3)).slice(below(3));
      });
      commands.push(['PFADD', key, ...elements]);
      if (below(3) === 0) commands.push(['PFCOUNT', key]);
      if (below(5) === 0) commands.push(['GET', key]);
      if (below(20) === 0) commands.push(['DUMP', key]);
      if (below(60) === 0) commands.push(['PFMERGE', 'm', key], ['GET', 'm'], ['PFCOUNT', 'm']);
      if (below(200) === 0) commands.push(['DEL', 'm']);
    }
    commands.push(['PFCOUNT', 'h0', 'h1', 'h2', 'h3']);
    expect(await compare(commands)).toBe('');
  });
});

describe('a HyperLogLog', () => {
  test('keeps its bytes in a snapshot while it changes', () => {
    const node = new TestNode({ debug: 'yes' });
    const client = node.connect();
    client.run('PFADD', 'h', ...Array.from({ length: 5000 }, (_, i) => `${i}`));
    const before = client.run('GET', 'h');
    const seen: string[] = [];
    const [database] = node.keyspace.databases;
    const snapshot = database.snapshot(null, ({ valueBytes, valueStart, valueEnd }) => {
      seen.push(Buffer.from(valueBytes.subarray(valueStart, valueEnd)).toString('latin1'));
    });
    client.run('PFADD', 'h', ...Array.from({ length: 5000 }, (_, i) => `more ${i}`));
    while (snapshot.step(10));
    expect(seen).toEqual([before.slice(before.indexOf('\n') + 1, -2)]);
    expect(client.run('GET', 'h')).not.toBe(before);
  });
});
