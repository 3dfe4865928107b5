// The deprecated inputs `wait` and `waitCancelled`. Programs also give them to the machine of a server, so every machine takes them.

import type { EffectSink, Millis } from '@slotmesh/machine';
import type { ReplicationEffect, ReplicationInput } from './contract.ts';

type Wait = Extract<ReplicationInput, { kind: 'wait' }>;

interface Acknowledgements {
  readonly isPrimary: boolean;
  countAcked(offset: number): number;
  requestAcks(): void;
}

export class Waits {
  readonly #machine: Acknowledgements;
  readonly #waits = new Map<number, Wait & { readonly untilMs: Millis }>();

  constructor(machine: Acknowledgements) {
    this.#machine = machine;
  }

  add(nowMs: Millis, wait: Wait): void {
    const untilMs = nowMs + (wait.timeoutMs || Number.POSITIVE_INFINITY);
    this.#waits.set(wait.waiter, { ...wait, untilMs });
    if (this.#machine.countAcked(wait.offset) < wait.count) this.#machine.requestAcks();
  }

  cancel(waiter: number): void {
    this.#waits.delete(waiter);
  }

  /** Reports the waits that have ended. */
  settle(nowMs: Millis, effects: EffectSink<ReplicationEffect>): void {
    const { isPrimary } = this.#machine;
    for (const { waiter, offset, count: wanted, untilMs } of this.#waits.values()) {
      const count = isPrimary ? this.#machine.countAcked(offset) : 0;
      if (isPrimary && count < wanted && nowMs < untilMs) continue;
      const reason = !isPrimary ? 'demoted' : count >= wanted ? 'acked' : 'timeout';
      this.#waits.delete(waiter);
      effects.push({ kind: 'waitDone', waiter, count, reason });
    }
  }
}
