import type { FamilyHandlers } from '../engine/command-handler.ts';
import { dumpCommand, restoreAskingCommand, restoreCommand } from './dumps.ts';

export const DUMPS: FamilyHandlers<'dumps'> = {
  dump: dumpCommand,
  restore: restoreCommand,
  'restore-asking': restoreAskingCommand,
};
