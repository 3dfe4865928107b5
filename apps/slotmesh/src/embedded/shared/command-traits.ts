// What a change of the holder needs to know about a command.

import { COMMANDS } from '@slotmesh/command-table';

/** They change no data, although they lack the flag `readonly`. */
const HARMLESS = new Set(['PING', 'ECHO', 'TIME', 'INFO', 'WAIT', 'WAITAOF']);

function hasFlag(name: string, flag: string): boolean {
  const lowerCase = name.toLowerCase();
  const facts = COMMANDS.find((one) => one.name === lowerCase);
  return facts?.flags?.split(' ').includes(flag) ?? false;
}

/** Whether running it a second time does no harm. */
export function onlyReads(name: string): boolean {
  return HARMLESS.has(name) || hasFlag(name, 'readonly');
}

export function mayBlock(name: string): boolean {
  return hasFlag(name, 'blocking');
}
