// A node comes back with worse files than another node of its shard.

import { describe, expect, it } from 'vitest';
import { ALWAYS, DurableCluster } from '../support/durable-cluster.ts';

type Files = ReadonlyMap<string, Uint8Array>;
type Options = NonNullable<ConstructorParameters<typeof DurableCluster>[0]>;

const EVERYSEC = { appendonly: 'yes', appendfsync: 'everysec', save: '' };
/** Longer than any wait of a primary for its replicas. */
const LATE_MS = 13_000;

/** The first shard has ten entries in its backups, and then gets ten more. */
class Shard extends DurableCluster {
  readonly backups: Files[];

  constructor(options: Options, between: (shard: Shard) => void = () => undefined) {
    const directives = { 'repl-diskless-sync-delay': '0', ...options.directives };
    super({ primaries: 1, ...options, directives });
    this.push(10);
    this.backups = this.nodes.map(({ disk }) => structuredClone(disk.files));
    between(this);
    this.push(10);
  }

  get primary(): number | undefined {
    return this.shard.find((node) => {
      const { isRunning } = this.nodes[node];
      if (!isRunning || this.nodes[node].server.replication.role !== 'primary') return false;
      return (
        this.nodes[node].server.notReadyReason === null && this.status(node).role !== 'candidate'
      );
    });
  }

  push(count: number): void {
    this.whole();
    for (let i = 0; i < count; i++) this.ask(this.primary as number, 'RPUSH b entry');
    this.advance(1500);
    if (this.nodes[0].server.config.isOn('appendonly')) return;
    for (const node of this.shard) this.ask(node, 'SAVE');
  }

  /** Waits until one node serves and the others follow it. Returns the length of the list on each node. */
  whole(): unknown[] {
    const isLinked = (node: number) =>
      node === this.primary || this.nodes[node].server.replication.isLinkUp;
    const takesWrites = () => this.send(this.primary as number, 'DEL {b}missing');
    this.until(() => this.primary !== undefined && this.shard.every(isLinked));
    this.until(() => {
      const replies = takesWrites();
      this.advance(50);
      return replies[0] === 0;
    });
    return this.shard.map((node) => this.lengthAt(node));
  }

  lengthAt(node: number): unknown {
    const replies = this.send(node, 'READONLY', 'LLEN b');
    this.until(() => replies.length === 2);
    return replies[1];
  }

  /** Replaces the files whose paths match by those of the backup. */
  restore(node: number, paths: RegExp): void {
    this.remove(node, paths);
    for (const [path, bytes] of this.backups[node]) {
      if (paths.test(path)) this.nodes[node].disk.files.set(path, bytes);
    }
  }

  remove(node: number, paths: RegExp): void {
    const { files } = this.nodes[node].disk;
    for (const path of [...files.keys()]) if (paths.test(path)) files.delete(path);
  }

  /** Cuts the last incremental file of node 0. */
  shorten(lengthOf: (text: string) => number): void {
    const { files } = this.nodes[0].disk;
    const [path, bytes] = [...files].findLast(([name]) => name.endsWith('.incr.aof')) ?? [];
    const text = Buffer.from(bytes as Uint8Array).toString('latin1');
    files.set(path as string, (bytes as Uint8Array).slice(0, lengthOf(text)));
  }

  stopAll(): void {
    const how = this.nodes[0].server.config.isOn('appendonly') ? 'NOSAVE' : 'SAVE';
    for (const node of this.shard.toReversed()) this.stop(node, how);
  }

  lost(node: number): string[] {
    return [...this.nodes[node].disk.files.keys()].filter((path) => /set-aside|\.lost-/.test(path));
  }

  setAside(node: number): string[] {
    return [...this.nodes[node].disk.files.keys()].filter((path) => path.includes('set-aside'));
  }
}

const DAMAGES: Record<string, (shard: Shard) => void> = {
  'an older folder': (shard) => shard.restore(0, /./),
  'older data': (shard) => shard.restore(0, /aof|rdb/),
  'no data': (shard) => shard.remove(0, /aof|rdb/),
  'a shortened file': (shard) => shard.shorten((text) => text.lastIndexOf('entry')),
  'an emptied file': (shard) => shard.shorten(() => 0),
};
const MODES: Record<string, Options> = {
  'durable, always': { directives: ALWAYS },
  'durable, everysec': { directives: EVERYSEC },
  'durable, RDB': {},
  always: { isOn: false, directives: ALWAYS },
  everysec: { isOn: false, directives: EVERYSEC },
  RDB: { isOn: false },
};
const ALL = [20, 20, 20];

function restartPrimary(shard: Shard): void {
  for (const node of [1, 2]) shard.holdBack(node);
  shard.stop(0);
  shard.start(0);
  shard.whole();
  for (const node of [1, 2]) shard.ask(node, 'CONFIG SET cluster-replica-no-failover no');
}

describe('a primary with worse files steps down', () => {
  it.each([
    ['durable, always', 'an older folder', 'crash'],
    ['durable, always', 'an emptied file', 'crash'],
    ['durable, always', 'a shortened file', 'stop'],
    ['durable, everysec', 'older data', 'stop'],
    ['durable, RDB', 'an older folder', 'stop'],
    ['always', 'a shortened file', 'crash'],
    ['always', 'an emptied file', 'stop'],
    ['everysec', 'older data', 'stop'],
    ['RDB', 'older data', 'crash'],
    ['RDB', 'an older folder', 'stop'],
  ])('%s: %s, after a %s of the shard', (mode, damage, end) => {
    const shard = new Shard(MODES[mode]);
    if (end === 'crash') shard.kill(0, 1, 2);
    else shard.stopAll();
    DAMAGES[damage](shard);
    shard.start(0, 1, 2);
    expect(shard.whole()).toEqual(ALL);
  });

  it('for replicas that have kept running, if its RDB file was replaced after a stop', () => {
    const shard = new Shard(MODES.RDB);
    shard.stop(0);
    DAMAGES['older data'](shard);
    shard.start(0);
    expect(shard.whole()).toEqual(ALL);
  });

  it.each(['durable, always', 'everysec'])('%s: if its backup is of an earlier history', (mode) => {
    const shard = new Shard(MODES[mode], (one) => {
      for (let i = 0; i < 2; i++) restartPrimary(one);
    });
    shard.kill(0, 1, 2);
    DAMAGES['an older folder'](shard);
    shard.start(0, 1, 2);
    expect(shard.whole()).toEqual(ALL);
  });
});

describe.each(['RDB', 'durable, RDB'])('%s: a primary that stops without a save', (mode) => {
  function restarted(command: string): Shard {
    const shard = new Shard({ ...MODES[mode], directives: { 'repl-ping-replica-period': '1' } });
    const { replication } = shard.nodes[0].server;
    const savedOffset = replication.offset;
    shard.advance(2500);
    shard.ask(0, command);
    shard.advance(2500);
    expect(replication.offset).toBeGreaterThan(savedOffset);
    shard.stop(0, 'NOSAVE');
    shard.start(0);
    return shard;
  }

  it('has the data of its replicas if only keepalives have followed its last save', () => {
    const shard = restarted('LLEN b');
    expect(shard.whole()).toEqual(ALL);
    expect(shard.shard.flatMap((node) => shard.lost(node))).toEqual([]);
    // With durable writes the keepers replace a stopped primary at once.
    if (mode !== 'RDB') return;
    expect(shard.primary).toBe(0);
    expect(shard.ask(0, 'INFO stats')).toContain('sync_full:0');
  });

  it('steps down if a write is between the keepalives', () => {
    expect(restarted('RPUSH b entry').whole()).toEqual([21, 21, 21]);
  });
});

describe('a better copy that comes late', () => {
  function late(mode: string, damage: string): Shard {
    const shard = new Shard({ ...MODES[mode], primaries: 3, replicas: 1 });
    shard.kill(0, 3);
    DAMAGES[damage](shard);
    shard.start(0);
    shard.advance(LATE_MS);
    expect(shard.lengthAt(0)).toBe(damage === 'no data' ? 0 : 10);
    return shard;
  }

  it.each([
    ['durable, always', 'an older folder'],
    ['RDB', 'no data'],
  ])('%s: replaces a primary with %s that has taken no write', (mode, damage) => {
    const shard = late(mode, damage);
    shard.start(3);
    expect(shard.whole()).toEqual([20, 20]);
  });

  it('is kept in a file if the primary has taken a write, and not given up before', () => {
    const shard = late('durable, always', 'an older folder');
    expect(shard.ask(0, 'RPUSH b other')).toBe(11);
    const { disk } = shard.nodes[3];
    disk.intercept = ({ path, step }, proceed) =>
      proceed(path.includes('set-aside') ? { code: 'ENOSPC', step } : undefined);
    shard.start(3);
    shard.advance(4000);
    expect(shard.lengthAt(3)).toBe(20);
    disk.intercept = null;
    expect(shard.whole()).toEqual([11, 11]);

    const saved = Buffer.from(disk.files.get(shard.lost(3)[0]) as Uint8Array);
    expect(String(saved).match(/entry/g)).toHaveLength(10);

    const reader = new DurableCluster({ primaries: 1, replicas: 0, isOn: false });
    reader.kill(0);
    reader.nodes[0].disk.files.set('/dump.rdb', disk.files.get(shard.setAside(3)[0]) as Uint8Array);
    reader.start(0);
    reader.until(() => reader.ask(0, 'LLEN b') === 20);
  });

  it.each([
    ['its primary', 0, 1],
    ['another primary', 1, 0],
  ])('on a full disk, after CLUSTER REPLICATE of %s', (_, primary, lossCount) => {
    const shard = late('always', 'an older folder');
    shard.ask(0, 'RPUSH b other');
    shard.nodes[3].disk.intercept = ({ path, step }, proceed) =>
      proceed(path.includes('set-aside') ? { code: 'ENOSPC', step } : undefined);
    shard.start(3);
    shard.advance(4000);
    expect(shard.ask(3, `CLUSTER REPLICATE ${shard.idOf(primary)}`)).toBe('OK');
    shard.advance(8000);
    expect(shard.nodes[3].server.replication.isLinkUp).toBe(lossCount > 0);
    expect(shard.ask(3, 'INFO slotmesh')).toContain(`lost_writes_unsaved:${lossCount}`);
  });

  it.each([
    ['durable, always', 'an older folder', 12],
    ['always', 'no data', 2],
  ])('%s: is kept in a file after more restarts of a primary with %s', (mode, damage, length) => {
    const shard = late(mode, damage);
    for (let i = 0; i < 2; i++) {
      shard.ask(0, 'RPUSH b other');
      shard.kill(0);
      shard.start(0);
      shard.advance(LATE_MS);
    }
    shard.start(3);
    expect(shard.whole()).toEqual([length, length]);
    expect(shard.setAside(3)).toHaveLength(1);

    // A copy that continues the primary's data is not set aside.
    shard.push(1);
    shard.kill(3);
    shard.ask(0, 'RPUSH b other');
    shard.kill(0);
    shard.start(0, 3);
    expect(shard.whole()).toEqual([length + 2, length + 2]);
    expect(shard.setAside(3)).toHaveLength(1);
  });

  it('replaces a replica with an older folder that was elected meanwhile', () => {
    const directives = { ...ALWAYS, 'cluster-replica-validity-factor': '0' };
    const shard = new Shard({ primaries: 3, replicas: 1, directives });
    shard.kill(0, 3);
    shard.restore(3, /./);
    shard.start(3);
    shard.until(() => shard.primary === 3);
    shard.advance(3000);
    shard.start(0);
    shard.until(() => shard.primary === 0);
    expect(shard.whole()).toEqual([20, 20]);
  });
});

describe('keepalives do not count', () => {
  const PINGS = { ...ALWAYS, 'repl-ping-replica-period': '1' };

  it.each([false, true])(
    'an intact copy is elected after another replica has passed its offset; durable: %s',
    (isOn) => {
      const shard = new Shard({ isOn, directives: PINGS });
      const { offset } = shard.nodes[2].server.replication;
      shard.kill(0, 1, 2);
      for (const node of [0, 1]) shard.restore(node, /./);
      shard.start(0, 1);
      while (shard.nodes[1].server.replication.offset <= offset) shard.advance(5000);
      shard.start(2);
      shard.until(() => shard.primary === 2);
      expect(shard.whole()).toEqual(ALL);
      expect(shard.shard.flatMap((node) => shard.lost(node))).toEqual([]);
    },
  );

  it('a former primary saves nothing if it is ahead only by them and by an expiry', () => {
    const shard = new Shard({ isOn: false, directives: PINGS });
    shard.ask(0, 'SET {b}short 1 PX 2000');
    shard.advance(500);
    shard.kill(1);
    shard.advance(4000);
    shard.kill(0, 2);
    shard.start(1);
    shard.ask(1, 'CLUSTER FAILOVER TAKEOVER');
    shard.start(0, 2);
    shard.advance(LATE_MS);
    expect(shard.whole()).toEqual(ALL);
    expect(shard.ask(1, 'INFO stats')).toContain('sync_full:2');
    expect(shard.lost(0)).toEqual([]);
  });
});

it('an intact copy is saved although the primary with older files has handed over', () => {
  const shard = new Shard(MODES['durable, always']);
  shard.kill(0, 1, 2);
  for (const node of [0, 1]) shard.restore(node, /./);
  shard.start(0, 1);
  shard.advance(LATE_MS);
  const successor = 1 - (shard.primary as number);
  expect(shard.ask(shard.primary as number, 'RPUSH b other')).toBe(11);
  shard.ask(successor, 'CLUSTER FAILOVER');
  shard.until(() => shard.primary === successor);
  shard.start(2);
  expect(shard.whole()).toEqual([11, 11, 11]);
  expect(shard.shard.map((node) => shard.setAside(node).length)).toEqual([0, 0, 1]);
});

it('a start syncs its opening seal alone, so that a power failure cannot make a closed file look damaged', () => {
  const shard = new Shard(MODES.always);
  shard.stopAll();
  shard.start(0, 1, 2);
  shard.push(1);
  shard.stopAll();
  const { disk } = shard.nodes[1];
  const text = () =>
    [...disk.files]
      .filter(([path]) => path.endsWith('.incr.aof'))
      .map(([, bytes]) => Buffer.from(bytes))
      .join('');
  const before = text();
  let isHeld = false;
  disk.intercept = ({ step }, proceed) => {
    isHeld ||= step === 'sync' && text() !== before;
    if (!isHeld || step !== 'sync') proceed();
  };
  shard.nodes[1].start();
  shard.advance(500);
  expect(text().slice(before.length)).toMatch(/^#[^\n]*\n$/);
});

it('the expiry of a hash field is no write', () => {
  const shard = new Shard(MODES.always);
  const lastWrite = () => shard.nodes[0].server.replication.position.current.lastWrite;
  shard.ask(0, 'HSETEX h PX 500 FIELDS 1 f v');
  const before = lastWrite();
  shard.until(() => String(shard.ask(0, 'INFO stats')).includes('expired_fields:1'));
  expect(lastWrite()).toBe(before);
  shard.ask(0, 'DEL b');
  expect(lastWrite()).toBeGreaterThan(before);
});

it('a replica that moves to another shard saves nothing', () => {
  const shard = new Shard({ ...MODES.always, primaries: 3, replicas: 1 });
  expect(shard.ask(3, `CLUSTER REPLICATE ${shard.ask(1, 'CLUSTER MYID')}`)).toBe('OK');
  shard.until(() => shard.ask(3, 'DBSIZE') === 0);
  expect(shard.lost(3)).toEqual([]);
});

it.each([
  ['serves its keys', 'PING'],
  ['has keys, but no slots', 'CLUSTER DELSLOTSRANGE 0 5460'],
])(
  'a replica that waits for another shard saves its copy if its former primary %s, and ends',
  (_, command) => {
    const shard = new Shard({ ...MODES.always, primaries: 3, replicas: 1 });
    expect(shard.ask(0, command)).toMatch(/^(PONG|OK)$/);
    shard.ask(1, 'CONFIG SET repl-diskless-sync yes repl-diskless-sync-delay 5');
    expect(shard.ask(3, `CLUSTER REPLICATE ${shard.ask(1, 'CLUSTER MYID')}`)).toBe('OK');
    shard.advance(500);
    expect(shard.ask(3, 'DBSIZE')).toBeGreaterThan(0);
    shard.kill(0);
    shard.until(() => shard.ask(3, 'DBSIZE') === 0);
    expect(shard.lost(3)).toEqual([expect.stringContaining('20-writes')]);
  },
);

describe('an operator may choose the worse copy', () => {
  it('by the restore of an RDB file in a shard that was stopped', () => {
    const shard = new Shard(MODES.RDB);
    shard.stopAll();
    DAMAGES['older data'](shard);
    shard.start(0, 1, 2);
    expect(shard.whole()).toEqual([10, 10, 10]);
    expect(shard.setAside(1)).toHaveLength(1);
  });

  it('and the choice outlasts a restart before the replicas return', () => {
    const shard = new Shard(MODES.RDB);
    shard.stopAll();
    DAMAGES['older data'](shard);
    shard.start(0);
    shard.advance(3000);
    shard.stop(0, 'SAVE');
    shard.start(0, 1, 2);
    expect(shard.whole()).toEqual([10, 10, 10]);
  });

  it('by CLUSTER FAILOVER TAKEOVER', () => {
    const shard = new Shard(MODES.always);
    shard.kill(0, 1, 2);
    shard.restore(1, /aof/);
    shard.start(1);
    expect(shard.ask(1, 'CLUSTER FAILOVER TAKEOVER')).toBe('OK');
    shard.start(0, 2);
    expect(shard.whole()).toEqual([10, 10, 10]);
  });
});

it('a replica that was away does not replace a primary that has stopped counting its writes', () => {
  const shard = new Shard({ isOn: false, directives: { ...ALWAYS, 'repl-backlog-ttl': '1' } });
  shard.kill(1, 2);
  shard.advance(3000);
  expect(shard.ask(0, 'RPUSH b entry')).toBe(21);
  shard.kill(0);
  shard.start(0, 1, 2);
  expect(shard.whole()).toEqual([21, 21, 21]);
  expect(shard.lost(1)).toEqual([]);
});

it('a replica keeps a later history in a file, if a backup of its primary has a higher offset', () => {
  const shard = new Shard({ ...MODES.always, primaries: 3, replicas: 1 });
  shard.kill(0, 3);
  for (const node of [0, 3]) shard.remove(node, /aof|rdb/);
  shard.start(0, 3);
  shard.push(1);
  expect(shard.whole()).toEqual([1, 1]);
  shard.kill(0, 3);
  DAMAGES['older data'](shard);
  shard.start(0, 3);
  expect(shard.whole()).toEqual([10, 10]);
  expect(shard.setAside(3)).toHaveLength(1);
});

describe('a primary that has only the file of another server that it began with', () => {
  function stopped(): Shard {
    const file = new Shard({ ...MODES.RDB, seed: 77 }).backups[0].get('/dump.rdb') as Uint8Array;
    const shard = new Shard({ ...MODES.RDB, primaries: 3, replicas: 1 });
    shard.kill(0, 3);
    shard.remove(3, /rdb/);
    shard.nodes[0].disk.files.set('/dump.rdb', file);
    shard.start(0, 3);
    shard.push(5);
    shard.kill(0, 3);
    shard.nodes[0].disk.files.set('/dump.rdb', file);
    return shard;
  }

  it('steps down', () => {
    const shard = stopped();
    shard.start(0, 3);
    expect(shard.whole()).toEqual([15, 15]);
  });

  it('has the better copy kept in a file, after a write and another restart', () => {
    const shard = stopped();
    shard.start(0);
    shard.advance(LATE_MS);
    expect(shard.ask(0, 'RPUSH b other')).toBe(11);
    shard.stop(0, 'SAVE');
    shard.start(0, 3);
    expect(shard.whole()).toEqual([11, 11]);
    expect(shard.setAside(3)).toHaveLength(1);
  });
});

describe('a later history with exactly the loaded offset', () => {
  const directives = { 'repl-ping-replica-period': '3600', 'repl-timeout': '7200' };
  const QUIET = { ...MODES.RDB, primaries: 3, replicas: 1, directives };

  it('is kept in a file if other writes have led there', () => {
    const shard = new Shard(QUIET);
    const { offset } = shard.nodes[0].server.replication;
    const file = shard.nodes[0].disk.files.get('/dump.rdb') as Uint8Array;
    shard.kill(0, 3);
    for (const node of [0, 3]) shard.remove(node, /rdb/);
    shard.start(0, 3);
    shard.whole();
    const { replication } = shard.nodes[0].server;
    while (offset - replication.offset > 100) shard.ask(0, 'RPUSH b other');
    // The command has 29 bytes beside its value.
    shard.ask(0, `RPUSH b ${'x'.repeat(offset - replication.offset - 29)}`);
    shard.push(0);
    expect(shard.nodes[3].server.replication.offset).toBe(offset);
    shard.kill(0, 3);
    shard.nodes[0].disk.files.set('/dump.rdb', file);
    shard.start(0, 3);
    expect(shard.whole()).toEqual([20, 20]);
    expect(shard.setAside(3)).toHaveLength(1);
  });

  it('leaves no file if the primary has only crashed again and again', () => {
    const shard = new Shard(QUIET);
    for (let i = 0; i < 4; i++) {
      shard.kill(0);
      shard.start(0);
      shard.advance(1500);
      expect(shard.whole()).toEqual([20, 20]);
    }
    expect(shard.primary).toBe(0);
    expect(shard.lost(3)).toEqual([]);
  });

  it('does not come from writes that the primary took without a backlog', () => {
    const shard = new Shard({ ...QUIET, directives: { ...directives, 'repl-backlog-ttl': '1' } });
    shard.kill(0, 3);
    shard.start(0);
    shard.advance(LATE_MS);
    expect(shard.ask(0, 'RPUSH b entry')).toBe(21);
    shard.start(3);
    expect(shard.whole()).toEqual([21, 21]);
    shard.kill(0);
    shard.start(0);
    shard.advance(1500);
    expect(shard.whole()).toEqual([21, 21]);
  });
});
