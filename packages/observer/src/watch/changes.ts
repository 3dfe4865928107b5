// What has happened between two surveys. This works with every server, but sees no votes, and its times are late by up to a tick.

import { isLive, type Member, primariesOf } from './members.ts';
import type { Occurrence } from './timeline.ts';

type Change = Omit<Occurrence, 'atMs'>;

/** The members at one time. Their watchers change afterwards, so the facts from these are copied. */
export interface Snapshot {
  readonly members: readonly Member[];
  /** The `run_id` of each node that has answered, by node id. */
  readonly runs: ReadonlyMap<string, string | undefined>;
  /** Whether most of the nodes that answer serve clients. Null if none answers. */
  readonly isUp: boolean | null;
}

export function snapshotOf(members: readonly Member[]): Snapshot {
  const live = members.filter(isLive);
  const serving = live.filter(({ watcher }) => watcher.info.get('cluster_state') === 'ok');
  return {
    members,
    runs: new Map(members.map(({ id, watcher }) => [id, watcher?.info.get('run_id')])),
    isUp: live.length === 0 ? null : 2 * serving.length > live.length,
  };
}

export function changesBetween(before: Snapshot, after: Snapshot): Change[] {
  const earlier = new Map(before.members.map((member) => [member.id, member]));
  const changes = after.members.flatMap((member): Change[] => {
    const { id } = member;
    const was = earlier.get(id);
    if (was === undefined) return [{ kind: 'joined', node: id }];
    const [oldRun, run] = [before.runs.get(id), after.runs.get(id)];
    const isRestarted = oldRun !== undefined && oldRun !== run;
    return [...contactChanges(was, member, isRestarted), ...roleChanges(was, member)];
  });
  const gone = before.members.filter(({ id }) => !after.runs.has(id));
  changes.push(...gone.map(({ id }): Change => ({ kind: 'left', node: id })));
  if (before.isUp !== null && after.isUp === !before.isUp) {
    changes.push({ kind: after.isUp ? 'cluster-up' : 'cluster-down' });
  }
  return changes;
}

function contactChanges(was: Member, is: Member, isRestarted: boolean): Change[] {
  const node = is.id;
  const changes: Change[] = [];
  if (isRestarted) changes.push({ kind: 'restarted', node });
  else if (!isLive(was) && isLive(is)) changes.push({ kind: 'answering', node });
  else if (isLive(was) && !isLive(is)) changes.push({ kind: 'silent', node, detail: is.silence });
  if (is.failure !== was.failure) changes.push({ kind: is.failure ?? 'recovered', node });
  return changes;
}

function roleChanges(was: Member, is: Member): Change[] {
  const node = is.id;
  if (is.primary === was.primary) return [];
  if (is.primary !== null) return [{ kind: 'following', node, other: is.primary }];
  return is.slots.count > 0 ? [{ kind: 'promoted', node, epoch: is.configEpoch }] : [];
}

/** Notices slots that have got another owner, other than by a failover. A move key by key does that many times a second. */
export class SlotMoves {
  #before: readonly Member[] = [];

  /** The moves since the last call. */
  take(members: readonly Member[]): Change[] {
    const before = this.#before;
    const primaries = primariesOf(members);
    this.#before = primaries;
    return primaries.flatMap((target) => {
      const was = before.find(({ id }) => id === target.id);
      if (was === undefined || was.slots.equals(target.slots)) return [];
      const gained = target.slots.difference(was.slots);
      return before
        .filter(({ slots }) => slots.intersects(gained))
        .map(({ id, slots }): Change => {
          const { count } = slots.intersection(gained);
          const detail = count === 1 ? '1 slot' : `${count} slots`;
          return { kind: 'slots-moved', node: target.id, other: id, detail };
        });
    });
  }
}
