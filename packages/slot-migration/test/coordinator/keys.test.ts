// Keys that exist on both nodes, and errors that do not pass.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { thrownBy } from '../../../../scripts/testing/thrown.ts';
import { MigrationCoordinator, MigrationError, type MigrationErrorCode } from '../../src/index.ts';
import { FakeCluster } from './fake-cluster.ts';

const SEEDS = [{ host: '127.0.0.1', port: 1 }];
const MOVE = [{ from: 'a', to: 'b', slots: SlotSet.parse('0-1') }];
const KEYS = [0, 1].flatMap((slot) => ['x', 'y', 'z'].map((name) => keyForSlot(slot, name)));

function clusterWithKeys(): FakeCluster {
  const cluster = new FakeCluster(['a', 'b'], MOVE[0].slots);
  for (const key of KEYS) cluster.node('a').keys.set(key, 'value');
  return cluster;
}

const coordinator = (options: { readonly replaceKeys?: boolean } = {}) =>
  new MigrationCoordinator({ seeds: SEEDS, keysPerMigrate: 2, ...options });

const failureOf = (cluster: FakeCluster) =>
  thrownBy(MigrationError, () => cluster.run(coordinator().move(MOVE)));

describe('a key that both nodes have', () => {
  it('moves if the values are the same', () => {
    const cluster = clusterWithKeys();
    cluster.node('b').keys.set(KEYS[1], 'value');
    expect(cluster.run(coordinator().move(MOVE)).progress.keysDone).toBe(KEYS.length);
    expect(cluster.node('a').keys.size).toBe(0);
  });

  it('stops the migration if not, and no value is lost', () => {
    const cluster = clusterWithKeys();
    cluster.node('b').keys.set(KEYS[4], 'other');
    const error = failureOf(cluster);
    expect(error.code).toBe('KEY_CONFLICT');
    expect(error.message).toBe(
      `key ${JSON.stringify(KEYS[4])} of slot 1 has different values on 127.0.0.1:1 and 127.0.0.1:2. ` +
        'Delete the wrong one, or migrate with replaceKeys to keep the values of 127.0.0.1:1',
    );
    // Slot 0 has all its keys on the target, so it could be finished.
    expect(String(error.openSlots)).toBe('1');
    expect(cluster.openSlots).toBe('1');
    expect([cluster.node('a').keys.get(KEYS[4]), cluster.node('b').keys.get(KEYS[4])]).toEqual([
      'value',
      'other',
    ]);

    cluster.run(coordinator({ replaceKeys: true }).move(MOVE));
    expect(cluster.node('b').keys.get(KEYS[4])).toBe('value');
    expect(cluster.openSlots).toBe('');
  });

  it('has the newer value on the source if MIGRATE has timed out', () => {
    const cluster = clusterWithKeys();
    const [key] = KEYS;
    cluster.before = (line) => {
      if (!line.startsWith('MIGRATE') || cluster.node('b').keys.has(key)) return undefined;
      // The target stores the key too late, and a client changes it on the source.
      cluster.node('b').keys.set(key, 'value');
      cluster.node('a').keys.set(key, 'newer');
      return new ReplyError('IOERR error or timeout reading to target instance');
    };
    cluster.run(coordinator().move(MOVE));
    expect(cluster.node('b').keys.get(key)).toBe('newer');
  });
});

it('gives the target more time after a large value has timed out', () => {
  const cluster = clusterWithKeys();
  const timeouts = [];
  cluster.before = (line) => {
    if (!line.startsWith('MIGRATE')) return undefined;
    if (timeouts.push(Number(line.split(' ')[5])) > 1) return undefined;
    return new ReplyError(
      'IOERR error or timeout reading to target instance. A value takes 36000000 bytes. If that exceeds proto-max-bulk-len',
    );
  };
  cluster.run(coordinator().move(MOVE));
  expect([timeouts.slice(0, 2), cluster.openSlots]).toEqual([[10_000, 46_000], '']);
});

it('a new source never overwrites newer values of the target', () => {
  const cluster = new FakeCluster(['a', 'b', 'replica'], MOVE[0].slots);
  cluster.node('replica').primary = 'a';
  const [key] = KEYS;
  cluster.node('a').keys.set(key, 'value');
  cluster.after = (line) => {
    if (!line.startsWith('MIGRATE') || !cluster.node('a').isUp) return undefined;
    // The key has moved, and a client changes it. Then the source stops, and its replica still has the old value.
    cluster.node('b').keys.set(key, 'newer');
    cluster.failOver('a', 'replica');
    cluster.node('replica').keys.set(key, 'value');
    return new ReplyError('IOERR error or timeout reading to target instance');
  };
  expect(failureOf(cluster).code).toBe('KEY_CONFLICT');
  expect(cluster.node('b').keys.get(key)).toBe('newer');
});

describe('an error that does not pass', () => {
  const target = 'ERR Target instance replied with error: ';

  it.each<[string, string, MigrationErrorCode]>([
    ['MIGRATE', `${target}NOAUTH Authentication required.`, 'TARGET_ACCESS_DENIED'],
    ['MIGRATE', `${target}OOM command not allowed`, 'TARGET_OUT_OF_MEMORY'],
    ['MIGRATE', `${target}ERR Bad data format`, 'INCOMPATIBLE_DATA'],
    ['CLUSTER SETSLOT', 'NOPERM this user has no permissions', 'ACCESS_DENIED'],
    ['CLUSTER NODES', 'ERR This instance has cluster support disabled', 'NOT_A_CLUSTER'],
    ['CLUSTER GETKEYSINSLOT', 'ERR syntax error', 'COMMAND_REFUSED'],
  ])('%s: %s', (command, message, code) => {
    const cluster = clusterWithKeys();
    cluster.before = (line) => (line.startsWith(command) ? new ReplyError(message) : undefined);
    const error = failureOf(cluster);
    expect(error.code).toBe(code);
    expect(error.message).toContain(`refuses ${command}`);
  });

  it('gives slots back that have no keys on the target', () => {
    const cluster = clusterWithKeys();
    const refusal = new ReplyError(`${target}OOM command not allowed`);
    cluster.before = (line) => (line.startsWith('MIGRATE') ? refusal : undefined);
    expect(String(failureOf(cluster).openSlots)).toBe('');
    expect(cluster.openSlots).toBe('');
    expect(cluster.node('a').has(0)).toBe(true);
  });

  it('leaves a slot open if both nodes have keys of it, and the next run finishes it', () => {
    const cluster = clusterWithKeys();
    let count = 0;
    cluster.before = (line) =>
      line.startsWith('MIGRATE') && ++count > 1 ? new ReplyError(`${target}OOM`) : undefined;
    expect(String(failureOf(cluster).openSlots)).toBe('0');
    expect(cluster.openSlots).toBe('0');
    for (const key of KEYS) expect(cluster.get(key)).toBe('value');

    cluster.before = () => undefined;
    cluster.run(coordinator().move([]));
    expect(cluster.openSlots).toBe('');
    expect(cluster.node('b').keysIn(0)).toHaveLength(3);
  });
});
