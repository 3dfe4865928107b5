// Joins the events of one failover into one entry of the time line: the failure of a primary, the elections among its
// replicas, and the promotion. Every other event stays an entry of its own.

import type { TimelineEvent } from '@slotmesh/observer';
import type { Cluster } from './cluster.ts';

/** Nodes report at different times, so news of a failure can follow the promotion that it has caused. */
const LATE_NEWS_MS = 2000;
/** A manual failover has no failed primary to show that it is still running. Its election ends within this time. */
const ELECTION_MS_MAX = 10_000;

export interface Failover {
  /** The id of the primary that is replaced. */
  readonly primary: string;
  readonly state: 'running' | 'done' | 'abandoned';
  /** The oldest first. */
  readonly events: readonly TimelineEvent[];
}

export type TimelineEntry = TimelineEvent | Failover;

export interface Election {
  readonly candidate: string;
  readonly epoch: number | null;
  readonly atMs: number;
  readonly voters: string[];
}

/** The newest entry first, and running failovers before all others. */
export function timelineOf(
  events: readonly TimelineEvent[],
  cluster: Cluster,
  nowMs: number,
): TimelineEntry[] {
  const groups: { primary: string; events: TimelineEvent[] }[] = [];
  const current = new Map<string, TimelineEvent[]>();
  const entries: TimelineEntry[] = [];
  for (const event of events.toSorted((a, b) => a.atMs - b.atMs)) {
    const primary = primaryOf(event);
    if (primary === null) {
      entries.push(event);
      if (event.node !== null && ends(event, current.get(event.node))) current.delete(event.node);
      continue;
    }
    let group = current.get(primary);
    if (group === undefined || !continues(event, group)) {
      group = [];
      current.set(primary, group);
      groups.push({ primary, events: group });
    }
    group.push(event);
  }
  for (const { primary, events } of groups) {
    const isOpen = current.get(primary) === events;
    const isVoting = hasElection(events) && nowMs - events.at(-1)!.atMs < ELECTION_MS_MAX;
    if (events.some(({ kind }) => kind === 'promoted')) {
      entries.push({ primary, events, state: 'done' });
    } else if (isOpen && (isVoting || awaitsSuccessor(primary, cluster))) {
      entries.push({ primary, events, state: 'running' });
    } else if (hasElection(events)) {
      entries.push({ primary, events, state: 'abandoned' });
    } else {
      entries.push(...events);
    }
  }
  return entries.sort((a, b) => rankOf(a) - rankOf(b)).reverse();
}

/** The elections of a failover, the oldest first. A vote proves an election that its candidate has not reported. */
export function electionsOf({ events }: Failover): Election[] {
  const elections = new Map<string, Election>();
  for (const { kind, node, epoch, atMs, by } of events) {
    if (node === null || (kind !== 'election' && kind !== 'vote')) continue;
    const key = `${node} ${epoch}`;
    const election = elections.get(key) ?? { candidate: node, epoch, atMs, voters: [] };
    elections.set(key, election);
    if (kind === 'vote' && by !== null) election.voters.push(by);
  }
  return [...elections.values()];
}

/** The primary whose failover the event may be a part of. */
function primaryOf({ kind, node, replaces }: TimelineEvent): string | null {
  return kind === 'silent' || kind === 'pfail' || kind === 'fail' ? node : replaces;
}

/** After a promotion, only late news still belongs to the same failover. */
function continues(event: TimelineEvent, group: readonly TimelineEvent[]): boolean {
  const promotion = group.find(({ kind }) => kind === 'promoted');
  if (promotion === undefined) return true;
  if (event.replaces !== null) return event.epoch === promotion.epoch;
  return event.atMs - promotion.atMs < LATE_NEWS_MS && group.some((one) => one.replaces === null);
}

/** Whether the primary is back. One that answers again can still be replaced while it is marked as failed. */
function ends({ kind }: TimelineEvent, group: readonly TimelineEvent[] = []): boolean {
  const answers = kind === 'answering' || kind === 'restarted';
  return kind === 'recovered' || (answers && !group.some((one) => one.kind === 'fail'));
}

function hasElection(events: readonly TimelineEvent[]): boolean {
  return events.some(({ replaces }) => replaces !== null);
}

function awaitsSuccessor(id: string, cluster: Cluster): boolean {
  const shard = cluster.shardOf(id);
  if (shard?.primary !== id || shard.slotCount === 0 || !cluster.isDown(id)) return false;
  return shard.replicas.some((replica) => !cluster.isDown(replica));
}

function rankOf(entry: TimelineEntry): number {
  if (!('events' in entry)) return entry.atMs;
  return entry.state === 'running' ? Number.MAX_SAFE_INTEGER : entry.events.at(-1)!.atMs;
}
