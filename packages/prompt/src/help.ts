// The texts of `help`, from the command table.

import type { Command } from '@slotmesh/command-table';
import { commandOf, commandTable, groupNames, groupOf, titleOf } from './commands.ts';
import { syntaxOf } from './syntax.ts';
import { capitalsOf } from './words.ts';

const GROUPS_PER_LINE = 6;

/** The answer to `help` and these words: none, a command, or a group such as `@list`. Null for any other topic. */
export function helpText(topic: readonly Uint8Array[]): string | null {
  if (topic.length === 0) return overview();
  const command = commandOf(topic);
  if (command?.subcommands) return listOf(command.subcommands.commands);
  if (command !== null) return describe(command);
  const group = capitalsOf(topic[0]).toLowerCase().replace(/^@/, '').replace('_', '-');
  const members = commandTable().all.filter(
    (one) => groupOf(one) === group && one.subcommands === null,
  );
  return members.length === 0 ? null : listOf(members);
}

function overview(): string {
  const lines = [
    'help COMMAND       describes a command: help set',
    'help @GROUP        lists the commands of a group:',
  ];
  for (const groups = groupNames(); groups.length > 0; ) {
    lines.push(`                   ${groups.splice(0, GROUPS_PER_LINE).join(' ')}`);
  }
  return [...lines, 'Tab                completes a command or a keyword'].join('\n');
}

function describe(command: Command): string {
  const { arguments: specs = [], summary, complexity, since, replacedBy } = command.facts;
  return [
    `${titleOf(command)} ${syntaxOf(specs)}`.trimEnd(),
    summary,
    replacedBy && `deprecated: use ${replacedBy}`,
    complexity && `time: ${complexity}`,
    `since: ${since}`,
    `group: @${groupOf(command)}`,
  ]
    .filter(Boolean)
    .join('\n  ');
}

function listOf(commands: readonly Command[]): string {
  const width = Math.max(...commands.map(({ fullName }) => fullName.length));
  return commands
    .map((one) => `${titleOf(one).padEnd(width)}  ${one.facts.summary ?? ''}`.trimEnd())
    .sort()
    .join('\n');
}
