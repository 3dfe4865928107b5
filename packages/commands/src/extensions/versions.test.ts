import { describe, expect, test } from 'vitest';
import { bulk, follow, payloadOf, startWith } from '../../test/support/extension-node.ts';
import { LENIENT_NOTES, NOTES } from '../../test/support/notes-extension.ts';
import { tally } from '../../test/support/tally-extension.ts';
import { DatasetCheck } from '../dataset/check.ts';
import { DatasetWriter } from '../dataset/writer.ts';
import { announcedNames } from '../extended-commands.ts';

const LACK = 'lacks the type tally-typ in version 2';

function fileOf({ node: { keyspace }, commands }, meanwhile = () => undefined) {
  const writer = new DatasetWriter(commands.types, keyspace.databases, keyspace.collections);
  meanwhile();
  while (writer.step(100));
  const parts = [];
  while (writer.length > 0) parts.push(writer.take());
  return Buffer.concat(parts);
}

describe.each([
  [0, '1'],
  [1, '1'],
  [1, '500'],
])('a value of version %i with %s pads', (version, pads) => {
  test('keeps its version at a later node until that edits it', () => {
    const [old, later] = [startWith(tally(version)), startWith(tally(2))];
    const check = () => new DatasetCheck(old.commands.types, 1).push(fileOf(later));
    const sendBack = () =>
      old.client.run('RESTORE', 'back', '0', payloadOf(later.client.run('DUMP', 'k')), 'REPLACE');
    for (const count of [1, 2]) {
      old.client.run('TALLY.ADD', 'k', pads);
      follow(later.node, old.fed.splice(0));
      expect(later.client.run('TALLY.GET', 'k')).toBe(`:${count}\r\n`);
    }
    expect(later.node.keyspace.collections.blocks.hasUnkeyedValues).toBe(false);
    expect(check).not.toThrow();
    expect(sendBack()).toBe('+OK\r\n');

    expect(later.client.run('TALLY.REPEATABLE', 'k')).toBe(':3\r\n');
    expect(later.client.run('TALLY.REPEATABLE', 'k')).toBe(':4\r\n');
    expect(later.fed.at(-1).slice(0, 7).join(' ')).toBe(
      'SLOTMESH.PATCH k tally tally-typ@2 COMPLETE 0 8',
    );
    expect(check).toThrow(LACK);
    expect(sendBack()).toContain(LACK);
  });
});

test('a wrong upgrade fails the command, and keeps the old value', () => {
  const [old, later] = [startWith(tally(1)), startWith(tally(2, { upgrade() {} }))];
  old.client.run('TALLY.ADD', 'k');
  follow(later.node, old.fed);
  expect(later.client.run('TALLY.ADD', 'k')).toContain('that upgrade has made from version 1');
  expect(later.client.run('DUMP', 'k')).toBe(old.client.run('DUMP', 'k'));
});

test('edits of an old layout are not applied to a value that a repeated command has upgraded', () => {
  const [old, later] = [startWith(tally(0)), startWith(tally(2))];
  for (const name of ['TALLY.REPEATABLE', 'TALLY.ADD']) old.client.run(name, 'k');
  expect(follow(later.node, old.fed)[1]).toContain('First deploy the old layout with a version');
  expect(later.client.run('TALLY.GET', 'k')).toBe(':1\r\n');
});

test('a server that knows no versions refuses the extension', () => {
  expect([tally(0).apiVersion, tally(1).apiVersion]).toEqual([1, 2]);
});

describe('members of its own in an extension for 0.4.0', () => {
  const upgrade = (_value: unknown, _from: unknown) => expect.unreachable();

  test.each([
    { version: '1.2.0' },
    { version: '2', upgrade },
    { version: 20240101, upgrade },
    { version: 1.5 },
    { version: null },
    { upgrade },
    { version: 2, upgrade: 'by hand' },
    { version: 2, upgrade: (value: unknown) => value },
  ])('%o keeps the stored values', (members) => {
    function isValid(this: { version?: unknown }) {
      return this.version === members.version;
    }
    const extension = tally(0, { ...members, isValid });
    const [old, own] = [startWith(tally(0)), startWith(extension)];
    for (const name of ['TALLY.REPEATABLE', 'TALLY.ADD']) old.client.run(name, 'k');
    follow(own.node, old.fed);
    expect(own.client.run('TALLY.ADD', 'k')).toBe(':3\r\n');
    const hasLayout = members.version === 2;
    expect(extension.apiVersion).toBe(hasLayout ? 2 : 1);
    for (const text of [
      own.client.run('INFO', 'modules'),
      announcedNames(extension),
      own.fed.at(-1),
    ])
      expect(String(text).includes('tally-typ@')).toBe(hasLayout);
  });

  test.each([[{ trim: true }], [null], ['all'], [[{}, 'two words']]])(
    'features: %j',
    (features) => {
      expect(announcedNames({ ...tally(0), features: features as never })).toEqual(['tally']);
    },
  );
});

describe('a value that its type refuses', () => {
  const BAD = Uint8Array.of(0xff);

  test('is taken neither from a stream nor from a snapshot', () => {
    const [source, strict] = [startWith(LENIENT_NOTES), startWith(NOTES)];
    const text = 'x'.repeat(500);
    for (const [key, added] of [
      ['a', text],
      ['a', BAD],
      ['b', BAD],
    ])
      source.client.run('NOTE.EDIT', key, '0', '0', added);
    expect(follow(strict.node, source.fed).map((reply) => reply.includes('isValid'))).toEqual([
      false,
      true,
      true,
    ]);
    expect([strict.client.run('NOTE.GET', 'a'), strict.client.run('DBSIZE')]).toEqual([
      bulk(text),
      ':1\r\n',
    ]);
    expect(() => new DatasetCheck(strict.commands.types, 1).push(fileOf(source))).toThrow(
      'cannot be loaded',
    );
  });

  test('fails the save by its key if it was too large for the check after its edit', () => {
    const started = startWith(NOTES);
    const { client } = started;
    client.run('NOTE.EDIT', 'large', '0', '0', 'x'.repeat(200_000));
    expect(client.run('NOTE.EDIT', 'large', '0', '0', BAD)).toBe('*1\r\n:200001\r\n');
    const mend = () => expect(client.run('NOTE.EDIT', 'large', '0', '1', '')[0]).toBe('*');
    expect(() => fileOf(started, mend)).toThrow('the key "large" cannot be saved: isValid');
    expect(() => fileOf(started)).not.toThrow();
  });
});
