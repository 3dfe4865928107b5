// The clocks and sockets of Node.js, for an observer.

import { openSocket, type TlsClient } from '@slotmesh/connect';
import type { ObserverHost } from '@slotmesh/observer';

/** The dashboard of a local cluster shares the launcher's process, so an exception must not leave a callback. */
export function nodeHost(onError: (error: unknown) => void, tls?: TlsClient): ObserverHost {
  const guarded =
    <Args extends unknown[]>(callback: (...args: Args) => void) =>
    (...args: Args): void => {
      try {
        callback(...args);
      } catch (error) {
        onError(error);
      }
    };
  return {
    time: {
      wallMs: () => Date.now(),
      monotonicMs: () => performance.now(),
      after(delayMs, task) {
        const timer = setTimeout(guarded(task), delayMs);
        return { cancel: () => clearTimeout(timer) };
      },
    },
    network: {
      connect: (target, { onData, onClosed }) =>
        openSocket(target, { onData: guarded(onData), onClosed: guarded(onClosed) }, tls),
    },
  };
}
