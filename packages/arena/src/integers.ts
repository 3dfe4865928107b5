// Hot path: integers of 64 bits and their decimal forms; bench in commands/bench/execute.bench.ts.

/** Digits are written in groups that fit into 32 bits. */
const GROUP_DIGITS = 9;
const GROUP_LIMIT = 1e9;
const INT64_MAX = 9_223_372_036_854_775_807n;
const INT64_MIN = -9_223_372_036_854_775_808n;

/**
 * The integer of 64 bits that `bytes[start, end)` is the decimal form of, without blanks, plus sign or leading zeros: a number where it is
 * exact, else a bigint; null for everything else.
 */
export function parseInteger(
  bytes: Uint8Array,
  start: number,
  end: number,
): number | bigint | null {
  let at = start;
  const negative = at < end && bytes[at] === 0x2d;
  if (negative) at++;
  const digits = end - at;
  if (digits === 0) return null;
  if (bytes[at] === 0x30) return digits === 1 && !negative ? 0 : null;
  if (digits > 19) return null;
  let value = 0;
  for (; at < end; at++) {
    const digit = bytes[at] - 0x30;
    if (digit < 0 || digit > 9) return null;
    value = value * 10 + digit;
  }
  if (value > Number.MAX_SAFE_INTEGER) return parseBigInt(bytes, start, end);
  return negative ? -value : value;
}

function parseBigInt(bytes: Uint8Array, start: number, end: number): bigint | null {
  let text = '';
  for (let i = start; i < end; i++) text += String.fromCharCode(bytes[i]);
  const value = BigInt(text);
  return value > INT64_MAX || value < INT64_MIN ? null : value;
}

/** How many characters the decimal form of an integer has. A number must be a safe integer. */
export function integerLength(value: number | bigint): number {
  if (typeof value !== 'number') return String(value).length;
  const size = Math.abs(value);
  let length = value < 0 ? 2 : 1;
  for (let limit = 10; size >= limit; limit *= 10) length++;
  return length;
}

/** Writes the decimal form of an integer, which has `length` characters. A non-negative `number` with fewer digits gets leading zeros. */
export function writeInteger(
  bytes: Uint8Array,
  start: number,
  length: number,
  value: number | bigint,
): void {
  const end = start + length;
  if (typeof value !== 'number') {
    const text = String(value);
    for (let i = 0; i < length; i++) bytes[start + i] = text.charCodeAt(i);
  } else if (value < 0) {
    bytes[start] = 0x2d;
    writeInteger(bytes, start + 1, length - 1, -value);
  } else if (length <= GROUP_DIGITS) writeDigits(bytes, start, end, value);
  else {
    const high = Math.floor(value / GROUP_LIMIT);
    writeDigits(bytes, start, end - GROUP_DIGITS, high);
    writeDigits(bytes, end - GROUP_DIGITS, end, value - high * GROUP_LIMIT);
  }
}

/** Fills `bytes[start, end)` with the digits of a number below {@link GROUP_LIMIT}, with leading zeros. */
function writeDigits(bytes: Uint8Array, start: number, end: number, value: number): void {
  let rest = value | 0;
  for (let at = end - 1; at >= start; at--) {
    const tenth = (rest / 10) | 0;
    bytes[at] = 0x30 + rest - 10 * tenth;
    rest = tenth;
  }
}
