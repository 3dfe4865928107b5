// Makes every fsync of a server slow, by a library that the dynamic linker loads first. It needs Linux and a C compiler.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import type { ServerKind } from '../../../../scripts/testing/servers/server-process.ts';

/** While a file of this name is in the server's directory, its fsyncs are slow. */
export const SLOW_FLAG = 'slow-fsync';

const source = (delayMs: number): string => `
#include <sys/syscall.h>
#include <unistd.h>
static void delay(void) { if (access("${SLOW_FLAG}", F_OK) == 0) usleep(${delayMs * 1000}); }
int fsync(int file) { delay(); return syscall(SYS_fsync, file); }
int fdatasync(int file) { delay(); return syscall(SYS_fdatasync, file); }
`;

/** Builds the library in `folder`, and returns the servers with it. Null if it cannot be built. */
export function withSlowFsync(
  kinds: readonly ServerKind[],
  folder: string,
  delayMs: number,
): ServerKind[] | null {
  const library = join(folder, 'slow-fsync.so');
  const options = ['-shared', '-fPIC', '-x', 'c', '-o', library, '-'];
  if (spawnSync('cc', options, { input: source(delayMs) }).status !== 0) return null;
  return kinds.map(({ name, command, args }) => ({
    name,
    command: 'env',
    args: [`LD_PRELOAD=${library}`, command, ...args],
  }));
}
