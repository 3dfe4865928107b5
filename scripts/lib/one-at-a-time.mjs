// pnpm and turbo start the tests of several packages at once. Each run uses all cores and may build, so the runs take turns.

import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

const RETRY_MS_MAX = 500;

/**
 * Resolves when this process is the only living one with a file in `folder`. It keeps its turn until it ends.
 * Two processes that arrive together see each other, and both try again after a random delay.
 *
 * @param {string} folder
 */
export async function awaitTurn(folder) {
  const own = join(folder, String(process.pid));
  const withdraw = () => rmSync(own, { force: true });
  mkdirSync(folder, { recursive: true });
  process.once('exit', withdraw);
  for (let attempt = 0; ; attempt++) {
    writeFileSync(own, '');
    const others = readdirSync(folder).filter((name) => name !== String(process.pid));
    const holder = others.find(isRunning);
    if (holder === undefined) {
      for (const stale of others) rmSync(join(folder, stale), { force: true });
      return;
    }
    withdraw();
    if (attempt === 0) console.log(`slotmesh: waiting for other tests: ${join(folder, holder)}`);
    await delay(Math.random() * RETRY_MS_MAX);
  }
}

/** @param {string} pid */
function isRunning(pid) {
  try {
    return process.kill(Number(pid), 0);
  } catch {
    return false;
  }
}
