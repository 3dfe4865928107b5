// Files as strings with a character per byte: made, cut into chunks, read and checked.

import { readFileSync } from 'node:fs';
import { encodeCommand } from '@slotmesh/resp';
import { argumentsOf } from '../../../../scripts/testing/resp.ts';
import {
  AofCheck,
  AofReader,
  type AofVerdict,
  AofWriter,
  type SealFacts,
} from '../../src/index.ts';

export const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'latin1'));
export const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');

/** The folders of real servers after two rewrites, with `aof-timestamp-enabled` and `aof-disable-auto-gc`. Files by their names. */
export const REAL_FOLDERS: readonly (readonly [server: string, files: Record<string, string>])[] = [
  'redis-7.0.15',
  'redis-8.8.0',
  'valkey-9.1.0',
].map((server) => [
  server,
  JSON.parse(readFileSync(new URL(`../vectors/${server}.json`, import.meta.url), 'utf8')),
]);

/** A command as words, or as one string of words with blanks between them. */
export type Command = string | readonly string[];

const wordsOf = (command: Command) => (typeof command === 'string' ? command.split(' ') : command);

/** Commands as any server writes them. */
export function resp(...commands: readonly Command[]): string {
  return commands.map((one) => textOf(encodeCommand(wordsOf(one).map(bytesOf)))).join('');
}

/** A file that is written as a server does it. */
export class SealedFile {
  text: string;
  readonly writer: AofWriter;

  /** Opens a file that has this text. */
  constructor(text = '', facts: Partial<SealFacts> = {}) {
    this.text = text;
    this.writer = new AofWriter({ seed: 0x9f3a01c2, position: text.length });
    this.seal({ mark: 'open', ...facts });
  }

  add(...commands: readonly Command[]): this {
    for (const command of commands)
      this.writer.command(0, argumentsOf(wordsOf(command).map(bytesOf)));
    return this;
  }

  /** By default, all that was written before has been synced. */
  seal(facts: Partial<SealFacts> = {}): this {
    const pieces = this.writer.seal({ timeMs: 1000, syncedBytes: this.text.length, ...facts });
    this.text += pieces.map(textOf).join('');
    this.writer.recycle(this.text.length);
    return this;
  }
}

/** Cuts a file into chunks with these sizes, which are repeated. */
export function* chunksOf(
  text: string,
  sizes: readonly number[] = [2 ** 20],
): Generator<Uint8Array> {
  for (let at = 0, i = 0; at < text.length; i++) {
    const size = sizes[i % sizes.length];
    yield bytesOf(text.slice(at, at + size));
    at += size;
  }
}

export function check(text: string, sizes?: readonly number[]): AofVerdict {
  const checker = new AofCheck();
  for (const chunk of chunksOf(text, sizes)) checker.push(chunk);
  return checker.end();
}

/** Commands as their words, and comments as their lines. */
export function entriesOf(text: string, sizes?: readonly number[]): (string | string[])[] {
  const reader = new AofReader();
  const entries: (string | string[])[] = [];
  for (const chunk of chunksOf(text, sizes)) {
    reader.push(chunk);
    for (let kind = reader.next(); kind !== null; kind = reader.next()) {
      const { count, buffer, starts, ends, entryStart, entryEnd } = reader;
      const word = (_: unknown, i: number) => textOf(buffer.subarray(starts[i], ends[i]));
      if (kind === 'comment') entries.push(textOf(reader.bytes(entryStart, entryEnd)));
      else entries.push(Array.from({ length: count }, word));
    }
  }
  return entries;
}

/** Without comments and SELECT. */
export function commandsOf(text: string): string[][] {
  const commands = entriesOf(text).filter((entry) => typeof entry !== 'string');
  return commands.filter(([name]) => name.toLowerCase() !== 'select');
}
