// Pauses hold back commands for a time: all commands, or those that write. CLIENT PAUSE, a manual failover, a shutdown and a
// slow disk have a pause each. While several run, the strictest mode counts.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import type { Session } from '../../sessions/session.ts';

/**
 * `redirects` holds back writes, and the reads that a replica would answer with REDIRECT. `keys` holds back writes, CLUSTER SETSLOT, and
 * the reads of keys by clients that have not sent READONLY.
 */
export type PauseMode = 'write' | 'redirects' | 'keys' | 'all';
export type PausePurpose = 'client' | 'failover' | 'shutdown' | 'disk';

interface RunningPause {
  readonly mode: PauseMode;
  endMs: number;
  readonly lengthMs: number;
}

const STRICTNESS: Readonly<Record<PauseMode | 'none', number>> = {
  none: 0,
  write: 1,
  redirects: 2,
  keys: 3,
  all: 4,
};

function stricter(mode: PauseMode, other: PauseMode | null): PauseMode {
  return other !== null && STRICTNESS[other] > STRICTNESS[mode] ? other : mode;
}

/** Whether a replica outside of a cluster sends commands with these {@link CommandFlag} bits to its primary. */
export function isRedirected(session: Session, flags: number): boolean {
  const redirected = CommandFlag.write | (session.readonly ? 0 : CommandFlag.readonly);
  return session.followsRedirects && (flags & redirected) !== 0;
}

export class Pause {
  /** Null while nothing is paused. Changed by the methods below only. */
  mode: PauseMode | null = null;
  readonly #running = new Map<PausePurpose, RunningPause>();
  readonly #onChange: (isWeaker: boolean) => void;

  #whenWeaker: (() => void) | null = null;

  /** `onChange` is called when {@link mode} has changed. */
  constructor(onChange: (isWeaker: boolean) => void) {
    this.#onChange = onChange;
  }

  /** The longest of the pauses that set {@link mode}. Null while nothing is paused. */
  get decisive(): { readonly purpose: PausePurpose; readonly endMs: number } | null {
    let longest = null;
    for (const [purpose, { mode, endMs }] of this.#running) {
      if (mode === this.mode && endMs > (longest?.endMs ?? -1)) longest = { purpose, endMs };
    }
    return longest;
  }

  /** A pause that is running becomes stricter or longer, never weaker or shorter. */
  begin(mode: PauseMode, nowMs: number, untilMs: number, purpose: PausePurpose = 'client'): void {
    const before = this.#running.get(purpose);
    const endMs = Math.max(before?.endMs ?? 0, untilMs);
    this.#running.set(purpose, {
      mode: stricter(mode, before?.mode ?? null),
      endMs,
      lengthMs: endMs - nowMs,
    });
    this.#settle();
  }

  /** Ends the pauses whose time is over. */
  check(nowMs: number): void {
    if (this.mode === null) return;
    for (const [purpose, { endMs }] of this.#running) if (nowMs >= endMs) this.end(purpose);
  }

  /** As {@link check}, with a time that has just been read. No pause has more left than its length, even if the clock was set back. */
  tick(nowMs: number): void {
    for (const pause of this.#running.values()) {
      pause.endMs = Math.min(pause.endMs, nowMs + pause.lengthMs);
    }
    this.check(nowMs);
  }

  /** Calls a task once, when the pause is over or has become weaker. There is one such task at most: that of a script. */
  whenWeaker(task: () => void): void {
    this.#whenWeaker = task;
  }

  end(purpose: PausePurpose = 'client'): void {
    if (this.#running.delete(purpose)) this.#settle();
  }

  /** Whether a command of this client has to wait. */
  holdsBack(session: Session, command: Command): boolean {
    if (session.isReplica) return false;
    if (command.fullName === 'script|load' && this.#isOnlyForClientWrites) return false;
    const isExec = (command.flags & CommandFlag.exec) !== 0;
    const flags = isExec ? (session.transaction?.flags ?? 0) : command.flags;
    if (this.holdsFlags(flags)) return true;
    if (this.mode === 'redirects') return isRedirected(session, flags);
    const readsKeys = (flags & CommandFlag.readonly) !== 0 && (isExec || command.keys.length > 0);
    if (this.mode !== 'keys') return false;
    // A replica that has taken over would not learn that the slot is open.
    return (readsKeys && !session.readonly) || command.fullName === 'cluster|setslot';
  }

  /** Whether commands with these {@link CommandFlag} bits have to wait. */
  holdsFlags(flags: number): boolean {
    if (this.mode === null || this.mode === 'all') return this.mode === 'all';
    return (flags & (CommandFlag.write | CommandFlag.mayReplicate)) !== 0;
  }

  get #isOnlyForClientWrites(): boolean {
    return this.mode === 'write' && this.#running.size === 1 && this.#running.has('client');
  }

  #settle(): void {
    const was = this.mode;
    this.mode = null;
    for (const { mode } of this.#running.values()) this.mode = stricter(mode, this.mode);
    if (was === this.mode) return;
    const isWeaker = STRICTNESS[this.mode ?? 'none'] < STRICTNESS[was ?? 'none'];
    this.#onChange(isWeaker);
    if (!isWeaker || this.#whenWeaker === null) return;
    const task = this.#whenWeaker;
    this.#whenWeaker = null;
    task();
  }
}
