// The events of CLUSTER EVENTS: the latest notices of the cluster's rules, and the losses of the write lease. The lease has no
// notice, because it ends by the passing of time alone.

import type { ClusterNotice } from '@slotmesh/cluster-core';
import type { ClusterEvent, ClusterEvents } from '@slotmesh/commands';
import type { HostTime } from '../runtime/host.ts';
import { wordNotice } from './notices.ts';

/** Enough for the failure reports and votes of several failovers among a hundred nodes. */
const EVENTS_MAX = 1024;

const LEASE_LOST = {
  kind: 'leaseLost',
  message: 'The write lease has ended: no majority of the primaries has answered in time',
} as const;
const LEASE_REGAINED = { kind: 'leaseRegained', message: 'The write lease is held again' } as const;

type Happening = ClusterNotice | typeof LEASE_LOST | typeof LEASE_REGAINED;

/** Their counters exist from the start. Prometheus would not see the first increase otherwise. */
const ALARMING: readonly Happening['kind'][] = [
  'nodeFailed',
  'electionStarted',
  'electionWon',
  'voteGranted',
  'voteRefused',
  'leaseLost',
];

export class EventFeed implements ClusterEvents {
  readonly runId: string;
  readonly counts: Map<string, number> = new Map(ALARMING.map((kind) => [kind, 0]));
  lastSeq = 0;
  readonly #time: Pick<HostTime, 'wallMs'>;
  /** Two rings, indexed by `seq - 1`. Events are worded when they are read, which most never are. */
  readonly #happenings: Happening[] = [];
  readonly #timesMs: number[] = [];
  #lease: 'none' | 'held' | 'lost' = 'none';

  constructor(runId: string, time: Pick<HostTime, 'wallMs'>) {
    this.runId = runId;
    this.#time = time;
  }

  add(happening: Happening): void {
    const at = this.lastSeq++ % EVENTS_MAX;
    this.#happenings[at] = happening;
    this.#timesMs[at] = Math.floor(this.#time.wallMs());
    this.counts.set(happening.kind, (this.counts.get(happening.kind) ?? 0) + 1);
  }

  /** To be called at each beat. Null: this node has no slots. A new primary that waits for its first lease has not lost one. */
  noteLease(isHeld: boolean | null): void {
    if (isHeld === null) {
      this.#lease = 'none';
    } else if (isHeld) {
      if (this.#lease === 'lost') this.add(LEASE_REGAINED);
      this.#lease = 'held';
    } else if (this.#lease === 'held') {
      this.add(LEASE_LOST);
      this.#lease = 'lost';
    }
  }

  since(seq: number): ClusterEvent[] {
    const events: ClusterEvent[] = [];
    for (let i = Math.max(seq, this.lastSeq - EVENTS_MAX); i < this.lastSeq; i++) {
      const at = i % EVENTS_MAX;
      events.push(eventOf(i + 1, this.#timesMs[at], this.#happenings[at]));
    }
    return events;
  }
}

function eventOf(seq: number, timeMs: number, one: Happening): ClusterEvent {
  return {
    seq,
    timeMs,
    kind: one.kind,
    node: nodeOf(one),
    reporter: 'reporter' in one ? (one.reporter ?? '') : '',
    epoch: epochOf(one),
    reason: reasonOf(one),
    message: 'message' in one ? one.message : wordNotice(one)[1],
  };
}

function nodeOf(one: Happening): string {
  if ('id' in one) return one.id;
  return 'by' in one ? one.by : '';
}

function epochOf(one: Happening): number {
  if ('epoch' in one) return one.epoch;
  if ('configEpoch' in one) return one.configEpoch;
  return 'requestEpoch' in one ? one.requestEpoch : 0;
}

function reasonOf(one: Happening): string {
  if ('reason' in one) return one.reason;
  if ('obstacle' in one) return one.obstacle;
  if ('mode' in one) return one.mode;
  return 'state' in one ? one.state : '';
}
