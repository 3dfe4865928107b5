// The connection on which the tool is a replica of one primary of the source. It reads ahead, so the source need not keep the bytes.

import { ServerConnection } from '@slotmesh/connect';
import { extensionsOf, SyncAnswer } from '@slotmesh/operator/internal';
import { loginCommands, ReplyError } from '@slotmesh/resp';
import { concatBytes, type Info, infoOf } from '@slotmesh/resp/internal';
import type { ImportPosition } from '@slotmesh/slot-migration/internal';
import { checkPeer } from '../connections.ts';
import { ByteLog } from './byte-log.ts';
import { Disruption, errorOf, ImportError, refuse } from './errors.ts';
import { type Access, nameOf, type Server } from './servers.ts';

/** A primary sends a line feed or a PING far more often. */
const SILENCE_MS_MAX = 60_000;
/** The stream behind a diskless snapshot begins with the first acknowledgement that the source takes. */
const ACK_INTERVAL_MS = 200;
/** Reading pauses when a log has this many bytes. */
const LOG_BYTES_MAX = 96 * 1024 * 1024;
const LINE_BYTES_MAX = 1024;
const LINE_FEED = 10;

/** Without `listening-port`, so that no Sentinel can reach this replica and promote it. */
const GREETING = [
  ['REPLCONF', 'capa', 'eof', 'capa', 'psync2'],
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
  readonly #connection: ServerConnection;
  readonly #changed: () => void;
  #timer: NodeJS.Timeout | undefined;
  #resume: (() => void) | null = null;

  private constructor(server: Server, connection: ServerConnection, changed: () => void) {
    this.server = server;
    this.#connection = connection;
    this.#changed = changed;
  }

  /** `changed` is called when bytes have arrived, or the link has failed. */
  static async open(access: Access, server: Server, changed: () => void): Promise<SourceLink> {
    const login = loginCommands(access.credentials ?? {});
    const connection = await ServerConnection.open(server.address, login, 10_000, access.tls);
    return new SourceLink(server, connection, changed);
  }

  /** Asks for the stream behind the earliest of the shards' positions, or for a snapshot. @throws Disruption, ImportError */
  async synchronize(positions: readonly (ImportPosition | null)[]): Promise<void> {
    const connection = this.#connection;
    const name = nameOf(this.server);
    const other = await checkPeer(connection, [this.server], SILENCE_MS_MAX);
    const reply =
      other ?? (await connection.call(['INFO', 'replication', 'modules'], SILENCE_MS_MAX));
    const error = errorOf(reply, name, 'INFO');
    if (error !== null) throw error;
    const info = infoOf(reply);
    requireHistory(name, info, positions);
    // A slotmesh would refuse its clients' writes of an extension that a replica has not announced.
    const extensions = extensionsOf(reply).map((one) => ['REPLCONF', 'capa', `extension:${one}`]);
    for (const command of [...GREETING, ...extensions])
      await connection.call(command, SILENCE_MS_MAX);
    const known = positions.flatMap((one) => (one !== null && isInHistory(info, one) ? [one] : []));
    const from = known.length === positions.length ? Math.min(...known.map((p) => p.offset)) : -1;
    const history = String(info.get('master_replid'));
    connection.send([from < 0 ? ['PSYNC', '?', '-1'] : ['PSYNC', history, String(from + 1)]]);
    const { line, rest } = await this.#readLine();
    const [word, id = history, offset] = line.split(' ');
    if (word === '+FULLRESYNC' && /^\d+$/.test(offset)) this.snapshot = new ByteLog(0);
    else if (word !== '+CONTINUE' || id !== history) throw refusalOf(name, line);
    this.history = id;
    this.stream = new ByteLog(this.snapshot === null ? from : Number(offset));
    this.#read(rest).catch((failure: Error) => {
      this.failure = failure;
      this.close();
      this.#changed();
    });
  }

  /** A log has been trimmed. */
  trimmed(): void {
    this.#resume?.();
  }

  close(): void {
    this.failure ??= new Disruption(`the link to ${nameOf(this.server)} is closed`);
    clearInterval(this.#timer);
    this.#connection.close();
    this.#resume?.();
  }

  /** Line feeds come first while the source waits to begin its snapshot. */
  async #readLine(): Promise<{ line: string; rest: Uint8Array }> {
    let bytes: Uint8Array = new Uint8Array(0);
    for (;;) {
      bytes = concatBytes([bytes, await this.#connection.receiveBytes(SILENCE_MS_MAX)]);
      while (bytes[0] === LINE_FEED) bytes = bytes.subarray(1);
      const end =
        bytes.length > LINE_BYTES_MAX && !bytes.includes(LINE_FEED) ? 80 : bytes.indexOf(LINE_FEED);
      if (end < 0) continue;
      const line = Buffer.from(bytes.subarray(0, end)).toString().trimEnd();
      return { line, rest: bytes.subarray(end + 1) };
    }
  }

  async #read(first: Uint8Array): Promise<void> {
    const { snapshot } = this;
    let bytes = first;
    if (snapshot !== null) {
      const answer = new SyncAnswer((piece) => snapshot.append(piece));
      while (!answer.push(bytes)) bytes = await this.#receive(snapshot);
      if (answer.refusal !== null) throw refusalOf(nameOf(this.server), answer.refusal);
      this.isSnapshotComplete = true;
      bytes = answer.rest;
    }
    if (this.failure !== null) return;
    // Offset 0, so that neither WAIT nor FAILOVER at the source takes the tool for a copy of the data.
    const acknowledge = () => this.#connection.send([['REPLCONF', 'ACK', '0']]);
    acknowledge();
    this.#timer = setInterval(acknowledge, ACK_INTERVAL_MS);
    for (;;) {
      this.stream.append(bytes);
      bytes = await this.#receive(this.stream);
    }
  }

  async #receive(log: ByteLog): Promise<Uint8Array> {
    this.#changed();
    while (log.end - log.start >= LOG_BYTES_MAX && this.failure === null) {
      await new Promise<void>((resolve) => {
        this.#resume = resolve;
      });
    }
    return this.#connection.receiveBytes(SILENCE_MS_MAX).catch(({ message }: Error) => {
      throw new Disruption(`the link to ${nameOf(this.server)} has broken: ${message}`);
    });
  }
}

/** Whether the source has had the same data at this position. */
function isInHistory(info: Info, { history, offset }: ImportPosition): boolean {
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
