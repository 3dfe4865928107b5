// The workload follows the command table. A command that it cannot make succeed needs a line in `workload/values.ts`.

import { ReplyError } from '@slotmesh/resp';
import { beforeAll, expect, test } from 'vitest';
import { PlainServer } from '../../src/judge/plain-server.ts';
import { stream } from '../../src/random.ts';
import { DATA_COMMANDS, groupOf, TYPES } from '../../src/workload/catalog.ts';
import { makeCommand } from '../../src/workload/command-maker.ts';
import { EXTENSION_TYPES } from '../../src/workload/extension-commands.ts';
import { bodyOf } from '../../src/workload/operation.ts';
import { OperationMaker } from '../../src/workload/operation-maker.ts';
import { SlotKeys } from '../../src/workload/slot-keys.ts';
import { Values } from '../../src/workload/values.ts';

const NOW_MS = 1_700_000_000_000;
const ROUNDS = 80;
/** The first needs an eviction policy that counts accesses. The server takes the others only from its primary. */
const ALWAYS_FAILS = ['object|freq', 'xcfgset', 'xidmprecord'];

const [keys] = new SlotKeys(7, [...TYPES, ...EXTENSION_TYPES]).byDatabase;
let model: PlainServer;
beforeAll(() => {
  model = new PlainServer();
});

test('every command with keys succeeds at times', () => {
  const dice = stream(1, 'commands');
  const values = new Values(dice, () => NOW_MS);
  const failing = new Map(DATA_COMMANDS.map(({ fullName }) => [fullName, '']));
  for (let round = 0; round < ROUNDS; round++) {
    // Typeless commands move values to the keys of other types.
    if (round % 8 === 0) model.call(['FLUSHALL'], NOW_MS);
    const commands = DATA_COMMANDS.filter((one) => round % 8 > 5 || groupOf(one) !== 'generic');
    for (const command of dice.shuffle(commands)) {
      const { words } = makeCommand(command, keys, values);
      const reply = model.callWithoutBlocking(words, NOW_MS, 2);
      values.learn(command, reply);
      if (!(reply instanceof ReplyError)) failing.delete(command.fullName);
      else if (failing.has(command.fullName))
        failing.set(command.fullName, `${words}: ${reply.message}`);
    }
  }
  for (const name of ALWAYS_FAILS) failing.delete(name);
  expect(DATA_COMMANDS.length).toBeGreaterThan(180);
  expect(failing).toEqual(new Map());
});

test('every command of the bundled extensions has a template', () => {
  const names = model.call(
    ['COMMAND', 'LIST', 'FILTERBY', 'PATTERN', '[jb]*.*'],
    NOW_MS,
  ) as string[];
  const drawn = DATA_COMMANDS.flatMap(({ facts }) => (facts.module ? facts.name : []));
  expect(drawn.sort()).toEqual(names.filter((name) => !name.startsWith('json.debug')).sort());
});

test('commands come alone, in transactions and in every kind of script', () => {
  const dice = stream(1, 'operations');
  const mix = { types: TYPES, transactions: 0.3, scripts: 0.5, slowScripts: 0, slowMsMax: 0 };
  const values = new Values(dice, () => NOW_MS);
  const maker = new OperationMaker(mix, values, model.digests);
  const line = model.connect();
  const forms = new Set<string>();
  for (let i = 0; i < 2000; i++) {
    const operation = maker.make(keys);
    const { calls, isTransaction, watched } = operation;
    const [{ script, command }] = calls;
    if (isTransaction) forms.add(watched.length > 0 ? 'watch' : 'multi');
    else if (script === null) forms.add('alone');
    else if (Array.isArray(model.send(line, bodyOf(operation), NOW_MS)[0])) {
      const isDeclared = calls[0].keys.every((key) => script.declaredKeys.includes(key));
      forms.add(command.fullName).add(isDeclared ? 'declared' : 'undeclared');
    }
  }
  const scripts = ['eval', 'evalsha', 'fcall'].flatMap((name) => [name, `${name}_ro`]);
  expect(forms).toEqual(new Set(['alone', 'multi', 'watch', 'declared', 'undeclared', ...scripts]));
});
