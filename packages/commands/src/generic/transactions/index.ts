import type { FamilyHandlers } from '../../engine/command-handler.ts';
import {
  discardCommand,
  execCommand,
  multiCommand,
  unwatchCommand,
  watchCommand,
} from './transactions.ts';

export const TRANSACTIONS: FamilyHandlers<'transactions'> = {
  multi: multiCommand,
  exec: execCommand,
  discard: discardCommand,
  watch: watchCommand,
  unwatch: unwatchCommand,
};
