// A node must not answer from keys that another node may have changed.

import { MemoryCluster } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { keyOf, Moving, SOURCE, TARGET } from '../support/moving.ts';
import { Talk } from '../support/talk.ts';

const [KEY, OTHER_KEY] = [keyOf(0, 0), keyOf(0, 1)];
const MOVED = expect.stringMatching(/^-MOVED 0 /);

describe('a primary that does not know yet that its manual failover has finished', () => {
  const [PRIMARY, REPLICA] = [0, 3];

  function replaced(lease: string): { cluster: MemoryCluster; client: Talk } {
    const cluster = new MemoryCluster({
      replicas: 1,
      directives: { 'cluster-write-lease': lease },
    });
    const client = new Talk(cluster, PRIMARY);
    client.say(`SET ${KEY} old`);
    cluster.advance(2000);
    cluster.setDelay(PRIMARY, 200);
    const successor = new Talk(cluster, REPLICA);
    expect(successor.say('CLUSTER FAILOVER')).toEqual(['OK']);
    const isElected = () => cluster.nodes[REPLICA].server.replication.machine.isPrimary;
    expect(cluster.time.advanceUntil(isElected, 5000)).toBe(true);
    // What is in flight keeps its delay.
    cluster.advance(20);
    cluster.setDelay(PRIMARY, 0);
    expect(successor.say(`SET ${KEY} new`)).toEqual(['OK']);
    return { cluster, client };
  }

  it.each([[[`GET ${KEY}`]], [[`EVAL_RO return(redis.call('GET',KEYS[1])) 1 ${KEY}`]]])(
    'holds back %s, and redirects it',
    (commands) => {
      const { client } = replaced('yes');
      expect(client.say('PING', ...commands)).toEqual(['PONG']);
      expect(client.hear(1000)).toEqual([MOVED]);
    },
  );

  it('does not open a slot', () => {
    const { cluster, client } = replaced('yes');
    const topology = cluster.nodes[1].server.cluster?.topology;
    expect(client.say(`CLUSTER SETSLOT 0 MIGRATING ${topology?.idOf(topology.self)}`)).toEqual([]);
    expect(client.hear(1000)).toEqual(['-ERR Please use SETSLOT only with masters.']);
  });

  it('answers clients that have sent READONLY', () => {
    expect(replaced('yes').client.say('READONLY', `GET ${KEY}`)).toEqual(['OK', 'old']);
  });

  it('answers all clients without the lease, as Redis does', () => {
    expect(replaced('no').client.say(`GET ${KEY}`)).toEqual(['old']);
  });
});

it('aborts a transaction whose watched key was created at the target of a migration', () => {
  const moving = new Moving();
  const client = new Talk(moving.cluster, SOURCE);
  expect(client.say(`SET ${OTHER_KEY} 1`, `WATCH ${KEY}`)).toEqual(['OK', 'OK']);
  moving.call(TARGET, 'CLUSTER', 'SETSLOT', '0', 'IMPORTING', moving.id(SOURCE));
  moving.call(SOURCE, 'CLUSTER', 'SETSLOT', '0', 'MIGRATING', moving.id(TARGET));
  expect(new Talk(moving.cluster, TARGET).say('ASKING', `SET ${KEY} 1`)).toEqual(['OK', 'OK']);
  expect(client.say('MULTI', `INCR ${OTHER_KEY}`, 'EXEC')).toEqual(['OK', 'QUEUED', null]);
});

it('PFCOUNT at a replica leaves the value as the primary has it', () => {
  const cluster = new MemoryCluster({ replicas: 1 });
  const [primary, replica] = [new Talk(cluster, 0), new Talk(cluster, 3)];
  const [, value] = primary.say(`PFADD ${KEY} a b`, `GET ${KEY}`);
  cluster.advance(100);
  expect(replica.say('READONLY', `PFCOUNT ${KEY}`, `GET ${KEY}`)).toEqual(['OK', 2, value]);
});

it('a key that expires while its primary restarts is deleted at the replica too', () => {
  const cluster = new MemoryCluster({ replicas: 1 });
  cluster.advance(2000);
  new Talk(cluster, 0).say(`SET ${KEY} old PX 100`, `SET ${OTHER_KEY} 1`);
  cluster.advance(10);
  expect(cluster.call(0, 'SAVE')).toBe('OK');
  cluster.nodes[0].kill();
  cluster.advance(200);
  cluster.nodes[0].start();
  cluster.advance(5000);
  expect(new Talk(cluster, 0).say(`SETNX ${KEY} new`)).toEqual([1]);
  cluster.advance(10);
  expect(new Talk(cluster, 3).say('READONLY', `GET ${KEY}`)).toEqual(['OK', 'new']);
});
