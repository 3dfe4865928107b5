// redis-benchmark, and the modes of redis-cli that look at data, on a server with data of all types.

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { beforeAll, expect, it } from 'vitest';
import { fill, LARGE, SMALL } from '../../../../packages/rdb/test/support/corpus.ts';
import { RedisClient } from '../../../../packages/rdb/test/support/redis.ts';
import { withoutColours } from '../../../../scripts/testing/clients/redis-cli.ts';
import { describeWithRedis, runRedisCli, runTool } from '../../../../scripts/testing/real-redis.ts';
import { fields } from '../../../../scripts/testing/servers/cluster-view.ts';
import {
  ours,
  redisServer,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';
import { usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';

const READS_OF_HOT_KEY = 5000;

describeWithRedis('the tools of Redis', () => {
  const servers = usePlainServers();
  let mine: ServerProcess;
  let real: ServerProcess;

  beforeAll(async () => {
    const start = async (kind: typeof ours): Promise<ServerProcess> => {
      const server = await servers.start(kind, '--maxmemory-policy', 'allkeys-lfu');
      const client = await RedisClient.open(server.port);
      await fill(
        client,
        [...SMALL, ...LARGE].filter(([name]) => name !== 'FUNCTION'),
      );
      client.close();
      return server;
    };
    [mine, real] = await Promise.all([ours, redisServer].map(start));
  });

  async function linesOf(server: ServerProcess, ...args: string[]): Promise<string[]> {
    const { code, stdout, stderr } = await runRedisCli(['-p', String(server.port), ...args]);
    expect({ code, stderr }, stdout).toEqual({ code: 0, stderr: '' });
    return withoutColours(stdout).split('\n');
  }

  /** The servers scan keys in different orders, and the lines before the summary depend on it. */
  async function summaryOf(server: ServerProcess, ...args: string[]): Promise<string[]> {
    const lines = await linesOf(server, ...args);
    return lines.slice(lines.indexOf('-------- summary -------')).sort();
  }

  it('--scan lists all keys, or some', async () => {
    for (const options of [[], ['--pattern', 'h:*']]) {
      const [keys, expected] = await Promise.all(
        [mine, real].map((server) => linesOf(server, '--scan', ...options)),
      );
      expect(keys.sort()).toEqual(expected.sort());
    }
  });

  it('--bigkeys finds the same', async () => {
    expect(await summaryOf(mine, '--bigkeys')).toEqual(await summaryOf(real, '--bigkeys'));
  });

  it('--memkeys knows the memory of all types', async () => {
    const countsOf = async (server: ServerProcess): Promise<string[]> => {
      const text = (await summaryOf(server, '--memkeys')).join('\n');
      return text.match(/^\d+ \w+ with (?=[1-9])/gm) ?? [];
    };
    const counts = await countsOf(mine);
    expect(counts).toHaveLength(6);
    expect(counts).toEqual(await countsOf(real));
  });

  it('--hotkeys finds the key that is read most', async () => {
    for (const server of [mine, real]) {
      const client = await RedisClient.open(server.port);
      await fill(client, Array(READS_OF_HOT_KEY).fill(['HGETALL', 'h:small']));
      client.close();
      const text = (await summaryOf(server, '--hotkeys')).join('\n');
      const hot = [...text.matchAll(/^hot key found with counter: (\d+)\s+keyname: "?([^"\n]+)/gm)];
      const [first, second] = hot.sort(([, a], [, b]) => Number(b) - Number(a));
      expect(first[2]).toBe('h:small');
      expect(Number(first[1])).toBeGreaterThan(Number(second[1]));
    }
  });

  it('--stat shows the number of keys', async () => {
    const tool = spawn('redis-cli', ['-p', String(mine.port), '--stat', '-i', '0.01']);
    const lines: string[] = [];
    for await (const line of createInterface(tool.stdout)) {
      if (lines.push(line) === 5) tool.kill();
    }
    const rows = lines.filter((line) => /^\d/.test(line));
    const counts = (await mine.text('INFO', 'keyspace')).matchAll(/keys=(\d+)/g);
    const keyCount = [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
    expect(rows.length).toBeGreaterThan(1);
    for (const row of rows) expect(row.split(' ')[0]).toBe(String(keyCount));
  });

  it('redis-benchmark runs all its tests without an error', async () => {
    const { code, stdout, stderr } = await runTool('redis-benchmark', [
      ...['-p', String(mine.port), '--csv', '-n', '2000', '-P', '16'],
    ]);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const names = [...stdout.matchAll(/^"([A-Z]+)/gm)].map(([, name]) => name);
    for (const name of ['LPOP', 'SPOP', 'HSET', 'ZPOPMIN', 'LRANGE', 'MSET']) {
      expect(names).toContain(name);
    }
    const errors = fields(await mine.text('INFO', 'errorstats'));
    expect([...errors]).toEqual([]);
  });
});
