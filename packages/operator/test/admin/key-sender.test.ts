// How keys travel in a restore: strings of one slot together, and the next batch prepared while the nodes work.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { NO_EXPIRY, type RdbValue, RdbWriter } from '@slotmesh/rdb';
import { latin1 } from '@slotmesh/resp';
import type { ClusterTask } from '@slotmesh/slot-migration';
import { describe, expect, it } from 'vitest';
import { type KeyCommandOptions, KeyCommands } from '../../src/backup/key-commands.ts';
import { ReadAhead } from '../../src/backup/read-ahead.ts';
import { Folder } from './folder.ts';
import { Site } from './site.ts';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (value: string): RdbValue => ({
  type: 'string',
  bytes: bytesOf(value),
  start: 0,
  end: value.length,
});

type Entry = readonly [key: string, value: RdbValue, expireAtMs?: number];

/** The chunk is overwritten before the commands are read, as the next read of a file does. */
function linesOf(entries: readonly Entry[], options: Partial<KeyCommandOptions> = {}): string[] {
  const writer = new RdbWriter();
  for (const [key, value, expireAtMs = NO_EXPIRY] of entries)
    writer.entry(bytesOf(key), 0, key.length, value, expireAtMs);
  writer.finish();
  const chunk = writer.take();
  const all = { slots: SlotSet.ALL, skip: 0, version: 11, joinsStrings: true, ...options };
  const batches = [...new KeyCommands(all).batches(chunk)];
  chunk.fill(0);
  return batches.flatMap(({ commands }) =>
    commands.map(({ command }) =>
      command.map((word) => (word instanceof Uint8Array ? latin1(word) : word)).join(' '),
    ),
  );
}

describe('the commands of a file', () => {
  const strings: Entry[] = [
    ['{a}1', text('x')],
    ['{b}1', text('y')],
    ['{a}2', text('z'), 5000],
    ['{a}3', text('')],
  ];

  it('join the lasting strings of a slot, unless existing keys have to stay', () => {
    expect(linesOf(strings)).toEqual(['MSET {a}1 x {a}3 ', 'SET {b}1 y', 'SET {a}2 z PXAT 5000']);
    expect(linesOf(strings, { skip: 1 })).toContain('SET {a}3 ');
    expect(
      linesOf(strings, { online: 'missing' }).filter((line) => / NX$/.test(line)),
    ).toHaveLength(4);
  });

  it('limit the size of an MSET', () => {
    const many = Array.from({ length: 300 }, (_, i): Entry => [`{a}${i}`, text('v'.repeat(1000))]);
    const lines = linesOf(many);
    expect(lines).toHaveLength(10);
    expect(lines.join(' ').match(/\{a\}\d+/g)).toEqual(many.map(([key]) => key));
  });

  it('stage only a value whose command must not run twice, unless clients work', () => {
    const elements = [bytesOf('e')];
    const entries: Entry[] = [
      ['set', { type: 'set', members: elements }],
      ['list', { type: 'list', elements }],
    ];
    const stagingKeyOf = () => bytesOf('stage');
    expect(linesOf(entries, { stagingKeyOf })).toEqual([
      ...['UNLINK set', 'SADD set e'],
      ...['UNLINK stage list', 'RPUSH stage e', 'RENAME stage list'],
    ]);
    const online = linesOf(entries, { stagingKeyOf, online: 'replace' });
    expect(online.slice(0, 3)).toEqual(['UNLINK stage', 'SADD stage e', 'RENAME stage set']);
  });
});

describe('a restore of strings that share their slots', () => {
  const keys = [0, 16_383].flatMap((slot) => [1, 2, 3].map((i) => `{${keyForSlot(slot)}}${i}`));
  const directives = { 'cluster-databases': '2' };
  const inDatabase1 = (command: string) => `redis.call('SELECT', 1) return redis.call(${command})`;

  function sites() {
    const source = Site.formed(1, 0, directives);
    for (const key of keys) {
      source.ask('SET', key, `0 ${key}`);
      source.ask('EVAL', inDatabase1("'SET', KEYS[1], '1 ' .. KEYS[1]"), '1', key);
    }
    const folder = new Folder();
    source.operate({ name: 'backup', folder });
    const target = Site.formed(2, 0, directives);
    const changes: string[] = [];
    target.onChange = (change) => changes.push(change);
    return { command: { name: 'restore', folder } as const, target, changes };
  }

  function expectAll(target: Site): void {
    for (const key of keys) {
      const other = target.ask('EVAL', inDatabase1("'GET', KEYS[1]"), '1', key);
      expect([target.ask('GET', key), other]).toEqual([`0 ${key}`, `1 ${key}`]);
    }
  }

  it('sends one MSET for each slot and database, which replaces other types and their expiry', () => {
    const { command, target, changes } = sites();
    target.ask('RPUSH', keys[1], 'former');
    target.ask('EXPIRE', keys[1], '1000');
    target.operate(command, { replaceKeys: true });
    expect(changes.filter((change) => change.includes(' MSET '))).toHaveLength(4);
    expect(target.ask('TTL', keys[1])).toBe(-1);
    expectAll(target);
  });

  it('works for a user without MSET', () => {
    const { command, target } = sites();
    for (const node of [0, 1]) target.call(node, 'ACL', 'SETUSER', 'default', '-mset');
    expect(target.ask('MSET', 'a', 'b')).toMatch(/^-NOPERM/);
    target.operate(command);
    expectAll(target);
  });

  it('finds the one key of a slot that a client has deleted', () => {
    const { command, target } = sites();
    target.onRequest = (request) => {
      const isLookup = request.kind === 'call' && request.calls[0].command[0] === 'EXISTS';
      if (isLookup) target.ask('DEL', keys[1]);
    };
    expect(() => target.operate(command)).toThrow('the cluster lacks 1 key that');
  });

  it('waits for a slot that moves meanwhile', () => {
    const { command, target, changes } = sites();
    target.onRequest = (request) => {
      if (request.kind !== 'call' || !request.calls.some((one) => one.command[0] === 'MSET'))
        return;
      target.onRequest = () => undefined;
      target.operate({
        name: 'move',
        from: target.name(0),
        to: target.name(1),
        slots: SlotSet.of(0),
      });
    };
    target.operate(command);
    expect(changes.filter((change) => change.includes(' MSET ')).length).toBeGreaterThan(4);
    expectAll(target);
  });
});

it('shows the progress of a large value, and of the lookup', () => {
  const source = Site.formed(1);
  source.ask('SETRANGE', 'large', '5000000', 'end');
  const folder = new Folder();
  source.operate({ name: 'backup', folder });
  const target = Site.formed(1);
  target.onRequest = (request) => {
    const names = request.kind === 'call' ? request.calls.map(({ command }) => command[0]) : [];
    if (names.includes('SETRANGE') || names.includes('EXISTS')) target.servers.advance(5000);
  };
  target.operate({ name: 'restore', folder });
  expect(target.lines.join()).toMatch(/A large value: \d+ parts written.*1 of 1 keys looked up/s);
});

describe('reading ahead', () => {
  function eventsOf(callsMeanwhile: boolean, stopAt?: number): string[] {
    const events: string[] = [];
    function* source(): Generator<number> {
      try {
        for (const item of [1, 2]) if (events.push(`read ${item}`)) yield item;
        throw new Error('damaged');
      } finally {
        events.push('closed');
      }
    }
    function* send(item: number): ClusterTask<void> {
      yield { kind: 'call', calls: [] };
      events.push(`answered ${item}`);
    }
    function* all(): ClusterTask<void> {
      const items = new ReadAhead(source());
      for (const item of items) {
        yield* items.during(send(item));
        if (item === stopAt) return;
      }
    }
    try {
      for (const request of all())
        if (callsMeanwhile && request.kind === 'call') request.meanwhile?.();
    } catch (error) {
      events.push((error as Error).message);
    }
    return events;
  }

  it('reads during a call, and throws an error only after the items before it', () => {
    expect(eventsOf(true).join()).toBe('read 1,read 2,answered 1,closed,answered 2,damaged');
  });

  it('works with a runner that does nothing meanwhile', () => {
    expect(eventsOf(false).join()).toBe('read 1,answered 1,read 2,answered 2,closed,damaged');
  });

  it('closes its source when it is left early', () => {
    expect(eventsOf(true, 1).join()).toBe('read 1,read 2,answered 1,closed');
  });
});
