// The text of a script: blocks with blank lines between them. A block has comments (#), commands, a line of dashes, and the
// expected transcript. If its first command is `for X in ...`, the block runs once for each value, each time in a new world.

import { NETWORK_COMMANDS } from './commands/network.ts';
import { DISK_COMMANDS, OPERATOR_COMMANDS, PROCESS_COMMANDS } from './commands/nodes.ts';
import { SLOT_COMMANDS } from './commands/slots.ts';
import { OBSERVING_COMMANDS, WORLD_COMMANDS } from './commands/world.ts';
import { readAll, ScriptError } from './grammar.ts';
import type { Action, Commands } from './stage.ts';

/** All commands by name. docs/scripts.md explains them. */
export const COMMANDS: Commands = {
  ...WORLD_COMMANDS,
  ...OBSERVING_COMMANDS,
  ...OPERATOR_COMMANDS,
  ...SLOT_COMMANDS,
  ...NETWORK_COMMANDS,
  ...PROCESS_COMMANDS,
  ...DISK_COMMANDS,
};

export const DASHES = '----';

export interface Statement {
  /** From 1. */
  readonly line: number;
  readonly name: string;
  readonly run: Action;
}

/** The statements of a block for one value of its loop. */
export interface Pass {
  /** '' if there is no loop. */
  readonly value: string;
  readonly statements: readonly Statement[];
}

export interface Block {
  /** The number of its first line. */
  readonly line: number;
  /** The lines above the dashes. */
  readonly head: readonly string[];
  /** The variable of the loop. Without a loop, the block continues in the world of the block before. */
  readonly variable: string | null;
  /** Empty if the block has only comments. */
  readonly passes: readonly Pass[];
  readonly expected: readonly string[];
}

interface Source {
  readonly text: string;
  readonly line: number;
}

/** Throws {@link ScriptError}. */
export function parseScript(text: string): readonly Block[] {
  const blocks: Source[][] = [[]];
  for (const [i, one] of text.split('\n').entries()) {
    if (one === '') blocks.push([]);
    else blocks[blocks.length - 1].push({ text: one, line: i + 1 });
  }
  return blocks.filter(({ length }) => length > 0).map(parseBlock);
}

function parseBlock(lines: readonly Source[]): Block {
  const dashes = lines.findIndex(({ text }) => text === DASHES);
  const head = dashes === -1 ? lines : lines.slice(0, dashes);
  const expected = dashes === -1 ? [] : lines.slice(dashes + 1).map(({ text }) => text);
  const commands = head.filter(({ text }) => !text.startsWith('#'));
  const loop = commands[0]?.text.startsWith('for ') ? parseLoop(commands[0]) : null;
  const passes = (loop?.values ?? ['']).map((value): Pass => {
    const statements = commands.slice(loop === null ? 0 : 1).map(({ text, line }) => {
      return parseStatement(loop ? text.replaceAll(`$${loop.variable}`, value) : text, line);
    });
    return { value, statements };
  });
  return {
    line: lines[0].line,
    head: head.map(({ text }) => text),
    variable: loop?.variable ?? null,
    passes: commands.length === 0 ? [] : passes,
    expected,
  };
}

function parseStatement(text: string, line: number): Statement {
  const [name, ...words] = text.trim().split(/\s+/);
  if (!Object.hasOwn(COMMANDS, name)) {
    throw new ScriptError('UNKNOWN_COMMAND', `there is no command '${name}'`, line);
  }
  try {
    return { line, name, run: readAll(COMMANDS[name], words) };
  } catch (error) {
    if (!(error instanceof ScriptError)) throw error;
    const message = `${error.message}; the syntax is '${name} ${COMMANDS[name].usage}'`;
    throw new ScriptError(error.code, message, line, error);
  }
}

/** 'for N in 1-20', 'for N in 0-1000 step 50', 'for KIND in ping pong', 'for LOST in ping A>B | pong B>A' */
function parseLoop({ text, line }: Source): { variable: string; values: readonly string[] } {
  const match = /^for ([A-Z]+) in (.+?)(?: step ([1-9]\d*))?$/.exec(text);
  if (match === null) {
    throw new ScriptError('BAD_SYNTAX', `expected 'for X in 1-9 step 2'; found '${text}'`, line);
  }
  const [, variable, list, step = '1'] = match;
  const values = list.split(list.includes('|') ? /\s*\|\s*/ : /\s+/).flatMap((word) => {
    const [, first, last] = /^(\d+)-(\d+)$/.exec(word) ?? [];
    if (last === undefined) return [word];
    const count = Math.floor((Number(last) - Number(first)) / Number(step)) + 1;
    if (count < 1) throw new ScriptError('BAD_SYNTAX', `'${word}' is in the wrong order`, line);
    return Array.from({ length: count }, (_, i) => String(Number(first) + i * Number(step)));
  });
  return { variable, values };
}
