// Vitest corrects the positions in stack traces only for its own modules. This does it for the sources that Node.js has loaded.

import { findSourceMap } from 'node:module';

const POSITION = /(file:\S+\.ts):(\d+):(\d+)/g;

function inSource(position: string, url: string, line: string, column: string): string {
  const entry = findSourceMap(url)?.findEntry(Number(line) - 1, Number(column) - 1);
  if (entry === undefined || !('originalLine' in entry)) return position;
  return `${url}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
}

process.setSourceMapsEnabled(true);
const format = Error.prepareStackTrace;
if (format !== undefined) {
  Error.prepareStackTrace = (error, frames) => format(error, frames).replace(POSITION, inSource);
}
