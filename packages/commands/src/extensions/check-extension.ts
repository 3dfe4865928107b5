// Checks extensions before a server starts. They may be plain JavaScript, so nothing is taken for granted.

import { ACL_CATEGORIES, COMMANDS } from '@slotmesh/command-table';
import type { Argument, Command, Extension, NamedArguments, ValueType } from '@slotmesh/extension';
import { PARTIAL_VERSION } from '@slotmesh/rdb/internal';
import { isVarying, leavesOf } from './command-rows.ts';
import { PATCH_ROW } from './patch.ts';

const ONE_WORD_KINDS = ['key', 'bytes', 'text', 'integer', 'number', 'oneOf'];

/** An extension cannot be loaded. */
export class ExtensionError extends Error {
  override readonly name = 'ExtensionError';
  readonly code = 'BAD_EXTENSION';
}

/** @throws ExtensionError if one is malformed, or if they cannot be loaded together */
export function checkExtensions(extensions: readonly Extension[], typesMax: number): void {
  const taken = new Set([...COMMANDS, PATCH_ROW].map(({ name }) => `the command ${name}`));
  for (const extension of extensions) {
    const isNamed = matches(extension?.name, /^[\w-]{1,64}$/);
    demand(isNamed, 'an extension needs a name of up to 64 letters, digits, - or _');
    within(`the extension ${extension.name}`, () => {
      checkExtension(extension);
      for (const name of namesOf(extension)) {
        demand(!taken.has(name), `${name} exists already`);
        taken.add(name);
      }
    });
  }
  const types = extensions.flatMap(({ types = [] }) => types.map(({ name }) => name));
  const tooMany = `extensions may add ${typesMax} types, and these are more: ${types.join(', ')}`;
  demand(types.length <= typesMax, tooMany);
}

/** All names that must be unique in a server. */
function namesOf({ name, commands, types = [] }: Extension): string[] {
  const names = commands.map((command) => command.name);
  const containers = new Set(names.flatMap((one) => one.toLowerCase().split(' ').slice(0, -1)));
  return [
    `the name ${name}`,
    ...[...names, ...containers].map((one) => `the command ${one}`),
    ...types.map((type) => `the type ${type.name}`),
  ].map((one) => one.toLowerCase());
}

function checkExtension({ apiVersion, version = 1, category, commands, types = [] }: Extension) {
  demand(
    [1, 2].includes(apiVersion),
    `its apiVersion is ${apiVersion}, and this server knows 1 and 2`,
  );
  demand(Number.isSafeInteger(version), 'its version must be a whole number');
  if (category !== undefined) {
    const isNew = category !== 'all' && !ACL_CATEGORIES.includes(category);
    demand(
      isNew && matches(category, /^[a-z\d_-]+$/),
      'its category must be a new word in lower case',
    );
  }
  demand(Array.isArray(commands) && Array.isArray(types), 'its commands and types must be arrays');
  for (const command of commands)
    within(`the command ${command?.name}`, () => checkCommand(command));
  for (const type of types) within(`the type ${type?.name}`, () => checkType(type));
}

function checkType(type: ValueType): void {
  demand(matches(type?.name, /^[\w-]{9}$/), 'its name needs exactly nine letters, digits, - or _');
  if (type.rdb === undefined) return;
  const { version, save, load } = type.rdb;
  const isVersion = Number.isInteger(version) && version >= 0 && version < PARTIAL_VERSION;
  demand(isVersion, `rdb.version must be from 0 to ${PARTIAL_VERSION - 1}`);
  demand(typeof save === 'function' && typeof load === 'function', 'rdb needs save and load');
}

function checkCommand(command: Command): void {
  const isNamed = matches(command?.name, /^[\w.-]{1,64}( [\w.-]{1,64})?$/);
  demand(isNamed, 'its name must be one or two words of letters, digits, ., - or _');
  demand(typeof command.run === 'function', 'it needs a function run');
  demand(matches(command.event ?? 'none', /^[!-~]+$/), 'its event must be one word of ASCII');
  checkArguments(command.args);
}

/** The parser never goes back, and the positions of keys must follow from the number of arguments. */
function checkArguments(declared: NamedArguments): void {
  demand(typeof declared === 'object' && declared !== null, 'it needs args, which may be {}');
  const before = new Set<string>();
  for (const [name, argument] of Object.entries(declared)) {
    within(`the argument ${name}`, () => {
      demand(/^\D/.test(name), 'its name must not begin with a digit, which changes the order');
      const isMany = argument?.kind === 'optional' && argument.of?.kind === 'many';
      const inner = isMany ? argument.of : argument;
      const part = typeof inner === 'object' && inner !== null && 'of' in inner ? inner.of : inner;
      const isFlag = argument?.kind === 'option' && part === null;
      demand(
        isFlag || isFixed(part),
        'it must be made by a call of arg, and its parts must be required',
      );
      demand(
        !before.has('option') || argument.kind === 'option',
        'only options may follow an option',
      );
      demand(
        !before.has('many') || !isVarying(argument),
        'only required arguments may follow many',
      );
      if (leavesOf(argument).some(({ kind }) => kind === 'key')) {
        const isPlaced = before.size === 0 && (argument.kind === 'many' || !isVarying(argument));
        demand(isPlaced, 'a key may be neither optional nor behind an argument of varying length');
      }
      if (isVarying(argument)) before.add(inner.kind);
    });
  }
}

function isFixed(argument: Argument | null): boolean {
  if (argument?.kind !== 'group') return ONE_WORD_KINDS.includes(argument?.kind ?? '');
  const parts = Object.values(argument.args);
  return parts.length > 0 && parts.every(isFixed);
}

function matches(text: unknown, pattern: RegExp): boolean {
  return typeof text === 'string' && pattern.test(text);
}

function demand(isMet: boolean, problem: string): void {
  if (!isMet) throw new ExtensionError(problem);
}

/** Puts the place before the problems that `check` finds. */
function within(place: string, check: () => void): void {
  try {
    check();
  } catch (error) {
    throw new ExtensionError(`${place}: ${(error as Error).message}`);
  }
}
