/**
 * What a handler returns. The server writes it in the client's version of RESP.
 *
 * | value | RESP3 | RESP2 |
 * |---|---|---|
 * | a string (as UTF-8), bytes | bulk string | bulk string |
 * | a safe integer, a bigint of 64 bits | integer | integer |
 * | another number | double | bulk string |
 * | a boolean | boolean | 1 or 0 |
 * | a `Map`; a plain object, without its undefined members | map | flat array |
 */
export type Reply =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | readonly Reply[]
  | ReadonlyMap<Reply, Reply>
  | { readonly [name: string]: Reply | undefined }
  | CommandError
  | TypedReply;

/** A reply that no plain value expresses. Make it with {@link reply}. */
export type TypedReply =
  | { readonly kind: 'status'; readonly text: string }
  | { readonly kind: 'double'; readonly value: number }
  | { readonly kind: 'array'; readonly length: number; readonly items: Iterable<Reply> };

/** Makes the replies that no plain value expresses. */
export const reply = {
  /** A simple string, such as `OK`. */
  status: (text: string): TypedReply => ({ kind: 'status', text }),
  /** A double, also if the number is whole. */
  double: (value: number): TypedReply => ({ kind: 'double', value }),
  /** An array whose items are written as they are produced, so that millions need no room on the JavaScript heap. */
  array: (length: number, items: Iterable<Reply>): TypedReply => ({ kind: 'array', length, items }),
};

/**
 * An error for the client. Its message begins with a code, such as `ERR`. Throw it, or put it into an array. The server takes any other
 * exception for a bug, and also logs it.
 */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  /** The server goes by this code, because it has its own copy of the class. */
  readonly code = 'COMMAND_ERROR';
}
