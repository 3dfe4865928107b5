import { types } from 'node:util';

/** An argument of a command. Text is sent as UTF-8. */
export type CommandArgument = string | number | Uint8Array;

export function isArgument(value: unknown): value is CommandArgument {
  return typeof value === 'string' || typeof value === 'number' || types.isUint8Array(value);
}

/** As it is sent. */
export function encoded(argument: CommandArgument): string | Uint8Array {
  return typeof argument === 'number' ? String(argument) : argument;
}
