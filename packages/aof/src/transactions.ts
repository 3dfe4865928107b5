// Hot path: per command. Recognizes the commands that open and close a transaction.

import type { Arguments } from '@slotmesh/resp';

/** Whether the name of a command is `name`, which is in lower case. */
function isNamed({ buffer, starts, ends }: Arguments, name: string): boolean {
  if (ends[0] - starts[0] !== name.length) return false;
  for (let i = 0; i < name.length; i++) {
    if ((buffer[starts[0] + i] | 0x20) !== name.charCodeAt(i)) return false;
  }
  return true;
}

/** Whether a transaction is open after this command. */
export function isOpenAfter(command: Arguments, wasOpen: boolean): boolean {
  if (command.count > 1) return wasOpen;
  return wasOpen ? !isNamed(command, 'exec') : isNamed(command, 'multi');
}
