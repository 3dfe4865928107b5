// A node crashes at each step while an open slot goes back to its source.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { Killed, QUICK, Site } from './site.ts';

const FILES = { ...QUICK, appendonly: 'yes', appendfsync: 'always' };
const KEYS = Array.from({ length: 6 }, (_, i) => keyForSlot(0, `${i}:`));

/** Slot 0 migrates from node 0 to node 1, and each has half of its keys. */
function openSlot(replicas: number): Site {
  const site = Site.formed(3, replicas, FILES);
  for (const key of KEYS) site.ask('SET', key, key);
  site.call(1, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', site.id(0));
  site.call(0, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', site.id(1));
  const half = ['KEYS', ...KEYS.slice(3)];
  expect(site.call(0, 'MIGRATE', '10.0.0.2', '6379', '', '0', '1000', ...half)).toBe('OK');
  site.servers.advance(100);
  site.seed = 2;
  return site;
}

const goBack = (site: Site) =>
  site.operate({ name: 'move', from: site.name(1), to: site.name(0), slots: SlotSet.of(0) });

/** Returns false if the slot is migrating back before the tool has sent this many requests with a change. */
function crashAfter(site: Site, steps: number, crash: () => void): boolean {
  let [count, hasChanged, isOver] = [0, false, false];
  site.onChange = (change) => {
    isOver ||= change.includes(' MIGRATE ');
    hasChanged = true;
  };
  site.onRequest = () => {
    if (!hasChanged || isOver) return;
    hasChanged = false;
    if (++count === steps) crash();
  };
  try {
    goBack(site);
  } catch (error) {
    if (!(error instanceof Killed)) throw error;
  }
  site.onRequest = () => undefined;
  return count >= steps;
}

describe.each([
  ['source', 0],
  ['target', 1],
])('a slot that goes back keeps its keys if its %s', (_, node) => {
  it.each([
    ['restarts, and the tool is killed', 0, true],
    ['fails over', 1, false],
    ['fails over, and the tool is killed', 1, true],
  ])('%s', (_, replicas, killsTool) => {
    for (let steps = 1; ; steps++) {
      const site = openSlot(replicas);
      const hasCrashed = crashAfter(site, steps, () => {
        site.kill(node);
        if (replicas === 0) site.start(node);
        if (killsTool) throw new Killed();
      });
      if (!hasCrashed) return expect(steps).toBeGreaterThan(4);
      site.servers.advance(4000);
      const answers = site.servers.nodes.flatMap(({ isRunning }, i) =>
        isRunning ? KEYS.map((key) => site.call(i, 'EXISTS', key)) : [],
      );
      expect(answers, `a miss after ${steps} steps`).not.toContain(0);
      if (replicas > 0) site.start(node);
      site.servers.advance(1000);
      site.operate({ name: 'fix' });
      site.servers.advance(200);
      const values = KEYS.map((key) => site.ask('GET', key));
      expect(values, `after ${steps} steps`).toEqual(KEYS);
    }
  });
});

it('a slot that goes back leaves no file of lost writes', () => {
  const site = openSlot(1);
  goBack(site);
  site.servers.advance(1000);
  expect(site.call(0, 'INFO', 'slotmesh')).toMatch(/lost_writes_files:0/);
});
