// What a client asks for at once: a command, a script or a transaction. All text has one character per byte.

import { type Command, CommandFlag } from '@slotmesh/command-table';

/** One command with its arguments. */
export interface Step {
  readonly command: Command;
  readonly words: readonly string[];
  /** All keys that it touches. For a script these include the undeclared ones. */
  readonly keys: readonly string[];
}

/** A command that a client sends. */
export interface Call extends Step {
  /** Null unless the command runs a script. */
  readonly script: Script | null;
}

/** What a script does: see `scripts.ts`. */
export interface Script {
  /** Unique in a run. */
  readonly name: string;
  /** The name of the command, and the source, digest or function. */
  readonly head: readonly [string, string];
  readonly declaredKeys: readonly string[];
  readonly steps: readonly Step[];
  /** The error with which it answers after its last step; '' = it answers with the replies of the steps. */
  readonly ownError: string;
}

/** All its keys are in one slot. */
export interface Operation {
  readonly slot: number;
  /** Exactly one, unless this is a transaction. */
  readonly calls: readonly Call[];
  readonly isTransaction: boolean;
  /** Keys that the client watches before the transaction. */
  readonly watched: readonly string[];
}

export function single(slot: number, step: Step): Operation {
  return { slot, calls: [{ ...step, script: null }], isTransaction: false, watched: [] };
}

export function isWrite({ flags }: Command): boolean {
  return (flags & (CommandFlag.write | CommandFlag.mayReplicate)) !== 0;
}

export function canBlock({ facts }: Command): boolean {
  return facts.flags?.includes('blocking') ?? false;
}

/** Whether the server may make the client wait for data. */
export function isBlocking({ calls: [{ command, words }], isTransaction }: Operation): boolean {
  if (isTransaction || !canBlock(command)) return false;
  return command.facts.group !== 'stream' || words.includes('BLOCK');
}

/** The commands on the wire, without WATCH. The reply to the last one is the result. */
export function bodyOf({ calls, isTransaction }: Operation): (readonly string[])[] {
  const commands = calls.map(({ words }) => words);
  return isTransaction ? [['MULTI'], ...commands, ['EXEC']] : commands;
}

/** For reports. */
export function describeOperation({ calls, isTransaction, watched }: Operation): string {
  const texts = calls.map(({ words, script }) => {
    if (script === null) return words.join(' ');
    const steps = script.steps.map((step) => step.words.join(' ')).join('; ');
    const { head, declaredKeys, ownError } = script;
    return `${head[0]} [${declaredKeys.join(' ')}] { ${steps} } ${ownError}`.trimEnd();
  });
  const watch = watched.length === 0 ? '' : `WATCH ${watched.join(' ')}; `;
  return isTransaction ? `${watch}MULTI; ${texts.join('; ')}; EXEC` : texts[0];
}
