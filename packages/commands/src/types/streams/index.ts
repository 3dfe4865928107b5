import type { DataHandlers } from '../../data/context.ts';
import { xaddCommand, xtrimCommand } from './add.ts';
import { xackdelCommand, xdelexCommand } from './delete.ts';
import {
  xgroupCreateCommand,
  xgroupCreateconsumerCommand,
  xgroupDelconsumerCommand,
  xgroupDestroyCommand,
  xgroupSetidCommand,
} from './groups.ts';
import { producerCommand } from './idempotence.ts';
import { xinfoConsumersCommand, xinfoGroupsCommand, xinfoStreamCommand } from './info.ts';
import { xackCommand, xautoclaimCommand, xclaimCommand, xpendingCommand } from './pending.ts';
import {
  xdelCommand,
  xlenCommand,
  xrangeCommand,
  xrevrangeCommand,
  xsetidCommand,
} from './range.ts';
import { xreadCommand, xreadgroupCommand } from './read.ts';
import { xnackCommand } from './release.ts';

export const STREAMS: DataHandlers<'streams'> = {
  xadd: xaddCommand,
  xtrim: xtrimCommand,
  xlen: xlenCommand,
  xrange: xrangeCommand,
  xrevrange: xrevrangeCommand,
  xdel: xdelCommand,
  xdelex: xdelexCommand,
  xackdel: xackdelCommand,
  xnack: xnackCommand,
  xcfgset: producerCommand,
  xidmprecord: producerCommand,
  xsetid: xsetidCommand,
  xread: xreadCommand,
  xreadgroup: xreadgroupCommand,
  xack: xackCommand,
  xpending: xpendingCommand,
  xclaim: xclaimCommand,
  xautoclaim: xautoclaimCommand,
  'xgroup|create': xgroupCreateCommand,
  'xgroup|setid': xgroupSetidCommand,
  'xgroup|destroy': xgroupDestroyCommand,
  'xgroup|createconsumer': xgroupCreateconsumerCommand,
  'xgroup|delconsumer': xgroupDelconsumerCommand,
  'xinfo|stream': xinfoStreamCommand,
  'xinfo|groups': xinfoGroupsCommand,
  'xinfo|consumers': xinfoConsumersCommand,
};
