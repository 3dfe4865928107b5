import type { DataHandlers } from '../../data/context.ts';
import { zaddCommand, zincrbyCommand } from './adding.ts';
import { combineCommand, storeCommand, zintercardCommand } from './combining.ts';
import {
  rankCommand,
  zcardCommand,
  zmscoreCommand,
  zremCommand,
  zscoreCommand,
} from './members.ts';
import { bzmoveCommand, zmoveCommand, zmovememberCommand } from './moves.ts';
import { blockingPopCommand, multiplePopCommand, popCommand } from './popping.ts';
import { countCommand, rangeCommand, removeRangeCommand, zrangestoreCommand } from './ranges.ts';
import { zrandmemberCommand, zscanCommand } from './sampling.ts';

export const SORTED_SETS: DataHandlers<'sortedSets'> = {
  zadd: zaddCommand,
  zincrby: zincrbyCommand,
  zrem: zremCommand,
  zcard: zcardCommand,
  zscore: zscoreCommand,
  zmscore: zmscoreCommand,
  zrank: rankCommand(false),
  zrevrank: rankCommand(true),
  zcount: countCommand('score'),
  zlexcount: countCommand('name'),
  zrange: rangeCommand(null, null),
  zrangestore: zrangestoreCommand,
  zrevrange: rangeCommand('rank', true),
  zrangebyscore: rangeCommand('score', false),
  zrevrangebyscore: rangeCommand('score', true),
  zrangebylex: rangeCommand('name', false),
  zrevrangebylex: rangeCommand('name', true),
  zremrangebyrank: removeRangeCommand('rank', 'zremrangebyrank'),
  zremrangebyscore: removeRangeCommand('score', 'zremrangebyscore'),
  zremrangebylex: removeRangeCommand('name', 'zremrangebylex'),
  zpopmin: popCommand('min'),
  zpopmax: popCommand('max'),
  bzpopmin: blockingPopCommand('min'),
  bzpopmax: blockingPopCommand('max'),
  zmpop: multiplePopCommand(1),
  bzmpop: multiplePopCommand(2),
  zmove: zmoveCommand,
  bzmove: bzmoveCommand,
  zmovemember: zmovememberCommand,
  zrandmember: zrandmemberCommand,
  zscan: zscanCommand,
  zunion: combineCommand('union'),
  zinter: combineCommand('inter'),
  zdiff: combineCommand('diff'),
  zunionstore: storeCommand('union'),
  zinterstore: storeCommand('inter'),
  zdiffstore: storeCommand('diff'),
  zintercard: zintercardCommand,
};
