// Verifies a cluster that follows its source, and makes sure that the source takes no more writes.

import type { ImportRecord } from '@slotmesh/slot-migration/internal';
import { Disruption, ImportError, isPassing, refuse } from '../errors.ts';
import { FENCED_REPLICAS_MS_MAX, type Job, REPLICAS_MS_MAX } from '../job.ts';
import type { KeyName } from '../key-states.ts';
import { writeLibraries } from '../libraries.ts';
import { crossSlotRemarks } from '../preflight.ts';
import type { Fence } from '../source/fence.ts';
import type { Follower } from '../source/follower.ts';
import type { Source, SourcePrimary } from '../source/source.ts';
import { importCommand, type Shard } from '../target.ts';
import { now, type StopSignal, scheduler, sleep, type Task, type Timer } from '../tasks.ts';
import { Repairs } from '../verify/repairs.ts';
import { Verifier } from '../verify/verifier.ts';

/** Each one reads all keys on both sides. */
const VERIFICATIONS_MAX = 10;
/** Later ones wait longer and longer, or a source that refuses reads for two seconds would use them all up. */
const PROMPT_VERIFICATIONS = 3;
const VERIFICATION_DELAY_MS = 500;
/** Each one stops the writes of the source. */
const FENCES_MAX = 3;
/** A source without a fence has to be quiet for this long before the verification. */
const QUIET_MS = 3000;

export const STEPS = {
  quiet: 'Confirm that no write arrives at the source, which gets no fence',
  compare: 'Compare all values and expiry times, in both directions',
  fence: 'Stop the writes of the source and its replicas, by raising their min-replicas-to-write',
  serve: 'Compare the last changes, and let the cluster serve clients',
} as const;

/** What the last verification has established. */
export interface Verified {
  readonly shards: readonly Shard[];
  /** The offset of each part, and the number of the last repair. */
  readonly marks: readonly number[];
  readonly stoppedAtMs: number;
  readonly uncompared: readonly KeyName[];
}

export interface CutOverRules {
  /** Null if the operator has stopped the writes. */
  readonly fence: Fence | null;
  /** The source was fenced before this import, and stays so. */
  readonly keepsFence: boolean;
  readonly stopMsMax: number;
}

interface CutOverParts extends CutOverRules {
  readonly job: Job;
  readonly source: Source;
  readonly record: ImportRecord;
  readonly followers: readonly Follower[];
  readonly signal: StopSignal;
}

export class CutOver {
  /** Null between attempts. */
  verifier: Verifier | null = null;
  keysCompared = 0;
  readonly repairs: Repairs;
  readonly #parts: CutOverParts;
  #attempts = 0;
  #liftedFences = 0;

  constructor(parts: CutOverParts) {
    this.#parts = parts;
    this.repairs = new Repairs(parts.job, parts.record.id);
  }

  /** The source is fenced only if this succeeds. */
  *attempt(): Task<Verified> {
    const { job, source, record, followers, signal, fence, stopMsMax } = this.#parts;
    const { target } = job;
    const extra = this.#attempts - PROMPT_VERIFICATIONS;
    if (extra >= 0) yield* sleep((extra + 1) * VERIFICATION_DELAY_MS, signal);
    const primaries = yield* source.primariesOf(record.parts);
    const shards = yield* target.shardsOf(record.id);
    if (++this.#attempts > VERIFICATIONS_MAX) {
      throw new ImportError('TIMED_OUT', `${VERIFICATIONS_MAX} verifications were interrupted`);
    }
    this.keysCompared = 0;
    const verifier = new Verifier({
      ...{ source, primaries, followers, target, shards, signal },
      repairs: this.repairs,
      roundMsMax: stopMsMax / 2,
      compared: (keys) => {
        this.keysCompared += keys;
      },
    });
    this.verifier = verifier;
    try {
      return yield* fence === null
        ? this.#whileQuiet(verifier, shards)
        : this.#withFence(fence, verifier, shards);
    } finally {
      verifier.close();
      this.verifier = null;
    }
  }

  *#whileQuiet(verifier: Verifier, shards: readonly Shard[]): Task<Verified> {
    const { job, record, signal } = this.#parts;
    job.output.step(STEPS.quiet);
    const stoppedAtMs = yield* now();
    const before = yield* verifier.clientWrites();
    const requireQuiet = function* (): Task<void> {
      if ((yield* verifier.clientWrites()).every((count, i) => count <= before[i])) return;
      refuse('writes still arrive at the source. Stop all its clients: CLIENT LIST shows them');
    };
    yield* sleep(QUIET_MS, signal);
    yield* requireQuiet();
    const primaries = yield* this.#compareAll(verifier, shards);
    const marks = yield* this.#compareRest(verifier, shards, primaries);
    yield* job.target.replicate(
      shards,
      importCommand('STATE', record.id, 'COPYING'),
      REPLICAS_MS_MAX,
    );
    yield* this.#requireSamePrimaries(primaries);
    yield* requireQuiet();
    return { shards, marks, stoppedAtMs, uncompared: verifier.uncompared };
  }

  *#withFence(fence: Fence, verifier: Verifier, shards: readonly Shard[]): Task<Verified> {
    const { job, record, followers, keepsFence, stopMsMax } = this.#parts;
    const { target, output } = job;
    const primaries = yield* this.#compareAll(verifier, shards);
    const mark = importCommand('STATE', record.id, keepsFence ? 'COPYING' : 'FENCED');
    yield* target.replicate(shards, mark, REPLICAS_MS_MAX);
    yield* verifier.converge();
    output.step(STEPS.fence);
    const reason = `the last comparison has exceeded the --stop-limit of ${stopMsMax} ms`;
    const giveUp = (): void => {
      output.note(`Lifting the fence: ${reason}.`);
      verifier.invalidate(reason);
      target.channel.close();
      for (const follower of followers) follower.interrupt();
    };
    let timer: Timer | undefined;
    try {
      yield* fence.raiseAtReplicas(primaries);
      yield* this.#requireSamePrimaries(primaries);
      verifier.check();
      const stoppedAtMs = yield* now();
      timer = (yield* scheduler()).time.after(stopMsMax, giveUp);
      yield* fence.raise(primaries);
      const marks = yield* this.#compareRest(verifier, shards, primaries);
      yield* target.replicate(shards, mark, FENCED_REPLICAS_MS_MAX);
      yield* fence.check(primaries);
      verifier.check();
      timer.cancel();
      return { shards, marks, stoppedAtMs, uncompared: verifier.uncompared };
    } catch (error) {
      timer?.cancel();
      if (keepsFence) fence.remind();
      else yield* fence.lift();
      if (isPassing(error) && ++this.#liftedFences === FENCES_MAX) {
        const problem = `${FENCES_MAX} cut-overs were given up, the last because of this: ${error.message}`;
        throw new ImportError('TIMED_OUT', problem);
      }
      throw error;
    }
  }

  /** Returns the primaries with the replicas that they have afterwards. */
  *#compareAll(verifier: Verifier, shards: readonly Shard[]): Task<SourcePrimary[]> {
    const { job, source, record } = this.#parts;
    job.output.step(STEPS.compare);
    yield* verifier.compareAll();
    for (const remark of yield* crossSlotRemarks(job.target, shards)) job.output.note(remark);
    const primaries = yield* source.primariesOf(record.parts);
    yield* this.copyLibraries(primaries, shards);
    return primaries;
  }

  *#compareRest(
    verifier: Verifier,
    shards: readonly Shard[],
    primaries: readonly SourcePrimary[],
  ): Task<number[]> {
    yield* verifier.compareRest();
    yield* this.copyLibraries(primaries, shards);
    verifier.check();
    const offsets = this.#parts.followers.map(({ appliedOffset }) => appliedOffset);
    return [...offsets, yield* this.repairs.seal(shards)];
  }

  *copyLibraries(primaries: readonly SourcePrimary[], shards: readonly Shard[]): Task<void> {
    const { job, source } = this.#parts;
    yield* writeLibraries(job.target.channel, shards, yield* source.libraries(primaries));
  }

  /** A primary that was replaced without knowing it would look fenced, while its successor takes writes. A later successor is fenced already. */
  *#requireSamePrimaries(known: readonly SourcePrimary[]): Task<void> {
    const { source, record, followers } = this.#parts;
    const isKnown = (primary: SourcePrimary, i: number) =>
      primary.runId === known[i].runId &&
      primary.info.get('master_replid') === followers[i].history;
    if ((yield* source.primariesOf(record.parts)).every(isKnown)) return;
    throw new Disruption('a primary of the source has been replaced');
  }
}
