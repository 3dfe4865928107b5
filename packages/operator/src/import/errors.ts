// The three ways in which a step of an import can fail.

import { ReplyError } from '@slotmesh/resp';
import { type ClusterReply, MigrationError, NoReply } from '@slotmesh/slot-migration';
import { IMPORT_FAILED, IMPORT_POSITION } from '@slotmesh/slot-migration/internal';
import { now, type StopSignal, scheduler, sleep, type Task } from './tasks.ts';

/** The import cannot continue. The message says what to do. */
export class ImportError extends Error {
  override readonly name = 'ImportError';
  readonly code: 'REFUSED' | 'IMPORT_FAILED' | 'DATA_DIFFER' | 'TIMED_OUT';

  constructor(code: ImportError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

/** A failure that passes by itself, such as a failover. */
export class Disruption extends Error {}

/** Ctrl-C, or the time limit. */
export class Stopped extends Error {
  readonly outcome: 'cancelled' | 'timeLimit';

  constructor(outcome: Stopped['outcome'] = 'cancelled') {
    super('the import was stopped');
    this.outcome = outcome;
  }
}

const PASSING = new RegExp(
  `^(${IMPORT_POSITION}|LOADING|CLUSTERDOWN|MOVED|ASK|TRYAGAIN|READONLY|BUSY|NOREPLICAS|MASTERDOWN|NOMASTERLINK) `,
);
const PATIENCE_MS = 60_000;
const RETRY_DELAY_MS = 100;

export function refuse(message: string): never {
  throw new ImportError('REFUSED', message);
}

/** Null if the reply is no failure. */
export function errorOf(reply: ClusterReply, server: string, command: string): Error | null {
  if (reply instanceof NoReply) return new Disruption(`${server}: ${reply.reason}`);
  if (!(reply instanceof ReplyError)) return null;
  const { message } = reply;
  if (PASSING.test(message)) return new Disruption(`${server}: ${message}`);
  return message.startsWith(IMPORT_FAILED)
    ? new ImportError('IMPORT_FAILED', `${server}:${message.slice(IMPORT_FAILED.length)}`)
    : new ImportError('IMPORT_FAILED', `${server} refuses ${command}: ${message}`);
}

export function isPassing(error: unknown): error is Error {
  if (error instanceof MigrationError) return error.isPassing;
  return error instanceof Disruption;
}

/** Repeats work after disruptions, until it has made no progress for a minute. The work reports its progress. */
export function* retry<T>(
  signal: StopSignal | null,
  disrupted: (reason: string) => void,
  work: (progressed: () => void) => Task<T>,
): Task<T> {
  let failingSinceMs: number | null = null;
  const progressed = (): void => {
    failingSinceMs = null;
  };
  for (;;) {
    signal?.check();
    try {
      return yield* work(progressed);
    } catch (error) {
      signal?.check();
      if (!isPassing(error)) throw error;
      failingSinceMs ??= yield* now();
      if ((yield* now()) - failingSinceMs > PATIENCE_MS) {
        throw new ImportError('TIMED_OUT', `no progress for a minute: ${error.message}`);
      }
      disrupted(error.message);
      yield* sleep(RETRY_DELAY_MS);
    }
  }
}

/** For work that may fail. Returns null, or why a server has not done it. */
export function* failureOf(work: Task<unknown>): Task<string | null> {
  try {
    yield* work;
    return null;
  } catch (error) {
    if (error instanceof ImportError || isPassing(error)) return error.message;
    throw error;
  }
}

/** Runs the tasks at the same time. None is left in flight after a failure. A failure that does not pass comes first. */
export function* all<T>(tasks: readonly Task<T>[]): Task<T[]> {
  const values: T[] = [];
  const errors: unknown[] = [];
  const { start } = yield* scheduler();
  for (const running of tasks.map(start)) {
    try {
      values.push(yield* running.result());
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors.find((error) => !isPassing(error)) ?? errors[0];
  return values;
}
