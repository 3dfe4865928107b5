// Moves into nodes that lack memory, and slots that go back to their source.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { type AdminCommand, checkHealth } from '../../src/index.ts';
import { Killed, Site } from './site.ts';

const VALUE = 'x'.repeat(50_000);
const KEY_COUNT = 40;
const NO_ROOM = expect.objectContaining({ code: 'TARGET_OUT_OF_MEMORY' });

const move = (site: Site, slots: string, from = 0, to = 1): AdminCommand => ({
  name: 'move',
  from: site.name(from),
  to: site.name(to),
  slots: SlotSet.parse(slots),
});

const keysOf = (slot: number): string[] =>
  Array.from({ length: KEY_COUNT }, (_, i) => keyForSlot(slot, `${i}:`));

/** Writes 2 MB to a slot. */
function fill(site: Site, slot: number): Site {
  for (const key of keysOf(slot)) expect(site.ask('SET', key, VALUE)).toBe('OK');
  site.servers.advance(10);
  return site;
}

function limit(site: Site, node: number, freeBytes: number, policy = 'noeviction'): void {
  const used = Number(/used_memory:(\d+)/.exec(String(site.call(node, 'INFO')))?.[1]);
  const settings = ['maxmemory', `${used + freeBytes}`, 'maxmemory-policy', policy];
  expect(site.call(node, 'CONFIG', 'SET', ...settings)).toBe('OK');
}

const sizes = (site: Site): unknown[] => [0, 1, 2].map((node) => site.call(node, 'DBSIZE'));
const isOpen = (site: Site): boolean =>
  [0, 1, 2].some((node) => String(site.call(node, 'CLUSTER', 'NODES')).includes('['));

describe('a target without room', () => {
  it.each(['noeviction', 'allkeys-lru'])('is refused before any change, with %s', (policy) => {
    const site = fill(Site.formed(3), 5460);
    for (const node of [1, 2]) limit(site, node, 1_000_000, policy);
    site.onChange = (change) => expect.fail(change);
    const commands: AdminCommand[] = [
      move(site, '5000-5460'),
      { name: 'rebalance', weights: [[site.name(0), 0]] },
      { name: 'remove-node', node: site.name(0) },
    ];
    site.seed = 1;
    for (const command of commands) expect(() => site.operate(command)).toThrow(NO_ROOM);
  });

  it('is refused if a few large keys hide among many small ones', () => {
    const site = Site.formed(3);
    for (let slot = 0; slot < 400; slot++) site.ask('SET', keyForSlot(slot), 'small');
    for (const slot of [201, 202, 203]) site.ask('SET', keyForSlot(slot), 'x'.repeat(1_000_000));
    limit(site, 1, 2_500_000, 'allkeys-lru');
    expect(() => site.operate(move(site, '0-399'))).toThrow('left of its maxmemory');
    expect(site.operate(move(site, '0-201'))?.progress).not.toHaveProperty('keysEvicted');
  });

  it('still gets empty slots, and small keys from a source with large ones', () => {
    const site = fill(Site.formed(3), 0);
    for (const key of keysOf(1)) site.ask('SET', key, 'small');
    limit(site, 1, 1_000_000);
    expect(site.operate(move(site, '1'))?.progress).not.toHaveProperty('keysEvicted');
    limit(site, 1, -1000);
    site.operate(move(site, '2-9'), { keyByKey: true });
    expect(site.shards()).toEqual(['0:5452', '1:5470', '2:5462']);
  });

  it.each([true, false])(
    'evicts with ignoreMemory, and the result says so; key by key: %s',
    (keyByKey) => {
      const site = fill(fill(Site.formed(3), 0), 6000);
      limit(site, 1, 1_000_000, 'allkeys-lru');
      const result = site.operate(move(site, '0'), { keyByKey, ignoreMemory: true });
      const evicted = 2 * KEY_COUNT - Number(site.call(1, 'DBSIZE'));
      expect(result?.progress.keysEvicted).toBe(evicted);
      expect(site.lines.at(-1)).toContain(`10.0.0.2:6379 has evicted ${evicted} keys`);
    },
  );

  it('gets the slots with a warning if it is a full cache', () => {
    const site = fill(fill(fill(Site.formed(3), 0), 6000), 6001);
    limit(site, 1, 0, 'allkeys-lru');
    expect(site.operate(move(site, '0'))?.progress.keysEvicted).toBeGreaterThan(0);
    expect(site.lines[1]).toMatch(/^Warning: 10.0.0.2:6379 has .* will evict keys/);
    expect(site.shards()).toContain('1:5462');
  });
});

describe('a slot that is open towards a full target', () => {
  function stuck(site = Site.formed(3)): Site {
    fill(site, 0);
    limit(site, 1, 1_000_000);
    expect(() => site.operate(move(site, '0'), { keysPerMigrate: 1, ignoreMemory: true })).toThrow(
      'Slots 0 stay open. To take them back, move them to 10.0.0.1:6379',
    );
    expect(site.call(1, 'DBSIZE')).toBeGreaterThan(0);
    return site;
  }

  /** No node may say that a key is missing. */
  function expectNoMiss(site: Site): void {
    for (const node of [0, 1]) {
      for (const key of keysOf(0)) expect(site.call(node, 'EXISTS', key)).not.toBe(0);
    }
  }

  it.each<[string, (site: Site) => AdminCommand, number[]]>([
    ['a move to its source', (site) => move(site, '0', 1, 0), [KEY_COUNT, 0, 0]],
    ['a move to a third node', (site) => move(site, '0', 0, 2), [0, 0, KEY_COUNT]],
    ['a move of other slots', (site) => move(site, '5', 0, 2), [KEY_COUNT, 0, 0]],
    ['fix', () => ({ name: 'fix' }), [KEY_COUNT, 0, 0]],
  ])('goes back with %s', (_, commandOf, expected) => {
    const site = stuck();
    site.onChange = () => expectNoMiss(site);
    site.operate(commandOf(site));
    site.servers.advance(3000);
    expect([sizes(site), isOpen(site)]).toEqual([expected, false]);
    const findings = checkHealth(site.run(site.admin().nodes()), { replicas: 0 });
    expect(findings.filter(({ code }) => code !== 'MEMORY_NEAR_LIMIT')).toEqual([]);
  });

  it('goes back when the target refuses a key, although nothing is measured', () => {
    const site = stuck();
    site.operate({ name: 'fix' }, { ignoreMemory: true });
    expect(sizes(site)).toEqual([KEY_COUNT, 0, 0]);
  });

  it.each([/STABLE/, /DELSLOTS/, /MIGRATING/, / MIGRATE /])(
    'goes back if the tool is killed after %s',
    (before) => {
      const site = stuck();
      let isNear = false;
      site.onChange = (change) => {
        isNear ||= before.test(change);
      };
      site.onRequest = () => {
        if (isNear) throw new Killed();
      };
      expect(() => site.operate(move(site, '0', 1, 0))).toThrow(Killed);
      site.onRequest = () => undefined;
      site.servers.advance(3000);
      expectNoMiss(site);
      site.onChange = () => expectNoMiss(site);
      site.operate({ name: 'fix' });
      expect([sizes(site), isOpen(site)]).toEqual([[KEY_COUNT, 0, 0], false]);
    },
  );

  it('counts the keys that go back', () => {
    const site = stuck();
    const keysLeft: number[] = [];
    const count = site.call(1, 'DBSIZE');
    const onProgress = (progress) => keysLeft.push(progress.keysDone + progress.keysLeft);
    site.operate(move(site, '0', 1, 0), { onProgress, keysPerMigrate: 1 });
    expect(new Set(keysLeft)).toEqual(new Set([count]));
  });

  it.each<[string, (site: Site) => AdminCommand, number[]]>([
    ['the same move', (site) => move(site, '0'), [0, KEY_COUNT]],
    ['a move back', (site) => move(site, '0', 1, 0), [KEY_COUNT, 0]],
    ['a move of all slots of the target', (site) => move(site, '5461-10922', 1, 2), [KEY_COUNT, 0]],
    ['remove-node', (site) => ({ name: 'remove-node', node: site.name(1) }), [KEY_COUNT, 0]],
  ])('keeps its keys if an operator closes it before %s', (_, commandOf, expected) => {
    const site = stuck();
    for (const node of [0, 1]) site.call(node, 'CLUSTER', 'SETSLOT', '0', 'STABLE');
    site.call(1, 'CONFIG', 'SET', 'maxmemory', '0');
    site.operate(commandOf(site));
    const counts = [0, 1].map((node) => site.call(node, 'CLUSTER', 'COUNTKEYSINSLOT', '0'));
    expect([counts, isOpen(site)]).toEqual([expected, false]);
  });

  it("reaches the source's replica too", () => {
    const site = stuck(Site.formed(3, 1));
    site.operate(move(site, '0', 1, 0));
    site.servers.advance(1000);
    expect([3, 4].map((node) => site.call(node, 'DBSIZE'))).toEqual([KEY_COUNT, 0]);
    expect(site.shards()).toEqual(['0+3:5461', '1+4:5461', '2+5:5462']);
  });

  it('goes back if it is the last slot of its source', () => {
    const site = Site.formed(3);
    site.operate(move(site, '1-5460', 0, 2));
    stuck(site).operate({ name: 'fix' });
    expect([sizes(site), site.shards()[0]]).toEqual([[KEY_COUNT, 0, 0], '0:1']);
  });

  it('stays open while the source is full too, and lets other slots make room', () => {
    const site = stuck(fill(Site.formed(3), 1));
    limit(site, 0, 0);
    expect(() => site.operate({ name: 'fix' })).toThrow('Other slots can still move');
    expectNoMiss(site);
    site.operate(move(site, '1', 0, 2));
    expect(site.lines.join()).toContain('It stays open');
    site.operate({ name: 'fix' });
    expect([sizes(site), isOpen(site)]).toEqual([[KEY_COUNT, 0, KEY_COUNT], false]);
  });

  it("does not let the target's old copy of a key replace the source's", () => {
    const site = stuck();
    const [key] = site.call(0, 'CLUSTER', 'GETKEYSINSLOT', '0', '1') as string[];
    site.call(1, 'CONFIG', 'SET', 'maxmemory', '0');
    site.call(0, 'MIGRATE', '10.0.0.2', '6379', key, '0', '1000', 'COPY');
    site.call(0, 'SET', key, 'newer');
    expect(() => site.operate(move(site, '0', 1, 0))).toThrow('has different values');
    site.operate(move(site, '0', 1, 0), { replaceKeys: true });
    expect([sizes(site), site.call(0, 'GET', key)]).toEqual([[KEY_COUNT, 0, 0], 'newer']);
  });
});

it('shards with durable writes refuse a move key by key before any change', () => {
  const site = Site.durable(2, 1);
  site.onChange = (change) => expect.fail(change);
  expect(() => site.operate(move(site, '0'), { keyByKey: true })).toThrow('never move key by key');
});
