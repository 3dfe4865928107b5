import { describe, expect, test } from 'vitest';
import { fastestLatin1 } from '../../src/host/latin1.ts';

describe.each([
  ['as they are', Buffer.prototype],
  ['gone', {}],
  ['changed', { latin1Slice: () => 'other', latin1Write: () => 0 }],
])('with the private methods of Buffer %s', (_, methods) => {
  test.each([ArrayBuffer, SharedArrayBuffer])(
    'a text has one byte per character in an %o',
    (Memory) => {
      const codec = fastestLatin1(methods);
      const bytes = new Uint8Array(new Memory(300), 3);
      const text = Array.from({ length: 256 }, (_, i) => String.fromCharCode(i)).join('');
      codec.encode(text, bytes, 7);
      expect([bytes[6], bytes[7 + 200], bytes[7 + 256]]).toEqual([0, 200, 0]);
      expect(codec.decode(bytes, 7, 7 + 256) === text).toBe(true);
    },
  );
});
