// A restore and a rewind also work for a user who may only write the data, and on a server that has renamed other commands.

import { type ClusterTask, MigrationError } from '@slotmesh/slot-migration';

const FORBIDDEN = / with '(NOPERM|ERR unknown (sub)?command)/;

/** Whether a node has refused a command or a key to this user, or does not know the command. */
export function isForbidden(error: unknown): error is MigrationError {
  return error instanceof MigrationError && FORBIDDEN.test(error.message);
}

/** The result of the task, or `fallback` if one of its commands is forbidden. */
export function* unlessForbidden<T>(task: ClusterTask<T>, fallback: T): ClusterTask<T> {
  try {
    return yield* task;
  } catch (error) {
    if (isForbidden(error)) return fallback;
    throw error;
  }
}
