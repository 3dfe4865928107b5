// Words and numbers among the arguments. The commands take them as bytes, because each has its own errors in RedisBloom.

import { CommandError } from '@slotmesh/extension';

/** No option and no number is longer. */
const WORD_BYTES_MAX = 1024;
const DECIMAL = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/;

/** In lower case. A longer argument gives the empty word. */
export function wordOf(bytes: Uint8Array): string {
  return bytes.length > WORD_BYTES_MAX ? '' : String.fromCharCode(...bytes).toLowerCase();
}

/** A signed integer of 64 bits, rounded to a double; otherwise null. */
export function parseInteger(bytes: Uint8Array): number | null {
  const word = wordOf(bytes);
  if (!/^(0|-?[1-9]\d{0,18})$/.test(word)) return null;
  const exact = BigInt(word);
  return BigInt.asIntN(64, exact) === exact ? Number(exact) : null;
}

/** A decimal number that neither overflows nor underflows, or infinity; otherwise null. */
export function parseDouble(bytes: Uint8Array): number | null {
  const word = wordOf(bytes);
  if (/^[+-]?inf(inity)?$/.test(word)) return Number(word.replace(/i.*/, 'Infinity'));
  const number = Number(word);
  const underflows = number === 0 && /^[^e]*[1-9]/.test(word);
  return DECIMAL.test(word) && Number.isFinite(number) && !underflows ? number : null;
}

export function fail(message: string): never {
  throw new CommandError(message);
}

export function wrongArity(command: string): never {
  fail(`ERR wrong number of arguments for '${command}' command`);
}
