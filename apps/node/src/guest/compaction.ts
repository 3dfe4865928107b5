// Rewrites a guest's append-only file before the guest serves. A script may end before a rewrite in the background has finished, so
// its file would grow with every run.

import { setTimeout as delay } from 'node:timers/promises';
import type { Server } from '@slotmesh/server';

/** Every start replays the whole file, so the default of `auto-aof-rewrite-min-size` would make a short run slow. */
const SIZE_BYTES_MIN = 1024 * 1024;
const POLL_MS = 1;

/** To be called when the data are loaded. Does not wait for a failing disk, because reads still work. */
export async function compactIfGrown(server: Server): Promise<void> {
  const { appendOnly: file } = server;
  if (!file.isOn || file.failure !== null || !hasGrown(server)) return;
  file.rewrite();
  while (file.facts().isRewriting && file.failure === null && server.state === 'running') {
    await delay(POLL_MS);
  }
}

function hasGrown({ appendOnly, config }: Server): boolean {
  const { sizeBytes, baseSizeBytes } = appendOnly.facts();
  const percentage = config.number('auto-aof-rewrite-percentage');
  const sizeBytesMin = config.isGiven('auto-aof-rewrite-min-size')
    ? config.number('auto-aof-rewrite-min-size')
    : SIZE_BYTES_MIN;
  const dueBytes = baseSizeBytes * (1 + percentage / 100);
  return percentage > 0 && sizeBytes > sizeBytesMin && sizeBytes >= dueBytes;
}
