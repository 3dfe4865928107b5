// The rows of the command table for an extension's commands. Redirections, ACL rules, migrations and proxies go by the row, so it is derived
// from the same declaration as the keys that the handler gets.

import type { ArgumentSpec, CommandFacts, KeySpec } from '@slotmesh/command-table';
import type { Argument, Command, Extension, NamedArguments } from '@slotmesh/extension';

/** A row for each command, and for each container of subcommands. */
export function rowsOf(extension: Extension): CommandFacts[] {
  const shared = { since: '1.0.0', group: 'generic', module: extension.name } as const;
  const categories = extension.category ?? '';
  const rows: CommandFacts[] = [];
  const containers = new Map<string, CommandFacts[]>();
  for (const command of extension.commands) {
    const [first, second] = command.name.toLowerCase().split(' ');
    const facts = factsOf(command, second === undefined ? 1 : 2);
    const row = { name: second ?? first, ...shared, categories, ...facts };
    if (second === undefined) rows.push(row);
    else containers.set(first, [...(containers.get(first) ?? []), row]);
  }
  for (const [name, subcommands] of containers) {
    const flags = subcommands.every((one) => one.flags?.includes('module')) ? 'module' : '';
    rows.push({ name, arity: -2, flags, ...shared, categories, subcommands });
  }
  return rows;
}

/** The least number of words that an argument takes. */
export function widthOf(argument: Argument): number {
  if (argument.kind === 'optional' || argument.kind === 'option') return 0;
  if (argument.kind === 'many') return widthOf(argument.of);
  if (argument.kind !== 'group') return 1;
  return Object.values(argument.args).reduce((sum, one) => sum + widthOf(one), 0);
}

export function isVarying({ kind }: Argument): boolean {
  return kind === 'optional' || kind === 'many' || kind === 'option';
}

/** The arguments of one word each that an argument consists of. */
export function leavesOf(argument: Argument): Argument[] {
  if (argument.kind === 'group') return Object.values(argument.args).flatMap(leavesOf);
  return 'of' in argument && argument.of !== null ? leavesOf(argument.of) : [argument];
}

function factsOf(command: Command, firstArgument: number) {
  const declared = Object.values(command.args);
  const width = firstArgument + widthOf({ kind: 'group', args: command.args });
  const keys = keySpecsOf(declared, firstArgument, width);
  const isWrite = keys.some(({ flags }) => flags.startsWith('RW'));
  const flags = [
    isWrite ? 'write' : keys.length > 0 && 'readonly',
    isWrite && !command.freesMemory && 'denyoom',
    // A proxy takes this flag as the promise that the row shows all rights that the command needs.
    !command.runsCommands && 'module',
    command.isFast && 'fast',
  ];
  return {
    arity: declared.some(isVarying) ? -width : width,
    flags: flags.filter(Boolean).join(' '),
    keys,
    arguments: describeAll(command.args, { count: 0 }),
    ...(command.runsCommands && { tips: 'runs_commands' }),
    ...(command.summary === undefined ? {} : { summary: command.summary }),
  };
}

function keySpecsOf(
  declared: readonly Argument[],
  firstArgument: number,
  width: number,
): KeySpec[] {
  const specs: KeySpec[] = [];
  let at = firstArgument;
  for (const argument of declared) {
    const step = widthOf(argument);
    for (const [i, leaf] of leavesOf(argument).entries()) {
      if (leaf.kind !== 'key') continue;
      const extent =
        argument.kind === 'many'
          ? { last: at + step - width - 1, step }
          : { last: at + i, step: 1 };
      const flags = leaf.isWritable ? 'RW access update' : 'RO access';
      specs.push({ kind: 'range', first: at + i, ...extent, flags });
    }
    at += step;
  }
  return specs;
}

// ---- COMMAND DOCS ------------------------------------------------------------------------------------------------

const TYPES = { bytes: 'string', text: 'string', integer: 'integer', number: 'double' } as const;

function describeAll(declared: NamedArguments, keys: { count: number }): ArgumentSpec[] {
  return Object.entries(declared).map(([name, argument]) => describe(name, argument, keys));
}

function describe(name: string, argument: Argument, keys: { count: number }): ArgumentSpec {
  switch (argument.kind) {
    case 'key':
      return { name, type: 'key', keySpec: keys.count++ };
    case 'oneOf':
      return { name, type: 'oneof', arguments: argument.words.map(describeWord) };
    case 'group':
      return { name, type: 'block', arguments: describeAll(argument.args, keys) };
    case 'many':
      return { ...describe(name, argument.of, keys), flags: 'multiple' };
    case 'optional': {
      const spec = describe(name, argument.of, keys);
      return { ...spec, flags: `optional ${spec.flags ?? ''}`.trim() };
    }
    case 'option': {
      const value = argument.of === null ? {} : describe(name, argument.of, keys);
      return { ...describeWord(argument.word), ...value, flags: 'optional' };
    }
    default:
      return { name, type: TYPES[argument.kind] };
  }
}

function describeWord(word: string): ArgumentSpec {
  return { name: word.toLowerCase(), type: 'pure-token', token: word.toUpperCase() };
}
