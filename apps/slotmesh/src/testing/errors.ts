/** Why a method of a server or cluster in a test has failed. */
export type TestingErrorCode =
  /** The cluster does not serve all slots. The message says what is missing. */
  | 'NOT_HEALED'
  /** The server cannot do this in its present state: it is down or paused, or no replica. */
  | 'WRONG_STATE'
  /** It could not start again with what it has saved. */
  | 'NOT_STARTED'
  /** The connection was closed before the reply came. */
  | 'NO_REPLY'
  /** `testExtension` has found a fault. */
  | 'EXTENSION_FAILED'
  /** It was stopped before. */
  | 'STOPPED';

/** A server or cluster in a test could not do what was asked for. Wrong options and arguments are a `TypeError`. */
export class TestingError extends Error {
  override readonly name = 'TestingError';
  /** The reason, for programs. */
  readonly code: TestingErrorCode;

  constructor(code: TestingErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
