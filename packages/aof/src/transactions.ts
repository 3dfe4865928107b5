// Hot path: per command. Recognizes the commands that open and close a transaction.

import type { Arguments } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';

/** Whether a transaction is open after this command. */
export function isOpenAfter(command: Arguments, wasOpen: boolean): boolean {
  if (command.count > 1) return wasOpen;
  return wasOpen ? !isWord(command, 0, 'EXEC') : isWord(command, 0, 'MULTI');
}
