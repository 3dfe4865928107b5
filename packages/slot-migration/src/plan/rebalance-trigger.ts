// Decides when a cluster is rebalanced automatically.

import { checkAmount, PlanError } from './errors.ts';

/** When a {@link RebalanceTrigger} asks for plans. */
export interface RebalanceTriggerOptions {
  /** Rebalancing starts if the deviation is greater than this, in percent. 10 by default. */
  readonly startPercent?: number;
  /**
   * Rebalancing ends if the deviation is at most this, in percent. 2 by default, which is also the default threshold of
   * `planRebalance`. Must not be greater than `startPercent`.
   */
  readonly stopPercent?: number;
  /** The least time between two plans. 60,000 by default. */
  readonly intervalMs?: number;
}

/**
 * Decides from the deviation of a cluster, as `measureBalance` returns it, whether a plan is due.
 *
 * It has two states. In `balanced` no plan is due, until the deviation exceeds `startPercent`. In `rebalancing` a plan is
 * due every `intervalMs`, until the deviation has fallen to `stopPercent`. So a deviation that varies around one of the
 * two limits does not start a plan each time.
 */
export class RebalanceTrigger {
  private readonly startPercent: number;
  private readonly stopPercent: number;
  private readonly intervalMs: number;
  private current: 'balanced' | 'rebalancing' = 'balanced';
  private lastPlanMs = Number.NEGATIVE_INFINITY;

  /** @throws PlanError `INVALID_NUMBER` */
  constructor(options: RebalanceTriggerOptions = {}) {
    this.startPercent = checkAmount('startPercent', options.startPercent ?? 10);
    this.stopPercent = checkAmount('stopPercent', options.stopPercent ?? 2);
    this.intervalMs = checkAmount('intervalMs', options.intervalMs ?? 60_000);
    if (this.stopPercent > this.startPercent) {
      throw new PlanError('INVALID_NUMBER', 'stopPercent must not be greater than startPercent');
    }
  }

  get state(): 'balanced' | 'rebalancing' {
    return this.current;
  }

  /**
   * Whether a plan is due now. If so, the next one is due after `intervalMs` at the earliest. `nowMs` is the time of any
   * clock that never goes back.
   */
  isDue(deviationPercent: number, nowMs: number): boolean {
    if (this.current === 'balanced') {
      if (deviationPercent > this.startPercent) this.current = 'rebalancing';
    } else if (deviationPercent <= this.stopPercent) {
      this.current = 'balanced';
    }
    if (this.current === 'balanced' || nowMs - this.lastPlanMs < this.intervalMs) return false;
    this.lastPlanMs = nowMs;
    return true;
  }
}
