// Converts between integers and text. Files store short decimal strings as numbers.

/** The length of the longest 32-bit integer as text. */
const INT32_TEXT_MAX = 11;
/** Means that a text is not an integer. */
export const NO_INTEGER: number = 2 ** 31;

const ZERO = 0x30;
const MINUS = 0x2d;
const POINT = 0x2e;
/** Integers with this many digits are exact in a double. */
const EXACT_DIGITS = 15;

/**
 * Parses `bytes[start, end)` as a 32-bit integer. Returns {@link NO_INTEGER} for any other text, including integers with
 * leading zeros, a plus sign or `-0`, because those would not be restored exactly.
 */
export function parseInt32(bytes: Uint8Array, start: number, end: number): number {
  const length = end - start;
  if (length === 0 || length > INT32_TEXT_MAX) return NO_INTEGER;
  const isNegative = bytes[start] === MINUS;
  let at = isNegative ? start + 1 : start;
  const first = bytes[at] - ZERO;
  if (at === end || !(first >= 0 && first <= 9)) return NO_INTEGER;
  if (first === 0) return length === 1 ? 0 : NO_INTEGER;
  let value = 0;
  for (; at < end; at++) {
    const digit = bytes[at] - ZERO;
    if (!(digit >= 0 && digit <= 9)) return NO_INTEGER;
    value = value * 10 + digit;
  }
  if (isNegative) value = -value;
  return value === (value | 0) ? value : NO_INTEGER;
}

/** The digits of the greatest integer of 64 bits. The least one ends with 8. */
const INT64_MAX_DIGITS: Uint8Array = asciiBytes('9223372036854775807');

/** Whether `bytes[start, end)` is the text of an integer of 64 bits, as it would be printed. */
export function isInt64Text(bytes: Uint8Array, start: number, end: number): boolean {
  const isNegative = bytes[start] === MINUS;
  const first = isNegative ? start + 1 : start;
  const digits = end - first;
  if (digits <= 0 || digits > INT64_MAX_DIGITS.length) return false;
  if (bytes[first] === ZERO) return digits === 1 && !isNegative;
  for (let at = first; at < end; at++) {
    if (!(bytes[at] >= ZERO && bytes[at] <= ZERO + 9)) return false;
  }
  if (digits < INT64_MAX_DIGITS.length) return true;
  for (let i = 0; i < digits; i++) {
    const last = isNegative && i === digits - 1 ? 1 : 0;
    const difference = bytes[first + i] - INT64_MAX_DIGITS[i] - last;
    if (difference !== 0) return difference < 0;
  }
  return true;
}

/** The decimal digits of an integer. */
export function integerBytes(value: number | bigint): Uint8Array {
  return asciiBytes(String(value));
}

/** Converts ASCII text to bytes. */
export function asciiBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

/** Converts bytes to text, with one character per byte. */
export function asciiText(bytes: Uint8Array, start: number, end: number): string {
  let text = '';
  for (let i = start; i < end; i++) text += String.fromCharCode(bytes[i]);
  return text;
}

/** The value of a few digits with a point among them, which is exact before the only division. -1 for any other text. */
function shortDecimal(bytes: Uint8Array, start: number, end: number): number {
  if (end - start > EXACT_DIGITS) return -1;
  let digits = 0;
  let divisor = 0;
  for (let at = start; at < end; at++) {
    const digit = bytes[at] - ZERO;
    if (digit >= 0 && digit <= 9) {
      digits = digits * 10 + digit;
      divisor *= 10;
    } else if (bytes[at] === POINT && divisor === 0) divisor = 1;
    else return -1;
  }
  return divisor > 1 ? digits / divisor : -1;
}

/** Parses a double like strtod in C, in the forms that printf writes. NaN if it is invalid. */
export function parseScore(bytes: Uint8Array, start: number, end: number): number {
  if (end - start > 512) return Number.NaN;
  const short = shortDecimal(bytes, start, end);
  if (short >= 0) return short;
  const text = asciiText(bytes, start, end);
  if (/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text)) return Number(text);
  const infinite = /^([+-]?)inf(inity)?$/i.exec(text);
  if (infinite === null) return Number.NaN;
  return infinite[1] === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
}
