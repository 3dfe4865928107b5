/** An error or a warning of a member. The manual explains the codes, which are stable. */
export class MemberError extends Error {
  override readonly name = 'MemberError';
  readonly code:
    | 'BAD_OPTION'
    | 'BAD_ARGUMENT'
    | 'BAD_STATE_FILE'
    | 'CLOSED'
    | 'LEAVE_FAILED'
    | 'WAITING_FOR_SEEDS'
    | 'NO_MAJORITY'
    | 'FEW_VOTERS'
    | 'OTHER_CLUSTER'
    | 'SLOW_LINK'
    | 'SAVE_FAILED'
    | 'STORE_FAILED'
    | 'NOT_READY'
    | 'DATA_KEPT'
    | 'DATA_CONFLICT'
    | 'NO_OWNER'
    | 'NO_HANDLER'
    | 'HANDLER_FAILED'
    | 'OUTCOME_UNKNOWN';

  constructor(code: MemberError['code'], message: string, cause?: unknown) {
    super(
      cause instanceof Error ? `${message}: ${cause.message}` : message,
      cause === undefined ? {} : { cause },
    );
    this.code = code;
  }
}
