import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { parseToolOptions } from '../src/options.ts';

const parse = (line: string, password?: string) =>
  parseToolOptions(line.split(' '), { REDISCLI_AUTH: password });

it('reads the options of each command', () => {
  expect(parse('check [::1]:7000 --json')).toMatchObject({
    command: { name: 'check' },
    isJson: true,
    coordinator: { seeds: [{ host: '::1', port: 7000 }] },
  });
  expect(
    parse('rebalance h:1 --strategy even --weight a=0 --weight h:2=1.5 --skip-empty --slots-max 9'),
  ).toMatchObject({
    command: {
      strategy: 'even',
      weights: new Map([
        ['a', 0],
        ['h:2', 1.5],
      ]),
      useEmptyPrimaries: false,
      slotsMax: 9,
    },
    isConfirmed: false,
  });
  expect(parse('move h:1 --from a --to b --slots 5,7-9 --yes')).toMatchObject({
    command: { from: 'a', to: 'b', slots: SlotSet.of(5, 7, 8, 9) },
    isConfirmed: true,
  });
  expect(parse('fix --abandon-unreachable h:1 --dry-run')).toMatchObject({
    command: { abandonUnreachable: true },
    isDryRun: true,
  });
  expect(parse('fix --help')).toBeNull();
});

it('reads limits and credentials', () => {
  const limits = '--keys-per-migrate 5 --keys-per-second 100 --slots-at-once 2 --time-limit 1.5';
  expect(parse(`fix h:1 ${limits} --user me --pass secret --replace-keys`)?.coordinator).toEqual({
    seeds: [{ host: 'h', port: 1 }],
    keysPerMigrate: 5,
    keysPerSecond: 100,
    slotsAtOnce: 2,
    timeLimitMs: 1500,
    credentials: { user: 'me', password: 'secret' },
    replaceKeys: true,
  });
  expect(parse('check h:1', 'from the environment')?.coordinator.credentials).toEqual({
    password: 'from the environment',
  });
});

it('takes URLs and the flags of redis-cli', () => {
  const expected = { seeds: [{ host: 'h', port: 1 }], credentials: { user: 'me', password: 'p@' } };
  for (const line of [
    'check redis://me:p%40@h:1/0',
    'check -u valkey://me:p%40@h:1',
    '-c -h h -p 1 --user me -a p@ --no-auth-warning check',
  ]) {
    expect(parse(line)?.coordinator).toMatchObject(expected);
  }
  expect(parse('check -h')).toBeNull();
});

it.each([
  ['check redis://h/1', 'check concerns whole nodes: leave out the database'],
  ['check h:1 redis://:secret@h:2', 'unknown argument redis://***@h:2'],
  ['check h:1 -p 2', 'give the node either as an address or with flags'],
  ['check', 'check needs the address of a node: host:port'],
  ['check h', 'h is not an address: give host:port'],
  ['check h:1 h:2', 'unknown argument h:2'],
  ['check h:1 --wrong', "Unknown option '--wrong'"],
  ['check h:1 --slots 5', '--slots is an option of move, not of check'],
  ['move h:1 --from a --slots 5', 'move needs --from, --to and --slots'],
  ['move h:1 --from a --to b --slots 5-x', "--slots: '5-x' is neither a slot nor a range of slots"],
  ['rebalance h:1 --strategy best', '--strategy must be even, weighted or adaptive, not best'],
  ['rebalance h:1 --weight a', '--weight must be NODE=NUMBER, not a'],
  ['fix h:1 --time-limit soon', '--time-limit must be a number, not soon'],
  ['fix h:1 --user me', '--user needs --pass'],
])('refuses "%s"', (line, message) => {
  expect(() => parse(line)).toThrow(expect.objectContaining({ code: 'USAGE', message }));
});
