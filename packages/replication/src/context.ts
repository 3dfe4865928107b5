// What the two sides of the machine share during a step: the time, where effects go, the configuration, the history.

import type { EffectSink, Millis, Random } from '@slotmesh/machine';
import { latin1Bytes } from '@slotmesh/resp/internal';
import type {
  Membership,
  ReplicationEffect,
  ReplicationNotice,
  ReplicationOptions,
} from './contract.ts';
import type { WriteSaver } from './copies/given-up.ts';
import { History } from './history.ts';

/** Only `Waits` pushes `waitDone`. */
type Effect = Exclude<ReplicationEffect, { kind: 'waitDone' }>;

const NOWHERE: EffectSink<Effect> = { push: () => 0 };

export class Context {
  readonly random: Random;
  readonly history: History;
  options: ReplicationOptions;
  nowMs: Millis;
  /** Whether this node writes its own stream; else it passes on that of the primary that it follows. */
  isPrimary = true;
  /** Null unless the shard has durable writes. */
  membership: Membership | null = null;
  /** Null: this node exchanges no positions, and drops writes as Redis does. */
  saver: WriteSaver | null = null;
  #effects: EffectSink<Effect> = NOWHERE;

  constructor(options: ReplicationOptions, random: Random, nowMs: Millis) {
    this.options = options;
    this.random = random;
    this.nowMs = nowMs;
    this.history = new History(random, options.logBuffers, options.stampId);
  }

  begin(nowMs: Millis, effects: EffectSink<Effect>): void {
    this.nowMs = nowMs;
    this.#effects = effects;
  }

  end(): void {
    this.#effects = NOWHERE;
  }

  push(effect: Effect): void {
    this.#effects.push(effect);
  }

  notice(notice: ReplicationNotice): void {
    this.#effects.push({ kind: 'notice', notice });
  }

  reply(client: number, bytes: Uint8Array | string): void {
    if (typeof bytes === 'string') bytes = latin1Bytes(bytes);
    this.#effects.push({ kind: 'reply', client, bytes });
  }
}
