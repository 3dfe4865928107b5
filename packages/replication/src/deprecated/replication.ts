// The replication machine, with the shorter handshake of fbea207.

import type { EffectSink, Millis } from '@slotmesh/machine';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import type { ReplicationEffect, ReplicationInput, ReplicationOptions } from '../contract.ts';
import { DEFAULT_REPLICATION_OPTIONS } from '../limits.ts';
import { Replication, type ReplicationParts } from '../replication.ts';

const RULES: OptionRules<ReplicationOptions> = {
  stampId: option.callback,
  logBuffers: option.object,
  extensions: option.object,
  replicaModules: option.object,
  backlogBytes: option.amount,
  backlogTtlMs: option.amount,
  timeoutMs: option.amount,
  pingPeriodMs: option.amount,
  disklessSyncDelayMs: option.amount,
  disklessSyncReplicasMax: option.amount,
  outputHardBytesMax: option.amount,
  outputSoftBytesMax: option.amount,
  outputSoftMs: option.amount,
  goodReplicaLagMs: option.amount,
  reconnectMs: option.amount,
  announcePort: option.amount,
  disklessSync: option.flag,
  disklessLoad: option.flag,
  user: option.text,
  password: option.text,
  announceHost: option.text,
  announceNodeId: option.text,
};

/** @deprecated Use `Replication.countAcked` and `Replication.requestAcks`. */
export type WaitEnd = 'acked' | 'timeout' | 'demoted';

const FULLRESYNC = new TextEncoder().encode('+FULLRESYNC ');
const OK = new TextEncoder().encode('+OK\r\n');

/** The state of a {@link PublicReplication} besides that of its base class. */
interface Adapter {
  /** The link on which PSYNC is still to be sent; 0 = none. */
  handshakeLink: number;
}

const adapters = new WeakMap<Replication, Adapter>();

/** The replication machine. Time never goes back from one call to the next. */
export class PublicReplication extends Replication {
  constructor(parts: ReplicationParts) {
    super({ ...parts, options: readOptions(RULES, parts.options, DEFAULT_REPLICATION_OPTIONS) });
    adapters.set(this, { handshakeLink: 0 });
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
    if (input.kind === 'linkData' && input.link === adapter.handshakeLink) {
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

function isPsync(effect: ReplicationEffect): boolean {
  return effect.kind === 'linkSend' && new TextDecoder().decode(effect.bytes).includes('\nPSYNC\r');
}
