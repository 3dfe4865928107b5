// How many clients the process can hold. Each connection takes a file descriptor, and so does saving a file. Some descriptors are
// reserved, as in redis-server, because without any nothing could be saved.

import { readFileSync } from 'node:fs';
import { StatusServer } from '@slotmesh/io';
import type { Config, Log } from '@slotmesh/server';

/**
 * Descriptors that are not for clients. As many as redis-server reserves, so that `maxclients` is the same under the same
 * limit. Node.js itself has about 20 open; saving takes four, and the log and the link to a primary one each.
 */
export const DESCRIPTORS_RESERVED = 32;
/** The event loop of an I/O thread, and the pipe that passes it sockets. */
const DESCRIPTORS_PER_THREAD = 10;

/** The assumed limit if the OS reports none, as on Windows. */
const DESCRIPTORS_ASSUMED = process.platform === 'win32' ? Number.POSITIVE_INFINITY : 1024;

/** How many files and connections this process may have open. Node.js has raised the soft limit to the hard one. */
export function descriptorsMax(): number {
  let limits: string;
  try {
    limits = readFileSync('/proc/self/limits', 'utf8');
  } catch {
    return reportedMax();
  }
  const soft = /^Max open files\s+(\S+)/m.exec(limits)?.[1] ?? String(DESCRIPTORS_ASSUMED);
  return soft === 'unlimited' ? Number.POSITIVE_INFINITY : Number(soft);
}

/** The same on systems without /proc. */
function reportedMax(): number {
  const report = process.report?.getReport() as unknown as {
    userLimits?: { open_files?: { soft: number | 'unlimited' } };
  };
  const soft = report.userLimits?.open_files?.soft ?? DESCRIPTORS_ASSUMED;
  return soft === 'unlimited' ? Number.POSITIVE_INFINITY : soft;
}

/** I/O threads, the connections of the HTTP port and its listeners need descriptors of their own. */
function reserved(config: Config): number {
  const own = DESCRIPTORS_RESERVED + (config.number('io-threads') - 1) * DESCRIPTORS_PER_THREAD;
  if (config.number('slotmesh-http-port') === 0) return own;
  return own + StatusServer.CONNECTIONS_MAX + config.words('bind').length;
}

/** Lowers `maxclients` to fit the limit, and makes CONFIG SET refuse more. Returns false if no client fits. */
export function limitClients(config: Config, log: Log, openMax: number): boolean {
  const possible = () => openMax - reserved(config);
  const explain = () => {
    const wanted = config.number('maxclients');
    const needed = wanted + reserved(config);
    log.warning(
      `You requested maxclients of ${wanted} requiring at least ${needed} max file descriptors.`,
    );
  };
  if (possible() < 1) {
    log.warning(
      `Your current 'ulimit -n' of ${openMax} is not enough for the server to start. ` +
        `Please increase your open file limit to at least ${config.number('maxclients') + reserved(config)}. Exiting.`,
    );
    return false;
  }
  if (config.number('maxclients') > possible()) {
    explain();
    config.note('maxclients', String(possible()));
    log.warning(
      `Current maximum open files is ${openMax}. maxclients has been reduced to ${possible()} to compensate for low ulimit. ` +
        "If you need higher maxclients increase 'ulimit -n'.",
    );
  }
  config.onChange(['maxclients', 'slotmesh-http-port', 'io-threads'], () => {
    if (config.number('maxclients') <= possible()) return null;
    explain();
    return `The operating system is not able to handle the specified number of clients, try with ${possible()}`;
  });
  return true;
}
