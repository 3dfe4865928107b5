// Text to lines, whatever system wrote it.

/** A limit for callers that read files. The file that comes with Valkey, with all its comments, has 130 KB. */
export const CONF_FILE_BYTES_MAX: number = 4 * 1024 * 1024;

/** Ctrl-Z, with which `copy` of Windows ends a file. */
const END_OF_FILE = '\x1a';

/** One line of a file. */
export interface Line {
  /** From 1. */
  readonly number: number;
  /** Without the white space around it. A BOM counts as white space, because joined files have one in their middle. */
  readonly text: string;
}

/** Every line. The text after the last line end is a line too, also if it is empty. */
export function* linesOf(text: string): Generator<Line> {
  const lineEnd = /\r\n?|\n/g;
  let start = 0;
  let number = 1;
  for (let found = lineEnd.exec(text); found !== null; found = lineEnd.exec(text)) {
    yield { number: number++, text: text.slice(start, found.index).trim() };
    start = lineEnd.lastIndex;
  }
  yield { number, text: text.slice(start, text.endsWith(END_OF_FILE) ? -1 : undefined).trim() };
}

/** The lines that are neither blank nor comments. */
export function* statementsOf(text: string): Generator<Line> {
  for (const line of linesOf(text)) {
    if (line.text !== '' && !line.text.startsWith('#')) yield line;
  }
}
