import type { FamilyHandlers } from '../../engine/command-handler.ts';
import {
  copyCommand,
  moveCommand,
  renameCommand,
  renamenxCommand,
  swapdbCommand,
} from './key-names.ts';
import {
  dbsizeCommand,
  delCommand,
  existsCommand,
  flushallCommand,
  flushdbCommand,
  randomkeyCommand,
  touchCommand,
  typeCommand,
  unlinkCommand,
} from './keys.ts';
import { migrateCommand } from './migrate.ts';
import {
  objectEncodingCommand,
  objectFreqCommand,
  objectIdletimeCommand,
  objectRefcountCommand,
} from './object.ts';
import { keysCommand, scanCommand } from './scan.ts';
import { sortCommand } from './sort.ts';

export const KEYS: FamilyHandlers<'keys'> = {
  del: delCommand,
  unlink: unlinkCommand,
  exists: existsCommand,
  type: typeCommand,
  dbsize: dbsizeCommand,
  keys: keysCommand,
  scan: scanCommand,
  flushall: flushallCommand,
  flushdb: flushdbCommand,
  touch: touchCommand,
  randomkey: randomkeyCommand,
  rename: renameCommand,
  renamenx: renamenxCommand,
  copy: copyCommand,
  migrate: migrateCommand,
  move: moveCommand,
  swapdb: swapdbCommand,
  sort: sortCommand,
  sort_ro: sortCommand,
  'object|encoding': objectEncodingCommand,
  'object|freq': objectFreqCommand,
  'object|idletime': objectIdletimeCommand,
  'object|refcount': objectRefcountCommand,
};
