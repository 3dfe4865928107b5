// Prints a double as Valkey 9 and Redis 8 do: with the fewest digits that give the same number again.
//
// Their algorithm (Grisu2) misses the shortest or the closest text for about one number in a thousand. Both texts then mean the same double.

/** Whole numbers up to this size are written with all their digits. */
const INTEGER_MAX = 2 ** 62;
/** A larger whole number has an exponent if more zeros than this follow its digits. */
const ZEROS_MAX = 7;
/** A fraction with more decimals than this has an exponent, unless it is in the range below. */
const DECIMALS_MAX = 6;
const PLAIN_MIN = 1e-3;
const PLAIN_END = 1e4;

/** The shortest text of a double, or `inf`, `-inf` or `nan`. */
export function formatDouble(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf';
  if (Object.is(value, -0)) return '-0';
  const size = Math.abs(value);
  if (Number.isSafeInteger(value) || (size >= PLAIN_MIN && size < PLAIN_END)) return String(value);
  if (Number.isInteger(value) && size <= INTEGER_MAX) return BigInt(value).toString();
  const scientific = value.toExponential();
  const [mantissa, exponent] = scientific.split('e');
  const digits = mantissa.replace('.', '');
  const decimals = digits.length - (value < 0 ? 2 : 1) - Number(exponent);
  if (decimals > DECIMALS_MAX || decimals < -ZEROS_MAX) return scientific;
  return decimals > 0 ? String(value) : digits + '0'.repeat(-decimals);
}
