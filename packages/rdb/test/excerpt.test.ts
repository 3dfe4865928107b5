// Small files with chosen entries of a file that arrives in chunks.

import { expect, test } from 'vitest';
import {
  type RdbEntryHead,
  type RdbEntryVisitor,
  RdbReader,
  RdbWriter,
  SKIP_COLLECTIONS,
} from '../src/index.ts';
import { RdbExcerpts } from '../src/internal/index.ts';
import { bytesOf, randomOf, textOf } from './support/bytes.ts';
import { readFile } from './support/read.ts';
import { LATER_FILES, RDB_FILE } from './support/vectors.ts';

/** Long strings, which a sliced reader takes out of their items, in databases that take turns. */
function fileWithLongStrings(): Uint8Array {
  const random = randomOf(1);
  const writer = new RdbWriter();
  for (let i = 0; i < 12; i++) {
    const key = bytesOf(`key:${i}`);
    const bytes = Uint8Array.from({ length: i % 3 === 0 ? 5 : 70_000 }, () => random(1 + i * i));
    if (i % 2 === 0) writer.selectDatabase(i % 4);
    if (i % 4 === 1) writer.entry(key, 0, key.length, { type: 'list', elements: [key, bytes] }, i);
    else writer.stringEntry(key, 0, key.length, bytes, 0, bytes.length, 1000 + i);
  }
  writer.finish();
  return writer.take();
}

function excerptsOf(file: Uint8Array, sizeOfChunk: () => number, wanted: ReadonlySet<string>) {
  const excerpts = new RdbExcerpts();
  const files: Uint8Array[] = [];
  let name = '';
  let database = 0;
  const key = (head: RdbEntryHead): void => {
    database = head.database;
    name = `${database}/${textOf(head.keyBytes, head.keyStart, head.keyEnd)}`;
  };
  const end = (): boolean => {
    if (wanted.has(name)) excerpts.keep(reader.entryEnd, database);
    else excerpts.skip(reader.entryEnd);
    return true;
  };
  const string = (head: RdbEntryHead): void => {
    key(head);
    end();
  };
  const collections: RdbEntryVisitor = { ...SKIP_COLLECTIONS, key, end, string };
  const reader = new RdbReader({ collections, isSliced: true });
  for (let at = 0; at < file.length; ) {
    const chunk = file.slice(at, at + sizeOfChunk());
    at += chunk.length;
    excerpts.push(chunk);
    reader.push(chunk);
    while (reader.next() !== null || reader.isPaused);
    const taken = excerpts.take();
    if (taken !== null) files.push(taken);
    chunk.fill(0);
  }
  return files;
}

test.each([['redis-7.0', RDB_FILE], ...LATER_FILES, ['long strings', fileWithLongStrings()]])(
  'excerpts of %s have the chosen entries, wherever the chunks end',
  (_, file) => {
    const { entries, version } = readFile([file]);
    const random = randomOf(2);
    for (const sizeMax of [3, 100, 5000, 200_000]) {
      for (const isChosen of [() => true, () => random(2) === 0]) {
        const wanted = [...entries].filter(isChosen);
        const names = new Set(wanted.map(([name]) => name));
        const files = excerptsOf(file, () => random(Math.max(sizeMax, file.length >> 12)), names);
        const contents = files.map((one) => readFile([one]));
        expect(new Set(contents.map((one) => one.version))).toEqual(new Set([version]));
        expect(contents.flatMap((one) => [...one.entries])).toEqual(wanted);
      }
    }
  },
);
