// The replies through the proxy are those of one plain redis-server.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { RawClient } from '../../../scripts/testing/clients/raw-client.ts';
import { describeWithRedis, startRedis } from '../../../scripts/testing/real-redis.ts';
import { redisServer } from '../../../scripts/testing/servers/server-process.ts';
import { useProxiedCluster } from './support/proxied-cluster.ts';

const corpus = readFileSync(new URL('corpus.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'));

describeWithRedis('a proxy for three redis-servers', () => {
  const cluster = useProxiedCluster(redisServer);

  describe.each([2, 3])('in RESP%i', (protocol) => {
    it('replies like one redis-server, one by one and in a pipeline', async () => {
      const plain = await startRedis();
      const [ours, theirs] = [await cluster.connect(), await RawClient.open(plain.port)];
      for (const client of [ours, theirs]) await client.call(`HELLO ${protocol}`);
      const expected: string[] = [];
      for (const line of corpus) {
        const reply = await theirs.call(line);
        expect(`${line} -> ${await ours.call(line)}`).toBe(`${line} -> ${reply}`);
        expected.push(reply);
      }
      // The client name is the only thing that the first pass has left.
      await ours.call('CLIENT SETNAME ""');
      ours.socket.write(corpus.map((line) => `${line}\r\n`).join(''));
      expect(await ours.take(corpus.length)).toEqual(expected);
      theirs.close();
      await plain.stop();
    });
  });

  it('sees one node that owns every slot', async () => {
    const client = await cluster.connect();
    const { port } = cluster.proxy;
    expect(await client.call('CLUSTER SLOTS')).toContain(
      `*1\r\n*3\r\n:0\r\n:16383\r\n*4\r\n$9\r\n127.0.0.1\r\n:${port}\r\n$40\r\n`,
    );
    expect(await client.call('CLUSTER INFO')).toContain('cluster_state:ok');
    expect(await client.call('CLUSTER NODES')).toContain('myself,master - 0 0 1 connected 0-16383');
    expect(await client.call('CLUSTER SHARDS')).toContain('online');
    expect(await client.call('CLUSTER KEYSLOT a')).toBe(':15495\r\n');
    await client.call('SET a 1');
    expect(await client.call('CLUSTER COUNTKEYSINSLOT 15495')).toBe(':1\r\n');
    expect(await client.call('CLUSTER GETKEYSINSLOT 15495 10')).toBe('*1\r\n$1\r\na\r\n');
    expect(await client.call('CLUSTER RESET')).toContain('not available through the proxy');
  });

  it('names the keys and their slots when a command cannot be split', async () => {
    const client = await cluster.connect();
    expect(await client.call('SUNION a b')).toBe(
      "-CROSSSLOT Keys in request don't hash to the same slot: 'a' is in slot 15495, 'b' is in slot 3300\r\n",
    );
  });

  it('answers commands about clients itself', async () => {
    const [client, other] = [await cluster.connect(), await cluster.connect()];
    await other.call('CLIENT SETNAME other');
    const id = (await other.call('CLIENT ID')).slice(1, -2);
    expect(await client.call(`CLIENT LIST ID ${id}`)).toMatch(
      /^\$\d+\r\nid=\d+ addr=.* name=other /,
    );
    expect(await client.call(`CLIENT KILL ID ${id}`)).toBe(':1\r\n');
    await other.closed;
    client.socket.write('CLIENT REPLY OFF\r\nPING\r\nSET a 1\r\nCLIENT REPLY ON\r\n');
    client.socket.write('CLIENT REPLY SKIP\r\nGET a\r\nPING 2\r\nGET a\r\n');
    expect(await client.take(3)).toEqual(['+OK\r\n', '$1\r\n2\r\n', '$1\r\n1\r\n']);
    expect(await client.call('RESET')).toBe('+RESET\r\n');
    expect(await client.call('CLIENT PAUSE 1')).toContain('not available through the proxy');
  });
});
