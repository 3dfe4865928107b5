// The import from running servers: its plan, and the run that follows the source until the cut-over.

import { infoOf } from '@slotmesh/resp/internal';
import { keyCountOf } from '@slotmesh/slot-migration';
import type { ImportRecord } from '@slotmesh/slot-migration/internal';
import { all, ImportError, refuse, retry, Stopped } from '../errors.ts';
import {
  begin,
  finish,
  type ImportPlan,
  type ImportResult,
  type Job,
  requireEmpty,
  runningImport,
} from '../job.ts';
import { keyText } from '../key-states.ts';
import type { ImportCommand } from '../ports.ts';
import { checkRoom, crossSlotRemarks, listed, megabytes } from '../preflight.ts';
import { Channel, nameOf } from '../servers.ts';
import { type Fence, READ_FENCE, showsFence } from '../source/fence.ts';
import { Follower } from '../source/follower.ts';
import { roomOf } from '../source/pace.ts';
import { hasLayout, historiesOf, type Source, type SourcePrimary } from '../source/source.ts';
import { checkSourceRoom, loadOf, remarksOn, requireSource } from '../source/source-checks.ts';
import { requireHistory } from '../source/source-link.ts';
import { LostRecord, type Shard } from '../target.ts';
import { now, StopSignal, scheduler, sleep, type Task } from '../tasks.ts';
import { CutOver, type CutOverRules, STEPS, type Verified } from './cut-over.ts';

/** How often a run starts over because a shard has lost its data. */
const RESTARTS_MAX = 3;
const WATCH_INTERVAL_MS = 1000;

/** Reads both sides, and changes nothing. @throws ImportError, Disruption */
export function* planLiveImport(
  job: Job,
  shards: readonly Shard[],
  source: Source,
  fence: Fence,
  command: ImportCommand,
): Task<ImportPlan> {
  const { target } = job;
  const { cutsOver, writesStopped, stopMsMax } = command;
  const primaries = yield* source.primaries();
  // This comes first, because the other checks take memory too.
  const tightRooms = primaries.flatMap(checkSourceRoom);
  yield* requireSource(source, primaries, shards, command);
  const libraries = yield* source.libraries(primaries);
  const ownsFence = hasFenced(shards, source, primaries);
  const running = runningImport(shards);
  const resumed = running !== null && hasLayout(primaries, running.parts) ? running : null;
  for (const [i, primary] of resumed === null ? [] : primaries.entries()) {
    const positions = shards.map(({ record }) => record?.parts[i].position ?? null);
    requireHistory(nameOf(primary), primary.info, positions);
  }
  const [values] = yield* source.channel.exchange(primaries[0], [READ_FENCE]);
  const keepsFence = showsFence(values) && !ownsFence;
  const rules = { fence: writesStopped ? null : fence, keepsFence, stopMsMax };
  const lastSteps = writesStopped ? [STEPS.quiet, STEPS.compare] : [STEPS.compare, STEPS.fence];
  const keys = primaries.reduce((sum, { info }) => sum + keyCountOf(info), 0);
  const steps = [
    ...(ownsFence ? ['Lift the fence of an interrupted cut-over from the source'] : []),
    `${resumed === null ? 'Copy' : 'Continue to copy'} ${keys} keys from ${primaries.map(nameOf).join(', ')} to ${shards.map(nameOf).join(', ')}, and follow the writes`,
    ...(cutsOver ? [...lastSteps, STEPS.serve] : []),
  ];
  const lines = [
    ...steps.map((text, i) => `${i + 1}. ${text}.`),
    'The cluster refuses commands on keys until the cut-over.',
    ...(resumed === null ? yield* requireEmpty(target, shards, libraries) : []),
    ...(keepsFence ? ['The source takes no writes: an earlier cut-over has fenced it.'] : []),
    ...(ownsFence || (cutsOver && !writesStopped) ? yield* fence.describe(primaries) : []),
    ...tightRooms,
    ...(yield* checkRoom(target, shards, loadOf(primaries, libraries))),
    ...(yield* remarksOn(source, primaries, target, shards)),
    ...(yield* crossSlotRemarks(target, shards)),
  ];
  const start = function* (signal: StopSignal): Task<ImportResult> {
    if (ownsFence) yield* fence.lift();
    job.output.step('Copy the keys, and follow the writes');
    for (let record = resumed, restarts = 0; ; record = null, restarts++) {
      record ??= yield* begin(job, signal, source.name, primaries);
      try {
        const result = yield* new LiveImport(job, source, record, rules).run(signal, cutsOver);
        yield* all(primaries.map((primary) => noteEvictions(job, source, primary)));
        return result;
      } catch (error) {
        // An aborted import stays aborted, and the keys of one that has finished stay.
        const isLost = error instanceof LostRecord && restarts < RESTARTS_MAX;
        const { id } = record;
        if (!isLost || !(yield* retry(signal, job.disrupted, () => hasLostOnly(job, id, shards))))
          throw error;
        job.output.note('A primary has restarted without its data. Starting over.');
      }
    }
  };
  return { lines, start };
}

/** The cluster has followed them, so no comparison shows them. */
function* noteEvictions({ output }: Job, { channel }: Source, primary: SourcePrimary): Task<void> {
  if (roomOf(primary.info) === Number.POSITIVE_INFINITY) return;
  const info = infoOf(
    ...(yield* channel.exchange(primary, [['INFO', 'stats']], WATCH_INTERVAL_MS)),
  );
  const keys = Number(info.get('evicted_keys')) - Number(primary.info.get('evicted_keys'));
  if (keys > 0)
    output.note(
      `Warning: ${nameOf(primary)} has evicted ${keys} keys during this run. The cluster lacks them too.`,
    );
}

/** Whether an interrupted cut-over may have fenced this source. @throws ImportError if it was another one, whose fence would be forgotten */
export function hasFenced(
  shards: readonly Shard[],
  source: Source,
  primaries: readonly SourcePrimary[],
): boolean {
  const record = shards.find((shard) => shard.record?.state === 'fenced')?.record;
  if (!record) return false;
  const histories = primaries.flatMap(({ info }) => historiesOf(info));
  if (
    record.source === source.name ||
    record.parts.some(({ position }) => histories.includes(position?.history))
  )
    return true;
  refuse(
    `an interrupted cut-over may have fenced ${record.source}. Give --abort with that source first, or without --from if it is gone`,
  );
}

/** Whether the shards without the record have other processes than at the start, and none has finished. */
function* hasLostOnly({ target }: Job, id: string, first: readonly Shard[]): Task<boolean> {
  const processes = first.map(({ info }) => info.get('run_id'));
  return (yield* target.shards()).every(({ record, info }) =>
    record?.id === id ? record.state !== 'done' : !processes.includes(info.get('run_id')),
  );
}

class LiveImport {
  readonly #job: Job;
  readonly #source: Source;
  readonly #record: ImportRecord;
  readonly #fence: Fence | null;
  readonly #signal = new StopSignal();
  readonly #followers: Follower[];
  readonly #cutOver: CutOver;

  constructor(job: Job, source: Source, record: ImportRecord, rules: CutOverRules) {
    this.#job = job;
    this.#source = source;
    this.#record = record;
    this.#fence = rules.fence;
    const parts = {
      ...{ source, target: job.target, record, signal: this.#signal },
      note: (text: string) => job.output.note(text),
      disrupted: (reason: string) => {
        this.#cutOver.verifier?.invalidate(reason);
        job.disrupted(reason);
      },
    };
    this.#followers = record.parts.map((_, i) => new Follower(parts, i));
    this.#cutOver = new CutOver({
      ...rules,
      job,
      source,
      record,
      followers: this.#followers,
      signal: this.#signal,
    });
  }

  *run(stop: StopSignal, cutsOver: boolean): Task<ImportResult> {
    const signal = this.#signal;
    // The first reason counts, and ends all other work.
    const forget = stop.onStop((reason) => signal.stop(reason));
    const endsAll = function* (work: Task<void>): Task<void> {
      try {
        yield* work;
      } catch (error) {
        signal.stop(error);
      }
    };
    const watching = new Channel(this.#source.access);
    signal.onStop(() => watching.close());
    const work = [...this.#followers.map((one) => one.run()), this.#watch(watching)];
    const background = (yield* scheduler()).start(all(work.map(endsAll)));
    let verified: Verified;
    try {
      yield* retry(signal, this.#job.disrupted, (progressed) => this.#follow(progressed));
      if (!cutsOver) yield* background.result();
      verified = yield* retry(signal, this.#job.disrupted, (progressed) =>
        this.#verifyAndFence(progressed),
      );
    } finally {
      forget();
      signal.stop(new Stopped());
      yield* background.result();
      // A round that was due may have opened a connection after the stop.
      watching.close();
    }
    return yield* this.#finish(verified);
  }

  *#finish({ shards, marks, stoppedAtMs, uncompared }: Verified): Task<ImportResult> {
    const fence = this.#fence;
    try {
      yield* finish(this.#job, this.#record.id, marks, shards);
    } catch (error) {
      fence?.remind();
      if (!(error instanceof ImportError) || fence === null) throw error;
      throw new ImportError(error.code, `${error.message}. The source is still fenced`);
    }
    const writesStoppedMs = Math.round((yield* now()) - stoppedAtMs);
    const { keysCompared, repairs } = this.#cutOver;
    if (uncompared.length > 0) {
      this.#job.output.note(
        `These large values have got all writes, but there was no time or no room at the source to compare their last content: ${listed(uncompared.map(keyText))}.`,
      );
    }
    const end =
      fence === null
        ? '. The source has no fence'
        : `, ${writesStoppedMs} ms after the source was fenced`;
    const text = `The cluster has the data and serves clients${end}. Point the clients at the cluster`;
    return {
      text,
      keysCompared,
      keysCopiedAgain: repairs.keyCount,
      valuesNotCompared: uncompared.length,
      writesStoppedMs,
    };
  }

  /** Resolves when the cluster has caught up for the first time. */
  *#follow(progressed: () => void): Task<void> {
    const { target, output } = this.#job;
    const primaries = yield* this.#source.primariesOf(this.#record.parts);
    const shards = yield* target.shardsOf(this.#record.id);
    yield* this.#cutOver.copyLibraries(primaries, shards);
    yield* this.#catchUp(progressed);
    output.step('The cluster has caught up, and follows the source');
  }

  *#catchUp(progressed: () => void): Task<void> {
    yield* all(this.#followers.map((follower) => follower.untilFollowing()));
    progressed();
    yield* all(this.#followers.map((follower) => follower.catchUp(this.#source.channel)));
  }

  /** Shows the progress. It also makes idle followers notice a failover on either side. */
  *#watch(channel: Channel): Task<void> {
    const signal = this.#signal;
    const lagOf = function* (follower: Follower): Task<number | null> {
      follower.wake();
      try {
        return Math.max(0, (yield* follower.sourceOffset(channel)) - follower.appliedOffset);
      } catch {
        return null;
      }
    };
    for (;;) {
      yield* sleep(WATCH_INTERVAL_MS, signal);
      const lags = yield* all(this.#followers.map(lagOf));
      signal.check();
      const copiedBytes = this.#followers.reduce((sum, one) => sum + one.snapshotBytes, 0);
      const lagBytes = lags.includes(null) ? null : lags.reduce((a: number, b) => a + b!, 0);
      const { verifier, keysCompared } = this.#cutOver;
      const phase = lagBytes === null ? 'copying' : verifier ? 'verifying' : 'following';
      const text = {
        copying: `${megabytes(copiedBytes)} of snapshots copied`,
        following: `following, ${lagBytes} bytes behind`,
        verifying: `${keysCompared} keys compared, ${lagBytes} bytes behind`,
      }[phase];
      this.#job.output.status(text, { phase, copiedBytes, lagBytes, keysCompared });
    }
  }

  *#verifyAndFence(progressed: () => void): Task<Verified> {
    yield* this.#catchUp(progressed);
    return yield* this.#cutOver.attempt();
  }
}
