// `restore --missing-only` from a series whose newest backup is from after the loss of a shard.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { mapWorkOf } from '../../../../scripts/testing/map-work.ts';
import { range, until } from '../automation/joined.ts';
import { Folder } from './folder.ts';
import { Killed, Site } from './site.ts';

const NAMES_FIRST = /lack most keys of slots 1092\d-16383 .* with backup-0 in place/;

/** Three shards, and a backup of their keys. */
function scene() {
  const site = Site.formed(3, 0);
  const series: Folder[] = [];
  const expectAll = site.fill(90);
  const backUp = () => {
    const folder: Folder = Object.assign(new Folder(), { path: `backup-${series.length}` });
    site.servers.advance(2000);
    site.operate({ name: 'backup', folder });
    series.unshift(folder);
    return folder;
  };
  const [first, keys] = [backUp(), site.call(2, 'KEYS', '*') as string[]];
  const restore = ([folder, ...olderFolders] = series, options = {}) =>
    site.operate({ name: 'restore', folder, olderFolders, missingOnly: true, ...options });
  const lose = () => {
    site.kill(2);
    site.servers.advance(6000);
    site.operate({ name: 'recover', keep: [], discard: [] });
    until(site, () => keys.every((key) => site.ask('EXISTS', key) === 0));
  };
  return { site, first, keys, expectAll, backUp, restore, lose };
}

it('names the newest backup that has the shard, and has nothing to do once that is restored', () => {
  const { site, first, keys, expectAll, backUp, restore, lose } = scene();
  lose();
  for (const _ of range(2)) backUp();
  expect(() => restore()).toThrow(NAMES_FIRST);
  expect(() => restore(undefined, { slots: SlotSet.ALL })).toThrow(NAMES_FIRST);
  restore([first]);
  expectAll();
  site.ask('DEL', keys[0]);
  expect([restore(), restore([first]), site.ask('EXISTS', keys[0])]).toEqual([null, null, 0]);
});

it('takes no deletions for a loss if a later backup has the keys', () => {
  const { site, first, keys, backUp, restore, lose } = scene();
  lose();
  backUp();
  restore([first]);
  backUp();
  for (const key of keys) site.ask('DEL', key);
  backUp();
  expect(restore()).toBeNull();
});

it('names an older backup whose restore was killed near its end', () => {
  const { site, first, keys, backUp, restore, lose } = scene();
  lose();
  backUp();
  site.onChange = () => {
    if (keys.filter((key) => site.ask('EXISTS', key) === 1).length > 20) throw new Killed();
  };
  expect(() => restore([first])).toThrow(Killed);
  site.onChange = () => undefined;
  expect(() => restore()).toThrow(/unfinished.* with backup-0 in place/);
});

it('restores what the newest backup has before it fails', () => {
  const { site, backUp, restore, lose } = scene();
  lose();
  backUp();
  const size = site.call(1, 'DBSIZE');
  site.kill(1);
  site.servers.advance(2000);
  site.start(1);
  site.servers.advance(6000);
  expect(site.call(1, 'DBSIZE')).toBe(0);
  expect(() => restore()).toThrow(NAMES_FIRST);
  expect(site.call(1, 'DBSIZE')).toBe(size);
});

it('is not kept from the newest backup by a damaged older one', () => {
  const { first, expectAll, backUp, restore, lose } = scene();
  backUp();
  first.files.set('backup.json', new Uint8Array(3));
  lose();
  restore();
  expectAll();
});

it('samples long keys without comparing all pairs', () => {
  const { site, keys, backUp, restore, lose } = scene();
  for (const i of range(5)) site.ask('SET', `{${keys[0]}}${'q'.repeat(17_000)}${i}`, '1');
  backUp();
  lose();
  backUp();
  const work = mapWorkOf(() => expect(() => restore()).toThrow(/with backup-1 in place/));
  expect(work.slowSearches).toBe(0);
});
