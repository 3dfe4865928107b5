// The single-shard mode where it meets failovers, restarts, waiting clients, moving slots and other servers.

import { MemoryServers } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { ALWAYS, DurableCluster } from '../support/durable-cluster.ts';
import { plain } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

function isOn(cluster: DurableCluster, node: number): boolean {
  return String(cluster.ask(node, 'INFO slotmesh')).includes('single_shard:1');
}

function singleShard(directives: Record<string, string> = {}): DurableCluster {
  const cluster = new DurableCluster({ primaries: 1, directives });
  switchMode(cluster, 'ON');
  return cluster;
}

function switchMode(cluster: DurableCluster, word: 'ON' | 'OFF'): void {
  expect(cluster.ask(cluster.leader ?? 0, `CLUSTER SINGLE-SHARD ${word}`)).toBe('OK');
  const running = cluster.shard.filter((node) => cluster.nodes[node].isRunning);
  cluster.until(() => running.every((node) => isOn(cluster, node) === (word === 'ON')));
}

function talk(cluster: DurableCluster, node: number, ...commands: string[]): unknown[] {
  const replies = cluster.send(node, ...commands);
  cluster.until(() => replies.length === commands.length);
  return replies;
}

describe('a single shard', () => {
  it('keeps its mode and its databases through a failover and a restart of all nodes', () => {
    const cluster = singleShard(ALWAYS);
    talk(cluster, 0, 'SELECT 15', 'MSET a 1 b 2');
    cluster.kill(0);
    const leader = cluster.settled(2);
    expect(talk(cluster, leader, 'SELECT 15', 'RENAME a c')).toEqual(['OK', 'OK']);
    cluster.kill(1, 2);
    cluster.start(0, 1, 2);
    const replies = talk(cluster, cluster.settled(3), 'SELECT 15', 'MGET a b c');
    expect(replies).toEqual(['OK', [null, '2', '1']]);
  });

  it('sends commands across slots from a replica to the primary, and reads after READONLY', () => {
    const cluster = singleShard();
    cluster.ask(0, 'MSET a 1 b 2');
    expect(String(cluster.ask(1, 'RENAME a b'))).toMatch(/MOVED 15495 /);
    expect(talk(cluster, 1, 'READONLY', 'MGET a b')).toEqual(['OK', ['1', '2']]);
    const script = "return(redis.call('SET','b',3))";
    expect(String(talk(cluster, 1, 'READONLY', `EVAL ${script} 2 a c`)[1])).toMatch(/MOVED /);
  });

  it('wakes a client that waits for keys of several slots', () => {
    const cluster = singleShard();
    const [popped, moved] = ['BLPOP a b 0', 'BLMOVE c d LEFT LEFT 0'].map((one) =>
      cluster.send(0, one),
    );
    cluster.advance(1000);
    talk(cluster, 0, 'RPUSH b 1', 'RPUSH c 2');
    cluster.advance(100);
    expect([popped, moved]).toEqual([[['b', '1']], ['2']]);
    expect(cluster.ask(0, 'LRANGE d 0 -1')).toEqual(['2']);
  });

  it('counts each call across slots once, by its name', () => {
    const cluster = singleShard();
    const script = "redis.call('GET','a');redis.call('GET','b');redis.call('GET','c')";
    talk(cluster, 0, 'MSET a 1 b 2', 'MSET {a}1 1 {a}2 2', 'RENAME a c', 'RENAME c a');
    talk(cluster, 0, 'MULTI', 'GET a', 'GET b', 'EXEC', 'MULTI', 'GET a', 'GET {a}1', 'EXEC');
    talk(
      cluster,
      0,
      `EVAL ${script} 2 a b`,
      `EVAL ${script} 0`,
      'SWAPDB 1 2',
      'SORT l BY w* GET v*',
    );
    const lines = () => String(cluster.ask(0, 'INFO crossslotstats')).match(/(?<=stat_)\S+/g) ?? [];
    expect(lines().sort()).toEqual([
      ...['eval:calls=2', 'exec:calls=1', 'mset:calls=1'],
      ...['rename:calls=2', 'sort:calls=1', 'swapdb:calls=1'],
    ]);
    cluster.ask(0, 'CONFIG RESETSTAT');
    expect(lines()).toEqual([]);
  });

  it('gives no slot away', () => {
    const cluster = new DurableCluster({ primaries: 1, isOn: false });
    switchMode(cluster, 'ON');
    cluster.ask(2, 'CLUSTER REPLICATE NO ONE');
    cluster.advance(3000);
    const [own, other] = [cluster.idOf(0), cluster.idOf(2)];
    const orders: [number, string][] = [
      [0, `CLUSTER SETSLOT 5 MIGRATING ${other}`],
      [0, `CLUSTER SETSLOT 5 NODE ${other}`],
      [0, `CLUSTER MIGRATESLOTS SLOTSRANGE 5 5 NODE ${other}`],
      [0, 'CLUSTER DELSLOTS 5'],
      [2, `CLUSTER SETSLOT 5 IMPORTING ${own}`],
      [2, `CLUSTER SETSLOT 5 NODE ${other}`],
    ];
    for (const [node, order] of orders) {
      expect(String(cluster.ask(node, order)), order).toMatch(/single shard/);
    }
    talk(cluster, 0, 'SELECT 7', 'SET b 1');
    switchMode(cluster, 'OFF');
    expect(cluster.ask(0, `CLUSTER MIGRATESLOTS SLOTSRANGE 0 8000 NODE ${other}`)).toBe('OK');
    cluster.advance(5000);
    expect(talk(cluster, 2, 'SELECT 7', 'GET b')).toEqual(['OK', '1']);
    expect(String(cluster.ask(0, 'CLUSTER SINGLE-SHARD ON'))).toMatch(/with all slots/);
  });

  it('refuses what has been waiting or queued when the mode ends', () => {
    const cluster = singleShard();
    const blocked = cluster.send(0, 'BLMOVE a b LEFT LEFT 0');
    const queued = new Talk(cluster, 0);
    queued.send('MULTI', 'SET a 1', 'SET b 2');
    expect(queued.hear(100)).toEqual(['OK', 'QUEUED', 'QUEUED']);
    switchMode(cluster, 'OFF');
    queued.send('EXEC');
    expect(String(queued.hear(1000))).toMatch(/CROSSSLOT/);
    expect(String(blocked)).toMatch(/CROSSSLOT/);
    expect(String(cluster.ask(0, 'SWAPDB 0 1'))).toMatch(/not allowed in cluster mode/);
    expect(cluster.ask(0, 'DBSIZE')).toBe(0);
  });

  it('tells a node that was away of the last switch, which no directive undoes', () => {
    const cluster = new DurableCluster({
      primaries: 1,
      directives: { 'slotmesh-single-shard': 'yes' },
    });
    cluster.until(() => cluster.shard.every((node) => isOn(cluster, node)));
    cluster.kill(2);
    cluster.settled(2);
    switchMode(cluster, 'OFF');
    cluster.start(2);
    cluster.advance(5000);
    expect(cluster.shard.map((node) => isOn(cluster, node))).toEqual([false, false, false]);
  });

  it('leaves the mode behind at a reset, and still loads its files', () => {
    const cluster = new DurableCluster({ primaries: 1, isOn: false, directives: ALWAYS });
    switchMode(cluster, 'ON');
    talk(cluster, 0, 'SELECT 9', 'SET a 1');
    cluster.advance(100);
    expect(cluster.ask(2, 'CLUSTER RESET HARD')).toBe('OK');
    cluster.kill(2);
    cluster.start(2);
    cluster.until(() => cluster.ask(2, 'CLUSTER ADDSLOTSRANGE 0 16383') === 'OK');
    expect(isOn(cluster, 2)).toBe(false);
  });

  it('starts again with users whose rules name its databases', () => {
    const cluster = new MemoryServers(1, {
      directives: { 'cluster-enabled': 'yes', aclfile: '/users.acl' },
    });
    const [node] = cluster.nodes;
    const ask = (command: string) => plain(cluster.call(0, ...command.split(' ')));
    node.disk.files.set('/users.acl', new Uint8Array(0));
    node.start();
    cluster.advance(100);
    const commands = [
      'CLUSTER ADDSLOTSRANGE 0 16383',
      'CLUSTER SINGLE-SHARD ON',
      'ACL SETUSER app db=12',
      'ACL SAVE',
    ];
    for (const command of commands) expect(ask(command)).toBe('OK');
    node.kill();
    node.start();
    cluster.advance(1000);
    expect(String(ask('ACL LIST'))).toMatch(/user app .*db=12/);
  });
});

describe('a member that would store all keys of a command in one slot', () => {
  /** Asks for the stream as Valkey 9 does. Returns the answer. */
  function follow(cluster: DurableCluster, older: Talk): string {
    const info = String(cluster.ask(0, 'INFO replication'));
    const [id, offset] = [/master_replid:(\w+)/, /master_repl_offset:(\d+)/].map(
      (one) => one.exec(info)![1],
    );
    older.send(`REPLCONF set-cluster-node-id ${cluster.idOf(1)}`, 'REPLCONF capa psync2');
    older.hear(10);
    older.send(`PSYNC ${id} ${Number(offset) + 1}`);
    return String(older.hear(2));
  }

  it('keeps the mode from starting, is refused by it, and gets a snapshot afterwards', () => {
    const cluster = new DurableCluster({ primaries: 1, isOn: false });
    expect(follow(cluster, new Talk(cluster, 0))).toMatch(/^CONTINUE/);
    expect(String(cluster.ask(0, 'CLUSTER SINGLE-SHARD ON'))).toMatch(/older release/);
    cluster.ask(0, 'CLIENT KILL TYPE replica');
    switchMode(cluster, 'ON');
    expect(follow(cluster, new Talk(cluster, 0))).toMatch(/NOMASTERLINK .* single shard/);
    switchMode(cluster, 'OFF');
    expect(follow(cluster, new Talk(cluster, 0))).toMatch(/^FULLRESYNC/);
  });
});
