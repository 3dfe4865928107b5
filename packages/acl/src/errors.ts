import { recognizeCopies } from '@slotmesh/resp/internal';

/** A name, a rule or a file is wrong. Nothing has changed. The message never contains a password. */
export class AclError extends Error {
  static {
    recognizeCopies(AclError, 'AclError');
  }

  override readonly name = 'AclError';
  readonly code: 'BAD_NAME' | 'BAD_RULE' | 'UNKNOWN_COMMAND' | 'BAD_FILE' | 'REFUSED';
  /** The cause without the rule. Logs should show only this: a rule that is not understood may be a mistyped password. */
  readonly reason: string;

  constructor(code: AclError['code'], reason: string, message: string = reason) {
    super(message);
    this.code = code;
    this.reason = reason;
  }
}

export function badRule(reason = 'Syntax error'): AclError {
  return new AclError('BAD_RULE', reason);
}
