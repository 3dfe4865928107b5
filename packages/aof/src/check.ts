// Hot path: per command of a file. Decides how much of a file can be trusted.
//
// There is one rule for a flaw. If any seal says that its place had been synced, the file is damaged. Otherwise the flaw is what
// a crash leaves behind, and the file may be cut before it.
//
// What Redis or Valkey have written has no seals. There a flaw is taken for a crash only if it looks like one: the file ends
// early, or ends in zeros.

import { type Arguments, latin1 } from '@slotmesh/resp';
import { crc32 } from './crc32.ts';
import { AofError } from './errors.ts';
import { AofReader } from './reader.ts';
import { type AofHistory, HISTORY_PREFIX, parseSeal, SEAL_BYTES_MAX, type Seal } from './seal.ts';
import { beginsSeal, SealSearch } from './seal-search.ts';
import { isOpenAfter } from './transactions.ts';

/** A seal whose first word has changed must not pass for another comment. */
const SEAL_END = / p=\d+ n=\d+ c=.* l=[0-9a-f]{8}\r\n$/;
/** How many places in half a command are tried as the start of a whole one. */
const SWALLOWED_TRIES = 64;

/**
 * - `cutOff`: the file ends, or has only zeros, from the middle of a command, a comment or a transaction.
 * - `unsealed`: the last batch has no seal.
 * - `format`: bytes that are no command. `checksum`: a batch or its seal has changed.
 */
export type FlawKind = 'cutOff' | 'unsealed' | 'format' | 'checksum';

/** The first thing that is wrong with a file. */
export interface Flaw {
  readonly kind: FlawKind;
  /** The byte at which the command or batch with the flaw begins. */
  readonly position: number;
  readonly message: string;
  /** A crash does not explain it, so cutting the file could lose acknowledged writes. */
  readonly isDamage: boolean;
}

/** The result of an {@link AofCheck}. */
export interface AofVerdict {
  readonly sizeBytes: number;
  /** This many bytes can be loaded: all, or those before the flaw. They end outside a transaction. */
  readonly goodBytes: number;
  /** The most that a seal reports as synced. */
  readonly syncedBytes: number;
  readonly flaw: Flaw | null;
  /** Commands in the good bytes, and those of them that no checksum covers. */
  readonly commandCount: number;
  readonly uncheckedCount: number;
  /** The first and the last seal of the good bytes; null in a file of another server. */
  readonly firstSeal: Seal | null;
  readonly lastSeal: Seal | null;
  /** The replication history of the data after the good bytes; null if it is not known. */
  readonly history: AofHistory | null;
  /** The file ends with the seal of a server that stopped in good order. */
  readonly isClosed: boolean;
}

/** A place between commands, outside a transaction. */
interface Boundary {
  position: number;
  commandCount: number;
}

/** Checks a file of commands. Push all of it, in chunks of any size, then call {@link end}. */
export class AofCheck {
  readonly #reader: AofReader;
  readonly #search = new SealSearch();
  #sizeBytes: number;
  #commandCount = 0;
  #checkedCount = 0;
  #isInTransaction = false;
  /** The last boundary, and the one behind the last seal. */
  readonly #whole: Boundary;
  #sealed: Boundary;
  /** What follows the last seal is not from a server that writes seals. */
  #isForeign = true;
  #firstSeal: Seal | null = null;
  #lastSeal: Seal | null = null;
  #historyId: string | undefined;
  /** The last comment about a history that a seal covers, and one that none covers yet. */
  #description = '';
  #unsealedDescription: string | null = null;
  /** The checksum of the bytes from the last seal up to `#summedTo`. */
  #checksum = 0;
  #summedTo: number;
  #failure: { kind: FlawKind; position: number; message: string } | null = null;

  /** `position` is that of the first byte in the file: not 0 where commands follow an RDB part. */
  constructor(position = 0) {
    this.#reader = new AofReader(position);
    this.#sizeBytes = position;
    this.#summedTo = position;
    this.#whole = { position, commandCount: 0 };
    this.#sealed = { ...this.#whole };
  }

  push(chunk: Uint8Array): void {
    if (this.#failure === null) this.#read(chunk);
    else if (this.#failure.kind === 'cutOff' && !isZeros(chunk)) this.#failure.kind = 'format';
    this.#search.push(chunk, this.#sizeBytes);
    this.#sizeBytes += chunk.length;
  }

  #read(chunk: Uint8Array): void {
    const reader = this.#reader;
    reader.push(chunk);
    try {
      for (let entry = reader.next(); entry !== null; entry = reader.next()) {
        if (entry === 'command') this.#command(reader);
        else if (!this.#comment()) return;
        if (this.#isInTransaction) continue;
        this.#whole.position = reader.entryEnd;
        this.#whole.commandCount = this.#commandCount;
      }
      // A long command is summed while it arrives. Half a comment may be a seal, which is not summed.
      this.#sumUpTo(reader.isInCommand ? this.#sizeBytes + chunk.length : reader.entryEnd);
    } catch (error) {
      if (!(error instanceof AofError)) throw error;
      const kind = isZeros(reader.bytes(error.position)) ? 'cutOff' : 'format';
      this.#failure = { kind, position: reader.entryEnd, message: error.message };
    }
  }

  #command(command: Arguments): void {
    this.#commandCount++;
    this.#isInTransaction = isOpenAfter(command, this.#isInTransaction);
    this.#isForeign ||= isForeignSelect(command);
  }

  /** False if the comment is a seal that does not fit. */
  #comment(): boolean {
    const { entryStart, entryEnd } = this.#reader;
    const line = this.#reader.bytes(entryStart, entryEnd);
    if (!beginsSeal(line, 0)) {
      const text = latin1(line);
      if (text.startsWith(HISTORY_PREFIX)) this.#unsealedDescription = text.trimEnd();
      if (!SEAL_END.test(text)) return true;
    }
    this.#sumUpTo(entryStart);
    const seal = parseSeal(line, entryStart);
    if (seal === null || !this.#fits(seal)) {
      const { position } = this.#sealed;
      const message = `the bytes from ${position} to ${entryEnd} do not match their checksum`;
      this.#failure = { kind: 'checksum', position, message };
      return false;
    }
    if (seal.mark !== 'open') this.#checkedCount += this.#commandCount - this.#sealed.commandCount;
    this.#sealed = { position: entryEnd, commandCount: this.#commandCount };
    this.#firstSeal ??= seal;
    this.#lastSeal = seal;
    this.#historyId = seal.historyId ?? this.#historyId;
    if (seal.mark !== 'open') this.#description = this.#unsealedDescription ?? this.#description;
    this.#unsealedDescription = null;
    this.#isForeign = seal.mark === 'close';
    this.#search.skipTo(seal);
    this.#checksum = seal.seed;
    this.#summedTo = entryEnd;
    return true;
  }

  #fits(seal: Seal): boolean {
    if (this.#isInTransaction) return false;
    if (this.#firstSeal === null) return seal.mark === 'open';
    if (seal.seed !== this.#firstSeal.seed) return false;
    if (seal.mark === 'open') return true;
    const beginsAtLastSeal = seal.position - seal.coveredBytes === this.#sealed.position;
    return beginsAtLastSeal && seal.checksum === this.#checksum;
  }

  #sumUpTo(position: number): void {
    if (this.#firstSeal !== null) {
      this.#checksum = crc32(this.#checksum, this.#reader.bytes(this.#summedTo, position));
    }
    this.#summedTo = position;
  }

  end(): AofVerdict {
    const found = this.#failure ?? this.#flawAtEnd();
    const good = this.#goodEnd(found?.kind);
    const syncedBytes = this.#syncedBytes;
    const wasSynced = syncedBytes > this.#sealed.position;
    const isDamage =
      wasSynced || (this.#isForeign && found?.kind !== 'cutOff' && !this.#endsInSeal);
    const seal = good.commandCount === this.#sealed.commandCount ? this.#lastSeal : null;
    return {
      sizeBytes: this.#sizeBytes,
      goodBytes: good.position,
      syncedBytes,
      flaw: found === null ? null : { ...found, isDamage },
      commandCount: good.commandCount,
      uncheckedCount: good.commandCount - this.#checkedCount,
      firstSeal: this.#firstSeal,
      lastSeal: this.#lastSeal,
      history: seal === null ? null : this.#historyAt(seal),
      isClosed: seal?.mark === 'close' && found === null,
    };
  }

  #historyAt({ offset, streamDb = 0, quietBytes }: Seal): AofHistory | null {
    const id = this.#historyId;
    if (offset === undefined || id === undefined) return null;
    const [described, line] = this.#description.slice(HISTORY_PREFIX.length).split(' ');
    return {
      ...{ id, offset, streamDb },
      ...(quietBytes !== undefined && { lastWrite: offset - quietBytes }),
      ...(described === id && { line }),
    };
  }

  get #syncedBytes(): number {
    // Before the seed is known, a value can imitate a seal. What was found inside whole commands is such a value.
    const isValue = this.#firstSeal === null && this.#search.lastPosition < this.#whole.position;
    return isValue ? 0 : this.#search.syncedBytes;
  }

  /** Whether the flaw may be a torn seal with which a server began to append. It syncs that seal before it writes more. */
  get #endsInSeal(): boolean {
    const { entryStart, entryEnd } = this.#reader;
    const position = this.#failure?.kind === 'checksum' ? entryStart : entryEnd;
    const length = this.#sizeBytes - position;
    if (length > SEAL_BYTES_MAX) return false;
    const end = latin1(this.#search.lastBytes.subarray(-length));
    // In place of the seal there may be old bytes of the disk. Another server would have begun with SELECT.
    const followsSeal = this.#lastSeal !== null && this.#commandCount === this.#sealed.commandCount;
    if (followsSeal && !end.includes('SELECT')) return true;
    return /^[\0#]/.test(end) && !/\r\n\$\d/.test(end);
  }

  #flawAtEnd(): Omit<Flaw, 'isDamage'> | null {
    const { entryEnd } = this.#reader;
    if (this.#isForeign && endsWithCommand(this.#reader.bytes(entryEnd))) {
      const message = `a length in the command at byte ${entryEnd} swallows the commands behind it`;
      return { kind: 'format', position: entryEnd, message };
    }
    if (this.#whole.position < this.#sizeBytes) {
      const { position } = this.#whole;
      const what = this.#isInTransaction ? 'transaction' : 'command';
      const message = `the file ends inside the ${what} at byte ${position}`;
      return { kind: 'cutOff', position, message };
    }
    const { position } = this.#sealed;
    if (this.#syncedBytes > position) {
      return { kind: 'checksum', position, message: `the seal behind byte ${position} is lost` };
    }
    if (this.#isForeign || this.#whole.commandCount === this.#sealed.commandCount) return null;
    return { kind: 'unsealed', position, message: `the batch at byte ${position} has no seal` };
  }

  /**
   * Our commands without a seal were never acknowledged, and are dropped even if they look whole: after a loss of power, a sector may
   * have zeros or old commands. They would also cost the data their replication offset.
   */
  #goodEnd(kind: FlawKind | undefined): Boundary {
    if (this.#isForeign) return this.#whole;
    const isSuspect = kind === 'checksum' || kind === 'format';
    const hasUnsealed = this.#whole.commandCount > this.#sealed.commandCount;
    const isSealLost = this.#syncedBytes > this.#sealed.position;
    return isSuspect || hasUnsealed || isSealLost ? this.#sealed : this.#whole;
  }
}

function isZeros(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0);
}

/** Whether another server has begun to append: `AofWriter` writes SELECT in lower case. */
export function isForeignSelect({ count, buffer, starts, ends }: Arguments): boolean {
  const mayBe = count === 2 && ends[0] - starts[0] === 6 && buffer[starts[0] + 1] === 0x45;
  return mayBe && latin1(buffer, starts[0], ends[0]) === 'SELECT';
}

/** Whether half a command ends with a whole one. Then one of its lengths has grown, and the file is not short. */
function endsWithCommand(half: Uint8Array): boolean {
  let tries = 0;
  for (let at = half.length - 1; at > 1 && tries < SWALLOWED_TRIES; at--) {
    if (half[at] !== 0x2a || half[at - 1] !== 0x0a) continue;
    tries++;
    const reader = new AofReader(at);
    reader.push(half.subarray(at));
    try {
      while (reader.next() !== null);
    } catch {
      continue;
    }
    if (reader.entryEnd === half.length) return true;
  }
  return false;
}
