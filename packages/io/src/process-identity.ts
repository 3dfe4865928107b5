// Identifies a process. Process ids are reused, so two processes can have the same id at different
// times. On Linux the kernel's boot id and the start time in clock ticks tell them apart; elsewhere `ps` does.

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { errorCode } from './errors.ts';

/** Linux reports times to programs in hundredths of a second. */
const TICK_MS = 10;

function readOrNull(path: string): string | null {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return null;
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM: it exists and belongs to somebody else.
    return errorCode(error) === 'EPERM';
  }
}

function linuxIdentity(pid: number): string | null {
  const bootId = readOrNull('/proc/sys/kernel/random/boot_id');
  const stat = readOrNull(`/proc/${pid}/stat`);
  if (bootId === null || stat === null) return null;
  // The command's name stands in parentheses and may hold anything; the fields are counted from after it.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const state = fields[0];
  const startTicks = fields[19];
  // A zombie holds nothing any more: its parent has only not looked yet.
  if (state === 'Z' || state === 'X' || startTicks === undefined) return null;
  return `${bootId.trim()}:${startTicks}`;
}

/** A word that no other process with this number has had or will have, or null if there is no such process. */
export function processIdentity(pid: number): string | null {
  if (process.platform === 'linux' && existsSync('/proc/self/stat')) return linuxIdentity(pid);
  if (!isAlive(pid)) return null;
  if (process.platform === 'win32') return 'alive';
  const ps = spawnSync('ps', ['-o', 'lstart=', '-p', String(pid)], { encoding: 'latin1' });
  const started = ps.status === 0 ? ps.stdout.trim() : '';
  return started === '' ? 'alive' : started.replaceAll(/\s+/g, '-');
}

/** Whether a process has this number, and had it already at that time of the wall clock. Only Linux reports the start. */
export function hasRunSince(pid: number, timeMs: number): boolean {
  if (!existsSync(`/proc/${pid}/stat`)) return isAlive(pid);
  const identity = linuxIdentity(pid);
  if (identity === null) return false;
  const bootMs = Date.now() - 1000 * uptime();
  return bootMs + TICK_MS * Number(identity.split(':')[1]) <= timeMs;
}

/** Whether the process with this number is the one that had this identity. It must be in our pid namespace, or in one inside it. */
export function isSameProcess(pid: number, identity: string): boolean {
  const present = processIdentity(pid);
  if (present !== null && withoutZone(present) === withoutZone(identity)) return true;
  return runsInContainer(pid, identity);
}

/** A host sees the processes of its containers under other numbers. The last number of `NSpid` is the one that they know themselves by. */
function runsInContainer(pid: number, identity: string): boolean {
  const bootId = readOrNull('/proc/sys/kernel/random/boot_id')?.trim();
  if (bootId === undefined || !identity.startsWith(bootId)) return false;
  const ownNumber = new RegExp(`^NSpid:.*\\t${pid}$`, 'm');
  return readdirSync('/proc').some(
    (name) =>
      /^\d+$/.test(name) &&
      linuxIdentity(Number(name)) === identity &&
      ownNumber.test(readOrNull(`/proc/${name}/status`) ?? ''),
  );
}

/** `ps` prints the start in the caller's time zone and language. Only the seconds within the quarter of an hour are the same for all. */
function withoutZone(identity: string): string {
  const time = /(?:^|-)\d?\d:(\d\d):(\d\d)(?:-|$)/.exec(identity);
  return time === null ? identity : `${Number(time[1]) % 15}:${time[2]}`;
}
