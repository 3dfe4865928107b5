// When a command that was refused or lost is sent again, and when the client gets the error instead.

import type { Command } from '@slotmesh/command-table';
import { isHarmless } from '@slotmesh/command-table/internal';
import type { Random } from '@slotmesh/machine';
import { checkNumber } from '../errors.ts';
import type { Refusal } from './refusal.ts';

/** Settings of a {@link RetryPolicy}. */
export interface RetryOptions {
  /** How long a command is retried after its first refusal. 20 s by default, longer than a failover with the default node timeout. */
  readonly patienceMs?: number;
  /** How often a command may be sent. 50 by default. */
  readonly attemptsMax?: number;
  /** The first delay. 10 ms by default. It doubles with each attempt. */
  readonly delayMinMs?: number;
  /** The longest delay. 1 s by default. */
  readonly delayMaxMs?: number;
}

/** Why a command has to be sent again. `noReply`: the connection broke before the reply. */
export type RetryReason = Refusal | 'noReply';

/** Usual redirections need one, or two if the slot moves on. More mean that nodes disagree, which takes time to pass. */
const IMMEDIATE_REDIRECTIONS = 2;

/** Decides whether and when a command that was refused or lost is sent again. */
export class RetryPolicy {
  readonly #random: Random;
  readonly #patienceMs: number;
  readonly #attemptsMax: number;
  readonly #delayMinMs: number;
  readonly #delayMaxMs: number;

  /** `random` varies the delays, so that clients do not return all at once. @throws RouterError `INVALID_NUMBER` */
  constructor(random: Random, options: RetryOptions = {}) {
    this.#random = random;
    this.#patienceMs = checkNumber('patienceMs', options.patienceMs ?? 20_000);
    this.#attemptsMax = checkNumber('attemptsMax', options.attemptsMax ?? 50, 1);
    this.#delayMinMs = checkNumber('delayMinMs', options.delayMinMs ?? 10, 1);
    this.#delayMaxMs = checkNumber('delayMaxMs', options.delayMaxMs ?? 1_000, 1);
  }

  /**
   * How long to wait before a command is sent again, in milliseconds. Null: do not send it again.
   *
   * `attempts` is how often it was sent, and `waitedMs` the time since it was first refused or lost.
   */
  delayMs(reason: RetryReason, attempts: number, waitedMs: number): number | null {
    if (waitedMs >= this.#patienceMs || attempts >= this.#attemptsMax) return null;
    const isRedirection = reason === 'moved' || reason === 'ask';
    if (isRedirection && attempts <= IMMEDIATE_REDIRECTIONS) return 0;
    const delayMs = Math.min(this.#delayMaxMs, this.#delayMinMs * 2 ** (attempts - 1));
    return Math.ceil(delayMs / 2) + this.#random.below(Math.floor(delayMs / 2) + 1);
  }
}

/**
 * Whether a command may be sent again after its connection broke: only if it changes nothing. A write may have been executed without
 * a reply. Even a plain SET must not be repeated, because it could replace a newer value of another client.
 */
export function isRepeatable(command: Command): boolean {
  return isHarmless(command);
}
