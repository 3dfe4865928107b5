/** What is wrong with the arguments of a plan. The codes are stable, for use by programs. */
export type PlanErrorCode =
  /** Two primaries, or two views of a cluster, with the same id. */
  | 'DUPLICATE_NODE'
  /** A slot that two of the primaries have. Repair the cluster first. */
  | 'SLOT_HAS_TWO_OWNERS'
  /** A weight, a load, a percentage or a limit that is not a finite number from 0 on. */
  | 'INVALID_NUMBER'
  /** No primary may have slots: all weights are 0. */
  | 'NO_RECEIVER'
  /** `bytesMax` without the bytes of the slots. */
  | 'BYTES_UNKNOWN'
  /** Text that is not a reply to CLUSTER NODES. */
  | 'NODES_SYNTAX';

/** Invalid arguments of a plan. */
export class PlanError extends Error {
  override readonly name = 'PlanError';
  readonly code: PlanErrorCode;

  constructor(code: PlanErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Returns the number. @throws PlanError `INVALID_NUMBER` if it is negative, infinite or not a number. */
export function checkAmount(name: string, value: number): number {
  if (typeof value === 'number' && value >= 0 && value < Number.POSITIVE_INFINITY) return value;
  throw new PlanError(
    'INVALID_NUMBER',
    `${name} must be a finite number from 0 on, not ${shown(value)}`,
  );
}

/** A wrong value in a message. The text `5` must not look like a number. */
export function shown(value: unknown): string {
  if (typeof value === 'string') return `the string '${value}'`;
  return typeof value === 'number' || value === undefined || value === null
    ? String(value)
    : `a value of type ${typeof value}`;
}
