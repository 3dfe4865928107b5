// The log, in redis-server's format: `pid:role day month year time level message`. Tools wait for some of its lines and
// read the rest, so the form is theirs to keep.

import { appendFileSync, fstatSync, writeSync } from 'node:fs';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { printable } from './printable.ts';

/** How much a line matters. The log of a program begins at one of these levels. */
export type LogLevel = 'debug' | 'verbose' | 'notice' | 'warning';

const LEVELS: readonly LogLevel[] = ['debug', 'verbose', 'notice', 'warning'];
/** One character per level, in the order above. */
const MARKS = '.-*#';
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** The longest message; the rest is cut. */
const MESSAGE_LENGTH_MAX = 1024;

/** What a {@link Logger} needs. */
export interface LoggerOptions {
  readonly write: (line: string) => void;
  /** Read at each message: CONFIG SET loglevel changes it. */
  readonly level: () => LogLevel;
  /** One character for what the process is just now, such as M for a primary. */
  readonly role: () => string;
  readonly processId: number;
  readonly now?: () => Date;
}

const RULES: OptionRules<LoggerOptions> = {
  write: option.callback,
  level: option.callback,
  role: option.callback,
  now: option.callback,
  processId: option.textOrNumber,
};

/** Writes the lines of a log from its level on. */
export class Logger {
  readonly #options: LoggerOptions;

  constructor(options: LoggerOptions) {
    this.#options = readOptions(RULES, options);
  }

  debug(message: string): void {
    this.#write('debug', message);
  }
  verbose(message: string): void {
    this.#write('verbose', message);
  }
  notice(message: string): void {
    this.#write('notice', message);
  }
  warning(message: string): void {
    this.#write('warning', message);
  }

  #write(level: LogLevel, message: string): void {
    const rank = LEVELS.indexOf(level);
    if (rank < LEVELS.indexOf(this.#options.level())) return;
    const { processId, role, write, now } = this.#options;
    // A name from outside must not begin a line of its own, nor control the terminal that shows the log.
    const text = printable(message.slice(0, MESSAGE_LENGTH_MAX).replaceAll(/[\r\n]/g, ' '));
    write(`${processId}:${role()} ${timestamp(now?.() ?? new Date())} ${MARKS[rank]} ${text}\n`);
  }

  /** Text of several lines as it is: the banner. */
  raw(text: string): void {
    this.#options.write(text);
  }
}

/** `20 Nov 2026 16:15:40.123`, local time. */
export function timestamp(date: Date): string {
  const two = (value: number) => String(value).padStart(2, '0');
  const day = `${two(date.getDate())} ${MONTHS[date.getMonth()]} ${date.getFullYear()}`;
  const time = [date.getHours(), date.getMinutes(), date.getSeconds()].map(two).join(':');
  return `${day} ${time}.${String(date.getMilliseconds()).padStart(3, '0')}`;
}

/**
 * Writes lines to a file, opened for each so that it can be moved away, or to standard output. A line that cannot be
 * written is lost: a full disk must not end the process, and there is nowhere to say so either.
 */
export function logWriter(path: string): (line: string) => void {
  if (path !== '') return quietly((line) => appendFileSync(path, line));
  // Node's stream for a file gives up after its first error, although there may be room again later.
  if (isFile(STDOUT)) return quietly((line) => writeSync(STDOUT, line));
  return quietly((line) => process.stdout.write(line));
}

const STDOUT = 1;

function isFile(descriptor: number): boolean {
  try {
    return fstatSync(descriptor).isFile();
  } catch {
    return false;
  }
}

function quietly(write: (line: string) => void): (line: string) => void {
  return (line) => {
    try {
      write(line);
    } catch {
      // See logWriter.
    }
  };
}
