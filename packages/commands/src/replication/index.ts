import type { FamilyHandlers } from '../engine/command-handler.ts';
import { bgrewriteaofCommand, bgsaveCommand, lastsaveCommand, saveCommand } from './persistence.ts';
import {
  failoverCommand,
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
};
