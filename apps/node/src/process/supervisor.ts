// The directive `supervised`: notifies systemd or upstart when the node is ready, and when it ends.
//
// systemd listens on a datagram socket of the unix domain, which Node.js cannot open. So `systemd-notify` sends the messages. It is
// another process than the node, so the unit needs `NotifyAccess=all`.

import { execFile, spawnSync } from 'node:child_process';
import { errorText, type Log, StartError } from '@slotmesh/server';

const NOTIFY = 'systemd-notify';
/** `systemd-notify` waits until systemd has read the message. That must not hold up the exit. */
const STOPPING_TIMEOUT_MS = 2000;

/** The program that has started this process. */
export interface Supervisor {
  /** The data are loaded, and clients are served. */
  ready(): void;
  /** The process is about to exit. */
  stopping(): void;
}

/** The supervisor that `mode` asks for; null if the environment shows none. Throws a {@link StartError} if it cannot be notified. */
export function findSupervisor(mode: string, log: Log): Supervisor | null {
  const { NOTIFY_SOCKET, UPSTART_JOB } = process.env;
  if ((mode === 'upstart' || mode === 'auto') && UPSTART_JOB) {
    return { ready: () => process.kill(process.pid, 'SIGSTOP'), stopping: () => undefined };
  }
  if ((mode === 'systemd' || mode === 'auto') && NOTIFY_SOCKET) return systemd(log);
  if (mode === 'systemd' || mode === 'upstart') {
    const variable = mode === 'systemd' ? 'NOTIFY_SOCKET' : 'UPSTART_JOB';
    log.warning(
      `supervised ${mode} was requested, but ${variable} is not set: nothing is notified.`,
    );
  }
  return null;
}

function systemd(log: Log): Supervisor {
  const { error } = spawnSync(NOTIFY, ['--version'], { stdio: 'ignore' });
  if (error !== undefined) {
    throw new StartError(
      `supervised systemd needs the program ${NOTIFY}: ${errorText(error)}. Put it on the PATH, or use Type=exec and supervised no.`,
    );
  }
  log.notice('Supervised by systemd. The unit needs NotifyAccess=all.');
  return {
    ready() {
      execFile(NOTIFY, ['READY=1', 'STATUS=Ready to accept connections'], (failure, _, output) => {
        if (failure !== null) log.warning(`${NOTIFY} failed: ${output.trim() || failure.message}`);
      });
    },
    stopping() {
      spawnSync(NOTIFY, ['STOPPING=1'], { stdio: 'ignore', timeout: STOPPING_TIMEOUT_MS });
    },
  };
}
