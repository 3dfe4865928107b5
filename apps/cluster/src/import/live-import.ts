// The import of a running source: it copies and follows, and for a cut-over verifies, fences the source, and lets the cluster serve.

import { setTimeout as delay } from 'node:timers/promises';
import { keyCountOf } from '@slotmesh/slot-migration';
import type { ImportRecord } from '@slotmesh/slot-migration/internal';
import { all, Disruption, ImportError, isPassing, retry, Stopped } from './errors.ts';
import { Fence, READ_FENCE, showsFence } from './fence.ts';
import { Follower } from './follower.ts';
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
} from './job.ts';
import { SOURCE_GREETING, TARGET_GREETING } from './key-states.ts';
import { readLibraries, writeLibraries } from './libraries.ts';
import type { ImportCommand } from './options.ts';
import {
  checkRoom,
  crossSlotRemarks,
  loadOf,
  megabytes,
  remarksOn,
  requireSource,
} from './preflight.ts';
import { Channel, nameOf } from './servers.ts';
import { hasLayout, type Source, type SourcePrimary } from './source.ts';
import { requireHistory } from './source-link.ts';
import { importCommand, LostRecord, type Shard } from './target.ts';
import { Verifier } from './verifier.ts';

/** Each one reads all keys on both sides. */
const VERIFICATIONS_MAX = 10;
/** Each one stops the writes of the source. */
const FENCES_MAX = 3;
/** How often a run starts over because a shard has lost its data. */
const RESTARTS_MAX = 3;
const WATCH_INTERVAL_MS = 1000;

/** Reads both sides, and changes nothing. @throws ImportError, Disruption */
export async function planLiveImport(
  job: Job,
  shards: readonly Shard[],
  source: Source,
  { cutsOver, stopMsMax }: ImportCommand,
): Promise<ImportPlan> {
  const { target } = job;
  const primaries = await source.primaries();
  await requireSource(source, primaries, shards, cutsOver);
  const libraries = await readLibraries(source.channel, primaries);
  const running = runningImport(shards);
  const resumed = running !== null && hasLayout(primaries, running.parts) ? running : null;
  for (const [i, primary] of resumed === null ? [] : primaries.entries()) {
    const positions = shards.map(({ record }) => record?.parts[i].position ?? null);
    requireHistory(nameOf(primary), primary.info, positions);
  }
  const ownsFence = shards.some(({ record }) => record?.state === 'fenced');
  const [fence] = await source.channel.exchange(primaries[0], [READ_FENCE]);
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
    ...(resumed === null ? await requireEmpty(target, shards, libraries) : []),
    ...(keepsFence ? ['The source takes no writes: an earlier cut-over has fenced it.'] : []),
    ...(await checkRoom(target, shards, loadOf(primaries, libraries))),
    ...(await remarksOn(source, primaries, target, shards)),
    ...(await crossSlotRemarks(target, shards)),
  ];
  const start = async (signal: AbortSignal): Promise<ImportResult> => {
    if (ownsFence) await liftFence(job, source);
    job.output.step('Copy the keys, and follow the writes');
    for (let record = resumed, restarts = 0; ; record = null, restarts++) {
      record ??= await begin(job, signal, source.name, primaries);
      try {
        return await new LiveImport(job, source, record, { keepsFence, stopMsMax }).run(
          signal,
          cutsOver,
        );
      } catch (error) {
        // An aborted import stays aborted, and the keys of one that has finished stay.
        const isLost = error instanceof LostRecord && restarts < RESTARTS_MAX;
        if (!isLost || !(await hasLostOnly(job, record.id, shards))) throw error;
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
async function hasLostOnly({ target }: Job, id: string, first: readonly Shard[]): Promise<boolean> {
  const processes = first.map(({ info }) => info.get('run_id'));
  return (await target.shards()).every(({ record, info }) =>
    record?.id === id ? record.state !== 'done' : !processes.includes(info.get('run_id')),
  );
}

/** The source comes first: its clients wait, and the cluster may be down. */
export async function liftFence({ target, output, disrupted }: Job, source: Source): Promise<void> {
  const fence = new Fence(source.channel, (text) => output.note(text));
  await retry(null, disrupted, async () => fence.lift(await source.primaries()));
  output.note('The source takes writes again.');
  await retry(null, disrupted, async () => {
    for (const { record, ...shard } of await target.shards()) {
      if (record?.state !== 'fenced') continue;
      await target.channel.call(shard, [importCommand('STATE', record.id, 'COPYING')]);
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
  readonly #controller = new AbortController();
  readonly #followers: Follower[];
  #verifier: Verifier | null = null;
  #keysCompared = 0;
  #liftedFences = 0;

  constructor(job: Job, source: Source, record: ImportRecord, rules: FenceRules) {
    this.#job = job;
    this.#source = source;
    this.#record = record;
    this.#rules = rules;
    const parts = {
      ...{ source, target: job.target, record, signal: this.#controller.signal },
      note: (text: string) => job.output.note(text),
      disrupted: (reason: string) => {
        this.#verifier?.invalidate(reason);
        job.disrupted(reason);
      },
    };
    this.#followers = record.parts.map((_, i) => new Follower(parts, i));
  }

  async run(stop: AbortSignal, cutsOver: boolean): Promise<ImportResult> {
    const controller = this.#controller;
    // The first reason counts, and ends all other work.
    const end = (reason: unknown): void => controller.abort(reason);
    if (stop.aborted) end(stop.reason);
    stop.addEventListener('abort', () => end(stop.reason));
    const background = [...this.#followers.map((one) => one.run()), this.#watch()].map((work) =>
      work.catch(end),
    );
    let verified: Verified;
    try {
      await this.#follow();
      if (!cutsOver) await Promise.all(background);
      controller.signal.throwIfAborted();
      verified = await this.#verifyAndFence();
    } finally {
      end(new Stopped());
      await Promise.all(background);
    }
    const { shards, offsets, stoppedAtMs } = verified;
    await finish(this.#job, this.#record.id, offsets, shards).catch((error: unknown) => {
      if (!(error instanceof ImportError)) throw error;
      throw new ImportError(error.code, `${error.message}. The source is still fenced`);
    });
    const writesStoppedMs = Math.round(performance.now() - stoppedAtMs);
    const text = `The cluster has the data and serves clients, ${writesStoppedMs} ms after the source was fenced. Point the clients at the cluster`;
    return { text, keysCompared: this.#keysCompared, writesStoppedMs };
  }

  /** Resolves when the cluster has caught up for the first time. */
  async #follow(): Promise<void> {
    const { target, output, disrupted } = this.#job;
    const { channel } = this.#source;
    await retry(this.#controller.signal, disrupted, async (progressed) => {
      const primaries = await this.#source.primariesOf(this.#record.parts);
      const shards = await target.shardsOf(this.#record.id);
      await writeLibraries(target.channel, shards, await readLibraries(channel, primaries));
      await this.#catchUp(progressed);
    });
    output.step('The cluster has caught up, and follows the source');
  }

  async #catchUp(progressed: () => void): Promise<void> {
    await all(this.#followers.map((follower) => follower.untilFollowing()));
    progressed();
    await all(this.#followers.map((follower) => follower.catchUp(this.#source.channel)));
  }

  /** Shows the progress. It also makes idle followers notice a failover on either side. */
  async #watch(): Promise<void> {
    const { signal } = this.#controller;
    const channel = new Channel(this.#source.access);
    signal.addEventListener('abort', () => channel.close());
    const lagOf = async (follower: Follower): Promise<number | null> => {
      follower.wake();
      const offset = await follower.sourceOffset(channel).catch(() => null);
      return offset === null ? null : Math.max(0, offset - follower.appliedOffset);
    };
    for (;;) {
      await delay(WATCH_INTERVAL_MS, null, { signal });
      const lags = await Promise.all(this.#followers.map(lagOf));
      signal.throwIfAborted();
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
  async #verifyAndFence(): Promise<Verified> {
    const { target, output, disrupted } = this.#job;
    const { signal } = this.#controller;
    const { channel } = this.#source;
    let attempts = 0;
    return retry(signal, disrupted, async (progressed) => {
      await this.#catchUp(progressed);
      const primaries = await this.#source.primariesOf(this.#record.parts);
      const shards = await target.shardsOf(this.#record.id);
      if (++attempts > VERIFICATIONS_MAX) {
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
        await verifier.compareAll();
        return await this.#fence(verifier, shards);
      } finally {
        verifier.close();
        this.#verifier = null;
      }
    });
  }

  async #fence(verifier: Verifier, shards: readonly Shard[]): Promise<Verified> {
    const { target, output } = this.#job;
    const source = this.#source;
    const { id, parts } = this.#record;
    const { keepsFence, stopMsMax } = this.#rules;
    const fence = new Fence(source.channel, (text) => output.note(text));
    for (const remark of await crossSlotRemarks(target, shards)) output.note(remark);
    const primaries = await source.primariesOf(parts);
    const copyLibraries = async () =>
      writeLibraries(target.channel, shards, await readLibraries(source.channel, primaries));
    await copyLibraries();
    const mark = importCommand('STATE', id, keepsFence ? 'COPYING' : 'FENCED');
    await target.replicate(shards, mark, REPLICAS_MS_MAX);
    await verifier.converge(stopMsMax / 2);
    output.step(CUT_OVER_STEPS[1]);
    const reason = `the last comparison has exceeded the --stop-limit of ${stopMsMax} ms`;
    const giveUp = (): void => {
      output.note(`Lifting the fence: ${reason}.`);
      verifier.invalidate(reason);
      target.channel.close();
      for (const follower of this.#followers) follower.interrupt();
    };
    let timer: NodeJS.Timeout | undefined;
    try {
      await fence.raiseAtReplicas(primaries);
      await this.#requireSamePrimaries(primaries);
      verifier.check();
      const stoppedAtMs = performance.now();
      timer = setTimeout(giveUp, stopMsMax);
      await fence.raise(primaries);
      await verifier.compareRest();
      await copyLibraries();
      verifier.check();
      const offsets = this.#followers.map(({ appliedOffset }) => appliedOffset);
      await target.replicate(shards, mark, FENCED_REPLICAS_MS_MAX);
      await fence.check(primaries);
      verifier.check();
      clearTimeout(timer);
      return { shards, offsets, stoppedAtMs };
    } catch (error) {
      clearTimeout(timer);
      if (!keepsFence) await liftFence(this.#job, source);
      if (isPassing(error) && ++this.#liftedFences === FENCES_MAX) {
        const problem = `${FENCES_MAX} cut-overs were given up, the last because of this: ${error.message}`;
        throw new ImportError('TIMED_OUT', problem);
      }
      throw error;
    }
  }

  /** A primary that was replaced without knowing it would look fenced, while its successor takes writes. A later successor is fenced already. */
  async #requireSamePrimaries(fenced: readonly SourcePrimary[]): Promise<void> {
    const now = await this.#source.primariesOf(this.#record.parts);
    const followed = this.#followers.map(({ history }) => history);
    const isSame = ({ info }: SourcePrimary, i: number) =>
      info.get('run_id') === fenced[i].info.get('run_id') &&
      info.get('master_replid') === followed[i];
    if (!now.every(isSame)) throw new Disruption('a primary of the source has been replaced');
  }
}
