// The replica of a migration's target hides the arriving keys as its primary does.

import { RdbWriter } from '@slotmesh/rdb';
import { encodeCommand, encodeCommands } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { keyOf, Moving, SOURCE, TARGET } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const REPLICA = 4;

/** A migration that has brought all keys of slot 0, and stands still. */
function arriving(moving = new Moving(1)): Moving {
  moving.fill(10, 10);
  moving.call(SOURCE, 'SET', keyOf(5, 0), 'x'.repeat(400_000));
  moving.call(SOURCE, 'CONFIG', 'SET', 'slotmesh-slot-migration-rate', '100000');
  moving.migrate(9);
  moving.cluster.advance(100);
  moving.call(SOURCE, 'CLUSTER', 'PAUSESLOTMIGRATIONS');
  return moving;
}

function seen(moving: Moving, node: number) {
  return {
    keys: moving.call(node, 'KEYS', '*'),
    scan: moving.call(node, 'SCAN', '0', 'COUNT', '100000'),
    size: moving.call(node, 'DBSIZE'),
    random: moving.call(node, 'RANDOMKEY'),
    stored: moving.call(node, 'CLUSTER', 'COUNTKEYSINSLOT', '0'),
  };
}

const HIDDEN = { keys: [], scan: ['0', []], size: 0, random: null, stored: 10 };
const GONE = { ...HIDDEN, stored: 0 };

function hiddenSlots(moving: Moving, node: number): number {
  return moving.cluster.nodes[node].server.keyspace.databases[0].hiddenSlots.count;
}

function restart(moving: Moving, node: number): void {
  moving.cluster.nodes[node].kill();
  moving.cluster.nodes[node].start();
  moving.cluster.advance(500);
}

describe.each<[string, (moving: Moving) => void]>([
  ['that follows the stream', () => undefined],
  ['after a full synchronization', (moving) => restart(moving, REPLICA)],
  [
    'after a restart from its file',
    (moving) => {
      moving.call(REPLICA, 'SAVE');
      restart(moving, REPLICA);
    },
  ],
  [
    'after DEBUG RELOAD',
    (moving) => {
      for (const node of [TARGET, REPLICA]) expect(moving.call(node, 'DEBUG', 'RELOAD')).toBe('OK');
    },
  ],
])('a replica %s', (_name, disturb) => {
  it('hides the keys until its primary has taken the slots', () => {
    const moving = arriving();
    disturb(moving);
    expect([seen(moving, TARGET), seen(moving, REPLICA)]).toEqual([HIDDEN, HIDDEN]);
    moving.call(SOURCE, 'CLUSTER', 'RESUMESLOTMIGRATIONS');
    moving.until('success');
    expect(moving.call(REPLICA, 'DBSIZE')).toBe(100);
  });

  it('keeps nothing of a migration that is cancelled', () => {
    const moving = arriving();
    disturb(moving);
    moving.call(SOURCE, 'CLUSTER', 'CANCELSLOTMIGRATIONS');
    moving.cluster.advance(100);
    expect(seen(moving, REPLICA)).toEqual(GONE);
    expect(hiddenSlots(moving, REPLICA)).toBe(0);
  });
});

it('subscribers and tracking clients of the replica hear nothing of the keys', () => {
  const moving = new Moving(1);
  moving.call(REPLICA, 'CONFIG', 'SET', 'notify-keyspace-events', 'KEA');
  let received = '';
  const { address: host, port } = moving.cluster.nodes[REPLICA];
  const onData = (chunk: Uint8Array): void => {
    received += Buffer.from(chunk).toString();
  };
  const commands = ['HELLO 3', 'CLIENT TRACKING ON BCAST', 'PSUBSCRIBE *'];
  moving.cluster
    .open({ host, port }, { onData, onClosed: () => undefined })
    .write(encodeCommands(commands.map((line) => line.split(' '))));
  arriving(moving);
  moving.call(SOURCE, 'CLUSTER', 'CANCELSLOTMIGRATIONS');
  moving.call(TARGET, 'SET', keyOf(6000, 0), 'own');
  moving.cluster.advance(100);
  expect(received).toContain(keyOf(6000, 0));
  expect(received).not.toContain(keyOf(0, 1));
});

it('a replica that has missed that a slot had left notifies its clients when the slot is back', () => {
  const moving = new Moving(1);
  const key = keyOf(6000, 0);
  const [tracking, watching] = [0, 1].map(() => new Talk(moving.cluster, REPLICA));
  tracking.say('HELLO 3', 'READONLY', 'CLIENT TRACKING ON', `GET ${key}`);
  watching.say('READONLY', `WATCH ${key}`);
  const { machine } = moving.cluster.nodes[TARGET].server.replication;
  for (const line of [
    'CLUSTER SYNCSLOTS ESTABLISH SOURCE s NAME n SLOTSRANGE 6000 6000',
    `SET ${key} new`,
    'CLUSTER SYNCSLOTS FINISH STATE SUCCESS NAME n',
  ]) {
    machine.append(0, encodeCommand(line.split(' ')));
  }
  expect(tracking.hear(1500)).toHaveLength(1);
  expect(watching.say('MULTI', `GET ${key}`, 'EXEC')).toEqual(['OK', 'QUEUED', null]);
});

it('after a failover in the shard of the target no node has or hides the keys', () => {
  const moving = arriving();
  moving.call(REPLICA, 'CLUSTER', 'FAILOVER');
  for (let i = 0; i < 100; i++) {
    moving.cluster.advance(20);
    expect([moving.call(TARGET, 'DBSIZE'), moving.call(REPLICA, 'DBSIZE')]).toEqual([0, 0]);
  }
  expect(moving.cluster.nodes[REPLICA].server.replication.role).toBe('primary');
  for (const node of [TARGET, REPLICA]) {
    expect([seen(moving, node), hiddenSlots(moving, node)]).toEqual([GONE, 0]);
  }
});

it('a target that restarts from its file ends the migration at its replica too', () => {
  const moving = arriving();
  moving.call(TARGET, 'SAVE');
  moving.cluster.nodes[SOURCE].pause();
  restart(moving, TARGET);
  moving.cluster.advance(1500);
  expect([seen(moving, REPLICA), hiddenSlots(moving, REPLICA)]).toEqual([GONE, 0]);
});

it('a target whose file names a migration that has succeeded shows the keys from its start', () => {
  const moving = arriving(new Moving());
  moving.call(TARGET, 'SAVE');
  moving.call(SOURCE, 'CLUSTER', 'RESUMESLOTMIGRATIONS');
  moving.until('success');
  moving.cluster.nodes[TARGET].kill();
  moving.cluster.nodes[TARGET].start();
  moving.cluster.advance(5);
  expect(moving.call(TARGET, 'KEYS', '*')).toContain(keyOf(0, 0));
});

it('a replica that has missed the end of a migration shows the keys from its promotion', () => {
  const moving = new Moving(1);
  const { machine } = moving.cluster.nodes[TARGET].server.replication;
  const begin = 'CLUSTER SYNCSLOTS ESTABLISH SOURCE s NAME n SLOTSRANGE 6000 6000';
  machine.append(0, encodeCommand(begin.split(' ')));
  moving.call(TARGET, 'SET', keyOf(6000, 0), 'moved');
  moving.cluster.advance(1500);
  expect(moving.call(REPLICA, 'DBSIZE')).toBe(0);
  moving.call(REPLICA, 'CLUSTER', 'FAILOVER', 'TAKEOVER');
  expect(moving.call(REPLICA, 'DBSIZE')).toBe(1);
});

it('a replica of Redis is not sent commands that it does not know', () => {
  const moving = new Moving();
  let received = '';
  const { address: host, port } = moving.cluster.nodes[TARGET];
  const onData = (chunk: Uint8Array): void => {
    received += Buffer.from(chunk).toString();
  };
  moving.cluster
    .open({ host, port }, { onData, onClosed: () => undefined })
    .write(encodeCommand(['PSYNC', '?', '-1']));
  moving.cluster.advance(200);
  arriving(moving).call(SOURCE, 'CLUSTER', 'CANCELSLOTMIGRATIONS');
  moving.cluster.advance(100);
  expect(received).toContain('DEL');
  expect(received).not.toContain('SYNCSLOTS');
});

describe('a source', () => {
  const establish = (moving: Moving, ...format: string[]): string[] => [
    ...['CLUSTER', 'SYNCSLOTS', 'ESTABLISH', 'SOURCE', moving.id(SOURCE), 'NAME', 'n'],
    ...[...format, 'SLOTSRANGE', '0', '0'],
  ];

  it('of Valkey is refused at once', () => {
    const moving = new Moving();
    expect(moving.call(TARGET, ...establish(moving))).toMatch(/^-ERR .* only from slotmesh nodes/);
    expect(moving.call(TARGET, 'CLUSTER', 'GETSLOTMIGRATIONS')).toEqual([]);
  });

  it('cannot repeat a batch that has failed and have it acknowledged', () => {
    const moving = new Moving();
    const client = moving.cluster.connect(TARGET);
    const batch = ['CLUSTER', 'SYNCSLOTS', 'KEYS', '1', 'no batch'];
    const areErrors: boolean[] = [];
    for (const command of [establish(moving, 'FORMAT', 'KEYS'), batch, batch]) {
      client.send(command, (reply) => areErrors.push(reply instanceof Error));
    }
    moving.cluster.advance(10);
    expect(areErrors).toEqual([false, true, true]);
    expect(moving.latest(TARGET).state).toBe('failed');
  });
});

describe('a replica follows', () => {
  const task = (state: string): string[] => [
    'CLUSTER',
    'SYNCSLOTS',
    'CONF',
    'ASM-TASK',
    `n:source:target:import:${state}:0-1 7-7`,
  ];
  const words = (line: string): string[] => line.split(' ');
  /** The string `v` as Redis 8.8 sends it, without a checksum. */
  const PAYLOAD = '\0\x01v\x0e\0\0\0\0\0\0\0\0\0';

  it.each([
    [
      'Redis',
      [task('connecting'), words('CLUSTER SYNCSLOTS CONF SLOT-INFO 0:1:0')],
      [task('failed'), words('TRIMSLOTS RANGES 2 0 1 7 7')],
    ],
    [
      'Redis, with SFLUSH in a transaction',
      [task('connecting')],
      [task('failed'), ...['MULTI', 'SFLUSH 0 1 SYNC', 'EXEC'].map(words)],
    ],
    [
      'Valkey',
      [
        'CLUSTER SYNCSLOTS ESTABLISH SOURCE s NAME n SLOTSRANGE 0 1 7 7',
        'CLUSTER SYNCSLOTS ACK',
      ].map(words),
      ['CLUSTER FLUSHSLOT 0', 'CLUSTER SYNCSLOTS FINISH STATE FAILED NAME n MESSAGE m'].map(words),
    ],
  ])('a migration of %s', (_name, begin, end) => {
    const moving = new Moving(1);
    const send = (commands: string[][]): void => {
      const { replication } = moving.cluster.nodes[TARGET].server;
      for (const command of commands) replication.machine.append(0, encodeCommand(command));
      moving.cluster.advance(1500);
      expect(replication.isEveryReplicaUpToDate).toBe(true);
    };
    send([...begin, ['RESTORE', keyOf(0, 0), '0', PAYLOAD, 'ABSTTL']]);
    expect([seen(moving, REPLICA), hiddenSlots(moving, REPLICA)]).toEqual([
      { ...HIDDEN, stored: 1 },
      3,
    ]);
    send(end);
    expect([seen(moving, REPLICA), hiddenSlots(moving, REPLICA)]).toEqual([GONE, 0]);
    expect(moving.call(TARGET, 'INFO', 'stats')).toContain('sync_full:0');
  });

  const redisFile = new RdbWriter();
  redisFile.aux('cluster-asm-task', task('accumulate-buffer')[4]);
  redisFile.finish();

  it.each([
    ['Redis', redisFile.take()],
    ['Valkey', Buffer.from(`VALKEY080\xf3\x01n\x02\0\x01\x07\x07\xff${'\0'.repeat(8)}`, 'latin1')],
  ])('a migration that a file of %s names', (_name, file) => {
    const moving = new Moving(1);
    moving.cluster.nodes[TARGET].pause();
    moving.cluster.nodes[REPLICA].disk.files.set('/dump.rdb', file);
    restart(moving, REPLICA);
    expect(hiddenSlots(moving, REPLICA)).toBe(3);
  });
});
