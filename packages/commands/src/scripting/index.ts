import type { FamilyHandlers } from '../engine/command-handler.ts';
import { fcallCommand, fcallRoCommand } from './functions/call-commands.ts';
import {
  functionDeleteCommand,
  functionDumpCommand,
  functionFlushCommand,
  functionListCommand,
  functionLoadCommand,
  functionRestoreCommand,
} from './functions/function-commands.ts';
import { functionKillCommand, functionStatsCommand, scriptKillCommand } from './kill-commands.ts';
import {
  evalCommand,
  evalRoCommand,
  evalshaCommand,
  evalshaRoCommand,
  scriptDebugCommand,
  scriptExistsCommand,
  scriptFlushCommand,
  scriptLoadCommand,
  scriptShowCommand,
} from './script-commands.ts';

export const SCRIPTING: FamilyHandlers<'scripting'> = {
  eval: evalCommand,
  eval_ro: evalRoCommand,
  evalsha: evalshaCommand,
  evalsha_ro: evalshaRoCommand,
  fcall: fcallCommand,
  fcall_ro: fcallRoCommand,
  'function|delete': functionDeleteCommand,
  'function|dump': functionDumpCommand,
  'function|flush': functionFlushCommand,
  'function|kill': functionKillCommand,
  'function|list': functionListCommand,
  'function|load': functionLoadCommand,
  'function|restore': functionRestoreCommand,
  'function|stats': functionStatsCommand,
  'script|debug': scriptDebugCommand,
  'script|exists': scriptExistsCommand,
  'script|flush': scriptFlushCommand,
  'script|kill': scriptKillCommand,
  'script|load': scriptLoadCommand,
  'script|show': scriptShowCommand,
};
