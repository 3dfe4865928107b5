// The surroundings of a proxy in a process of Node.js.

import { randomBytes } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { openSocket, type TlsClient } from '@slotmesh/connect';
import type { ProxyHost, Timer } from '@slotmesh/proxy-core';

/** Node.js fires a longer timer after one millisecond. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** `tls` is called for each connection to a node, because certificates can be reloaded. Whether there is one must not change. */
export function nodeHost(tls: () => TlsClient | undefined): ProxyHost {
  return {
    time: {
      wallMs: () => Date.now(),
      monotonicMs: () => performance.now(),
      soon: (task) => void setImmediate(task),
      after,
    },
    network: {
      isTls: tls() !== undefined,
      connect: (target, handler) => openSocket(target, handler, tls()),
    },
    randomBytes: (count) => randomBytes(count),
  };
}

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
