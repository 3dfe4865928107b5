// Prints a double as Valkey 9 and Redis 8 do: with the fewest digits that give the same number again.
//
// Their algorithm (Grisu2) misses the shortest or the closest text for about one number in a thousand. Both texts then mean the same double.

import { writeCount } from './bytes.ts';
import { writeLatin1 } from './latin1.ts';

/** Whole numbers up to this size are written with all their digits. */
const INTEGER_MAX = 2 ** 62;
/** A larger whole number has an exponent if more zeros than this follow its digits. */
const ZEROS_MAX = 7;
/** A fraction with more decimals than this has an exponent, unless it is in the range below. */
const DECIMALS_MAX = 6;
const PLAIN_MIN = 1e-3;
const PLAIN_END = 1e4;
/** Below this size, millionths have at most 15 digits, so no other text of their length means the same double. */
const SHORT_END = 1e9;
const MILLION = 1e6;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;

/** The room that {@link writeDouble} needs. */
export const DOUBLE_BYTES_MAX = 32;

/** Writes the text of {@link formatDouble} at `at`, and returns its end. A number with few decimals needs no string. */
export function writeDouble(bytes: Uint8Array, at: number, value: number): number {
  const size = Math.abs(value);
  const millionths = Math.floor(size * MILLION + 0.5);
  if (!(size > 0 && size < SHORT_END && millionths / MILLION === size)) {
    const text = formatDouble(value);
    writeLatin1(bytes, at, text);
    return at + text.length;
  }
  const whole = size | 0;
  bytes[at] = MINUS;
  const point = writeCount(bytes, value < 0 ? at + 1 : at, whole);
  if (whole === size) return point;
  // A leading 1 keeps the zeros behind the point, which then takes its place.
  let end = writeCount(bytes, point, (MILLION + millionths - whole * MILLION) | 0);
  bytes[point] = POINT;
  while (bytes[end - 1] === ZERO) end--;
  return end;
}

/** The shortest text of a double, or `inf`, `-inf` or `nan`. */
export function formatDouble(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf';
  if (Object.is(value, -0)) return '-0';
  const size = Math.abs(value);
  if (Number.isSafeInteger(value) || (size >= PLAIN_MIN && size < PLAIN_END)) return String(value);
  if (!Number.isInteger(value)) {
    const text = String(value);
    const isPlain = size >= 1 / MILLION && text.length - text.indexOf('.') - 1 <= DECIMALS_MAX;
    return isPlain ? text : value.toExponential();
  }
  if (size <= INTEGER_MAX) return BigInt(value).toString();
  const scientific = value.toExponential();
  const [mantissa, exponent] = scientific.split('e');
  const digits = mantissa.replace('.', '');
  const zeros = Number(exponent) + (value < 0 ? 2 : 1) - digits.length;
  return zeros > ZEROS_MAX ? scientific : digits + '0'.repeat(zeros);
}
