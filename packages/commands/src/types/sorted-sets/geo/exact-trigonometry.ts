// Sine, cosine and arc sine, rounded to the nearest double. `Math.sin` and the others may differ from that in the last digit, and
// differ between engines. The C library that Redis uses nearly always gives the nearest double.
//
// Each result is computed as the sum of two doubles, which together have about 100 bits.

type Sum = readonly [high: number, low: number];

/** Multiplying with this and subtracting divides a double into two halves of its bits. */
const HALVING = 2 ** 27 + 1;
/** Further terms of a series do not change the result. */
const NEGLIGIBLE: number = 2 ** -100;

/** For angles from -π to π. */
export function sine(angle: number): number {
  const [high, low] = exactSine(angle);
  return high + low;
}

/** For angles from -π to π. */
export function cosine(angle: number): number {
  // cos(x) = 1 - 2 sin²(x / 2)
  const half = exactSine(angle / 2);
  const [high, low] = times(half, half);
  const [result, rest] = plus([1, 0], [-2 * high, -2 * low]);
  return result + rest;
}

export function arcSine(value: number): number {
  // One step of Newton's method from a result that is almost right.
  const angle = Math.asin(value);
  const slope = Math.cos(angle);
  if (slope === 0) return angle;
  const [high, low] = exactSine(angle);
  return angle + (value - high - low) / slope;
}

/** The sum of x - x³/3! + x⁵/5! - ... */
function exactSine(angle: number): Sum {
  const square = times([angle, 0], [angle, 0]);
  let term: Sum = [angle, 0];
  let sum: Sum = term;
  for (let k = 2; Math.abs(term[0]) > NEGLIGIBLE; k += 2) {
    term = dividedBy(times(term, square), -k * (k + 1));
    sum = plus(sum, term);
  }
  return sum;
}

function plus(a: Sum, b: Sum): Sum {
  const sum = a[0] + b[0];
  const part = sum - a[0];
  return normal(sum, a[0] - (sum - part) + (b[0] - part) + a[1] + b[1]);
}

function times(a: Sum, b: Sum): Sum {
  const [high, low] = product(a[0], b[0]);
  return normal(high, low + a[0] * b[1] + a[1] * b[0]);
}

function dividedBy(a: Sum, divisor: number): Sum {
  const quotient = a[0] / divisor;
  const [high, low] = product(quotient, divisor);
  return normal(quotient, (a[0] - high - low + a[1]) / divisor);
}

/** The exact product of two doubles. */
function product(a: number, b: number): Sum {
  const high = a * b;
  const [aHigh, aLow] = halves(a);
  const [bHigh, bLow] = halves(b);
  return [high, aHigh * bHigh - high + aHigh * bLow + aLow * bHigh + aLow * bLow];
}

function halves(value: number): Sum {
  const scaled = HALVING * value;
  const high = scaled - (scaled - value);
  return [high, value - high];
}

/** Moves to `high` what it can hold of the sum. */
function normal(high: number, low: number): Sum {
  const sum = high + low;
  return [sum, low - (sum - high)];
}
