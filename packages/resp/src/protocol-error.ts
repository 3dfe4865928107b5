import { recognizeCopies } from './recognize-copies.ts';

/** What violates the protocol. The codes are stable, for use by programs. */
export type ProtocolErrorCode =
  /** The first line of a command has no valid number of arguments, or more than the limit. */
  | 'INVALID_MULTIBULK_LENGTH'
  /** More arguments than a client may send before it has authenticated. */
  | 'UNAUTHENTICATED_MULTIBULK_LENGTH'
  /** The first line of a command is too long. */
  | 'MULTIBULK_COUNT_TOO_LONG'
  /** The length of a string is not a valid number, or exceeds the limit. */
  | 'INVALID_BULK_LENGTH'
  /** A longer string than a client may send before it has authenticated. */
  | 'UNAUTHENTICATED_BULK_LENGTH'
  /** The line with the length of a string is too long. */
  | 'BULK_COUNT_TOO_LONG'
  /** An argument does not begin with `$`. */
  | 'EXPECTED_BULK'
  /** A length or a string of a command is not followed by CR and LF. */
  | 'INVALID_CRLF'
  /** An inline command is too long. */
  | 'INLINE_TOO_LONG'
  /** An inline command has unbalanced quotes. */
  | 'UNBALANCED_QUOTES'
  /** The arguments of a command exceed the limit together. */
  | 'COMMAND_TOO_LONG'
  /** A reply begins with a byte that is not a type. */
  | 'UNKNOWN_TYPE'
  /** The value of a reply is not valid for its type, or an argument that is read as text is not UTF-8. */
  | 'INVALID_VALUE'
  /** A line of a reply is too long. */
  | 'LINE_TOO_LONG'
  /** The aggregates of a reply are nested too deep. */
  | 'NESTED_TOO_DEEP'
  /** A valid element in a place where it is not allowed. */
  | 'MISPLACED'
  /** The stream has ended inside a command or a reply. */
  | 'TRUNCATED';

/**
 * The peer violated the protocol. The rest of the stream cannot be read, so close the connection. Each character of the
 * message stands for one byte (Latin-1), because the message may quote the peer. Answer with `ReplyWriter.protocolError`.
 */
export class ProtocolError extends Error {
  static {
    recognizeCopies(ProtocolError, 'ProtocolError');
  }

  override readonly name = 'ProtocolError';
  readonly code: ProtocolErrorCode;

  constructor(code: ProtocolErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
