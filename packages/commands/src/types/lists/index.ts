import type { DataHandlers } from '../../data/context.ts';
import { blmovemCommand, lmovemCommand } from './bulk-moves.ts';
import {
  lindexCommand,
  linsertCommand,
  llenCommand,
  lposCommand,
  lpushCommand,
  lpushxCommand,
  lrangeCommand,
  lremCommand,
  lsetCommand,
  ltrimCommand,
  rpushCommand,
  rpushxCommand,
} from './lists.ts';
import { blmoveCommand, brpoplpushCommand, lmoveCommand, rpoplpushCommand } from './moves.ts';
import {
  blmpopCommand,
  blpopCommand,
  brpopCommand,
  lmpopCommand,
  lpopCommand,
  rpopCommand,
} from './pops.ts';

export const LISTS: DataHandlers<'lists'> = {
  lpush: lpushCommand,
  rpush: rpushCommand,
  lpushx: lpushxCommand,
  rpushx: rpushxCommand,
  linsert: linsertCommand,
  llen: llenCommand,
  lindex: lindexCommand,
  lrange: lrangeCommand,
  lpos: lposCommand,
  lset: lsetCommand,
  lrem: lremCommand,
  ltrim: ltrimCommand,
  lpop: lpopCommand,
  rpop: rpopCommand,
  lmpop: lmpopCommand,
  blpop: blpopCommand,
  brpop: brpopCommand,
  blmpop: blmpopCommand,
  lmove: lmoveCommand,
  rpoplpush: rpoplpushCommand,
  blmove: blmoveCommand,
  lmovem: lmovemCommand,
  blmovem: blmovemCommand,
  brpoplpush: brpoplpushCommand,
};
