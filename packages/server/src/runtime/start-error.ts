import { fileFailureText } from './error-text.ts';
import type { FileFailure } from './host.ts';

/** Why a server cannot start: one line for the log, complete in itself. */
export class StartError extends Error {
  override readonly name = 'StartError';
  readonly code = 'START_FAILED';
}

/** nodes.conf cannot be saved during the start. */
export function unsavedTable(path: string, failure: FileFailure): StartError {
  return new StartError(
    `Can't write the cluster configuration file ${path}: ${fileFailureText(failure)}`,
  );
}
