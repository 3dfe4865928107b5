// Hot path: a Lua number as an argument of a command, as Valkey 9 and Redis 8 write it. redis-server 7.0 uses `%.17g`, which turns a whole
// number from 1e17 on into a text that no command takes for an integer.

/** Whole numbers up to this size are written with all their digits. */
const INTEGER_MAX = 2 ** 62;

export function numberText(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  if (Number.isNaN(value)) return '-nan';
  const size = Math.abs(value);
  if (Number.isInteger(value) && size <= INTEGER_MAX) return BigInt(value).toString();
  return (value < 0 ? '-' : '') + (size === Number.POSITIVE_INFINITY ? 'inf' : shortestText(size));
}

/** The fewest digits that give this positive number again. */
function shortestText(value: number): string {
  const scientific = value.toExponential();
  const [mantissa, exponentText] = scientific.split('e');
  const digits = mantissa.replace('.', '');
  const exponent = Number(exponentText);
  const decimals = digits.length - 1 - exponent;
  if (decimals <= 0) return decimals > -8 ? digits + '0'.repeat(-decimals) : scientific;
  if (decimals >= 7 && Math.abs(exponent) >= 4) return scientific;
  if (exponent < 0) return `0.${'0'.repeat(-exponent - 1)}${digits}`;
  return `${digits.slice(0, exponent + 1)}.${digits.slice(exponent + 1)}`;
}
