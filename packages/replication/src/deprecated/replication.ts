// The replication machine, with WAIT as an input, and with the shorter handshake of fbea207.

import type { EffectSink, Millis } from '@slotmesh/machine';
import type * as current from '../contract.ts';
import { Replication } from '../replication.ts';

/** @deprecated Use `Replication.countAcked` and `Replication.requestAcks`. */
export type WaitEnd = 'acked' | 'timeout' | 'demoted';

interface Wait {
  readonly kind: 'wait';
  readonly waiter: number;
  readonly offset: number;
  readonly count: number;
  /** 0 = no limit. */
  readonly timeoutMs: number;
}

/** What happens to the machine. `wait` and `waitCancelled` are deprecated: use `countAcked` and `requestAcks`. */
export type ReplicationInput =
  | current.ReplicationInput
  | Wait
  | { readonly kind: 'waitCancelled'; readonly waiter: number };

/** What the machine asks for. `waitDone` only answers the deprecated input `wait`. */
export type ReplicationEffect =
  | current.ReplicationEffect
  | {
      readonly kind: 'waitDone';
      readonly waiter: number;
      readonly count: number;
      readonly reason: WaitEnd;
    };

const FULLRESYNC = new TextEncoder().encode('+FULLRESYNC ');
const OK = new TextEncoder().encode('+OK\r\n');

/** The replication machine. Time never goes back from one call to the next. */
export class PublicReplication extends Replication {
  readonly #waits = new Map<number, Wait & { readonly untilMs: Millis }>();
  /** The link on which PSYNC is still to be sent; 0 = none. */
  #handshakeLink = 0;

  override step(
    nowMs: Millis,
    input: ReplicationInput,
    effects: EffectSink<ReplicationEffect>,
  ): void {
    if (input.kind === 'wait') {
      const untilMs = nowMs + (input.timeoutMs || Number.POSITIVE_INFINITY);
      this.#waits.set(input.waiter, { ...input, untilMs });
      if (this.countAcked(input.offset) < input.count) this.requestAcks();
    } else if (input.kind === 'waitCancelled') {
      this.#waits.delete(input.waiter);
    } else if (input.kind === 'linkData' && input.link === this.#handshakeLink) {
      this.#shakeHands(nowMs, input, effects);
    } else {
      if (input.kind === 'linkUp') this.#handshakeLink = input.link;
      super.step(nowMs, input, effects);
    }
    if (this.#waits.size > 0) this.#endWaits(nowMs, effects);
  }

  override settle(nowMs: Millis, effects: EffectSink<ReplicationEffect>): void {
    super.settle(nowMs, effects);
    if (this.#waits.size > 0) this.#endWaits(nowMs, effects);
  }

  /** A scripted primary for fbea207 has no reply to REPLCONF version. A real one never sends FULLRESYNC before it is asked. */
  #shakeHands(
    nowMs: Millis,
    input: Extract<current.ReplicationInput, { kind: 'linkData' }>,
    effects: EffectSink<ReplicationEffect>,
  ): void {
    const watched: EffectSink<ReplicationEffect> = {
      push: (effect) => {
        if (isPsync(effect)) this.#handshakeLink = 0;
        effects.push(effect);
      },
    };
    if (FULLRESYNC.every((byte, i) => input.bytes[i] === byte)) {
      super.step(nowMs, { ...input, bytes: OK }, watched);
    }
    super.step(nowMs, input, watched);
  }

  #endWaits(nowMs: Millis, effects: EffectSink<ReplicationEffect>): void {
    for (const { waiter, offset, count: wanted, untilMs } of this.#waits.values()) {
      const count = this.isPrimary ? this.countAcked(offset) : 0;
      if (this.isPrimary && count < wanted && nowMs < untilMs) continue;
      const reason = !this.isPrimary ? 'demoted' : count >= wanted ? 'acked' : 'timeout';
      this.#waits.delete(waiter);
      effects.push({ kind: 'waitDone', waiter, count, reason });
    }
  }
}

function isPsync(effect: ReplicationEffect): boolean {
  return effect.kind === 'linkSend' && new TextDecoder().decode(effect.bytes).includes('\nPSYNC\r');
}
