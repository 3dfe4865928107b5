// Carries out what the cluster's rules ask for, batch by batch. Messages do not wait for saves, because their headers claim only
// what is saved already (see saved-claim.ts of the gossip package). So a slow or full disk does not make a node look dead.
//
// Votes and requests for votes are promises in themselves. They leave when their batch has been saved, and never if that fails.

import { busMessageBytes } from '@slotmesh/cluster-bus';
import type { ClusterEffect, RoleEffect } from '@slotmesh/cluster-core';
import type { EffectSink } from '@slotmesh/machine';

type Effect<Kind extends ClusterEffect['kind']> = Extract<ClusterEffect, { readonly kind: Kind }>;
type LinkEffect = Effect<'send' | 'connect' | 'disconnect'>;

/** What the outbox needs done. */
export interface OutboxActions {
  /** Has the table saved; gives the position that stands for it, or null while saving fails. `isAwaited`: a message waits for it. */
  save(isAwaited: boolean): number | null;
  link(effect: LinkEffect): void;
  deliver(effect: Effect<'deliver'>): void;
  slotsLost(effect: Effect<'slotsLost'>): void;
  notice(notice: Effect<'notice'>['notice']): void;
  /** What a change of this node's role asks of replication and the keyspace. */
  role(effect: RoleEffect): void;
}

/** A vote or a request for votes that waits for a save. */
interface Promised {
  readonly effect: LinkEffect;
  readonly position: number;
}

function isPromise(effect: ClusterEffect): boolean {
  if (effect.kind !== 'send') return false;
  const { kind } = effect.message;
  return kind === 'failoverAuthAck' || kind === 'failoverAuthRequest';
}

export class Outbox implements EffectSink<ClusterEffect> {
  /** The size of the published messages in the batch, for all their links. A transaction or a script can queue many. */
  publishedBytes = 0;
  readonly #actions: OutboxActions;
  #batch: ClusterEffect[] = [];
  #promised: Promised[] = [];

  constructor(actions: OutboxActions) {
    this.#actions = actions;
  }

  readonly push = (effect: ClusterEffect): void => {
    this.#batch.push(effect);
    if (effect.kind === 'send' && 'channel' in effect.message) {
      this.publishedBytes += busMessageBytes(effect.message);
    }
  };

  /** Carries out the batch. */
  flush(): void {
    if (this.#batch.length === 0) return;
    const batch = this.#batch;
    this.#batch = [];
    this.publishedBytes = 0;
    const saves = batch.some(({ kind }) => kind === 'persist');
    const position = saves ? this.#actions.save(batch.some(isPromise)) : null;
    for (const effect of batch) {
      switch (effect.kind) {
        case 'persist':
          break;
        case 'deliver':
          this.#actions.deliver(effect);
          break;
        case 'slotsLost':
          this.#actions.slotsLost(effect);
          break;
        case 'notice':
          this.#actions.notice(effect.notice);
          break;
        case 'follow':
        case 'promote':
        case 'pauseWrites':
        case 'resumeWrites':
        case 'emptyData':
          this.#actions.role(effect);
          break;
        case 'disconnect':
          // A reset closes all links, and the next save no longer has the epoch that was promised.
          this.#promised = this.#promised.filter((one) => one.effect.link !== effect.link);
          this.#actions.link(effect);
          break;
        default:
          if (!saves || !isPromise(effect)) this.#actions.link(effect);
          else if (position !== null) this.#promised.push({ effect, position });
      }
    }
  }

  /** Everything up to this position is on the disk. */
  saved(position: number): void {
    if (this.#promised.length === 0) return;
    const ready = this.#promised.filter((one) => one.position <= position);
    this.#promised = this.#promised.filter((one) => one.position > position);
    for (const { effect } of ready) this.#actions.link(effect);
  }

  /** What waits for a save is never sent. */
  dropPromises(): void {
    this.#promised = [];
  }
}
