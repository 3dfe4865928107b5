// Clients that track, watch, wait or subscribe, when their slot or its keys leave a node or its replica.

import { describe, expect, it } from 'vitest';
import { keyOf, Moving, OTHER, SOURCE, TARGET } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const [KEY, MISSING] = [keyOf(0, 0), keyOf(0, 1)];
const ELSEWHERE = keyOf(1, 0);

/** One client of each kind that depends on slot 0 at a node. Returns what they have noticed since. */
function dependOn({ cluster }: Moving, node: number): () => Record<string, unknown> {
  const talk = (...commands: string[]): Talk => {
    const client = new Talk(cluster, node);
    client.say('READONLY', ...commands);
    return client;
  };
  const readers = [KEY, MISSING].map((key) => talk('HELLO 3', 'CLIENT TRACKING ON', `GET ${key}`));
  const broadcast = talk('HELLO 3', 'CLIENT TRACKING ON BCAST');
  const receiver = talk();
  const [id] = receiver.say('CLIENT ID', 'SUBSCRIBE __redis__:invalidate');
  talk(`CLIENT TRACKING ON REDIRECT ${id}`, `GET ${KEY}`);
  const watchers = [KEY, MISSING].map((key) => talk(`WATCH ${key}`));
  const subscriber = talk(`SSUBSCRIBE ${KEY}`);
  const blocked = talk(`XREAD BLOCK 0 STREAMS ${MISSING} $`);
  return () => {
    cluster.advance(1000);
    const heard = (client: Talk): boolean => client.hear(0).length > 0;
    return {
      readers: readers.map(heard),
      broadcast: heard(broadcast),
      redirected: heard(receiver),
      watchers: watchers.map((client) => client.say('MULTI', 'EXEC')[1] === null),
      subscriber: heard(subscriber),
      blocked: heard(blocked),
    };
  };
}

const ALL = {
  readers: [true, true],
  broadcast: true,
  redirected: true,
  watchers: [true, true],
  subscriber: true,
  blocked: true,
};

function setSlot(moving: Moving, at: number, state: string, node: number): void {
  expect(moving.call(at, 'CLUSTER', 'SETSLOT', '0', state, moving.id(node))).toBe('OK');
}

function open(moving: Moving): void {
  setSlot(moving, TARGET, 'IMPORTING', SOURCE);
  setSlot(moving, SOURCE, 'MIGRATING', TARGET);
}

function start(): Moving {
  const moving = new Moving(1);
  new Talk(moving.cluster, SOURCE).say(`SET ${KEY} 1`, 'WAIT 1 0');
  return moving;
}

const LEAVING: Readonly<Record<string, (moving: Moving) => void>> = {
  MIGRATESLOTS: (moving) => {
    moving.migrate(0);
    moving.until('success');
  },
  'SETSLOT and MIGRATE': (moving) => {
    open(moving);
    moving.call(SOURCE, 'MIGRATE', moving.cluster.nodes[TARGET].address, '6379', KEY, '0', '500');
    for (const node of [TARGET, SOURCE]) setSlot(moving, node, 'NODE', TARGET);
  },
  'a claim with a higher epoch': (moving) => {
    setSlot(moving, TARGET, 'IMPORTING', SOURCE);
    setSlot(moving, TARGET, 'NODE', TARGET);
  },
};

describe('all clients of a slot are notified', () => {
  it.each(Object.entries(LEAVING))('at a primary and its replica after %s', (_name, leave) => {
    const moving = start();
    const noticed = [SOURCE, moving.replicaOf(SOURCE)].map((node) => dependOn(moving, node));
    const bystander = new Talk(moving.cluster, SOURCE);
    bystander.say('HELLO 3', 'CLIENT TRACKING ON', `GET ${ELSEWHERE}`, `WATCH ${ELSEWHERE}`);
    leave(moving);
    expect(noticed.map((look) => look())).toEqual([ALL, ALL]);
    expect(bystander.say('MULTI', 'EXEC')).toEqual(['OK', []]);
  });

  it('after DELSLOTS', () => {
    const moving = start();
    const noticed = dependOn(moving, SOURCE);
    expect(moving.call(SOURCE, 'CLUSTER', 'DELSLOTS', '0')).toBe('OK');
    expect(noticed()).toEqual(ALL);
  });

  it.each(['REPLICATE', 'RESET'])('at a replica after CLUSTER %s', (word) => {
    const moving = start();
    const replica = moving.replicaOf(SOURCE);
    const noticed = dependOn(moving, replica);
    const args = word === 'RESET' ? [] : [moving.id(OTHER)];
    expect(moving.call(replica, 'CLUSTER', word, ...args)).toBe('OK');
    expect(noticed()).toEqual(ALL);
  });
});

it('a slot that opens concerns the keys that may be created at the target', () => {
  const moving = start();
  const noticed = dependOn(moving, SOURCE);
  open(moving);
  expect(noticed()).toMatchObject({
    readers: [false, true],
    watchers: [false, true],
    subscriber: false,
  });
});

it('FLUSHSLOT concerns the keys that existed', () => {
  const moving = start();
  const noticed = dependOn(moving, SOURCE);
  expect(moving.call(SOURCE, 'CLUSTER', 'FLUSHSLOT', '0')).toBe('OK');
  expect(noticed()).toMatchObject({
    readers: [true, true],
    broadcast: true,
    watchers: [true, false],
  });
});

it('a former primary goes on invalidating from the stream of its successor', () => {
  const moving = start();
  const replica = moving.replicaOf(SOURCE);
  const reader = new Talk(moving.cluster, SOURCE);
  reader.say('HELLO 3', 'CLIENT TRACKING ON', `GET ${KEY}`);
  expect(moving.call(replica, 'CLUSTER', 'FAILOVER')).toBe('OK');
  moving.cluster.advance(3000);
  expect(moving.call(replica, 'SET', KEY, '2')).toBe('OK');
  expect(reader.hear(1000)).toHaveLength(1);
});

it('a full synchronization may bring any key', () => {
  const moving = start();
  const { cluster } = moving;
  const replica = moving.replicaOf(SOURCE);
  const noticed = dependOn(moving, replica);
  new Talk(cluster, SOURCE).say(
    'MULTI',
    'CLIENT KILL TYPE replica',
    'DEBUG CHANGE-REPL-ID',
    `XADD ${MISSING} * a 1`,
    'EXEC',
  );
  cluster.advance(10_000);
  expect(moving.call(SOURCE, 'INFO', 'stats')).toContain('sync_full:1');
  expect(noticed()).toEqual({ ...ALL, subscriber: false });
});

it('BCAST reports a key that expires while no command runs', () => {
  const { cluster } = new Moving();
  const client = new Talk(cluster, SOURCE);
  client.say('HELLO 3', `SET ${KEY} 1 PX 100`, 'CLIENT TRACKING ON BCAST');
  expect(client.hear(2000)).toHaveLength(1);
});
