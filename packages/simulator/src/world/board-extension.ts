// An extension of all simulated nodes, whose handlers run ordinary commands. Its keys are drawn at random, so a call often meets the wrong
// type after its first write, and is undone.

import {
  arg,
  CommandError,
  defineCommand,
  defineExtension,
  type Extension,
} from '@slotmesh/extension';

const SCORE_MAX = 20;

const score = defineCommand({
  name: 'board.score',
  runsCommands: true,
  args: {
    ranks: arg.writableKey(),
    games: arg.writableKey(),
    player: arg.text(),
    points: arg.integer(),
  },
  run({ ranks, games, player, points }, { execute }) {
    const played = execute('HINCRBY', games, player, 1);
    const total = execute('ZINCRBY', ranks, points, player);
    if (total > SCORE_MAX) throw new CommandError('ERR the score is too high');
    return [played, total, execute('ZREVRANK', ranks, player)];
  },
});

const close = defineCommand({
  name: 'board.close',
  runsCommands: true,
  args: { ranks: arg.writableKey(), games: arg.writableKey() },
  run({ ranks, games }, { execute }) {
    games.delete();
    return execute('ZREMRANGEBYRANK', ranks, 0, 1);
  },
});

const top = defineCommand({
  name: 'board.top',
  runsCommands: true,
  args: { ranks: arg.key() },
  run: ({ ranks }, { executeBinary }) => executeBinary('ZREVRANGE', ranks, 0, 2, 'WITHSCORES'),
});

export const BOARD: Extension = defineExtension({ name: 'board', commands: [score, close, top] });
