// Hot path (per argument and reply of a script): text with one byte per character, converted by Node.js.

import { Buffer } from 'node:buffer';
import type { Latin1Codec } from '@slotmesh/resp';

/** Undocumented methods of Buffer. They accept any Uint8Array, which saves making a Buffer for each call. */
interface PrivateMethods {
  latin1Slice(this: Uint8Array, start: number, end: number): string;
  latin1Write(this: Uint8Array, text: string, at: number, length: number): number;
}

const publicLatin1: Latin1Codec = {
  decode: (bytes, start, end) => asBuffer(bytes).toString('latin1', start, end),
  encode: (text, bytes, at) => {
    asBuffer(bytes).write(text, at, 'latin1');
  },
};

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Uses the private `methods` if they pass a trial (70 ns per call, whatever the length), and the public API otherwise. */
export function fastestLatin1(methods: object = Buffer.prototype): Latin1Codec {
  const { latin1Slice, latin1Write } = methods as PrivateMethods;
  const codec: Latin1Codec = {
    decode: (bytes, start, end) => latin1Slice.call(bytes, start, end),
    encode: (text, bytes, at) => {
      latin1Write.call(bytes, text, at, text.length);
    },
  };
  return passesTrial(codec) ? codec : publicLatin1;
}

function passesTrial(codec: Latin1Codec): boolean {
  const text = 'a\x00\x80\xff';
  try {
    return [ArrayBuffer, SharedArrayBuffer].every((Memory) => {
      const bytes = new Uint8Array(new Memory(8), 1);
      codec.encode(text, bytes, 2);
      return bytes.join() === '0,0,97,0,128,255,0' && codec.decode(bytes, 2, 6) === text;
    });
  } catch {
    return false;
  }
}
