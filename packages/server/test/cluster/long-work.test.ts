// Scripts and transactions that take long, while the lease and the cluster change.

import { MemoryCluster } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { keyOf, plain } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const NODE_TIMEOUT_MS = 4000;
const [FROM, TO] = [keyOf(0, 0), keyOf(0, 1)];
const UNCONFIRMED = expect.stringMatching(
  /^-ERR The command was executed, but its writes may be lost/,
);

/** Lua that takes this long on the clocks of its server. */
const work = (ms: number): string => `redis.log(redis.LOG_WARNING, 'work ${ms}')`;
/** Lua that takes long enough to be paused several times. */
const slow = (ms: number): string => `for i = 1, ${ms} do redis.call('PING') ${work(1)} end`;

const transfer = (between: string): string[] => [
  'EVAL',
  `redis.call('DECRBY', KEYS[1], 10) ${between} return redis.call('INCRBY', KEYS[2], 10)`,
  ...['2', FROM, TO],
];

function start(
  replicas = 0,
  onWork = (): void => undefined,
): { cluster: MemoryCluster; client: Talk } {
  const cluster: MemoryCluster = new MemoryCluster({
    replicas,
    directives: { 'cluster-node-timeout': `${NODE_TIMEOUT_MS}` },
    log: (node, line) => {
      const ms = /work (\d+)/.exec(line)?.[1];
      if (ms === undefined) return;
      cluster.nodes[node].leap(Number(ms));
      onWork();
    },
  });
  const client = new Talk(cluster, 0);
  expect(client.say(`MSET ${FROM} 100 ${TO} 0`)).toEqual(['OK']);
  return { cluster, client };
}

function isolate(cluster: MemoryCluster): void {
  for (let other = 1; other < cluster.nodes.length; other++) cluster.setCut(0, other, true);
}

it('work within the lease is no stall, but a pause of the process is', () => {
  const { cluster, client } = start();
  isolate(cluster);
  expect(client.say(transfer(work(1500)), `INCR ${TO}`)).toEqual([10, 11]);
  expect(client.hear(200)).toEqual([]);
  expect(client.say(`INCR ${TO}`)).toEqual([12]);

  const other = start();
  isolate(other.cluster);
  other.cluster.nodes[0].leap(1500);
  expect(other.client.say(`INCR ${TO}`)).toEqual([expect.stringMatching(/^-CLUSTERDOWN /)]);
});

it('a script that wants to write without a lease gets CLUSTERDOWN, which clients repeat', () => {
  const { cluster, client } = start();
  isolate(cluster);
  cluster.nodes[0].leap(1500);
  const read = ['EVAL', "return redis.call('GET', KEYS[1])", '1', FROM];
  expect(client.say(transfer(''), read)).toEqual([expect.stringMatching(/^-CLUSTERDOWN /), '100']);
});

describe('when the lease runs out meanwhile', () => {
  const tooLong = work(NODE_TIMEOUT_MS + 100);

  it('a script runs to its end, and its reply waits for a new lease', () => {
    const { cluster, client } = start();
    isolate(cluster);
    expect(client.say(transfer(tooLong), `MGET ${FROM} ${TO}`)).toEqual([]);
    expect(client.hear(300)).toEqual([]);
    cluster.mendCuts();
    expect(client.hear(1000)).toEqual([10, ['90', '10']]);
  });

  it('a transaction is not cut at its script', () => {
    const { client } = start();
    const script = ['EVAL', `${tooLong} return redis.call('INCR', KEYS[1])`, '1', TO];
    const replies = [...client.say('MULTI', script, `DECR ${FROM}`, 'EXEC'), ...client.hear(1000)];
    expect(replies[3]).toEqual([1, 99]);
  });

  it('writes are not acknowledged if a replica was elected', () => {
    const { cluster, client } = start(1);
    isolate(cluster);
    expect(client.say(transfer(tooLong))).toEqual([]);
    expect(client.hear(4 * NODE_TIMEOUT_MS)).toEqual([]);
    cluster.mendCuts();
    expect(client.hear(2 * NODE_TIMEOUT_MS)).toEqual([UNCONFIRMED]);
  });

  it('a client does not wait for ever', () => {
    const { cluster, client } = start();
    isolate(cluster);
    client.say(transfer(tooLong));
    expect(client.hear(31_000)).toEqual([UNCONFIRMED]);
  });
});

describe('a script that is paused', () => {
  const THIRD = keyOf(0, 2);
  const id = (cluster: MemoryCluster, node: number): string =>
    String(plain(cluster.call(node, 'CLUSTER', 'MYID')));
  const slowCount = (key: string): string[] => [
    'EVAL',
    `redis.call('INCR', KEYS[1]) ${slow(300)} return redis.call('INCR', ARGV[1])`,
    '1',
    FROM,
    key,
  ];

  it('is taken back with its transaction, and runs once when its key is free', () => {
    const { cluster, client } = start();
    cluster.call(1, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', id(cluster, 0));
    cluster.call(0, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', id(cluster, 1));
    client.say('CONFIG SET busy-reply-threshold 10');
    expect(client.say(slowCount(THIRD))).toEqual([expect.stringMatching(/^-TRYAGAIN /)]);
    cluster.call(1, 'CLIENT', 'PAUSE', '500', 'WRITE');
    new Talk(cluster, 0).say(`MIGRATE ${cluster.nodes[1].address} 6379 ${TO} 0 9000 COPY`);
    expect(client.say('MULTI', `INCR ${FROM}`, slowCount(TO), 'EXEC', `GET ${FROM}`)).toHaveLength(
      3,
    );
    expect(client.hear(1000)).toEqual([[101, 1], '102']);
  });

  it.each([[[`GET ${FROM}`]], [['MULTI', `GET ${FROM}`, 'EXEC']], [[`WATCH ${FROM}`]]])(
    'keeps a key that expires meanwhile, although another client sends %s',
    (commands) => {
      let calls = 0;
      const { cluster, client } = start(0, () => ++calls === 200 && other.send(...commands));
      const other = new Talk(cluster, 0);
      cluster.call(1, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', id(cluster, 0));
      cluster.call(0, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', id(cluster, 1));
      client.say('CONFIG SET busy-reply-threshold 10');
      const script = `redis.call('PEXPIRE', KEYS[1], 50) ${slow(400)} return redis.call('PTTL', KEYS[1])`;
      client.send(['EVAL', script, '1', FROM]);
      expect(client.hear(1000)).toEqual([50]);
      expect(other.hear(0)).toHaveLength(commands.length);
    },
  );

  it.each([false, true])(
    'leaves all its writes or none in a manual failover (takeover: %s)',
    (takesOver) => {
      let failOver = (): void => undefined;
      const { cluster, client } = start(1, () => failOver());
      const replica = cluster.nodes.findIndex((_, node) =>
        String(plain(cluster.call(node, 'CLUSTER', 'NODES'))).includes(
          `myself,slave ${id(cluster, 0)}`,
        ),
      );
      const operator = new Talk(cluster, replica);
      operator.say('READONLY');
      failOver = () => {
        if (!cluster.nodes[0].server.processor.isBusy) return;
        failOver = () => undefined;
        operator.send('CLUSTER FAILOVER');
      };
      client.say('WAIT 1 0', 'READONLY', 'CONFIG SET busy-reply-threshold 10');
      expect([...client.say(transfer(slow(2000))), ...client.hear(100)]).toEqual([]);
      if (takesOver) operator.send('CLUSTER FAILOVER TAKEOVER');
      expect(client.hear(30_000)).toEqual([takesOver ? UNCONFIRMED : 10]);
      expect(operator.hear(0)).toEqual(takesOver ? ['OK', 'OK'] : ['OK']);
      const values = takesOver ? ['100', '0'] : ['90', '10'];
      for (const one of [client, operator]) expect(one.say(`MGET ${FROM} ${TO}`)).toEqual([values]);
    },
  );
});

it('a shutdown that saves waits for a script that has written', () => {
  const { cluster, client } = start(0, () => {
    const { server } = node;
    if (!server.processor.isBusy || server.state !== 'running') return;
    server.stop({ save: 'save', now: false, force: false }, () => undefined);
  });
  const [node] = cluster.nodes;
  client.say('CONFIG SET busy-reply-threshold 10', transfer(slow(2000)));
  cluster.advance(1000);
  expect(node.server.state).toBe('over');
  node.kill();
  node.start();
  cluster.agree();
  expect(plain(cluster.call(0, 'MGET', FROM, TO))).toEqual(['90', '10']);
});
