// The surroundings of a proxy in a process of Node.js.

import { randomBytes } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { openSocket } from '@slotmesh/connect';
import type { ProxyHost, Timer } from '@slotmesh/proxy-core';

/** Node.js fires a longer timer after one millisecond. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export const NODE_HOST: ProxyHost = {
  time: {
    wallMs: () => Date.now(),
    monotonicMs: () => performance.now(),
    soon: (task) => void setImmediate(task),
    after,
  },
  network: { connect: openSocket },
  randomBytes: (count) => randomBytes(count),
};

/** A delay beyond the limit of Node.js takes several timers. */
function after(delayMs: number, task: () => void): Timer {
  let timer: NodeJS.Timeout;
  const wait = (leftMs: number): void => {
    timer =
      leftMs > TIMER_MS_MAX
        ? setTimeout(() => wait(leftMs - TIMER_MS_MAX), TIMER_MS_MAX)
        : setTimeout(task, leftMs);
  };
  wait(delayMs);
  return { cancel: () => clearTimeout(timer) };
}
