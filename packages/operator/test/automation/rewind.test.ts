import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { MemoryFiles } from '@slotmesh/memory-host';
import { describe, expect, it, onTestFinished } from 'vitest';
import { timeText } from '../../src/rewind/time-text.ts';
import { Folder } from '../admin/folder.ts';
import { Killed, LIBRARY, type Site } from '../admin/site.ts';
import { primaries, range, running, shape, tableOf, until } from './joined.ts';
import { launch, protectedStore, replace, restart } from './protected.ts';
import { rewind } from './rewind-tool.ts';
import { awaitLoaded, serverOf, slowLoads } from './store.ts';

/** A time between two writes. */
function mark(site: Site) {
  site.servers.advance(20);
  const atMs = Math.floor(site.servers.nodes[0].wallMs);
  site.servers.advance(20);
  return { atMs };
}

function flush(site: Site) {
  for (const node of primaries(site)) until(site, () => site.call(node, 'FLUSHALL') === 'OK');
}

function rewrite(site: Site) {
  for (const node of running(site)) site.call(node, 'BGREWRITEAOF');
  site.servers.advance(1000);
}

const digests = (site: Site) => running(site).map((node) => site.call(node, 'DEBUG', 'DIGEST'));
const field = (site: Site, name: string) =>
  Number(new RegExp(`${name}:(\\d+)`).exec(String(site.call(0, 'INFO', 'slotmesh')))?.[1]);
const fileNames = (site: Site, node = 0) =>
  [...site.servers.nodes[node].disk.files.keys()].filter((path) => /\.(base|incr)\./.test(path));

function filled(shards = 1, directives = {}, spares = 0) {
  const site = protectedStore(shards, directives, spares);
  const expectKeys = site.fill(30);
  site.ask('HSET', 'hash', 'a', '1');
  site.ask('XADD', 'stream', '1-1', 'a', '1');
  site.ask('JSON.SET', 'document', '$', '{"a":1}');
  site.ask('EVAL', "redis.call('INCR', KEYS[1]) redis.call('INCR', KEYS[1])", '1', 'counter');
  const time = mark(site);
  return { site, expectKeys, time, right: digests(site) };
}

it('writes times as Date does', () => {
  const times = range(3000).map((i) => (i - 500) * 1_999_999_999);
  expect(times.map(timeText)).toEqual(times.map((timeMs) => new Date(timeMs).toISOString()));
});

describe('a whole rewind', () => {
  it('says what it does, undoes a FLUSHALL on all nodes, and can be undone', () => {
    const { site, time, right } = filled();
    flush(site);
    site.ask('SET', 'key 1', 'other');
    site.ask('SET', 'later', '1');
    const wrong = digests(site);
    const undoMs = rewind(site, { until: time })?.undoMs as number;
    expect(site.lines[0]).toMatch(/33 keys would return, 1 change and 1 go/);
    expect(digests(site)).toEqual(right);
    expect(rewind(site, { until: time })).toBeNull();
    restart(site, 1);
    rewind(site, { until: { atMs: undoMs } });
    expect(digests(site)).toEqual(wrong);
  });

  it('needs no room for data that its history has deleted', () => {
    const { site } = filled(1, { maxmemory: '8mb' });
    const value = 'x'.repeat(10_000);
    for (let i = 0; i < 550; i++) expect(site.ask('RPUSH', 'list', value)).toBe(i + 1);
    site.ask('UNLINK', 'list');
    site.servers.advance(1000);
    for (let i = 0; i < 550; i++) expect(site.ask('SET', `ballast ${i}`, value)).toBe('OK');
    const [time, right] = [mark(site), digests(site)];
    flush(site);
    rewind(site, { until: time });
    expect(digests(site)).toEqual(right);
  });

  it('lets no blocked client or open transaction write behind the fence, or act on a stale read', () => {
    const { site } = filled();
    site.ask('RPUSH', 'jobs', 'first');
    const [time, right] = [mark(site), digests(site)];
    flush(site);
    const [primary] = primaries(site);
    const replies: Record<string, unknown[]> = { worker: [], watcher: [], writer: [] };
    const senders = Object.values(replies).map((list) => {
      const client = site.servers.connect(primary);
      return (line: string) => client.send(line.split(' '), (reply) => list.push(reply));
    });
    const [worker, watcher, writer] = senders;
    worker('BLPOP jobs 0');
    for (const line of ['WATCH counter', 'MULTI', 'SET counter 0']) watcher(line);
    for (const line of ['MULTI', 'SET late 1']) writer(line);
    site.servers.advance(100);
    expect(() => rewind(site, { until: time }, (step) => step === 'SNAPSHOT')).toThrow(Killed);
    writer('EXEC');
    site.servers.advance(100);
    rewind(site, { until: 'continue' });
    watcher('EXEC');
    site.servers.advance(100);
    expect(String(replies.worker)).toContain('UNBLOCKED');
    expect(replies.watcher.at(-1)).toBeNull();
    expect(String(replies.writer.at(-1))).toContain('LOADING');
    expect(digests(site)).toEqual(right);
  });

  it('leaves functions as they are, and loads a history that has them, with large values and other databases', () => {
    const { site } = filled();
    const load = (result: number) =>
      site.call(
        site.seed,
        'FUNCTION',
        'LOAD',
        'REPLACE',
        LIBRARY.replace('1 end', `${result} end`),
      );
    site.seed = primaries(site)[0];
    site.call(site.seed, 'FUNCTION', 'LOAD', LIBRARY);
    site.ask('SCRIPT', 'LOAD', 'return 1');
    site.ask('SETRANGE', 'large', '700000', 'x');
    rewrite(site);
    expect(load(2)).toBe('lib');
    site.ask('MOVE', 'hash', '3');
    site.call(site.seed, 'SWAPDB', '3', '5');
    const [time, right] = [mark(site), digests(site)];
    flush(site);
    load(3);
    rewind(site, { until: time });
    expect(digests(site)).toEqual(right);
    expect(site.call(site.seed, 'FCALL', 'one', '0')).toBe(3);
  });

  it('has a backup take its snapshot again', () => {
    const [{ site, time }, folder] = [filled(1, { 'slotmesh-secret-file': '' }), new Folder()];
    flush(site);
    site.ask('SET', 'later', '1');
    let downloads = 0;
    site.onRequest = ({ kind }) => {
      if (kind === 'download' && ++downloads === 1) rewind(site, { until: time });
    };
    site.operate({ name: 'backup', folder });
    expect(downloads).toBe(2);
  });

  it('lists a flush of all shards once, and takes its time for the data before it', () => {
    const { site, right } = filled(2);
    for (const node of primaries(site)) {
      site.call(node, 'FLUSHDB');
      site.servers.advance(7);
    }
    rewind(site, { until: 'list' });
    const [, date] = /^(\S+) {2}FLUSHDB 0$/m.exec(site.lines.join('\n')) ?? [];
    rewind(site, { until: { atMs: Date.parse(date) } });
    expect(digests(site)).toEqual(right);
  });

  it.each(['yes', 'no'])(
    'works after rewrites, a failover and replaced machines, with aof-use-rdb-preamble %s',
    (preamble) => {
      const { site, right } = filled(1, { 'aof-use-rdb-preamble': preamble });
      rewrite(site);
      const time = mark(site);
      flush(site);
      rewrite(site);
      const [first] = primaries(site);
      replace(site, first);
      replace(site, primaries(site)[0]);
      rewind(site, { until: time });
      expect(digests(site)).toEqual(right);
    },
  );

  it('takes the times of the primary from a node that was down and got the writes late', () => {
    const site = protectedStore();
    const [primary] = primaries(site);
    const [late, other] = range(3).filter((node) => node !== primary);
    site.ask('SET', 'a', '0');
    site.kill(late);
    until(site, () => site.ask('SET', 'a', '1') === 'OK');
    const time = mark(site);
    site.ask('SET', 'a', '2');
    restart(site, late);
    replace(site, other);
    replace(site, primary);
    rewind(site, { until: time });
    expect(site.ask('GET', 'a')).toBe('1');
  });

  it.each([false, true])(
    'does not take a time from a primary that had been replaced; by a takeover that failed: %s',
    (isTakeover) => {
      const site = protectedStore();
      const [first] = primaries(site);
      const others = range(3).filter((node) => node !== first);
      const stale = isTakeover ? others[0] : first;
      const rest = range(3).filter((node) => node !== stale);
      const write = (key: string) => site.servers.connect(stale).send(['SET', key, '1'], () => 0);
      site.ask('SET', 'a', 'before');
      for (const node of rest) site.servers.setCut(stale, node, true);
      if (isTakeover) site.call(stale, 'CLUSTER', 'FAILOVER', 'TAKEOVER');
      else site.call(rest[0], 'CLUSTER', 'FAILOVER', 'TAKEOVER');
      const leader = isTakeover ? first : rest[0];
      write('lost 1');
      site.servers.advance(100);
      site.servers.connect(leader).send(['SET', 'a', 'right'], () => 0);
      site.servers.advance(100);
      const time = mark(site);
      write('lost 2');
      until(site, () => site.call(leader, 'SET', 'a', 'later') === 'OK');
      site.servers.mendCuts();
      site.servers.advance(10_000);
      until(
        site,
        () => primaries(site).includes(stale) || !site.call(stale, 'CLUSTER', 'FAILOVER'),
      );
      site.servers.advance(3000);
      rewind(site, { until: time });
      expect([site.ask('GET', 'a'), site.ask('DBSIZE')]).toEqual(['right', 1]);
    },
  );

  it('works while a former primary loads its files, and still claims its slots', () => {
    const { site, time, right } = filled();
    flush(site);
    const [former] = primaries(site);
    site.kill(former);
    slowLoads(site, { [former]: Infinity });
    launch(site, former);
    site.seed = (former + 1) % 3;
    const others = range(3).filter((node) => node !== former);
    const serves = (node: number) => site.call(node, 'SET', 'later', '1') === 'OK';
    until(site, () => others.some(serves));
    rewind(site, { until: time });
    expect(site.call(former, 'CLUSTER', 'NODES')).toMatch(/myself,master.* 0-16383/);
    const found = others.map((node) => site.call(node, 'DEBUG', 'DIGEST'));
    expect(found).toEqual(right.slice(1));
  });

  it('works while a replica loads its files', () => {
    const { site, time, expectKeys } = filled();
    flush(site);
    site.kill(2);
    slowLoads(site, { 2: Infinity });
    launch(site, 2);
    site.servers.advance(5000);
    expect(primaries(site)).toEqual([0]);
    rewind(site, { until: time });
    expectKeys();
  });

  it('refuses a time that no node has, and names those that they have', () => {
    const { site, time } = filled();
    flush(site);
    for (const node of range(3)) replace(site, node);
    site.ask('SET', 'later', '1');
    for (const atMs of [time.atMs, time.atMs + 1e9]) {
      expect(() => rewind(site, { until: { atMs } })).toThrow(
        /cannot be reached: no node has the data .* can be reached: \S+Z to \S+Z$/,
      );
    }
    expect(site.ask('DBSIZE')).toBe(1);
  });

  it('gives each key to its present owner after slots have moved to a new shard', () => {
    const { site, time, expectKeys } = filled(2, {}, 3);
    launch(site, 6, 7, 8);
    site.operate({ name: 'scale', shards: 3, waits: true });
    until(site, () => String(shape(site)) === '3x55,3x55,3x55');
    site.servers.advance(5000);
    const afterMove = mark(site);
    for (const until of [time, afterMove]) {
      flush(site);
      rewind(site, { until });
      expectKeys();
    }
  });

  it('refuses a time of a shard that has left with its history', () => {
    const { site, time } = filled(2);
    site.operate({ name: 'scale', shards: 1, waits: true });
    until(site, () => primaries(site).length === 1);
    site.servers.advance(5000);
    site.kill(...range(6).filter((node) => site.call(node, 'DBSIZE') === 0));
    site.seed = primaries(site)[0];
    // A replica may have come from that shard.
    for (const node of running(site)) if (node !== site.seed) replace(site, node);
    expect(() => rewind(site, { until: time })).toThrow(/no node has the data of slots/);
  });

  it('refuses a past that does not fit into the memory', () => {
    const site = protectedStore();
    site.ask('SETRANGE', 'large', '8000000', 'x');
    const time = mark(site);
    flush(site);
    site.call(2, 'CONFIG', 'SET', 'maxmemory', '4mb');
    expect(() => rewind(site, { until: time })).toThrow(
      /would get 8\.\d MB, and has memory for 4\.2 MB/,
    );
  });
});

describe.each([1, 2])('a rewind of %i shards whose tool is killed', (shards) => {
  const killed = (count: number) => {
    const scene = filled(shards);
    flush(scene.site);
    scene.site.ask('SET', 'later', '1');
    const wrong = digests(scene.site);
    let sent = 0;
    expect(() => rewind(scene.site, { until: scene.time }, () => ++sent === count)).toThrow(Killed);
    return { ...scene, wrong };
  };

  it('continues from each of its steps', () => {
    const { site, time, right } = filled(shards);
    for (let count = 1, isKilled = true; isKilled; count++) {
      flush(site);
      let sent = 0;
      isKilled = false;
      try {
        rewind(site, { until: time }, () => ++sent === count);
      } catch (error) {
        expect(error).toBeInstanceOf(Killed);
        isKilled = true;
        rewind(site, { until: 'continue' });
      }
      expect(digests(site), `step ${count}`).toEqual(right);
    }
  });

  it.each([1, shards + 1, 2 * shards + 2])('is undone by abort after step %i', (count) => {
    const { site, wrong } = killed(count);
    expect(rewind(site, { until: 'abort' })?.text).toMatch(/^The cluster serves its former data/);
    expect(digests(site)).toEqual(wrong);
    expect(site.ask('GET', 'later')).toBe('1');
  });

  it('keeps clients out and its history, also after a failover, and import cannot abort it', () => {
    const { site, right } = killed(2 * shards + 1);
    site.operate({ name: 'config', action: 'set', pairs: [['slotmesh-aof-history-seconds', '1']] });
    rewrite(site);
    site.servers.advance(30_000);
    restart(site, primaries(site)[0]);
    expect(site.ask('GET', 'key 1')).toMatch(/^-LOADING The cluster is going back/);
    expect(site.call(primaries(site)[0], 'CLUSTER', 'IMPORT', 'ABORT')).toMatch(
      /a rewind is under way/,
    );
    expect(
      site
        .findings(2)
        .map(({ advice }) => advice)
        .join(),
    ).toContain('--continue');
    expect(() => rewind(site, { until: { agoMs: 1 } })).toThrow(
      /To go to another time, give its date/,
    );
    rewind(site, { until: 'continue' });
    expect(digests(site)).toEqual(right);
  });
});

it('the same command continues a rewind by a time such as 10m, and does not go further back', () => {
  const { site, right } = filled();
  site.servers.advance(1000);
  flush(site);
  const command = { until: { agoMs: 500 } };
  expect(() => rewind(site, command, (step) => step === 'SNAPSHOT')).toThrow(Killed);
  site.servers.advance(60_000);
  rewind(site, command);
  expect(digests(site)).toEqual(right);
});

describe('a rewind of some keys', () => {
  it.each([
    [true, ['new', 'of key 2', 'new', null]],
    [false, ['of key 1', 'of key 2', null, null]],
  ])('with missingOnly %s leaves other keys alone', (missingOnly, expected) => {
    const { site, time } = filled(2);
    for (const key of ['key 1', 'key 99']) site.ask('SET', key, 'new');
    for (const key of ['key 2', 'counter']) site.ask('DEL', key);
    rewind(site, { until: time, match: 'key *', missingOnly });
    expect(['key 1', 'key 2', 'key 99', 'counter'].map((key) => site.ask('GET', key))).toEqual(
      expected,
    );
  });

  const ownerOf = (site: Site, slot: number) =>
    primaries(site).find(
      (node) => tableOf(site, node).ownerOf(slot) === tableOf(site, node).self,
    ) as number;

  it('deletes the later keys of a shard that was loading when the tool began', () => {
    const { site, time } = filled(2);
    const later = keyForSlot(16_383, 'later');
    site.ask('SET', later, '1');
    const owner = ownerOf(site, 16_383);
    const shardId = site.call(owner, 'CLUSTER', 'MYSHARDID');
    const shard = running(site).filter((one) => site.call(one, 'CLUSTER', 'MYSHARDID') === shardId);
    site.kill(...shard);
    slowLoads(site, Object.fromEntries(shard.map((node) => [node, 4000])));
    launch(site, ...shard);
    site.servers.advance(200);
    const onSent = ([, second]: readonly unknown[]) => {
      if (second !== 'HISTORY') return;
      awaitLoaded(site, shard);
      until(site, () => site.ask('EXISTS', later) === 1);
    };
    rewind(site, { until: time, match: 'later*', onSent });
    expect(site.ask('EXISTS', later)).toBe(0);
  });

  it('deletes a later key whose slot moves to a shard that it has searched already', () => {
    const { site, time } = filled(2);
    const later = keyForSlot(16_383, 'later');
    site.ask('SET', later, '1');
    const [from, to] = [16_383, 0].map((slot) => site.name(ownerOf(site, slot)));
    let scans = 0;
    const onSent = ([name]: readonly unknown[]) => {
      if (name === 'SCAN' && ++scans === 1)
        site.operate({ name: 'move', from, to, slots: SlotSet.of(16_383) });
    };
    rewind(site, { until: time, match: 'later*', onSent });
    expect(site.ask('EXISTS', later)).toBe(0);
  });

  it('brings back values of every type, and no key that has expired since', () => {
    const { site, right } = filled();
    site.ask('SADD', 'brief', 'a');
    site.ask('PEXPIRE', 'brief', '500');
    const time = mark(site);
    flush(site);
    site.servers.advance(1000);
    rewind(site, { until: time, missingOnly: true });
    expect(site.lines[1]).toMatch(/^1 key of that time expired/);
    expect(digests(site)).toEqual(right);
  });
});

describe('the history', () => {
  function withDisk(space: { totalBytes: number; freeBytes: number }) {
    const { site } = filled();
    const { folders } = new MemoryFiles(site.servers.nodes[0].disk, site.servers.time as never);
    Object.getPrototypeOf(folders).space = () => space;
    onTestFinished(() => void delete Object.getPrototypeOf(folders).space);
    for (const _ of range(3)) rewrite(site);
    site.servers.advance(11_000);
    return site;
  }

  it('stays for a day, and a metric shows how far it reaches', () => {
    const site = withDisk({ totalBytes: 1e9, freeBytes: 9e8 });
    expect(fileNames(site)).toHaveLength(8);
    expect(field(site, 'aof_history_seconds')).toBeGreaterThan(14);
    expect(serverOf(site, 0).metrics()).toContain('slotmesh_aof_history_seconds');
    site.servers.leap(86_400_000);
    site.servers.advance(2000);
    expect(fileNames(site)).toHaveLength(2);
  });

  it('loses its oldest files beyond its share of the disk', () => {
    const space = { totalBytes: 1e9, freeBytes: 9e8 };
    const site = withDisk(space);
    space.totalBytes = 4 * (field(site, 'aof_history_bytes') - 1);
    site.servers.advance(2000);
    expect(fileNames(site).sort()[0]).toMatch(/aof\.2\.base/);
    expect(fileNames(site)).toHaveLength(6);
  });

  it('goes when it is turned off, also soon after a rewind', () => {
    const { site, time } = filled();
    flush(site);
    rewind(site, { until: time });
    site.operate({ name: 'config', action: 'set', pairs: [['slotmesh-aof-history-seconds', '0']] });
    rewrite(site);
    expect(fileNames(site)).toHaveLength(2);
  });

  it('goes before the disk is full', () => {
    expect(fileNames(withDisk({ totalBytes: 1e9, freeBytes: 1e6 }))).toHaveLength(2);
  });
});
