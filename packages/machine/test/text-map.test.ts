import fc from 'fast-check';
import { expect, it } from 'vitest';
import { mapWorkOf } from '../../../scripts/testing/map-work.ts';
import { TextMap, TextSet } from '../src/text-map.ts';

const TAIL = 'q'.repeat(16_383);
// The two words have the same hash in FNV-1a, also with a common tail.
const TEXTS = ['', 'a', TAIL, `${TAIL}a`, `${TAIL}b`, `costarring${TAIL}`, `liquid${TAIL}`];

it('behaves as a native Map, also for long texts with equal hashes', () => {
  const action = fc.constantFrom('set', 'set', 'set', 'delete', 'delete', 'clear');
  const steps = fc.array(fc.tuple(action, fc.nat(TEXTS.length - 1)), { minLength: 20 });
  fc.assert(
    fc.property(steps, (all) => {
      const [ours, native] = [new TextMap<number>(), new Map<string, number>()].map((map) =>
        all.map(([name, at], i) => {
          const wasThere = name === 'delete' && map.delete(TEXTS[at]);
          if (name === 'set') map.set(TEXTS[at], i);
          if (name === 'clear') map.clear();
          const order = Array.from(map.keys(), (text) => TEXTS.indexOf(text));
          const found = TEXTS.map((text) => [map.has(text), map.get(text)]);
          const pairs = Array.from(map, ([text, value]) => [TEXTS.indexOf(text), value]);
          map.forEach((value, text) => void pairs.push([TEXTS.indexOf(text), value]));
          return [wasThere, map.size, order, [...map.values()], found, pairs];
        }),
      );
      expect(ours).toEqual(native);
    }),
    { numRuns: 20 },
  );
});

it('gives V8 no text that it would hash by its length', () => {
  const texts = Array.from({ length: 50 }, (_, i) => `${TAIL}${i % 25}`);
  expect(mapWorkOf(() => new Set(texts)).slowSearches).toBe(50);
  expect(mapWorkOf(() => new TextSet(texts)).slowSearches).toBe(0);
  expect([...new TextSet(texts)]).toEqual(texts.slice(0, 25));
});

it('deletes from a set, and a running iterator sees the changes', () => {
  const set = new TextSet(TEXTS);
  const seen: number[] = [];
  for (const text of set) {
    seen.push(TEXTS.indexOf(text));
    if (text !== 'a') continue;
    expect([set.delete(TEXTS[5]), set.delete(TEXTS[5]), set.has(TEXTS[6])]).toEqual([
      true,
      false,
      true,
    ]);
    set.delete(TEXTS[3]);
    set.add(TEXTS[3]);
  }
  expect(seen).toEqual([0, 1, 2, 4, 6, 3]);
});
