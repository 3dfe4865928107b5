// Makes the bytes of a file of lost commands. It is an append-only file with two kinds of comments, by which `slotmesh lost-writes`
// recognizes the writes that several nodes have saved:
//
//   #SPAN:ID FROM TO      at the start: the file has all writes of this history that end after FROM, and not after TO
//   #AT:OFFSET            before each command or transaction: where its first write ends in the replication stream

import type { AofReader } from '@slotmesh/aof';
import { changesData } from '@slotmesh/replication/internal';
import { type Arguments, encodeCommand, latin1 } from '@slotmesh/resp';
import { concatBytes, isWord, latin1Bytes } from '@slotmesh/resp/internal';

/** A history, and the offset at which the next one has forked from it. */
export interface HistoryEnd {
  readonly id: string;
  readonly endOffset: number;
}

/** The database that a command selects; null if it is no SELECT. */
export function selectedBy(command: Arguments): number | null {
  if (command.count !== 2 || !isWord(command, 0, 'SELECT')) return null;
  return Number(latin1(command.buffer, command.starts[1], command.ends[1]));
}

export class CommandFile {
  /** The writes so far, without those of an open transaction. */
  count = 0;
  /** The database that the source has selected. */
  database = 0;
  readonly #lastOffset: number;
  #writtenDatabase = -1;
  #head = '';
  #pieces: Uint8Array[] = [];
  /** The writes of the open transaction; null outside of one. */
  #openCount: number | null = null;

  /** `line` has the oldest history first. */
  constructor(forkOffset: number, line: readonly HistoryEnd[]) {
    let from = forkOffset;
    for (const { id, endOffset } of line) {
      if (endOffset <= from) continue;
      this.#head += `#SPAN:${id} ${from} ${endOffset}\r\n`;
      from = endOffset;
    }
    this.#lastOffset = from;
  }

  /** Takes the reader's command, which ends at `offset` of the stream. Call {@link take} before the reader gets more bytes. */
  add(command: AofReader, offset: number): void {
    const selected = selectedBy(command);
    if (selected !== null) this.database = selected;
    else if (isWord(command, 0, 'MULTI')) this.#openCount ??= 0;
    else if (isWord(command, 0, 'EXEC')) {
      this.count += this.#openCount ?? 0;
      this.#endTransaction('EXEC');
    } else if (changesData(command)) this.#addWrite(command, offset);
  }

  #addWrite(command: AofReader, offset: number): void {
    // After its last write, the node has only cleaned up. A replay of that would delete newer values.
    if (offset > this.#lastOffset) return;
    const pieces = this.#pieces;
    if (!this.#openCount) pieces.push(latin1Bytes(`${this.#head}#AT:${offset}\r\n`));
    this.#head = '';
    if (this.database !== this.#writtenDatabase) {
      pieces.push(encodeCommand(['SELECT', String(this.database)]));
      this.#writtenDatabase = this.database;
    }
    if (this.#openCount === 0) pieces.push(encodeCommand(['MULTI']));
    pieces.push(command.bytes(command.entryStart, command.entryEnd));
    if (this.#openCount === null) this.count++;
    else this.#openCount++;
  }

  #endTransaction(word: 'EXEC' | 'DISCARD'): void {
    if (this.#openCount) this.#pieces.push(encodeCommand([word]));
    this.#openCount = null;
  }

  /** The next bytes of the file. */
  take(): Uint8Array {
    return concatBytes(this.#pieces.splice(0));
  }

  /** The last bytes. A transaction without an end was never acknowledged, and half of it must not be replayed. */
  end(): Uint8Array {
    this.#endTransaction('DISCARD');
    return this.take();
  }
}
