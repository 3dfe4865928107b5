// The manifest lists the files of an append-only folder, one per line: `file appendonly.aof.2.incr.aof seq 2 type i`.
// Errors begin with the words of Redis and Valkey, which operators search for.

import { AofError } from './errors.ts';

const LINE_BYTES_MAX = 1024;
const INVALID = 'Invalid AOF manifest file format';
/** A comment, so that other servers skip it. */
const ROLLBACK_LINE = '# slotmesh: rolled back to an earlier point';

/** A file in the folder of the manifest. */
export interface AofFile {
  readonly name: string;
  readonly sequence: number;
}

/** The data are the base, then the commands of the incremental files in their order. History files are not loaded. */
export interface Manifest {
  readonly base: AofFile | null;
  readonly incrementals: readonly AofFile[];
  /** Files that a later base has replaced, the newest first. */
  readonly history: readonly AofFile[];
  /** An operator has chosen to go back to these data, and no server has started from them yet. */
  readonly isRollback?: boolean;
}

const WORD = /\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^\s"']+))(?=\s|$)/y;
const ESCAPED = '\n\r\t\b\x07';
const ESCAPES = 'nrtba';

function unquote(text: string): string {
  // Escaped bytes are parts of UTF-8 characters, so a run of them is decoded together.
  return text.replace(/(?:\\x[0-9a-fA-F]{2})+|\\(.)/g, (bytes, letter?: string) => {
    if (letter !== undefined) return ESCAPED[ESCAPES.indexOf(letter)] ?? letter;
    const codes = bytes.split('\\x').slice(1);
    const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
    return decoder.decode(Uint8Array.from(codes, (code) => Number.parseInt(code, 16)));
  });
}

function quoteIfNeeded(name: string): string {
  if (/^[!#-&(-[\]-~]+$/.test(name)) return name;
  const parts = Array.from(new TextEncoder().encode(name), (byte) => {
    const character = String.fromCharCode(byte);
    if (ESCAPED.includes(character)) return `\\${ESCAPES[ESCAPED.indexOf(character)]}`;
    if (character === '"' || character === '\\') return `\\${character}`;
    return byte >= 0x20 && byte < 0x7f ? character : `\\x${byte.toString(16).padStart(2, '0')}`;
  });
  return `"${parts.join('')}"`;
}

/** Null if quotes are not balanced. */
function splitWords(line: string): string[] | null {
  const words: string[] = [];
  for (WORD.lastIndex = 0; WORD.lastIndex < line.length; ) {
    const match = WORD.exec(line);
    if (match === null) return null;
    words.push(match[3] ?? match[2]?.replaceAll("\\'", "'") ?? unquote(match[1]));
  }
  return words;
}

function parseLine(line: string, fail: (why: string) => never): AofFile & { type: string } {
  const words = splitWords(line);
  if (words === null || words.length % 2 !== 0) fail(`${INVALID}: no pairs of key and value`);
  const pairs = new Map<string, string>();
  for (let i = 0; i < words.length; i += 2) {
    const key = words[i].toLowerCase();
    // Two lines that were joined would lose a file.
    if (key === 'file' && pairs.has(key)) fail(`${INVALID}: two files in one line`);
    pairs.set(key, words[i + 1]);
  }
  const [name, sequence, type] = [pairs.get('file'), Number(pairs.get('seq')), pairs.get('type')];
  if (!name || !type || !Number.isSafeInteger(sequence) || sequence < 1) {
    fail(`${INVALID}: a line needs file, type, and a seq above 0`);
  }
  if (/[/\\\0]|^\.\.?$/.test(name)) fail("File can't be a path, just a filename");
  return { name, sequence, type };
}

/**
 * Reads a manifest. Pairs that are not known are ignored, and so is what editors add: a byte order mark, CR, and white space at the end.
 * @throws AofError with the line that is wrong
 */
export function parseManifest(bytes: Uint8Array): Manifest {
  let base: AofFile | null = null;
  const incrementals: AofFile[] = [];
  const history: AofFile[] = [];
  // Editors on Windows call UTF-16 "Unicode".
  if (bytes[0] >= 0xfe && bytes[1] >= 0xfe) {
    throw new AofError('BAD_MANIFEST', `${INVALID}: it is UTF-16; save it as UTF-8`, 1);
  }
  const lines = new TextDecoder()
    .decode(bytes)
    .trimEnd()
    .split(/\r\n?|\n/);
  for (const [index, line] of lines.entries()) {
    const fail = (why: string): never => {
      throw new AofError('BAD_MANIFEST', `${why} (line ${index + 1})`, index + 1);
    };
    if (line.startsWith('#') || (lines.length === 1 && line === '')) continue;
    if (line.trim() === '') fail(`${INVALID}: an empty line`);
    if (new TextEncoder().encode(line).length >= LINE_BYTES_MAX) {
      fail('The AOF manifest file contains too long line');
    }
    const { type, ...file } = parseLine(line.trim(), fail);
    if (type === 'b') {
      if (base !== null) fail('Found duplicate base file information');
      base = file;
    } else if (type === 'i') {
      const last = incrementals.at(-1)?.sequence ?? 0;
      if (file.sequence <= last) fail('Found a non-monotonic sequence number');
      incrementals.push(file);
    } else if (type === 'h') history.push(file);
    else fail('Unknown AOF file type');
  }
  if (base === null && incrementals.length === 0) {
    throw new AofError('BAD_MANIFEST', 'Found an empty AOF manifest', 1);
  }
  return {
    base,
    incrementals,
    history,
    ...(lines.includes(ROLLBACK_LINE) && { isRollback: true }),
  };
}

/** Writes a manifest as Redis and Valkey do. */
export function formatManifest({ base, incrementals, history, isRollback }: Manifest): Uint8Array {
  const lines = (files: readonly AofFile[], type: string): string =>
    files
      .map((one) => `file ${quoteIfNeeded(one.name)} seq ${one.sequence} type ${type}\n`)
      .join('');
  const text =
    lines(base === null ? [] : [base], 'b') + lines(history, 'h') + lines(incrementals, 'i');
  return new TextEncoder().encode(isRollback ? `${ROLLBACK_LINE}\n${text}` : text);
}
