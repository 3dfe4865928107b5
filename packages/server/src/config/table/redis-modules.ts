// The lines of a Redis 8 configuration for the modules that come with it. The stock file loads all four, whether they are used or not.
// JSON and Bloom filters are built in. Skipping the others loses nothing silently: their commands and their values are refused.

import { DirectiveError } from './directive.ts';

const MODULE_FILE =
  /(?:^|[/\\])(?:lib)?(rejson|redisbloom|redisearch|redistimeseries)\.(?:so|dylib)$/i;

/** The older names of directives, as arguments of RedisBloom. */
const BLOOM_ARGUMENTS = new Map([
  ['error_rate', 'bf-error-rate'],
  ['initial_size', 'bf-initial-size'],
  ['cf_max_expansions', 'cf-max-expansions'],
]);

export interface RedisModule {
  readonly isBuiltIn: boolean;
  /** The directives that its arguments stand for. */
  readonly settings: readonly (readonly [name: string, value: string])[];
}

/** Takes what follows `loadmodule`. Null for any other file. Throws a {@link DirectiveError}. */
export function redisModuleOf([path, ...args]: readonly string[]): RedisModule | null {
  const name = MODULE_FILE.exec(path)?.[1].toLowerCase();
  if (name === undefined) return null;
  if (name !== 'redisbloom') return { isBuiltIn: name === 'rejson', settings: [] };
  const settings: [string, string][] = [];
  for (let i = 0; i < args.length; i += 2) {
    const word = args[i].toLowerCase();
    const directive = BLOOM_ARGUMENTS.get(word) ?? word;
    if (!/^[bc]f-/.test(directive))
      throw new DirectiveError(`RedisBloom has no argument ${args[i]}`);
    if (i + 1 === args.length) throw new DirectiveError(`the argument ${args[i]} has no value`);
    settings.push([directive, args[i + 1]]);
  }
  return { isBuiltIn: true, settings };
}

/** Whether a line is one of these. CONFIG REWRITE keeps them, so that the file still suits Redis. */
export function isRedisModuleLine(name: string, firstArgument = ''): boolean {
  return name === 'loadmodule' ? MODULE_FILE.test(firstArgument) : isForMissingModule(name);
}

/** Whether a directive, in lower case, is for search, time series or cuckoo filters. Each version of Redis adds some. */
export function isForMissingModule(name: string): boolean {
  return /^(search|ts|cf)-[\w-]+$/.test(name);
}
