// What a restore decides: its counts, its room, and the tools' own keys.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { expect, it, vi } from 'vitest';
import { Folder } from './folder.ts';
import { Killed, Site } from './site.ts';

const VALUE = 'x'.repeat(10_000);
const LENGTH = 400;

function backupOf(fill: (site: Site) => void) {
  const [source, folder] = [Site.formed(1), new Folder()];
  fill(source);
  source.operate({ name: 'backup', folder });
  return { name: 'restore', folder } as const;
}

/** It travels in several pieces. */
function pushList(site: Site) {
  for (let i = 0; i < LENGTH; i += 20) site.ask('RPUSH', 'list', ...new Array(20).fill(VALUE));
}

/** Runs `act` after the first change that has this word. */
function after(site: Site, word: string, act: () => void) {
  site.onChange = (change) => {
    if (!change.includes(word)) return;
    site.onChange = () => undefined;
    act();
  };
}

function kill(): never {
  throw new Killed();
}

it('counts the keys that return, change, go and are skipped', () => {
  const command = backupOf((site) => {
    site.fill(5);
    for (const key of ['brief', 'reused']) site.ask('SET', key, '1', 'PX', '60000');
  });
  const target = Site.formed(2);
  target.servers.advance(61_000);
  for (const key of ['key 1', 'reused']) target.ask('SET', key, 'new');
  const planOf = (options: object) =>
    target.run(target.admin({ replaceKeys: true }).plan({ ...command, ...options })).lines.slice(1);
  const expired = '2 keys of the backup expired since, and will not return.';
  expect(planOf({})).toEqual(['4 keys would return, 1 change and 1 go.', expired]);
  expect(planOf({ missingOnly: true, slots: SlotSet.ALL })).toEqual([
    '4 keys would return, 0 change and 0 go.',
    expired,
    expect.stringMatching(/^--missing-only skips 1 key of the backup.*: "key 1"\.$/),
  ]);
});

it('does not take the keys of its interrupted run for newer writes', () => {
  const backup = backupOf((site) => void site.fill(5));
  const command = { ...backup, missingOnly: true, slots: SlotSet.ALL };
  const target = Site.formed(1);
  after(target, 'SET key', kill);
  expect(() => target.operate(command)).toThrow(Killed);
  target.operate(command);
  expect(target.lines.join()).toMatch(/skips \d keys? of the backup that the interrupted run/);
});

it('reads a file once to plan for an empty cluster, and again if one of its keys has expired', () => {
  const command = backupOf((site) => {
    site.fill(3);
    site.ask('SET', keyForSlot(1, 'slotmesh:restore:'), 'piece');
    site.ask('HSET', 'brief', 'field', '1');
    site.ask('HPEXPIRE', 'brief', '60000', 'FIELDS', '1', 'field');
  });
  const read = vi.spyOn(command.folder, 'read');
  const target = Site.formed(2);
  const plan = () => {
    read.mockClear();
    const { lines } = target.run(target.admin().plan(command));
    return [lines[1], read.mock.calls.filter(([name]) => name.endsWith('.rdb')).length];
  };
  expect(plan()).toEqual(['4 keys would return, 0 change and 0 go.', 1]);
  target.servers.advance(61_000);
  expect(plan()).toEqual(['3 keys would return, 0 change and 0 go.', 2]);
});

it('refuses a backup that cannot fit before any change', () => {
  const command = backupOf(pushList);
  const target = Site.formed(1, 0, { maxmemory: '3mb' });
  expect(() => target.operate(command)).toThrow(/would get 4\.0 MB.* Nothing was changed/);
  expect(target.ask('DBSIZE')).toBe(0);
});

it('does not count the memory that a flushed node is still freeing', () => {
  const command = backupOf((site) => void site.fill(3));
  const target = Site.formed(1, 0, { maxmemory: '3mb' });
  target.answer = ({ command: words }) => {
    if (words[0] !== 'INFO') return undefined;
    const info = String(target.call(0, ...(words as string[])));
    return new TextEncoder().encode(info.replace(/used_memory:\d+/, 'used_memory:9000000'));
  };
  expect(target.operate(command)?.outcome).toBe('done');
});

it("leaves out the tools' own keys of a backup", () => {
  const command = backupOf((site) => {
    site.ask('RPUSH', keyForSlot(1, 'slotmesh:restore:0a1b2c3d-17-4:'), 'piece');
    site.ask('SET', keyForSlot(1, 'slotmesh:restore:'), 'piece');
    site.ask('SET', 'slotmesh:restore:mine', '1');
  });
  const target = Site.formed(1);
  expect(target.operate(command)?.outcome).toBe('done');
  expect(target.ask('KEYS', '*')).toEqual(['slotmesh:restore:mine']);
});

it.each([false, true])(
  'removes what a killed restore has left; of another backup: %s',
  (isOther) => {
    const command = backupOf(pushList);
    const target = Site.formed(1);
    after(target, 'RPUSH', kill);
    expect(() => target.operate(command)).toThrow(Killed);
    expect(target.ask('KEYS', 'slotmesh:*')).toHaveLength(3);
    const other = backupOf((site) => {
      site.servers.advance(1000);
      site.ask('SET', 'other', '1');
    });
    target.operate(isOther ? other : command);
    expect(target.ask('KEYS', '*')).toEqual([isOther ? 'other' : 'list']);
  },
);

it('lets a second restore take over, and the first one damages nothing', () => {
  const command = backupOf(pushList);
  const target = Site.formed(1);
  after(target, 'RPUSH', () => expect(target.operate(command)?.outcome).toBe('done'));
  expect(() => target.operate(command)).toThrow('another run');
  expect([target.ask('KEYS', '*'), target.ask('LLEN', 'list')]).toEqual([['list'], LENGTH]);
});

it('stays unfinished if a client flushes the cluster meanwhile', () => {
  const command = backupOf(pushList);
  const target = Site.formed(1);
  after(target, 'RPUSH', () => target.ask('FLUSHALL'));
  expect(() => target.operate(command)).toThrow('Keep clients away');
  expect(target.ask('KEYS', '*')).toEqual(['slotmesh:restore']);
  target.operate(command);
  expect(target.ask('LLEN', 'list')).toBe(LENGTH);
});
