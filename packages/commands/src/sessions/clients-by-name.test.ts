import { KeyProbe } from '@slotmesh/arena';
import { keySlot } from '@slotmesh/crc16-slots';
import { MemoryBudget } from '@slotmesh/machine';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { latin1, latin1Bytes } from '../bytes/bytes.ts';
import { NONE } from '../names/columns.ts';
import { ClientsByName } from './clients-by-name.ts';
import { innerSession } from './inner-session.ts';
import type { Session } from './session.ts';

/** All names have the same hash. */
class CollidingProbe extends KeyProbe {
  override read(): void {}
}

function newTable(probe = new KeyProbe({ low: 1, high: 2 })) {
  const budget = new MemoryBudget();
  const table = new ClientsByName('channels', { probe, budget });
  const sessions = [0, 1, 2, 3].map((i) => innerSession(String(i)));
  const find = (name: string, tag = 0) => table.names.find(tag, latin1Bytes(name), 0, name.length);
  const add = (session: Session, name: string, tag = 0) =>
    table.add(session, tag, latin1Bytes(name), 0, name.length, name.length);
  const clientsOf = (name: string, tag = 0): string[] => {
    const found: string[] = [];
    table.visit(find(name, tag), ({ address }) => found.push(address));
    return found;
  };
  return { budget, table, sessions, find, add, clientsOf };
}

const NAMES = ['', 'a', 'ab', '{a}b', 'x'.repeat(300), ...'cdefghijklmnopqrs'];
const STEP = fc.record({
  action: fc.constantFrom('add', 'add', 'add', 'add', 'add', 'remove', 'remove', 'forget', 'slot'),
  client: fc.nat(3),
  name: fc.constantFrom(...NAMES),
  tag: fc.nat(1),
});

test('behaves as a list of pairs, also if all hashes collide', () => {
  const steps = fc.array(STEP, { maxLength: 300, size: 'max' });
  const property = fc.property(steps, fc.boolean(), (all, collides) => {
    const probe = collides ? new CollidingProbe({ low: 0, high: 0 }) : undefined;
    const { budget, table, sessions, find, add, clientsOf } = newTable(probe);
    let pairs: { client: number; name: string; tag: number }[] = [];
    for (const { action, client, name, tag } of all) {
      const session = sessions[client];
      const ofName = () => pairs.filter((pair) => pair.name === name && pair.tag === tag);
      const known = ofName().find((pair) => pair.client === client);
      if (action === 'add') {
        expect(add(session, name, tag)).toBe(known === undefined);
        if (known === undefined) pairs.push({ client, name, tag });
      } else if (action === 'remove') {
        const pair = table.pairOf(session, find(name, tag));
        if (pair !== NONE) table.remove(session, pair);
        pairs = pairs.filter((other) => other !== known);
      } else if (action === 'forget') {
        table.forget(session);
        pairs = pairs.filter((pair) => pair.client !== client);
      } else {
        const inSlot = table.namesIn(keySlot(name)).map((id) => latin1(table.names.bytesOf(id)));
        const wanted = pairs
          .map((pair) => pair.name)
          .filter((one) => keySlot(one) === keySlot(name));
        expect(new Set(inSlot)).toEqual(new Set(wanted));
      }
      expect(clientsOf(name, tag).join()).toBe(
        ofName()
          .map((pair) => pair.client)
          .join(),
      );
      expect([...session.names.channels.texts()].join()).toBe(
        pairs.flatMap((pair) => (pair.client === client ? [pair.name] : [])).join(),
      );
    }
    expect(table.pairCount).toBe(pairs.length);
    for (const session of sessions) table.forget(session);
    expect([table.size, table.clientCount, budget.usedBytes]).toEqual([0, 0, 0]);
  });
  fc.assert(property, { seed: 45, numRuns: 30 });
});

test('a walk skips the clients that leave meanwhile', () => {
  const { table, sessions, find, add } = newTable();
  for (const session of sessions) add(session, 'a');
  const seen: string[] = [];
  table.visit(find('a'), (session) => {
    seen.push(session.address);
    table.forget(session);
    table.forget(sessions[1]);
    if (session === sessions[2]) table.forget(sessions[3]);
  });
  expect(seen).toEqual(['0', '2']);
});

test('frees its memory when few names are left, and keeps their clients and values', () => {
  const { budget, table, sessions, find, add, clientsOf } = newTable();
  for (let i = 0; i < 5000; i++) add(sessions[0], `channel:${i}`);
  for (const i of [3, 1, 2]) add(sessions[i], 'channel:4000');
  expect(table.shrink()).toBe(false);
  table.forget(sessions[0]);
  const { usedBytes } = budget;
  expect(table.shrink()).toBe(true);
  expect(table.names.buffer.length).toBeLessThan(1000);
  expect(budget.usedBytes).toBe(usedBytes);
  expect(clientsOf('channel:4000')).toEqual(['3', '1', '2']);
  expect(table.valueAt(table.pairOf(sessions[1], find('channel:4000')))).toBe(12);
});

test('names that come and go leave no bytes behind', () => {
  const { table, sessions, find, add } = newTable();
  for (let i = 0; i < 5000; i++) {
    add(sessions[0], `channel:${i}`);
    if (i >= 10) table.remove(sessions[0], table.pairOf(sessions[0], find(`channel:${i - 10}`)));
  }
  expect(table.names.end).toBe(11);
  expect(table.names.buffer.length).toBeLessThan(1000);
});
