// `slotmesh rewind`: decides from the shards' records and histories what to do. docs/internals/rewind.md has the design.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { briefly, count } from '@slotmesh/slot-migration/internal';
import { quotedName } from '../admin/users.ts';
import type { ChangePlan } from '../backup/change-plan.ts';
import { refuse, retry } from '../import/errors.ts';
import { type Job, newJob } from '../import/job.ts';
import { nameOf } from '../import/servers.ts';
import type { Shard } from '../import/target.ts';
import { Scheduler, type StopSignal, type Task } from '../import/tasks.ts';
import { ChosenKeys, isWhole, type Scope } from './chosen-keys.ts';
import { timesText } from './overview.ts';
import { PartialRewind } from './partial.ts';
import { compareAll, countKeys, type PastPart, replayPart } from './past.ts';
import { goalOf, type Point, pointOf, pointText } from './point.ts';
import type { RewindCommand, RewindHost } from './ports.ts';
import { Reach } from './reach.ts';
import type { Goal } from './search.ts';
import { timeText } from './time-text.ts';
import {
  finishRewind,
  liftFence,
  requireRoom,
  type Unfinished,
  unfinishedOf,
  WholeRewind,
} from './whole.ts';

/** What a rewind will do. */
export interface RewindPlan {
  readonly lines: readonly string[];
  /** For programs. They can be written as JSON. */
  readonly steps: readonly object[];
  /** Null if there is nothing to do. It ends with the signal's reason if that stops it. */
  readonly start: ((signal: StopSignal) => Task<RewindResult>) | null;
  /** What the operator has to do if it ends early. */
  readonly afterStop?: string;
}

/** What a rewind has done. */
export interface RewindResult {
  readonly text: string;
  /** The time of the data, and the time that undoes the rewind. */
  readonly untilMs?: number;
  readonly undoMs?: number;
}

/** A single shard has 16, whatever `cluster-databases` says. */
const DATABASES_MIN = 16;
const WAYS_ON = "'rewind ADDRESS --continue' finishes it, and 'rewind ADDRESS --abort' undoes it";
const AFTER_WHOLE = `If clients are still kept out, ${WAYS_ON}.`;
const DURING_WHOLE =
  'Clients get LOADING until it has finished. All writes since that time are undone, also those that come before you confirm.';
const DURING_PARTIAL = 'Writes to these keys that come before you confirm are undone too.';
const NOT_UTF8 = String.raw`no key matches, because the bytes of --match that are not UTF-8 have not reached the tool. Write them as in --match '"b\xff"' --quoted-input`;
const NOTHING = 'Nothing to do.';

/** One run of the tool. */
export class Rewind {
  readonly #command: RewindCommand;
  readonly #host: RewindHost;
  readonly #job: Job;
  readonly #scheduler: Scheduler;
  /** A time such as `10m` counts from the first look at the cluster. */
  #untilMs: number | null = null;

  constructor(command: RewindCommand, host: RewindHost) {
    this.#command = command;
    this.#host = host;
    this.#job = newJob(host);
    this.#scheduler = new Scheduler(host.time);
  }

  /** Runs `plan()`, or the `start` of a plan. */
  run<T>(task: Task<T>, done: (result: T) => void, failed: (error: unknown) => void): void {
    this.#scheduler.run(task, done, failed);
  }

  close(): void {
    this.#job.target.close();
  }

  /** Changes nothing. @throws ImportError, MigrationError */
  *plan(): Task<RewindPlan> {
    // A wrong address or password is no reason to try again.
    yield* this.#job.target.nodes();
    return yield* retry(null, this.#job.disrupted, () => this.#plan());
  }

  *#plan(): Task<RewindPlan> {
    const job = this.#job;
    const { until } = this.#command;
    const shards = yield* job.target.shards();
    requireSupport(shards);
    const begun = unfinishedOf(shards);
    const open = () => Reach.open(job, this.#host.scratch, shards);
    if (until === 'list') return yield* list(yield* open(), begun);
    const chosen = isWhole(this.#command) ? null : new ChosenKeys(this.#command);
    if (begun !== null && chosen !== null) refuse(`a rewind is under way: ${WAYS_ON}`);
    if (begun !== null) return yield* this.#planRest(shards, begun, open);
    if (typeof until === 'string')
      return { lines: ['Nothing to do: no rewind is under way.'], steps: [], start: null };
    const reach = yield* open();
    this.#untilMs ??= 'atMs' in until ? until.atMs : reach.nowMs - until.agoMs;
    const untilMs = this.#untilMs;
    const goal = 'atMs' in until ? until : { atMs: untilMs, isRelative: true };
    const parts = yield* this.#past(reach, goal, chosen);
    const point = pointOf(
      untilMs,
      parts.map(({ source }) => source),
    );
    const { positions } = point;
    const time = pointText(point);
    const describe = (changes: ChangePlan, remarks: readonly string[]) => ({
      lines: [...summaryOf(time, this.#command, changes, parts), ...remarks],
      steps: [{ untilMs, ...(positions && { positions }), ...changes.facts }],
    });
    if (chosen === null) {
      const { changes, counts } = yield* compareAll(job, parts);
      if (changes.isEmpty) return { ...describe(changes, [NOTHING]), start: null };
      yield* requireRoom(job, shards, parts);
      const source = { untilMs, positions, agoMs: 'agoMs' in until ? until.agoMs : 0 };
      const rewind = new WholeRewind(job, parts, counts, source, null);
      return { ...describe(changes, [DURING_WHOLE]), ...whole(rewind, point) };
    }
    const rewind = new PartialRewind(job, parts, chosen, time);
    const { changes, remarks, hasWork } = yield* rewind.plan();
    // Node.js gives a program this character for each byte of its arguments that is not UTF-8.
    if (chosen.table.size === 0 && chosen.scope.match?.includes('\ufffd')) refuse(NOT_UTF8);
    if (!hasWork) return { ...describe(changes, [NOTHING]), start: null };
    const subject = `The ${chosen.scope.missingOnly ? 'missing' : 'matching'} keys`;
    const undone = chosen.scope.missingOnly ? [] : [DURING_PARTIAL];
    return {
      ...describe(changes, [...remarks, ...undone, 'Clients keep working meanwhile.']),
      *start(signal) {
        yield* rewind.run(signal);
        return { text: `${subject} have their data of ${time}`, untilMs };
      },
      afterStop: `The same command with --until ${time} continues.`,
    };
  }

  *#past(reach: Reach, goal: Goal, chosen: ChosenKeys | null = null): Task<PastPart[]> {
    const found = yield* reach.find(goal);
    const numbers = (yield* this.#job.target.nodes()).map(({ report }) => report?.databases ?? 0);
    const databases = Math.max(DATABASES_MIN, ...numbers);
    return found.map((source) => {
      this.#job.output.step(
        `Load the history of slots ${briefly(source.slots)} from ${nameOf(source.files.server)}`,
      );
      return replayPart(this.#host, source, databases, chosen);
    });
  }

  /** The same command continues, also with a time such as `10m`. Another date changes the goal. */
  *#planRest(
    shards: readonly Shard[],
    begun: Unfinished,
    open: () => Task<Reach>,
  ): Task<RewindPlan> {
    const job = this.#job;
    const { until } = this.#command;
    const wanted = typeof until === 'object' && 'atMs' in until ? until : goalOf(begun);
    const isBegun = (point: Point): boolean => pointText(point) === pointText(goalOf(begun));
    const subject = `the interrupted rewind to ${pointText(goalOf(begun))}`;
    if (typeof until === 'object' && 'agoMs' in until && until.agoMs !== begun.agoMs) {
      refuse(`${subject} is under way: ${WAYS_ON}. To go to another time, give its date`);
    }
    const only = (line: string, work: () => Task<void>, result: RewindResult): RewindPlan => ({
      lines: [line],
      steps: [],
      afterStop: AFTER_WHOLE,
      *start() {
        yield* work();
        return result;
      },
    });
    if (begun.state === 'done') {
      if (until === 'abort' || !isBegun(wanted)) {
        refuse(
          `a shard serves the data of ${subject} already. Finish it with --continue; --until ${timeText(begun.undoMs)} undoes it then`,
        );
      }
      return only(
        `Finish ${subject}.`,
        () => finishRewind(job, begun.id, begun.partCount),
        resultOf(goalOf(begun), begun.undoMs),
      );
    }
    if (until === 'abort' && begun.state === 'fenced') {
      return only(`Give up ${subject}, which has changed no key.`, () => liftFence(job), {
        text: 'The cluster serves its former data',
      });
    }
    const point: Point = until === 'abort' ? { atMs: begun.undoMs } : wanted;
    const { atMs: untilMs, positions } = point;
    const parts = yield* this.#past(yield* open(), point);
    const counts = countKeys(parts);
    const keys = counts.reduce((sum, one) => sum + one, 0);
    const isSame = isBegun(point);
    if (!isSame && until !== 'abort') yield* requireRoom(job, shards, parts);
    const verb = isSame ? 'Continue' : until === 'abort' ? 'Undo' : 'Replace';
    const line = `${verb} ${subject}: the cluster gets the ${count(keys, 'key')} of ${pointText(point)}.`;
    return {
      lines: [line],
      steps: [{ untilMs, keys }],
      ...whole(
        new WholeRewind(
          job,
          parts,
          counts,
          { untilMs, positions, agoMs: isSame ? begun.agoMs : 0 },
          begun,
        ),
        point,
      ),
    };
  }
}

function whole(rewind: WholeRewind, point: Point): Pick<RewindPlan, 'start' | 'afterStop'> {
  return {
    afterStop: AFTER_WHOLE,
    *start(signal) {
      return resultOf(point, yield* rewind.run(signal));
    },
  };
}

function resultOf(point: Point, undoMs: number): RewindResult {
  const text =
    point.atMs === undoMs
      ? `The cluster serves its former data, those of ${pointText(point)}`
      : `The cluster serves the data of ${pointText(point)}. To undo that, rewind with --until ${timeText(undoMs)}`;
  return { text, untilMs: point.atMs, undoMs };
}

/** A replica may have to continue. @throws ImportError */
function requireSupport(shards: readonly Shard[]): void {
  for (const shard of shards) {
    const replicas = shard.replicas.flatMap(({ name, report }) =>
      report ? { name, info: report.info } : [],
    );
    const older = [{ name: nameOf(shard), info: shard.info }, ...replicas].find(
      ({ info }) => !info.has('aof_history_limit_seconds'),
    );
    if (older !== undefined)
      refuse(`${older.name} cannot rewind: that needs a later release of slotmesh`);
  }
}

function summaryOf(
  time: string,
  { match, database }: Scope,
  changes: ChangePlan,
  parts: readonly PastPart[],
): string[] {
  const keys = match === undefined ? '' : ` for the keys that match ${quotedName(match)}`;
  const place = database === undefined ? '' : ` in database ${database}`;
  return [
    `Going back to ${time}${keys}${place}: ${changes.summary}`,
    ...changes.omissions('of that time'),
    ...(parts.some(({ isRestoring }) => isRestoring)
      ? ['A restore was unfinished at that time, so its data may be incomplete.']
      : []),
  ];
}

function* list(reach: Reach, begun: Unfinished | null): Task<RewindPlan> {
  const { times, events, omitted } = yield* reach.list();
  if (times.length === 0) refuse(timesText(times).replace('No', 'no'));
  const lines = [
    ...times.map(([from, to]) => `It can reach ${timeText(from)} to ${timeText(to)}.`),
    ...(omitted > 0 ? [`${count(omitted, 'earlier event')} not shown.`] : []),
    ...events.map(({ what, slots, ...point }) => {
      const where = slots.count === SLOT_COUNT ? '' : ` in slots ${briefly(slots)}`;
      return `${pointText(point)}  ${what}${where}`;
    }),
    ...(events.length > 0
      ? ['With --until and one of these times, the data are those just before the event.']
      : []),
    ...(begun === null
      ? []
      : [`A rewind to ${pointText(goalOf(begun))} is under way: ${WAYS_ON}.`]),
  ];
  const steps = [...times.map(([fromMs, toMs]) => ({ fromMs, toMs })), ...events];
  return { lines, steps, start: null };
}
