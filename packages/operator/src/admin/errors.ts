/** Why an operation was refused or has failed. The codes are stable, for use by programs. */
export type AdminErrorCode =
  /** A name fits no node, or several. */
  | 'UNKNOWN_NODE'
  /** Slots have no owner, or several. */
  | 'BROKEN_CLUSTER'
  /** The operation would lose data, or does not fit the state of the nodes. */
  | 'REFUSED'
  /** A step has not had its effect within `patienceMs`. */
  | 'TIMED_OUT'
  /** A backup is incomplete or damaged, or cannot be taken. */
  | 'BAD_BACKUP';

/** An operation was refused or has failed. The message says what to do. */
export class AdminError extends Error {
  override readonly name = 'AdminError';
  readonly code: AdminErrorCode;

  constructor(code: AdminErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

export function refuse(message: string): never {
  throw new AdminError('REFUSED', message);
}
