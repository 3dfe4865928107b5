import type { FamilyHandlers } from '../../engine/command-handler.ts';
import { failoverCommand } from './failover.ts';
import { lostwritesCommand } from './lost-writes.ts';
import { bgrewriteaofCommand, bgsaveCommand, lastsaveCommand, saveCommand } from './persistence.ts';
import {
  psyncCommand,
  replconfCommand,
  replicaofCommand,
  roleCommand,
  slaveofCommand,
  syncCommand,
} from './replication.ts';
import { waitaofCommand, waitCommand } from './wait.ts';

export const REPLICATION: FamilyHandlers<'replication'> = {
  replicaof: replicaofCommand,
  slaveof: slaveofCommand,
  role: roleCommand,
  failover: failoverCommand,
  wait: waitCommand,
  waitaof: waitaofCommand,
  psync: psyncCommand,
  sync: syncCommand,
  replconf: replconfCommand,
  save: saveCommand,
  bgsave: bgsaveCommand,
  bgrewriteaof: bgrewriteaofCommand,
  lastsave: lastsaveCommand,
  lostwrites: lostwritesCommand,
};
