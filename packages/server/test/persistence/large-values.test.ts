// Large values in the files of a server and in a full synchronization, and the bound for what a snapshot holds.

import { describe, expect, it } from 'vitest';
import { appending, kill } from '../support/appending.ts';
import { LoneServer } from '../support/lone-server.ts';
import { MockPrimary, snapshotOf } from '../support/mock-primary.ts';

const MIB = 1024 * 1024;
const config = 'enable-debug-command yes';

it.each(['yes', 'no'])('large values are appended and rewritten, with preamble: %s', (preamble) => {
  const node = appending(`${config}\naof-use-rdb-preamble ${preamble}`);
  const value = 'v'.repeat(3 * MIB);
  const set = (key: string): string =>
    `*3\r\n$3\r\nSET\r\n$1\r\n${key}\r\n$${value.length}\r\n${value}`;
  node.run(`${set('a')}\r\nSET small 1\r\nBGREWRITEAOF`);
  node.time.advance(2000);
  expect(node.run('INFO persistence')).toContain('aof_last_bgrewrite_status:ok');
  node.run(`${set('b')}\r\nSETRANGE a 5 changed`);
  node.time.advance(2000);
  const digest = node.run('DEBUG DIGEST');
  const next = appending(config, kill(node));
  expect(next.run('DBSIZE\r\nDEBUG DIGEST')).toBe(`:3\r\n${digest}`);
});

describe.each(['disabled', 'on-empty-db'])('with repl-diskless-load %s', (mode) => {
  it('a replica loads a snapshot that unpacks to much, in slices', () => {
    const primary = new MockPrimary(`repl-diskless-load ${mode}`);
    const { replica } = primary;
    primary.snapshot = snapshotOf({ large: 'v'.repeat(8 * MIB), small: 'v' });
    replica.slowDown();
    // The replica cannot apply this, so it asks for a snapshot.
    primary.send(mode === 'disabled' ? 'PING' : 'FLUSHALL', 'FROBNICATE');
    const { persistence } = replica.server;
    const { hostTime } = replica;
    const soon = hostTime.soon.bind(hostTime);
    let pauses = 0;
    hostTime.soon = (task) => {
      if (persistence.isLoading) pauses++;
      return soon(task);
    };
    replica.time.advance(10_000);
    expect(pauses).toBeGreaterThan(2);
    expect(primary.info('master_link_status')).toBe('up');
    primary.send('APPEND small w');
    expect(replica.run('STRLEN large\r\nSTRLEN small')).toBe(`:${8 * MIB}\r\n:2\r\n`);
  });
});

it.each([
  ['BGSAVE', 'the save'],
  ['BGREWRITEAOF', 'the rewrite of the append-only file'],
])('%s is given up when it holds too much, and writes continue', (command, purpose) => {
  const node = LoneServer.running({ config: `${config}\nsave 3600 1000000` });
  const keys = ['a', 'b', 'c', 'd', 'e'];
  node.run('DEBUG POPULATE 100');
  for (const key of keys) node.run(`SETRANGE ${key} ${14 * MIB} x`);
  node.run(`CONFIG SET rdb-key-save-delay 1000000\r\n${command}`);
  node.time.advance(100);
  node.run(`DEL ${keys.join(' ')}\r\nCONFIG SET maxmemory 4mb`);
  node.time.advance(1500);
  expect(node.lines.filter((line) => line.includes(`Giving up ${purpose}`))).toHaveLength(1);
  expect(node.run('INFO memory')).toContain('mem_snapshots:0\r\n');
  node.time.advance(60_000);
  expect(node.run('INFO persistence')).not.toMatch(/in_progress:1/);
  expect(node.run('SET k v')).toBe('+OK\r\n');
});
