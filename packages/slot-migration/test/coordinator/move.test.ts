// Moves slots in a cluster in memory. Something goes wrong at each step in turn, and no client may ever miss a key.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import {
  type CoordinatorOptions,
  MigrationCoordinator,
  MigrationError,
  type MigrationProgress,
  NoReply,
} from '../../src/index.ts';
import { FakeCluster } from './fake-cluster.ts';

const SLOTS = SlotSet.parse('0-4');
const MOVE = [{ from: 'a', to: 'b', slots: SLOTS }];
/** Slot 0 is empty, slot 1 has one key, and slot 4 has four. */
const KEYS = [...SLOTS].flatMap((slot) =>
  Array.from({ length: slot }, (_, i) => keyForSlot(slot, `key ${i} `)),
);

function clusterWithKeys(): FakeCluster {
  const cluster = new FakeCluster(['a', 'b', 'replica'], SLOTS);
  cluster.node('replica').primary = 'a';
  for (const key of KEYS) cluster.node('a').keys.set(key, `value of ${key}`);
  return cluster;
}

function coordinator(options: Partial<CoordinatorOptions> = {}): MigrationCoordinator {
  return new MigrationCoordinator({
    seeds: [{ host: '127.0.0.1', port: 1 }],
    keysPerMigrate: 2,
    slotsAtOnce: 3,
    ...options,
  });
}

function expectAllKeys(cluster: FakeCluster, when: string): void {
  for (const key of KEYS) expect(cluster.get(key), `${key} ${when}`).toBe(`value of ${key}`);
}

function expectMoved(cluster: FakeCluster, when = 'afterwards'): void {
  cluster.gossip();
  expectAllKeys(cluster, when);
  expect(cluster.openSlots, when).toBe('');
  expect(cluster.node('b').keys.size, when).toBe(KEYS.length);
  for (const slot of SLOTS) expect(cluster.node('b').has(slot), when).toBe(true);
}

/** The number of requests of a migration without trouble. */
function requestCount(): number {
  let count = 0;
  clusterWithKeys().run(coordinator().move(MOVE), (requests) => {
    count = requests;
  });
  return count;
}

const REQUESTS = Array.from({ length: requestCount() }, (_, i) => i + 1);

describe('moving slots', () => {
  it('moves all keys, and clients find them at any moment', () => {
    const cluster = clusterWithKeys();
    const reports: MigrationProgress[] = [];
    const one = coordinator({ onProgress: (progress) => reports.push(progress) });
    const { outcome, progress } = cluster.run(one.move(MOVE), (n) =>
      expectAllKeys(cluster, `${n}`),
    );
    expect(outcome).toBe('done');
    expect(progress).toMatchObject({ slotsDone: 5, slotsLeft: 0, keysDone: 10, keysLeft: 0 });
    expect(reports.map(({ keysLeft }) => keysLeft)).toEqual([9, 7, 7, 5, 4, 2, 0, 0]);
    expectMoved(cluster);
  });

  it('tells the target first, then all others', () => {
    const cluster = clusterWithKeys();
    cluster.run(coordinator().move([{ ...MOVE[0], slots: SlotSet.of(1) }]));
    expect(cluster.log.filter((line) => line.includes('SETSLOT'))).toEqual([
      'b: CLUSTER SETSLOT 1 IMPORTING a',
      'a: CLUSTER SETSLOT 1 MIGRATING b',
      'b: CLUSTER SETSLOT 1 NODE b',
      'a: CLUSTER SETSLOT 1 NODE b',
      'rest: CLUSTER SETSLOT 1 NODE b',
    ]);
  });

  it.each([
    [{ password: 'secret' }, 'AUTH secret KEYS'],
    [{ user: 'admin', password: 'secret' }, 'AUTH2 admin secret KEYS'],
  ])('logs in to the target', (credentials, words) => {
    const cluster = clusterWithKeys();
    cluster.run(coordinator({ credentials, migrateTimeoutMs: 700 }).move(MOVE));
    const [first] = cluster.log.filter((line) => line.includes('MIGRATE '));
    expect(first).toContain(`MIGRATE 127.0.0.1 2  0 700 ${words}`);
  });

  it('keeps the limit of keys per second', () => {
    const cluster = clusterWithKeys();
    cluster.run(coordinator({ keysPerSecond: 1 }).move(MOVE));
    expect(cluster.nowMs).toBeGreaterThanOrEqual(1000 * KEYS.length);
    expect(cluster.nowMs).toBeLessThan(1100 * KEYS.length);
  });

  it.each([
    ['as many slots as it may', { slotsAtOnce: 2 }, 0, 2],
    ['fewer slots if they have many keys', { slotsAtOnce: 5 }, 999, 2],
  ])('opens %s', (_, options, keysInSlot2, expected) => {
    const cluster = clusterWithKeys();
    for (let i = 0; i < keysInSlot2; i++) cluster.node('a').keys.set(keyForSlot(2, `${i}:`), '');
    let most = 0;
    cluster.run(coordinator({ ...options, keysPerMigrate: 1000 }).move(MOVE), () => {
      most = Math.max(most, SlotSet.parse(cluster.openSlots).count);
    });
    expect(most).toBe(expected);
  });

  it('leaves out slots that have moved already, and refuses those of a third node', () => {
    const cluster = clusterWithKeys();
    cluster.run(coordinator().move(MOVE));
    const commands = cluster.log.length;
    expect(cluster.run(coordinator().move(MOVE)).outcome).toBe('done');
    expect(cluster.log.slice(commands).join()).not.toContain('MIGRATING');
    const wrong = [{ from: 'a', to: 'rest', slots: SLOTS }];
    expect(() => cluster.run(coordinator().move(wrong))).toThrow(
      expect.objectContaining({ code: 'PLAN_OUTDATED', openSlots: SlotSet.EMPTY }),
    );
  });
});

describe('errors that pass', () => {
  const ERRORS = [new ReplyError('CLUSTERDOWN The cluster is down'), new NoReply('timed out')];

  it.each(ERRORS)('a command is refused once, at each step: %o', (error) => {
    const commands = clusterWithKeys();
    commands.run(coordinator().move(MOVE));
    for (let n = 0; n < commands.log.length; n++) {
      const cluster = clusterWithKeys();
      cluster.before = () => (cluster.log.length === n + 1 ? error : undefined);
      // The first command shows that the address is right, so its error is reported at once.
      if (n === 0) expect(() => cluster.run(coordinator().move(MOVE))).toThrow(MigrationError);
      else cluster.run(coordinator().move(MOVE), () => expectAllKeys(cluster, `command ${n}`));
      if (n > 0) expectMoved(cluster, `command ${n}: ${commands.log[n]}`);
    }
  });

  it('a reply is lost, at each step', () => {
    for (const n of REQUESTS) {
      const cluster = clusterWithKeys();
      let requests = 0;
      cluster.after = () => (requests === n ? new NoReply('connection reset') : undefined);
      cluster.run(coordinator().move(MOVE), (count) => {
        requests = count;
        expectAllKeys(cluster, `request ${n}`);
      });
      expectMoved(cluster, `request ${n}`);
    }
  });

  it('is reported after a while, with what to do', () => {
    const cluster = clusterWithKeys();
    const problems = new Set<string | null>();
    cluster.before = (line) =>
      line.startsWith('MIGRATE') ? new ReplyError('IOERR error or timeout') : undefined;
    const one = coordinator({ patienceMs: 3000, onProgress: (p) => problems.add(p.problem) });
    expect(() => cluster.run(one.move(MOVE))).toThrow(
      "127.0.0.1:1 refuses MIGRATE with 'IOERR error or timeout': check that the source can connect",
    );
    expect(cluster.nowMs).toBeGreaterThanOrEqual(3000);
    expect([...problems][0]).toContain('IOERR');
    // No key has moved, so the source has kept all slots.
    expect(cluster.openSlots).toBe('');
    expect(cluster.node('a').keys.size).toBe(KEYS.length);
  });
});

describe('a failover', () => {
  it('of the source, at each step', () => {
    for (const n of REQUESTS) {
      const cluster = clusterWithKeys();
      cluster.run(coordinator().move(MOVE), (count) => {
        if (count === n) cluster.failOver('a', 'replica');
      });
      expectMoved(cluster, `request ${n}`);
    }
  });

  it('of the target, at each step', () => {
    for (const n of REQUESTS) {
      const cluster = clusterWithKeys();
      cluster.node('replica').primary = 'b';
      cluster.run(coordinator().move(MOVE), (count) => {
        if (count === n) cluster.failOver('b', 'replica');
      });
      cluster.gossip();
      expectAllKeys(cluster, `request ${n}`);
      expect(cluster.openSlots).toBe('');
      expect(cluster.node('replica').keys.size).toBe(KEYS.length);
    }
  });
});

describe('stopping', () => {
  it('a killed migration is finished by the next one, at each step', () => {
    for (const n of REQUESTS) {
      const cluster = clusterWithKeys();
      const task = coordinator().move(MOVE);
      let step = task.next();
      for (let i = 0; i < n && !step.done; i++) step = task.next(cluster.answer(step.value));
      expectAllKeys(cluster, `killed after request ${n}`);
      cluster.run(coordinator().move(MOVE), () => expectAllKeys(cluster, `request ${n}`));
      expectMoved(cluster, `request ${n}`);
    }
  });

  it('another plan first closes what a killed one has left open', () => {
    for (const n of REQUESTS) {
      const cluster = clusterWithKeys();
      const task = coordinator().move(MOVE);
      let step = task.next();
      for (let i = 0; i < n && !step.done; i++) step = task.next(cluster.answer(step.value));
      // The new plan is made from what the nodes say now.
      const slots = SlotSet.from([...SLOTS].filter((slot) => !cluster.node('b').has(slot)));
      const plan = [{ from: 'a', to: 'rest', slots }];
      cluster.run(coordinator().move(plan), () => expectAllKeys(cluster, `request ${n}`));
      expect(cluster.openSlots).toBe('');
      expect(cluster.node('a').keys.size, `after request ${n}`).toBe(0);
      expectAllKeys(cluster, `after request ${n}`);
    }
  });

  it('cancel leaves no slot open, at each step', () => {
    for (const n of REQUESTS) {
      const cluster = clusterWithKeys();
      const one = coordinator();
      const { outcome, progress } = cluster.run(one.move(MOVE), (count) => {
        if (count === n) one.cancel();
        expectAllKeys(cluster, `request ${n}`);
      });
      expect(cluster.openSlots, `request ${n}`).toBe('');
      const moved = [...SLOTS].filter((slot) => cluster.node('b').has(slot)).length;
      expect(progress.slotsDone, `request ${n}`).toBe(moved);
      expect(outcome).toBe(moved === SLOTS.count ? 'done' : 'cancelled');
      expectAllKeys(cluster, `after request ${n}`);
    }
  });

  it('cancel gives slots back of which no key has moved', () => {
    const cluster = clusterWithKeys();
    const one = coordinator();
    const { progress } = cluster.run(one.move(MOVE), () => {
      if (cluster.log.at(-1)?.includes('MIGRATING')) one.cancel();
    });
    expect(progress).toMatchObject({ slotsDone: 0, slotsLeft: 5, keysDone: 0 });
    expect(cluster.node('a').keys.size).toBe(KEYS.length);
  });

  it('the time limit does the same', () => {
    const cluster = clusterWithKeys();
    const { outcome } = cluster.run(coordinator({ timeLimitMs: 8 }).move(MOVE));
    expect(outcome).toBe('timeLimit');
    expect(cluster.openSlots).toBe('');
    expectAllKeys(cluster, 'afterwards');
  });
});
