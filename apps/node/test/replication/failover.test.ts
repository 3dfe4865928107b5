// FAILOVER between two servers without a cluster. Valkey on both sides shows that the expectations are its behaviour.

import { describe, expect, it } from 'vitest';
import { RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { describeWithReference } from '../../../../scripts/testing/real-redis.ts';
import {
  errorOf,
  infoNumber,
  untilEqual,
} from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  ours,
  type ServerKind,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';
import { usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';

const valkey: ServerKind = { name: 'valkey-server', command: VALKEY_9.command, args: [] };

function untilInfo(server: ServerProcess, text: string): Promise<void> {
  return eventually(text, async () => expect(await server.text('INFO')).toContain(text));
}

describeWithReference('FAILOVER', () => {
  const servers = usePlainServers();

  async function pair(primaryKind: ServerKind, replicaKind: ServerKind) {
    const primary = await servers.start(primaryKind);
    const replica = await servers.startReplica(replicaKind, primary);
    await untilInfo(primary, 'state=online');
    await primary.call('SET', 'k', 'first');
    await untilEqual(primary, [replica]);
    return { primary, replica };
  }

  describe.concurrent.each([
    ['from ours to ours', ours, ours],
    ['from ours to Valkey', ours, valkey],
    ['from Valkey to ours', valkey, ours],
    ['from Valkey to Valkey', valkey, valkey],
  ])('%s', (_name, primaryKind, replicaKind) => {
    it('can be refused, time out and be aborted, and then swaps the roles without a loss', async () => {
      const { primary, replica } = await pair(primaryKind, replicaKind);
      const target = ['TO', '127.0.0.1', replica.port];
      expect(await errorOf(primary, 'FAILOVER', 'TO', 'other', 1)).toMatch(/is not a replica/);
      expect(await errorOf(primary, 'FAILOVER', ...target, 'FORCE')).toMatch(/requires both/);
      expect(await errorOf(replica, 'FAILOVER')).toMatch(/server is a replica/);

      await replica.call('ACL', 'SETUSER', 'default', '-psync');
      await primary.call('FAILOVER');
      await untilInfo(primary, 'no-failover');
      await replica.call('ACL', 'SETUSER', 'default', '+psync');
      await primary.call('SET', 'k', 'refused');
      await untilEqual(primary, [replica]);

      replica.pause();
      await primary.call('SET', 'k', 'unacknowledged');
      await primary.call('FAILOVER', 'TIMEOUT', 50);
      await primary.call('SET', 'k', 'timed out');
      await primary.call('FAILOVER', ...target);
      expect(await errorOf(primary, 'FAILOVER')).toMatch(/already in progress/);
      expect(await errorOf(primary, 'REPLICAOF', 'NO', 'ONE')).toMatch(/while failing over/);
      await primary.call('FAILOVER', 'ABORT');
      await primary.call('SET', 'k', 'aborted');

      const [popper, writer] = await Promise.all(
        [0, 1].map(() => RespConnection.open(primary.port)),
      );
      await popper.call('CLIENT', 'CAPA', 'redirect');
      const popped = popper.call('BLPOP', 'list', 0).catch((error: Error) => error.message);
      await untilInfo(primary, 'blocked_clients:1');
      await primary.call('FAILOVER', ...target);
      const written = writer.call('SET', 'k', 'late').catch((error: Error) => error.message);
      await untilInfo(primary, 'blocked_clients:2');
      await untilInfo(primary, 'waiting-for-sync');
      replica.resume();

      const redirect = `REDIRECT 127.0.0.1:${replica.port}`;
      expect(await popped).toBe(redirect);
      expect(await written).toMatch(/^READONLY/);
      await expect(popper.call('GET', 'k')).rejects.toThrow(redirect);
      await popper.call('READONLY');
      expect(await popper.call('STRLEN', 'k')).toBe('aborted'.length);
      await replica.call('APPEND', 'k', '!');
      await untilEqual(replica, [primary]);
      expect(await primary.text('GET', 'k')).toBe('aborted!');
      expect(await infoNumber(replica, 'sync_full')).toBe(0);
      expect(await replica.text('INFO', 'replication')).toContain('role:master');
      for (const connection of [popper, writer]) connection.close();
    });

    it('with FORCE goes ahead after the timeout', async () => {
      const { primary, replica } = await pair(primaryKind, replicaKind);
      replica.pause();
      await primary.call('SET', 'k', 'second');
      await primary.call('FAILOVER', 'TO', '127.0.0.1', replica.port, 'TIMEOUT', 50, 'FORCE');
      await untilInfo(primary, 'failover-in-progress');
      replica.resume();
      await untilInfo(primary, 'no-failover');
      await replica.call('SET', 'k', 'third');
      await untilEqual(replica, [primary]);
    });
  });
});
