// Finds the commands after the fork in the append-only file. A node that has crashed has them nowhere else.
//
// Only seals have offsets. The commands between two seals are as long as in the replication stream, but that may have had other
// commands between them, such as PING. So each command has an earliest and a latest offset. If both are on the same side of the
// fork for every command, the result is exact. Otherwise there is no result.

import { AofReader, parseSeal } from '@slotmesh/aof';
import { changesData } from '@slotmesh/replication/internal';
import { isWord } from '@slotmesh/resp/internal';
import type { Config } from '../config/config.ts';
import { Folder } from '../persistence/aof/folder.ts';
import { nextChunk, type Steps } from '../persistence/aof/steps.ts';
import type { FileReader, HostFiles } from '../runtime/host.ts';
import { CommandFile, selectedBy } from './command-file.ts';
import type { Draft } from './draft.ts';
import type { Loss } from './kept-files.ts';
import { CANCELLED, type GivenUp, lineOf } from './sources.ts';

/** Null unless the file has exactly these writes. */
export function* fromAppendOnly(
  given: GivenUp,
  draft: Draft,
  files: HostFiles,
  config: Config,
): Steps<Loss | null> {
  const { forkOffset } = given;
  if (forkOffset === null || !config.isOn('appendonly')) return null;
  const search = new Search(given, forkOffset);
  const inputs: (FileReader | null)[] = [];
  let isWriting = false;
  try {
    const folder = new Folder(files, config);
    folder.readManifest();
    // All are opened at once, because a rewrite may delete them.
    for (const { name } of folder.manifest.incrementals)
      inputs.push(files.open(folder.pathOf(name)));
    for (const input of inputs) {
      if (input === null) return null;
      const reader = new AofReader();
      for (let chunk = yield* nextChunk(input); chunk !== null; chunk = yield* nextChunk(input)) {
        reader.push(chunk);
        if (!search.read(reader)) return null;
        isWriting = true;
        yield* draft.write(search.file.take());
        isWriting = false;
      }
    }
  } catch (error) {
    if (isWriting || error === CANCELLED) throw error;
    return null;
  } finally {
    for (const input of inputs) input?.close();
  }
  if (!search.isComplete) return null;
  yield* draft.write(search.file.end());
  return { kind: 'commands', count: search.file.count, forkOffset };
}

class Search {
  readonly file: CommandFile;
  /** A seal has covered the last write. */
  isComplete = false;
  readonly #given: GivenUp;
  readonly #forkOffset: number;
  /** The offset of the last seal that has one, and the bytes of the commands since. */
  #sealedOffset: number | null = null;
  #unsealedBytes = 0;
  /** The earliest start of the last command since that seal which was taken to be before the fork. */
  #skippedOffset = Number.NEGATIVE_INFINITY;
  #historyId = '';
  #hasTaken = false;

  constructor(given: GivenUp, forkOffset: number) {
    this.#given = given;
    this.#forkOffset = forkOffset;
    this.file = new CommandFile(forkOffset, lineOf(given));
  }

  /** Returns false if no exact result is possible. */
  read(reader: AofReader): boolean {
    for (let kind = reader.next(); kind !== null; kind = reader.next()) {
      if (this.isComplete) continue;
      if (kind === 'command') this.#command(reader);
      else if (!this.#comment(reader)) return false;
    }
    return true;
  }

  #command(reader: AofReader): void {
    const selected = selectedBy(reader);
    if (selected !== null) this.file.database = selected;
    const isFrame = isWord(reader, 0, 'MULTI') || isWord(reader, 0, 'EXEC');
    // The file has its own SELECTs and notes.
    if (!(isFrame || changesData(reader)) || this.#sealedOffset === null) return;
    const start = this.#sealedOffset + this.#unsealedBytes;
    const length = reader.entryEnd - reader.entryStart;
    this.#unsealedBytes += length;
    const isLost = start + length > this.#forkOffset;
    if (isLost || isFrame) this.file.add(reader, start + length);
    else this.#skippedOffset = start;
    this.#hasTaken ||= isLost;
  }

  #comment(reader: AofReader): boolean {
    const seal = parseSeal(reader.bytes(reader.entryStart, reader.entryEnd), reader.entryStart);
    if (seal?.offset === undefined) return true;
    const { offset } = seal;
    if (!this.#isExactUpTo(offset)) return false;
    this.#sealedOffset = offset;
    this.#unsealedBytes = 0;
    this.#skippedOffset = Number.NEGATIVE_INFINITY;
    this.#historyId = seal.historyId ?? this.#historyId;
    this.isComplete =
      offset >= this.#given.offset &&
      lineOf(this.#given).some(
        ({ id, endOffset }) => id === this.#historyId && endOffset >= this.#given.offset,
      );
    return true;
  }

  #isExactUpTo(offset: number): boolean {
    if (this.#sealedOffset === null) return offset <= this.#forkOffset;
    if (offset <= this.#forkOffset) return !this.#hasTaken;
    const otherBytes = offset - this.#sealedOffset - this.#unsealedBytes;
    return otherBytes >= 0 && this.#skippedOffset + otherBytes < this.#forkOffset;
  }
}
