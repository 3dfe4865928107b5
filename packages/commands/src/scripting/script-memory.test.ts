// Scripts, their cache and libraries stay within the budget. The heap is the real one, less what the test runner takes.

import { getHeapSpaceStatistics } from 'node:v8';
import { describe, expect, it } from 'vitest';
import { collectGarbage } from '../../../../scripts/testing/collect-garbage.ts';
import { TestNode } from '../../test/support/test-node.ts';
import { TestReplication } from '../../test/support/test-replication.ts';

const MIB = 1024 * 1024;
const OOM = /^-OOM not enough working memory for /;

function oldBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => space_name !== 'new_space');
  return spaces.reduce((sum, space) => sum + space.space_used_size, 0);
}

/** A node with a budget of 32 MiB that measures the heap. */
function measuredNode(replication?: TestReplication): TestNode {
  const node = new TestNode({ memoryBudgetBytes: 32 * MIB, ...(replication && { replication }) });
  collectGarbage();
  const before = oldBytes();
  Object.assign(node.ports.server, {
    heapBytes: () => Math.max(0, oldBytes() - before),
    purgeMemory: () => {
      node.calls.push('purgeMemory');
      collectGarbage();
    },
  });
  node.connect().run('EVAL', 'for i = 1, 3e5 do end', '0');
  return node;
}

/** Lua that adds this many MiB to the table `t`. */
const fill = (mib: number): string =>
  `local s = 'x' for i = 1, 18 do s = s .. s end for i = 1, ${4 * mib} do t[#t + 1] = s .. i end`;
const library = (name: string, body: string, call = 'return #t > 0'): string =>
  `#!lua name=${name}\nlocal t = {} ${body} redis.register_function('${name}', function() ${call} end)`;
const usedBytes = (node: TestNode): number =>
  Number(/memory_budget_used:(\d+)/.exec(node.connect().run('INFO', 'slotmesh'))?.[1]);

describe('a script', () => {
  it('fails when it holds too much, cannot catch that, and keeps its earlier writes', () => {
    const client = measuredNode().connect();
    const script = `redis.call('set', 'a', 1) local t = {} pcall(function() ${fill(100)} end) redis.call('set', 'b', 1)`;
    client.run('MULTI');
    client.run('EVAL', script, '0');
    client.run('MGET', 'a', 'b');
    expect(client.run('EXEC')).toMatch(
      /^\*2\r\n-OOM not enough working memory for this script: the budget is 33554432 bytes.*\r\n\*2\r\n\$1\r\n1\r\n\$-1\r\n$/,
    );
    expect(client.run('EVAL', `local t = {} ${fill(8)} return #t`, '0')).toBe(':32\r\n');
  });

  it('fails in the same way while it runs in parts', () => {
    const node = measuredNode();
    let seconds = 0;
    node.monotonicUs = () => ++seconds * 1_000_000;
    const client = node.connect();
    expect(client.run('EVAL', `for i = 1, 1e6 do end local t = {} ${fill(100)}`, '0')).toBe('');
    while (node.later.length > 0) node.later.shift()?.();
    expect(client.take()).toMatch(OOM);
    expect(client.run('PING')).toBe('+PONG\r\n');
  });

  it('does not fail for its garbage, and causes few collections', () => {
    const node = measuredNode();
    const script = `for round = 1, 8 do local t = {} ${fill(12)} end return 1`;
    expect(node.connect().run('EVAL', script, '0')).toBe(':1\r\n');
    expect(node.calls.filter((call) => call === 'purgeMemory').length).toBeLessThan(8);
  });

  it('is refused if its arguments or its code do not fit', () => {
    const client = new TestNode({ memoryBudgetBytes: MIB }).connect();
    expect(client.run('EVAL', 'return #ARGV', '0', ...Array(30_000).fill('argument'))).toMatch(OOM);
    expect(client.run('EVAL', 'local a '.repeat(20_000), '0')).toMatch(OOM);
    expect(client.run('FUNCTION', 'LOAD', library('f', ' '.repeat(100_000)))).toContain(
      'OOM not enough',
    );
    expect(client.run('EVAL', 'return #ARGV', '0', 'a')).toBe(':1\r\n');
  });

  it('has its error cut', () => {
    const reply = new TestNode().connect().run('EVAL', "error(('x'):rep(3e6))", '0');
    expect(reply.length).toBeLessThan(MIB + 100);
  });
});

describe('the cache of scripts', () => {
  it('refuses SCRIPT LOAD when it is full, but not from the primary, and still runs every script', () => {
    const node = new TestNode({ memoryBudgetBytes: MIB });
    const client = node.connect();
    const before = usedBytes(node);
    // They differ only in bytes that the hash of the code leaves out.
    const code = (i: number): string => `return ${String(i).padEnd(200)}`;
    const replies = Array.from({ length: 300 }, (_, i) => client.run('SCRIPT', 'LOAD', code(i)));
    const loaded = replies.filter((reply) => !OOM.test(reply));
    expect(loaded.length).toBeGreaterThan(200);
    expect(replies.at(-1)).toMatch(OOM);
    expect(usedBytes(node)).toBeLessThan(MIB / 2);
    for (const [i, reply] of loaded.entries()) {
      expect(client.run('EVALSHA', reply.slice(5, 45), '0')).toBe(`:${i}\r\n`);
      expect(client.run('SCRIPT', 'LOAD', code(i))).toBe(reply);
    }
    expect(client.run('EVAL', code(299), '0')).toBe(':299\r\n');
    expect(client.run('SCRIPT', 'LOAD', code(299))).toMatch(OOM);
    node.connect({ isPrimaryLink: true }).run('SCRIPT', 'LOAD', code(299));
    expect(node.processor.scriptCodes).toHaveLength(loaded.length + 1);
    client.run('SCRIPT', 'FLUSH');
    expect(usedBytes(node)).toBe(before);
  });

  it('evicts long scripts of EVAL by their size', () => {
    const node = new TestNode({ memoryBudgetBytes: MIB });
    const client = node.connect();
    for (let i = 0; i < 100; i++)
      expect(client.run('EVAL', `return ${i}${' '.repeat(20_000)}`, '0')).toBe(`:${i}\r\n`);
    expect(usedBytes(node)).toBeLessThan(MIB / 4);
  });
});

describe('libraries', () => {
  it('take half of the budget at most, so that they can be loaded again beside themselves', () => {
    const node = measuredNode();
    const client = node.connect();
    expect(client.run('FUNCTION', 'LOAD', library('a', fill(12)))).toBe('$1\r\na\r\n');
    expect(client.run('FUNCTION', 'LOAD', library('b', fill(8)))).toMatch(OOM);
    expect(client.run('FUNCTION', 'LOAD', 'REPLACE', library('a', fill(14)))).toBe('$1\r\na\r\n');
    expect(node.processor.replaceFunctions(node.processor.functionCodes)).toBeNull();
    expect(client.run('FCALL', 'a', '0')).toBe(':1\r\n');
    client.run('FUNCTION', 'FLUSH');
    expect(usedBytes(node)).toBeLessThan(MIB);
  });

  it('count without their syntax trees', () => {
    const node = new TestNode();
    const body =
      "local v=redis.call('HGET',k[1],a[1]) if v and tonumber(v)>1 then redis.call('HINCRBY',k[1],a[1],-1) return {1,v} end return {0}";
    const lines = Array.from(
      { length: 100 },
      (_, i) => `redis.register_function('f${i}',function(k,a) ${body} end)`,
    );
    const load = () =>
      node.connect().run('FUNCTION', 'LOAD', 'REPLACE', `#!lua name=a\n${lines.join('\n')}`);
    expect(load()).toBe('$1\r\na\r\n');
    const bytes = usedBytes(node);
    // Forty of them fit into a container of 256 MiB.
    expect(bytes).toBeLessThan((32 * MIB) / 40);
    expect(bytes).toBeGreaterThan(MIB / 2);
    load();
    expect(usedBytes(node) / bytes).toBeCloseTo(1, 1);
  });

  it('lose their variables when those grow without end, also within one transaction', () => {
    const node = measuredNode(new TestReplication());
    const client = node.connect();
    client.run('FUNCTION', 'LOAD', library('grow', '', `${fill(1)} return #t / 4`));
    client.run('MULTI');
    for (let i = 0; i < 70; i++) client.run('FCALL', 'grow', '0');
    const keptMib = [...client.run('EXEC').matchAll(/^:(\d+)/gm)].map(([, mib]) => Number(mib));
    expect(keptMib).toHaveLength(70);
    expect(Math.max(...keptMib)).toBeLessThan(32);
    expect(Math.max(...keptMib)).toBeGreaterThan(12);
    expect(node.calls.join()).toContain('resets their variables');
  });
});
