// ACL DRYRUN for random pairs of rules and commands, compared with the real servers. DRYRUN_PAIRS=100000 runs more of them.

import { ACL_CATEGORIES, type Command } from '@slotmesh/command-table';
import { expect, test } from 'vitest';
import {
  describeWithNewerServers,
  VALKEY_9,
} from '../../../../../scripts/testing/newer-servers.ts';
import { startRedis } from '../../../../../scripts/testing/real-redis.ts';
import { Dice, randomCommand } from '../../../test/support/random-arguments.ts';
import { TestNode } from '../../../test/support/test-node.ts';
import { ourReplies, realReplies } from '../../../test/support/transcript.ts';
import { SERVED_COMMANDS } from '../../served-commands.ts';

const PAIRS = Number(process.env.DRYRUN_PAIRS ?? 4000);
const COMMANDS_PER_USER = 10;

const NAMES = ['a', 'a:1', 'a:2', 'ab', 'b:1', 'b', '', '*', 'a*', '0', '1', '2', '16'];
const PATTERNS = ['a*', 'a:?', '[ab]*', '[^a]*', '*1', 'b', '\\*', '', '[0-9]'];

/** Valkey 9.1.0 does not check all databases that these use: see databases.ts in `@slotmesh/acl`. */
const STRICTER_ON_DATABASES = ['move', 'copy', 'cluster|flushslot'];
/** These need both permissions for their keys: see command-catalog.ts there. Valkey differs from Redis in HGETEX. */
const STRICTER_ON_ACCESS = ['xreadgroup', 'xclaim', 'xautoclaim', 'hgetex'];

function randomPermissions(
  dice: Dice,
  commands: readonly Command[],
  hasDatabases: boolean,
): string[] {
  const splitsAccess = !commands.some(({ fullName }) => STRICTER_ON_ACCESS.includes(fullName));
  const commandRule = (): string => {
    const { fullName, parent, subcommands } = dice.pick(commands);
    const sign = dice.pick(['+', '+', '-']);
    const kind = dice.below(8);
    if (kind === 0 && parent === null && subcommands === null)
      return `+${fullName}|${dice.pick(['a', 'A:1', '0'])}`;
    if (kind === 1) return sign + (parent?.fullName ?? fullName).toUpperCase();
    return kind < 5 ? sign + fullName : `${sign}@${dice.pick(ACL_CATEGORIES)}`;
  };
  const keyRule = () =>
    dice.pick(['~', '~', '%rw~', ...(splitsAccess ? ['%R~', '%W~'] : [])]) + dice.pick(PATTERNS);
  return [
    ...dice.pick([['+@all'], ['allcommands'], []]),
    ...dice.some(0, 5, commandRule),
    ...dice.some(0, 3, keyRule),
    ...dice.pick([[], [], [], [], [], ['allkeys'], splitsAccess ? ['%R~*'] : [], ['resetkeys']]),
    ...dice.some(0, 2, () => `&${dice.pick(PATTERNS)}`),
    ...dice.pick([[], [], [], ['&*'], ['resetchannels']]),
    ...(hasDatabases ? dice.pick([[], ['db=0'], ['db=1,0'], ['db=2'], ['resetdbs']]) : []),
  ];
}

/** For each user: the command that makes it, its line, and dry runs. */
function randomLines(dice: Dice, known: readonly Command[], knowsDatabases: boolean): string[][] {
  const withKeys = known.filter(
    ({ keys, fullName }) => keys.length > 0 || /^p?(sub|pub)/.test(fullName),
  );
  return Array.from({ length: PAIRS / COMMANDS_PER_USER }, () => {
    const commands = Array.from({ length: COMMANDS_PER_USER }, () =>
      dice.pick(dice.pick([known, withKeys])),
    );
    const isStricter = commands.some(({ fullName }) => STRICTER_ON_DATABASES.includes(fullName));
    const hasDatabases = knowsDatabases && !isStricter && dice.below(3) === 0;
    const permissions = () => randomPermissions(dice, commands, hasDatabases);
    const selectors = dice.some(0, 2, () => `(${permissions().join(' ')})`);
    return [
      ['ACL', 'SETUSER', 'u', 'reset', ...permissions(), ...selectors],
      ['ACL', 'LIST'],
      ...commands.map((command) => [
        'ACL',
        'DRYRUN',
        'u',
        ...randomCommand(command, dice, () => dice.pick(NAMES)),
      ]),
    ];
  }).flat();
}

const withoutAlldbs = (reply: string): string =>
  reply.replaceAll('alldbs ', '').replace(/\$\d+\r\n/g, '');

describeWithNewerServers('ACL DRYRUN and ACL LIST', (real) => {
  test('answer as the real server for random rules and commands', {
    timeout: 600_000,
  }, async () => {
    const server = await startRedis({ command: real.command });
    const [list] = await realReplies(server.port, [['COMMAND', 'LIST']]);
    const theirNames = new Set(list.split('\r\n'));
    const known = SERVED_COMMANDS.table.all.filter(({ fullName }) => theirNames.has(fullName));
    const lines = randomLines(new Dice(1), known, real === VALKEY_9);
    const theirs = (await realReplies(server.port, lines)).map(withoutAlldbs);
    const ours = ourReplies(new TestNode(), lines).map(withoutAlldbs);
    await server.stop();

    const differences = new Map<string, string>();
    lines.forEach((line, i) => {
      // Some commands have options here that only the other server has.
      if (ours[i] === theirs[i] || (real !== VALKEY_9 && theirs[i].includes('wrong number')))
        return;
      const user = lines[i - (i % (COMMANDS_PER_USER + 2))].slice(4).join(' ');
      differences.set(
        line[3] ?? '',
        `${line.slice(3).join(' ')}\n  by ${user}\n  ours: ${ours[i]}  real: ${theirs[i]}`,
      );
    });
    expect([...differences.values()].join('')).toBe('');
    for (const outcome of ['+OK', "' command", "' key", "' channel"]) {
      expect(ours.filter((reply) => reply.includes(outcome)).length).toBeGreaterThan(PAIRS / 500);
    }
  });
});
