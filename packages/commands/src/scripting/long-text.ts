// Lua strings are JavaScript strings, and those are shorter than the longest value that a client may store.

import { LuaError } from '@slotmesh/lua';
import { latin1 } from '../bytes/bytes.ts';

/** The longest string of V8 on 64 bits: 24 bytes less than 512 MiB. */
const TEXT_BYTES_MAX = 2 ** 29 - 24;

/** `bytes[start, end)` as a Lua string. Throws a {@link LuaError} if it is too long, so that only the script fails. */
export function luaText(bytes: Uint8Array, start: number, end: number): string {
  if (end - start <= TEXT_BYTES_MAX) return latin1(bytes, start, end);
  throw new LuaError(`a string in a script has at most ${TEXT_BYTES_MAX} bytes`);
}
