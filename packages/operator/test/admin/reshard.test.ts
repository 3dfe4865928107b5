// rebalance and move between our nodes, which have an atomic migration.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import type { AdminCommand } from '../../src/index.ts';
import { Killed, LIBRARY, Site } from './site.ts';

const move = (site: Site, slots: string, from = 0, to = 1): AdminCommand => ({
  name: 'move',
  from: site.name(from),
  to: site.name(to),
  slots: SlotSet.parse(slots),
});

function changesOf(site: Site): string[] {
  const changes: string[] = [];
  site.onChange = (change) => changes.push(change);
  return changes;
}

/** A migration of slot 0 takes three seconds. */
function slowSite(replicas = 0): Site {
  const site = Site.formed(3, replicas, { 'slotmesh-slot-migration-rate': '100000' });
  for (let i = 0; i < 6; i++) site.call(0, 'SET', keyForSlot(0, `${i}:`), 'x'.repeat(50_000));
  site.servers.advance(10);
  return site;
}

/** Calls `act` once, when the migration has run for half a second. */
function meanwhile(site: Site, act: () => void): void {
  const atMs = site.servers.time.nowMs + 500;
  site.onRequest = () => {
    if (site.servers.time.nowMs < atMs) return;
    site.onRequest = () => undefined;
    act();
  };
}

it('rebalance moves atomically, with the libraries, wherever it is killed', () => {
  const site = Site.formed(3);
  const expectKeys = site.fill(30);
  site.call(2, 'FUNCTION', 'LOAD', LIBRARY);
  const changes = site.operateWithKills({ name: 'rebalance', weights: [[site.name(2), 0]] });
  expect(changes.map((change) => /(FUNCTION|CLUSTER) \w+/.exec(change)?.[0])).toEqual([
    ...['FUNCTION LOAD', 'CLUSTER MIGRATESLOTS'],
    ...['FUNCTION LOAD', 'CLUSTER MIGRATESLOTS'],
  ]);
  expect(site.shards().map((shard) => shard.split(':')[1])).toEqual(['8192', '8192']);
  expect(site.ask('FCALL', 'one', '1', keyForSlot(16_383, ''))).toBe(1);
  expectKeys();
});

it('a limit on the keys per second makes it move key by key', () => {
  const site = slowSite();
  const changes = changesOf(site);
  site.operate(move(site, '0'), { keysPerSecond: 100 });
  expect(changes.join()).toMatch(/ MIGRATE /);
  expect(changes.join()).not.toMatch(/MIGRATESLOTS/);
});

it('reports a library with other code, and leaves it', () => {
  const site = Site.formed(2);
  site.call(0, 'FUNCTION', 'LOAD', LIBRARY);
  site.call(1, 'FUNCTION', 'LOAD', LIBRARY.replace('return 1', 'return 2'));
  site.operate(move(site, '0'));
  expect(site.lines.at(-1)).toContain('lib has other code on 10.0.0.2:6379');
  expect(site.call(1, 'FCALL', 'one', '0')).toBe(2);
});

it('fix brings the libraries to a primary that had no slots', () => {
  const site = Site.empty(2);
  site.call(0, 'CLUSTER', 'ADDSLOTSRANGE', '0', '16000');
  site.call(1, 'CLUSTER', 'MEET', site.address(0).host, '6379');
  site.servers.advance(1000);
  site.call(0, 'FUNCTION', 'LOAD', LIBRARY);
  site.operate({ name: 'fix' });
  site.servers.advance(3000);
  expect(site.findings(0)).toEqual([]);
});

it('a stop cancels the migration, and the slots stay', () => {
  const site = slowSite();
  const result = site.operate(move(site, '0-9'), { timeLimitMs: 500 });
  expect(result).toMatchObject({ outcome: 'timeLimit', progress: { slotsDone: 0, keysDone: 0 } });
  site.servers.advance(5000);
  expect(site.shards()).toEqual(['0:5461', '1:5461', '2:5462']);
});

it('the next run waits for the migration of a killed one, and its keys are no strays', () => {
  const site = slowSite();
  meanwhile(site, () => {
    throw new Killed();
  });
  expect(() => site.operate(move(site, '0'))).toThrow(Killed);
  expect(site.call(1, 'CLUSTER', 'COUNTKEYSINSLOT', '0')).toBeGreaterThan(0);
  expect(site.findings(0)).toEqual([]);
  site.operate(move(site, '0-1', 0, 2));
  expect(site.shards().sort()).toEqual(['0:5459', '1:5462', '2:5463']);
  expect(site.call(1, 'DBSIZE')).toBe(6);
});

it.each([0, 1])('continues with the replica when node %i dies', (node) => {
  const site = slowSite(1);
  meanwhile(site, () => site.servers.nodes[node].kill());
  expect(site.operate(move(site, '0'))?.outcome).toBe('done');
  expect(site.call(node === 0 ? 1 : 4, 'DBSIZE')).toBe(6);
});

it('says so when the target is full', () => {
  const site = slowSite();
  site.call(1, 'CONFIG', 'SET', 'maxmemory', '1');
  expect(() => site.operate(move(site, '0'))).toThrow(
    expect.objectContaining({ code: 'TARGET_OUT_OF_MEMORY' }),
  );
  expect(site.call(0, 'DBSIZE')).toBe(6);
});

it('a plan for scattered slots is short', () => {
  const site = Site.formed(2);
  const odd = SlotSet.from(Array.from({ length: 4000 }, (_, i) => 2 * i + 1));
  site.operate(move(site, String(odd)));
  expect(site.lines).toEqual([
    'Move slots 1 3 5 7 and 3996 more ranges from 10.0.0.1:6379 to 10.0.0.2:6379.',
  ]);
  expect(site.shards()).toEqual(['0:4192', '1:12192']);
});

it('watch rebalances above the start threshold only, and outlives a broken cluster', () => {
  const site = Site.formed(2, 1);
  const admin = site.admin();
  const watch = { startPercent: 10, intervalMs: 1000 };
  const options = { weights: [], minimum: { keys: 1 }, importance: { bytes: 0 }, watch };
  const plan = site.run(admin.plan({ name: 'rebalance', ...options }));
  const write = (first: number, count: number) => {
    for (let i = 0; i < count; i++) site.ask('SET', keyForSlot(first + i, ''), '');
  };
  const sizes = () => [0, 1].map((node) => site.call(node, 'DBSIZE'));
  write(0, 52);
  write(9000, 48);
  const rounds = [
    () => {
      expect(sizes()).toEqual([52, 48]);
      site.servers.nodes[1].pause();
    },
    () => {
      expect(site.lines.at(-1)).toMatch(/^Skipping this round: slots 8192-16383 have no owner/);
      site.servers.nodes[1].resume();
      site.servers.advance(5000);
      write(100, 40);
    },
    () => {
      expect(sizes()).toEqual([70, 70]);
      admin.cancel();
    },
  ];
  site.onRequest = (request) => {
    if (request.kind === 'wait' && request.ms === watch.intervalMs) rounds.shift()?.();
  };
  expect(site.run(plan.start!()).outcome).toBe('done');
  expect(rounds).toEqual([]);
});
