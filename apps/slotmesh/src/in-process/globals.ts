// The globals that test runners replace or remove: fake timers do not advance, and jsdom has its own Uint8Array and no TextEncoder.
// In the bundles of `slotmesh` and `slotmesh/testing`, every module gets these in place of the globals: see rolldown.config.js.

import { Buffer } from 'node:buffer';
import * as timers from 'node:timers';

export { performance } from 'node:perf_hooks';
export { TextDecoder, TextEncoder } from 'node:util';

// Copied, because fake timers may also replace the members of `node:timers` later.
export const setTimeout: typeof timers.setTimeout = timers.setTimeout;
export const clearTimeout: typeof timers.clearTimeout = timers.clearTimeout;
export const setInterval: typeof timers.setInterval = timers.setInterval;
export const clearInterval: typeof timers.clearInterval = timers.clearInterval;
export const setImmediate: typeof timers.setImmediate = timers.setImmediate;

/** The class of the bytes that Buffer and TextEncoder make. */
const Bytes: Uint8ArrayConstructor = Object.getPrototypeOf(Buffer.prototype).constructor;

export { Bytes as Uint8Array };
