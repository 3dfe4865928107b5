// Hot path: per command; bench in apps/node/bench/bloom.bench.ts. The commands that create filters, add items and look for them.

import {
  arg,
  type Command,
  CommandError,
  defineCommand,
  type Key,
  type Reply,
  reply,
  type Value,
  type WritableKey,
  type WritableValue,
} from '@slotmesh/extension';
import { add, type FilterSettings, initialize, mayContain } from '../filter.ts';
import { FILTER, notFound } from '../filter-type.ts';
import { hasOption, Option } from '../layout.ts';
import { DEFAULTS, parseInsert, parseReserve } from './settings.ts';
import { fail } from './words.ts';

/** As in RedisBloom, replicas get the command itself, and there is no notification. */
export const WRITE = { isDeterministic: true, event: null } as const;

export const ITEM_COMMANDS: readonly Command[] = [
  defineCommand({
    name: 'bf.reserve',
    summary: 'Creates an empty Bloom filter. The options are EXPANSION factor, or NONSCALING.',
    args: {
      key: arg.writableKey(),
      errorRate: arg.bytes(),
      capacity: arg.bytes(),
      options: arg.optional(arg.many(arg.bytes())),
    },
    ...WRITE,
    isFast: true,
    run(args) {
      const settings = parseReserve(args);
      if (args.key.edit(FILTER) !== null) fail('ERR item exists');
      create(args.key, settings);
      return reply.status('OK');
    },
  }),
  defineCommand({
    name: 'bf.add',
    summary: 'Adds an item to a Bloom filter, which is created if necessary.',
    args: { key: arg.writableKey(), item: arg.bytes() },
    ...WRITE,
    run({ key, item }, call) {
      const filter = key.edit(FILTER) ?? create(key, DEFAULTS);
      // RedisBloom also replicates the command that has found its filter full.
      return add(filter, item) ?? (call.isReplayed ? false : fullError(filter));
    },
  }),
  defineCommand({
    name: 'bf.madd',
    summary: 'Adds items to a Bloom filter, which is created if necessary.',
    args: { key: arg.writableKey(), items: arg.many(arg.bytes()) },
    ...WRITE,
    run: ({ key, items }) => addAll(key.edit(FILTER) ?? create(key, DEFAULTS), items),
  }),
  defineCommand({
    name: 'bf.insert',
    summary:
      'Adds the items after the word ITEMS. The options before it are CAPACITY count, ERROR rate, EXPANSION factor, NONSCALING and NOCREATE.',
    args: { key: arg.writableKey(), options: arg.many(arg.bytes()), item: arg.bytes() },
    ...WRITE,
    run({ key, options, item }) {
      const { settings, items } = parseInsert([...options, item]);
      return addAll(key.edit(FILTER) ?? create(key, settings ?? notFound()), items);
    },
  }),
  defineCommand({
    name: 'bf.exists',
    summary: 'Returns whether an item may be in a Bloom filter.',
    args: { key: arg.key(), item: arg.bytes() },
    run({ key, item }) {
      const filter = filterOrNull(key);
      return filter !== null && mayContain(filter, item);
    },
  }),
  defineCommand({
    name: 'bf.mexists',
    summary: 'Returns for each item whether it may be in a Bloom filter.',
    args: { key: arg.key(), items: arg.many(arg.bytes()) },
    run({ key, items }) {
      const filter = filterOrNull(key);
      return items.map((item) => filter !== null && mayContain(filter, item));
    },
  }),
];

function create(key: WritableKey, settings: FilterSettings): WritableValue {
  const filter = key.create(FILTER);
  initialize(filter, settings);
  return filter;
}

/** A key of another type contains no item, and is no error. */
function filterOrNull(key: Key): Value | null {
  return key.type === FILTER.name ? key.read(FILTER) : null;
}

/** The items before an error stay in the filter. The error of a non-scaling one ends the reply. */
function addAll(filter: WritableValue, items: readonly Uint8Array[]): Reply {
  const replies: Reply[] = [];
  let error: CommandError | null = null;
  for (const item of items) {
    const isNew = add(filter, item);
    if (isNew === null) error ??= fullError(filter);
    replies.push(isNew ?? error);
    if (isNew === null && hasOption(filter, Option.nonScaling)) break;
  }
  return replies;
}

function fullError(filter: Value): CommandError {
  return new CommandError(
    hasOption(filter, Option.nonScaling)
      ? 'ERR non scaling filter is full'
      : 'ERR problem inserting into filter',
  );
}
