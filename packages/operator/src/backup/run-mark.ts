// The mark of one run of a restore, or of a rewind of some keys. It gives the run staging keys of its own, and lets `check` and the
// next run find what a killed run has left.
//
// A run cannot know whether another one was killed or is only slow. So it takes over from every run that may write one of its keys:
// 1. It deletes the field `ID active` of the other run, and closes its connections. A full node allows that.
// 2. It deletes the staging keys of the other run.
// 3. It deletes the field `ID`, which describes the other run, if it does all the work of that run. Otherwise `check` keeps naming it.
// It does so again after it has written its own mark, so of two runs that start together at least one sees the other.
// A run looks for its own `ID active` after each batch, and before it renames a value of several pieces, so it never publishes what
// step 2 has cut short. It looks again before a batch if that look is old, because after a pause it would send on new connections.
//
// If a command or a key that this needs is forbidden, the run has no mark. It builds its values in place, or while clients work, under the
// staging keys of shared-staging.ts.

import { fieldsOf, infoOf, textOf } from '@slotmesh/resp/internal';
import { type ClusterReply, type ClusterTask, MigrationError } from '@slotmesh/slot-migration';
import type { ClusterAccess, Command } from '@slotmesh/slot-migration/internal';
import { isLive, type LiveNode, ownersOf, survey } from '../admin/survey.ts';
import { isForbidden, unlessForbidden } from './forbidden.ts';
import { commandOn, type KeyName, scanKeys } from './key-scan.ts';
import { closeConnections, nameConnections } from './run-connections.ts';
import { covers, type KeyChoice, mayOverlap } from './run-scope.ts';
import { type Place, removeIdle, sharedStagingKeys } from './shared-staging.ts';
import { writerOf } from './slot-writer.ts';
import { POSITION_SLOT, RUNS_KEY, stagingKeyOf, stagingPrefixOf } from './staging.ts';

/** What the mark of a run says. */
export interface RunDescription {
  /** Which keys it writes. */
  readonly scope: string;
  /** Missing for a restore, which may write any key. */
  readonly keys?: KeyChoice;
  /** Its command line, for operators. */
  readonly command: string;
}

/** Another run that this one takes over from. */
interface OtherRun {
  readonly id: string;
  /** This run does all of its work. */
  readonly isCovered: boolean;
  readonly isActive: boolean;
}

export interface RunOptions {
  /** Where the same command may have left staging keys without the id of a run. */
  places(): readonly Place[];
  /** The run needs RENAME only if it has a mark. */
  readonly canBuildInPlace?: boolean;
  note(text: string): void;
}

/** No run has this id. */
const NO_ID = '0-0-0';
/** A look at the mark that began longer ago does not allow a write. */
const LOOK_AGE_MS_MAX = 500;

/** All restores have one scope, because they share the position. */
export const RESTORE_SCOPE = 'restore';
export const TAKEN_OVER: string = `another run that may write the same keys has taken over, or the key ${RUNS_KEY} was deleted or evicted. The keys may be a mix of both runs`;
/** The command that reads all marks. */
export const LIST_RUNS: readonly string[] = ['HGETALL', RUNS_KEY];

/** The runs by their ids, from the reply to {@link LIST_RUNS}. */
export function runsOf(reply: ClusterReply): Map<string, RunDescription> {
  const runs = new Map<string, RunDescription>();
  for (const [id, value] of fieldsOf(reply)) {
    try {
      const { scope, command, keys } = JSON.parse(textOf(value));
      if (typeof scope === 'string' && typeof command === 'string')
        runs.set(id, { scope, command, keys });
    } catch {
      // The field describes no run.
    }
  }
  return runs;
}

/** Whether a rewind of some keys is running or unfinished. */
export function* hasRewindMark(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
): ClusterTask<boolean> {
  const reply = yield* unlessForbidden(onRuns(cluster, primaries, LIST_RUNS), []);
  return [...runsOf(reply).values()].some(({ scope }) => scope !== RESTORE_SCOPE);
}

export class RunMark {
  /** How often the mark was written. Before each time, another run may have changed keys unnoticed. */
  entries = 0;
  /** Set when this run replaces one that a third run had stopped. That run may have changed the keys that were done. */
  followsStoppedRun = false;
  readonly #description: RunDescription;
  readonly #options: RunOptions;
  /** Null until the run has entered. */
  #id: string | null = null;
  /** The process that has acknowledged the mark. Null while the run has none. */
  #keeper: string | null = null;
  /** Not later than the request that last read or wrote the mark. */
  #lookedAtMs = 0;
  #hasStaged = false;
  #isForbidden = false;
  /** Why the marks cannot be read. */
  #listRefusal: MigrationError | null = null;
  /** The staging keys without an id. Null until they are looked up. */
  #shared: KeyName[] | null = null;

  constructor(description: RunDescription, options: RunOptions) {
    this.#description = description;
    this.#options = options;
  }

  get isEntered(): boolean {
    return this.#keeper !== null;
  }

  /** Read it after {@link enter}. Undefined for a run without a mark. */
  get stagingKeyOf(): ((slot: number) => Uint8Array) | undefined {
    return this.#isForbidden ? undefined : this.#ownStagingKeyOf;
  }

  readonly #ownStagingKeyOf = (slot: number): Uint8Array => {
    this.#hasStaged = true;
    return stagingKeyOf(slot, stagingPrefixOf(this.#id as string));
  };

  /** The staging keys of the runs that this one would take over from. Null if there is no such run. Changes nothing. */
  *leftovers(
    cluster: ClusterAccess,
    primaries: readonly LiveNode[],
  ): ClusterTask<KeyName[] | null> {
    const others = yield* this.#others(cluster, primaries);
    const shared = yield* this.#sharedKeys(cluster, primaries);
    if (others.length + shared.length === 0) return null;
    const ids = others.map(({ id }) => id);
    return [...shared, ...(yield* unlessForbidden(stagedBy(cluster, primaries, ids), []))];
  }

  /** Needs no mark, so it works in a full node, and may make room there. */
  *takeOver(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<void> {
    yield* this.#stopOthers(cluster, primaries);
    const shared = yield* this.#sharedKeys(cluster, primaries);
    yield* removeIdle(cluster, primaries, shared);
    this.#shared = [];
  }

  /** Begins an attempt. Returns false if the run has lost its mark, and must end. */
  *enter(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<boolean> {
    if (this.#isForbidden) return true;
    const owner = primaries.find(({ slots }) => slots.has(POSITION_SLOT));
    const keeper = owner?.report.info.get('run_id') ?? '';
    if (this.#id !== null) yield* nameConnections(cluster, primaries, this.#id);
    // Without durable writes, another process may never have got the mark.
    if (keeper === this.#keeper) return yield* this.#isActive(cluster, primaries);
    try {
      if (this.#listRefusal !== null) throw this.#listRefusal;
      if (this.#id === null) {
        yield* this.#tryCommands(cluster, primaries);
        this.#id = uniqueIdOf(primaries[0]);
        yield* nameConnections(cluster, primaries, this.#id);
      }
      this.#lookedAtMs = cluster.nowMs;
      const fields = [this.#id, JSON.stringify(this.#description), activeField(this.#id), '1'];
      yield* onRuns(cluster, primaries, ['HSET', RUNS_KEY, ...fields]);
      yield* this.#stopOthers(cluster, primaries);
      this.#keeper = keeper;
      this.entries++;
    } catch (error) {
      if (!isForbidden(error) || this.isEntered) throw error;
      this.#isForbidden = true;
      this.#id = null;
      this.#options.note(
        `Start no other restore or rewind until this one ends. It cannot mark its run, because ${error.message}`,
      );
    }
    return true;
  }

  /** Sends the commands that a run with a mark needs later, so that they change nothing. @throws MigrationError */
  *#tryCommands(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<void> {
    const key = stagingKeyOf(POSITION_SLOT, stagingPrefixOf(NO_ID));
    const commands: Command[] = [
      ['HDEL', RUNS_KEY, NO_ID],
      ['SCAN', '0', 'COUNT', '1'],
    ];
    if (this.#options.canBuildInPlace) commands.push(['RENAME', key, key]);
    const send = writerOf(cluster, primaries);
    yield* send(commands.map((command) => ({ slot: POSITION_SLOT, database: 0, command })));
  }

  /** @throws MigrationError that passes, so that the next attempt's {@link enter} decides */
  *requireActive(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<void> {
    if (this.isEntered && !(yield* this.#isActive(cluster, primaries))) {
      throw new MigrationError('TOPOLOGY_CHANGED', 'the mark of this run is gone');
    }
  }

  /** Right before a write. It costs a round trip only after a pause or a slow answer. @throws MigrationError that passes */
  *requireRecent(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<void> {
    if (cluster.nowMs - this.#lookedAtMs > LOOK_AGE_MS_MAX)
      yield* this.requireActive(cluster, primaries);
  }

  /** @throws MigrationError that passes, if a staged value may have lost a piece since `primaries` were surveyed */
  *requireIntact(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<void> {
    for (const { id, name, report } of primaries) {
      const [reply] = yield* cluster.command(id, [['INFO', 'server']]);
      if (infoOf(reply).get('run_id') !== report.info.get('run_id'))
        throw new MigrationError('TOPOLOGY_CHANGED', `${name} has restarted`);
    }
    yield* this.requireActive(cluster, primaries);
  }

  /** The run has renamed all that it has staged. */
  *leave(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<void> {
    this.#keeper = null;
    if (this.#id !== null) yield* forget(cluster, primaries, [this.#id]);
    this.#hasStaged = false;
  }

  /**
   * The run ends early. The mark stays for the next run if another run has stopped this one, or if the cluster does not let it clean up.
   * It also stays if `isOnlyTrace`: the run has changed keys, and has no position that `check` could name.
   */
  *abandon(cluster: ClusterAccess, isOnlyTrace = false): ClusterTask<void> {
    if (this.#id === null) return;
    this.#keeper = null;
    try {
      const primaries = ownersOf((yield* survey(cluster)).filter(isLive));
      const isActive = yield* this.#isActive(cluster, primaries);
      if (this.#hasStaged || isOnlyTrace) yield* stop(cluster, primaries, [this.#id]);
      if (isActive && !isOnlyTrace) yield* forget(cluster, primaries, [this.#id]);
    } catch (error) {
      if (!(error instanceof MigrationError)) throw error;
    }
  }

  *#isActive(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<boolean> {
    const startMs = cluster.nowMs;
    const fields = fieldsOf(yield* onRuns(cluster, primaries, LIST_RUNS));
    const isActive = fields.has(activeField(this.#id as string));
    if (isActive) this.#lookedAtMs = startMs;
    return isActive;
  }

  *#sharedKeys(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<KeyName[]> {
    this.#shared ??= yield* sharedStagingKeys(cluster, primaries, this.#options.places());
    return this.#shared;
  }

  *#stopOthers(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<void> {
    const others = yield* this.#others(cluster, primaries);
    if (others.length === 0) return;
    const idsOf = (runs: readonly OtherRun[]) => runs.map(({ id }) => id);
    const covered = others.filter(({ isCovered }) => isCovered);
    this.followsStoppedRun ||= covered.some(({ isActive }) => !isActive);
    yield* unlessForbidden(stop(cluster, primaries, idsOf(others)), undefined);
    if (covered.length > 0)
      yield* unlessForbidden(forget(cluster, primaries, idsOf(covered)), undefined);
  }

  *#others(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<OtherRun[]> {
    const own = this.#description;
    try {
      const reply = yield* onRuns(cluster, primaries, LIST_RUNS);
      const fields = fieldsOf(reply);
      return [...runsOf(reply)].flatMap(([id, { scope, keys }]) => {
        const isCovered = own.keys && keys ? covers(own.keys, keys) : scope === own.scope;
        const isActive = fields.has(activeField(id));
        const isRival = isActive && mayOverlap(own.keys ?? {}, keys ?? {});
        return id !== this.#id && (isCovered || isRival) ? [{ id, isCovered, isActive }] : [];
      });
    } catch (error) {
      if (!isForbidden(error)) throw error;
      this.#listRefusal = error;
      return [];
    }
  }
}

function activeField(id: string): string {
  return `${id} active`;
}

/** No two answers to INFO have the same process, time and count of commands. */
function uniqueIdOf({ report: { info } }: LiveNode): string {
  const numbers = ['server_time_usec', 'total_commands_processed'].map((name) => info.get(name));
  return [info.get('run_id')?.slice(0, 8), ...numbers].map((part) => part ?? 0).join('-');
}

function* onRuns(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  command: Command,
): ClusterTask<ClusterReply> {
  return (yield* writerOf(cluster, primaries)([{ slot: POSITION_SLOT, database: 0, command }]))[0];
}

function* stagedBy(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  ids: readonly string[],
): ClusterTask<KeyName[]> {
  const names: KeyName[] = [];
  for (const id of ids) {
    const pattern = `${stagingPrefixOf(id)}{???}`;
    yield* scanKeys(cluster, primaries, { pattern }, (name) => names.push(name));
  }
  return names;
}

/** Steps 1 and 2. */
function* stop(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  ids: readonly string[],
): ClusterTask<void> {
  yield* onRuns(cluster, primaries, ['HDEL', RUNS_KEY, ...ids.map(activeField)]);
  yield* closeConnections(cluster, primaries, ids);
  const names = yield* stagedBy(cluster, primaries, ids);
  yield* writerOf(cluster, primaries)(names.map((name) => commandOn(['UNLINK'], name)));
}

function* forget(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  ids: readonly string[],
): ClusterTask<void> {
  yield* onRuns(cluster, primaries, ['HDEL', RUNS_KEY, ...ids, ...ids.map(activeField)]);
}
