// The interface to a host that cannot stay silent until `busy-reply-threshold`. Scripts are paused earlier for it. The commands answer BUSY
// while a script is paused, so such a host keeps the commands of its clients back until the threshold.

/** What the runner of scripts asks and tells such a host. */
export interface SlowScriptPort {
  /** How long scripts may run before the host needs a turn. Infinity: until the threshold. */
  readonly sliceMs: number;
  /** The paused script continues although writes are paused, as one that runs in one piece does. */
  readonly outlastsPauses: boolean;
  /** The paused script has run for so long that a primary has to be replaced. */
  readonly isOverdue: boolean;
  /** A part of a script is over, this long after the script's start. `workMs` estimates what its work so far takes in one piece. */
  paused(elapsedMs: number, workMs: number): void;
  /** A script that was paused has ended. */
  ended(): void;
}
