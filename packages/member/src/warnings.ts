// When a member warns: once for a state that lasts, and at most once a minute for each kind of incident.

import type { Millis } from '@slotmesh/machine';
import { MemberError } from './errors.ts';
import { entryOf, formatAddress, majorityOf, type Roster } from './roster/roster.ts';

type Trouble = readonly [code: MemberError['code'], message: string];

const INCIDENT_PAUSE_MS = 60_000;

/** What keeps a member from working, or the cluster from surviving a failure. */
export function findTrouble(
  roster: Roster | null,
  isConnected: boolean,
  unanswered: readonly string[],
): Trouble | null {
  if (roster === null) {
    const reason =
      unanswered.length > 0
        ? `no answer from ${unanswered.join(', ')}. Check the addresses, and that all members have the same secret`
        : 'its seeds answer, but are not members yet';
    return ['WAITING_FOR_SEEDS', `This member has not joined: ${reason}.`];
  }
  const { voters } = roster;
  if (!isConnected) {
    const needed = `${majorityOf(voters)} of ${voters.map(formatAddress).join(', ')}`;
    return [
      'NO_MAJORITY',
      `Too few voters answer, so this member owns no slots. It needs ${needed}.`,
    ];
  }
  const alive = voters.filter(({ id }) => entryOf(roster, id)).length;
  if (alive >= 3) return null;
  return [
    'FEW_VOTERS',
    `Only ${alive} of the 3 voters that a failover needs are alive. The next failure stops the cluster.`,
  ];
}

export class Warnings {
  readonly #warn: (warning: MemberError) => void;
  readonly #incidentsMs = new Map<string, Millis>();
  #state: string | undefined;
  #stateDueMs: Millis = 0;

  constructor(warn: (warning: MemberError) => void) {
    this.#warn = warn;
  }

  noteState(nowMs: Millis, trouble: Trouble | null, graceMs: number): void {
    if (trouble?.[0] !== this.#state) this.#stateDueMs = nowMs + graceMs;
    this.#state = trouble?.[0];
    if (trouble === null || nowMs < this.#stateDueMs) return;
    this.#stateDueMs = Number.POSITIVE_INFINITY;
    this.#warn(new MemberError(...trouble));
  }

  noteIncident(nowMs: Millis, [code, message]: Trouble, cause?: unknown): void {
    if (nowMs < (this.#incidentsMs.get(code) ?? 0)) return;
    this.#incidentsMs.set(code, nowMs + INCIDENT_PAUSE_MS);
    this.#warn(new MemberError(code, message, cause));
  }
}
