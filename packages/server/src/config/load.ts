// Reads the text of a redis.conf into a configuration. A later line overrides an earlier one, whether it is in the file, in an included
// file, on standard input or on the command line.

import {
  argumentsOf,
  CONF_FILE_BYTES_MAX,
  type Line,
  LineError,
  statementsOf,
  syntaxAdvice,
} from '@slotmesh/conf-file';
import type { Config } from './config.ts';
import { MEMORY_LIMIT_MIN } from './presets.ts';
import { type Directive, DirectiveError, UnsupportedValueError } from './table/directive.ts';
import { findDirective, RETIRED_DIRECTIVES } from './table/index.ts';
import { isForMissingModule, redisModuleOf } from './table/redis-modules.ts';

/** A line that is not accepted. The message starts with what redis-server 7.0 prints after the line. */
export class ConfigFileError extends Error {
  override readonly name = 'ConfigFileError';
  readonly code = 'BAD_LINE';
  /** From 1, in the file or the included file that has the line; 0 = no line alone is wrong. */
  readonly lineNumber: number;
  readonly line: string;
  /** The name of the {@link ConfigSource} that has the line; '' if it has none. */
  readonly source: string;

  constructor(lineNumber: number, line: string, reason: string, source = '') {
    super(reason);
    this.lineNumber = lineNumber;
    this.line = line;
    this.source = source;
  }
}

/** A text with lines of redis.conf. */
export interface ConfigSource {
  /** For errors, such as the path of the file. */
  readonly name: string;
  readonly text: string;
}

/** Gives the text that an `include` line stands for. `directory` is the present `dir`. */
export type ReadIncluded = (pattern: string, directory: string) => string;

/** The same for each file that the line names. */
export type ReadIncludedFiles = (pattern: string, directory: string) => Iterable<ConfigSource>;

/** A file that includes itself would never end. */
const INCLUDE_DEPTH_MAX = 16;
/** Files that each include the next several times would multiply the work. */
const INCLUDES_MAX = 10_000;
const INCLUDED_LENGTH_MAX = 4 * CONF_FILE_BYTES_MAX;

/** Each database takes about 10 KB of the JavaScript heap, also while it is empty. */
export const DATABASES_MAX = 100_000;

/** Statements that are no directives, and why a file with one of them is refused. */
const UNSUPPORTED = new Map([['sentinel', 'sentinel directive while not in sentinel mode']]);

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
  const loader = new Loader(config, (pattern, directory) => [
    { name: pattern, text: readIncluded(pattern, directory) },
  ]);
  loader.load({ name: '', text }, depth);
  loader.finish();
}

/** The same for several texts, in their order. */
export function loadConfigSources(
  config: Config,
  sources: readonly ConfigSource[],
  readIncluded: ReadIncludedFiles,
): void {
  const loader = new Loader(config, readIncluded);
  for (const source of sources) loader.load(source, 0);
  loader.finish();
}

/** Checks what only all lines together can show. Throws a {@link ConfigFileError}. */
export function checkConfig(config: Config): void {
  const databases = config.isOn('cluster-enabled') ? 'cluster-databases' : 'databases';
  if (config.number(databases) > DATABASES_MAX) {
    throw new ConfigFileError(0, '', `${databases} must be at most ${DATABASES_MAX}`);
  }
  if (config.isOn('cluster-enabled') && config.text('replicaof') !== '') {
    throw new ConfigFileError(0, '', 'replicaof directive not allowed in cluster mode');
  }
  const sizesMemory = config.text('slotmesh-preset') !== 'none' && !config.isGiven('maxmemory');
  if (sizesMemory && config.memoryLimitBytes > 0 && config.memoryLimitBytes < MEMORY_LIMIT_MIN) {
    throw new ConfigFileError(
      0,
      '',
      `a preset needs ${MEMORY_LIMIT_MIN >> 20} MiB of memory, and this node has ${config.memoryLimitBytes >> 20}. Raise its limit, or set maxmemory`,
    );
  }
}

class Loader {
  readonly #config: Config;
  readonly #readIncluded: ReadIncludedFiles;
  /** Valid values that this server cannot honour. They are errors only if no later line overrides them. */
  readonly #unsupported = new Map<Directive, ConfigFileError>();
  /** A `user` line may name the commands of a later `loadmodule`, so it is checked again at the end. */
  readonly #lastChecks: (() => void)[] = [];
  #includeCount = 0;
  #includedLength = 0;

  constructor(config: Config, readIncluded: ReadIncludedFiles) {
    this.#config = config;
    this.#readIncluded = readIncluded;
  }

  load(source: ConfigSource, depth: number): void {
    for (const line of statementsOf(source.text)) {
      atLine(source, line, () => this.#loadLine(source, line, argumentsOf(line.text), depth));
    }
  }

  finish(): void {
    for (const check of this.#lastChecks) check();
    for (const error of this.#unsupported.values()) throw error;
  }

  #loadLine(source: ConfigSource, line: Line, words: readonly string[], depth: number): void {
    const [first, ...args] = words;
    const name = first.toLowerCase();
    const directive = findDirective(name);
    if (directive !== undefined) {
      try {
        this.#config.load(directive, args);
        this.#unsupported.delete(directive);
      } catch (error) {
        if (!(error instanceof UnsupportedValueError)) throw error;
        this.#unsupported.set(directive, refusal(source, line, error));
      }
    } else if (name === 'include' && args.length === 1) {
      this.#include(args[0], depth);
    } else if (name === 'user' && args.length >= 1) {
      const { declaredUsers } = this.#config;
      declaredUsers.add(args, source, true);
      this.#lastChecks.push(() => atLine(source, line, () => declaredUsers.checkCommands(args)));
    } else if (name === 'loadmodule' && args.length >= 1) {
      const known = redisModuleOf(args);
      if (known === null) this.#config.loadModule(args);
      else if (!known.isBuiltIn) this.#config.skipped.add(`loadmodule ${args[0]}`);
      for (const setting of known?.settings ?? []) this.#loadLine(source, line, setting, depth);
    } else if (isForMissingModule(name) && args.length >= 1) {
      this.#config.skipped.add(name);
    } else if (name === 'rename-command' && args.length === 2) {
      this.#config.renamedCommands.add(args[0], args[1]);
    } else if (!(RETIRED_DIRECTIVES.has(name) && args.length === 1)) {
      const reason = args.length > 0 ? UNSUPPORTED.get(name) : undefined;
      throw new DirectiveError(reason ?? 'Bad directive or wrong number of arguments');
    }
  }

  #include(pattern: string, depth: number): void {
    if (depth >= INCLUDE_DEPTH_MAX) {
      throw new DirectiveError('include goes too deep: does a file include itself?');
    }
    this.#countIncluded(0);
    for (const source of this.#readIncluded(pattern, this.#config.text('dir'))) {
      this.#countIncluded(source.text.length);
      this.load(source, depth + 1);
    }
  }

  #countIncluded(length: number): void {
    this.#includedLength += length;
    if (++this.#includeCount <= INCLUDES_MAX && this.#includedLength <= INCLUDED_LENGTH_MAX) return;
    throw new DirectiveError(
      'include reads too many files, or too much text: include each file once',
    );
  }
}

/** Reports what `act` refuses as an error of the line. */
function atLine(source: ConfigSource, line: Line, act: () => void): void {
  try {
    act();
  } catch (error) {
    if (!(error instanceof DirectiveError || error instanceof LineError)) throw error;
    throw refusal(source, line, error);
  }
}

function refusal(source: ConfigSource, line: Line, error: Error): ConfigFileError {
  const advice = error instanceof LineError ? null : syntaxAdvice(line.text);
  const reason = advice === null ? error.message : `${error.message.replace(/\.$/, '')}. ${advice}`;
  return new ConfigFileError(line.number, withoutPasswords(line.text), reason, source.name);
}

/** A `user` line is shown up to its first password. */
function withoutPasswords(line: string): string {
  return /^user\s/i.test(line) ? line.replace(/(\s["']?[<>]).*/, '$1...') : line;
}
