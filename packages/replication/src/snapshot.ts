// The snapshot that a full synchronization begins with: one at a time, for all replicas that wait for the same content.
//
// The caller takes it and reports when: earlier writes are in it, later ones follow it. Replicas that support an end mark
// get the bytes as they are produced (repl-diskless-sync). Others need the length first, so the caller stores the bytes
// until it knows it. All replicas of a snapshot get each chunk together, so the slowest one applies backpressure. A replica
// that stalls for repl-timeout is dropped.

import { assert } from '@slotmesh/machine';
import { latin1Bytes } from '@slotmesh/resp/internal';
import type { Context } from './context.ts';
import type { SnapshotContent } from './contract.ts';
import { positionSuffix } from './handshake.ts';
import { NO_DB } from './history.ts';
import { SEND_WINDOW_BYTES } from './limits.ts';
import { sendBytes } from './outflow.ts';
import { type Replica, sameContent } from './replica.ts';
import type { ReplicaTable } from './replica-table.ts';
import { randomId } from './replication-id.ts';
import { lastChangeCapability } from './resumption.ts';
import { errorReply } from './text.ts';

/** `asked`: not taken yet. `taken`: waiting for its length. `sending`: its chunks are being sent. */
type Stage = 'asked' | 'taken' | 'sending';

interface Snapshot {
  readonly number: number;
  readonly framing: 'eof' | 'length';
  readonly content: SnapshotContent;
  readonly replicas: Set<Replica>;
  stage: Stage;
  /** The history at the time of the snapshot. */
  id: string;
  offset: number;
  lastWrite: number;
  line: string;
  /** The mark after the last byte; '' with a length. */
  readonly mark: string;
  lengthBytes: number;
  sentBytes: number;
  /** The caller is under backpressure. */
  isHeld: boolean;
}

export class Snapshots {
  readonly #context: Context;
  readonly #table: ReplicaTable;
  #current: Snapshot | null = null;
  #number = 0;

  constructor(context: Context, table: ReplicaTable) {
    this.#context = context;
    this.#table = table;
  }

  get current(): { readonly number: number; readonly framing: 'eof' | 'length' } | null {
    return this.#current;
  }

  /** Whether the replica needs keepalive newlines, because it gets no other bytes. */
  needsNewline(replica: Replica): boolean {
    if (replica.state === 'waitStart') return true;
    return replica.state === 'waitEnd' && this.#current?.framing === 'length';
  }

  /** A replica has asked for a full synchronization. */
  enlist(replica: Replica): void {
    replica.state = 'waitStart';
    replica.waitingSinceMs = this.#context.nowMs;
    const current = this.#current;
    if (current !== null && this.#canJoin(replica, current)) {
      current.replicas.add(replica);
      if (current.stage === 'taken') this.#setUp(replica, current);
      return;
    }
    const { disklessSync, disklessSyncDelayMs } = this.#context.options;
    if (!disklessSync || !replica.canEof || disklessSyncDelayMs === 0) this.startPending(true);
  }

  /** A replica can join a snapshot of which nothing has been sent, if the log still has the stream since then. */
  #canJoin(replica: Replica, current: Snapshot): boolean {
    if (!sameContent(replica.content, current.content)) return false;
    if (current.stage === 'asked') return current.framing === 'length' || replica.canEof;
    if (current.framing !== 'length') return false;
    const { history } = this.#context;
    if (current.stage !== 'taken' || history.id !== current.id || history.log === null)
      return false;
    return replica.isSnapshotOnly || history.log.first <= current.offset + 1;
  }

  /** Starts a snapshot for the replicas that have waited long enough, and for all that can share it. */
  startPending(isAtOnce: boolean): void {
    if (this.#current !== null) return;
    const waiting = this.#table.attached.filter(({ state }) => state === 'waitStart');
    if (waiting.length === 0) return;
    const { content } = waiting[0];
    const replicas = waiting.filter((replica) => sameContent(replica.content, content));
    const { options, nowMs } = this.#context;
    const { disklessSync, disklessSyncReplicasMax, disklessSyncDelayMs } = options;
    const since = Math.min(...replicas.map(({ waitingSinceMs }) => waitingSinceMs));
    const isEnough = disklessSyncReplicasMax > 0 && replicas.length >= disklessSyncReplicasMax;
    const isDue = !disklessSync || isEnough || nowMs - since >= disklessSyncDelayMs;
    if (!isAtOnce && !isDue) return;
    const isPartial = !content.data || !content.functions;
    const canEof = replicas.every((replica) => replica.canEof);
    const framing = (disklessSync || isPartial) && canEof ? 'eof' : 'length';
    const number = ++this.#number;
    this.#current = {
      number,
      framing,
      content,
      replicas: new Set(replicas),
      stage: 'asked',
      id: '',
      offset: 0,
      lastWrite: 0,
      line: '',
      mark: framing === 'eof' ? randomId(this.#context.random) : '',
      lengthBytes: 0,
      sentBytes: 0,
      isHeld: false,
    };
    this.#context.push({ kind: 'startSnapshot', snapshot: number, framing, content });
  }

  /** The running snapshot, if it has this number. The caller may still report on a cancelled one. */
  #get(number: number): Snapshot | null {
    return this.#current?.number === number ? this.#current : null;
  }

  started(number: number): void {
    const current = this.#get(number);
    if (current === null) return;
    assert(current.stage === 'asked', `snapshot ${number} is started twice`);
    const { history } = this.#context;
    Object.assign(current, history.position);
    current.stage = 'taken';
    for (const replica of current.replicas) this.#setUp(replica, current);
    if (current.framing === 'eof') this.#sendHeader(current, `$EOF:${current.mark}\r\n`);
  }

  #setUp(replica: Replica, snapshot: Snapshot): void {
    const { id, offset } = snapshot;
    const { history } = this.#context;
    replica.state = 'waitEnd';
    replica.sentOffset = offset;
    replica.streamOffset = offset;
    // On a primary the next command comes with a SELECT. A stream that is passed on must not change, so there the replica
    // starts in the database that its snapshot names.
    if (this.#context.isPrimary) history.db = NO_DB;
    this.#table.holdLog();
    if (!replica.isPrePsync) {
      const mayResume = replica.position !== null && Number.isFinite(replica.lastChange);
      const more = mayResume ? ` ${lastChangeCapability(history)}` : '';
      this.#context.reply(
        replica.client,
        `+FULLRESYNC ${id} ${offset}${positionSuffix(replica, snapshot)}${more}\r\n`,
      );
    }
  }

  lengthKnown(number: number, bytes: number): void {
    const current = this.#get(number);
    if (current === null) return;
    assert(
      current.framing === 'length' && current.stage === 'taken',
      `snapshot ${number} needs no length now`,
    );
    current.lengthBytes = bytes;
    this.#sendHeader(current, `$${bytes}\r\n`);
    for (const replica of current.replicas) replica.state = 'sendBulk';
  }

  #sendHeader(current: Snapshot, header: string): void {
    current.stage = 'sending';
    const bytes = latin1Bytes(header);
    for (const replica of current.replicas) sendBytes(this.#context, replica, bytes);
  }

  chunk(number: number, bytes: Uint8Array): void {
    const current = this.#get(number);
    if (current === null) return;
    assert(current.stage === 'sending', `snapshot ${number} has chunks before they were asked for`);
    current.sentBytes += bytes.length;
    if (current.framing === 'length') {
      assert(
        current.sentBytes <= current.lengthBytes,
        `snapshot ${number} is longer than was said`,
      );
    }
    for (const replica of current.replicas) sendBytes(this.#context, replica, bytes);
    current.isHeld = !this.wants(number);
  }

  /** Whether the caller may feed more chunks: every replica's socket has room. */
  wants(number: number): boolean {
    const current = this.#get(number);
    if (current === null) return false;
    for (const replica of current.replicas) {
      if (replica.inFlightBytes >= SEND_WINDOW_BYTES) return false;
    }
    return true;
  }

  /** Checks whether backpressure has ended, after bytes were flushed or a replica has left. */
  resume(): void {
    const current = this.#current;
    if (current === null || !current.isHeld || !this.wants(current.number)) return;
    current.isHeld = false;
    this.#context.push({ kind: 'snapshotResume', snapshot: current.number });
  }

  ended(number: number): void {
    const current = this.#get(number);
    if (current === null) return;
    assert(current.stage === 'sending', `snapshot ${number} has ended before it began`);
    if (current.framing === 'length') {
      assert(
        current.sentBytes === current.lengthBytes,
        `snapshot ${number} is shorter than was said`,
      );
    }
    this.#current = null;
    const mark = latin1Bytes(current.mark);
    for (const replica of current.replicas) {
      if (mark.length > 0) sendBytes(this.#context, replica, mark);
      replica.startsOnAck = mark.length > 0;
      this.#putOnline(replica);
    }
    this.startPending(false);
  }

  #putOnline(replica: Replica): void {
    replica.state = 'online';
    replica.ackMs = this.#context.nowMs;
    if (replica.isSnapshotOnly) this.#table.drop(replica, 'snapshotOnly');
    else this.#context.notice({ kind: 'replicaOnline', client: replica.client });
  }

  /** The first ack of a replica whose snapshot had an end mark: it has found the mark. */
  acked(replica: Replica): void {
    if (replica.state === 'online') replica.startsOnAck = false;
  }

  failed(number: number): void {
    const current = this.#get(number);
    if (current === null) return;
    this.#current = null;
    for (const replica of current.replicas) {
      if (replica.state === 'waitStart') {
        this.#context.reply(
          replica.client,
          errorReply("BGSAVE failed, replication can't continue"),
        );
      }
      this.#table.drop(replica, 'snapshotFailed');
    }
  }

  /** Cancels the snapshot when its last replica has left. */
  removed(): void {
    this.#table.hasRemoved = false;
    const current = this.#current;
    if (current === null) return;
    for (const replica of current.replicas) {
      if (replica.state === 'idle') current.replicas.delete(replica);
    }
    if (current.replicas.size > 0) {
      this.resume();
      return;
    }
    this.#current = null;
    this.#context.push({ kind: 'cancelSnapshot', snapshot: current.number });
  }

  invariants(): void {
    const current = this.#current;
    const inSnapshot = (replica: Replica): boolean => current?.replicas.has(replica) ?? false;
    for (const replica of this.#table.attached) {
      const isServed = replica.state === 'waitEnd' || replica.state === 'sendBulk';
      assert(!isServed || inSnapshot(replica), `replica ${replica.client}: its snapshot is gone`);
      assert(
        replica.state !== 'online' || !inSnapshot(replica),
        `replica ${replica.client}: online, and its snapshot is not over`,
      );
    }
  }
}
