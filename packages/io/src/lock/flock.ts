// flock(2) on the lock file itself. It needs no special file in the folder, and it works across containers and on most network file systems.
//
// Node.js has no call for it. On macOS and BSD, `open` takes the lock with a flag. On Linux the program `flock` of util-linux or BusyBox
// locks a descriptor that it inherits. The lock belongs to the open file, so it stays with us when that program has ended.
// Node.js closes the descriptors of a worker thread at its end. Deno has a call of its own.

import { spawnSync } from 'node:child_process';
import { closeSync, constants, existsSync, openSync } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';
import { errorCode } from '../errors.ts';
import type { Proof } from './proof.ts';

type Mode = 'exclusive' | 'shared';
/** The function that ends the lock, or why there is none. */
type Attempt = (() => void) | 'busy' | 'unsupported';

/** O_EXLOCK and O_SHLOCK. */
const BSD_FLAGS = { exclusive: 0x20, shared: 0x10 };
const ACCESS = { exclusive: constants.O_RDWR, shared: constants.O_RDONLY };

/** Null until it is known whether `open` obeys those flags. */
let opensWithLock: boolean | null = null;

function lockByOpen(path: string, mode: Mode): Attempt {
  try {
    const descriptor = openSync(path, ACCESS[mode] | BSD_FLAGS[mode] | constants.O_NONBLOCK);
    return () => closeSync(descriptor);
  } catch (error) {
    if (errorCode(error) === 'EAGAIN') return 'busy';
    if (/^E(OP)?NOTSUPP?$/.test(errorCode(error))) return 'unsupported';
    throw error;
  }
}

interface DenoFiles {
  openSync(
    path: string,
    access: { read: true; write: boolean },
  ): { tryLockSync?(isExclusive: boolean): boolean; close(): void };
}

function lockByDeno(deno: DenoFiles, path: string, mode: Mode): Attempt {
  const file = deno.openSync(path, { read: true, write: mode === 'exclusive' });
  let isLocked: boolean | undefined;
  try {
    isLocked = file.tryLockSync?.(mode === 'exclusive');
  } catch {
    // The file system has no locks.
  }
  if (isLocked) return () => file.close();
  file.close();
  return isLocked === false ? 'busy' : 'unsupported';
}

function lockByProgram(path: string, mode: Mode): Attempt {
  const program = ['/usr/bin', '/bin', ...(process.env.PATH ?? '').split(delimiter)]
    .map((folder) => join(folder, 'flock'))
    .find((file) => isAbsolute(file) && existsSync(file));
  if (program === undefined) return 'unsupported';
  const descriptor = openSync(path, ACCESS[mode]);
  let outcome: Attempt = 'unsupported';
  try {
    const { status, stderr, error } = spawnSync(program, [mode === 'shared' ? '-sn' : '-xn', '0'], {
      stdio: [descriptor, 'ignore', 'pipe'],
      env: {},
    });
    // BusyBox has the same exit code for a conflict and for a failure, but prints nothing for a conflict.
    if (status === 0) outcome = () => closeSync(descriptor);
    else if (status === 1 && stderr.length === 0) outcome = 'busy';
    else if (error !== undefined) throw error;
  } catch (error) {
    // A shortage passes, and must not make a living holder look dead. A runtime that forbids child processes throws here too.
    if (mode === 'shared' && /^E(AGAIN|NOMEM|[MN]FILE)$/.test(errorCode(error))) throw error;
  } finally {
    if (typeof outcome !== 'function') closeSync(descriptor);
  }
  return outcome;
}

/** Kernels ignore flags that they do not know, so a second lock on our own file must be seen to fail. */
function checkOpensWithLock(ownPath: string): boolean {
  if (!/darwin|bsd/.test(process.platform)) return false;
  const attempts = [lockByOpen(ownPath, 'exclusive'), lockByOpen(ownPath, 'shared')];
  for (const attempt of attempts) if (typeof attempt === 'function') attempt();
  return attempts[1] === 'busy' || attempts[1] === 'unsupported';
}

function lock(path: string, mode: Mode): Attempt {
  if (process.platform === 'win32') return 'unsupported';
  if (opensWithLock) return lockByOpen(path, mode);
  const { Deno } = globalThis as { Deno?: DenoFiles };
  return Deno === undefined ? lockByProgram(path, mode) : lockByDeno(Deno, path, mode);
}

export const flock: Proof = {
  mark: 'f10cf10c',

  hold(path) {
    opensWithLock ??= checkOpensWithLock(path);
    const attempt = lock(path, 'exclusive');
    return typeof attempt === 'function' ? attempt : null;
  },

  // A shared lock, so that two contenders do not take each other for the holder.
  isHeld(path) {
    const attempt = lock(path, 'shared');
    if (typeof attempt === 'function') attempt();
    return attempt === 'unsupported' ? null : attempt === 'busy';
  },
};
