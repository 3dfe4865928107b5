// The findings of `slotmesh check`, for replies that were not read at one moment.

import { checkHealth, type Finding, type FindingCode } from '@slotmesh/operator';
import { lostWritesNotes } from '@slotmesh/operator/internal';
import { slotsToCount } from '@slotmesh/slot-migration';
import type { Health } from '../view/view.ts';
import { isLive, type Member } from './members.ts';

/** These compare nodes, so every failover and every move of a slot causes them for a moment. */
const PASSING: ReadonlySet<FindingCode> = new Set([
  'SLOTS_NEED_REPAIR',
  'VIEWS_DIFFER',
  'REPLICA_OF_OTHER_DATA',
  'LIBRARIES_DIFFER',
]);
const PASSING_MS_MAX = 3000;

export class HealthJudge {
  /** When each of the current findings was first made, by its message. */
  #sinceMs = new Map<string, number>();

  judge(members: readonly Member[], nowMs: number): Health {
    const nodes = withLatestInfo(members);
    const all = checkHealth(nodes);
    const notes = lostWritesNotes(nodes);
    this.#sinceMs = new Map(
      all.map(({ message }) => [message, this.#sinceMs.get(message) ?? nowMs]),
    );
    const isLasting = ({ code, message }: Finding) =>
      !PASSING.has(code) || nowMs - (this.#sinceMs.get(message) ?? nowMs) >= PASSING_MS_MAX;
    const findings = all.filter(isLasting);
    return {
      status: findings[0]?.severity ?? 'ok',
      problem: null,
      findings,
      ...(notes.length > 0 && { notes }),
    };
  }
}

/** To count the keys in every slot of every node would cost too much. So all counts are 0, and keys on a wrong node are not found. */
function withLatestInfo(members: readonly Member[]): Member[] {
  const views = members.filter(isLive).map(({ report }) => report.view);
  const keys = new Map([...slotsToCount(views)].map((slot) => [slot, 0]));
  return members.map((member) => {
    if (!isLive(member)) return member;
    const { report, watcher } = member;
    return { ...member, report: { ...report, info: watcher.info, view: { ...report.view, keys } } };
  });
}
