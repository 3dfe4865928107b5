// Reads the text of a redis.conf into a configuration. The file, standard input and the command line are one text, in this order: a
// later line overrides an earlier one wherever it came from, and line numbers count on.

import { splitArguments } from './arguments.ts';
import type { Config } from './config.ts';
import { DirectiveError } from './directive.ts';
import { findDirective, RETIRED_DIRECTIVES } from './table/index.ts';

/** A line that is not accepted. The message is what redis-server 7.0 prints after the line. */
export class ConfigFileError extends Error {
  override readonly name = 'ConfigFileError';
  readonly code = 'BAD_LINE';
  /** From 1, in the file or the included file that has the line; 0 = no line alone is wrong. */
  readonly lineNumber: number;
  readonly line: string;

  constructor(lineNumber: number, line: string, reason: string) {
    super(reason);
    this.lineNumber = lineNumber;
    this.line = line;
  }
}

/** A file that includes itself would never end. */
const INCLUDE_DEPTH_MAX = 16;

/** Each database takes about 10 KB of the JavaScript heap, also while it is empty. */
const DATABASES_MAX = 100_000;

/** Statements that are no directives, and why a file with one of them is refused. */
const UNSUPPORTED = new Map([
  ['rename-command', 'rename-command is not supported'],
  ['loadmodule', 'modules are not supported'],
  ['sentinel', 'sentinel directive while not in sentinel mode'],
]);

/** Gives the text that an `include` line stands for. `directory` is the present `dir`. */
export type ReadIncluded = (pattern: string, directory: string) => string;

const NO_INCLUDES: ReadIncluded = () => {
  throw new DirectiveError('include is not supported here');
};

/** Takes every line of `text` into `config`. Throws a {@link ConfigFileError}, and what `readIncluded` throws. */
export function loadConfigText(
  config: Config,
  text: string,
  readIncluded: ReadIncluded = NO_INCLUDES,
  depth = 0,
): void {
  text.split('\n').forEach((raw, index) => {
    const line = raw.replace(/^[ \t\r\n]+|[ \t\r\n]+$/g, '');
    if (line === '' || line.startsWith('#')) return;
    const include = (pattern: string): void => {
      if (depth >= INCLUDE_DEPTH_MAX) throw new DirectiveError('include goes too deep');
      const included = readIncluded(pattern, config.text('dir'));
      loadConfigText(config, included, readIncluded, depth + 1);
    };
    try {
      loadLine(config, line, include);
    } catch (error) {
      if (!(error instanceof DirectiveError)) throw error;
      throw new ConfigFileError(index + 1, line, error.message);
    }
  });
}

/** Checks what only all lines together can show. Throws a {@link ConfigFileError}. */
export function checkConfig(config: Config): void {
  if (!config.isOn('cluster-enabled') && config.number('databases') > DATABASES_MAX) {
    throw new ConfigFileError(0, '', `databases must be at most ${DATABASES_MAX}`);
  }
  if (config.isOn('cluster-enabled') && config.text('replicaof') !== '') {
    throw new ConfigFileError(0, '', 'replicaof directive not allowed in cluster mode');
  }
}

function loadLine(config: Config, line: string, include: (pattern: string) => void): void {
  if (line.includes('\0')) {
    throw new DirectiveError('The line contains a zero byte: the file is damaged, or is not UTF-8');
  }
  const args = splitArguments(line);
  if (args === null) throw new DirectiveError('Unbalanced quotes in configuration line');
  if (args.length === 0) return;
  const name = args[0].toLowerCase();
  const directive = findDirective(name);
  if (directive !== undefined) {
    config.load(directive, args.slice(1));
  } else if (name === 'include' && args.length === 2) {
    include(args[1]);
  } else if (name === 'user' && args.length >= 2) {
    config.defaultUser.load(args.slice(1));
  } else if (!(RETIRED_DIRECTIVES.has(name) && args.length === 2)) {
    const reason = args.length > 1 ? UNSUPPORTED.get(name) : undefined;
    throw new DirectiveError(reason ?? 'Bad directive or wrong number of arguments');
  }
}
