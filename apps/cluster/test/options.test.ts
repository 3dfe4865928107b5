import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { parseToolOptions } from '../src/options.ts';

const parse = (line: string, password?: string) =>
  parseToolOptions(line.split(' '), { REDISCLI_AUTH: password });

it('reads the options of each command', async () => {
  expect(await parse('check [::1]:7000 --json')).toMatchObject({
    command: { name: 'check' },
    isJson: true,
    coordinator: { seeds: [{ host: '::1', port: 7000 }] },
  });
  expect(
    await parse(
      'rebalance h:1 --strategy even --weight a=0 --weight [::1]:2=1.5 --skip-empty --slots-max 9',
    ),
  ).toMatchObject({
    command: {
      strategy: 'even',
      weights: [
        [{ text: 'a', port: null }, 0],
        [{ hosts: ['::1'], port: 2 }, 1.5],
      ],
      useEmptyPrimaries: false,
      slotsMax: 9,
    },
    isConfirmed: false,
  });
  expect(await parse('move h:1 --from a --to b --slots 5,7-9 --yes')).toMatchObject({
    command: { from: { text: 'a' }, to: { text: 'b' }, slots: SlotSet.of(5, 7, 8, 9) },
    isConfirmed: true,
  });
  expect(await parse('fix --abandon-unreachable h:1 --dry-run')).toMatchObject({
    command: { abandonUnreachable: true },
    isDryRun: true,
  });
  expect(await parse('fix --help')).toBeNull();
});

it.each([
  ['create h:1 h:2 --replicas 1', { replicas: 1 }],
  ['add-node h:1 h:2', { address: { host: 'h', port: 2 }, replicaOf: null }],
  ['add-node -p 1 h:2 --replica', { address: { host: 'h', port: 2 }, replicaOf: 'any' }],
  ['add-node h:1 h:2 --replica-of ab', { replicaOf: { text: 'ab', port: null } }],
  ['remove-node h:1 localhost', { node: { hosts: expect.arrayContaining(['127.0.0.1']) } }],
  ['failover [::1]:1', { node: { hosts: ['::1'], port: 1 }, becomes: 'primary', mode: 'safe' }],
  ['failover h:1 --from ab --force', { node: { text: 'ab' }, becomes: 'replica', mode: 'force' }],
  ['scale h:1 --shards 4 --no-wait', { name: 'scale', shards: 4, waits: false }],
  ['automation h:1 pause', { name: 'automation', mode: 'pause' }],
  ['durable h:1 on', { name: 'durable', mode: 'on' }],
  ['durable h:1 accept-loss ab', { name: 'accept-loss', node: { text: 'ab' } }],
  ['recover h:1 --keep ab --discard cd', { keep: [{ text: 'ab' }], discard: [{ text: 'cd' }] }],
  ['create h:1 --replicas 2 --durable', { replicas: 2, durable: true }],
  ['check h:1', { hosts: true, machines: true, isPlacementStrict: false }],
  ['check h:1 --strict-placement', { hosts: true, machines: true, isPlacementStrict: true }],
  ['check h:1 --ignore-hosts', { hosts: false }],
  ['rebalance h:1 --watch --interval 5', { watch: { intervalMs: 5000, startPercent: 10 } }],
  ['call h:1 LRANGE list 0 -1 --json', { words: ['LRANGE', 'list', '0', '-1'], only: null }],
  ['call h:1 --only replicas -- ECHO --json', { words: ['ECHO', '--json'], only: 'replicas' }],
  ['import h:1 --from dump.rdb', { from: { path: 'dump.rdb' }, cutsOver: false }],
  ['import h:1 --abort', { from: undefined, aborts: true }],
  ['import h:1 --from old:2 --cut-over --stop-limit 0.5', { cutsOver: true, stopMsMax: 500 }],
  ['import h:1 -a ours --from old:2', { from: { address: { port: 2 }, credentials: undefined } }],
  ['import h:1 --from redis://u:p@old', { from: { credentials: { user: 'u', password: 'p' } } }],
  ['backup -p 1 folder', { folder: { path: 'folder' } }],
])('reads "%s"', async (line, command) => {
  expect(await parse(line)).toMatchObject({ command });
});

it('reads limits and credentials', async () => {
  const limits = '--keys-per-migrate 5 --keys-per-second 100 --slots-at-once 2 --time-limit 1.5';
  expect(
    (await parse(`fix h:1 ${limits} --user me --pass secret --replace-keys`))?.coordinator,
  ).toEqual({
    seeds: [{ host: 'h', port: 1 }],
    keysPerMigrate: 5,
    keysPerSecond: 100,
    slotsAtOnce: 2,
    timeLimitMs: 1500,
    credentials: { user: 'me', password: 'secret' },
    replaceKeys: true,
  });
  expect((await parse('check h:1', 'from the environment'))?.coordinator.credentials).toEqual({
    password: 'from the environment',
  });
});

it('takes URLs and the flags of redis-cli', async () => {
  const expected = { seeds: [{ host: 'h', port: 1 }], credentials: { user: 'me', password: 'p@' } };
  for (const line of [
    'check redis://me:p%40@h:1/0',
    'check -u valkey://me:p%40@h:1',
    '-c -h h -p 1 --user me -a p@ --no-auth-warning check',
  ]) {
    expect((await parse(line))?.coordinator).toMatchObject(expected);
  }
  expect(await parse('check -h')).toBeNull();
});

it.each([
  ['check redis://h/1', 'check concerns whole nodes: leave out the database'],
  ['check h:1 redis://:secret@h:2', 'unknown argument redis://***@h:2'],
  ['check h:1 -p 2', 'give the node either as an address or with flags'],
  ['check', 'check needs the address of a node: host:port'],
  ['check h', 'h is not an address: give host:port'],
  ['check h:1 h:2', 'unknown argument h:2'],
  ['check h:1 --wrong', "Unknown option '--wrong'"],
  ['check h:1 --slots 5', '--slots is an option of move, restore, not of check'],
  ['move h:1 --from a --slots 5', 'move needs --from, --to and --slots'],
  ['move h:1 --from a --to b --slots 5-x', "--slots: '5-x' is neither a slot nor a range of slots"],
  ['rebalance h:1 --strategy best', '--strategy must be even, weighted or adaptive, not best'],
  ['rebalance h:1 --weight a', '--weight must be NODE=NUMBER, not a'],
  ['fix h:1 --time-limit soon', '--time-limit must be a number, not soon'],
  ['create h:1 --replicas 1.5', '--replicas must be a whole number, not 1.5'],
  ['add-node h:1', 'add-node needs ADDRESS and the address of the new node'],
  ['remove-node h:1', 'remove-node needs ADDRESS and NODE'],
  ['remove-node h:1 ', 'the name of a node is empty'],
  ['failover h:1 a --from b', 'failover takes either the replica to promote, or --from'],
  ['rebalance h:1 --interval 5', '--interval and --start-threshold need --watch'],
  ['call h:1', 'call needs ADDRESS and a command'],
  ['backup h:1 d --keep 0', '--keep must be a whole number from 1 on, not 0'],
  ['backup h:1 d --every 1h', '--every needs --keep, the number of backups to keep'],
  ['backup h:1 d --keep 1 --every 6', '--every must be a time such as 30m, 6h or 1d, not 6'],
  ['backup h:1 d --keep 1 --metrics-port 1', '--metrics-port needs --every'],
  ['backup h:1', 'backup needs ADDRESS and a directory'],
  ['backup h:1 d --replicas 1', '--replicas is an option of check, create, scale, not of backup'],
  ['import h:1', 'import needs --from with the URL of a server, or an RDB file'],
  ['import h:1 --from old:1 --abort --cut-over', 'give either --cut-over or --abort'],
  ['import h:1 --from dump.rdb --from-tls', '--from-tls needs a server in --from'],
  ['import h:1 --from old:1 --from-user me', '--from: --from-user needs --from-pass-file'],
  [
    'import h:1 --from redis://old/2',
    '--from: an import takes all databases: leave out the number',
  ],
  [
    'import h:1 --from old:1 --stop-limit 1',
    '--stop-limit needs --cut-over, and a server in --from',
  ],
  ['restore h:1 saved --slots 5', '--slots needs --missing-only'],
  [
    'config h:1 set timeout',
    'config takes ADDRESS alone, or with set NAME VALUE, reset NAME, add-password FILE, only-password FILE or store',
  ],
  ['fix h:1 --user me', '--user needs --pass'],
])('refuses "%s"', async (line, message) => {
  await expect(parse(line)).rejects.toMatchObject({ code: 'USAGE', message });
});

it.each(['--ignore-hosts', '--replicas 0'])('refuses --strict-placement with %s', async (flag) => {
  await expect(parse(`check h:1 --strict-placement ${flag}`)).rejects.toThrow('cannot be combined');
});
