// The numbers of INCRBYFLOAT and of timeouts in seconds. Redis computes them in the 80-bit format of x86 processors: 64 bits of
// mantissa, exponents to 16,383. Here they are integers times powers of two, rounded as that format rounds (to the nearest, ties to even),
// so every digit is the same.

const MANTISSA_BITS = 64;
/** Exponent of the last bit of the mantissa. */
const EXPONENT_MAX = 16_383 - (MANTISSA_BITS - 1);
const EXPONENT_MIN = -16_445;
/** Digits after the point. */
const DECIMALS = 17;
/** Longer texts are no numbers. */
const TEXT_LENGTH_MAX = 5 * 1024 - 1;
/** Beyond these powers of ten every number is infinite, or zero. */
const DECIMAL_EXPONENT_MAX = 20_000;

const DECIMAL = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/;
const HEXADECIMAL = /^([+-]?)0[xX]([\da-fA-F]*)(?:\.([\da-fA-F]*))?(?:[pP]([+-]?\d+))?$/;
const INFINITE = /^([+-]?)inf(?:inity)?$/i;

const ZERO_DIGIT = 0x30;

/** Remembers the results for small arguments, because each step with a bigint allocates. */
function tabulated(compute: (n: number) => bigint): (n: number) => bigint {
  const known: (bigint | undefined)[] = Array.from({ length: 256 });
  return (n) => {
    if (n >= known.length) return compute(n);
    known[n] ??= compute(n);
    return known[n];
  };
}
const big = tabulated(BigInt);
const powerOfTwo = tabulated((n) => 1n << BigInt(n));
const powerOfFive = tabulated((n) => 5n ** BigInt(n));

/** `mantissa * 2 ** exponent`. Infinities have a mantissa of 1 or -1 and an infinite exponent. */
export class LongDouble {
  static readonly ZERO: LongDouble = new LongDouble(0n, 0);

  /** The greatest finite number. */
  static readonly MAX: LongDouble = new LongDouble(
    (1n << BigInt(MANTISSA_BITS)) - 1n,
    EXPONENT_MAX,
  );

  readonly #mantissa: bigint;
  readonly #exponent: number;

  private constructor(mantissa: bigint, exponent: number) {
    this.#mantissa = mantissa;
    this.#exponent = exponent;
  }

  /** As the C library's `strtold` reads the whole text; null where it is no number, NaN, too large or too small. */
  static parse(text: string): LongDouble | null {
    if (text.length === 0 || text.length > TEXT_LENGTH_MAX) return null;
    const decimal = DECIMAL.exec(text);
    if (decimal !== null) return parsed(decimal, 10);
    const infinite = INFINITE.exec(text);
    if (infinite !== null) {
      return new LongDouble(infinite[1] === '-' ? -1n : 1n, Number.POSITIVE_INFINITY);
    }
    const hexadecimal = HEXADECIMAL.exec(text);
    return hexadecimal === null ? null : parsed(hexadecimal, 16);
  }

  /** The nearest number to `value * 2 ** exponent`; null where it is too large, or not zero and too small. */
  static nearest(value: bigint, exponent: number): LongDouble | null {
    if (value === 0n) return LongDouble.ZERO;
    const dropped = Math.max(0, bitLength(value) - MANTISSA_BITS, EXPONENT_MIN - exponent);
    const mantissa = roundedShift(value, dropped);
    const last = exponent + dropped;
    const isTooLarge =
      last >= EXPONENT_MAX && last + bitLength(mantissa) > EXPONENT_MAX + MANTISSA_BITS;
    return isTooLarge || mantissa === 0n ? null : new LongDouble(mantissa, last);
  }

  get isFinite(): boolean {
    return Number.isFinite(this.#exponent);
  }

  get negated(): LongDouble {
    return new LongDouble(-this.#mantissa, this.#exponent);
  }

  isBelow(other: LongDouble): boolean {
    if (!this.isFinite) return this.#mantissa < 0n && (other.isFinite || other.#mantissa > 0n);
    if (!other.isFinite) return other.#mantissa > 0n;
    const exponent = Math.min(this.#exponent, other.#exponent);
    return this.#inUnitsOf(exponent) < other.#inUnitsOf(exponent);
  }

  /** The mantissa for an exponent that is not above its own. */
  #inUnitsOf(exponent: number): bigint {
    return exponent === this.#exponent
      ? this.#mantissa
      : this.#mantissa << big(this.#exponent - exponent);
  }

  /** Null where the sum is infinite or no number. */
  plus(other: LongDouble): LongDouble | null {
    if (!Number.isFinite(this.#exponent) || !Number.isFinite(other.#exponent)) return null;
    const exponent = Math.min(this.#exponent, other.#exponent);
    return LongDouble.nearest(this.#inUnitsOf(exponent) + other.#inUnitsOf(exponent), exponent);
  }

  /** This number times a factor, rounded up to a whole number; null where that is infinite. */
  ceilingOfProduct(factor: bigint): bigint | null {
    if (!Number.isFinite(this.#exponent)) return null;
    const product = LongDouble.nearest(this.#mantissa * factor, this.#exponent);
    if (product === null) return null;
    const mantissa = product.#mantissa;
    const exponent = product.#exponent;
    return exponent >= 0 ? mantissa << BigInt(exponent) : -(-mantissa >> BigInt(-exponent));
  }

  /** Without an exponent, with at most 17 digits after the point and no zeros at the end. */
  toString(): string {
    const isNegative = this.#mantissa < 0n;
    const size = isNegative ? -this.#mantissa : this.#mantissa;
    const digits = roundedShift(size * powerOfFive(DECIMALS), -this.#exponent - DECIMALS);
    const text = digits.toString().padStart(DECIMALS + 1, '0');
    const point = text.length - DECIMALS;
    let end = text.length;
    while (end > point && text.charCodeAt(end - 1) === ZERO_DIGIT) end--;
    const whole = text.slice(0, point);
    const number = end === point ? whole : `${whole}.${text.slice(point, end)}`;
    return isNegative && number !== '0' ? `-${number}` : number;
  }
}

function parsed(match: RegExpExecArray, base: 10 | 16): LongDouble | null {
  const [, sign, whole = '', fraction = '', exponentText = '0'] = match;
  const digits = whole + fraction;
  if (digits === '') return null;
  const size = BigInt(base === 16 ? `0x${digits}` : digits);
  const numerator = sign === '-' ? -size : size;
  if (size === 0n) return LongDouble.ZERO;
  const exponent = Number(exponentText);
  if (Math.abs(exponent) > DECIMAL_EXPONENT_MAX * 4) return null;
  return base === 16
    ? LongDouble.nearest(numerator, exponent - 4 * fraction.length)
    : timesPowerOfTen(numerator, exponent - fraction.length);
}

function timesPowerOfTen(value: bigint, power: number): LongDouble | null {
  if (power >= 0) return LongDouble.nearest(value * powerOfFive(power), power);
  // A quotient with a remainder never has as many zeros in a row as the divisor has bits. With that many bits beyond the mantissa it
  // cannot look like a tie. Each factor of 5 has less than 2.5 bits.
  const shift = MANTISSA_BITS + 4 - 5 * power;
  return LongDouble.nearest((value << big(shift)) / powerOfFive(-power), power - shift);
}

/** `value / 2 ** bits`, rounded to the nearest integer, ties to even. */
function roundedShift(value: bigint, bits: number): bigint {
  if (bits <= 0) return bits === 0 ? value : value << big(-bits);
  const raised = value + powerOfTwo(bits - 1);
  const rounded = raised >> big(bits);
  return rounded << big(bits) === raised ? rounded & -2n : rounded;
}

const DOUBLE = new DataView(new ArrayBuffer(8));
const DOUBLE_BIAS = 1023;

/** The number of bits of the absolute value. */
function bitLength(value: bigint): number {
  DOUBLE.setFloat64(0, Math.abs(Number(value)));
  const high = DOUBLE.getInt32(0);
  // The exponent of the double is right, unless it may have been rounded up to a power of two or to infinity.
  if (((high << 12) | DOUBLE.getInt32(4)) !== 0) return (high >> 20) - DOUBLE_BIAS + 1;
  return (value < 0n ? -value : value).toString(2).length;
}
