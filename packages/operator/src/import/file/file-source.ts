// What an RDB file, an append-only file or a folder contains: a snapshot, commands, or a snapshot and the commands behind it.
// The files are judged as a server judges them at its start.

import { AofReader, type FileReport } from '@slotmesh/aof';
import { Timeline } from '@slotmesh/aof/internal';
import { SlotSet } from '@slotmesh/crc16-slots';
import { RdbError } from '@slotmesh/rdb';
import { latin1 } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { RdbCensus } from '../../backup/rdb-census.ts';
import { refuse } from '../errors.ts';
import type { OpenFiles } from '../ports.ts';

/** The snapshot of files that have only commands. A checksum of 0 is not checked. */
export const EMPTY_RDB = 'REDIS0009\xff\0\0\0\0\0\0\0\0';
/** `redis-cli --rdb -` leaves the mark that ends the transfer, and a shell may add a line end. */
const TRAILER = /^([0-9a-f]{40})?\s*$/;
const TRAILER_BYTES_MAX = 64;
/** The auxiliary field `aof-base` with the value 1, which a renamed base still has among its first bytes. */
const BASE_MARK = '\xfa\x08aof-base\xc0\x01';
const HEAD_BYTES = 1024;

export class FileSource {
  /** With a hash of the content, so that another file under the same name is another source. */
  readonly name: string;
  /** Of the snapshot. */
  readonly census: RdbCensus = new RdbCensus(SlotSet.ALL);
  readonly snapshotBytes: number;
  readonly commandCount: number;
  /** The files that a server would load, in their order. */
  readonly reports: readonly FileReport[];
  /** What is left out. */
  readonly warnings: string[] = [];
  readonly #files: OpenFiles;

  /** Reads all files. @throws ImportError */
  constructor(files: OpenFiles) {
    this.#files = files;
    const timeline = new Timeline(files.manifest, files);
    this.reports = [...timeline.files(timeline.newest)];
    this.snapshotBytes = this.reports[0].rdb?.sizeBytes ?? 0;
    this.commandCount = this.reports.reduce((sum, { commandCount }) => sum + commandCount, 0);
    // Release 0.5.0 gave the plain name to an import of the snapshot alone.
    this.name = files.name + (this.commandCount > 0 ? ' with its commands' : '');
    if (files.isSingle) this.#judgeAlone(this.reports[0]);
    for (const report of this.reports) this.#judge(report);
    try {
      for (const chunk of this.snapshot()) this.census.push(chunk);
      this.census.end();
    } catch (error) {
      if (!(error instanceof RdbError)) throw error;
      refuse(`${this.reports[0].name} cannot be imported: ${error.message}`);
    }
  }

  /** An RDB file. Each chunk is valid until the next. */
  snapshot(): Iterable<Uint8Array> {
    if (this.snapshotBytes === 0) return [latin1Bytes(EMPTY_RDB)];
    return this.#files.read(this.reports[0].name, 0, this.snapshotBytes);
  }

  /** Each is valid until the next. Seals and timestamps are left out. */
  *commands({ name, rdb, goodBytes }: FileReport): Generator<AofReader> {
    const start = rdb?.sizeBytes ?? 0;
    const reader = new AofReader(start);
    for (const chunk of this.#files.read(name, start, goodBytes)) {
      reader.push(chunk);
      for (let entry = reader.next(); entry !== null; entry = reader.next()) {
        if (entry === 'command') yield reader;
      }
    }
  }

  /** @throws ImportError */
  requireUnchanged(): void {
    this.#files.requireUnchanged();
  }

  #judgeAlone({ name, rdb, commandCount, problem }: FileReport): void {
    if (/\.\d+\.incr\.aof$/.test(name)) {
      refuse(`${name} has only the writes since a rewrite. Give its folder in --from`);
    }
    const { omission } = this.#files;
    if (omission?.isCertain) refuse(omission.text);
    if (omission) this.warnings.push(`Warning: ${omission.text}.`);
    if (
      /\.\d+\.base\.(rdb|aof)$/.test(name) ||
      (commandCount === 0 && this.#isMarkedAsBase(name))
    ) {
      this.warnings.push(
        `Warning: ${name} lacks the writes since the last rewrite of its append-only file. To import them too, give its folder in --from.`,
      );
    }
    const isUnknown =
      problem === null || (problem.position === 0 && problem.kind !== 'unsupported');
    if (rdb === null && commandCount === 0 && isUnknown) {
      const cause =
        problem === null
          ? 'it has no data'
          : `${problem.message}. Is it compressed, or was it saved as text?`;
      refuse(`${name} is neither an RDB file nor an append-only file: ${cause}`);
    }
  }

  #isMarkedAsBase(name: string): boolean {
    const chunks = this.#files.read(name, 0, Math.min(this.snapshotBytes, HEAD_BYTES));
    return Array.from(chunks, (chunk) => latin1(chunk))
      .join('')
      .includes(BASE_MARK);
  }

  #judge(report: FileReport): void {
    const { name, problem, sizeBytes, goodBytes } = report;
    if (problem === null) return;
    if (problem.kind !== 'tail' && !this.#endsInTrailer(report)) {
      const advice = goodBytes > 0 ? ". 'slotmesh aof check' says what can be saved" : '';
      refuse(`${name} cannot be imported: ${problem.message}${advice}`);
    }
    const cause = problem.kind === 'tail' ? problem.message : 'they follow the end of the RDB file';
    this.warnings.push(
      `Warning: the last ${sizeBytes - goodBytes} bytes of ${name} are left out: ${cause}.`,
    );
  }

  #endsInTrailer({ name, rdb, sizeBytes }: FileReport): boolean {
    if (rdb === null || sizeBytes - rdb.sizeBytes > TRAILER_BYTES_MAX) return false;
    const chunks = this.#files.read(name, rdb.sizeBytes, sizeBytes);
    return TRAILER.test(Array.from(chunks, (chunk) => latin1(chunk)).join(''));
  }
}
