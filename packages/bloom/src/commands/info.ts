// The commands that describe a filter.

import {
  arg,
  type Command,
  defineCommand,
  type Reply,
  reply,
  type Value,
} from '@slotmesh/extension';
import { FILTER, notFound } from '../filter-type.ts';
import { totalOf } from '../layer.ts';
import { EXPANSION_AT, hasOption, layersOf, Option } from '../layout.ts';
import { fail, wordOf, wrongArity } from './words.ts';

/** What RedisBloom adds to the bitmaps for the size in BF.INFO. MEMORY USAGE has our own size. */
const FILTER_OVERHEAD_BYTES = 32;
const LAYER_OVERHEAD_BYTES = 64;

export const INFO_COMMANDS: readonly Command[] = [
  defineCommand({
    name: 'bf.card',
    summary: 'Returns the number of items that a Bloom filter has taken as new.',
    args: { key: arg.key() },
    isFast: true,
    run({ key }) {
      const filter = key.read(FILTER);
      return filter === null ? 0 : totalOf(layersOf(filter), 'items');
    },
  }),
  defineCommand({
    name: 'bf.info',
    summary:
      'Returns the CAPACITY, SIZE, FILTERS, ITEMS and EXPANSION of a Bloom filter, or one of them.',
    args: { key: arg.key(), field: arg.optional(arg.many(arg.bytes())) },
    isFast: true,
    run({ key, field = [] }, { protocol }) {
      if (field.length > 1) wrongArity('bf.info');
      let facts = factsOf(key.read(FILTER) ?? notFound());
      if (field.length === 1) {
        facts = [
          facts.find(([word]) => word === wordOf(field[0])) ?? fail('Invalid information value'),
        ];
        if (protocol === 2) return facts.map(([, , value]) => value);
      }
      return new Map(facts.map(([, title, value]) => [reply.status(title), value]));
    },
  }),
  defineCommand({
    name: 'bf.debug',
    summary: 'Describes each layer of a Bloom filter.',
    args: { key: arg.key() },
    run({ key }) {
      const filter = key.read(FILTER) ?? notFound();
      const width = hasOption(filter, Option.wideHashes) ? 64 : 32;
      const layers = layersOf(filter);
      const lines = layers.map(
        ({ bytes, bits, probes, capacity, items, errorRate }) =>
          `bytes:${bytes} bits:${bits} hashes:${probes} hashwidth:${width} capacity:${capacity} size:${items} ratio:${formatRate(errorRate)}`,
      );
      return [`size:${totalOf(layers, 'items')}`, ...lines];
    },
  }),
];

function factsOf(filter: Value): [word: string, title: string, value: Reply][] {
  const layers = layersOf(filter);
  const count = layers.length;
  const size = FILTER_OVERHEAD_BYTES + count * LAYER_OVERHEAD_BYTES + totalOf(layers, 'bytes');
  const expansion = hasOption(filter, Option.nonScaling) ? null : filter.getUint32(EXPANSION_AT);
  return [
    ['capacity', 'Capacity', totalOf(layers, 'capacity')],
    ['size', 'Size', size],
    ['filters', 'Number of filters', count],
    ['items', 'Number of items inserted', totalOf(layers, 'items')],
    ['expansion', 'Expansion rate', expansion],
  ];
}

/** As C's `%g`: six digits. C rounds a tie to the even digit, and JavaScript rounds it up. */
function formatRate(rate: number): string {
  const tie = /^(\d\.\d{4}[02468])50+(e.*)$/.exec(rate.toExponential(40));
  const rounded = tie === null ? rate.toExponential(5) : tie[1] + tie[2];
  if (Number(rounded) >= 1e-4) return String(Number(rounded));
  return rounded.replace(/\.?0*e-(\d+)/, (_, exponent: string) => `e-${exponent.padStart(2, '0')}`);
}
