import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { SyncAnswer } from '../../src/backup/sync-answer.ts';
import { Folder } from './folder.ts';
import { Killed, LIBRARY, Site } from './site.ts';

/** Each run has another one, so a change with it would be new for ever. */
const RUN_ID = /[0-9a-f]{8}-\d+(-\d*)?/g;

/** Returns the keys. */
function writeEveryType(site: Site): string[] {
  const lines = [
    'SET string value PXAT 4000000000000',
    'SET number 12345',
    'RPUSH list a 1 b',
    'PEXPIREAT list 4000000000001',
    'SADD set 1 2 3',
    'ZADD zset inf a -1.5 b 1e-300 c',
    'HSET hash a 1 b 2',
    'HPEXPIREAT hash 4000000000002 FIELDS 1 a',
    'XADD stream 1-1 a 1',
    'XADD stream 2-1 b 2',
    'XGROUP CREATE stream group 0',
    'XREADGROUP GROUP group reader STREAMS stream >',
    'XDEL stream 1-1',
    'PFADD counter a b c',
  ];
  for (const line of lines) expect(String(site.ask(...line.split(' ')))).not.toMatch(/^-/);
  site.call(0, 'FUNCTION', 'LOAD', LIBRARY);
  return ['string', 'number', 'list', 'set', 'zset', 'hash', 'stream', 'counter'];
}

const READS: Readonly<Record<string, readonly string[]>> = {
  string: ['GET key'],
  list: ['LRANGE key 0 -1'],
  set: ['SORT key ALPHA'],
  zset: ['ZRANGE key 0 -1 WITHSCORES'],
  hash: ['HLEN key', 'HMGET key a b', 'HPEXPIRETIME key FIELDS 2 a b'],
  stream: ['XRANGE key - +', 'XINFO GROUPS key', 'XPENDING key group'],
};

function contentOf(site: Site, keys: readonly string[]): unknown[] {
  return keys.map((key) =>
    ['PEXPIRETIME key', ...(READS[String(site.ask('TYPE', key))] ?? [])].map((line) =>
      site.ask(...line.split(' ').map((word) => (word === 'key' ? key : word))),
    ),
  );
}

function keyCountOf(site: Site, primaries: readonly number[]): number {
  return primaries.reduce((sum, node) => sum + Number(site.call(node, 'DBSIZE')), 0);
}

function backupOf(site: Site): Folder {
  const folder = new Folder();
  site.operate({ name: 'backup', folder });
  return folder;
}

it('restores each key into its database, and refuses a cluster with too few', () => {
  const directives = { 'cluster-databases': '3' };
  const key = keyForSlot(0, 'key:');
  const inDatabase2 = (command: string) => `redis.call('SELECT', 2) return redis.call(${command})`;
  const source = Site.formed(3, 0, directives);
  source.ask('EVAL', inDatabase2("'SET', KEYS[1], 'two'"), '1', key);
  const folder = backupOf(source);
  expect(() => Site.formed(1).operate({ name: 'restore', folder })).toThrow(
    /keys in database 2.*cluster-databases 3/,
  );
  const target = Site.formed(2, 0, directives);
  target.operate({ name: 'restore', folder });
  expect(target.ask('EVAL', inDatabase2("'GET', KEYS[1]"), '1', key)).toBe('two');
  expect(target.ask('GET', key)).toBeNull();
});

it('restores every type into another shape, wherever backup and restore are killed', () => {
  const source = Site.formed(3);
  const keys = writeEveryType(source);
  const folder = new Folder();
  folder.onChange = (change) => source.onChange(change);
  expect(source.operateWithKills({ name: 'backup', folder }).length).toBeGreaterThan(8);
  expect(folder.list().sort()).toEqual(
    [...[0, 1, 2].map((i) => `${source.id(i)}.rdb`), 'backup.json'].sort(),
  );
  expect(() => source.operate({ name: 'backup', folder })).toThrow('has a backup already');

  const target = Site.formed(2);
  folder.chunkBytes = 50;
  target.onRequest = () => {
    // After the position is deleted, the restore is complete.
    const kill = target.onChange;
    target.onChange = (change) => change.includes(' DEL ') || kill(change.replaceAll(RUN_ID, ''));
    target.onRequest = () => undefined;
  };
  expect(target.operateWithKills({ name: 'restore', folder }).length).toBeGreaterThan(20);
  expect(contentOf(target, keys)).toEqual(contentOf(source, keys));
  expect(keyCountOf(target, [0, 1])).toBe(keys.length);
  expect(target.call(1, 'FCALL', 'one', '0')).toBe(1);

  target.ask('RPUSH', 'list', 'later');
  expect(() => target.operate({ name: 'restore', folder })).toThrow('the cluster has 8 keys');
  target.operate({ name: 'restore', folder }, { replaceKeys: true });
  expect(contentOf(target, keys)).toEqual(contentOf(source, keys));
});

it('sends large keys in parts, and repeats one that was cut off', () => {
  const source = Site.formed(1);
  const numbers = Array.from({ length: 20_000 }, (_, i) => `element ${i}`);
  source.ask('RPUSH', 'list', ...numbers);
  for (let i = 1; i <= 10; i++) source.ask('XADD', 'stream', `${i}-0`, 'a', `${i}`.repeat(1e6));
  source.ask('XGROUP', 'CREATE', 'stream', 'group', '0');
  source.ask('XREADGROUP', 'GROUP', 'group', 'reader', 'COUNT', '1', 'STREAMS', 'stream', '>');
  source.ask('XDEL', 'stream', '10-0');
  const folder = backupOf(source);
  const target = Site.formed(1);
  const changes: string[] = [];
  target.onChange = (change) => {
    if (changes.push(change.split(' ')[1]) > 0 && change.includes(' element 8000')) {
      target.onChange = (later) => changes.push(later.split(' ')[1]);
      throw new Killed();
    }
  };
  expect(() => target.operate({ name: 'restore', folder })).toThrow(Killed);
  target.operate({ name: 'restore', folder });
  expect(changes.filter((name) => name === 'RPUSH')).toHaveLength(2 + 3);
  expect(changes).not.toContain('RESTORE');
  const keys = ['list', 'stream'];
  expect(JSON.stringify(contentOf(target, keys)) === JSON.stringify(contentOf(source, keys))).toBe(
    true,
  );
  expect(target.ask('XADD', 'stream', '10-0', 'a', 'b')).toMatch(/^-ERR The ID/);
});

describe('a slot that moves between two snapshots', () => {
  const keys = [0, 8191, 8192, 16_383].map((slot) => keyForSlot(slot, ''));

  /** `meanwhile` runs after the snapshot of node 0, and before that of node 1. */
  function expectEachKeyOnce(meanwhile: (site: Site) => void, afterwards = (_: Site) => {}): void {
    const source = Site.formed(2);
    for (const key of keys) source.ask('RPUSH', key, 'once');
    const folder = new Folder();
    const acts = [meanwhile, afterwards];
    folder.onChange = (change) => /^commit \w+\.rdb/.test(change) && acts.shift()?.(source);
    source.operate({ name: 'backup', folder });
    const target = Site.formed(1);
    target.operate({ name: 'restore', folder });
    expect(target.lines[0]).toContain('Write 4 keys');
    expect(contentOf(target, keys)).toEqual(keys.map(() => [-1, ['once']]));
  }

  const move = (slot: number, from: number, to: number) => (site: Site) => {
    const slots = SlotSet.of(slot);
    site.operate({ name: 'move', from: site.name(from), to: site.name(to), slots });
  };

  it('is not doubled', () => expectEachKeyOnce(move(8191, 0, 1)));
  it('is not missed', () => expectEachKeyOnce(move(8192, 1, 0)));
  it('is not missed if it moves back', () => expectEachKeyOnce(move(8192, 1, 0), move(8192, 0, 1)));

  it('fails the backup if it stays open', () => {
    const site = Site.formed(2);
    site.call(1, 'CLUSTER', 'SETSLOT', '5', 'IMPORTING', site.id(0));
    const command = { name: 'backup', folder: new Folder() } as const;
    expect(() => site.operate(command, { patienceMs: 1000 })).toThrow('slots 5 are open');
  });
});

it('restore starts over when a primary has lost what it had acknowledged', () => {
  const source = Site.formed(1);
  source.fill(40);
  const folder = backupOf(source);
  folder.chunkBytes = 200;
  const target = Site.formed(3, 1);
  let writes = 0;
  target.onChange = () => {
    if (++writes === 5) target.servers.setCut(1, 4, true);
    if (writes === 30) target.servers.nodes[1].kill();
  };
  target.operate({ name: 'restore', folder });
  expect(keyCountOf(target, [0, 4, 2])).toBe(40);
});

describe('restore looks up what it has written', () => {
  function sites() {
    const source = Site.formed(1);
    source.fill(40);
    const folder = backupOf(source);
    folder.chunkBytes = 200;
    const target = Site.formed(2);
    // This node does not have the position.
    const other = String(target.call(0, 'GET', 'slotmesh:restore')).startsWith('-MOVED') ? 0 : 1;
    return { command: { name: 'restore', folder } as const, target, other };
  }

  it('and starts over if keys of an interrupted run are gone', () => {
    const { command, target, other } = sites();
    // The position has to cover keys of the other node.
    target.onChange = (change) => {
      if (change.includes(' SET slotmesh:restore ') && keyCountOf(target, [other]) > 0)
        throw new Killed();
    };
    expect(() => target.operate(command)).toThrow(Killed);
    target.onChange = () => undefined;
    target.call(other, 'FLUSHALL');
    expect(target.operate(command)?.outcome).toBe('done');
    expect(target.lines.join()).toMatch(/Starting over, because the cluster lacks \d+ keys/);
    expect(keyCountOf(target, [0, 1])).toBe(40);
  });

  it('and fails if a client deletes keys meanwhile', () => {
    const { command, target, other } = sites();
    target.onChange = () => {
      if (keyCountOf(target, [other]) === 0) return;
      target.onChange = () => undefined;
      target.call(other, 'FLUSHALL');
    };
    expect(() => target.operate(command)).toThrow('Keep clients away');
    target.operate(command);
    expect(keyCountOf(target, [0, 1])).toBe(40);
  });

  it('but misses no key that has expired, or whose fields have', () => {
    const site = Site.formed(1);
    site.ask('SET', 'string', 'value', 'PX', '60000');
    site.ask('HSETEX', 'hash', 'PX', '60000', 'FIELDS', '1', 'a', '1');
    site.ask('HSETEX', 'mixed', 'PX', '60000', 'FIELDS', '1', 'a', '1');
    site.ask('HSET', 'mixed', 'b', '2');
    const folder = backupOf(site);
    site.call(0, 'FLUSHALL');
    site.servers.advance(61_000);
    expect(site.operate({ name: 'restore', folder })?.outcome).toBe('done');
    expect(site.ask('KEYS', '*')).toEqual(['mixed']);
    expect(site.lines.join()).toContain('2 keys expired since the backup');
  });
});

it('backup replaces a file of an interrupted run that is damaged', () => {
  const site = Site.formed(2);
  const expectKeys = site.fill(10);
  const folder = new Folder();
  const file = `${site.id(0)}.rdb`;
  folder.onChange = (change) => {
    if (change.startsWith(`commit ${site.id(1)}`)) throw new Killed();
  };
  expect(() => site.operate({ name: 'backup', folder })).toThrow(Killed);
  expect(String(folder.files.get('backup.json'))).toContain(file);
  folder.files.set(file, folder.files.get(file)!.subarray(0, -20));
  folder.onChange = () => undefined;
  site.operate({ name: 'backup', folder });
  for (const node of [0, 1]) site.call(node, 'FLUSHALL');
  site.operate({ name: 'restore', folder });
  expectKeys();
});

it('restore changes nothing if the backup is damaged or incomplete', () => {
  const site = Site.formed(1);
  site.fill(5);
  const good = backupOf(site);
  site.call(0, 'FLUSHALL');
  site.onChange = (change) => expect.unreachable(change);
  const file = `${site.id(0)}.rdb`;
  const rdb = good.files.get(file) as Uint8Array;
  const manifest = String(good.files.get('backup.json'));
  const cases: [string, Uint8Array | string | null, string][] = [
    [file, rdb.subarray(0, -1), 'the file is incomplete'],
    [file, rdb.map((byte, i) => byte ^ Number(i === rdb.length - 12)), 'checksum'],
    [file, null, `lacks the file ${file}`],
    ['backup.json', null, 'has no backup.json'],
    ['backup.json', manifest.slice(0, 50), 'cannot be read'],
    ['backup.json', manifest.replace('true', 'false'), 'has an interrupted backup'],
    ['backup.json', manifest.replace('0-16383', '0-9'), 'does not have each slot once'],
    ['backup.json', manifest.replace('"keys": 5', '"keys": 6'), 'has 5 keys'],
    ['backup.json', manifest.replace(file, '../other.rdb'), 'lacks its file name'],
  ];
  for (const [name, content, message] of cases) {
    const folder = new Folder();
    for (const entry of good.files) folder.files.set(...entry);
    if (content === null) folder.remove(name);
    else folder.files.set(name, Buffer.from(content));
    expect(() => site.operate({ name: 'restore', folder })).toThrow(message);
  }
});

it.each([
  ['\n\n$5\r\nhellorest', 'hello', null],
  [`\n$EOF:${'m'.repeat(39)}!\r\nhello${'m'.repeat(39)}!`, 'hello', null],
  ['-NOPERM no\r\n', '', 'NOPERM no'],
])('reads the answer to SYNC, cut anywhere: %j', (text, file, refusal) => {
  const bytes = Buffer.from(text);
  for (let size = 1; size <= bytes.length; size++) {
    let received = '';
    const answer = new SyncAnswer((part) => {
      received += Buffer.from(part);
    });
    let at = 0;
    while (at < bytes.length && !answer.push(bytes.subarray(at, at + size))) at += size;
    expect([at < bytes.length, received, answer.refusal]).toEqual([true, file, refusal]);
  }
});
