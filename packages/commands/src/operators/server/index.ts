import type { FamilyHandlers } from '../../engine/command-handler.ts';
import {
  commandCommand,
  commandCountCommand,
  commandDocsCommand,
  commandGetkeysandflagsCommand,
  commandGetkeysCommand,
  commandInfoCommand,
  commandListCommand,
} from './command.ts';
import {
  configGetCommand,
  configResetstatCommand,
  configRewriteCommand,
  configSetCommand,
} from './config.ts';
import { debugCommand } from './debug.ts';
import { infoCommand } from './info.ts';
import { lolwutCommand } from './lolwut.ts';
import { moduleListCommand, moduleLoadCommand, moduleUnloadCommand } from './module.ts';
import { shutdownCommand, timeCommand } from './server.ts';

export const SERVER: FamilyHandlers<'server'> = {
  info: infoCommand,
  command: commandCommand,
  'command|count': commandCountCommand,
  'command|docs': commandDocsCommand,
  'command|getkeys': commandGetkeysCommand,
  'command|getkeysandflags': commandGetkeysandflagsCommand,
  'command|info': commandInfoCommand,
  'command|list': commandListCommand,
  'config|get': configGetCommand,
  'config|resetstat': configResetstatCommand,
  'config|rewrite': configRewriteCommand,
  'config|set': configSetCommand,
  lolwut: lolwutCommand,
  time: timeCommand,
  shutdown: shutdownCommand,
  debug: debugCommand,
  'module|list': moduleListCommand,
  'module|load': moduleLoadCommand,
  'module|loadex': moduleLoadCommand,
  'module|unload': moduleUnloadCommand,
};
