// A restore into a store that keeps other keys, and has little room beside them.

import { expect, it } from 'vitest';
import { Folder } from '../admin/folder.ts';
import { Site } from '../admin/site.ts';
import { joined, primaries, range } from './joined.ts';

const REPLACE = { replaceKeys: true };

/** Writes 100 KB for each key. */
function fill(site: Site, prefix: string, count: number) {
  for (const i of range(count)) site.ask('SETRANGE', `${prefix}${i}`, '99999', 'x');
}

/** The backup has 2 MB. The target has 1 MB free, beside other keys and some of the backup's. */
function scene(replaced: number, preset = 'store') {
  const [source, folder] = [Site.formed(1), new Folder()];
  fill(source, 'saved', 20);
  source.operate({ name: 'backup', folder });
  const site = joined(1, 2, { 'slotmesh-preset': preset, 'repl-backlog-size': '16384' });
  site.seed = primaries(site)[0];
  fill(site, 'other', 30);
  fill(site, 'saved', replaced);
  site.servers.advance(3000);
  const used = Number(/used_memory:(\d+)/.exec(String(site.call(site.seed, 'INFO')))?.[1]);
  site.call(site.seed, 'CONFIG', 'SET', 'maxmemory', `${used + 1_000_000}`);
  return { site, command: { name: 'restore', folder } as const };
}

it.each([0, 3])('refuses what cannot fit before any change; replaced keys: %i', (replaced) => {
  const { site, command } = scene(replaced);
  expect(() => site.operate(command, REPLACE)).toThrow(
    /would get 2\.0 MB.* beside the keys that it keeps\. Nothing was changed/,
  );
  expect(site.ask('DBSIZE')).toBe(30 + replaced);
});

it('counts the replaced keys as freed', () => {
  const { site, command } = scene(15);
  expect(site.operate(command, REPLACE)?.outcome).toBe('done');
  expect([site.ask('DBSIZE'), site.ask('SET', 'a', '1')]).toEqual([50, 'OK']);
});

it('warns if there is little more room than the estimate, which is low for collections', () => {
  const linesOf = (replaced: number) => {
    const { site, command } = scene(replaced);
    return site.run(site.admin(REPLACE).plan(command)).lines.join();
  };
  expect(linesOf(15)).toMatch(/Warning: \S+ would get 0\.5 MB.*Raise its maxmemory first/);
  expect(linesOf(19)).not.toContain('Warning');
});

it('fails at the end if the store is above its limit although the plan saw room', () => {
  const { site, command } = scene(15);
  const plan = site.run(site.admin(REPLACE).plan(command));
  fill(site, 'late', 8);
  expect(() => plan.start && site.run(plan.start())).toThrow(
    /all keys are written, but .* is at 1\d\d % of its maxmemory/,
  );
  expect([site.ask('DBSIZE'), site.ask('KEYS', 'slotmesh:*')]).toEqual([58, []]);
});

it('still lets a cache evict', () => {
  const { site, command } = scene(0, 'cache');
  expect(() => site.operate(command, REPLACE)).toThrow('evicted');
});
