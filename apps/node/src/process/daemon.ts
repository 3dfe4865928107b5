// The directive `daemonize`. Node.js cannot fork, so the program starts itself again in a session of its own. The first process
// waits until the second is ready, so its exit code says whether the start has worked.

import { spawn } from 'node:child_process';
import type { StartReport } from '@slotmesh/io';

const MARK = 'SLOTMESH_DAEMON';

/** Whether this process was started by {@link startDaemon}. */
export function isDaemon(): boolean {
  return process.env[MARK] === '1';
}

/** Resolves when the daemon is ready or has failed. It reads `stdin` as its standard input. */
export function startDaemon(stdin: string): Promise<StartReport> {
  const daemon = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore', 'ipc'],
    env: { ...process.env, [MARK]: '1' },
  });
  daemon.stdin?.on('error', () => undefined).end(stdin);
  return new Promise((resolve) => {
    daemon.once('message', (report) => resolve(report as StartReport));
    daemon.once('error', ({ message }) => resolve({ kind: 'failed', reason: message }));
    daemon.once('close', (code, signal) =>
      resolve({ kind: 'failed', reason: `The daemon has ended with ${signal ?? `code ${code}`}.` }),
    );
  });
}
