// When a member warns: once for a state that lasts, and at most once a minute for each kind of incident.

import type { Millis } from '@slotmesh/machine';
import { MemberError } from './errors.ts';
import { FOUNDING_WAIT_MS, type Founding } from './roster/founding.ts';
import type { Message } from './roster/messages.ts';
import { entryOf, formatAddress, majorityOf, type Roster } from './roster/roster.ts';

type Trouble = readonly [code: MemberError['code'], message: string];
/** `isFounding`: another process may be about to found the cluster. */
type State = readonly [...Trouble, isFounding?: boolean];

const INCIDENT_PAUSE_MS = 60_000;
/** A newcomer has to outwait the eviction of the member that it replaces, which is no reason to warn. */
const NOT_READY_TIMEOUTS = 4;

/** What keeps a process without a roster from getting one. */
export function findJoinTrouble(founding: Founding, unanswered: readonly string[]): State | null {
  if (founding.isImminent) return null;
  let reason = 'its seeds answer, but are not members of its cluster yet';
  if (unanswered.length > 0)
    reason = `no answer from ${unanswered.join(', ')}. Check the addresses, and that all members have the same secret`;
  else if (founding.missing > 0)
    reason = `it has found no cluster, and the option expect asks for ${founding.missing} more to found one`;
  return ['WAITING_FOR_SEEDS', `This member has not joined: ${reason}.`, unanswered.length === 0];
}

/** For a message from another cluster, or from a process that wants to join another. */
export function otherCluster(address: string, ownName: string, { name }: Message): Trouble {
  const describe = (text: string): string =>
    text === '' ? 'no name' : `the name ${JSON.stringify(text)}`;
  const message =
    name !== null && name !== ownName
      ? `The process at ${address} has ${describe(name)}, and this one has ${describe(ownName)}. They stay apart. Check the options name and seeds.`
      : `The process at ${address} belongs to another cluster. Clusters never merge, and EACH OWNS ALL KEYS. If they are one service, stop the members of one cluster and start them without their folders.`;
  return ['OTHER_CLUSTER', message];
}

/** What keeps a member from working, or the cluster from surviving a failure. `unready` is why it is not ready. */
export function findTrouble(
  roster: Roster,
  isConnected: boolean,
  unready: string | null,
): Trouble | null {
  const { voters } = roster;
  if (!isConnected) {
    const needed = `${majorityOf(voters)} of ${voters.map(formatAddress).join(', ')}`;
    return [
      'NO_MAJORITY',
      `Too few voters answer, so this member owns no slots. It needs ${needed}.`,
    ];
  }
  if (unready !== null) return ['NOT_READY', `This member is not ready: ${unready}.`];
  const alive = voters.filter(({ id }) => entryOf(roster, id)).length;
  if (alive >= 3) return null;
  return [
    'FEW_VOTERS',
    `Only ${alive} of the 3 voters that a failover needs are alive. The next failure can stop the cluster.`,
  ];
}

export class Warnings {
  readonly #warn: (warning: MemberError) => void;
  readonly #incidentsMs = new Map<string, Millis>();
  #state: string | undefined;
  /** Infinity once the state has been reported. */
  #stateSinceMs: Millis = 0;

  constructor(warn: (warning: MemberError) => void) {
    this.#warn = warn;
  }

  noteState(nowMs: Millis, state: State | null, timeoutMs: number): void {
    if (state?.[0] !== this.#state) this.#stateSinceMs = nowMs;
    this.#state = state?.[0];
    if (state === null) return;
    const [code, message, isFounding] = state;
    const timeouts = code === 'NOT_READY' ? NOT_READY_TIMEOUTS : 1;
    const graceMs = timeouts * timeoutMs + (isFounding ? FOUNDING_WAIT_MS : 0);
    if (nowMs - this.#stateSinceMs < graceMs) return;
    this.#stateSinceMs = Number.POSITIVE_INFINITY;
    this.#warn(new MemberError(code, message));
  }

  noteIncident(nowMs: Millis, [code, message]: Trouble, cause?: unknown): void {
    if (nowMs < (this.#incidentsMs.get(code) ?? 0)) return;
    this.#incidentsMs.set(code, nowMs + INCIDENT_PAUSE_MS);
    this.#warn(new MemberError(code, message, cause));
  }
}
