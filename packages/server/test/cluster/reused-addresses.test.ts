// Another server has the address of a node: replicas and migrations must notice that before they act.

import { describe, expect, it } from 'vitest';
import { Machines, NODE_TIMEOUT_MS } from '../support/machines.ts';
import { keyOf } from '../support/moving.ts';

/** Machines 0 to 2 are primaries, and machine 3 replicates machine 0. */
const [PRIMARY, SECOND, THIRD, REPLICA, SPARE] = [0, 1, 2, 3, 4];
const at = (i: number) => `10.0.0.${i}`;
const KEYS = [0, 1, 2].map((i) => keyOf(0, i));

const userWith = (rights: string) => `user node on >pw ${rights}\nmasteruser node\nmasterauth pw`;
/** The last one leaves only the bus, as with a server that does not know the questions of slotmesh. */
const USERS = [
  ['the default user', ''],
  ['a user with few rights', userWith('+ping +psync +replconf +cluster|syncslots')],
  [
    'a user that may not ask for the id',
    userWith('+ping +psync +replconf|listening-port +replconf|capa +replconf|ack'),
  ],
];

function cluster(config = ''): Machines {
  const machines = new Machines(Array(4).fill(config), 3);
  for (const key of KEYS) expect(machines.call(PRIMARY, `SET ${key} 1`)).toBe('OK');
  expect(machines.call(SECOND, `SET ${keyOf(6000, 0)} 1`)).toBe('OK');
  machines.time.advance(2000);
  expect(machines.call(REPLICA, 'DBSIZE')).toBe(KEYS.length);
  return machines;
}

/** Each starts a server at an address, and returns its machine. */
const STRANGERS: Record<string, (machines: Machines, address: string, config: string) => number> = {
  'a primary of another shard': (machines, address) => {
    machines.stop(THIRD);
    machines.start(THIRD, address);
    return THIRD;
  },
  'a node of another cluster': (machines, address, config) => {
    machines.add(config, address);
    machines.call(SPARE, 'CLUSTER ADDSLOTSRANGE 0 16383');
    return SPARE;
  },
  'a standalone server': (machines, address, config) =>
    machines.add(`${config}\ncluster-enabled no`, address),
};

const field = (machines: Machines, i: number, name: string) =>
  new RegExp(`\n${name}:(.*)\r`).exec(String(machines.call(i, 'INFO')))?.[1];

describe.each(USERS)('a replica with %s', (_, config) => {
  it.each(Object.keys(STRANGERS))('does not copy %s', (name) => {
    const machines = cluster(config);
    machines.crash(PRIMARY);
    const stranger = STRANGERS[name](machines, at(PRIMARY), config);
    machines.time.advance(4 * NODE_TIMEOUT_MS);
    expect(machines.log(REPLICA).join('\n')).toMatch(
      /Expected node \w{40} at 10.0.0.0:6379, but it/,
    );
    expect(field(machines, stranger, 'sync_full')).toBe('0');
    expect(field(machines, REPLICA, 'role')).toBe('master');
    expect(machines.call(REPLICA, 'CLUSTER COUNTKEYSINSLOT 0')).toBe(KEYS.length);
  });

  it('follows its primary to another address', () => {
    const machines = cluster(config);
    machines.stop(PRIMARY);
    machines.start(PRIMARY, at(9));
    machines.time.advance(2 * NODE_TIMEOUT_MS);
    expect(field(machines, REPLICA, 'master_host')).toBe(at(9));
    expect(field(machines, REPLICA, 'master_link_status')).toBe('up');
  });
});

it('leaves no denial in the ACL log of a primary whose replicas have few rights', () => {
  expect(cluster(USERS[1][1]).call(PRIMARY, 'ACL LOG')).toEqual([]);
});

it('follows a new primary that has the address of the former one', () => {
  const machines = cluster('cluster-replica-no-failover yes');
  const id = machines.call(THIRD, 'CLUSTER MYID');
  machines.crash(PRIMARY);
  STRANGERS['a primary of another shard'](machines, at(PRIMARY), '');
  machines.time.advance(NODE_TIMEOUT_MS);
  expect(machines.call(REPLICA, `CLUSTER REPLICATE ${id}`)).toBe('OK');
  machines.time.advance(NODE_TIMEOUT_MS);
  expect(field(machines, REPLICA, 'master_link_status')).toBe('up');
  expect(field(machines, REPLICA, 'master_replid')).toBe(field(machines, THIRD, 'master_replid'));
});

it('elects the replica of a primary that comes back at another address without its data', () => {
  const machines = cluster();
  machines.crash(PRIMARY);
  machines.start(PRIMARY, at(9));
  machines.time.advance(7 * NODE_TIMEOUT_MS);
  expect(field(machines, REPLICA, 'role')).toBe('master');
  expect([PRIMARY, REPLICA].map((i) => machines.call(i, 'DBSIZE'))).toEqual([3, 3]);
});

describe('a replica that does not ask whom it has reached', () => {
  const REFUSAL = /^-NOMASTERLINK This server is not the primary/;
  const announcing = (id: unknown) => ['REPLCONF', 'set-cluster-node-id', String(id)];
  const psync = (machines: Machines, i: number, first: string[]) =>
    machines.call(i, 'PSYNC ? -1', first);

  it('is served by its own primary alone', () => {
    const machines = cluster();
    const known = announcing(machines.call(REPLICA, 'CLUSTER MYID'));
    machines.add('cluster-enabled no', at(SPARE));
    expect(psync(machines, SECOND, known)).toMatch(REFUSAL);
    expect(psync(machines, SPARE, known)).toMatch(REFUSAL);
    expect(psync(machines, PRIMARY, announcing('f'.repeat(40)))).toMatch(REFUSAL);
    expect(psync(machines, PRIMARY, known)).toMatch(/^FULLRESYNC/);
  });

  it('is known by its address while its primary is missing', () => {
    const machines = cluster();
    const from = (host: string) => ['REPLCONF', 'listening-port', '6379', 'ip-address', host];
    expect(psync(machines, SECOND, from(at(REPLICA)))).toMatch(/^FULLRESYNC/);
    machines.crash(PRIMARY);
    machines.time.advance(NODE_TIMEOUT_MS / 4);
    expect(psync(machines, SECOND, from(at(REPLICA)))).toMatch(REFUSAL);
    expect(psync(machines, SECOND, from(at(77)))).toMatch(/^FULLRESYNC/);
  });
});

describe.each(Object.keys(STRANGERS))('%s at the address of a target', (name) => {
  const config = `cluster-require-full-coverage no\nenable-debug-command yes\nuser mover on >pw ~* +select +restore-asking\n${USERS[1][1]}`;
  const migration = (machines: Machines) =>
    (machines.call(PRIMARY, 'CLUSTER GETSLOTMIGRATIONS') as unknown[][])[0].join(' ');
  const migrateSlots = (machines: Machines, id: unknown) =>
    expect(machines.call(PRIMARY, `CLUSTER MIGRATESLOTS SLOTSRANGE 0 0 NODE ${id}`)).toBe('OK');

  it('gets no slots when the migration connects again', () => {
    const machines = cluster(config);
    machines.call(PRIMARY, 'DEBUG SLOTMIGRATION PREVENT-PAUSE 1');
    migrateSlots(machines, machines.call(SECOND, 'CLUSTER MYID'));
    machines.time.advance(500);
    // The source does not notice on the bus that the address has changed hands.
    machines.call(PRIMARY, 'DEBUG DISABLE-CLUSTER-RECONNECTION 1');
    machines.crash(SECOND);
    const stranger = STRANGERS[name](machines, at(SECOND), config);
    machines.call(PRIMARY, 'DEBUG SLOTMIGRATION PREVENT-PAUSE 0');
    machines.time.advance(1500);
    expect(migration(machines)).toMatch(/state connecting .*Expected node \w{40} at 10.0.0.1:6379/);
    expect(machines.call(stranger, 'DBSIZE')).toBe(0);
    expect(machines.call(PRIMARY, 'CLUSTER COUNTKEYSINSLOT 0')).toBe(KEYS.length);
  });

  it.each(['', 'AUTH2 mover pw '])('gets no key of an open slot by MIGRATE %s', (login) => {
    const machines = cluster(config);
    const [source, target] = [PRIMARY, SECOND].map((i) => machines.call(i, 'CLUSTER MYID'));
    const migrate = (key: string) =>
      machines.call(PRIMARY, [
        'MIGRATE',
        at(SECOND),
        '6379',
        '',
        '0',
        '3000',
        ...`${login}KEYS ${key}`.split(' '),
      ]);
    machines.call(SECOND, `CLUSTER SETSLOT 0 IMPORTING ${source}`);
    machines.call(PRIMARY, `CLUSTER SETSLOT 0 MIGRATING ${target}`);
    expect(migrate(KEYS[0])).toBe('OK');
    machines.crash(SECOND);
    const stranger = STRANGERS[name](machines, at(SECOND), config);
    // At first the table has the target at that address. Later it knows better.
    for (const waitMs of [0, NODE_TIMEOUT_MS / 2]) {
      machines.time.advance(waitMs);
      expect(migrate(KEYS[1])).toMatch(
        /^-(ERR No key was sent. Expected|IOERR .* connecting|ERR Target .* MOVED)/,
      );
    }
    expect(machines.call(stranger, 'DBSIZE')).toBe(0);
    expect(machines.call(PRIMARY, 'CLUSTER COUNTKEYSINSLOT 0')).toBe(KEYS.length - 1);
  });
});

it('lets MIGRATE send keys out of the cluster: those of a stable slot, and copies', () => {
  const machines = cluster();
  machines.add('cluster-enabled no', at(SPARE));
  expect(machines.call(PRIMARY, `MIGRATE ${at(SPARE)} 6379 ${KEYS[0]} 0 1000`)).toBe('OK');
  machines.call(PRIMARY, `CLUSTER SETSLOT 0 MIGRATING ${machines.call(SECOND, 'CLUSTER MYID')}`);
  expect(machines.call(PRIMARY, `MIGRATE ${at(SPARE)} 6379 ${KEYS[1]} 0 1000 COPY`)).toBe('OK');
  // The connection of the first two is still open, and was never checked.
  expect(machines.call(PRIMARY, `MIGRATE ${at(SPARE)} 6379 ${KEYS[2]} 0 1000`)).toBe(
    '-ERR No key was sent. Expected a node of this cluster at 10.0.0.4:6379, but it is a standalone server',
  );
});
