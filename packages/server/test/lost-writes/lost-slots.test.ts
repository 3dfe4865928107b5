import { keySlot } from '@slotmesh/crc16-slots';
import { RdbReader } from '@slotmesh/rdb';
import { encodeCommand, latin1 } from '@slotmesh/resp';
import { describe, expect, test } from 'vitest';
import { ALWAYS, DurableCluster, P, R1 } from '../support/durable-cluster.ts';

const SLOT = keySlot('b');
const RIVAL = 1;

/** The first shard has `b` and `f`, in two slots. */
class Shards extends DurableCluster {
  constructor(isOn = false, directives: Record<string, string> = ALWAYS) {
    super({ replicas: 1, isOn, directives: { ...directives, 'enable-debug-command': 'yes' } });
    for (const key of 'bf') expect(this.ask(P, `SET ${key} 1`)).toBe('OK');
    this.advance(100);
  }

  /** The keys in the files of all nodes, each after its node. */
  get saved(): string[] {
    return this.nodes.flatMap(({ disk }, node) =>
      [...disk.files]
        .filter(([path]) => /\.(set-aside|lost)-/.test(path))
        .map(([, file]) => `${node}: ${keysIn(file)}`),
    );
  }

  holds(node: number): boolean {
    return this.nodes[node].server.keyspace.databases[0].countInSlot(SLOT) > 0;
  }

  takeByForce(): void {
    this.ask(RIVAL, `CLUSTER SETSLOT ${SLOT} NODE ${this.idOf(RIVAL)}`);
    this.ask(RIVAL, 'CLUSTER BUMPEPOCH');
    this.until(() => String(this.ask(P, 'GET b')).includes('MOVED'));
  }

  migrate(first: number, last: number, from = P, to = RIVAL): void {
    const order = `CLUSTER MIGRATESLOTS SLOTSRANGE ${first} ${last} NODE ${this.idOf(to)}`;
    expect(this.ask(from, order)).toBe('OK');
  }
}

function keysIn(file: Uint8Array): string[] {
  const reader = new RdbReader();
  reader.push(file);
  const keys: string[] = [];
  for (let event = reader.next(); event !== null; event = reader.next()) {
    if (event.kind === 'entry') keys.push(latin1(event.keyBytes, event.keyStart, event.keyEnd));
  }
  return keys.sort();
}

describe('a slot that is taken by force', () => {
  test('is saved by its primary, without other slots', () => {
    const shards = new Shards();
    shards.takeByForce();
    shards.until(() => !shards.holds(P) && !shards.holds(R1));
    expect(shards.saved).toEqual(['0: b']);
  });

  test.each(['repair', 'restart'])('stays hidden on a full disk, until a %s', (end) => {
    const shards = new Shards();
    const { disk } = shards.nodes[P];
    const full = { code: 'ENOSPC', step: 'write' };
    disk.intercept = ({ path }, proceed) => proceed(path.includes('set-aside') ? full : undefined);
    shards.takeByForce();
    shards.advance(1000);
    expect([shards.holds(P), shards.ask(P, 'KEYS *'), shards.saved]).toEqual([true, ['f'], []]);
    disk.intercept = null;
    if (end === 'restart') {
      shards.kill(P);
      shards.start(P);
    }
    shards.until(() => shards.saved.length > 0 && !shards.holds(P));
    expect(shards.saved).toEqual(['0: b']);
  });

  test('is still saved if its primary migrates all other slots before the disk is repaired', () => {
    const shards = new Shards();
    const { disk } = shards.nodes[P];
    const full = { code: 'ENOSPC', step: 'write' };
    disk.intercept = ({ path }, proceed) => proceed(path.includes('set-aside') ? full : undefined);
    shards.takeByForce();
    const rest = `SLOTSRANGE 0 ${SLOT - 1} ${SLOT + 1} 5460`;
    expect(shards.ask(P, `CLUSTER MIGRATESLOTS ${rest} NODE ${shards.idOf(RIVAL)}`)).toBe('OK');
    shards.until(() => String(shards.ask(P, 'ROLE')).startsWith('slave'));
    shards.advance(1000);
    expect(shards.holds(P)).toBe(true);
    disk.intercept = null;
    shards.until(() => !shards.holds(P));
    const files = [...disk.files].filter(([path]) => path.includes('.lost-'));
    expect(files.map(([, file]) => latin1(file))).toEqual([
      expect.stringContaining(latin1(encodeCommand(['SET', 'b', '1']))),
    ]);
  });

  test('is deleted by a node that keeps no files', () => {
    const shards = new Shards(false, {});
    shards.takeByForce();
    expect([shards.holds(P), shards.saved]).toEqual([false, []]);
  });
});

test.each([
  ['its owner', P, []],
  ['another node', RIVAL, ['0: b']],
])('the keys stay after DELSLOTS, when %s adds the slot', (_, owner, saved) => {
  const shards = new Shards();
  for (const node of [P, RIVAL]) shards.ask(node, `CLUSTER DELSLOTS ${SLOT}`);
  expect(shards.ask(owner, `CLUSTER ADDSLOTS ${SLOT}`)).toBe('OK');
  shards.ask(owner, 'CLUSTER BUMPEPOCH');
  shards.advance(2000);
  expect([shards.holds(P), shards.saved]).toEqual([true, saved]);
});

test('the keys of a released slot are saved when a full disk is repaired, and stay visible', () => {
  const shards = new Shards();
  const { disk } = shards.nodes[P];
  const full = { code: 'ENOSPC', step: 'write' };
  disk.intercept = ({ path }, proceed) => proceed(path.includes('set-aside') ? full : undefined);
  shards.ask(P, `CLUSTER DELSLOTS ${SLOT}`);
  shards.takeByForce();
  shards.advance(1000);
  expect([shards.ask(P, 'KEYS b'), shards.saved]).toEqual([['b'], []]);
  disk.intercept = null;
  shards.advance(12_000);
  expect([shards.ask(P, 'KEYS b'), shards.saved]).toEqual([['b'], ['0: b']]);
});

describe.each([false, true])('with durable writes %s, no file is left by', (isOn) => {
  test.each([
    ['one slot', SLOT, SLOT],
    ['all slots', 0, 5460],
  ])('a migration of %s', (_, first, last) => {
    const shards = new Shards(isOn);
    shards.migrate(first, last);
    shards.until(() => shards.ask(RIVAL, 'GET b') === '1');
    shards.advance(8000);
    expect(shards.saved).toEqual([]);
  });

  test('a migration whose target fails over', () => {
    const shards = new Shards(isOn);
    expect(shards.ask(P, 'DEBUG SLOTMIGRATION PREVENT-PAUSE 1')).toBe('OK');
    shards.migrate(SLOT, SLOT);
    shards.until(() => shards.holds(RIVAL + 3));
    shards.kill(RIVAL);
    shards.until(() => !shards.holds(RIVAL + 3));
    expect(shards.saved).toEqual([]);
  });
});

test.each(['RESET', 'REPLICATE NO ONE'])('CLUSTER %s saves the copy of a replica', (order) => {
  const shards = new Shards();
  // The replica cannot know that its primary is gone.
  shards.isolate(P);
  shards.kill(P);
  expect(shards.ask(R1, `CLUSTER ${order}`)).toBe('OK');
  shards.advance(100);
  expect([shards.holds(R1), shards.saved]).toEqual([false, ['3: b,f']]);
});

test.each([
  ['its history', P, 0, []],
  ['its history, long before', P, 3000, ['3: b,f']],
  ['another history', RIVAL, 0, ['3: b,f']],
])('CLUSTER RESET after the release of %s', (_, writer, waitMs, saved) => {
  const shards = new Shards();
  shards.ask(R1, `LOSTWRITES RELEASE ${shards.nodes[writer].server.replication.historyId}`);
  shards.advance(waitMs);
  expect(shards.ask(R1, 'CLUSTER RESET')).toBe('OK');
  shards.advance(100);
  expect(shards.saved).toEqual(saved);
});

test('a shutdown waits for the file of a reset', () => {
  const shards = new Shards();
  shards.nodes[R1].disk.intercept = ({ path }, proceed) =>
    path.includes('set-aside') ? void shards.time.after(500, () => proceed()) : proceed();
  shards.send(R1, 'CLUSTER RESET', 'SHUTDOWN');
  shards.until(() => !shards.nodes[R1].isRunning);
  expect(shards.saved).toEqual(['3: b,f']);
});

test('a reset counts the copy that it cannot save', () => {
  const shards = new Shards();
  shards.nodes[R1].disk.intercept = ({ path, step }, proceed) =>
    proceed(path.includes('set-aside') ? { code: 'ENOSPC', step } : undefined);
  shards.ask(R1, 'CLUSTER RESET');
  shards.advance(100);
  expect(shards.ask(R1, 'INFO slotmesh')).toContain('lost_writes_unsaved:1');
});

test.each(['nothing', 'a restart', 'a failover'])(
  'keys that an abandoned move has left on the target are saved before an atomic import, after %s',
  (event) => {
    const shards = new Shards();
    shards.ask(RIVAL, `CLUSTER SETSLOT ${SLOT} IMPORTING ${shards.idOf(P)}`);
    const replies = shards.send(RIVAL, 'ASKING', 'SET {b}left 1', `CLUSTER SETSLOT ${SLOT} STABLE`);
    shards.until(() => replies.length === 3 && shards.holds(RIVAL + 3));
    const target = event === 'a failover' ? RIVAL + 3 : RIVAL;
    if (event === 'a failover') shards.ask(target, 'CLUSTER FAILOVER');
    if (event === 'a restart') {
      shards.kill(RIVAL);
      shards.start(RIVAL);
    }
    shards.advance(3000);
    expect(shards.holds(target)).toBe(event === 'nothing');
    shards.migrate(SLOT, SLOT, P, target);
    shards.until(() => shards.ask(target, 'GET b') === '1');
    expect(shards.saved).toEqual([`${target}: {b}left`]);
  },
);

test.each([false, true])(
  'a slot that has left and returned does not count as handed over, durable %s',
  (isOn) => {
    const shards = new Shards(isOn);
    for (const [from, to] of [
      [P, RIVAL],
      [RIVAL, P],
    ]) {
      shards.migrate(SLOT, SLOT, from, to);
      shards.until(() => shards.ask(to, 'GET b') === '1');
      shards.advance(1000);
    }
    expect(shards.nodes.map(({ server }) => server.exports.handedOver.count)).toEqual([
      0, 0, 0, 0, 0, 0,
    ]);
  },
);

test('a forced failover saves, and does not serve, what was migrating to the former shard', () => {
  const shards = new Shards();
  const moved = RIVAL + 3;
  expect(shards.ask(P, 'DEBUG SLOTMIGRATION PREVENT-PAUSE 1')).toBe('OK');
  shards.migrate(SLOT, SLOT);
  shards.until(() => shards.holds(moved));
  const source = shards.idOf(P);
  shards.kill(P, R1);
  expect(shards.ask(moved, `CLUSTER REPLICATE ${source}`)).toBe('OK');
  expect(shards.ask(moved, 'CLUSTER FAILOVER TAKEOVER')).toBe('OK');
  shards.advance(1000);
  expect([shards.ask(moved, 'GET b'), shards.ask(moved, 'SET b 2')]).toEqual([null, 'OK']);
  shards.advance(1000);
  expect(shards.ask(moved, 'KEYS *')).toEqual(['b']);
  expect(shards.saved).toEqual([`${moved}: b`]);
});

test('a primary saves its keys if it loses its slots and its record before it has led', () => {
  const shards = new Shards(true, { ...ALWAYS, 'cluster-allow-replica-migration': 'no' });
  shards.kill(P);
  shards.successorOf(P);
  shards.migrate(0, 5460, R1);
  shards.until(() => shards.status(R1).mode === 'off');
  shards.kill(R1);
  shards.start(P);
  shards.advance(5000);
  expect(shards.ask(P, 'ROLE')).toContain('master');
  expect([shards.holds(P), shards.saved]).toEqual([false, ['0: b,f']]);
});

test('a durable leader ends an inherited migration of which it owns the first slots', () => {
  const shards = new Shards(true);
  const begin = `CLUSTER SYNCSLOTS ESTABLISH SOURCE s NAME n SLOTSRANGE ${SLOT} 6000`;
  shards.nodes[P].server.replication.machine.append(0, encodeCommand(begin.split(' ')));
  expect(shards.ask(P, 'SET b 2')).toBe('OK');
  expect(shards.ask(R1, 'KEYS *')).toEqual(['f']);
  shards.kill(P);
  shards.successorOf(P);
  expect(shards.ask(R1, 'KEYS b')).toEqual(['b']);
});
