import { recognizeCopies } from '@slotmesh/resp/internal';

/** An error reply to a command that was sent with `call`. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  /** The first word of the reply, such as `WRONGTYPE` or `MOVED`. */
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }

  static {
    recognizeCopies(CommandError, 'CommandError');
  }
}
