// What the main thread and an I/O thread tell each other, beside the bytes of connections.
//
// Each direction of a connection has a window, as in TCP. The sender stops when a window of bytes is unconfirmed, and the receiver
// confirms bytes when it has passed them on. So a client that stops reading, or that is paused, holds up no other one.

import type { CloseReason, Connection } from '@slotmesh/server';
import type { PortSecurity } from '../socket-acceptor.ts';
import type { ChannelEnd } from './channel.ts';

export const WINDOW_BYTES: number = 256 * 1024;
/** Bytes are confirmed in portions, so most commands and replies cause no message. */
export const CONFIRMED_BYTES_MIN: number = WINDOW_BYTES / 4;
/** What a chunk counts for beyond its length: the object that keeps it while it waits. */
export const CHUNK_COST_BYTES = 128;

/** What a thread is started with. */
export interface ThreadStart {
  readonly channel: ChannelEnd;
  /** For `receiveSockets`. */
  readonly path: string;
  /** For each thread, the number of the last fence that it has reached. */
  readonly fences: Int32Array;
  /** This thread's place in `fences`. */
  readonly index: number;
}

/** Comes with each socket. The limits are those of `TlsAcceptor`. */
export type SocketNote = [port: number, handshakesMax: number, handshakesPerTurn: number];

export type ConnectionFacts = Pick<
  Connection,
  'remoteAddress' | 'remotePort' | 'localAddress' | 'localPort' | 'tls'
>;

interface Confirm {
  readonly kind: 'confirm';
  readonly id: number;
  readonly bytes: number;
}

export type ToThread =
  | Confirm
  | { readonly kind: 'secure'; readonly port: number; readonly security: PortSecurity }
  | { readonly kind: 'keepAlive'; readonly id: number; readonly idleMs: number }
  | { readonly kind: 'end' | 'destroy'; readonly id: number }
  /** Take no more sockets, and exit when the connections have ended. */
  | { readonly kind: 'stop' };

export type FromThread =
  | Confirm
  | {
      readonly kind: 'accepted';
      readonly id: number;
      readonly facts: ConnectionFacts;
    }
  | { readonly kind: 'refused'; readonly code: string; readonly remoteAddress: string }
  | { readonly kind: 'finished'; readonly id: number }
  | { readonly kind: 'closed'; readonly id: number; readonly reason: CloseReason };

/**
 * The id of no connection. Its bytes are two 32-bit numbers, the index of a thread and the number of a fence. That thread reports the
 * fence as reached, and any other waits for that. Fences are too frequent for messages.
 */
export const FENCE_ID = 0;

/** Waits until a thread has reached a fence, for `limitMs` at most. Returns whether it has. */
export function awaitFence(
  fences: Int32Array,
  index: number,
  fence: number,
  limitMs: number,
): boolean {
  for (;;) {
    const reached = Atomics.load(fences, index);
    if (((reached - fence) | 0) >= 0) return true;
    if (Atomics.wait(fences, index, reached, limitMs) === 'timed-out') return false;
  }
}

export function reachFence(fences: Int32Array, index: number, fence: number): void {
  Atomics.store(fences, index, fence);
  Atomics.notify(fences, index);
}
