// Scripts and libraries of functions between servers, ours and real ones in both roles: in the snapshot, as changes, and in data files. And what other
// clients see while a script runs for long.

import { dirname } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import {
  dumpPath,
  errorOf,
  untilEqual,
} from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  ours,
  redisServer,
  type ServerKind,
} from '../../../../scripts/testing/servers/server-process.ts';
import { usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';

const PAIRS: readonly (readonly [string, ServerKind, ServerKind])[] = [
  ['ours of a real primary', redisServer, ours],
  ['a real one of ours', ours, redisServer],
];

/** A library with one function, which has the name of the library. */
function library(name: string): string {
  const options = `{function_name='${name}', callback=function() return '${name}' end, flags={'no-writes'}}`;
  return `#!lua name=${name}\nredis.register_function${options}`;
}

describeWithRedis('functions', () => {
  const servers = usePlainServers(afterEach);

  describe.each(PAIRS)('%s', (_name, primaryKind, replicaKind) => {
    it('are on the replica, and in its data file', async () => {
      const primary = await servers.start(primaryKind);
      await primary.call('FUNCTION', 'LOAD', library('first'));
      const replica = await servers.startReplica(replicaKind, primary);
      await untilEqual(primary, [replica]);
      expect(await replica.call('FCALL_RO', 'first', 0)).toBe('first');

      await primary.call('FUNCTION', 'LOAD', library('second'));
      await primary.call('FUNCTION', 'DELETE', 'first');
      await untilEqual(primary, [replica]);
      expect(await replica.call('FCALL_RO', 'second', 0)).toBe('second');
      expect(await errorOf(replica, 'FCALL_RO', 'first', 0)).toBe('ERR Function not found');

      await replica.call('SAVE');
      const reader = await servers.start(primaryKind, '--dir', dirname(dumpPath(replica)));
      expect(await reader.call('FCALL_RO', 'second', 0)).toBe('second');
    });
  });

  it('and scripts of SCRIPT LOAD are on the replica, and in its data file', async () => {
    const primary = await servers.start(ours);
    const first = await primary.text('SCRIPT', 'LOAD', "return #'\u00e4'");
    await primary.call('EVAL', 'return 0', 0);
    const replica = await servers.startReplica(ours, primary);
    await untilEqual(primary, [replica]);
    const second = await primary.text('SCRIPT', 'LOAD', 'return 3');
    await untilEqual(primary, [replica]);
    await replica.call('SAVE');
    const reader = await servers.start(ours, '--dir', dirname(dumpPath(replica)));
    for (const server of [replica, reader]) {
      expect(await server.call('EVALSHA', first, 0)).toBe(await primary.call('EVALSHA', first, 0));
      expect(await server.call('EVALSHA', second, 0)).toBe(3);
      expect(await server.text('INFO', 'memory')).toContain('number_of_cached_scripts:2');
    }

    await primary.call('SCRIPT', 'FLUSH');
    await untilEqual(primary, [replica]);
    expect(await replica.call('SCRIPT', 'EXISTS', first, second)).toEqual([0, 0]);
  });

  it('and scripts of SCRIPT LOAD do not disturb a real replica', async () => {
    const primary = await servers.start(ours);
    await primary.call('SCRIPT', 'LOAD', 'return 1');
    const replica = await servers.startReplica(redisServer, primary);
    await untilEqual(primary, [replica]);
    const sha = await primary.text('SCRIPT', 'LOAD', 'return 2');
    await untilEqual(primary, [replica]);
    expect(await replica.call('EVALSHA', sha, 0)).toBe(2);
  });

  it('that run for long leave the server alive, and can be killed', async () => {
    const server = await servers.start(ours, '--busy-reply-threshold', '50');
    const client = await TestClient.open(server.port);
    const script = client.text('EVAL', 'while true do end', '0');
    await eventually('the server is busy', async () => {
      expect(await errorOf(server, 'GET', 'a')).toContain('BUSY Redis is busy running a script');
    });
    expect(await server.call('SCRIPT', 'KILL')).toBe('OK');
    expect(await script).toContain('Script killed by user');
    expect(await server.call('GET', 'a')).toBe(null);
    client.close();
  });
});
