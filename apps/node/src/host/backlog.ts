// The kernel shortens the queue of connections that wait to be accepted, and reports no error.

import { readFileSync } from 'node:fs';
import type { Config, Log } from '@slotmesh/server';

const SOMAXCONN = '/proc/sys/net/core/somaxconn';

/** The longest accept queue that the kernel allows; infinite if unknown. */
export function backlogMax(): number {
  try {
    return Number(readFileSync(SOMAXCONN, 'latin1'));
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

/** Warns, in the words of redis-server, if the kernel limits `tcp-backlog`. */
export function warnOfBacklog(config: Config, log: Pick<Log, 'warning'>, possible: number): void {
  const wanted = config.number('tcp-backlog');
  if (wanted <= possible) return;
  log.warning(
    `WARNING: The TCP backlog setting of ${wanted} cannot be enforced because ${SOMAXCONN} is set to the lower value of ${possible}.`,
  );
}
