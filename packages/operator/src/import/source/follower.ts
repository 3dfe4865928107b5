// Passes the snapshot and the stream of one primary of the source to all shards. It keeps no state that a new run would miss:
// after any disruption it reads the shards' records, and continues where they are.

import type { Reply } from '@slotmesh/resp';
import type { Info } from '@slotmesh/resp/internal';
import {
  IMPORT_POSITION,
  type ImportPosition,
  type ImportRecord,
} from '@slotmesh/slot-migration/internal';
import { all, Disruption, errorOf, ImportError, retry } from '../errors.ts';
import { Channel, nameOf } from '../servers.ts';
import { sendSnapshot } from '../snapshot-sender.ts';
import { importCommand, type Shard, type Target } from '../target.ts';
import { Condition, type StopSignal, type Task } from '../tasks.ts';
import { BLOCK_BYTES } from './byte-log.ts';
import type { Source } from './source.ts';
import { SourceLink } from './source-link.ts';

/** The part of the stream that is in flight to a shard at a time. */
const ROUND_BYTES: number = 8 * BLOCK_BYTES;
/** The stream that stays in memory for a successor that lags. */
const TAIL_BYTES = 32 * 1024 * 1024;
/** Each one costs the source a fork. */
const SNAPSHOTS_MAX = 5;
/** No snapshot is that long. */
const NO_PLACE = 10 ** 14;
const INTERRUPTED = 'the cluster does not follow the source at the moment';

export interface FollowerParts {
  readonly source: Source;
  readonly target: Target;
  readonly record: ImportRecord;
  readonly signal: StopSignal;
  disrupted(reason: string): void;
  note(text: string): void;
}

/** Takes the keys that commands of the stream have named: databases and keys in turn. Null: all keys. */
export type KeyListener = (keys: readonly Reply[] | null) => void;

export class Follower {
  isFollowing = false;
  snapshotBytes = 0;
  /** All shards have executed the stream up to here. */
  appliedOffset = 0;
  listener: KeyListener | null = null;
  readonly #parts: FollowerParts;
  readonly #part: number;
  readonly #toSource: Channel;
  readonly #toTarget: Channel;
  readonly #events = { work: new Condition(), round: new Condition() };
  #link: SourceLink | null = null;
  /** Rounds that have begun, and the last one that has succeeded. */
  #begunRounds = 0;
  #doneRound = 0;
  #isRoundWanted = false;
  /** The shards get the stream only up to here. */
  #limit = Number.POSITIVE_INFINITY;
  /** Snapshots since the shards last had all of the stream. */
  #snapshots = 0;

  constructor(parts: FollowerParts, part: number) {
    this.#parts = parts;
    this.#part = part;
    this.#toSource = new Channel(parts.source.access);
    this.#toTarget = new Channel(parts.target.access);
  }

  /** The replication id that is followed. */
  get history(): string | null {
    return this.#link?.history ?? null;
  }

  /** Ends only with an error, or with the reason of the signal. */
  *run(): Task<void> {
    const { signal, disrupted } = this.#parts;
    const close = (): void => {
      this.#link?.close();
      this.#toSource.close();
      this.#toTarget.close();
      this.#events.work.notify();
      this.#events.round.notify();
    };
    signal.onStop(close);
    const failed = (reason: string): void => {
      this.isFollowing = false;
      disrupted(reason);
      this.#events.round.notify();
    };
    try {
      yield* retry(signal, failed, (progressed) => this.#attempt(progressed));
    } finally {
      // An attempt that was under way may have opened a connection after the stop.
      close();
    }
  }

  /** Has the shards confirm their positions, also if the source is idle. */
  wake(): void {
    this.#isRoundWanted = true;
    this.#events.work.notify();
  }

  /** The offset of the source now. @throws Disruption */
  *sourceOffset(channel: Channel): Task<number> {
    const link = this.#link;
    if (link === null || !this.isFollowing) throw new Disruption(INTERRUPTED);
    return this.offsetIn(yield* channel.info(link.server, 'replication'));
  }

  /** The offset in the source's INFO. @throws Disruption if it belongs to another stream */
  offsetIn(info: Info): number {
    const link = this.#link!;
    if (info.get('role') === 'master' && info.get('master_replid') === link.history) {
      return Number(info.get('master_repl_offset'));
    }
    link.close();
    this.wake();
    throw new Disruption(`${nameOf(link.server)} is no longer the same primary`);
  }

  /** Until `release`, the shards get nothing that the source writes from now on. */
  hold(): void {
    this.#limit = this.#link!.stream.end;
  }

  /** Brings the shards to this offset, and holds them there. @throws Disruption */
  *advanceTo(offset: number): Task<void> {
    this.#limit = offset;
    this.#events.work.notify();
    yield* this.#untilApplied(this.#link, offset, 0);
  }

  release(): void {
    this.#limit = Number.POSITIVE_INFINITY;
    this.#events.work.notify();
  }

  /** Gives up the replies that are in flight, and ends the waits for them. */
  interrupt(): void {
    this.#toTarget.close();
    this.isFollowing = false;
    this.#events.round.notify();
  }

  *untilFollowing(): Task<void> {
    while (!this.isFollowing) yield* this.#next('round');
  }

  /** Resolves when the shards have confirmed that they have all that the source has written before this call. @throws Disruption */
  *catchUp(channel: Channel): Task<void> {
    const link = this.#link;
    const offset = yield* this.sourceOffset(channel);
    const round = this.#begunRounds + 1;
    this.wake();
    yield* this.#untilApplied(link, offset, round);
  }

  *#untilApplied(link: SourceLink | null, offset: number, round: number): Task<void> {
    while (this.#doneRound < round || this.appliedOffset < offset) {
      if (this.#link !== link || !this.isFollowing) throw new Disruption(INTERRUPTED);
      yield* this.#next('round');
    }
  }

  *#next(event: 'work' | 'round'): Task<void> {
    const { signal } = this.#parts;
    signal.check();
    yield* this.#events[event].wait();
    signal.check();
  }

  *#attempt(progressed: () => void): Task<never> {
    const { target, record } = this.#parts;
    const shards = yield* target.shardsOf(record.id);
    const positions = shards.map((shard) => shard.record.parts[this.#part].position);
    const link = this.#usableLink(positions) ?? (yield* this.#connect(shards, positions));
    let offsets = positions.map((position) => position?.offset ?? 0);
    if (link.snapshot !== null) {
      yield* this.#copy(link, shards, progressed);
      offsets = shards.map(() => link.stream.start);
    }
    this.#isRoundWanted = true;
    for (;;) {
      const from = Math.min(...offsets);
      const end = () => Math.max(from, Math.min(link.stream.end, this.#limit));
      while (end() === from && !this.#isRoundWanted) yield* this.#awaitBytes(link);
      if (link.stream.end === from && link.failure !== null) throw link.failure;
      const to = Math.min(end(), from + ROUND_BYTES);
      yield* this.#round(link, shards, offsets, to);
      offsets = offsets.map((offset) => Math.max(offset, to));
      progressed();
    }
  }

  *#awaitBytes(link: SourceLink): Task<void> {
    if (link.failure !== null) throw link.failure;
    yield* this.#next('work');
  }

  /** After a failure of the cluster, the link and its log may still have what the shards need. */
  #usableLink(positions: readonly (ImportPosition | null)[]): SourceLink | null {
    const link = this.#link;
    if (link === null || link.failure !== null || link.snapshot !== null) return null;
    const isCovered = (position: ImportPosition | null) =>
      position?.history === link.history && position.offset >= link.stream.start;
    return positions.every(isCovered) ? link : null;
  }

  *#connect(
    shards: readonly Shard[],
    positions: readonly (ImportPosition | null)[],
  ): Task<SourceLink> {
    const { source, record, signal, note } = this.#parts;
    this.#link?.close();
    if (this.#snapshots > 0) yield* all(shards.map((shard) => this.#requireServing(shard)));
    const primary = (yield* source.primariesOf(record.parts, this.#toSource))[this.#part];
    const link = new SourceLink(source.access, primary, () => this.#events.work.notify());
    this.#link = link;
    try {
      signal.check();
      yield* link.synchronize(positions);
    } catch (error) {
      link.close();
      throw error;
    }
    source.recognize(link.history);
    if (link.snapshot === null) return link;
    if (++this.#snapshots > SNAPSHOTS_MAX) {
      throw new ImportError(
        'IMPORT_FAILED',
        `${SNAPSHOTS_MAX} snapshots of ${nameOf(primary)} have not been enough to catch up. If its log says that it has closed the link, raise its client-output-buffer-limit for replicas`,
      );
    }
    if (!positions.includes(null)) {
      note(`${nameOf(primary)} no longer has the missing writes in its backlog. Copying again.`);
    }
    return link;
  }

  /** The source must not fork again and again for a shard that is down. One that serves refuses this piece only for its place. */
  *#requireServing(shard: Shard): Task<void> {
    const piece = importCommand('SNAPSHOT', this.#parts.record.id, this.#part, NO_PLACE, '');
    const [reply] = yield* this.#toTarget.exchange(shard, [piece]);
    const error = errorOf(reply, nameOf(shard), 'CLUSTER');
    if (error !== null && !error.message.includes(IMPORT_POSITION)) throw error;
  }

  *#copy(link: SourceLink, shards: readonly Shard[], progressed: () => void): Task<void> {
    const { target, record, signal } = this.#parts;
    const loaded = (bytes: number): void => {
      this.snapshotBytes = bytes;
      progressed();
    };
    this.listener?.(null);
    this.snapshotBytes = 0;
    const place = { offset: 0 };
    yield* sendSnapshot(
      { access: target.access, shards, record, part: this.#part, signal, loaded },
      () => this.#snapshotPiece(link, place),
    );
    const end = importCommand('LOADED', record.id, this.#part, link.history, link.stream.start);
    yield* target.broadcast(shards, [end], this.#toTarget);
    link.snapshot = null;
  }

  *#snapshotPiece(link: SourceLink, place: { offset: number }): Task<Uint8Array | null> {
    const snapshot = link.snapshot!;
    const { offset } = place;
    snapshot.trim(offset);
    link.trimmed();
    while (offset === snapshot.end) {
      if (link.isSnapshotComplete) return null;
      yield* this.#awaitBytes(link);
    }
    const [[, bytes]] = snapshot.pieces(offset, Math.min(snapshot.end, offset + BLOCK_BYTES));
    place.offset += bytes.length;
    return bytes;
  }

  /** Brings each shard from its offset to `to`. */
  *#round(
    link: SourceLink,
    shards: readonly Shard[],
    offsets: readonly number[],
    to: number,
  ): Task<void> {
    const { listener } = this;
    const channel = this.#toTarget;
    const head = ['STREAM', this.#parts.record.id, this.#part, link.history];
    const round = ++this.#begunRounds;
    this.#isRoundWanted = false;
    const send = function* (shard: Shard, i: number): Task<number> {
      const pieces = link.stream.pieces(offsets[i], to);
      if (pieces.length === 0) pieces.push([offsets[i], new Uint8Array(0)]);
      const commands = pieces.map(([at, bytes]) =>
        importCommand(...head, at, listener === null ? 'QUIET' : 'KEYS', bytes),
      );
      const replies = (yield* channel.call(shard, commands)) as [number, Reply[] | null][];
      for (const [, keys] of replies) listener?.(keys);
      return Number(replies[replies.length - 1][0]);
    };
    this.appliedOffset = Math.min(...(yield* all(shards.map(send))));
    this.#doneRound = round;
    this.isFollowing = true;
    if (link.stream.end - to < ROUND_BYTES && link.failure === null) this.#snapshots = 0;
    link.stream.trim(to - TAIL_BYTES);
    link.trimmed();
    this.#events.round.notify();
  }
}
