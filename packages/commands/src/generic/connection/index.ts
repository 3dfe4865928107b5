import type { FamilyHandlers } from '../../engine/command-handler.ts';
import {
  authCommand,
  echoCommand,
  helloCommand,
  pingCommand,
  quitCommand,
  resetCommand,
  selectCommand,
} from './connection.ts';

export const CONNECTION: FamilyHandlers<'connection'> = {
  hello: helloCommand,
  auth: authCommand,
  ping: pingCommand,
  echo: echoCommand,
  select: selectCommand,
  quit: quitCommand,
  reset: resetCommand,
};
