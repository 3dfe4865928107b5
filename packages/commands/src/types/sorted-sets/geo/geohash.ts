// Positions as scores. Longitude and latitude are each divided into 2^26 cells; the bits of both numbers alternate in the score.
// So the positions in one square of a grid have scores in one range.
//
// Scores may be any numbers, because the commands of sorted sets set them as well. A score is read as an integer of 64 bits.

export const LONGITUDE_MAX = 180;
/** Where the map of the Mercator projection ends that web maps use. */
export const LATITUDE_MAX = 85.05112878;
/** Bits of each coordinate in a score. */
export const STEPS_MAX = 26;
/** Latitudes of standard geohashes. */
const POLE = 90;
const HALF_BITS = 13;
const HALF_MASK: number = 2 ** HALF_BITS - 1;
const UINT32_COUNT = 2 ** 32;
const ALPHABET = '0123456789bcdefghjkmnpqrstuvwxyz';
/** A standard geohash has 11 characters of 5 bits. The 52 bits of a score are enough for 10. */
const GEOHASH: Uint8Array = new Uint8Array(11).fill(ALPHABET.charCodeAt(0));
const GEOHASH_HALF_BITS = 25;

export interface Position {
  readonly longitude: number;
  readonly latitude: number;
}

/** A cell of the grid with 2^steps cells in each direction. */
export interface Cell {
  readonly x: number;
  readonly y: number;
  readonly steps: number;
}

export interface CellBounds {
  readonly west: number;
  readonly east: number;
  readonly south: number;
  readonly north: number;
}

/** The cell with a position. */
export function cellAt(
  { longitude, latitude }: Position,
  steps: number,
  latitudeMax: number = LATITUDE_MAX,
): Cell {
  const cells = 1 << steps;
  const x = ((longitude + LONGITUDE_MAX) / (2 * LONGITUDE_MAX)) * cells;
  const y = ((latitude + latitudeMax) / (2 * latitudeMax)) * cells;
  return { x: Math.trunc(x), y: Math.trunc(y), steps };
}

export function boundsOf({ x, y, steps }: Cell): CellBounds {
  const cells = 1 << steps;
  return {
    west: edgeOf(x, cells, LONGITUDE_MAX),
    east: edgeOf(x + 1, cells, LONGITUDE_MAX),
    south: edgeOf(y, cells, LATITUDE_MAX),
    north: edgeOf(y + 1, cells, LATITUDE_MAX),
  };
}

/** Where cell `i` begins, in degrees from `-limit` to `limit`. */
function edgeOf(i: number, cells: number, limit: number): number {
  return -limit + ((i >>> 0) / cells) * 2 * limit;
}

/** The lowest score of a cell. The scores of the next cell begin {@link scoresPerCell} higher. */
export function scoreOf({ x, y, steps }: Cell): number {
  const high = 2 * spread(x >>> HALF_BITS) + spread(y >>> HALF_BITS);
  const low = 2 * spread(x & HALF_MASK) + spread(y & HALF_MASK);
  return (high * (1 << STEPS_MAX) + low) * scoresPerCell(steps);
}

export function scoresPerCell(steps: number): number {
  const side = 1 << (STEPS_MAX - steps);
  return side * side;
}

/** The center of the cell that a score stands for. */
export function positionOf(score: number): Position {
  const isPlain = score >= 0 && score <= Number.MAX_SAFE_INTEGER;
  const high = isPlain ? (score / UINT32_COUNT) | 0 : wordsOf(score)[0] | 0;
  const low = isPlain ? score | 0 : wordsOf(score)[1] | 0;
  return {
    longitude: centerOf(gather(low >>> 1) | (gather(high >>> 1) << 16), LONGITUDE_MAX),
    latitude: centerOf(gather(low) | (gather(high) << 16), LATITUDE_MAX),
  };
}

/** The standard geohash of a position, whose latitudes reach from pole to pole. Valid until the next call. */
export function geohashOf(position: Position): Uint8Array {
  const score = scoreOf(cellAt(position, STEPS_MAX, POLE));
  const high = (score / (4 << GEOHASH_HALF_BITS)) | 0;
  const low = score >> 2;
  for (let i = 0, shift = GEOHASH_HALF_BITS - 5; shift >= 0; i++, shift -= 5) {
    GEOHASH[i] = ALPHABET.charCodeAt((high >> shift) & 31);
    GEOHASH[i + 5] = ALPHABET.charCodeAt((low >> shift) & 31);
  }
  return GEOHASH;
}

function centerOf(i: number, limit: number): number {
  const cells = 1 << STEPS_MAX;
  const center = (edgeOf(i, cells, limit) + edgeOf(i + 1, cells, limit)) / 2;
  return Math.min(Math.max(center, -limit), limit);
}

/** Moves the low 16 bits of a number to the even bits. */
function spread(value: number): number {
  let bits = value & 0xffff;
  bits = (bits | (bits << 8)) & 0x00ff00ff;
  bits = (bits | (bits << 4)) & 0x0f0f0f0f;
  bits = (bits | (bits << 2)) & 0x33333333;
  return (bits | (bits << 1)) & 0x55555555;
}

/** The number that the even bits of a word are. */
function gather(word: number): number {
  let bits = word & 0x55555555;
  bits = (bits | (bits >>> 1)) & 0x33333333;
  bits = (bits | (bits >>> 2)) & 0x0f0f0f0f;
  bits = (bits | (bits >>> 4)) & 0x00ff00ff;
  return (bits | (bits >>> 8)) & 0xffff;
}

/** The high and the low word of a score as an integer. */
function wordsOf(score: number): [high: number, low: number] {
  // As x86 processors convert numbers that do not fit.
  if (score >= 2 ** 64) return [0, 0];
  if (!(score >= -(2 ** 63))) return [0x80000000, 0];
  const bits = BigInt.asUintN(64, BigInt(Math.trunc(score)));
  return [Number(bits >> 32n), Number(bits & 0xffffffffn)];
}
