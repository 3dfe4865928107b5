// The snapshot that begins a full synchronization, at the primary: made in slices while clients are served, and no faster than the
// replicas read. Replicas that must know its length beforehand are sent it from a file.

import type { DatasetWriter } from '@slotmesh/commands/internal';
import type { SnapshotContent } from '@slotmesh/replication';
import type { ReplicationInput } from '@slotmesh/replication/internal';
import { atPaceOf, SnapshotReader, SnapshotSource } from '../persistence/snapshot-source.ts';
import type { Host, HostTime, PieceReader, TemporaryFile } from '../runtime/host.ts';

/** Bytes that may wait for the disk before the snapshot goes on. */
const UNWRITTEN_BYTES_MAX = 8 * 1024 * 1024;

export interface SnapshotSenderParts {
  readonly host: Host;
  /** The clock by which snapshots are made in slices. */
  readonly time: HostTime;
  readonly input: (input: ReplicationInput) => void;
  /** Whether the replicas can take more of it. */
  readonly wants: (snapshot: number) => boolean;
  /** Opens a snapshot of the data as they are now, with what the replicas have asked for. */
  readonly open: (content: SnapshotContent) => DatasetWriter;
  /** See `KeyPace`. */
  readonly keyDelayMs: () => number;
  /** The data file: a temporary file is kept beside it. */
  readonly dataPath: () => string;
  readonly failed: (error: unknown) => void;
}

/** A snapshot on its way to the replicas. */
interface Sending {
  readonly snapshot: number;
  pieces: PieceReader;
  file: TemporaryFile | null;
  /** The replicas could not take more when the last piece was sent. */
  isWaiting: boolean;
}

export class SnapshotSender {
  readonly #parts: SnapshotSenderParts;
  #sending: Sending | null = null;

  constructor(parts: SnapshotSenderParts) {
    this.#parts = parts;
  }

  /** A snapshot of the keyspace is open: it is not complete in a file or sent yet. */
  get isMaking(): boolean {
    return this.#sending?.pieces instanceof SnapshotReader;
  }

  /** Takes the snapshot now, and sends it from then on. */
  start(snapshot: number, framing: 'eof' | 'length', content: SnapshotContent): void {
    const { host, time, open, input, dataPath, keyDelayMs } = this.#parts;
    const source = atPaceOf(time, new SnapshotSource(open(content), time, keyDelayMs));
    const pieces = new SnapshotReader(source, time);
    const sending: Sending = { snapshot, pieces, file: null, isWaiting: false };
    this.#sending = sending;
    input({ kind: 'snapshotStarted', snapshot });
    if (this.#sending !== sending) return;
    if (framing === 'eof') {
      this.#send(sending);
      return;
    }
    sending.file = host.files.temporary(dataPath());
    this.#store(sending, sending.file, 0);
  }

  /** The replicas can take more. */
  resume(snapshot: number): void {
    const sending = this.#sending;
    if (sending?.snapshot !== snapshot || !sending.isWaiting) return;
    sending.isWaiting = false;
    this.#send(sending);
  }

  cancel(snapshot: number): void {
    if (this.#sending?.snapshot === snapshot) this.close();
  }

  /** Ends the snapshot that is under way, without a word to the rules. */
  close(): void {
    this.#sending?.pieces.close();
    this.#sending?.file?.close();
    this.#sending = null;
  }

  /** Writes the snapshot to a file until it is complete, then sends it from there. */
  #store(sending: Sending, file: TemporaryFile, storedBytes: number): void {
    const goOn = (failure: unknown, then: () => void): void => {
      if (failure === null) then();
      else this.#fail(failure);
    };
    sending.pieces.next((piece, failure) =>
      goOn(failure, () => {
        if (piece === null) {
          file.whenWritten((late) =>
            goOn(late, () => this.#sendStored(sending, file, storedBytes)),
          );
          return;
        }
        file.write(piece);
        const next = (): void => this.#store(sending, file, storedBytes + piece.length);
        if (file.unwrittenBytes <= UNWRITTEN_BYTES_MAX) next();
        else file.whenWritten((late) => goOn(late, next));
      }),
    );
  }

  #sendStored(sending: Sending, file: TemporaryFile, bytes: number): void {
    sending.pieces.close();
    sending.pieces = file.read();
    this.#parts.input({ kind: 'snapshotLength', snapshot: sending.snapshot, bytes });
    if (this.#sending === sending) this.#send(sending);
  }

  #send(sending: Sending): void {
    const { snapshot } = sending;
    sending.pieces.next((bytes, failure) => {
      if (failure !== null) {
        this.#fail(failure);
        return;
      }
      if (bytes === null) {
        this.close();
        this.#parts.input({ kind: 'snapshotEnd', snapshot });
        return;
      }
      this.#parts.input({ kind: 'snapshotChunk', snapshot, bytes });
      if (this.#sending !== sending) return;
      if (this.#parts.wants(snapshot)) this.#send(sending);
      else sending.isWaiting = true;
    });
  }

  #fail(error: unknown): void {
    const snapshot = this.#sending?.snapshot;
    if (snapshot === undefined) return;
    this.close();
    this.#parts.failed(error);
    this.#parts.input({ kind: 'snapshotFailed', snapshot });
  }
}
