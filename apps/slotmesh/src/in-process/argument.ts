import { types } from 'node:util';
import { shown } from './shown.ts';

/** An argument of a command. Text is sent as UTF-8. */
export type CommandArgument = string | number | Uint8Array;

export function isArgument(value: unknown): value is CommandArgument {
  return typeof value === 'string' || typeof value === 'number' || types.isUint8Array(value);
}

/** As it is sent. */
export function encoded(argument: CommandArgument): string | Uint8Array {
  return typeof argument === 'number' ? String(argument) : argument;
}

/** A command as it is sent. Throws a TypeError. */
export function encodedCommand(
  command: readonly (CommandArgument | bigint)[],
): (string | Uint8Array)[] {
  if (command.length === 0) throw new TypeError('a command needs a name');
  return command.map((argument) => {
    if (isArgument(argument)) return encoded(argument);
    if (typeof argument === 'bigint') return String(argument);
    throw new TypeError(`an argument must be text, a number or bytes, not ${shown(argument)}`);
  });
}
