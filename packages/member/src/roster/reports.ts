// The latest status that a voter has of each process, and which members are silent. Safety does not depend on these times.

import type { Millis } from '@slotmesh/machine';
import type { Status } from './messages.ts';
import { entryOf, type Roster, STATUSES_PER_TIMEOUT, sessionOf, tickMsOf } from './roster.ts';

/** A status, with the version of its sender's roster. */
export type Report = Status & { readonly version: number };

export class Reports {
  readonly #latest = new Map<string, { readonly report: Report; readonly receivedMs: Millis }>();
  /** By member: when its silence began. */
  readonly #silentSinceMs = new Map<string, Millis>();

  add(nowMs: Millis, roster: Roster, report: Report): void {
    const { id, run } = report.profile;
    if (run < (entryOf(roster, id)?.run ?? 0)) return;
    this.#latest.set(id, { report, receivedMs: nowMs });
    if (this.#silentSinceMs.has(id)) this.#silentSinceMs.set(id, nowMs);
  }

  /** This voter was paused or cut off, so the silence until now says nothing about the others. */
  excuseAll(): void {
    this.#silentSinceMs.clear();
  }

  /** Those of the last half node timeout, by id. */
  recent(nowMs: Millis): Map<string, Report> {
    const recent = new Map<string, Report>();
    for (const [id, { report, receivedMs }] of this.#latest) {
      if (nowMs - receivedMs > report.profile.timeoutMs / 2) this.#latest.delete(id);
      else recent.set(id, report);
    }
    return recent;
  }

  silentSessions(nowMs: Millis, roster: Roster): string[] {
    const sinceMs = this.#silentSinceMs;
    for (const id of sinceMs.keys()) if (!entryOf(roster, id)) sinceMs.delete(id);
    for (const { id } of roster.members) if (!sinceMs.has(id)) sinceMs.set(id, nowMs);
    return roster.members
      .filter(({ id, timeoutMs }) => nowMs - (sinceMs.get(id) ?? nowMs) > silenceMsMax(timeoutMs))
      .map(sessionOf);
  }
}

/** A pause may begin just before a status is due, so the node timeout counts from there. */
function silenceMsMax(timeoutMs: number): number {
  return timeoutMs / STATUSES_PER_TIMEOUT + tickMsOf(timeoutMs) + timeoutMs;
}
