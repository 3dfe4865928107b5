// An extension for tests: notes are texts that can be edited at any position.

import { arg, CommandError, defineCommand, defineExtension } from '@slotmesh/extension';

export const NOTE = { name: 'test-note', isValid: (value) => !value.slice().includes(0xff) };

const edits = arg.many(
  arg.group({
    key: arg.writableKey(),
    start: arg.integer(),
    end: arg.integer(),
    text: arg.bytes(),
  }),
);

function edit(args) {
  return args.edits.map(({ key, start, end, text }) => {
    const value = key.edit(NOTE) ?? key.create(NOTE);
    if (end > value.length) throw new CommandError('ERR beyond the end');
    value.splice(start, end, text);
    return value.length;
  });
}

export const NOTES = defineExtension({
  name: 'notes',
  category: 'notes',
  types: [NOTE],
  commands: [
    defineCommand({ name: 'note.edit', args: { edits }, run: edit }),
    defineCommand({ name: 'note.repeatable', args: { edits }, isDeterministic: true, run: edit }),
    defineCommand({
      name: 'note.get',
      args: { key: arg.key() },
      run: ({ key }) => key.read(NOTE)?.slice() ?? null,
    }),
  ],
});

/** The same without a check, to write values that the notes refuse. */
export const LENIENT_NOTES = { ...NOTES, types: [{ name: NOTE.name }] };
