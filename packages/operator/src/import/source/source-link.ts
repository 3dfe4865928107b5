// The connection on which the tool is a replica of one primary of the source. It reads ahead, so the source need not keep the bytes.

import { ReplyError } from '@slotmesh/resp';
import { concatBytes, type Info, infoOf, textOf } from '@slotmesh/resp/internal';
import { NoReply } from '@slotmesh/slot-migration';
import type { Command, ImportPosition } from '@slotmesh/slot-migration/internal';
import { extensionsOf } from '../../admin/extensions.ts';
import { SyncAnswer } from '../../backup/sync-answer.ts';
import { Connection, type Server } from '../connection.ts';
import { Disruption, errorOf, ImportError, refuse } from '../errors.ts';
import type { ImportAccess } from '../ports.ts';
import { nameOf } from '../servers.ts';
import { Condition, scheduler, type Task, type Timer } from '../tasks.ts';
import { ByteLog } from './byte-log.ts';

/** A primary sends a line feed or a PING far more often. */
const SILENCE_MS_MAX = 60_000;
const GREETING_MS_MAX = 10_000;
/** The stream behind a diskless snapshot begins with the first acknowledgement that the source takes. */
const ACK_INTERVAL_MS = 200;
/** Reading pauses when a log has this many bytes. */
const LOG_BYTES_MAX = 96 * 1024 * 1024;
const LINE_BYTES_MAX = 1024;
const LINE_FEED = 10;

/** Without `listening-port`, so that no Sentinel can reach this replica and promote it. */
const GREETING = [
  ['REPLCONF', 'capa', 'eof', 'capa', 'psync2'],
  // Sentinels skip a replica whose name does not resolve, so they send it no readers. The empty label spares them the query.
  ['REPLCONF', 'ip-address', 'slotmesh-import..invalid'],
  // Valkey writes hashes with expiring fields only for a version that can read them.
  ['REPLCONF', 'version', '9.0.0'],
];

export class SourceLink {
  readonly server: Server;
  history = '';
  /** Null if the source continues at the position that was asked for. */
  snapshot: ByteLog | null = null;
  isSnapshotComplete = false;
  stream: ByteLog = new ByteLog(0);
  /** Why no more bytes arrive. */
  failure: Error | null = null;
  readonly #connection: Connection;
  readonly #changed: () => void;
  readonly #room = new Condition();
  #timer: Timer | undefined;

  /** `changed` is called when bytes have arrived, or the link has failed. */
  constructor(access: ImportAccess, server: Server, changed: () => void) {
    this.server = server;
    this.#connection = new Connection(access);
    this.#changed = changed;
  }

  /** Asks for the stream behind the earliest of the shards' positions, or for a snapshot. @throws Disruption, ImportError */
  *synchronize(positions: readonly (ImportPosition | null)[]): Task<void> {
    const connection = this.#connection;
    const name = nameOf(this.server);
    const ask = (...commands: Command[]) =>
      connection.exchange(this.server, commands, GREETING_MS_MAX);
    const [reply, modules] = yield* ask(['INFO', 'replication'], ['INFO', 'modules']);
    const error = errorOf(reply, name, 'INFO');
    if (error !== null) throw error;
    const info = infoOf(reply);
    requireHistory(name, info, positions);
    // A slotmesh would refuse its clients' writes of an extension that a replica has not announced.
    const extensions = extensionsOf(modules).map((one) => ['REPLCONF', 'capa', `extension:${one}`]);
    yield* ask(...GREETING, ...extensions);
    const known = positions.flatMap((one) => (one !== null && isInHistory(info, one) ? [one] : []));
    const from = known.length === positions.length ? Math.min(...known.map((p) => p.offset)) : -1;
    const history = String(info.get('master_replid'));
    connection.send([from < 0 ? ['PSYNC', '?', '-1'] : ['PSYNC', history, String(from + 1)]]);
    const { line, rest } = yield* this.#readLine();
    const [word, id = history, offset] = line.split(' ');
    if (word === '+FULLRESYNC' && /^\d+$/.test(offset)) this.snapshot = new ByteLog(0);
    else if (word !== '+CONTINUE' || id !== history) throw refusalOf(name, line);
    this.history = id;
    this.stream = new ByteLog(this.snapshot === null ? from : Number(offset));
    const failed = (failure: unknown): void => {
      this.failure = failure as Error;
      this.close();
      this.#changed();
    };
    (yield* scheduler()).run(this.#read(rest), () => undefined, failed);
  }

  /** A log has been trimmed. */
  trimmed(): void {
    this.#room.notify();
  }

  close(): void {
    this.failure ??= new Disruption(`the link to ${nameOf(this.server)} is closed`);
    this.#timer?.cancel();
    this.#connection.close();
    this.#room.notify();
  }

  /** Line feeds come first while the source waits to begin its snapshot. */
  *#readLine(): Task<{ line: string; rest: Uint8Array }> {
    let bytes: Uint8Array = new Uint8Array(0);
    for (;;) {
      bytes = concatBytes([bytes, yield* this.#nextBytes()]);
      while (bytes[0] === LINE_FEED) bytes = bytes.subarray(1);
      const end =
        bytes.length > LINE_BYTES_MAX && !bytes.includes(LINE_FEED) ? 80 : bytes.indexOf(LINE_FEED);
      if (end < 0) continue;
      const line = textOf(bytes.subarray(0, end)).trimEnd();
      return { line, rest: bytes.subarray(end + 1) };
    }
  }

  *#read(first: Uint8Array): Task<void> {
    const { snapshot } = this;
    const { time } = yield* scheduler();
    let bytes = first;
    if (snapshot !== null) {
      const answer = new SyncAnswer((piece) => snapshot.append(piece));
      while (!answer.push(bytes)) bytes = yield* this.#receive(snapshot);
      if (answer.refusal !== null) throw refusalOf(nameOf(this.server), answer.refusal);
      this.isSnapshotComplete = true;
      bytes = answer.rest;
    }
    if (this.failure !== null) return;
    // Offset 0, so that neither WAIT nor FAILOVER at the source takes the tool for a copy of the data.
    const acknowledge = (): void => {
      this.#connection.send([['REPLCONF', 'ACK', '0']]);
      this.#timer = time.after(ACK_INTERVAL_MS, acknowledge);
    };
    acknowledge();
    for (;;) {
      this.stream.append(bytes);
      bytes = yield* this.#receive(this.stream);
    }
  }

  *#receive(log: ByteLog): Task<Uint8Array> {
    this.#changed();
    while (log.end - log.start >= LOG_BYTES_MAX && this.failure === null) {
      yield* this.#room.wait();
    }
    return yield* this.#nextBytes();
  }

  *#nextBytes(): Task<Uint8Array> {
    const bytes = yield* this.#connection.receiveBytes(SILENCE_MS_MAX);
    if (!(bytes instanceof NoReply)) return bytes;
    throw new Disruption(`the link to ${nameOf(this.server)} has broken: ${bytes.reason}`);
  }
}

/** Whether the source has had the same data at this position. */
export function isInHistory(info: Info, { history, offset }: ImportPosition): boolean {
  if (history === info.get('master_replid'))
    return offset <= Number(info.get('master_repl_offset'));
  return history === info.get('master_replid2') && offset < Number(info.get('second_repl_offset'));
}

/** A source that has restarted empty, or another server at its address, must not replace what may be the last copy. */
export function requireHistory(
  name: string,
  info: Info,
  positions: readonly (ImportPosition | null)[],
): void {
  const ids = [info.get('master_replid'), info.get('master_replid2')];
  const copied = positions.filter((one) => one !== null);
  if (copied.length === 0 || copied.some(({ history }) => ids.includes(history))) return;
  refuseStranger(name);
}

export function refuseStranger(name: string): never {
  refuse(
    `${name} does not have the replication history that the cluster has copied: it has restarted, has had no replica for long, or is another server. If it has the right data, run the import with --abort, and then again`,
  );
}

function refusalOf(name: string, line: string): Error {
  const error = errorOf(new ReplyError(line.replace(/^-/, '')), name, 'PSYNC')!;
  if (!(error instanceof ImportError)) return error;
  return new ImportError(
    error.code,
    `${error.message}. If it allows no replica, import an RDB file`,
  );
}
