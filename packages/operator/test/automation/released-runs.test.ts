// A restore and a rewind of some keys work with the rights that 0.7.0 needs, and continue what its tools have begun.

import { keyForSlot, keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { Folder } from '../admin/folder.ts';
import { Killed, Site } from '../admin/site.ts';
import { primaries, running } from './joined.ts';
import { protectedStore } from './protected.ts';
import { rewind } from './rewind-tool.ts';

const VALUE = 'x'.repeat(10_000);
const LENGTH = 60;
const SHARED_KEY = keyForSlot(keySlot('{a}'), 'slotmesh:restore:');
/** What both tools of 0.7.0 send for the data of {@link fill}. */
const COMMON =
  '-@all +acl +info +cluster +config|get +client +select +function|list +set +unlink +rpush';
const RESTORE_RIGHTS = `${COMMON} +command +get +del +exists resetkeys ~{a}* ~slotmesh:restore`;
const REWIND_RIGHTS = `${COMMON} +pexpiretime +dump +scan +rename +renamenx`;
const SINGLE_DENIALS = ['-hset', '-hgetall', '-hdel', '-memory', '-mset'];
const TYPICAL = '-@dangerous +acl +info +cluster +config|get';

/** The list travels in several pieces. */
function fill(site: Site) {
  site.ask('RPUSH', '{a}list', ...new Array(LENGTH).fill(VALUE));
  site.ask('MSET', '{a}one', '1', '{a}two', '2');
}

function expectFilled(site: Site) {
  allow(site, '+@all allkeys');
  expect((site.ask('KEYS', '*') as string[]).sort()).toEqual(['{a}list', '{a}one', '{a}two']);
  expect(site.ask('LLEN', '{a}list')).toBe(LENGTH);
}

function allow(site: Site, rules: string) {
  for (const node of running(site))
    expect(site.call(node, 'ACL', 'SETUSER', 'default', ...rules.split(' '))).toBe('OK');
  site.servers.advance(100);
}

describe('a restore', () => {
  function backupOf(write = fill) {
    const [source, folder] = [Site.formed(1), new Folder()];
    write(source);
    source.operate({ name: 'backup', folder });
    return { name: 'restore', folder } as const;
  }

  function killAfter(site: Site, word: string) {
    site.onChange = (change) => {
      if (!change.includes(word)) return;
      site.onChange = () => undefined;
      throw new Killed();
    };
  }

  it.each([RESTORE_RIGHTS, TYPICAL, ...SINGLE_DENIALS, '-scan', '-rename'])(
    'works with %s',
    (rules) => {
      const target = Site.formed(1);
      allow(target, rules);
      expect(target.operate(backupOf())?.outcome).toBe('done');
      expectFilled(target);
    },
  );

  it.each(['HGETALL', 'HDEL', 'RENAME', 'SCAN'])('works where %s is renamed', (name) => {
    const target = Site.formed(1);
    target.answer = ({ command }) =>
      command[0] === name ? new ReplyError(`ERR unknown command '${name}'`) : undefined;
    expect(target.operate(backupOf())?.outcome).toBe('done');
    expect(target.lines.join()).toContain('Start no other restore or rewind');
    expectFilled(target);
  });

  it('without a mark refuses a cluster that has keys', () => {
    const target = Site.formed(1);
    target.ask('SET', 'other', '1');
    allow(target, RESTORE_RIGHTS);
    expect(() => target.operate(backupOf())).toThrow('the cluster has 1 key');
  });

  it('of missing keys removes a staging key without an id', () => {
    const command = { ...backupOf(), missingOnly: true, slots: SlotSet.ALL };
    const target = Site.formed(1);
    allow(target, '-hgetall');
    killAfter(target, 'RPUSH');
    expect(() => target.operate(command)).toThrow(Killed);
    expect(target.ask('EXISTS', SHARED_KEY)).toBe(1);
    allow(target, '+@all');
    target.operate(command);
    expectFilled(target);
  });

  it("skips no data for a position that counts the tools' own keys", () => {
    const backup = backupOf((site) => {
      fill(site);
      site.ask('SET', SHARED_KEY, 'piece');
    });
    const command = { ...backup, missingOnly: true, slots: SlotSet.ALL };
    const target = Site.formed(1);
    killAfter(target, 'SET slotmesh:restore ');
    expect(() => target.operate(command)).toThrow(Killed);
    const position = JSON.parse(String(target.ask('GET', 'slotmesh:restore')));
    target.ask('SET', 'slotmesh:restore', JSON.stringify({ ...position, keys: 1 }));
    target.operate(command);
    expectFilled(target);
  });
});

describe('a rewind of some keys', () => {
  function damagedStore() {
    const site = protectedStore();
    fill(site);
    site.servers.advance(20);
    const until = { atMs: Math.floor(site.servers.nodes[0].wallMs) };
    site.servers.advance(20);
    site.ask('DEL', '{a}list', '{a}one');
    return { site, command: { until, match: '{a}*' } };
  }

  it.each([REWIND_RIGHTS, TYPICAL, ...SINGLE_DENIALS])('works with %s', (rules) => {
    const { site, command } = damagedStore();
    site.ask('MSET', '{a}two', 'new', '{a}later', '1');
    allow(site, rules);
    rewind(site, command);
    expectFilled(site);
  });

  it('brings missing keys back without SCAN, DUMP and RENAME', () => {
    const { site, command } = damagedStore();
    allow(site, `${REWIND_RIGHTS} -scan -dump -rename`);
    rewind(site, { ...command, missingOnly: true });
    expectFilled(site);
  });

  it('works without MEMORY USAGE if only its deletions make room', () => {
    const { site, command } = damagedStore();
    for (let i = 0; i < 400; i++) site.ask('SET', `{a}later${i}`, VALUE);
    site.servers.advance(3000);
    const used = /used_memory:(\d+)/.exec(String(site.call(primaries(site)[0], 'INFO')))?.[1];
    for (const node of running(site)) site.call(node, 'CONFIG', 'SET', 'maxmemory', String(used));
    allow(site, '-memory');
    rewind(site, command);
    expectFilled(site);
  });

  it.each([false, true])('removes a staging key without an id; missing only: %s', (missingOnly) => {
    const { site, command } = damagedStore();
    site.ask('RPUSH', SHARED_KEY, 'piece');
    rewind(site, { ...command, missingOnly });
    expectFilled(site);
  });

  it('leaves a staging key without an id that grows, and one in another slot', () => {
    const { site, command } = damagedStore();
    const keys = [SHARED_KEY, keyForSlot(1, 'slotmesh:restore:')];
    for (const key of keys) site.ask('RPUSH', key, 'piece');
    const onSent = ([name]: readonly unknown[]) => {
      if (name === 'MEMORY') site.ask('RPUSH', SHARED_KEY, VALUE);
    };
    rewind(site, { ...command, onSent });
    expect(keys.map((key) => site.ask('EXISTS', key))).toEqual([1, 1]);
  });
});
