// What a client of a cluster sees: redirections, the orders of operators, sharded channels, hooks.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, test } from 'vitest';
import { SELF_ID, type TestCluster, testCluster } from '../../../test/support/cluster-node.ts';
import type { TestClient } from '../../../test/support/test-node.ts';
import { TestReplication } from '../../../test/support/test-replication.ts';

const OTHER_ID = 'f'.repeat(40);
const FOO = keySlot('foo');

/** This node A serves everything; another node B is known. */
function serving(options: Parameters<typeof testCluster>[0] = {}): {
  cluster: TestCluster;
  client: TestClient;
} {
  const cluster = testCluster(options);
  const { topology } = cluster;
  topology.addNode({
    id: OTHER_ID,
    address: { host: '10.0.0.2', port: 7001, altPort: 7101, busPort: 17_001 },
    createdMs: 0,
    labels: { ...topology.labelsOf(topology.self), hostname: 'b.example' },
  });
  topology.assignSlots(SlotSet.ALL, topology.self);
  cluster.settle(3000);
  cluster.settle(3000);
  topology.clusterState = 'ok';
  return { cluster, client: cluster.node.connect() };
}

function giveFooToOther({ topology }: TestCluster): void {
  topology.assignSlots(SlotSet.of(FOO), topology.find(OTHER_ID));
}

describe('redirections', () => {
  test('a slot of another node', () => {
    const { cluster, client } = serving();
    giveFooToOther(cluster);
    expect(client.run('GET', 'foo')).toBe(`-MOVED ${FOO} 10.0.0.2:7001\r\n`);
    expect(client.run('SSUBSCRIBE', 'foo')).toBe(`-MOVED ${FOO} 10.0.0.2:7001\r\n`);
    expect(client.run('MGET', 'foo', 'bar')).toBe(
      "-CROSSSLOT Keys in request don't hash to the same slot\r\n",
    );
    expect(client.run('PUBLISH', 'foo', 'x')).toBe(':0\r\n');
  });

  test('a TLS client is sent to the TLS port', () => {
    const { cluster } = serving();
    giveFooToOther(cluster);
    const client = cluster.node.connect({ isTls: true });
    expect(client.run('GET', 'foo')).toBe(`-MOVED ${FOO} 10.0.0.2:7101\r\n`);
  });

  test('a slot that leaves: keys here are served, others asked for over there', () => {
    const { cluster, client } = serving();
    const { topology } = cluster;
    client.run('SET', '{foo}1', 'a');
    topology.setMigrating(FOO, topology.find(OTHER_ID));
    expect(client.run('GET', '{foo}1')).toBe('$1\r\na\r\n');
    expect(client.run('GET', '{foo}2')).toBe(`-ASK ${FOO} 10.0.0.2:7001\r\n`);
    expect(client.run('MGET', '{foo}1', '{foo}2')).toBe(
      '-TRYAGAIN Multiple keys request during rehashing of slot\r\n',
    );
  });

  test('a slot that comes is served to the command right after ASKING', () => {
    const { cluster, client } = serving();
    giveFooToOther(cluster);
    cluster.topology.setImporting(FOO, cluster.topology.find(OTHER_ID));
    expect(client.run('ASKING')).toBe('+OK\r\n');
    expect(client.run('SET', 'foo', '1')).toBe('+OK\r\n');
    expect(client.run('GET', 'foo')).toBe(`-MOVED ${FOO} 10.0.0.2:7001\r\n`);
    client.run('ASKING');
    expect(client.run('PING')).toBe('+PONG\r\n');
    expect(client.run('GET', 'foo')).toMatch(/^-MOVED/);
    client.run('ASKING');
    client.run('FOO');
    expect(client.run('GET', 'foo')).toMatch(/^-MOVED/);
    client.run('ASKING');
    expect(client.run('GET', 'foo')).toBe('$1\r\n1\r\n');
  });

  test('a slot that comes is served to RESTORE-ASKING, and to that alone', () => {
    const { cluster, client } = serving();
    client.run('SET', 'foo', 'v');
    const reply = client.run('DUMP', 'foo');
    const payload = Buffer.from(reply.slice(reply.indexOf('\n') + 1, -2), 'latin1');
    client.run('DEL', 'foo');
    giveFooToOther(cluster);
    expect(client.run('RESTORE-ASKING', 'foo', '0', payload)).toMatch(/^-MOVED/);
    cluster.topology.setImporting(FOO, cluster.topology.find(OTHER_ID));
    expect(client.run('RESTORE', 'foo', '0', payload)).toMatch(/^-MOVED/);
    expect(client.run('RESTORE-ASKING', 'foo', '0', payload)).toBe('+OK\r\n');
    expect(client.run('GET', 'foo')).toMatch(/^-MOVED/);
    client.run('ASKING');
    expect(client.run('GET', 'foo')).toBe('$1\r\nv\r\n');
    client.run('ASKING');
    expect(client.run('DUMP', 'foo')).toBe(reply);
  });

  /** This node is a replica of the other, which serves everything. */
  function replica(): TestClient {
    const replication = new TestReplication();
    const { cluster, client } = serving({ replication });
    const { topology } = cluster;
    const other = topology.find(OTHER_ID);
    topology.assignSlots(SlotSet.ALL, other);
    topology.setReplicaOf(topology.self, other);
    topology.clusterState = 'ok';
    replication.follow('10.0.0.2', 7001);
    cluster.node.processor.stateChanged();
    return client;
  }

  test('READONLY on a replica reads what its primary owns', () => {
    const client = replica();
    expect(client.run('GET', 'foo')).toMatch(/^-MOVED/);
    expect(client.run('READONLY')).toBe('+OK\r\n');
    expect(client.run('GET', 'foo')).toBe('$-1\r\n');
    expect(client.run('SET', 'foo', '1')).toMatch(/^-MOVED/);
    expect(client.run('READWRITE')).toBe('+OK\r\n');
    expect(client.run('GET', 'foo')).toMatch(/^-MOVED/);
    expect(client.run('HELLO')).toContain('$4\r\nrole\r\n$7\r\nreplica\r\n');
  });

  test('a script that writes is sent from a replica to the primary', () => {
    const client = replica();
    const script = "return {redis.call('get', KEYS[1]), redis.pcall('set', 'foo', ARGV[1])}";
    const moved = `-MOVED ${FOO} 10.0.0.2:7001\r\n`;
    expect(client.run('EVAL', script, '1', 'foo', 'v')).toBe(moved);
    client.run('READONLY');
    expect(client.run('EVAL', "return redis.call('get', KEYS[1])", '1', 'foo')).toBe('$-1\r\n');
    expect(client.run('EVAL', script, '1', 'foo', 'v')).toBe(moved);
    for (const [name, reply] of [
      ['EVAL', moved],
      ['EVAL_RO', '*1\r\n:1\r\n'],
    ]) {
      client.run('MULTI');
      client.run(name, 'return 1', '1', 'foo');
      expect(client.run('EXEC')).toBe(reply);
    }
  });
});

test('a published message goes over the bus too', () => {
  const { cluster, client } = serving();
  client.run('PUBLISH', 'news', 'a\r\nb');
  client.run('SPUBLISH', 'foo', 'x');
  expect(cluster.published).toEqual(['news a\r\nb', 'shard foo x']);
});

describe('sharded subscriptions', () => {
  test('end, with a word, when the slot is lost', () => {
    const { cluster, client } = serving();
    const other = cluster.node.connect();
    client.run('SSUBSCRIBE', 'foo', '{foo}2');
    other.run('HELLO', '3');
    other.run('SSUBSCRIBE', 'bar');
    other.run('SSUBSCRIBE', 'foo');
    cluster.node.processor.dropShardSubscriptions(SlotSet.of(FOO));
    expect(client.take()).toBe(
      '*3\r\n$12\r\nsunsubscribe\r\n$3\r\nfoo\r\n:1\r\n*3\r\n$12\r\nsunsubscribe\r\n$6\r\n{foo}2\r\n:0\r\n',
    );
    expect(other.take()).toBe('>3\r\n$12\r\nsunsubscribe\r\n$3\r\nfoo\r\n:1\r\n');
    expect([client.wakes, other.wakes]).toEqual([2, 1]);
    expect(client.run('GET', 'foo')).toBe('$-1\r\n');
    expect(other.run('PUBSUB', 'SHARDCHANNELS')).toBe('*1\r\n$3\r\nbar\r\n');
  });
});

describe('CLUSTER', () => {
  test('MYSHARDID, LINKS without links, and other nodes in the views', () => {
    const { client } = serving();
    expect(client.run('CLUSTER', 'MYSHARDID')).toBe(`$40\r\n${'b'.repeat(40)}\r\n`);
    expect(client.run('CLUSTER', 'LINKS')).toBe('*0\r\n');
    expect(client.run('CLUSTER', 'NODES')).toContain(
      `\n${OTHER_ID} 10.0.0.2:7001@17001,b.example master - `,
    );
    expect(client.run('CLUSTER', 'REPLICAS', OTHER_ID)).toBe('*0\r\n');
    expect(client.run('CLUSTER', 'COUNT-FAILURE-REPORTS', OTHER_ID)).toBe(':0\r\n');
  });

  test('SETSLOT says what redis-server says', () => {
    const { client } = serving();
    const cases = [
      ['SETSLOT', "wrong number of arguments for 'cluster|setslot' command"],
      ['SETSLOT x STABLE', 'Invalid or out of range slot'],
      ['SETSLOT 16384 STABLE', 'Invalid or out of range slot'],
      ['SETSLOT 1 MIGRATING abc', "I don't know about node abc"],
      ['SETSLOT 1 IMPORTING abc', "I'm already the owner of hash slot 1"],
      ['SETSLOT 1 NODE abc', 'Unknown node abc'],
      ['SETSLOT 1 NODE', 'Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP'],
      ['SETSLOT 1 GONE', 'Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP'],
    ];
    for (const [command, reply] of cases) {
      expect(client.run('CLUSTER', ...command.split(' '))).toBe(`-ERR ${reply}\r\n`);
    }
    expect(client.run('CLUSTER', 'SETSLOT', '1', 'STABLE')).toBe('+OK\r\n');
  });

  test('SETSLOT is sent to the replicas first, and what has become of it afterwards', () => {
    const replication = new TestReplication();
    const { cluster, client } = serving({ replication });
    replication.feed.isActive = true;
    replication.slotFollowerCount = 1;
    replication.acknowledged.push(0);
    const open = `CLUSTER SETSLOT 1 MIGRATING ${OTHER_ID}`;
    const closed = [`0 CLUSTER SETSLOT 1 NODE ${SELF_ID}`, '0 CLUSTER SETSLOT 1 STABLE'];
    expect(client.run(...open.split(' '))).toBe('');
    expect(replication.take()).toEqual([`0 ${open}`]);
    cluster.node.nowMs += 2001;
    cluster.node.processor.tick();
    expect(client.take()).toBe('-NOREPLICAS Not enough good replicas to write.\r\n');
    expect(replication.take()).toEqual(closed);

    client.run(...open.split(' '));
    replication.acknowledged[0] = replication.offset;
    cluster.node.processor.replicasAcknowledged();
    expect(client.take()).toBe('+OK\r\n');
    expect(replication.take()).toEqual([`0 ${open}`, ...closed, `0 ${open}`]);
  });

  test('REPLICATE and FAILOVER say what redis-server says', () => {
    const { client } = serving();
    const myself = client.run('CLUSTER', 'MYID').slice(5, 45);
    const cases = [
      ['REPLICATE', "wrong number of arguments for 'cluster|replicate' command"],
      ['REPLICATE abc', 'Unknown node abc'],
      [`REPLICATE ${myself}`, "Can't replicate myself"],
      [
        `REPLICATE ${OTHER_ID}`,
        'To set a master the node must be empty and without assigned slots.',
      ],
      ['FAILOVER', 'You should send CLUSTER FAILOVER to a replica'],
      ['FAILOVER FORCE', 'You should send CLUSTER FAILOVER to a replica'],
      ['FAILOVER NOW', 'syntax error'],
      ['FAILOVER A B', 'syntax error'],
    ];
    for (const [command, error] of cases) {
      expect(client.run('CLUSTER', ...command.split(' '))).toBe(`-ERR ${error}\r\n`);
    }
    client.run('CLUSTER', 'FLUSHSLOTS');
    expect(client.run('CLUSTER', 'REPLICATE', OTHER_ID)).toBe('+OK\r\n');
    expect(client.run('CLUSTER', 'NODES')).toContain(`myself,slave ${OTHER_ID} `);
    expect(client.run('CLUSTER', 'FAILOVER', 'takeover')).toBe('+OK\r\n');
    expect(client.run('CLUSTER', 'NODES')).toContain('myself,master - ');
  });

  test('FLUSHSLOT removes the keys of one slot', () => {
    const { client } = serving();
    client.run('MSET', 'foo', '1', '{foo}2', '2');
    client.run('SET', 'bar', '3');
    expect(client.run('CLUSTER', 'COUNTKEYSINSLOT', String(FOO))).toBe(':2\r\n');
    expect(client.run('CLUSTER', 'FLUSHSLOT', String(FOO), 'ASYNC')).toBe('+OK\r\n');
    expect(client.run('CLUSTER', 'COUNTKEYSINSLOT', String(FOO))).toBe(':0\r\n');
    expect(client.run('GET', 'bar')).toBe('$1\r\n3\r\n');
    expect(client.run('CLUSTER', 'FLUSHSLOT', '16384')).toBe(
      '-ERR Invalid or out of range slot\r\n',
    );
    expect(client.run('CLUSTER', 'FLUSHSLOT', '1', 'NOW')).toBe('-ERR syntax error\r\n');
  });
});

test('DEBUG reaches the links of the bus', () => {
  const { cluster, client } = serving({ debug: 'yes' });
  expect(client.run('DEBUG', 'CLUSTERLINK', 'kill', 'TO', OTHER_ID)).toBe('+OK\r\n');
  expect(client.run('DEBUG', 'CLUSTERLINK', 'KILL', 'over', OTHER_ID)).toMatch(/Unknown direction/);
  expect(client.run('DEBUG', 'CLUSTERLINK', 'KILL', 'all', 'x')).toMatch(/Unknown node x/);
  expect(client.run('DEBUG', 'DROP-CLUSTER-PACKET-FILTER', '-2')).toBe('+OK\r\n');
  expect(client.run('DEBUG', 'DROP-CLUSTER-PACKET-FILTER', 'x')).toMatch(/^-ERR value is not/);
  expect(client.run('DEBUG', 'CLOSE-CLUSTER-LINK-ON-PACKET-DROP', '1')).toBe('+OK\r\n');
  expect(cluster.debugged).toEqual([`kill to ${OTHER_ID}`, 'drop -2', 'close true']);
});
