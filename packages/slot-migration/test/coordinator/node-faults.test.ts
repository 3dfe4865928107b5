// Nodes that restart, fail over, or have two ports.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { thrownBy } from '../../../../scripts/testing/thrown.ts';
import { gatherSlots } from '../../src/coordinator/gather-slots.ts';
import { moveAll } from '../../src/coordinator/moves.ts';
import { Run } from '../../src/coordinator/run.ts';
import { MigrationError, NoReply } from '../../src/index.ts';
import { FakeCluster } from './fake-cluster.ts';

const SLOTS = SlotSet.of(0);

/** Six keys move from a to b, two at a time. */
function setUp({ replicaOf = 'b', isOpen = false } = {}) {
  const cluster = new FakeCluster(['a', 'b', 'replica'], SlotSet.of(0, 1));
  const [a, b, replica] = cluster.nodes;
  replica.primary = replicaOf;
  for (const node of cluster.nodes) node.owners.set(1, 'b');
  for (const name of 'uvwxyz') a.keys.set(keyForSlot(0, name), 'value');
  if (isOpen) {
    a.migrating.set(0, 'b');
    b.importing.set(0, 'a');
  }
  const notes: string[] = [];
  const seeds = [{ host: '127.0.0.1', port: 4 }];
  const run = new Run({
    seeds,
    keysPerMigrate: 2,
    patienceMs: 1000,
    onNote: (text) => notes.push(text),
  });
  const move = (afterFirstBatch?: () => void) => {
    let fault = afterFirstBatch;
    cluster.run(gatherSlots(run, SLOTS, 'b'), () => {
      if (b.keys.size === 0) return;
      fault?.();
      fault = undefined;
    });
    return run.meter.progress;
  };
  let restarted = '';
  cluster.after = (line, { id }) =>
    line.startsWith('INFO') ? `run_id:${id === restarted}` : undefined;
  const restart = (id: string, keepsKeys = false) => {
    restarted = id;
    if (!keepsKeys) cluster.node(id).keys.clear();
  };
  return { cluster, a, b, replica, run, notes, move, restart };
}

type Scene = ReturnType<typeof setUp>;

describe.each([false, true])('with a slot that is open at first: %s', (isOpen) => {
  it.each<[string, number, (scene: Scene) => void]>([
    ['a restart of the target', 2, ({ restart }) => restart('b')],
    ['a restart of the source', 4, ({ restart }) => restart('a')],
    [
      'a restart and an abort',
      2,
      ({ restart, run }) => {
        restart('b');
        run.cancel();
      },
    ],
    [
      'a restart and another error',
      2,
      ({ restart, cluster }) => {
        restart('b');
        cluster.before = (line) => (line.startsWith('MIGRATE') ? new ReplyError('OOM') : undefined);
      },
    ],
    [
      'a failover of the target',
      2,
      ({ cluster, b }) => {
        b.keys.clear();
        cluster.failOver('b', 'replica');
      },
    ],
  ])('reports the loss after %s', (_, lost, fault) => {
    const scene = setUp({ isOpen });
    const error = thrownBy(MigrationError, () => scene.move(() => fault(scene)));
    expect(error.code).toBe('KEYS_LOST');
    expect(error.message).toContain(`slots 0 lack ${lost} of their keys`);
  });

  it('warns in a released entry point, because the keys may have expired', () => {
    const { cluster, run, b, restart, notes } = setUp({ isOpen });
    cluster.run(run.cluster.look());
    let isDue = true;
    cluster.run(moveAll(run, [{ from: 'a', to: 'b', slots: SLOTS }]), () => {
      if (!isDue || b.keys.size === 0) return;
      isDue = false;
      restart('b');
    });
    expect(notes.join()).toMatch(/Warning: .* slots 0 lack 2 of their keys/);
  });

  it('only notes a restart that keeps the keys', () => {
    const { move, restart, notes } = setUp({ isOpen });
    expect(move(() => restart('b', true))).toMatchObject({ slotsDone: 1, keysDone: 6 });
    expect(notes.join()).toContain('127.0.0.1:2 has restarted');
  });

  it('does not take deleted keys for a loss', () => {
    const { move, b } = setUp({ isOpen });
    expect(move(() => b.keys.clear()).slotsDone).toBe(1);
  });

  it('tells the target who has replaced the source', () => {
    const { cluster, b, replica, move } = setUp({ isOpen, replicaOf: 'a' });
    cluster.before = (line, { id }) =>
      line.startsWith('MIGRATE') && b.owners.get(0) !== id
        ? new ReplyError('CLUSTERDOWN down')
        : undefined;
    move(() => {
      cluster.failOver('a', 'replica');
      if (isOpen) replica.migrating.set(0, 'b');
    });
    expect([b.keys.size, cluster.openSlots]).toEqual([6, '']);
  });
});

it.each(['a', 'b'])(
  'names the slots that an earlier call has left open, while %s is down',
  (id) => {
    const { cluster, move } = setUp({ isOpen: true });
    cluster.node(id).isUp = false;
    expect(String(thrownBy(MigrationError, () => move()).openSlots)).toBe('0');
  },
);

it.each([false, true])('follows the successor of the target, or names it; open: %s', (isOpen) => {
  const failedOver = () => {
    const scene = setUp({ isOpen });
    scene.cluster.failOver('b', 'replica');
    return scene;
  };
  expect(failedOver().move).toThrow(/has replaced it: one of .*127.0.0.1:3/);
  const returned = failedOver();
  Object.assign(returned.b, { isUp: true, primary: 'replica' });
  expect(returned.move).toThrow('which is a replica of 127.0.0.1:3');
  const { cluster, replica, move } = failedOver();
  const nodes = ['b', 'replica'].map((id) => ['id', id]);
  cluster.before = (line) => (line === 'CLUSTER SHARDS' ? [['nodes', nodes]] : undefined);
  move();
  expect(replica.keys.size).toBe(6);
});

it.each([
  ['yes', ['port', 2, 'tls-port', 9]],
  ['no', ['port', 9, 'tls-port', 2]],
])('gives MIGRATE the port for tls-cluster %s', (setting, ports) => {
  const { cluster, move } = setUp();
  cluster.before = (line) => {
    if (line === 'CLUSTER SHARDS') return [['nodes', [['id', 'b', ...ports]]]];
    if (line.startsWith('MIGRATE')) return new ReplyError(`ERR port ${line.split(' ')[2]}`);
    return line === 'CONFIG GET tls-cluster' ? ['tls-cluster', setting] : undefined;
  };
  expect(move).toThrow('ERR port 9');
});

it('does not advise starting a node whose certificate is refused', () => {
  const { cluster, move } = setUp();
  cluster.before = () => new NoReply('self-signed certificate');
  expect(move).toThrow('certificate. Check the TLS settings');
});
