// The scripts of simulated applications. They all have one body, which calls the commands that it finds in its arguments:
//
//   ARGV[1]    a name that is unique in the run
//   ARGV[2]    an error to answer with in the end, or ''
//   then       for each command: the number of its words, and the words
//
// Work takes no virtual time. So a slow script calls `ECHO "work 800"`, and the simulator lets 800 ms pass in the node that executes this.
// The loops around that call make the node look at its clock.

import type { Script, Step } from './operation.ts';

const WORK = 'work ';

const BODY = `
  local replies, at = {}, 3
  while at <= #ARGV do
    local last = at + tonumber(ARGV[at])
    local spins = ARGV[at + 1] == 'ECHO' and 110000 or 0
    for i = 1, spins do end
    replies[#replies + 1] = redis.call(unpack(ARGV, at + 1, last))
    for i = 1, spins do end
    at = last + 1
  end
  if ARGV[2] ~= '' then return redis.error_reply(ARGV[2]) end
  return replies
`;

/** How a script states what it does: not at all, by a first line without flags, or by the flag `no-writes`. */
export type Declaration = 'none' | 'writes' | 'reads';

export const SOURCES: Readonly<Record<Declaration, string>> = {
  none: BODY,
  writes: `#!lua${BODY}`,
  reads: `#!lua flags=no-writes${BODY}`,
};

/** Has the functions `writes` and `reads`. */
const LIBRARY = `#!lua name=simulated
local function run(KEYS, ARGV) ${BODY} end
redis.register_function('writes', run)
redis.register_function { function_name = 'reads', callback = run, flags = { 'no-writes' } }
`;

/** The commands that load all scripts and functions. The first ones follow the order of {@link SOURCES}. */
export const LOADS: readonly (readonly string[])[] = [
  ...Object.values(SOURCES).map((source) => ['SCRIPT', 'LOAD', source]),
  ['FUNCTION', 'LOAD', 'REPLACE', LIBRARY],
];

export const NAME_PREFIX = 'script#';

/** The name among the words of a command that runs a script. */
export function scriptNameIn(words: readonly string[]): string | undefined {
  return words.find((word) => word.startsWith(NAME_PREFIX));
}

export function scriptWords({ head, declaredKeys, name, ownError, steps }: Script): string[] {
  const calls = steps.flatMap(({ words }) => [`${words.length}`, ...words]);
  return [...head, `${declaredKeys.length}`, ...declaredKeys, name, ownError, ...calls];
}

export function workWords(forMs: number): Step['words'] {
  return ['ECHO', `${WORK}${forMs}`];
}

/** How long the command of a script is to take; 0 for all but those of {@link workWords}. */
export function workMsOf([name, text]: readonly string[]): number {
  return name === 'ECHO' && text.startsWith(WORK) ? Number(text.slice(WORK.length)) : 0;
}
