// Transactions, WATCH and commands that block.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { redisServer } from '../../../scripts/testing/servers/server-process.ts';
import { useProxiedCluster } from './support/proxied-cluster.ts';

describeWithRedis('through a proxy', () => {
  const cluster = useProxiedCluster(redisServer);

  /** How many clients a command such as BLPOP blocks on all nodes. */
  async function blockedClients(): Promise<number> {
    const texts = await Promise.all(
      cluster.servers.map((server) => server.text('INFO', 'clients')),
    );
    return texts.reduce((sum, text) => sum + Number(/blocked_clients:(\d+)/.exec(text)?.[1]), 0);
  }

  it('a transaction may use one slot, and the error names the keys', async () => {
    const client = await cluster.connect();
    expect(await client.call('MULTI')).toBe('+OK\r\n');
    expect(await client.call('SET a 1')).toBe('+QUEUED\r\n');
    expect(await client.call('SET b 1')).toContain("'a' is in slot 15495, 'b' is in slot 3300");
    expect(await client.call('EXEC')).toContain('-EXECABORT');
    expect(await client.call('MULTI')).toBe('+OK\r\n');
    expect(await client.call('DBSIZE')).toContain('not available in a transaction');
    expect(await client.call('DISCARD')).toBe('+OK\r\n');
  });

  it('a transaction is atomic, in a pipeline as well', async () => {
    const [one, other] = [await cluster.connect(), await cluster.connect()];
    const rounds = 200;
    for (const client of [one, other]) {
      client.socket.write('MULTI\r\nINCR n\r\nINCR n\r\nEXEC\r\nPING\r\n'.repeat(rounds));
    }
    const replies = [...(await one.take(5 * rounds)), ...(await other.take(5 * rounds))];
    const results = replies.flatMap((reply) => /^\*2\r\n:(\d+)\r\n:(\d+)/.exec(reply) ?? []);
    expect(results).toHaveLength(3 * 2 * rounds);
    for (let i = 0; i < results.length; i += 3) {
      expect(Number(results[i + 2])).toBe(Number(results[i + 1]) + 1);
    }
  });

  it('WATCH notices changes of others, and a node that is gone', async () => {
    const [client, other] = [await cluster.connect(), await cluster.connect()];
    const exec = async () => {
      client.socket.write('MULTI\r\nGET k\r\nEXEC\r\n');
      return (await client.take(3))[2];
    };
    await other.call('SET k 1');
    expect(await client.call('WATCH k')).toBe('+OK\r\n');
    expect(await exec()).toBe('*1\r\n$1\r\n1\r\n');
    await client.call('WATCH k');
    await other.call('SET k 2');
    expect(await exec()).toBe('*-1\r\n');
    expect(await client.call('WATCH k a')).toContain('-CROSSSLOT');
    await client.call('WATCH k');
    expect(await client.call('WATCH a')).toContain("'k' is in slot");
    for (const server of cluster.servers) await server.call('CLIENT', 'KILL', 'TYPE', 'normal');
    expect(await exec()).toBe('*-1\r\n');
    expect(await exec()).toBe('*1\r\n$1\r\n2\r\n');
  });

  it('a transaction follows its slot while it moves', async () => {
    const client = await cluster.connect();
    const [target, source] = cluster.servers;
    const [targetId, sourceId] = [
      await target.text('CLUSTER', 'MYID'),
      await source.text('CLUSTER', 'MYID'),
    ];
    const slot = 8000; // of the second node
    const key = keyForSlot(slot);
    await target.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', sourceId);
    await source.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', targetId);
    client.socket.write(`MULTI\r\nINCR ${key}\r\nINCR ${key}\r\nEXEC\r\n`);
    expect((await client.take(4))[3]).toBe('*2\r\n:1\r\n:2\r\n');
    expect(await target.call('CLUSTER', 'COUNTKEYSINSLOT', slot)).toBe(1);
    for (const server of cluster.servers) {
      await server.call('CLUSTER', 'SETSLOT', slot, 'NODE', targetId);
    }
    expect(await client.call(`INCR ${key}`)).toBe(':3\r\n');
  });

  it('a client that blocks delays nobody but itself', async () => {
    const [client, other] = [await cluster.connect(), await cluster.connect()];
    client.socket.write('SET before 1\r\nBLPOP q 0\r\nGET before\r\n');
    expect(await client.next()).toBe('+OK\r\n');
    await eventually('BLPOP waits', async () => expect(await blockedClients()).toBe(1));
    expect(await other.call('SET before 2')).toBe('+OK\r\n');
    expect(await other.call('RPUSH q 1')).toBe(':1\r\n');
    expect(await client.take(2)).toEqual(['*2\r\n$1\r\nq\r\n$1\r\n1\r\n', '$1\r\n2\r\n']);
  });

  it('a client that leaves while it blocks takes nothing', async () => {
    const [client, other] = [await cluster.connect(), await cluster.connect()];
    client.socket.write('BLPOP q 0\r\n');
    await eventually('BLPOP waits', async () => expect(await blockedClients()).toBe(1));
    client.close();
    await eventually('the node has noticed', async () => expect(await blockedClients()).toBe(0));
    expect(await other.call('RPUSH q 1')).toBe(':1\r\n');
    expect(await other.call('LPOP q')).toBe('$1\r\n1\r\n');
  });

  it('BLPOP follows its slot to another node', async () => {
    const [client, other] = [await cluster.connect(), await cluster.connect()];
    client.socket.write('BLPOP a 0\r\n');
    await eventually('BLPOP waits', async () => expect(await blockedClients()).toBe(1));
    const target = await cluster.servers[0].text('CLUSTER', 'MYID');
    for (const server of cluster.servers) {
      await server.call('CLUSTER', 'SETSLOT', 15495, 'NODE', target);
    }
    await eventually('BLPOP waits there', async () => {
      expect(await cluster.servers[0].text('INFO', 'clients')).toContain('blocked_clients:1');
    });
    expect(await other.call('RPUSH a 1')).toBe(':1\r\n');
    expect(await client.next()).toBe('*2\r\n$1\r\na\r\n$1\r\n1\r\n');
  });
});
