import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ProtocolError, ReplyWriter } from '../src/index.ts';
import { decodeReplies, fromLatin1, latin1 } from './support.ts';

function written(protocol: 2 | 3, write: (writer: ReplyWriter) => void): string {
  const writer = new ReplyWriter(protocol);
  write(writer);
  return fromLatin1(writer.take());
}

it('copies the same bytes with a view as without', () => {
  const bytes = Uint8Array.from({ length: 1000 }, (_, i) => (i * 7) & 0xff);
  const view = new DataView(bytes.buffer);
  for (let length = 0; length < 330; length++) {
    const [plain, viewed] = [new ReplyWriter(), new ReplyWriter()];
    plain.bulk(bytes, 3, 3 + length);
    viewed.bulk(bytes, 3, 3 + length, view);
    expect(viewed.take()).toEqual(plain.take());
  }
});

describe('the forms in both protocols', () => {
  const cases: readonly [string, (writer: ReplyWriter) => void, string, string][] = [
    ['simple', (w) => w.simple('OK'), '+OK\r\n', '+OK\r\n'],
    ['error', (w) => w.error('ERR no'), '-ERR no\r\n', '-ERR no\r\n'],
    ['integer', (w) => w.integer(-7), ':-7\r\n', ':-7\r\n'],
    ['bulk', (w) => w.bulk(Uint8Array.of(0, 13, 10)), '$3\r\n\0\r\n\r\n', '$3\r\n\0\r\n\r\n'],
    ['part of bytes', (w) => w.bulk(Uint8Array.of(65, 66, 67), 1, 2), '$1\r\nB\r\n', '$1\r\nB\r\n'],
    ['text', (w) => w.text('é'), '$2\r\n\xc3\xa9\r\n', '$2\r\n\xc3\xa9\r\n'],
    ['latin1', (w) => w.latin1('\0é'), '$2\r\n\0\xe9\r\n', '$2\r\n\0\xe9\r\n'],
    ['null', (w) => w.null(), '$-1\r\n', '_\r\n'],
    ['null array', (w) => w.nullArray(), '*-1\r\n', '_\r\n'],
    ['array', (w) => w.array(12), '*12\r\n', '*12\r\n'],
    ['map', (w) => w.map(3), '*6\r\n', '%3\r\n'],
    ['set', (w) => w.set(3), '*3\r\n', '~3\r\n'],
    ['push', (w) => w.push(3), '*3\r\n', '>3\r\n'],
    ['double', (w) => w.double(0.1), '$3\r\n0.1\r\n', ',0.1\r\n'],
    [
      'large whole double',
      (w) => w.double(2 ** 53 - 1),
      '$16\r\n9007199254740991\r\n',
      ',9007199254740991\r\n',
    ],
    ['infinite', (w) => w.double(-1 / 0), '$4\r\n-inf\r\n', ',-inf\r\n'],
    ['not a number', (w) => w.double(0 / 0), '$3\r\nnan\r\n', ',nan\r\n'],
    ['true', (w) => w.boolean(true), ':1\r\n', '#t\r\n'],
    ['false', (w) => w.boolean(false), ':0\r\n', '#f\r\n'],
    [
      'big number',
      (w) => w.bigNumber(-(2n ** 70n)),
      '$23\r\n-1180591620717411303424\r\n',
      '(-1180591620717411303424\r\n',
    ],
    [
      'verbatim',
      (w) => w.verbatim('txt', 'é\n'),
      '$3\r\n\xc3\xa9\n\r\n',
      '=7\r\ntxt:\xc3\xa9\n\r\n',
    ],
    ['raw', (w) => w.raw(Uint8Array.of(43, 65, 13, 10)), '+A\r\n', '+A\r\n'],
  ];
  it.each(cases)('%s', (_, write, resp2, resp3) => {
    expect(written(2, write)).toBe(resp2);
    expect(written(3, write)).toBe(resp3);
  });

  it('has attributes in RESP3 only', () => {
    expect(written(3, (w) => w.attribute(2))).toBe('|2\r\n');
    expect(() => new ReplyWriter(2).attribute(2)).toThrow(RangeError);
  });

  it('writes every integer of 64 bits, and no other number', () => {
    for (const value of [0, 9, 10, 2147483647, 2147483648, -2147483648, 2 ** 53, -0, 2 ** 62]) {
      expect(written(2, (w) => w.integer(value))).toBe(`:${BigInt(value)}\r\n`);
    }
    for (const value of [2n ** 63n - 1n, -(2n ** 63n)]) {
      expect(written(2, (w) => w.integer(value))).toBe(`:${value}\r\n`);
    }
    for (const value of [0.5, Number.NaN, Number.POSITIVE_INFINITY, 2 ** 63, 2n ** 63n]) {
      expect(() => new ReplyWriter().integer(value)).toThrow(RangeError);
    }
  });

  it('refuses invalid lengths', () => {
    for (const length of [-1, 0.5, Number.NaN, 2 ** 31]) {
      expect(() => new ReplyWriter().array(length)).toThrow(RangeError);
    }
    expect(() => new ReplyWriter(3).verbatim('text', '')).toThrow(RangeError);
    expect(() => new ReplyWriter(3).verbatim('a:b', '')).toThrow(RangeError);
  });

  it('writes counts with any number of digits', () => {
    for (const value of [0, 9, 10, 99, 100, 999, 1000, 9999, 10000, 99999, 100000, 999999].concat([
      1e6, 9999999, 1e7, 99999999, 1e8, 999999999, 1e9, 2147483647,
    ])) {
      expect(written(2, (w) => w.array(value))).toBe(`*${value}\r\n`);
    }
  });
});

describe('the reply to bytes that violate the protocol', () => {
  it('quotes bytes unchanged, and is always one line', () => {
    const error = new ProtocolError('EXPECTED_BULK', "Protocol error: expected '$', got '\xe9'");
    expect(written(2, (w) => w.protocolError(error))).toBe(
      "-ERR Protocol error: expected '$', got '\xe9'\r\n",
    );
    const split = new ProtocolError('EXPECTED_BULK', 'a\r\nb');
    expect(written(3, (w) => w.protocolError(split))).toBe('-ERR a  b\r\n');
  });
});

describe('the buffer', () => {
  it('shows what waits, in one piece and without taking it', () => {
    const writer = new ReplyWriter();
    const shown = () => writer.read((bytes, start, end) => bytes.slice(start, end));
    expect(shown()).toEqual(new Uint8Array(0));
    writer.simple('taken');
    writer.take();
    writer.simple('waits');
    expect(fromLatin1(shown())).toBe('+waits\r\n');
    for (let i = 0; i < 3; i++) writer.bulk(new Uint8Array(600_000).fill(i));
    const all = shown();
    const taken: Uint8Array[] = [];
    while (writer.length > 0) taken.push(writer.take());
    expect(taken.length).toBeGreaterThan(1);
    expect(Buffer.concat(taken).equals(all)).toBe(true);
  });

  it('returns views that do not change', () => {
    const writer = new ReplyWriter();
    const taken: Uint8Array[] = [];
    const copies: string[] = [];
    for (let i = 0; i < 300; i++) {
      writer.text('x'.repeat((i * 37) % 900));
      taken.push(writer.take());
      copies.push(fromLatin1(taken[i]));
      expect(writer.length).toBe(0);
    }
    expect(taken.map(fromLatin1)).toEqual(copies);
  });

  it('reuses memory after recycle, but not while bytes wait', () => {
    const writer = new ReplyWriter();
    writer.text('one');
    const one = writer.take();
    writer.recycle();
    writer.text('two');
    writer.recycle(); // bytes wait, so nothing happens
    writer.text('six');
    const two = writer.take();
    expect(two.buffer).toBe(one.buffer);
    expect(two.byteOffset).toBe(one.byteOffset);
    expect(fromLatin1(two)).toBe('$3\r\ntwo\r\n$3\r\nsix\r\n');
  });

  it('keeps the memory of large replies until shrink, which does nothing while bytes wait', () => {
    const writer = new ReplyWriter();
    const large = new Uint8Array(100_000);
    writer.bulk(large);
    const first = writer.take();
    writer.recycle();
    writer.bulk(large);
    writer.shrink(); // bytes wait, so nothing happens
    const second = writer.take();
    expect(second.buffer).toBe(first.buffer);
    writer.shrink();
    writer.text('small');
    const third = writer.take();
    expect(third.buffer).not.toBe(first.buffer);
    expect(third.buffer.byteLength).toBeLessThan(32 * 1024);
    expect(fromLatin1(third)).toBe('$5\r\nsmall\r\n');
  });

  /** All bytes that wait to be taken, piece by piece. */
  function takeAll(writer: ReplyWriter): Uint8Array[] {
    const pieces: Uint8Array[] = [];
    while (writer.length > 0) pieces.push(writer.take());
    return pieces;
  }

  it('grows in pieces', () => {
    const writer = new ReplyWriter();
    const big = new Uint8Array(100_000).fill(120);
    for (let i = 0; i < 50; i++) writer.bulk(big);
    expect(writer.length).toBe(50 * (100_000 + 11));
    const pieces = takeAll(writer);
    expect(pieces.length).toBeGreaterThan(1);
    const { replies } = decodeReplies(pieces);
    expect(replies).toHaveLength(50);
    expect(writer.take()).toHaveLength(0);
  });

  it('removes any part of a long reply', () => {
    const bytes = Uint8Array.from({ length: 300_000 }, (_, i) => (i * 7) & 0xff);
    const whole = new ReplyWriter();
    for (let i = 0; i < 12; i++) whole.bulk(bytes);
    const expected = Buffer.concat(takeAll(whole));
    for (const length of [3_500_000, 2_100_000, 1_200_000, 1_199_999, 300_005, 1, 0]) {
      const writer = new ReplyWriter();
      writer.simple('taken');
      writer.take();
      for (let i = 0; i < 12; i++) writer.bulk(bytes);
      writer.truncate(length);
      expect(writer.length).toBe(length);
      writer.bulk(bytes);
      const end = Buffer.concat([Buffer.from('$300000\r\n'), bytes, Buffer.from('\r\n')]);
      const all = Buffer.concat(takeAll(writer));
      expect(all.equals(Buffer.concat([expected.subarray(0, length), end]))).toBe(true);
    }
  });

  it('drops output above its limit', () => {
    const writer = new ReplyWriter();
    writer.lengthMax = 3_000_000;
    writer.simple('before');
    const bytes = new Uint8Array(400_000);
    for (let i = 0; i < 5; i++) writer.bulk(bytes);
    expect(writer.isOverLimit).toBe(false);
    for (let i = 0; i < 100; i++) writer.bulk(bytes);
    expect(writer.isOverLimit).toBe(true);
    expect(writer.length).toBe(9 + 105 * (400_000 + 11));
    writer.truncate(9);
    expect(writer.length).toBe(9);
    writer.simple('after');
    writer.take();
    expect(writer.length).toBe(0);
  });

  it('does not copy shared bytes, and keeps their position among the replies', () => {
    const long = new Uint8Array(100_000).fill(0x78);
    const short = latin1('short');
    for (const writer of [new ReplyWriter(), new ReplyWriter()]) {
      writer.simple('one');
      writer.shared(long);
      writer.simple('two');
      writer.shared(short);
      writer.shared(long);
      writer.simple('three');
      const taken: Uint8Array[] = [];
      while (writer.length > 0) taken.push(writer.take());
      expect(taken.map((piece) => (piece === long ? 'long' : fromLatin1(piece)))).toEqual([
        '+one\r\n',
        'long',
        '+two\r\nshort',
        'long',
        '+three\r\n',
      ]);
      writer.recycle();
      writer.simple('four');
      expect(fromLatin1(writer.take())).toBe('+four\r\n');
    }
    expect(long.every((byte) => byte === 0x78)).toBe(true);
  });

  it('removes the last bytes that were written', () => {
    const writer = new ReplyWriter();
    writer.simple('one');
    writer.take();
    writer.simple('two');
    const { length } = writer;
    writer.error('ERR three');
    writer.truncate(length);
    writer.simple('four');
    expect(() => writer.truncate(100)).toThrow(RangeError);
    expect(fromLatin1(writer.take())).toBe('+two\r\n+four\r\n');
  });
});

describe('properties', () => {
  const text = fc.string({ unit: 'binary', maxLength: 80 });
  const dirty = fc.array(fc.constantFrom('\r', '\n', '-', '+', '$1', 'ERR', ' ', 'é', '\ud800'));
  const any = fc.oneof(
    text,
    dirty.map((parts) => parts.join('')),
  );
  const call = fc.oneof(
    any.map((value) => (w: ReplyWriter) => w.simple(value)),
    any.map((value) => (w: ReplyWriter) => w.error(value)),
    any.map((value) => (w: ReplyWriter) => w.text(value)),
    any.map((value) => (w: ReplyWriter) => w.verbatim('txt', value)),
    fc.uint8Array().map((value) => (w: ReplyWriter) => w.bulk(value)),
    fc.double().map((value) => (w: ReplyWriter) => w.double(value)),
    fc
      .bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })
      .map((value) => (w: ReplyWriter) => w.integer(value)),
    fc.bigInt().map((value) => (w: ReplyWriter) => w.bigNumber(value)),
    fc.boolean().map((value) => (w: ReplyWriter) => w.boolean(value)),
  );

  it('each value is exactly one reply, in both protocols', () => {
    fc.assert(
      fc.property(fc.array(call, { maxLength: 20 }), fc.constantFrom(2, 3), (calls, protocol) => {
        const writer = new ReplyWriter(protocol as 2 | 3);
        for (const write of calls) write(writer);
        const { replies, error } = decodeReplies([writer.take()]);
        expect(error).toBe('');
        expect(replies).toHaveLength(calls.length);
      }),
    );
  });

  it('a double is decoded to the same value', () => {
    fc.assert(
      fc.property(fc.double(), (value) => {
        const { replies } = decodeReplies([
          new TextEncoder().encode(written(3, (w) => w.double(value))),
        ]);
        expect(replies).toEqual([value]);
      }),
    );
  });
});
