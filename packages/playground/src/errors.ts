/** Why a line cannot run. */
export type ScenarioErrorCode =
  /** The line is not part of the language. */
  | 'BAD_SYNTAX'
  /** The line makes no sense in the present state, or asks for more than a limit allows. */
  | 'NOT_POSSIBLE'
  /** A condition does not hold, or did not hold in time. */
  | 'NOT_SO';

/** A line is wrong, or the cluster did not do what the line expects. */
export class ScenarioError extends Error {
  override readonly name = 'ScenarioError';
  readonly code: ScenarioErrorCode;
  /** From 1. It is 0 for a line that is not part of a scenario. */
  readonly line: number;
  /** The console up to the error. Only `runScenario` sets it. */
  transcript = '';

  constructor(code: ScenarioErrorCode, message: string, line = 0) {
    super(line === 0 ? message : `line ${line}: ${message}`);
    this.code = code;
    this.line = line;
  }
}

export function badSyntax(message: string): never {
  throw new ScenarioError('BAD_SYNTAX', message);
}

export function notPossible(message: string): never {
  throw new ScenarioError('NOT_POSSIBLE', message);
}

/** Adds the number of a line to an error of that line. Any other error is a bug, and is thrown again. */
export function atLine(error: unknown, line: number): ScenarioError {
  if (!(error instanceof ScenarioError)) throw error;
  return new ScenarioError(error.code, error.message, line);
}
