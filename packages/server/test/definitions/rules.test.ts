import { seededRandom } from '@slotmesh/machine';
import { describe, expect, it } from 'vitest';
import {
  DEFINITIONS_MAX,
  DELETIONS_MAX,
  EntryTable,
} from '../../src/features/definitions/entries.ts';
import { Exchange } from '../../src/features/definitions/exchange.ts';
import {
  decodeMessage,
  encodeMessage,
  formatFile,
  parseFile,
} from '../../src/features/definitions/formats.ts';

let lastId = 0;
/** Ids whose XOR is not 0 by accident. */
const ids = seededRandom(1);
const newTable = (): EntryTable =>
  new EntryTable(() => ids.uint32() * 2 ** 16 + (++lastId % 2 ** 16));
const numbered = (count: number, text: string | null, first = 0) =>
  new Map(Array.from({ length: count }, (_, i) => [`n${first + i}`, text]));

it.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'tables converge over links that lose and reorder: seed %i',
  (seed) => {
    const random = seededRandom(seed);
    const names = ['0', '1', '2', '3', '4'];
    const inFlight: { from: string; to: string; bytes: Uint8Array }[] = [];
    const nodes = names.map((from) => {
      const table = newTable();
      const exchange = new Exchange(table, (to, message) => {
        inFlight.push({ from, to, bytes: encodeMessage(message) });
        return true;
      });
      return { table, exchange, skewMs: random.below(100_000) };
    });
    const step = (nowMs: number, lossPercent: number): void => {
      for (const [i, { table, exchange }] of nodes.entries()) {
        if (random.below(3) === 0) exchange.saved(table.digest);
        exchange.tick(
          nowMs,
          names.filter((name) => name !== names[i]),
        );
      }
      for (let left = 2 * inFlight.length; left > 0 && inFlight.length > 0; left--) {
        const [{ from, to, bytes }] = inFlight.splice(random.below(inFlight.length), 1);
        if (random.below(100) < lossPercent) continue;
        nodes[Number(to)].exchange.receive(nowMs, from, decodeMessage(bytes)!);
      }
    };
    for (let nowMs = 0; nowMs < 20_000; nowMs += 100) {
      const { table, skewMs } = nodes[random.below(nodes.length)];
      const text =
        random.below(4) === 0 ? null : 'x'.repeat(random.below(20) === 0 ? 140_000 : 1) + nowMs;
      table.change(new Map([[`n${random.below(12)}`, text]]), nowMs + skewMs);
      step(nowMs, 40);
    }
    for (let nowMs = 20_000; nowMs < 28_000; nowMs += 100) step(nowMs, 0);
    const contents = nodes.map(({ table }) =>
      table
        .all()
        .map(({ id }) => id)
        .sort(),
    );
    expect(contents).toEqual(nodes.map(() => contents[0]));
    expect(nodes.flatMap(({ exchange }) => exchange.unconfirmed)).toEqual([]);
  },
);

describe('limits', () => {
  it('bind what a command adds, and never what it removes', () => {
    const table = newTable();
    table.change(numbered(DEFINITIONS_MAX + 5, 'text'), 1);
    expect(table.exceededLimit(new Map([['more', 'text']]))).toBe('250000 names');
    expect(table.exceededLimit(numbered(1, null))).toBeNull();
    expect(newTable().exceededLimit(numbered(23, '\0'.repeat(1_000_000)))).toMatch(/bytes in all/);
  });

  it('allow 100,000 users, and several libraries of 16 MiB', () => {
    expect(newTable().exceededLimit(numbered(100_000, 'x'.repeat(500)))).toBeNull();
    expect(newTable().exceededLimit(numbered(3, '\xff'.repeat(2 ** 24)))).toBeNull();
  });

  it('keep the same deletions on all nodes', () => {
    const [a, b] = [newTable(), newTable()];
    a.change(numbered(DELETIONS_MAX, null), 1);
    b.change(numbered(10, null, DELETIONS_MAX), 2);
    const ofA = a.all();
    a.merge(b.all());
    b.merge(ofA);
    expect(a.all().length).toBe(DELETIONS_MAX);
    expect(a.digest).toBe(b.digest);
    expect(a.get(`n${DELETIONS_MAX}`)).toBeDefined();
  });
});

describe('formats', () => {
  const entries = [
    { name: 'é\n', text: 'a\r\n\0ÿ', bornMs: 1, changedMs: -2, id: 3 },
    { name: 'gone', text: null, bornMs: 4, changedMs: 0, id: 5 },
  ];
  const text = new TextDecoder().decode(formatFile(entries));
  const parse = (content: string) => parseFile(new TextEncoder().encode(content));

  it('a file may have been copied by an editor', () => {
    for (const copy of [text, `\uFEFF${text}`, text.replaceAll('\n', '\r\n'), text.trimEnd()]) {
      expect(parse(copy)).toEqual(entries);
    }
    expect(parseFile(formatFile([]))).toEqual([]);
  });

  it('a file that is cut, or newer, is refused', () => {
    for (let end = 0; end < text.length - 1; end++)
      expect(parse(text.slice(0, end))).toBeTypeOf('string');
    expect(parse(text.replace('definitions 1', 'definitions 2'))).toMatch(/has version 2/);
  });

  it.each([
    '',
    'null',
    '{"kind":"newer"}',
    '{"kind":"ask","digest":"\\r\\n"}',
    '{"kind":"fetch","from":"","ids":[0.5]}',
    '{"kind":"entries","from":"b","next":"a","entries":[]}',
    '{"kind":"entries","from":"","next":null,"entries":[{"name":"a","text":1}]}',
  ])('no message: %s', (json) => {
    expect(decodeMessage(new TextEncoder().encode(json))).toBeNull();
  });
});
