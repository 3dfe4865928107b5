import fc from 'fast-check';
import { expect, it } from 'vitest';
import { argumentsOf } from '../../../../scripts/testing/resp.ts';
import { KeyBatchError, KeyBatchReader, KeyBatchWriter } from '../../src/index.ts';

type Entry =
  | { readonly slot: number }
  | { readonly followed: string }
  | { readonly command: readonly string[] }
  | {
      readonly key: string;
      readonly value?: string;
      readonly isCollection?: boolean;
      readonly expireAtMs?: number | bigint;
    };

const text = (maxLength: number) => fc.string({ unit: 'binary-ascii', maxLength });
const expiry = fc.oneof(
  fc.constant(-1),
  fc.maxSafeNat(),
  fc.bigInt({ min: 2n ** 53n, max: 2n ** 63n - 1n }),
);
const entries: fc.Arbitrary<Entry[]> = fc.array(
  fc.oneof(
    fc.record({ slot: fc.nat(16_383) }),
    fc.record({ key: text(20) }),
    fc.record({ followed: text(20) }),
    fc.record({ command: fc.array(text(50), { minLength: 1, maxLength: 100 }) }),
    fc.record({
      key: text(300),
      value: text(300),
      isCollection: fc.boolean(),
      expireAtMs: expiry,
    }),
  ),
);

function written(all: readonly Entry[], sizeBytes: number): Uint8Array {
  const writer = new KeyBatchWriter(sizeBytes);
  for (const entry of all) {
    if ('slot' in entry) {
      writer.removeSlot(entry.slot);
      continue;
    }
    if ('followed' in entry) {
      const bytes = Buffer.from(`<${entry.followed}>`);
      writer.followKey(bytes, 1, bytes.length - 1);
      continue;
    }
    if ('command' in entry) {
      const command = argumentsOf(entry.command);
      // As parts of a batch are kept until they are sent.
      const part = new KeyBatchWriter(0);
      part.addCommand(command);
      writer.addEntries(part.take()!);
      continue;
    }
    const bytes = Buffer.from(`<${entry.key}|${entry.value ?? ''}>`);
    const keyEnd = 1 + entry.key.length;
    if (entry.expireAtMs === undefined) writer.removeKey(bytes, 1, keyEnd);
    else if (entry.isCollection === true) {
      const payload = bytes.subarray(keyEnd + 1, -1);
      writer.addCollection(bytes, 1, keyEnd, payload, entry.expireAtMs);
    } else {
      const { expireAtMs } = entry;
      writer.addString(bytes, 1, keyEnd, bytes, keyEnd + 1, bytes.length - 1, expireAtMs);
    }
  }
  return writer.take() ?? new Uint8Array(0);
}

function read(bytes: Uint8Array, start = 0, end = bytes.length): Entry[] {
  const found: Entry[] = [];
  const at = (from: number, to: number): string => Buffer.from(bytes.subarray(from, to)).toString();
  new KeyBatchReader().read(bytes, start, end, {
    removeSlot: (slot) => found.push({ slot }),
    removeKey: (from, to) => found.push({ key: at(from, to) }),
    addString: (...[from, to, valueFrom, valueTo, expireAtMs]) => {
      const value = at(valueFrom, valueTo);
      found.push({ key: at(from, to), value, isCollection: false, expireAtMs });
    },
    addCollection: (...[from, to, valueFrom, valueTo, expireAtMs]) => {
      const value = at(valueFrom, valueTo);
      found.push({ key: at(from, to), value, isCollection: true, expireAtMs });
    },
    followKey: (from, to) => found.push({ followed: at(from, to) }),
    runCommand: ({ count, starts, ends }) => {
      found.push({ command: Array.from({ length: count }, (_, i) => at(starts[i], ends[i])) });
    },
  });
  return found;
}

it('a batch is read as it was written, whatever its size and its place', () => {
  fc.assert(
    fc.property(entries, fc.nat(64), (all, sizeBytes) => {
      const bytes = written(all, sizeBytes);
      expect(read(bytes)).toEqual(all);
      const moved = Buffer.concat([Buffer.from('xyz'), bytes, Buffer.from('xyz')]);
      expect(read(moved, 3, 3 + bytes.length)).toEqual(all);
    }),
  );
});

it('a batch that is cut off or altered is refused, or gives other entries: nothing is read beyond it', () => {
  const command = ['HSET', 'k', 'field', 'value'];
  const whole = written([{ command }, { key: 'k', value: 'value', expireAtMs: 5 }, { slot: 7 }], 9);
  const betweenEntries = [written([{ command }], 9).length, whole.length - 5];
  for (let end = 1; end < whole.length; end++) {
    if (betweenEntries.includes(end)) continue;
    expect(() => read(whole, 0, end)).toThrow(KeyBatchError);
  }
  const unknown = whole.slice();
  unknown[0] = 9;
  expect(() => read(unknown)).toThrow(/kind 9/);
});
