// Hot path with `slotmesh-read-lease yes` (per read, and per turn and client). The read lease, on both sides.
//
// 1. A read makes the leader ask: its next mark carries its data id and the time of its clock.
// 2. A member that applies the mark promises not to lead for a while, and repeats the request in its acknowledgement.
// 3. With the grants of all members, the leader answers reads alone until the lease ends. It counts from step 1.
//
// A member grants whatever its own setting is. docs/internals/specification.md has the proof.

import type { Durability } from '@slotmesh/durability';
import type { Timer } from '../../runtime/host.ts';
import type { DurableParts } from './parts.ts';

/** Reads renew the lease this often, so that it lasts while a renewal is in flight. */
const RENEW_MS = 30;
/** The wall clock has whole milliseconds. If the two clocks move further apart than this, one has jumped or has stood still. */
const SKEW_MS_MAX = 2;
/** Longer than any lease. */
const JUMP_MS = 1000;
const REQUEST = /^([0-9a-f]{16})\/(\d{1,15})$/;

interface LeaseOwner {
  readonly machine: Durability;
  readonly dataId: string;
}

export class ReadLease {
  /** How many batches of replies have left by the lease. */
  replyCount = 0;
  readonly #parts: DurableParts;
  readonly #owner: LeaseOwner;
  #isOn = false;
  #wantsRenewal = false;
  /** On the cluster's clock, which a batch of commands reads only once. */
  #renewalDueMs = Number.NEGATIVE_INFINITY;
  /** Whether the lease held at the last look. */
  #wasValid = false;
  /** The wall clock minus the monotonic one, at the last jump. */
  #skewMs = 0;
  #jumpedMs = 0;
  #grant: string | null = null;
  #timer: Timer | null = null;

  constructor(parts: DurableParts, owner: LeaseOwner) {
    this.#parts = parts;
    this.#owner = owner;
    const { config } = parts.server;
    config.follow(
      () => config.isOn('slotmesh-read-lease'),
      (isOn) => {
        this.#isOn = isOn;
      },
    );
    this.#isOn = config.isOn('slotmesh-read-lease');
  }

  // ---- as the leader -----------------------------------------------------------------------------------------------

  /** A read has run. Returns whether to send a mark: for a renewal, or because the read will probably have to wait for one. */
  needsMark(): boolean {
    if (!this.#isOn) return true;
    if (this.#parts.server.clocks.clusterMs() >= this.#renewalDueMs) this.#wantsRenewal = true;
    return this.#wantsRenewal || !this.#wasValid;
  }

  /** The value for the mark that is being appended. */
  takeRequest(): string | null {
    if (!this.#wantsRenewal) return null;
    this.#wantsRenewal = false;
    this.#renewalDueMs = this.#parts.server.clocks.clusterNow() + RENEW_MS;
    return `${this.#owner.dataId}/${Math.floor(this.#nowMs())}`;
  }

  /** When this process has made the request that a member grants. The stream may have had one of a former leader. */
  askedMsOf(grant: string): number | undefined {
    const found = REQUEST.exec(grant);
    return found?.[1] === this.#owner.dataId ? Number(found[2]) : undefined;
  }

  /** Whether the reads that have run may be answered now. */
  covers(): boolean {
    this.#wasValid = this.#isOn && this.#nowMs() < this.#owner.machine.leaseEndMs;
    if (this.#wasValid) this.replyCount++;
    return this.#wasValid;
  }

  /** The monotonic clock stops while the machine is suspended, and the wall clock does not. So this clock leaps if the two disagree. */
  #nowMs(): number {
    const { time } = this.#parts.host;
    const monotonicMs = time.monotonicMs();
    const skewMs = time.wallMs() - monotonicMs;
    if (Math.abs(skewMs - this.#skewMs) > SKEW_MS_MAX) {
      this.#skewMs = skewMs;
      this.#jumpedMs += JUMP_MS;
      this.#renewalDueMs = Number.NEGATIVE_INFINITY;
    }
    return monotonicMs + this.#jumpedMs;
  }

  // ---- as a member -------------------------------------------------------------------------------------------------

  /** The promise runs on the monotonic clock alone, so no jump shortens it. */
  grant(request: string): void {
    if (!REQUEST.test(request)) return;
    this.#owner.machine.promise(this.#parts.server.clocks.clusterNow());
    this.#grant = request;
  }

  takeGrant(): string | null {
    const grant = this.#grant;
    this.#grant = null;
    return grant;
  }

  /** This primary does not lead yet. If its promise is the obstacle, it goes on when that ends, and not only at the next tick. */
  awaitPromise(): void {
    const { host, server, cluster } = this.#parts;
    const restMs = this.#owner.machine.promisedUntilMs - server.clocks.clusterNow();
    if (restMs <= 0 || this.#timer !== null) return;
    this.#timer = host.time.after(restMs, () => {
      this.#timer = null;
      cluster.settle();
    });
  }

  close(): void {
    this.#timer?.cancel();
  }
}
