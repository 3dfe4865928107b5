// C20, in a cluster at rest. A client of a second proxy changes between databases and restricted users. Each of its commands must be
// answered as a plain server answers it, or be refused with the reason and have no effect.

import { ReplyError } from '@slotmesh/resp';
import { drawLimits } from '../configuration/draws.ts';
import { ask } from '../judge/audit.ts';
import { PlainServer } from '../judge/plain-server.ts';
import { meaningOf, textOf } from '../judge/replies.ts';
import type { Dice } from '../random.ts';
import type { Story } from '../story.ts';
import { commandNamed } from '../workload/catalog.ts';
import { drawProxySettings, PROXIES, startProxy } from './proxy.ts';
import type { Surroundings } from './surroundings.ts';

const SECOND_PROXY = PROXIES[1];
const VISITS = 12;
const KEYS = ['app:a', 'app:b{app:a}', 'app:c{c}', '__db1__:app:a'];
/** The last two need nodes with several databases. */
const USERS = ['+@all', '+@read +select', '+@all db=0', '+@all db=0 (~* +@read +select db=1)'];
/** `$` stands for a key, `#` for a database, and `?` for a value. */
const COMMANDS = `SET $ ?,SET $ ?,APPEND $ ?,GET $,MGET $ $,MSET $ ? $ ?,DEL $ $,RENAME $ $,MOVE $ #,COPY $ $ DB #,KEYS *,DBSIZE,FLUSHDB`;
/** Calls its arguments, with the declared keys in their places. */
const SCRIPT = `for i, word in ipairs(ARGV) do if word:find('app:') then ARGV[i] = table.remove(KEYS, 1) end end
  return redis.call(unpack(ARGV))`;
const REASONS = /^CROSSSLOT|through the proxy|--prefix-databases|--cross-slot|DB index is out/;
/** A tiny memory budget refuses a script, and the proxy cannot repeat it behind a later command. */
const OVER_BUDGET = /^OOM not enough working memory|^TRYAGAIN slot \d+ refused/;

export function* auditTenants(parts: Surroundings): Story {
  const { world, fail, wallMs } = parts;
  const dice = world.dice('configuration/tenants');
  const { databases = 1 } = world.options;
  const settings = drawProxySettings(dice);
  const isEmulated = settings.crossSlot && settings.prefixDatabases;
  const numbers = isEmulated || databases > 1 ? ['0', '1'] : ['0'];
  const users = settings.passLogin ? USERS.slice(0, databases > 1 ? 4 : 2) : [];
  const setUp = users.map((rules, i) => `ACL SETUSER user${i} on >secret ~* ${rules}`.split(' '));
  const logIn = (i: number) => (users.length > 0 ? [['AUTH', `user${i}`, 'secret']] : []);
  const model = new PlainServer();
  const line = model.connect();
  for (const words of setUp) {
    model.call(words, wallMs());
    for (const node of world.nodes) node.send([words]);
  }
  startProxy(world, settings, SECOND_PROXY);
  const visit = (): string[][] => [
    ['SELECT', dice.pick(numbers)],
    ['SET', dice.pick(KEYS), 'new'],
    ...logIn(dice.below(users.length || 1)),
    ...[1, 2, 3].map(() => drawCommand(dice, numbers, isEmulated === true)),
    ...logIn(0),
    ...numbers.flatMap((number) => [['SELECT', number], ...KEYS.map((key) => ['GET', key])]),
  ];
  const commands = [...logIn(0), ['FLUSHALL'], ...Array.from({ length: VISITS }, visit).flat()];
  const replies = yield* ask(parts, SECOND_PROXY, commands);
  const reasons = drawLimits(world.options).memoryBudgetBytes ? [REASONS, OVER_BUDGET] : [REASONS];
  for (const [i, words] of commands.entries()) {
    const reply = replies[i];
    world.exchanged(null, 'tenant', () => `${textOf(words)} gives ${textOf(reply)}`);
    if (reply instanceof ReplyError && reasons.some((one) => one.test(reply.message))) continue;
    const [expected] = model.send(line, [words], wallMs());
    const [is, was] = [reply, expected].map((one) => {
      return one instanceof ReplyError ? '-' : meaningOf(commandNamed(words[0].toLowerCase()), one);
    });
    if (is !== was) fail('C20', `${textOf(words)} gives ${textOf(reply)}, not ${textOf(expected)}`);
  }
}

function drawCommand(dice: Dice, numbers: readonly string[], isEmulated: boolean): string[] {
  const values: Record<string, readonly string[]> = { $: KEYS, '#': numbers, '?': [...'uvwxyz'] };
  const template = dice.pick(COMMANDS.split(',')).split(' ');
  const words = template.map((word) => dice.pick(values[word] ?? [word]));
  // A script sees the keys of one node only.
  if (!isEmulated || words[0] === 'KEYS' || dice.chance(0.6) || words[0] === 'DBSIZE') return words;
  const keys = words.filter((word) => KEYS.includes(word));
  if (keys.length === 0) keys.push(KEYS[2]);
  return ['EVAL', SCRIPT, `${keys.length}`, ...keys, ...words];
}
