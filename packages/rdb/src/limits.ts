/**
 * Limits for one item of the input. They apply to files and to payloads from clients, because a checksum does not prove
 * that the author can be trusted.
 */
export interface RdbLimits {
  /** The longest string in bytes, also after unpacking. */
  readonly stringBytesMax: number;
  /** The largest value in bytes, as stored. Also the limit for the sum of its unpacked strings. */
  readonly valueBytesMax: number;
  /** The maximum number of elements of a value: members, fields, stream entries with their fields, pending entries. */
  readonly elementsMax: number;
}

/** Strings as long as Redis allows by default, and collections as large as a JavaScript heap can hold. */
export const DEFAULT_RDB_LIMITS: RdbLimits = {
  stringBytesMax: 512 * 1024 * 1024,
  valueBytesMax: 2 ** 30,
  elementsMax: 2 ** 24,
};

/** The limits, with the default for each that is left out. @throws TypeError that names a limit which is not a number from 0 on */
export function rdbLimitsOf(given: Partial<RdbLimits> | undefined): RdbLimits {
  if (!given) return DEFAULT_RDB_LIMITS;
  if (typeof given !== 'object') throw new TypeError('limits must be an object');
  return {
    stringBytesMax: limitOf('stringBytesMax', given.stringBytesMax),
    valueBytesMax: limitOf('valueBytesMax', given.valueBytesMax),
    elementsMax: limitOf('elementsMax', given.elementsMax),
  };
}

function limitOf(name: keyof RdbLimits, given: unknown): number {
  const limit = Number(given ?? DEFAULT_RDB_LIMITS[name]);
  if (limit >= 0) return limit;
  throw new TypeError(`limits.${name} must be a number from 0 on`);
}
