// A restore and a rewind of some keys look at the disks before they write.

import { createHash } from 'node:crypto';
import { SlotSet } from '@slotmesh/crc16-slots';
import { MemoryFiles } from '@slotmesh/memory-host';
import { ReplyError } from '@slotmesh/resp';
import { describe, expect, it, onTestFinished } from 'vitest';
import { StopSignal } from '../../src/internal/index.ts';
import { Folder } from '../admin/folder.ts';
import { Killed, Site } from '../admin/site.ts';
import { primaries, range } from './joined.ts';
import { protectedStore, restart } from './protected.ts';
import { rewind } from './rewind-tool.ts';

const PLAIN = 'x'.repeat(10_000);
const NO_ROOM = /needs 1\.0 MB on its disk, and has 0\.\d MB\. Nothing was changed/;

const noise = (i: number) =>
  createHash('shake256', { outputLength: 7500 }).update(`${i}`).digest('base64');

/** A store that had 100 keys of 10 kB at `until`, with their backup. */
function flushed(valueAt: (i: number) => string = () => PLAIN) {
  const [site, source, folder] = [protectedStore(), Site.formed(1), new Folder()];
  for (const one of [site, source]) for (const i of range(100)) one.ask('SET', `k${i}`, valueAt(i));
  source.operate({ name: 'backup', folder });
  const until = mark(site);
  site.ask('FLUSHALL');
  return { site, until, restore: { name: 'restore', folder } as const };
}

function mark(site: Site) {
  site.servers.advance(20);
  const atMs = Math.floor(site.servers.nodes[0].wallMs);
  site.servers.advance(20);
  return { atMs };
}

/** At all nodes. */
function leaveDisk(site: Site, freeBytes: number, totalBytes = 1e9) {
  const { folders } = new MemoryFiles(site.servers.nodes[0].disk, site.servers.time as never);
  Object.getPrototypeOf(folders).space = () => ({ totalBytes, freeBytes });
  onTestFinished(() => void delete Object.getPrototypeOf(folders).space);
}

describe('a rewind of some keys', () => {
  it('is refused if the chosen keys do not fit, and fewer keys pass', () => {
    const { site, until } = flushed();
    leaveDisk(site, 400_000);
    expect(() => rewind(site, { until, match: 'k*' })).toThrow(NO_ROOM);
    expect(site.ask('DBSIZE')).toBe(0);
    rewind(site, { until, match: 'k1*' });
    expect(site.ask('DBSIZE')).toBe(11);
  });

  it('counts its deletions', () => {
    const site = protectedStore();
    site.ask('SET', 'first', '1');
    const until = mark(site);
    site.fill(200);
    leaveDisk(site, 2000);
    expect(() => rewind(site, { until, match: '*' })).toThrow('on its disk');
    expect(site.ask('DBSIZE')).toBe(201);
  });
});

describe('the history that a rewind of some keys reads', () => {
  const KEYS = range(3000).map((i) => `k${i}`);
  const historiesOf = (site: Site) =>
    site.servers.nodes.map((_node, i) =>
      Number(/aof_history_bytes:(\d+)/.exec(String(site.call(i, 'INFO', 'slotmesh')))?.[1]),
    );

  function rewriteAll(site: Site) {
    for (const i of site.servers.nodes.keys()) site.call(i, 'BGREWRITEAOF');
    site.servers.advance(12_000);
  }

  /** The operator has stopped a rewind before its last key. */
  function interrupted(shards: number, directives = {}) {
    const site = protectedStore(shards, directives);
    for (const key of KEYS) site.ask('SET', key, 'x'.repeat(1000));
    const command = { until: mark(site), match: 'k*', missingOnly: true };
    for (const node of primaries(site)) site.call(node, 'FLUSHALL');
    const signal = new StopSignal();
    const onSent = ([, key]: readonly unknown[]) => {
      if (/^k\d/.test(String(Buffer.from((key ?? '') as string)))) signal.stop(new Killed());
    };
    expect(() => rewind(site, { ...command, signal, onSent })).toThrow(Killed);
    expect(KEYS.some((key) => site.ask('EXISTS', key) === 0)).toBe(true);
    return { site, command };
  }

  it('outlasts its age and a restart in every shard, until the same command has finished', () => {
    const { site, command } = interrupted(2, { 'slotmesh-aof-history-seconds': '1' });
    expect(String(site.ask('HVALS', 'slotmesh:restore:runs:{1C1}'))).toContain("--match 'k*'");
    rewriteAll(site);
    restart(site, primaries(site)[0]);
    site.servers.advance(12_000);
    expect(historiesOf(site)).not.toContain(0);
    rewind(site, command);
    const sizes = primaries(site).map((node) => Number(site.call(node, 'DBSIZE')));
    expect(sizes[0] + sizes[1]).toBe(KEYS.length);
    site.servers.advance(12_000);
    expect(historiesOf(site)).toEqual([0, 0, 0, 0, 0, 0]);
  });

  it('outlasts its share of the disk, also when a rewind of other keys ends', () => {
    const { site, command } = interrupted(1, { 'slotmesh-aof-history-disk-percent': '1' });
    site.ask('SET', 'other', '1');
    rewind(site, { until: command.until, match: 'other' });
    leaveDisk(site, 9e7, 1e8);
    rewriteAll(site);
    rewind(site, command);
    expect(site.ask('DBSIZE')).toBe(KEYS.length);
  });

  it('goes if nobody finishes the rewind and the disk runs short', () => {
    const { site } = interrupted(1);
    rewriteAll(site);
    expect(historiesOf(site)).not.toContain(0);
    leaveDisk(site, 1000);
    site.servers.advance(12_000);
    expect(historiesOf(site)).toEqual([0, 0, 0]);
  });

  it('goes a day after a rewind that nobody finishes', () => {
    const { site } = interrupted(1, { 'slotmesh-aof-history-seconds': '1' });
    rewriteAll(site);
    const [key] = site.ask('KEYS', 'slotmesh:restore:keep:*') as string[];
    expect(Math.round(Number(site.ask('TTL', key)) / 3600)).toBe(24);
    site.ask('PEXPIRE', key, '1');
    site.servers.advance(12_000);
    expect(historiesOf(site)).toEqual([0, 0, 0]);
  });

  it('is no room for the writes', () => {
    const { site, until } = flushed();
    rewriteAll(site);
    leaveDisk(site, 2_500_000, 1e7);
    expect(() => rewind(site, { until, match: 'k*' })).toThrow(
      /to keep the history that this rewind reads, \S+ needs 3\.1 MB on its disk, and has 2\.5 MB/,
    );
    expect(site.ask('DBSIZE')).toBe(0);
    leaveDisk(site, 3_200_000, 1e7);
    rewind(site, { until, match: 'k*' });
    expect(site.ask('DBSIZE')).toBe(100);
  });

  it('needs room in the present files only if the writes cause a rewrite', () => {
    const { site, until } = flushed();
    const setMinimum = (bytes: string) =>
      site.call(primaries(site)[0], 'CONFIG', 'SET', 'auto-aof-rewrite-min-size', bytes);
    leaveDisk(site, 1_500_000);
    setMinimum('1500000');
    expect(() => rewind(site, { until, match: 'k*' })).toThrow('to keep the history');
    setMinimum('64mb');
    rewind(site, { until, match: 'k*' });
    expect(site.ask('DBSIZE')).toBe(100);
  });
});

describe('a restore', () => {
  it('is refused if it does not fit, and passes with little more than it needs', () => {
    const { site, restore } = flushed();
    leaveDisk(site, 900_000);
    expect(() => site.operate(restore)).toThrow(NO_ROOM);
    expect(site.ask('DBSIZE')).toBe(0);
    leaveDisk(site, 1_010_000);
    expect(site.operate(restore)?.outcome).toBe('done');
    expect(site.lines.join()).not.toContain('Warning');
  });

  it('needs no room for the keys that it skips, or has written before', () => {
    const { site, restore } = flushed();
    restore.folder.chunkBytes = 1000;
    site.onChange = () => {
      if (Number(site.ask('DBSIZE')) > 70) throw new Killed();
    };
    expect(() => site.operate(restore)).toThrow(Killed);
    site.onChange = () => undefined;
    leaveDisk(site, 400_000);
    expect(site.operate(restore)?.outcome).toBe('done');
    site.ask('DEL', 'k1');
    site.operate({ ...restore, missingOnly: true, slots: SlotSet.ALL });
    expect(site.ask('DBSIZE')).toBe(100);
  });

  it('counts the history as room', () => {
    const { site, restore } = flushed();
    for (const node of range(3)) site.call(node, 'BGREWRITEAOF');
    site.servers.advance(3000);
    leaveDisk(site, 400_000);
    expect(site.run(site.admin().plan(restore)).start).not.toBeNull();
  });

  it('only warns of a replica', () => {
    const { site, restore } = flushed();
    const replica = (primaries(site)[0] + 1) % 3;
    const listing = JSON.parse(String(site.call(replica, 'CLUSTER', 'HISTORY', 'LIST')));
    site.answer = ({ address, command }) =>
      command[1] === 'HISTORY' && address.host === site.address(replica).host
        ? new TextEncoder().encode(JSON.stringify({ ...listing, freeBytes: 400_000 }))
        : undefined;
    expect(site.operate(restore)?.outcome).toBe('done');
    expect(site.lines.join()).toMatch(/Warning: the replica \S+ needs 1\.0 MB/);
  });

  it('is refused if no replica fits, because a store needs one', () => {
    const { site, restore } = flushed();
    const [primary] = primaries(site);
    const listing = JSON.parse(String(site.call((primary + 1) % 3, 'CLUSTER', 'HISTORY', 'LIST')));
    site.answer = ({ address, command }) =>
      command[1] === 'HISTORY' && address.host !== site.address(primary).host
        ? new TextEncoder().encode(JSON.stringify({ ...listing, freeBytes: 400_000 }))
        : undefined;
    expect(() => site.operate(restore)).toThrow(NO_ROOM);
    expect(site.ask('DBSIZE')).toBe(0);
  });

  it('only warns if a rewrite may compress the keys in time', () => {
    const plan = (valueAt?: (i: number) => string) => {
      const { restore } = flushed(valueAt);
      const site = protectedStore(1, { 'auto-aof-rewrite-min-size': '100000' });
      leaveDisk(site, 400_000);
      return site.run(site.admin().plan(restore)).lines.join();
    };
    expect(plan()).toContain('unless a rewrite makes room');
    expect(() => plan(noise)).toThrow(NO_ROOM);
  });

  it.each([
    ['The append-only file cannot be written: No space left on device', 'free space on the disk'],
    ['Fewer replicas are in sync than min-replicas-to-write', "'check' says more"],
    ['The cluster is down', 'some slots have no owner'],
  ])('ends at its time limit, with fitting advice, while a shard says: %s', (reason, advice) => {
    const { site, restore } = flushed();
    const problems: unknown[] = [];
    const admin = site.admin({ timeLimitMs: 2000, onProgress: (one) => problems.push(one) });
    const { start } = site.run(admin.plan(restore));
    let refusals = 0;
    site.answer = ({ command }) => {
      if (command[0] !== 'GET') return undefined;
      refusals++;
      return new ReplyError(`CLUSTERDOWN ${reason}`);
    };
    expect(start && site.run(start()).outcome).toBe('timeLimit');
    // An attempt follows each quarter of a second.
    expect(refusals).toBeLessThan(12);
    expect(JSON.stringify(problems)).toContain(`${reason}': ${advice}`);
    site.answer = () => undefined;
    expect(site.operate(restore)?.outcome).toBe('done');
  });

  it('starts for a user who may not ask for the disk', () => {
    const { site, restore } = flushed();
    leaveDisk(site, 400_000);
    site.answer = ({ command }) =>
      command[1] === 'HISTORY' ? new ReplyError('NOPERM no permissions') : undefined;
    expect(site.operate(restore)?.outcome).toBe('done');
  });
});
