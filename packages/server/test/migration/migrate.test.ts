// MIGRATE and CLUSTER SETSLOT among three servers in memory.

import { keySlot } from '@slotmesh/crc16-slots';
import { type MemoryClient, MemoryCluster } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { plain } from '../support/moving.ts';

/** Keys of one slot, which node 0 serves. */
const [KEY, OTHER, THIRD] = ['{b}1', '{b}2', '{b}3'];
const SLOT = keySlot(new TextEncoder().encode(KEY));
const [SOURCE, TARGET] = [0, 1];

class Moving {
  readonly cluster: MemoryCluster;

  constructor(replicas = 0) {
    this.cluster = new MemoryCluster({ replicas });
  }

  /** With the slot open at both sides, and three keys in it. */
  static opened(replicas = 0): Moving {
    const moving = new Moving(replicas);
    for (const key of [KEY, OTHER, THIRD]) moving.call(SOURCE, 'SET', key, `value of ${key}`);
    moving.open();
    return moving;
  }

  open(): void {
    expect(this.setSlot(TARGET, 'IMPORTING', SOURCE)).toBe('OK');
    expect(this.setSlot(SOURCE, 'MIGRATING', TARGET)).toBe('OK');
  }

  call(node: number, ...args: string[]): unknown {
    return plain(this.cluster.call(node, ...args));
  }

  id(node: number): string {
    return String(this.call(node, 'CLUSTER', 'MYID'));
  }

  setSlot(at: number, state: string, node: number): unknown {
    return this.call(at, 'CLUSTER', 'SETSLOT', `${SLOT}`, state, this.id(node));
  }

  addressOf(node: number): string {
    return `${this.cluster.nodes[node].address}:6379`;
  }

  migration(...keys: string[]): string[] {
    const { address } = this.cluster.nodes[TARGET];
    return ['MIGRATE', address, '6379', '', '0', '500', 'KEYS', ...keys];
  }

  /** Sends a command on a connection of its own; the reply appears in the list. */
  send(node: number, ...args: string[]): { client: MemoryClient; replies: unknown[] } {
    const client = this.cluster.connect(node);
    const replies: unknown[] = [];
    client.send(args, (reply) => replies.push(plain(reply)));
    return { client, replies };
  }

  /** What a client that follows redirections finds: the value, or null. */
  find(key: string): unknown {
    const here = this.call(SOURCE, 'GET', key);
    if (typeof here !== 'string' || !here.startsWith('-')) return here;
    const asking = this.cluster.connect(TARGET);
    const replies: unknown[] = [];
    if (here.startsWith('-ASK')) asking.send(['ASKING'], () => undefined);
    asking.send(['GET', key], (reply) => replies.push(plain(reply)));
    this.cluster.advance(0);
    return replies[0];
  }
}

describe('a slot moves by hand', () => {
  it('with its keys, which clients find all the time', () => {
    const moving = Moving.opened();
    expect(moving.call(SOURCE, ...moving.migration(KEY))).toBe('OK');
    expect(moving.call(SOURCE, 'GET', KEY)).toBe(`-ASK ${SLOT} ${moving.addressOf(TARGET)}`);
    expect(moving.call(TARGET, 'GET', KEY)).toBe(`-MOVED ${SLOT} ${moving.addressOf(SOURCE)}`);
    expect(moving.call(SOURCE, 'GET', OTHER)).toBe(`value of ${OTHER}`);
    expect(moving.call(SOURCE, 'MGET', KEY, OTHER)).toMatch(/^-TRYAGAIN/);
    for (const key of [KEY, OTHER]) expect(moving.find(key)).toBe(`value of ${key}`);

    expect(moving.setSlot(SOURCE, 'NODE', TARGET)).toMatch(/^-ERR Can't assign hashslot/);
    expect(moving.call(SOURCE, ...moving.migration(KEY, OTHER, THIRD))).toBe('OK');
    expect(moving.call(SOURCE, ...moving.migration(KEY, OTHER, THIRD))).toBe('NOKEY');
    for (const node of [TARGET, SOURCE]) expect(moving.setSlot(node, 'NODE', TARGET)).toBe('OK');
    moving.cluster.agree();
    expect(moving.call(TARGET, 'MGET', KEY, OTHER)).toEqual([
      `value of ${KEY}`,
      `value of ${OTHER}`,
    ]);
    expect(moving.call(2, 'GET', KEY)).toBe(`-MOVED ${SLOT} ${moving.addressOf(TARGET)}`);
    expect(moving.call(TARGET, 'CLUSTER', 'NODES')).not.toMatch(/->-|-<-/);
  });

  it('and keys keep the moment in which they expire', () => {
    const moving = Moving.opened();
    moving.call(SOURCE, 'PEXPIREAT', KEY, '4102444800123');
    moving.call(SOURCE, ...moving.migration(KEY));
    for (const node of [TARGET, SOURCE]) moving.setSlot(node, 'NODE', TARGET);
    expect(moving.call(TARGET, 'PEXPIRETIME', KEY)).toBe(4102444800123);
  });

  it('a replica that replaces the source knows that the slot moves', () => {
    const moving = Moving.opened(1);
    const { cluster } = moving;
    const replica = 3;
    moving.call(SOURCE, ...moving.migration(KEY));
    cluster.advance(100);
    cluster.nodes[SOURCE].kill();
    cluster.agree();
    expect(moving.call(replica, 'GET', KEY)).toBe(`-ASK ${SLOT} ${moving.addressOf(TARGET)}`);
    expect(moving.call(replica, 'GET', OTHER)).toBe(`value of ${OTHER}`);
    expect(moving.call(replica, ...moving.migration(OTHER, THIRD))).toBe('OK');
    expect(moving.setSlot(TARGET, 'NODE', TARGET)).toBe('OK');
    cluster.agree();
    expect(moving.call(TARGET, 'DBSIZE')).toBe(3);
  });

  it('a replica that replaces the target goes on importing', () => {
    const moving = Moving.opened(1);
    const { cluster } = moving;
    const replica = 4;
    moving.call(SOURCE, ...moving.migration(KEY));
    cluster.advance(100);
    cluster.nodes[TARGET].kill();
    cluster.agree();
    expect(moving.call(SOURCE, 'GET', KEY)).toBe(`-ASK ${SLOT} ${moving.addressOf(replica)}`);
    const asking = cluster.connect(replica);
    const replies: unknown[] = [];
    for (const command of [['ASKING'], ['GET', KEY]]) {
      asking.send(command, (reply) => replies.push(plain(reply)));
    }
    cluster.advance(0);
    expect(replies).toEqual(['OK', `value of ${KEY}`]);
  });

  it('SETSLOT has no effect if a replica does not hear of it', () => {
    const moving = new Moving(1);
    const { cluster } = moving;
    cluster.setCut(SOURCE, 3, true);
    expect(moving.setSlot(SOURCE, 'MIGRATING', TARGET)).toMatch(/^-NOREPLICAS/);
    expect(moving.call(SOURCE, 'CLUSTER', 'NODES')).not.toContain('->-');
    cluster.setCut(SOURCE, 3, false);
    expect(moving.setSlot(SOURCE, 'MIGRATING', TARGET)).toBe('OK');
  });
});

describe('while MIGRATE waits for the target', () => {
  function waiting(): Moving {
    const moving = Moving.opened();
    moving.cluster.setCut(SOURCE, TARGET, true);
    return moving;
  }

  it('commands on its keys wait, and others run', () => {
    const moving = waiting();
    const { cluster } = moving;
    const migration = moving.send(SOURCE, ...moving.migration(KEY, OTHER));
    const waits = [
      moving.send(SOURCE, 'SET', KEY, 'new'),
      moving.send(SOURCE, 'GET', OTHER),
      moving.send(SOURCE, 'FLUSHALL'),
    ];
    const runs = [moving.send(SOURCE, 'GET', THIRD), moving.send(SOURCE, 'PING')];
    cluster.advance(100);
    expect(runs.map(({ replies }) => replies)).toEqual([[`value of ${THIRD}`], ['PONG']]);
    expect([migration, ...waits].flatMap(({ replies }) => replies)).toEqual([]);
    cluster.setCut(SOURCE, TARGET, false);
    cluster.advance(100);
    const ask = `-ASK ${SLOT} ${moving.addressOf(TARGET)}`;
    expect([migration, ...waits].map(({ replies }) => replies)).toEqual([
      ['OK'],
      [ask],
      [ask],
      ['OK'],
    ]);
    expect(moving.find(KEY)).toBe(`value of ${KEY}`);
  });

  it('a client that leaves changes nothing: the keys arrive', () => {
    const moving = waiting();
    const { client } = moving.send(SOURCE, ...moving.migration(KEY));
    moving.cluster.advance(100);
    client.close();
    moving.cluster.setCut(SOURCE, TARGET, false);
    moving.cluster.advance(100);
    expect(moving.call(SOURCE, 'EXISTS', KEY)).toMatch(/^-ASK/);
    expect(moving.find(KEY)).toBe(`value of ${KEY}`);
  });

  it('its time may be over: the keys stay', () => {
    const moving = waiting();
    const { replies } = moving.send(SOURCE, ...moving.migration(KEY));
    moving.cluster.advance(1000);
    expect(replies).toEqual([expect.stringMatching(/^-IOERR error or timeout/)]);
    expect(moving.call(SOURCE, 'GET', KEY)).toBe(`value of ${KEY}`);
  });
});

it('a connection that breaks at any moment leaves each key here, there, or on both', () => {
  const outcomes = new Set<unknown>();
  for (let step = 0; ; step++) {
    const moving = Moving.opened();
    const { cluster } = moving;
    const { time, network } = cluster;
    const { replies } = moving.send(SOURCE, ...moving.migration(KEY, OTHER));
    for (let i = 0; i < step; i++) time.step();
    const isOver = replies.length > 0;
    const { address } = cluster.nodes[TARGET];
    for (const socket of [...network.sockets]) {
      if (socket.kind !== 'clients' || socket.remoteAddress !== address) continue;
      network.break(socket, [socket, socket.peer]);
    }
    cluster.advance(2000);
    expect(replies).toHaveLength(1);
    outcomes.add(String(replies[0]).split(' ')[0]);
    for (const key of [KEY, OTHER]) expect(moving.find(key)).toBe(`value of ${key}`);
    if (isOver) break;
  }
  expect(outcomes).toContain('OK');
  expect(outcomes).toContain('-IOERR');
});
