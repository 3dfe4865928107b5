// REPLCONF ACK: a replica reports how much of the stream it has applied, and how much its append-only file has on the disk.

import type { Millis } from '@slotmesh/machine';
import { encodeCommand } from '@slotmesh/resp';
import type { Context } from './context.ts';
import type { FileProgress } from './contract.ts';
import { KEEP_ALIVE_MS } from './limits.ts';
import { NOT_SYNCED, SyncedOffset } from './synced-offset.ts';

export class Acknowledgements {
  /** The stream has a history with an id, so it is acknowledged without a request. */
  areExpected = true;
  /** One is to be sent at the end of the batch. */
  isDue = false;
  readonly #context: Context;
  readonly #send: (bytes: Uint8Array) => void;
  readonly #synced = new SyncedOffset();
  #sentMs: Millis = 0;

  constructor(context: Context, send: (bytes: Uint8Array) => void) {
    this.#context = context;
    this.#send = send;
  }

  streamBegins(): void {
    this.#sentMs = this.#context.nowMs;
    // The primary may be waiting for this member.
    this.isDue = this.#context.membership !== null;
    this.#synced.clear();
  }

  fileProgress(file: FileProgress | null): void {
    if (!this.areExpected) return;
    if (this.#synced.update(file, this.#context.history.offset)) this.isDue = true;
  }

  tick(): void {
    if (this.areExpected && this.#context.nowMs - this.#sentMs >= KEEP_ALIVE_MS) this.send();
  }

  send(): void {
    this.#sentMs = this.#context.nowMs;
    const { offset } = this.#context.history;
    const synced = this.#synced.offset === NOT_SYNCED ? [] : ['FACK', String(this.#synced.offset)];
    const { membership } = this.#context;
    const claim = membership?.claim(offset, this.#synced.offset) ?? null;
    const member = claim === null ? [] : ['MEMBER', claim];
    const grant = membership?.takeLeaseGrant?.() ?? null;
    if (grant !== null) member.unshift('LEASE', grant);
    this.#send(encodeCommand(['REPLCONF', 'ACK', String(offset), ...synced, ...member]));
  }
}
