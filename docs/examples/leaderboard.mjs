import { arg, CommandError, defineCommand, defineExtension } from 'slotmesh/extension';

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
    if (total < 0) throw new CommandError('ERR not enough points'); // undoes both writes
    return { played, total, rank: execute('ZREVRANK', ranks, player) };
  },
});

export default defineExtension({ name: 'board', commands: [score] });
