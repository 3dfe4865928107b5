import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { SlotReceiver, SlotSender, type SlotStore } from '../src/index.ts';

const SLOTS = SlotSet.of(7);

function storeOf(map: Map<string, string>): SlotStore {
  return {
    keys: () => map.keys(),
    get: (_, key) => Buffer.from(map.get(key) as string, 'latin1'),
    set: (_, key, value) => map.set(key, Buffer.from(value).toString('latin1')),
    drop: () => map.clear(),
  };
}

const firstPiece = (store: SlotStore) => new SlotSender(store, SLOTS).piece(0) as Uint8Array;
const oneKey = storeOf(new Map([['a', 'b']]));

it('replaces the data of a slot in bounded pieces, which may be lost or repeated', () => {
  const source = new Map(['', '\n', '\ud800', '\ufeff', '__proto__'].map((key) => [key, '']));
  source.set('large', '\0\xff\n'.repeat(400_000));
  for (let i = 0; i < 5000; i++) source.set(`key${i}`, String(i));
  const target = new Map([['stale', 'value']]);
  const [sender, receiver] = [
    new SlotSender(storeOf(source), SLOTS),
    new SlotReceiver(storeOf(target), SLOTS),
  ];
  while (!receiver.isComplete) {
    sender.piece(receiver.wanted);
    const piece = sender.piece(receiver.wanted) as Uint8Array;
    expect(piece.length).toBeLessThan(270_000);
    expect([receiver.take(piece), receiver.take(piece)]).toEqual([true, false]);
  }
  expect([...target]).toEqual([...source]);
  expect(sender.piece(0)).toBeNull();
});

it('changes nothing for a cut piece, or for one of other slots', () => {
  const [piece, target] = [firstPiece(oneKey), new Map([['kept', '']])];
  for (let end = 0; end < piece.length; end++) {
    expect(() => new SlotReceiver(storeOf(target), SLOTS).take(piece.subarray(0, end))).toThrow(
      'piece',
    );
  }
  expect(() => new SlotReceiver(storeOf(target), SlotSet.of(8)).take(piece)).toThrow('slot 7');
  expect([...target.keys()]).toEqual(['kept']);
});

it('names the function of a store that returns the wrong type, and never completes', () => {
  expect(() => firstPiece({ ...oneKey, get: () => 'text' as never })).toThrow('store.get');
  expect(() => firstPiece({ ...oneKey, keys: () => undefined as never })).toThrow('store.keys');
  const receiver = new SlotReceiver({ ...storeOf(new Map()), set: async () => {} }, SLOTS);
  expect(() => receiver.take(firstPiece(oneKey))).toThrow('store.set returned a promise');
  expect([receiver.take(firstPiece(oneKey)), receiver.isComplete]).toEqual([false, false]);
});

it('gives each value its class', () => {
  const values = [Uint8Array.of(1), Buffer.alloc(300_000), Buffer.of(), Uint8Array.of(2)];
  const classes: unknown[] = [];
  const store: SlotStore = {
    keys: () => Object.keys(values),
    get: (_, key) => values[Number(key)],
    set: (_, _key, value) => classes.push(value.constructor),
    drop: () => {},
  };
  const [sender, receiver] = [new SlotSender(store, SLOTS), new SlotReceiver(store, SLOTS)];
  while (!receiver.isComplete) receiver.take(sender.piece(receiver.wanted) as Uint8Array);
  expect(classes).toEqual([Uint8Array, Buffer, Buffer, Uint8Array]);
});
