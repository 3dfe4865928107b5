// The import { keyCountOf } from '@slotmesh/slot-migration';

import { keyCountOf } from '@slotmesh/slot-migration';
import type { ImportRecord } from '@slotmesh/slot-migration/internal';
import { all, Disruption, ImportError, isPassing, retry, Stopped } from '../errors.ts';
import {
  begin,
  FENCED_REPLICAS_MS_MAX,
  finish,
  type ImportPlan,
  type ImportResult,
  type Job,
  REPLICAS_MS_MAX,
  requireEmpty,
  runningImport,
} from '../job.ts';
import { SOURCE_GREETING, TARGET_GREETING } from '../key-states.ts';
import { readLibraries, writeLibraries } from '../libraries.ts';
import type { ImportCommand } from '../ports.ts';
import { checkRoom, crossSlotRemarks, megabytes } from '../preflight.ts';
import { Channel, nameOf } from '../servers.ts';
import { importCommand, LostRecord, type Shard } from '../target.ts';
import { now, StopSignal, scheduler, sleep, type Task, type Timer } from '../tasks.ts';
import { Fence, READ_FENCE, showsFence } from './fence.ts';
import { Follower } from './follower.ts';
import { hasLayout, type Source, type SourcePrimary } from './source.ts';
import { loadOf, remarksOn, requireSource } from './source-checks.ts';
import { requireHistory } from './source-link.ts';
import { Verifier } from './verifier.ts';

/** Each one reads all keys on both sides. */
const VERIFICATIONS_MAX = 10;
/** Each one stops the writes of the source. */
const FENCES_MAX = 3;
/** How often a run starts over because a shard has lost its data. */
const RESTARTS_MAX = 3;
const WATCH_INTERVAL_MS = 1000;

/** Reads both sides, and changes nothing. @throws ImportError, Disruption */
export function* planLiveImport(
  job: Job,
  shards: readonly Shard[],
  source: Source,
  { cutsOver, stopMsMax }: ImportCommand,
): Task<ImportPlan> {
  const { target } = job;
  const primaries = yield* source.primaries();
  yield* requireSource(source, primaries, shards, cutsOver);
  const libraries = yield* readLibraries(source.channel, primaries);
  const running = runningImport(shards);
  const resumed = running !== null && hasLayout(primaries, running.parts) ? running : null;
  for (const [i, primary] of resumed === null ? [] : primaries.entries()) {
    const positions = shards.map(({ record }) => record?.parts[i].position ?? null);
    requireHistory(nameOf(primary), primary.info, positions);
  }
  const ownsFence = shards.some(({ record }) => record?.state === 'fenced');
  const [fence] = yield* source.channel.exchange(primaries[0], [READ_FENCE]);
  const keepsFence = showsFence(fence) && !ownsFence;
  const keys = primaries.reduce((sum, { info }) => sum + keyCountOf(info), 0);
  const steps = [
    ...(ownsFence ? ['Lift the fence of an interrupted cut-over from the source'] : []),
    `${resumed === null ? 'Copy' : 'Continue to copy'} ${keys} keys from ${primaries.map(nameOf).join(', ')} to ${shards.map(nameOf).join(', ')}, and follow the writes`,
    ...(cutsOver ? CUT_OVER_STEPS : []),
  ];
  const lines = [
    ...steps.map((text, i) => `${i + 1}. ${text}.`),
    'The cluster refuses commands on keys until the cut-over.',
    ...(resumed === null ? yield* requireEmpty(target, shards, libraries) : []),
    ...(keepsFence ? ['The source takes no writes: an earlier cut-over has fenced it.'] : []),
    ...(yield* checkRoom(target, shards, loadOf(primaries, libraries))),
    ...(yield* remarksOn(source, primaries, target, shards)),
    ...(yield* crossSlotRemarks(target, shards)),
  ];
  const start = function* (signal: StopSignal): Task<ImportResult> {
    if (ownsFence) yield* liftFence(job, source);
    job.output.step('Copy the keys, and follow the writes');
    for (let record = resumed, restarts = 0; ; record = null, restarts++) {
      record ??= yield* begin(job, signal, source.name, primaries);
      try {
        return yield* new LiveImport(job, source, record, { keepsFence, stopMsMax }).run(
          signal,
          cutsOver,
        );
      } catch (error) {
        // An aborted import stays aborted, and the keys of one that has finished stay.
        const isLost = error instanceof LostRecord && restarts < RESTARTS_MAX;
        if (!isLost || !(yield* hasLostOnly(job, record.id, shards))) throw error;
        job.output.note('A primary has restarted without its data. Starting over.');
      }
    }
  };
  return { lines, start };
}

const CUT_OVER_STEPS = [
  'Compare all values and expiry times, in both directions',
  'Stop the writes of the source and its replicas, by raising their min-replicas-to-write',
  'Compare the last changes, and let the cluster serve clients',
];

/** Whether the shards without the record have other processes than at the start, and none has finished. */
function* hasLostOnly({ target }: Job, id: string, first: readonly Shard[]): Task<boolean> {
  const processes = first.map(({ info }) => info.get('run_id'));
  return (yield* target.shards()).every(({ record, info }) =>
    record?.id === id ? record.state !== 'done' : !processes.includes(info.get('run_id')),
  );
}

/** The source comes first: its clients wait, and the cluster may be down. */
export function* liftFence({ target, output, disrupted }: Job, source: Source): Task<void> {
  const fence = new Fence(source.channel, (text) => output.note(text));
  yield* retry(null, disrupted, function* () {
    yield* fence.lift(yield* source.primaries());
  });
  output.note('The source takes writes again.');
  yield* retry(null, disrupted, function* () {
    for (const { record, ...shard } of yield* target.shards()) {
      if (record?.state !== 'fenced') continue;
      yield* target.channel.call(shard, [importCommand('STATE', record.id, 'COPYING')]);
    }
  });
}

/** What the last verification has established. */
interface Verified {
  readonly shards: readonly Shard[];
  readonly offsets: readonly number[];
  readonly stoppedAtMs: number;
}

interface FenceRules {
  /** The source was fenced before this import, and stays so. */
  readonly keepsFence: boolean;
  readonly stopMsMax: number;
}

class LiveImport {
  readonly #job: Job;
  readonly #source: Source;
  readonly #record: ImportRecord;
  readonly #rules: FenceRules;
  readonly #signal = new StopSignal();
  readonly #followers: Follower[];
  #verifier: Verifier | null = null;
  #keysCompared = 0;
  #liftedFences = 0;
  #attempts = 0;

  constructor(job: Job, source: Source, record: ImportRecord, rules: FenceRules) {
    this.#job = job;
    this.#source = source;
    this.#record = record;
    this.#rules = rules;
    const parts = {
      ...{ source, target: job.target, record, signal: this.#signal },
      note: (text: string) => job.output.note(text),
      disrupted: (reason: string) => {
        this.#verifier?.invalidate(reason);
        job.disrupted(reason);
      },
    };
    this.#followers = record.parts.map((_, i) => new Follower(parts, i));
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
    const work = [...this.#followers.map((one) => one.run()), this.#watch()];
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
    }
    const { shards, offsets, stoppedAtMs } = verified;
    try {
      yield* finish(this.#job, this.#record.id, offsets, shards);
    } catch (error) {
      if (!(error instanceof ImportError)) throw error;
      throw new ImportError(error.code, `${error.message}. The source is still fenced`);
    }
    const writesStoppedMs = Math.round((yield* now()) - stoppedAtMs);
    const text = `The cluster has the data and serves clients, ${writesStoppedMs} ms after the source was fenced. Point the clients at the cluster`;
    return { text, keysCompared: this.#keysCompared, writesStoppedMs };
  }

  /** Resolves when the cluster has caught up for the first time. */
  *#follow(progressed: () => void): Task<void> {
    const { target, output } = this.#job;
    const { channel } = this.#source;
    const primaries = yield* this.#source.primariesOf(this.#record.parts);
    const shards = yield* target.shardsOf(this.#record.id);
    yield* writeLibraries(target.channel, shards, yield* readLibraries(channel, primaries));
    yield* this.#catchUp(progressed);
    output.step('The cluster has caught up, and follows the source');
  }

  *#catchUp(progressed: () => void): Task<void> {
    yield* all(this.#followers.map((follower) => follower.untilFollowing()));
    progressed();
    yield* all(this.#followers.map((follower) => follower.catchUp(this.#source.channel)));
  }

  /** Shows the progress. It also makes idle followers notice a failover on either side. */
  *#watch(): Task<void> {
    const signal = this.#signal;
    const channel = new Channel(this.#source.access);
    signal.onStop(() => channel.close());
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
      const phase = lagBytes === null ? 'copying' : this.#verifier ? 'verifying' : 'following';
      const keysCompared = this.#keysCompared;
      const text = {
        copying: `${megabytes(copiedBytes)} of snapshots copied`,
        following: `following, ${lagBytes} bytes behind`,
        verifying: `${keysCompared} keys compared, ${lagBytes} bytes behind`,
      }[phase];
      this.#job.output.status(text, { phase, copiedBytes, lagBytes, keysCompared });
    }
  }

  /** The source is fenced if, and only if, this resolves. */
  *#verifyAndFence(progressed: () => void): Task<Verified> {
    const { target, output } = this.#job;
    const signal = this.#signal;
    const { channel } = this.#source;
    yield* this.#catchUp(progressed);
    const primaries = yield* this.#source.primariesOf(this.#record.parts);
    const shards = yield* target.shardsOf(this.#record.id);
    if (++this.#attempts > VERIFICATIONS_MAX) {
      throw new ImportError('TIMED_OUT', `${VERIFICATIONS_MAX} verifications were interrupted`);
    }
    output.step(CUT_OVER_STEPS[0]);
    this.#keysCompared = 0;
    const verifier = new Verifier({
      source: { channel, owners: primaries, greeting: SOURCE_GREETING },
      target: { channel: target.channel, owners: shards, greeting: TARGET_GREETING },
      followers: this.#followers,
      signal,
      compared: (keys) => {
        this.#keysCompared += keys;
      },
    });
    this.#verifier = verifier;
    try {
      yield* verifier.compareAll();
      return yield* this.#fence(verifier, shards);
    } finally {
      verifier.close();
      this.#verifier = null;
    }
  }

  *#fence(verifier: Verifier, shards: readonly Shard[]): Task<Verified> {
    const { target, output } = this.#job;
    const source = this.#source;
    const { id, parts } = this.#record;
    const { keepsFence, stopMsMax } = this.#rules;
    const fence = new Fence(source.channel, (text) => output.note(text));
    for (const remark of yield* crossSlotRemarks(target, shards)) output.note(remark);
    const primaries = yield* source.primariesOf(parts);
    const copyLibraries = function* () {
      yield* writeLibraries(
        target.channel,
        shards,
        yield* readLibraries(source.channel, primaries),
      );
    };
    yield* copyLibraries();
    const mark = importCommand('STATE', id, keepsFence ? 'COPYING' : 'FENCED');
    yield* target.replicate(shards, mark, REPLICAS_MS_MAX);
    yield* verifier.converge(stopMsMax / 2);
    output.step(CUT_OVER_STEPS[1]);
    const reason = `the last comparison has exceeded the --stop-limit of ${stopMsMax} ms`;
    const giveUp = (): void => {
      output.note(`Lifting the fence: ${reason}.`);
      verifier.invalidate(reason);
      target.channel.close();
      for (const follower of this.#followers) follower.interrupt();
    };
    let timer: Timer | undefined;
    try {
      yield* fence.raiseAtReplicas(primaries);
      yield* this.#requireSamePrimaries(primaries);
      verifier.check();
      const stoppedAtMs = yield* now();
      timer = (yield* scheduler()).time.after(stopMsMax, giveUp);
      yield* fence.raise(primaries);
      yield* verifier.compareRest();
      yield* copyLibraries();
      verifier.check();
      const offsets = this.#followers.map(({ appliedOffset }) => appliedOffset);
      yield* target.replicate(shards, mark, FENCED_REPLICAS_MS_MAX);
      yield* fence.check(primaries);
      verifier.check();
      timer.cancel();
      return { shards, offsets, stoppedAtMs };
    } catch (error) {
      timer?.cancel();
      if (!keepsFence) yield* liftFence(this.#job, source);
      if (isPassing(error) && ++this.#liftedFences === FENCES_MAX) {
        const problem = `${FENCES_MAX} cut-overs were given up, the last because of this: ${error.message}`;
        throw new ImportError('TIMED_OUT', problem);
      }
      throw error;
    }
  }

  /** A primary that was replaced without knowing it would look fenced, while its successor takes writes. A later successor is fenced already. */
  *#requireSamePrimaries(fenced: readonly SourcePrimary[]): Task<void> {
    const now = yield* this.#source.primariesOf(this.#record.parts);
    const followed = this.#followers.map(({ history }) => history);
    const isSame = ({ info }: SourcePrimary, i: number) =>
      info.get('run_id') === fenced[i].info.get('run_id') &&
      info.get('master_replid') === followed[i];
    if (!now.every(isSame)) throw new Disruption('a primary of the source has been replaced');
  }
}
