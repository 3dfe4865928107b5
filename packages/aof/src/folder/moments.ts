// The places of a file at which its data are those of a known time: each seal, and in what other servers have written, the end of the
// commands that follow a `#TS:` line. None is inside a transaction.

import { RdbError } from '@slotmesh/rdb';
import { latin1 } from '@slotmesh/resp';
import { beginsWithRdb } from '../base.ts';
import { isForeignSelect } from '../check.ts';
import { AofReader } from '../reader.ts';
import { type AofHistory, parseSeal, type Seal } from '../seal.ts';
import { isOpenAfter } from '../transactions.ts';
import { type AofFiles, type FileReport, RdbPart } from './file-report.ts';

/** The bytes of a file up to `position` have the data of that time. */
export interface Moment {
  readonly position: number;
  /** Infinite at the end of a file whose last commands have no time. */
  readonly timeMs: number;
  /** The time is that of a `#TS:` line, so the commands may be up to a second later. */
  readonly isWholeSecond: boolean;
  /** Commands of unknown times are between the previous moment and this one. */
  readonly followsUntimed: boolean;
  readonly history: AofHistory | null;
}

/** The time of a base is in its first bytes. */
const HEAD_BYTES = 4096;

/** The time of a `#TS:` line; null for another comment. */
function timestampOf(line: string): number | null {
  const match = /^#TS:(\d{1,12})\r?\n/.exec(line);
  return match === null ? null : 1000 * Number(match[1]);
}

/** No moment of this base is earlier. Reads only its head; 0 if that has no time. */
export function earliestTimeOf(name: string, files: AofFiles): number {
  const sizeBytes = files.sizeOf(name);
  if (sizeBytes === null) return 0;
  for (const head of files.read(name, 0, Math.min(sizeBytes, HEAD_BYTES))) {
    if (!beginsWithRdb(head)) return timestampOf(latin1(head)) ?? 0;
    const part = new RdbPart();
    try {
      part.push(head);
    } catch (error) {
      if (!(error instanceof RdbError)) throw error;
    }
    return part.timeMs ?? 0;
  }
  return 0;
}

/** The moments in the good bytes of a file, in their order. */
export function* momentsOf(file: FileReport, files: AofFiles): Generator<Moment> {
  if (file.goodBytes === 0) return;
  const start = file.rdb?.sizeBytes ?? 0;
  const finder = new MomentFinder(start);
  if (file.rdb !== null) yield finder.at(start, file.rdb.timeMs ?? Number.POSITIVE_INFINITY);
  const reader = new AofReader(start);
  for (const chunk of files.read(file.name, start, file.goodBytes)) {
    reader.push(chunk);
    for (let entry = reader.next(); entry !== null; entry = reader.next()) {
      if (entry === 'command') finder.command(reader);
      else yield* finder.comment(reader);
    }
  }
  yield* finder.end();
}

class MomentFinder {
  /** The end of the last command outside a transaction, and the last moment. */
  #wholeEnd: number;
  #momentEnd: number;
  #isInTransaction = false;
  /** What follows the last seal is not from a server that writes seals. */
  #isForeign = true;
  /** The time of the last `#TS:` line since the last seal. */
  #secondMs: number | null = null;
  #hasUntimed = false;
  #historyId: string | undefined;

  constructor(position: number) {
    this.#wholeEnd = position;
    this.#momentEnd = position;
  }

  at(position: number, timeMs: number, history: AofHistory | null = null): Moment {
    const followsUntimed = this.#hasUntimed;
    this.#hasUntimed = false;
    this.#momentEnd = position;
    return { position, timeMs, isWholeSecond: false, followsUntimed, history };
  }

  command(reader: AofReader): void {
    this.#isForeign ||= isForeignSelect(reader);
    this.#isInTransaction = isOpenAfter(reader, this.#isInTransaction);
    if (!this.#isInTransaction) this.#wholeEnd = reader.entryEnd;
  }

  *comment(reader: AofReader): Generator<Moment> {
    const line = reader.bytes(reader.entryStart, reader.entryEnd);
    const seal = parseSeal(line, reader.entryStart);
    const secondMs = seal === null ? timestampOf(latin1(line)) : null;
    if (seal === null && secondMs === null) return;
    yield* this.#endSecond();
    this.#secondMs = secondMs;
    if (seal === null) return;
    this.#isForeign = seal.mark === 'close';
    yield this.at(reader.entryEnd, seal.timeMs, this.#historyOf(seal));
  }

  *end(): Generator<Moment> {
    yield* this.#endSecond();
    if (this.#wholeEnd > this.#momentEnd) yield this.at(this.#wholeEnd, Number.POSITIVE_INFINITY);
  }

  /** Between seals, `#TS:` lines make no moments: the seals are more exact. */
  *#endSecond(): Generator<Moment> {
    if (!this.#isForeign || this.#wholeEnd <= this.#momentEnd) return;
    if (this.#secondMs === null) this.#hasUntimed = true;
    else yield { ...this.at(this.#wholeEnd, this.#secondMs), isWholeSecond: true };
  }

  #historyOf({ historyId, offset, streamDb = 0 }: Seal): AofHistory | null {
    const id = historyId ?? this.#historyId;
    this.#historyId = id;
    return id === undefined || offset === undefined ? null : { id, offset, streamDb };
  }
}
