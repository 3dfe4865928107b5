// Reads one file of a folder to its end: the RDB part, if it has one, and the commands behind it.

import {
  type RdbEntryVisitor,
  RdbError,
  type RdbEvent,
  RdbReader,
  SKIP_COLLECTIONS,
} from '@slotmesh/rdb';
import { IMPORT_MARK, isEmptyModuleAux } from '@slotmesh/rdb/internal';
import { latin1 } from '@slotmesh/resp';
import { BASE_FIELDS, beginsWithRdb } from '../base.ts';
import { AofCheck } from '../check.ts';
import type { AofFile } from '../manifest.ts';

/** More than any server has, so one of them is unknown to it. */
const MODULE_TYPES_MAX = 64;

/** The files of a folder, by their names. They must not change while they are read, except by growing. */
export interface AofFiles {
  /** The same at each call. Null if the file does not exist. */
  sizeOf(name: string): number | null;
  /** The bytes from `start` to `end`, in chunks of 4 KiB to 64 MiB, except for the last one. Each is valid until the next one. */
  read(name: string, start: number, end: number): Iterable<Uint8Array>;
}

/**
 * Why a file cannot be loaded to its end. `tail` is what a crash leaves at the end of the last file. `unsupported` is a command, a type
 * or a version that is not known, in a file that may be sound.
 */
export interface FileProblem {
  readonly kind: 'tail' | 'damage' | 'missing' | 'unsupported';
  readonly position: number;
  readonly message: string;
}

/** What a file of a folder contains, and what is wrong with it. */
export interface FileReport extends AofFile {
  readonly isBase: boolean;
  readonly isHistory: boolean;
  readonly sizeBytes: number;
  /** The bytes that can be trusted. They end outside a transaction. */
  readonly goodBytes: number;
  /** Null without a sound RDB part. */
  readonly rdb: {
    readonly version: number;
    readonly sizeBytes: number;
    readonly keyCount: number;
    readonly hasChecksum: boolean;
    readonly hasModules: boolean;
    /** With `hasModules`: the names of the first types that have data. */
    readonly moduleTypes?: readonly string[];
    /** The Unix time of its data; null if it has none. */
    readonly timeMs: number | null;
  } | null;
  /** Commands in the good bytes, and those of them that no checksum covers. */
  readonly commandCount: number;
  readonly uncheckedCount: number;
  /** It begins with a seal, so it was created by a writer of seals. */
  readonly isSealed: boolean;
  /** See `Seal`. */
  readonly previousBytes: number | null;
  readonly nextSequence: number | null;
  readonly problem: FileProblem | null;
}

/** A file, and its place in the manifest. */
export interface ListedFile extends AofFile {
  readonly isBase: boolean;
  readonly isHistory: boolean;
  /** No file follows it in its generation, so it may end as after a crash. */
  readonly isLast: boolean;
}

/** A file may have anything that a server has stored. */
const NO_LIMITS = { stringBytesMax: 2 ** 31, valueBytesMax: 2 ** 32, elementsMax: 2 ** 32 - 1 };

/** Whether this is the single file of Redis 6. It is listed as a base, but is a log of writes. */
export const isOldStyle = ({ name }: AofFile): boolean => !/\.base\.(rdb|aof)$/.test(name);

export function missingFile(file: ListedFile, message: string): FileReport {
  return { ...emptyReport(file, 0), problem: { kind: 'missing', position: 0, message } };
}

function emptyReport(file: ListedFile, sizeBytes: number): FileReport {
  return {
    name: file.name,
    sequence: file.sequence,
    isBase: file.isBase,
    isHistory: file.isHistory,
    sizeBytes,
    goodBytes: 0,
    rdb: null,
    commandCount: 0,
    uncheckedCount: 0,
    isSealed: false,
    previousBytes: null,
    nextSequence: null,
    problem: null,
  };
}

/** Reads a file to its end, and verifies its checksums. */
export function reportOn(file: ListedFile, files: AofFiles): FileReport {
  const sizeBytes = files.sizeOf(file.name);
  if (sizeBytes === null) return missingFile(file, 'the manifest lists it, but it does not exist');
  let report = emptyReport(file, sizeBytes);
  try {
    if (file.isBase) report = withRdbPart(report, files);
  } catch (error) {
    if (!(error instanceof RdbError)) throw error;
    const kind = /^(UNSUPPORTED|BAD_MAGIC)/.test(error.code) ? 'unsupported' : 'damage';
    return { ...report, problem: { kind, position: error.offset, message: error.message } };
  }
  return withCommands(report, file.isLast, files);
}

function withRdbPart(report: FileReport, files: AofFiles): FileReport {
  const part = new RdbPart();
  let isFirst = true;
  for (const chunk of files.read(report.name, 0, report.sizeBytes)) {
    if (isFirst && !beginsWithRdb(chunk)) break;
    isFirst = false;
    part.push(chunk);
    if (part.reader.isDone) break;
  }
  if (isFirst) return report;
  const { reader, keyCount, hasChecksum, moduleTypes, timeMs, nextSequence } = part;
  reader.end();
  const { version, consumedBytes: sizeBytes } = reader;
  const hasModules = moduleTypes.length > 0;
  const rdb = {
    version,
    sizeBytes,
    keyCount,
    hasChecksum,
    hasModules,
    timeMs,
    ...(hasModules && { moduleTypes }),
  };
  return { ...report, rdb, nextSequence, goodBytes: sizeBytes };
}

function withCommands(report: FileReport, isLast: boolean, files: AofFiles): FileReport {
  const check = new AofCheck(report.goodBytes);
  for (const chunk of files.read(report.name, report.goodBytes, report.sizeBytes)) {
    check.push(chunk);
  }
  const { goodBytes, commandCount, uncheckedCount, firstSeal, flaw, isClosed } = check.end();
  let problem: FileProblem | null = null;
  if (flaw !== null) {
    const isHole = !flaw.isDamage && !isLast;
    const message = isHole ? `${flaw.message}, and another file follows` : flaw.message;
    problem = {
      kind: flaw.isDamage || isHole ? 'damage' : 'tail',
      position: flaw.position,
      message,
    };
  } else if (report.isBase && !isOldStyle(report) && firstSeal !== null && !isClosed) {
    problem = {
      kind: 'damage',
      position: goodBytes,
      message: `it ends early, at byte ${goodBytes}`,
    };
  }
  return {
    ...report,
    goodBytes,
    commandCount,
    uncheckedCount,
    isSealed: firstSeal !== null && firstSeal.position < HEAD_BYTES,
    previousBytes: firstSeal?.previousBytes ?? null,
    nextSequence: report.nextSequence ?? firstSeal?.nextSequence ?? null,
    problem,
  };
}

/** Only a `#TS:` line fits before a seal that begins in these first bytes. */
const HEAD_BYTES = 20;

/** Reads an RDB part without keeping its values. */
export class RdbPart {
  readonly reader: RdbReader;
  keyCount = 0;
  hasChecksum = false;
  readonly moduleTypes: string[] = [];
  timeMs: number | null = null;
  nextSequence: number | null = null;

  constructor() {
    const collections: RdbEntryVisitor = { ...SKIP_COLLECTIONS, key: () => void this.keyCount++ };
    this.reader = new RdbReader({ limits: NO_LIMITS, collections, readsNewer: true });
  }

  /** @throws RdbError */
  push(chunk: Uint8Array): void {
    const { reader } = this;
    reader.push(chunk);
    for (let event = reader.next(); event !== null; event = reader.next()) this.#note(event);
  }

  #note(event: RdbEvent): void {
    if (event.kind === 'entry') {
      this.keyCount++;
      if (event.value.type === 'module') this.#noteType(event.value.name);
    } else if (event.kind === 'moduleAux') {
      if (!isEmptyModuleAux(event) && event.name !== IMPORT_MARK) this.#noteType(event.name);
    } else if (event.kind === 'end') this.hasChecksum = event.checksum === 'verified';
    else if (event.kind === 'aux') this.#noteField(latin1(event.name), latin1(event.value));
  }

  #noteType(name: string): void {
    const { moduleTypes } = this;
    if (moduleTypes.length < MODULE_TYPES_MAX && !moduleTypes.includes(name))
      moduleTypes.push(name);
  }

  #noteField(name: string, text: string): void {
    if (!/^\d{1,15}$/.test(text)) return;
    if (name === BASE_FIELDS.timeMs) this.timeMs = Number(text);
    else if (name === 'ctime') this.timeMs ??= 1000 * Number(text);
    else if (name === BASE_FIELDS.nextSequence) this.nextSequence = Number(text);
  }
}
