// Lua strings are JavaScript strings, and those are shorter than the longest value that a client may store.

import { LuaError } from '@slotmesh/lua';
import { latin1 } from '../bytes/bytes.ts';

/** The longest string of V8 on 64 bits: 24 bytes less than 512 MiB. */
const TEXT_BYTES_MAX = 2 ** 29 - 24;

/** Node.js keeps the characters of a longer string from a buffer outside of the heap. */
const HEAP_TEXT_BYTES_MAX = 1024 * 1024;
/** What a string takes besides its characters, with its place in a table. */
export const TEXT_OVERHEAD_BYTES = 40;

/** What {@link luaText} takes on the JavaScript heap for this many bytes. */
export function heapBytesOfText(length: number): number {
  return TEXT_OVERHEAD_BYTES + (length > HEAP_TEXT_BYTES_MAX ? 0 : length);
}

/** `bytes[start, end)` as a Lua string. Throws a {@link LuaError} if it is too long, so that only the script fails. */
export function luaText(bytes: Uint8Array, start: number, end: number): string {
  if (end - start <= TEXT_BYTES_MAX) return latin1(bytes, start, end);
  throw new LuaError(`a string in a script has at most ${TEXT_BYTES_MAX} bytes`);
}
