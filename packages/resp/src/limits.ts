/**
 * Limits for one command. Lengths are checked when they are announced, before memory is allocated. Buffers grow only with
 * the bytes that have arrived.
 */
export interface CommandLimits {
  /** The longest argument in bytes (`proto-max-bulk-len`). */
  readonly bulkBytesMax: number;
  /** The maximum number of arguments, including the command's name. */
  readonly argumentsMax: number;
  /** The longest inline command, and the longest line with a count or a length, in bytes. */
  readonly inlineBytesMax: number;
  /** The longest command in bytes (`client-query-buffer-limit`). Default 1 GiB, maximum 2 GiB - 1. */
  readonly commandBytesMax?: number;
  /** Whether errors say that the limits apply because the client has not authenticated. */
  readonly unauthenticated?: boolean;
}

/** The limits of Redis 7.0 in its default configuration. */
export const DEFAULT_COMMAND_LIMITS: CommandLimits = {
  bulkBytesMax: 512 * 1024 * 1024,
  argumentsMax: 2 ** 31 - 1,
  inlineBytesMax: 64 * 1024,
  commandBytesMax: 1024 * 1024 * 1024,
};

/** The limits for a client that must authenticate first: enough for AUTH and HELLO. */
export const UNAUTHENTICATED_COMMAND_LIMITS: CommandLimits = {
  ...DEFAULT_COMMAND_LIMITS,
  bulkBytesMax: 16 * 1024,
  argumentsMax: 10,
  unauthenticated: true,
};

/** Limits for one reply. */
export interface ReplyLimits {
  /** The longest string in bytes. Applies to the sum of all parts of a streamed string. */
  readonly bulkBytesMax: number;
  /** The longest line in bytes: a status, an error, a number. */
  readonly lineBytesMax: number;
  /** The maximum number of elements of one aggregate. Keys and values of a map count separately. */
  readonly elementsMax: number;
  /** The maximum nesting depth of aggregates. */
  readonly depthMax: number;
}

/** Strings as long as servers accept, arrays as long as JavaScript allows, and deeper nesting than real replies have. */
export const DEFAULT_REPLY_LIMITS: ReplyLimits = {
  bulkBytesMax: 512 * 1024 * 1024,
  lineBytesMax: 1024 * 1024,
  elementsMax: 2 ** 32 - 1,
  depthMax: 128,
};

/**
 * The limits, with the default for each that is left out. A number may be given as text, as environment variables have it.
 * @throws TypeError that names a limit which is not a number from 0 on
 */
export function limitsOf<T extends object>(defaults: T, given: Partial<T> | undefined): T {
  if (!given || given === defaults) return defaults;
  if (typeof given !== 'object') throw new TypeError('limits must be an object');
  let limits = given;
  for (const name in defaults) {
    const value: unknown = given[name] ?? defaults[name];
    const limit = typeof value === 'number' ? value : Number(String(value).trim() || Number.NaN);
    if (!(limit >= 0)) throw new TypeError(`limits.${name} must be a number from 0 on`);
    if (limit !== limits[name]) limits = { ...limits, [name]: limit };
  }
  return limits as T;
}
