// The three ways in which a step of an import ends early, and the loop that outlasts one of them.

import { setTimeout as delay } from 'node:timers/promises';
import { ConnectionError } from '@slotmesh/connect';
import { ReplyError } from '@slotmesh/resp';
import { type ClusterReply, MigrationError, NoReply } from '@slotmesh/slot-migration';
import { IMPORT_FAILED, IMPORT_POSITION } from '@slotmesh/slot-migration/internal';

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
  return error instanceof Disruption || error instanceof ConnectionError;
}

/** Repeats work after disruptions, until it has made no progress for a minute. The work reports its progress. */
export async function retry<T>(
  signal: AbortSignal | null,
  disrupted: (reason: string) => void,
  work: (progressed: () => void) => Promise<T>,
): Promise<T> {
  let failingSinceMs: number | null = null;
  const progressed = (): void => {
    failingSinceMs = null;
  };
  for (;;) {
    signal?.throwIfAborted();
    try {
      return await work(progressed);
    } catch (error) {
      signal?.throwIfAborted();
      if (!isPassing(error)) throw error;
      failingSinceMs ??= performance.now();
      if (performance.now() - failingSinceMs > PATIENCE_MS) {
        throw new ImportError('TIMED_OUT', `no progress for a minute: ${error.message}`);
      }
      disrupted(error.message);
      await delay(RETRY_DELAY_MS);
    }
  }
}

/** Like `Promise.all`, but no work is left in flight after a failure. A failure that does not pass comes first. */
export async function all<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  const outcomes = await Promise.allSettled(promises);
  const errors = outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []));
  if (errors.length > 0) throw errors.find((error) => !isPassing(error)) ?? errors[0];
  return outcomes.map((one) => (one as PromiseFulfilledResult<T>).value);
}
