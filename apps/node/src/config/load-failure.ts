// Why the file of an extension cannot be loaded, with the line of the cause.

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const TYPESCRIPT = /\.[cm]?ts\b/i;
const COMPILE = 'compile it to JavaScript, for example with `npx tsc`, and name the result';
/** Node.js removes types, but not in node_modules, and it does not translate syntax such as `enum`. */
const NOT_STRIPPED = /^ERR_UNSUPPORTED_(TYPESCRIPT_SYNTAX|NODE_MODULES_TYPE_STRIPPING)$/;
/** A frame of a stack trace, or the head of a syntax error. Frames of Node.js itself have no absolute path. */
const PLACE = /^(?: +at (?:.*? \()?)?((?:file:\/\/|\/|[A-Za-z]:\\).*?):(\d+)(?::(\d+))?\)?\r?$/m;
const SECOND_LOAD_MS_MAX = 10_000;

export function loadFailureText(path: string, error: unknown): string {
  const { code = '', name, message = '', stack = '' } = Object(error) as NodeJS.ErrnoException;
  if (code === 'ERR_REQUIRE_ASYNC_MODULE') return 'it uses await at the top level';
  const stripsTypes = Boolean((process.features as { typescript?: unknown }).typescript);
  const isAboutTypes =
    code === 'ERR_UNKNOWN_FILE_EXTENSION'
      ? TYPESCRIPT.test(message)
      : name === 'SyntaxError' && /\.[cm]?ts$/i.test(path);
  if (isAboutTypes && !stripsTypes) {
    return `Node.js ${process.versions.node} does not run TypeScript here: use Node.js 22.22 or later, or ${COMPILE}`;
  }
  const [reason, firstFrame = ''] = stack.split(/\n +at /);
  const isInLoader = firstFrame.includes('node:internal/modules') && !PLACE.test(reason);
  const trace = !isInLoader ? stack : name === 'SyntaxError' ? printedFailure(path) : '';
  const text = withPlace(String(error).split('\n')[0], trace);
  return NOT_STRIPPED.test(code) ? `${text}: ${COMPILE}` : text;
}

/** Wraps the function that makes an extension, so that its errors name their line. */
export function namingLines(factory: (...words: string[]) => unknown): typeof factory {
  return (...words) => {
    try {
      return factory(...words);
    } catch (error) {
      if (error instanceof Error) error.message = withPlace(error.message, error.stack ?? '');
      throw error;
    }
  };
}

function withPlace(text: string, trace: string): string {
  const [, name, line, column] = PLACE.exec(trace) ?? [];
  if (name === undefined) return text;
  const path = name.startsWith('file:') ? fileURLToPath(name) : name;
  return `${text} (${path}:${line === '1' && column === '1' ? defaultExportLine(path) : line})`;
}

/** V8 has no position for the beginning of `export default`, and reports the beginning of the file. */
function defaultExportLine(path: string): number {
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  return lines.findIndex((line) => /^\s*export\s+default\b/.test(line)) + 1 || 1;
}

/** Node.js shows the line of a syntax error in an ES module only if the error ends a process. */
function printedFailure(path: string): string {
  const { stderr } = spawnSync(process.execPath, ['-e', 'require(process.argv[1])', path], {
    encoding: 'utf8',
    timeout: SECOND_LOAD_MS_MAX,
  });
  return stderr?.split(/\n +at /)[0] ?? '';
}
