import { expect, test } from 'vitest';
import { REGISTRY } from '../../src/registry.ts';

const nodeOf = (id, primaryId) => ({
  id,
  index: 0,
  replication: { id: 'history' },
  topology: { self: 0, primaryOf: () => 1, idOf: () => primaryId },
});

test.each([
  ['during', ['first', 'reset 0'], null],
  ['before', ['reset 2'], expect.stringContaining('only has the address')],
])('A19 after hard resets of the primary %s a handshake', (_, ids, verdict) => {
  const watch = REGISTRY.invariants.find(({ id }) => id === 'A19').watch();
  const source = nodeOf('first', null);
  const replica = { ...nodeOf('replica', 'first'), source, sourceIds: new Set(ids) };
  for (const node of [source, replica]) watch.started(node);
  for (let i = 0; i < 3; i++) watch.settled(Object.assign(source, { id: `reset ${i}` }));
  const notice = { kind: 'fullSyncStarted', id: 'history' };
  expect(watch.replicationNoticed(replica, notice)).toEqual(verdict);
});
