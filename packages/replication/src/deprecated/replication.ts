// The replication machine, with WAIT as an input, and with the shorter handshake of fbea207.

import type { EffectSink, Millis } from '@slotmesh/machine';
import type * as current from '../contract.ts';
import { Replication, type ReplicationParts } from '../replication.ts';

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

/** The state of a {@link PublicReplication} besides that of its base class. */
interface Adapter {
  readonly waits: Map<number, Wait & { readonly untilMs: Millis }>;
  /** The link on which PSYNC is still to be sent; 0 = none. */
  handshakeLink: number;
}

const adapters = new WeakMap<Replication, Adapter>();

/** The replication machine. Time never goes back from one call to the next. */
export class PublicReplication extends Replication {
  constructor(parts: ReplicationParts) {
    super(parts);
    adapters.set(this, { waits: new Map(), handshakeLink: 0 });
  }

  /** `SimNode.replication` is an instance of the base class. It has this type as long as this class adds no member. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: `this` may be a program's subclass, which keeps the usual test
    if (this !== PublicReplication) return super[Symbol.hasInstance](value);
    return value instanceof Replication;
  }

  override step(
    nowMs: Millis,
    input: ReplicationInput,
    effects: EffectSink<ReplicationEffect>,
  ): void {
    const adapter = adapters.get(this)!;
    if (input.kind === 'wait') {
      const untilMs = nowMs + (input.timeoutMs || Number.POSITIVE_INFINITY);
      adapter.waits.set(input.waiter, { ...input, untilMs });
      if (this.countAcked(input.offset) < input.count) this.requestAcks();
    } else if (input.kind === 'waitCancelled') {
      adapter.waits.delete(input.waiter);
    } else if (input.kind === 'linkData' && input.link === adapter.handshakeLink) {
      const watched = untilPsync(adapter, effects);
      // A scripted primary for fbea207 has no reply to REPLCONF version. A real one never sends FULLRESYNC before it is asked.
      if (FULLRESYNC.every((byte, i) => input.bytes[i] === byte)) {
        super.step(nowMs, { ...input, bytes: OK }, watched);
      }
      super.step(nowMs, input, watched);
    } else {
      if (input.kind === 'linkUp') adapter.handshakeLink = input.link;
      super.step(nowMs, input, effects);
    }
    endWaits(this, nowMs, effects);
  }

  override settle(nowMs: Millis, effects: EffectSink<ReplicationEffect>): void {
    super.settle(nowMs, effects);
    endWaits(this, nowMs, effects);
  }
}

/** Passes effects on, and ends the handshake when PSYNC is among them. */
function untilPsync(
  adapter: Adapter,
  effects: EffectSink<ReplicationEffect>,
): EffectSink<ReplicationEffect> {
  return {
    push: (effect) => {
      if (isPsync(effect)) adapter.handshakeLink = 0;
      effects.push(effect);
    },
  };
}

function endWaits(
  machine: Replication,
  nowMs: Millis,
  effects: EffectSink<ReplicationEffect>,
): void {
  const { waits } = adapters.get(machine)!;
  for (const { waiter, offset, count: wanted, untilMs } of waits.values()) {
    const count = machine.isPrimary ? machine.countAcked(offset) : 0;
    if (machine.isPrimary && count < wanted && nowMs < untilMs) continue;
    const reason = !machine.isPrimary ? 'demoted' : count >= wanted ? 'acked' : 'timeout';
    waits.delete(waiter);
    effects.push({ kind: 'waitDone', waiter, count, reason });
  }
}

function isPsync(effect: ReplicationEffect): boolean {
  return effect.kind === 'linkSend' && new TextDecoder().decode(effect.bytes).includes('\nPSYNC\r');
}
