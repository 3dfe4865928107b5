import { keyForSlot } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import type { Point } from '../../src/rewind/point.ts';
import { Killed, type Site } from '../admin/site.ts';
import { awaitReady, flags, machines, primaries, range, running, until } from './joined.ts';
import { protectedStore, replace, restart } from './protected.ts';
import { rewind } from './rewind-tool.ts';
import { serverOf } from './store.ts';

const [SECOND, MINUTE, HOUR] = [1000, 60_000, 3_600_000];
const YEARS = 3 * 365 * 24 * HOUR;

/** A store whose key `a` tells which data a rewind has given. */
function store(shards = 1) {
  const site = protectedStore(shards);
  const primary = (): number => primaries(site)[0];
  const clock = (node = primary()): number => Math.floor(site.servers.nodes[node].wallMs);
  return {
    site,
    primary,
    clock,
    /** Returns a time of the primary's clock just after the write. */
    write(value: string, key = 'a'): Point {
      until(site, () => site.ask('SET', key, value) === 'OK');
      site.servers.advance(20);
      const atMs = clock();
      site.servers.advance(20);
      return { atMs };
    },
    jump(byMs: number, nodes = [primary()]): void {
      for (const node of nodes) site.servers.nodes[node].moveClock(byMs);
    },
    /** The value of `a` after a rewind of that key. */
    valueAt(point: Point | { agoMs: number }): unknown {
      rewind(site, { until: point, match: 'a' });
      return site.ask('GET', 'a');
    },
  };
}

function pointsIn(text: string): Point[] {
  return [...text.matchAll(/(\S+Z)@([\d@-]+)/g)].map(([, time, names]) => ({
    atMs: Date.parse(time),
    positions: names.split('@'),
  }));
}

/** The positions that the refusal of an ambiguous time names. */
function choices(site: Site, point: Point | { agoMs: number }): Point[] {
  let message = 'no refusal';
  try {
    rewind(site, { until: point, match: '*' });
  } catch (error) {
    message = (error as Error).message;
  }
  expect(message).toMatch(/is ambiguous.*Nothing was changed/);
  return pointsIn(message.split('--dry-run')[1]);
}

function listed(site: Site, what: string): string[] {
  rewind(site, { until: 'list' });
  return site.lines.filter((line) => line.includes(`  ${what}`));
}

function hasFlush(site: Site, node: number): boolean {
  const files = [...site.servers.nodes[node].disk.files.values()];
  return files.some((bytes) => Buffer.from(bytes).includes('FLUSHALL'));
}

function rewrite(site: Site): void {
  for (const node of running(site)) site.call(node, 'BGREWRITEAOF');
  site.servers.advance(1000);
}

function failOver(site: Site, to: number): void {
  until(site, () => primaries(site).includes(to) || !site.call(to, 'CLUSTER', 'FAILOVER'));
  site.servers.advance(1000);
}

/** The nodes measure no jumps, as those of 0.7.0. */
function measureNoJumps(site: Site): void {
  for (const node of running(site)) {
    const { clocks } = serverOf(site, node) as unknown as { clocks: Record<string, unknown> };
    clocks.offsetMs = undefined;
  }
}

describe.each([SECOND, YEARS, -SECOND, -YEARS])('a clock that is wrong by %i ms', (byMs) => {
  it('and is corrected: the list gives the data before a flush, and other times find their own', () => {
    const { site, write, jump, valueAt } = store();
    const early = write('early');
    site.servers.advance(3000);
    jump(byMs);
    write('wrong');
    rewrite(site);
    jump(-byMs);
    site.servers.advance(3000);
    const later = write('later');
    rewrite(site);
    write('last');
    site.ask('FLUSHALL');
    rewrite(site);
    expect(listed(site, 'the clock jumps')).toHaveLength(2);
    const [flush] = pointsIn(listed(site, 'FLUSHALL')[0]);
    expect(rewind(site, { until: flush })?.text).toContain(`@${flush.positions?.[0]}.`);
    expect(site.ask('GET', 'a')).toBe('last');
    expect([later, early].map(valueAt)).toEqual(['later', 'early']);
  });
});

describe.each([true, false])('with jumps that the nodes have measured: %s', (isMeasured) => {
  function twice(shards = 1) {
    const scene = store(shards);
    const { site, write, jump, clock } = scene;
    if (!isMeasured) measureNoJumps(site);
    const all = range(3 * shards);
    const keys = shards === 1 ? ['a'] : [keyForSlot(0), keyForSlot(16_383)];
    const set = (value: string): void => keys.forEach((key) => void write(value, key));
    set('start');
    rewrite(site);
    const startMs = clock();
    for (const value of ['first', 'second']) {
      jump(startMs - clock(), all);
      set(value);
      site.servers.advance(2000);
      set(`after ${value}`);
      rewrite(site);
      rewrite(site);
    }
    return { ...scene, keys, time: { atMs: startMs + 1000 } };
  }

  it('a time that was shown twice has two positions, whose names outlast rewrites, jumps and machines', () => {
    const { site, time, valueAt, jump, write, primary } = twice();
    const points = choices(site, time);
    expect(site.ask('GET', 'a')).toBe('after second');
    expect(points.slice(0, 2).map(valueAt)).toEqual(['first', 'second']);
    jump(-4000, range(3));
    write('third');
    rewrite(site);
    replace(site, primary());
    expect(points.slice(0, 2).map(valueAt)).toEqual(['first', 'second']);
  });

  it('each shard takes its own position', () => {
    const { site, time, keys } = twice(2);
    const [first] = choices(site, time);
    const second = choices(site, first)[1];
    expect(second.positions).toHaveLength(2);
    rewind(site, { until: second });
    expect(keys.map((key) => site.ask('GET', key)).sort()).toEqual(['first', 'second']);
  });

  it.each(['continue', 'abort'] as const)(
    'a rewind to a position survives its tool and another jump: %s',
    (how) => {
      const { site, time, jump } = twice();
      const [first] = choices(site, time);
      expect(() => rewind(site, { until: first }, (step) => step === 'SNAPSHOT')).toThrow(Killed);
      jump(-3000, range(3));
      site.servers.advance(5000);
      rewind(site, { until: how });
      expect(site.ask('GET', 'a')).toBe(how === 'abort' ? 'after second' : 'first');
    },
  );

  it('another position of the same time replaces an interrupted rewind', () => {
    const { site, time } = twice();
    const [first, second] = choices(site, time);
    expect(() => rewind(site, { until: first }, (step) => step === 'STATE')).toThrow(Killed);
    rewind(site, { until: second });
    expect(site.ask('GET', 'a')).toBe('second');
  });

  it('the time for an undo needs no position, although the clock shows it twice', () => {
    const { site, write, jump, clock } = store();
    if (!isMeasured) measureNoJumps(site);
    const early = write('early');
    write('before');
    site.servers.advance(2000);
    const undoMs = rewind(site, { until: early })?.undoMs as number;
    write('after');
    jump(undoMs - 1000 - clock(), range(3));
    write('again');
    site.servers.advance(3000);
    rewind(site, { until: { atMs: undoMs } });
    expect(site.ask('GET', 'a')).toBe('before');
  });

  it('a time that a wrong clock has skipped is not taken for a pause between writes', () => {
    const { site, write, jump, valueAt } = store();
    if (!isMeasured) measureNoJumps(site);
    write('early');
    jump(HOUR);
    const { atMs } = write('meant');
    site.servers.advance(1000);
    write('later');
    jump(-HOUR);
    write('last');
    expect(
      choices(site, { atMs: atMs - HOUR + 500 })
        .map(valueAt)
        .sort(),
    ).toEqual(['early', 'meant']);
  });

  it('a time such as 10m counts across a set-back, and needs no position after it', () => {
    const { site, write, jump, valueAt } = store();
    if (!isMeasured) measureNoJumps(site);
    write('old');
    site.servers.advance(10_000);
    write('meant');
    site.servers.advance(3000);
    write('at the jump');
    jump(-10_000, range(3));
    write('new');
    site.servers.advance(3000);
    write('last');
    const points = choices(site, { agoMs: 4500 });
    expect(valueAt({ agoMs: 1500 })).toBe('new');
    expect(site.lines[0]).toMatch(/^Going back to \S+Z@\d/);
    expect(points.map(valueAt)).toEqual(['old', 'meant']);
  });
});

it('a clock that is years ahead for a moment deletes no history, also at a restart', () => {
  const { site, write, jump, valueAt } = store();
  const early = write('early');
  site.servers.advance(3000);
  const all = range(3);
  for (const value of ['a', 'b']) [write(value), rewrite(site)];
  jump(YEARS, all);
  rewrite(site);
  site.servers.advance(11_000);
  jump(-YEARS, all);
  site.servers.advance(11_000);
  for (const node of all) restart(site, node);
  jump(YEARS, all);
  for (const node of all) restart(site, node);
  site.servers.advance(11_000);
  jump(-YEARS, all);
  site.servers.advance(11_000);
  const firstBases = all.map((node) =>
    [...site.servers.nodes[node].disk.files.keys()].some((path) => path.includes('.1.base')),
  );
  expect(firstBases).toEqual([true, true, true]);
  expect(valueAt(early)).toBe('early');
});

it('a jump without a write makes no time ambiguous', () => {
  const { site, write, jump, clock, valueAt } = store();
  write('only');
  site.servers.advance(5000);
  const atMs = clock() - 500;
  jump(-SECOND);
  site.servers.advance(3000);
  write('later');
  expect(valueAt({ atMs })).toBe('only');
});

it.each([true, false])(
  'a failover to a clock that is an hour ahead; with a failover back: %s',
  (goesBack) => {
    const { site, write, jump, primary, valueAt } = store();
    const [first, other] = [primary(), (primary() + 1) % 3];
    write('early');
    jump(HOUR, [other]);
    failOver(site, other);
    const shown = write('meant');
    site.servers.advance(20_000);
    write('later');
    if (goesBack) {
      failOver(site, first);
      write('last');
    }
    const points = choices(site, { atMs: shown.atMs - HOUR + 10_000 });
    expect(points.map(valueAt)).toEqual(['early', 'meant']);
    expect(valueAt(shown)).toBe('meant');
  },
);

it('a failover to a clock that is an hour ahead, and back after a pause in the writes', () => {
  const { site, write, jump, primary, valueAt } = store();
  const [first, other] = [primary(), (primary() + 1) % 3];
  write('early');
  jump(HOUR, [other]);
  failOver(site, other);
  const shown = write('meant');
  write('later');
  site.servers.advance(20_000);
  failOver(site, first);
  write('last');
  expect(choices(site, { atMs: shown.atMs - HOUR }).map(valueAt)).toEqual(['early', 'meant']);
});

it.each([
  { pauseMs: 1000, isMeasured: true },
  { pauseMs: 9000, isMeasured: true },
  { pauseMs: 9000, isMeasured: false },
])('a fast clock shows times after its last write, until its failover: %o', (scene) => {
  const { site, write, jump, clock, primary, valueAt } = store();
  const other = (primary() + 1) % 3;
  write('early');
  if (scene.isMeasured) jump(6000);
  else jump(-6000, [other, (other + 1) % 3]);
  write('fast');
  site.servers.advance(scene.pauseMs);
  const atMs = clock() - 100;
  failOver(site, other);
  site.servers.advance(atMs - 500 - clock());
  write('successor');
  site.servers.advance(8000);
  expect(choices(site, { atMs }).map(valueAt)).toEqual(['fast', 'successor']);
});

it('the list has one flush of two shards whose clocks differ, as two positions', () => {
  const { site, write, jump } = store(2);
  const keys = [keyForSlot(0), keyForSlot(16_383)];
  for (const key of keys) write('early', key);
  jump(10 * MINUTE);
  for (const key of keys) write('last', key);
  for (const node of primaries(site)) site.call(node, 'FLUSHALL');
  const [one, two] = pointsIn(listed(site, 'FLUSHALL').join(' '));
  const positions = [one, two].flatMap((point) => point.positions ?? []);
  rewind(site, { until: { atMs: one.atMs, positions }, match: '*' });
  expect(keys.map((key) => site.ask('GET', key))).toEqual(['last', 'last']);
});

it('keys that a clock has expired too early return from the position of its jump', () => {
  const { site, write, jump } = store();
  site.ask('SET', 'session', '1', 'EX', '1800');
  write('early');
  jump(HOUR);
  expect(site.ask('GET', 'session')).toBeNull();
  site.servers.advance(1000);
  jump(-HOUR);
  write('later');
  const [before] = pointsIn(listed(site, 'the clock jumps')[0]);
  rewind(site, { until: before, missingOnly: true });
  expect([site.ask('GET', 'a'), site.ask('TTL', 'session')]).toEqual([
    'later',
    expect.closeTo(1798, -1),
  ]);
});

it('refuses a position that no node has, and two of one shard', () => {
  const { site, write, jump } = store();
  const time = write('early');
  jump(HOUR, range(3));
  write('later');
  site.ask('FLUSHALL');
  const both = pointsIn(listed(site, '').join(' ')).flatMap(({ positions = [] }) => positions);
  for (const positions of [[`${time.atMs}-000000`], both])
    expect(() => rewind(site, { until: { ...time, positions } })).toThrow(/no node has position/);
});

it('reaches a time before a set-back of the clock that no beat has noticed yet', () => {
  const { site, write, jump, clock } = store();
  write('meant');
  site.servers.advance(3000);
  const atMs = clock() - 500;
  let hasJumped = false;
  rewind(site, {
    until: { atMs },
    match: 'a',
    beforeSend([[, second]]) {
      if (second !== 'HISTORY' || hasJumped) return;
      hasJumped = true;
      jump(-5000);
    },
  });
  expect([hasJumped, site.ask('GET', 'a')]).toEqual([true, 'meant']);
});

describe('on good clocks', () => {
  it('the time of a flush gives the data before it, also if a rewrite is next', () => {
    const { site, write, valueAt } = store();
    for (const value of ['a', 'b']) [write(value), rewrite(site)];
    site.ask('FLUSHALL');
    for (const _ of range(2)) rewrite(site);
    const [time] = listed(site, 'FLUSHALL')[0].split(' ');
    expect(valueAt({ atMs: Date.parse(time) })).toBe('b');
  });

  it('the time since the last write is reached although a later write is in flight', () => {
    const { site, write, clock, primary } = store();
    write('meant');
    site.servers.advance(3000);
    const atMs = clock() - 1000;
    for (const node of site.servers.nodes) {
      node.disk.intercept = (_, proceed) => site.servers.time.after(300, () => proceed());
    }
    const writer = site.servers.connect(primary());
    let isWritten = false;
    rewind(site, {
      until: { atMs },
      match: 'a',
      beforeSend([[, second]]) {
        if (second !== 'HISTORY' || isWritten) return;
        isWritten = true;
        writer.send(['SET', 'a', 'later'], () => undefined);
      },
    });
    expect([isWritten, site.ask('GET', 'a')]).toEqual([true, 'meant']);
  });

  it.each([
    ['a rewrite begins', 'BGREWRITEAOF', 1],
    ['one write after the other is in flight', 'INCR other', 12],
  ])('a time just before the start of the tool is reached while %s', (_, line, count) => {
    const { site, write, clock, primary } = store();
    const { servers } = site;
    for (const startMs of [50, 200, 350, 500, 650, 800]) {
      write(`meant ${startMs}`);
      servers.advance(1000);
      for (const node of servers.nodes) {
        node.disk.intercept = (_, proceed) => servers.time.after(150, () => proceed());
      }
      for (const i of range(count)) {
        const writer = servers.connect(primary());
        servers.time.after(120 * i, () => writer.send(line.split(' '), () => undefined));
      }
      servers.advance(startMs);
      const atMs = clock() - 10;
      const beforeSend = ([[, second, third]]) => {
        if (second !== 'HISTORY' || third !== 'READ') return;
        for (const node of servers.nodes) node.disk.intercept = null;
      };
      rewind(site, { until: { atMs }, match: 'a', beforeSend });
      expect(site.ask('GET', 'a')).toBe(`meant ${startMs}`);
      servers.advance(2000);
    }
  });

  it('only the files of that time and the newest ones are read, also after restarts', () => {
    const { site, write, primary } = store();
    const times = range(6).map((i) => {
      const time = write(String(i));
      rewrite(site);
      if (i === 3) for (const node of range(3)) restart(site, node);
      return time;
    });
    const read = new Set<string>();
    const onSent = (sent: readonly unknown[]): void => {
      const number = /(\d+)\.incr/.exec(String(sent[3]))?.[1];
      if (number !== undefined) read.add(number);
    };
    site.seed = primary();
    rewind(site, { until: times[2], onSent });
    expect(site.ask('GET', 'a')).toBe('2');
    // The first base has no note, and the fourth has the note of that write.
    expect([...read]).toEqual(['1', '3', '4', '7']);
  });

  it('the list has no flush of a node that has left its shard', () => {
    const { site, write } = store(2);
    for (const slot of [0, 16_383]) write('1', keyForSlot(slot));
    for (const shards of [1, 2]) {
      site.operate({ name: 'scale', shards, waits: true });
      until(site, () => primaries(site).length === shards);
      site.servers.advance(10_000);
    }
    write('2');
    expect(running(site).some((node) => hasFlush(site, node))).toBe(true);
    expect(listed(site, 'FLUSH')).toEqual([]);
  });

  it('the list has no flush of a replica that was reset', () => {
    // With durable writes it would get a new base instead.
    const site = machines(
      3,
      flags(1, 2, { appendonly: 'yes', 'slotmesh-aof-history-seconds': '600' }),
    );
    site.start(0, 1, 2);
    awaitReady(site, 0, 1, 2);
    [site.seed] = primaries(site);
    const replica = (site.seed + 1) % 3;
    site.ask('SET', 'a', '1');
    site.servers.advance(3000);
    expect(site.call(replica, 'CLUSTER', 'RESET')).toBe('OK');
    const { address, port } = site.servers.nodes[site.seed];
    const id = String(site.call(site.seed, 'CLUSTER', 'MYID'));
    site.call(replica, 'CLUSTER', 'MEET', address, String(port));
    until(site, () => site.call(replica, 'CLUSTER', 'REPLICATE', id) === 'OK');
    failOver(site, replica);
    expect(hasFlush(site, replica)).toBe(true);
    expect(listed(site, 'FLUSH')).toEqual([]);
  });
});

it('a correction that an idle primary has noted counts after its failover too', () => {
  const { site, write, jump, clock, valueAt, primary } = store();
  write('early');
  site.servers.advance(6000);
  jump(5000, range(3));
  write('ahead');
  jump(-5000, range(3));
  site.servers.advance(500);
  const atMs = clock();
  site.servers.advance(100);
  failOver(site, (primary() + 1) % 3);
  write('later');
  expect(valueAt({ atMs })).toBe('ahead');
});

it('a time that a primary has shown again just before its failover has both positions', () => {
  const { site, write, jump, valueAt, primary } = store();
  write('first');
  site.servers.advance(6000);
  jump(-4000);
  const time = write('second');
  failOver(site, (primary() + 1) % 3);
  write('later');
  expect(choices(site, time).map(valueAt)).toEqual(['first', 'second']);
});

it('a skipped time stays ambiguous although the replicas know only one of its positions', () => {
  const { site, write, jump, clock, valueAt } = store();
  write('before');
  site.servers.advance(4000);
  const atMs = clock() + 1000;
  jump(3000, range(3));
  write('after');
  site.servers.advance(5000);
  expect(choices(site, { atMs }).map(valueAt).sort()).toEqual(['after', 'before']);
});
