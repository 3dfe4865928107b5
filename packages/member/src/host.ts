// What a member needs of the place where it runs: a Node.js process, or a simulation. Callbacks come in a later turn.

import type { BusConnection, BusHost } from '@slotmesh/gossip';
import type { Random } from '@slotmesh/machine';

export interface MemberConnection extends BusConnection {
  readonly unsentBytes: number;
  write(bytes: Uint8Array): void;
  end(): void;
}

/** Lets a store get its values back in their class. */
export interface Buffers {
  isBuffer(bytes: Uint8Array): boolean;
  bufferOf(bytes: Uint8Array): Uint8Array;
}

export interface MemberHost extends BusHost<MemberConnection>, Buffers {
  readonly time: BusHost<MemberConnection>['time'] & {
    wallMs(): number;
    monotonicMs(): number;
    soon(task: () => void): void;
  };
  /** Unpredictable in a real process. */
  readonly random: Random;
  /** Replaces the saved state, atomically and durably. One call at a time. */
  save(bytes: Uint8Array, done: (error: Error | null) => void): void;
  /** The IP addresses of a host in canonical form; none if it is unknown. */
  resolve(host: string, done: (addresses: readonly string[]) => void): void;
}
