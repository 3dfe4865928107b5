// An atomic migration between two nodes, driven batch by batch, while a client writes between any two batches.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { ReplyDecoder } from '@slotmesh/resp';
import { SlotExport } from '@slotmesh/slot-migration';
import { describe, expect, test } from 'vitest';
import { SOURCE_ID, serving } from '../../test/support/migrating-node.ts';
import { ChangedKeys } from './changed-keys.ts';

const SLOTS = SlotSet.of(keySlot('key'));
const KB = 1024;

class Migration {
  readonly source = serving('self');
  readonly client = this.source.connect();
  readonly link = serving('source').connect();
  readonly reader = this.source.processor.readSlots(SLOTS);
  readonly rules = new SlotExport({
    ...{ name: 'a'.repeat(40), sourceId: SOURCE_ID, slots: SLOTS },
    ...{ credentials: [], takeoverMsMax: 100, source: this.reader },
    cluster: {
      owner: () => 'source',
      isOwnerFor: () => true,
      isTargetLost: () => false,
      saveState: () => 'saved',
      startHandover: () => 1,
      endHandover: () => undefined,
    },
  });
  /** The target is of a release without PART. */
  isTargetOld = false;
  longestCommand = 0;
  /** Steps in which writes waited before the last step of the migration. */
  throttledSteps = 0;

  constructor() {
    this.rules.stopsBeforeTake = true;
    this.rules.opened();
  }

  write(line: string): void {
    expect(this.client.run(...line.split(' '))).not.toMatch(/^-/);
  }

  /** Runs until the target has everything. `writer` is called before each command to the target, unless writes wait. */
  finish(writer: (step: number) => void = () => undefined): void {
    for (let step = 0; this.rules.state !== 'failover-granted'; step++) {
      if (this.rules.isOver || step === 5000) throw new Error(`no end: ${this.rules.message}`);
      if (!this.source.processor.holdsSlot(SLOTS.first)) writer(step);
      else if (this.rules.state !== 'failover-paused') this.throttledSteps++;
      this.step();
    }
  }

  step(nowMs = 1): void {
    const bytes = this.rules.next(nowMs);
    if (bytes === null) return;
    this.longestCommand = Math.max(this.longestCommand, bytes.length);
    const decoder = new ReplyDecoder();
    decoder.push(bytes);
    const words = decoder.next() as Uint8Array[];
    const isUnknown = this.isTargetOld && new TextDecoder().decode(words[2]).startsWith('PART');
    const reply = isUnknown ? '-ERR syntax error\r\n' : this.link.run(...words);
    this.rules.receive(new TextEncoder().encode(reply), nowMs);
  }

  expectSame(): void {
    const { databases } = this.source.keyspace;
    const keys = databases[0].keysInSlot(SLOTS.first, 1000, 0);
    const digests = this.client.run('DEBUG', 'DIGEST-VALUE', ...keys);
    expect(this.link.run('DEBUG', 'DIGEST-VALUE', ...keys)).toBe(digests);
    expect(this.link.run('CLUSTER', 'COUNTKEYSINSLOT', `${SLOTS.first}`)).toBe(
      `:${databases[0].countInSlot(SLOTS.first)}\r\n`,
    );
  }
}

const members = Array.from({ length: 100 }, (_, i) => `${i}`.padEnd(1000, 'x')).join(' ');
const LIST = `RPUSH key ${members}`;
const SET = `SADD key ${members}`;
const STRING = `SETRANGE key ${300 * KB} x`;

describe('a large value is sent once, and writers do not wait,', () => {
  test.each<[string, string, (i: number) => string[]]>([
    ['LMOVE', LIST, (i) => [`RPUSH {key}${i} ${i} b`, `LMOVE {key}${i} key LEFT RIGHT`]],
    ['RPOPLPUSH', LIST, (i) => [`RPOPLPUSH key {key}${i % 3}`, 'RPOPLPUSH key key']],
    ['BLMOVE', LIST, (i) => [`RPUSH {key}${i} ${i}`, `BLMOVE {key}${i} key RIGHT LEFT 0`]],
    [
      'LMOVEM',
      LIST,
      (i) => [
        `RPUSH {key}${i} ${i} b c`,
        `LMOVEM {key}${i} key LEFT LEFT COUNT 2 BULK`,
        'LMOVEM key key LEFT LEFT COUNT 2 OBO',
      ],
    ],
    ['SMOVE', SET, (i) => [`SADD {key}${i} ${i} b`, `SMOVE {key}${i} key ${i}`]],
    ['APPEND', STRING, (i) => [`APPEND key ${i}`, `SETRANGE key ${i * 30_000} ${i}`]],
    ['SETBIT', STRING, (i) => [`SETBIT key ${(i % 4) * 700_000} ${i % 3 && 1}`, 'EXPIRE key 99']],
    ['BITFIELD', STRING, () => ['BITFIELD key INCRBY u8 0 1', 'BITFIELD key INCRBY u8 2400000 1']],
  ])('under %s', (_, creation, writes) => {
    const migration = new Migration();
    migration.write(creation);
    migration.finish((step) => {
      for (const line of writes(step)) migration.write(line);
    });
    migration.expectSame();
    expect(migration.rules.bytesSent).toBeLessThan(creation === STRING ? 320 * KB : 130 * KB);
    expect(migration.throttledSteps).toBe(0);
  });
});

describe('a migration ends although the large value has to be sent again and again', () => {
  const script =
    "redis.call('SADD',KEYS[2],ARGV[1]);redis.call('SUNIONSTORE',KEYS[1],unpack(KEYS))";
  test.each<[string, string, (i: number) => string[]]>([
    ['RENAME', STRING, (i) => [`SETRANGE {key}${i} ${300 * KB} x`, `RENAME {key}${i} key`]],
    ['COPY', STRING, (i) => [`COPY key {key}${i}`]],
    ['a script with SUNIONSTORE', SET, (i) => [`EVAL ${script} 2 key {key}${i} ${i}`]],
    [
      'a transaction with DEL',
      STRING,
      (i) => ['MULTI', 'DEL key', `SETRANGE key ${300 * KB} ${i}`, 'EXEC'],
    ],
  ])('under %s', (_, creation, writes) => {
    const migration = new Migration();
    migration.write(creation);
    migration.finish((step) => {
      if (step % 4 === 0) for (const line of writes(step)) migration.write(line);
    });
    migration.expectSame();
    expect(migration.throttledSteps).toBeGreaterThan(0);
    expect(migration.rules.bytesSent).toBeLessThan(4000 * KB);
  });
});

describe('a writer that is faster than the link', () => {
  const value = 'x'.repeat(30 * KB);

  test('waits when the changes of a large value pile up', () => {
    const migration = new Migration();
    migration.write(LIST);
    let backlogBytes = 0;
    migration.finish(() => {
      for (let i = 0; i < 3; i++) migration.write(`LSET key 0 ${value}`);
      backlogBytes = Math.max(backlogBytes, migration.reader.changesBytes);
    });
    migration.expectSame();
    expect(migration.throttledSteps).toBeGreaterThan(0);
    expect(backlogBytes).toBeLessThan(8000 * KB);
  });

  test('waits when it adds keys ahead of the copy, but not for a target that is silent', () => {
    const migration = new Migration();
    const { rules, source } = migration;
    let count = 0;
    const add = (): void => {
      for (let i = 0; i < 8; i++) migration.write(`SET {key}${count++} ${value}`);
    };
    while (count < 100) add();
    while (!source.processor.holdsSlot(SLOTS.first)) {
      add();
      migration.step();
    }
    expect(rules.state).toBe('snapshotting');
    rules.watch(5000);
    expect(source.processor.holdsSlot(SLOTS.first)).toBe(false);
    migration.finish(add);
    migration.expectSame();
  });
});

test('batches are cut by the memory of their values, however well those compress', () => {
  const migration = new Migration();
  for (let i = 0; i < 64; i++) {
    migration.write(
      i % 2 ? `SETRANGE {key}${i} ${30 * KB} x` : `RPUSH {key}${i} ${'x'.repeat(30 * KB)}`,
    );
  }
  let keysMax = 0;
  for (let sent = 0; migration.reader.next(64 * KB) !== null; sent = migration.reader.keysSent) {
    keysMax = Math.max(keysMax, migration.reader.keysSent - sent);
  }
  expect(migration.reader.keysSent).toBe(64);
  expect(keysMax).toBeLessThanOrEqual(6);
});

test.each([false, true])('a large element arrives; the target is old: %s', (isTargetOld) => {
  const migration = new Migration();
  migration.isTargetOld = isTargetOld;
  migration.write(`RPUSH key a ${'abc'.repeat(500 * KB)} b`);
  migration.finish();
  migration.expectSame();
  expect(migration.longestCommand > 600 * KB).toBe(isTargetOld);
});

test('the target refuses a part that does not fit into its batch', () => {
  const migration = new Migration();
  migration.step();
  const send = (...words: string[]) => migration.link.run('CLUSTER', 'SYNCSLOTS', 'PART', ...words);
  expect(send('1', '-5', 'abc')).toMatch(/^-ERR value is not an integer/);
  expect(send('1', '5', 'abc')).toBe('+OK\r\n');
  expect(send('2', '5', 'abc')).toMatch(/^-ERR a part does not fit/);
});

describe('the names of changed keys', () => {
  const nameOf = (i: number): string => `{key}${i}`.padEnd(10 * KB, '\xff');

  test('leave the heap when there are many, and keep their order', () => {
    const changed = new ChangedKeys();
    const names = Array.from({ length: 1000 }, (_, i) => nameOf(i));
    for (const name of names) changed.add(name);
    changed.add(names[999]);
    expect([changed.size, changed.spilledBytes > 6000 * KB]).toEqual([1000, true]);
    expect(names.every((name) => changed.shift() === name)).toBe(true);
    expect([changed.shift(), changed.size, changed.spilledBytes]).toEqual([null, 0, 0]);
    changed.add('again');
    expect(changed.shift()).toBe('again');
  });

  test('are sent before the first copy is complete when there are many', () => {
    const migration = new Migration();
    const writeAll = (value: string): void => {
      for (let i = 0; i < 500; i++) migration.client.run('SET', nameOf(i), value);
    };
    writeAll('old');
    migration.write(STRING);
    for (let i = 0; i < 3; i++) migration.step();
    writeAll('new');
    expect(migration.reader.changesBytes).toBeGreaterThan(0);
    while (migration.reader.changesBytes > 0) migration.step();
    expect(migration.reader.isCopied).toBe(false);
    migration.finish();
    migration.expectSame();
  });
});
