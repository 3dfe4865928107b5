// The one limit on working memory: everything that grows with input and is not data. V8 ends a process whose heap is full,
// and the kernel ends one that exceeds its container, so work is refused before either can happen.

/** The budget of a host that names none. */
const DEFAULT_LIMIT_BYTES = 1024 * 1024 * 1024;

/** Work does not fit into a {@link MemoryBudget}. The message is the error reply for the client. */
export class OverBudgetError extends Error {
  override readonly name = 'OverBudgetError';
  readonly code = 'OVER_BUDGET';

  constructor(purpose: string, limitBytes: number) {
    super(`OOM not enough working memory for ${purpose}: the budget is ${limitBytes} bytes`);
  }
}

/**
 * Counts the working memory of a server or a proxy. Sizes are the callers' estimates, in bytes. A `purpose` completes the
 * error's text, for example "this transaction".
 */
export class MemoryBudget {
  readonly limitBytes: number;
  #usedBytes = 0;
  #refusals = 0;

  constructor(limitBytes: number = DEFAULT_LIMIT_BYTES) {
    this.limitBytes = limitBytes;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  get leftBytes(): number {
    return Math.max(0, this.limitBytes - this.#usedBytes);
  }

  /** How often work has been refused. */
  get refusals(): number {
    return this.#refusals;
  }

  /** Counts a refusal, and returns its error. */
  refuse(purpose: string): OverBudgetError {
    this.#refusals++;
    return new OverBudgetError(purpose, this.limitBytes);
  }

  /** Throws an {@link OverBudgetError} unless the bytes fit. For memory that is garbage when the current command ends. */
  require(bytes: number, purpose: string): void {
    if (bytes > this.leftBytes) throw this.refuse(purpose);
  }

  /** Counts memory that stays until {@link release}. Does not refuse: call {@link require} before anything is changed. */
  hold(bytes: number): void {
    this.#usedBytes += bytes;
  }

  release(bytes: number): void {
    this.#usedBytes -= bytes;
  }
}

/** Goes by the code, because a program may hand in a budget from another copy of this package. */
export function isOverBudget(error: unknown): error is OverBudgetError {
  return (error as OverBudgetError | null)?.code === 'OVER_BUDGET';
}
