// An extension for tests in several versions. A tally is an integer up to version 1, and a double from version 2 on.

import { arg, defineExtension } from '@slotmesh/extension';

/** So that an edit is shorter than the value. */
const PADDING_BYTES = 200;

function upgrade(old, value) {
  value.resize(old.length + 4);
  value.setFloat64(0, old.getUint32(0));
}

export function tally(version, facts = {}) {
  const [layout, width] = version < 2 ? ['Uint32', 4] : ['Float64', 8];
  const type = {
    name: 'tally-typ',
    isValid: (value) => value.length % PADDING_BYTES === width,
    ...(version > 0 && { version }),
    ...(version > 1 && { upgrade }),
    ...facts,
  };
  const args = { key: arg.writableKey(), pads: arg.optional(arg.integer()) };
  const run = ({ key, pads = 1 }) => {
    const value = key.edit(type) ?? key.create(type, width + pads * PADDING_BYTES);
    value[`set${layout}`](0, value[`get${layout}`](0) + 1);
    return value[`get${layout}`](0);
  };
  const commands = [
    { name: 'tally.add', args, run },
    { name: 'tally.repeatable', args, run, isDeterministic: true },
    {
      name: 'tally.get',
      args: { key: arg.key() },
      run: ({ key }) => key.read(type)?.[`get${layout}`](0) ?? null,
    },
  ];
  return defineExtension({ name: 'tally', version, types: [type], commands });
}
