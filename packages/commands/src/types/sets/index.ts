import type { DataHandlers } from '../../data/context.ts';
import {
  saddCommand,
  scardCommand,
  sismemberCommand,
  smembersCommand,
  smismemberCommand,
  smoveCommand,
  sremCommand,
  sscanCommand,
} from './members.ts';
import { spopCommand, srandmemberCommand } from './random-members.ts';
import {
  sdiffCommand,
  sdiffcardCommand,
  sdiffstoreCommand,
  sinterCommand,
  sintercardCommand,
  sinterstoreCommand,
  sunionCommand,
  sunioncardCommand,
  sunionstoreCommand,
} from './set-operations.ts';

export const SETS: DataHandlers<'sets'> = {
  sadd: saddCommand,
  srem: sremCommand,
  sismember: sismemberCommand,
  smismember: smismemberCommand,
  smembers: smembersCommand,
  scard: scardCommand,
  smove: smoveCommand,
  spop: spopCommand,
  srandmember: srandmemberCommand,
  sinter: sinterCommand,
  sinterstore: sinterstoreCommand,
  sunioncard: sunioncardCommand,
  sdiffcard: sdiffcardCommand,
  sintercard: sintercardCommand,
  sunion: sunionCommand,
  sunionstore: sunionstoreCommand,
  sdiff: sdiffCommand,
  sdiffstore: sdiffstoreCommand,
  sscan: sscanCommand,
};
