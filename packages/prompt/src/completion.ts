// What may follow an unfinished line.

import type { Command } from '@slotmesh/command-table';
import { commandOf, commandTable, groupNames } from './commands.ts';
import { type Expected, keywordsOf, remainingAfter, syntaxOf } from './syntax.ts';
import { capitalsOf, wordsOf } from './words.ts';

/** A pasted line is typed character by character, and each one would parse it again. */
const HINTED_LENGTH_MAX = 1000;

/** The arguments that may follow the line, such as `value [NX|XX]` for `SET key`. Empty if there are none, or the command is unknown. */
export function hintOf(line: string): string {
  const words = line.length > HINTED_LENGTH_MAX ? [] : (wordsOf(line) ?? []);
  const command = commandOf(words);
  if (command === null) return '';
  if (command.subcommands !== null) return namesOf(command.subcommands.commands).join('|');
  return syntaxOf(expectedAfter(command, words));
}

/**
 * The commands, subcommands, keywords or topics of `help` that begin with the last word of the line. Each begins exactly as that word
 * was typed, and continues in its case. `ownCommands` are those that the prompt runs itself.
 */
export function completionsOf(line: string, ownCommands: readonly string[] = []): string[] {
  const start = line.lastIndexOf(' ') + 1;
  const [words, begun] = [wordsOf(line.slice(0, start)), line.slice(start)];
  if (words === null) return [];
  const own = words.length === 0 ? ownCommands : [];
  const candidates = [...own, ...candidatesAfter(words)].map((word) => word.toUpperCase());
  return [...new Set(candidates)]
    .filter((word) => word.startsWith(begun.toUpperCase()))
    .sort()
    .map((word) => begun + (/[a-z@]/.test(begun) ? word.toLowerCase() : word).slice(begun.length));
}

function candidatesAfter(words: readonly Uint8Array[]): string[] {
  const isHelp = words.length > 0 && capitalsOf(words[0]) === 'HELP';
  const rest = isHelp ? words.slice(1) : words;
  if (rest.length === 0) {
    return [...namesOf(commandTable().index.commands), ...(isHelp ? groupNames() : ['help'])];
  }
  const command = commandOf(rest);
  if (command?.subcommands) return namesOf(command.subcommands.commands);
  return command === null || isHelp ? [] : keywordsOf(expectedAfter(command, rest));
}

function namesOf(commands: readonly Command[]): string[] {
  return commands.map(({ facts }) => facts.name.toUpperCase()).sort();
}

function expectedAfter({ facts, parent }: Command, words: readonly Uint8Array[]): Expected[] {
  return remainingAfter(facts.arguments ?? [], words.slice(parent ? 2 : 1).map(capitalsOf));
}
