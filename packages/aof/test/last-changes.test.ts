import { CommandDecoder, encodeCommand, latin1 } from '@slotmesh/resp';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { AofReader, AofWriter } from '../src/index.ts';
import { LastChanges } from '../src/last-changes.ts';

const UNIT = fc.record({
  database: fc.nat(1),
  count: fc.integer({ min: 1, max: 3 }),
  /** Bytes before the unit that only the stream has. */
  gap: fc.constantFrom(0, 0, 0, 23, 37),
  seal: fc.constantFrom('none', 'none', 'inside', 'after'),
  kind: fc.constantFrom(...Array(12).fill('write'), 'note', 'unplaced'),
});

/** The keys that a bridge writes, each with its database, and the database at its end. */
function effectsOf(bridge: Uint8Array[]) {
  const [reader, effects] = [new AofReader(), [] as string[]];
  const word = (i: number) => latin1(reader.buffer, reader.starts[i], reader.ends[i]);
  reader.push(Buffer.concat(bridge));
  for (let database = '?'; reader.next() !== null; ) {
    if (word(0).toUpperCase() === 'SELECT') database = word(1);
    else effects.push(`${database}:${word(reader.count - 1)}`);
  }
  return effects;
}

it('gives exactly the changes after each offset that it covers, and covers all of a file with offsets', () => {
  fc.assert(
    fc.property(fc.array(UNIT), fc.constantFrom(0, 0, 300, 700), (units, keptFrom) => {
      const [writer, pieces] = [new AofWriter({ seed: 1 }), [] as Uint8Array[]];
      let offset = 100;
      const seal = (mark?: 'open') => {
        const history = { id: 'a'.repeat(40), offset, streamDb: 0 };
        pieces.push(...writer.seal({ timeMs: 0, syncedBytes: 0, mark, history }));
      };
      seal('open');
      const written = units.map((unit, i) => {
        const add = (database: number, ...words: string[]) => {
          const [decoder, bytes] = [new CommandDecoder(), encodeCommand(words)];
          decoder.push(bytes);
          decoder.next();
          offset += bytes.length;
          writer.commandAt(database, decoder, unit.kind === 'unplaced' ? -1 : offset);
        };
        const starts = [offset, offset + unit.gap];
        offset += unit.gap;
        const keys = Array.from({ length: unit.count }, (_, j) => `${i}.${j}`);
        if (unit.count > 1) add(-1, 'MULTI');
        for (const key of keys) add(unit.database, unit.kind === 'note' ? 'ECHO' : 'INCR', key);
        if (unit.seal === 'inside') seal();
        if (unit.count > 1) add(-1, 'EXEC');
        if (unit.seal === 'after') seal();
        return { starts, effects: keys.map((key) => `${unit.database}:${key}`) };
      });
      seal();

      const changes = new LastChanges();
      const reader = changes.reader(0, keptFrom);
      reader.push(Buffer.concat(pieces));
      while (reader.next() !== null);
      if (keptFrom === 0 && units.every(({ kind, seal }) => kind === 'write' && seal !== 'inside'))
        expect(changes.fromOffset).toBe(100);
      expect(changes.lastChange).toBeGreaterThanOrEqual(offset);
      expect(changes.transactionAfter(offset, 5)).toEqual([]);
      for (const [i, { starts }] of written.entries()) {
        for (const start of starts.filter((one) => one >= changes.fromOffset)) {
          const later = written.slice(i).flatMap(({ effects }) => effects);
          expect(units[i].kind).toBe('write');
          expect(effectsOf(changes.transactionAfter(start, 5))).toEqual([
            '?:MULTI',
            ...later,
            '5:EXEC',
          ]);
        }
      }
    }),
    { numRuns: 300 },
  );
});

it.each([50, 5000])(
  'gives no command of the history before a restore, if the new one is at offset %i',
  (later) => {
    const [writer, pieces] = [new AofWriter({ seed: 1 }), [] as Uint8Array[]];
    const seal = (offset: number | null, mark?: 'open') => {
      const history = offset === null ? null : { id: 'a'.repeat(40), offset, streamDb: 0 };
      pieces.push(...writer.seal({ timeMs: 0, syncedBytes: 0, mark, history }));
    };
    const command = new CommandDecoder();
    command.push(encodeCommand(['INCR', 'a']));
    command.next();
    seal(100, 'open');
    writer.commandAt(0, command, 200);
    seal(200);
    seal(null, 'open');
    seal(later);
    const changes = new LastChanges();
    const reader = changes.reader(0, 0);
    reader.push(Buffer.concat(pieces));
    while (reader.next() !== null);
    expect([changes.fromOffset, changes.lastChange]).toEqual([later, later]);
    expect(changes.transactionAfter(changes.fromOffset, 0)).toEqual([]);
  },
);
