// Slots that move key by key, beside other work.

import { expect, it, vi } from 'vitest';
import { keyOf, Moving, OTHER, SOURCE, TARGET } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

it('a migration whose TAKE has come too late tries again', () => {
  const moving = Moving.slowly();
  const { cluster } = moving;
  cluster.setDelay(TARGET, 5);
  const isGranted = () =>
    cluster.nodes[SOURCE].server.exports.list()[0].state === 'failover-granted';
  expect(cluster.time.advanceUntil(isGranted, 20_000)).toBe(true);
  cluster.nodes[TARGET].pause();
  cluster.advance(1500);
  cluster.nodes[TARGET].resume();
  expect(moving.until('success', 'failed').state).toBe('success');
});

it('a script is taken back in a transaction with INFO, as the proxy sends it', () => {
  const moving = new Moving();
  const [here, gone] = [keyOf(0, 0), keyOf(0, 1)];
  const client = new Talk(moving.cluster, SOURCE);
  client.say(`SET ${here} 0`);
  moving.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', moving.id(SOURCE));
  moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', moving.id(TARGET));
  const script = [
    'EVAL',
    "redis.call('INCR', ARGV[1]) redis.call('INCR', ARGV[2])",
    '0',
    here,
    gone,
  ];
  expect(client.say('MULTI', 'INFO commandstats', script, 'EXEC').at(-1)).toMatch(/^-TRYAGAIN /);
  expect(client.say(`GET ${here}`)).toEqual(['0']);
});

it('a slot that moves as a whole cannot be opened', () => {
  const moving = Moving.slowly();
  expect(moving.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', moving.id(SOURCE))).toBe(
    '-ERR Slot import in progress.',
  );
  expect(moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', moving.id(TARGET))).toBe(
    '-ERR Slot export in progress.',
  );
  expect(moving.until('success', 'failed').state).toBe('success');
});

it('a source keeps its slots when the target has restarted after TAKE, and has an open slot', () => {
  const moving = Moving.slowly();
  const { cluster } = moving;
  const [source, target] = [cluster.nodes[SOURCE], cluster.nodes[TARGET]];
  const otherId = moving.id(OTHER);
  cluster.setDelay(TARGET, 5);
  const isGranted = () => source.server.exports.list()[0].state === 'failover-granted';
  expect(cluster.time.advanceUntil(isGranted, 20_000)).toBe(true);
  target.kill();
  target.start();
  cluster.advance(50);
  expect(moving.call(TARGET, 'CLUSTER', 'SETSLOT', '16000', 'IMPORTING', otherId)).toBe('OK');
  expect(moving.until('success', 'failed').message).toMatch(/not taken$/);
  expect(moving.call(SOURCE, 'GET', keyOf(1, 1))).toBe('1 1');
});

it('a replica does not keep a slot open that was closed while it was away', () => {
  const moving = new Moving(1);
  const { cluster } = moving;
  const REPLICA = 3;
  const targetId = moving.id(TARGET);
  const operator = new Talk(cluster, SOURCE);
  cluster.advance(2000);
  cluster.setCut(SOURCE, REPLICA, true);
  operator.say(`CLUSTER SETSLOT 0 MIGRATING ${targetId}`);
  expect(moving.call(SOURCE, 'CLIENT', 'KILL', 'TYPE', 'replica')).toBe(1);
  expect(operator.hear(100)).toEqual(['OK']);
  operator.send('CLUSTER SETSLOT 0 STABLE');
  expect(operator.hear(100)).toEqual(['OK']);
  cluster.mendCuts();
  cluster.advance(3000);
  expect(moving.call(REPLICA, 'INFO', 'replication')).toContain('master_link_status:up');
  expect(cluster.nodes[REPLICA].server.cluster?.topology.migratingSlots.size).toBe(0);
});

function countSaves(files: Map<string, Uint8Array>): () => number {
  const { mock } = vi.spyOn(files, 'set');
  return () => mock.calls.filter(([path]) => path === '/nodes.conf').length;
}

it('a replica saves many SETSLOTs at once: at its next beat, or before a reply shows them', () => {
  const moving = new Moving(1);
  const { cluster } = moving;
  const REPLICA = 3;
  const { files } = cluster.nodes[REPLICA].disk;
  const saved = () => new TextDecoder().decode(files.get('/nodes.conf'));
  const targetId = moving.id(TARGET);
  const open = (slot: number) =>
    expect(moving.call(SOURCE, 'CLUSTER', 'SETSLOT', `${slot}`, 'MIGRATING', targetId)).toBe('OK');
  cluster.advance(2000);
  const saves = countSaves(files);
  for (let slot = 0; slot < 20; slot++) open(slot);
  cluster.advance(150);
  expect(saved()).toContain('[19->-');
  expect(saves()).toBeLessThan(4);
  open(20);
  expect(saved()).not.toContain('[20->-');
  expect(moving.call(REPLICA, 'CLUSTER', 'NODES')).toContain('[20->-');
  expect(saved()).toContain('[20->-');
});

it('SETSLOT NODE is saved only if it changes something', () => {
  const moving = new Moving();
  moving.cluster.advance(2000);
  const saves = countSaves(moving.cluster.nodes[OTHER].disk.files);
  const setSlot = (state: string) =>
    moving.call(OTHER, 'CLUSTER', 'SETSLOT', '0', state, moving.id(SOURCE));
  expect(setSlot('NODE')).toBe('OK');
  expect(saves()).toBe(0);
  expect([setSlot('IMPORTING'), setSlot('NODE')]).toEqual(['OK', 'OK']);
  expect(saves()).toBe(2);
});
