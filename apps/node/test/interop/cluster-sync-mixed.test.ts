// Our nodes keep users and functions equal in a cluster with Redis 8 or Valkey 9, which must not notice it.

import { afterAll, expect, it } from 'vitest';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithNewerServers } from '../../../../scripts/testing/newer-servers.ts';
import { Fleet, joinAll } from '../../../../scripts/testing/servers/fleet.ts';
import { ours } from '../../../../scripts/testing/servers/server-process.ts';
import { BY_TLS, startWithTls, TLS_LINKS } from '../../../../scripts/testing/servers/tls.ts';

const LIBRARY = "#!lua name=lib\nredis.register_function('one', function() return 1 end)";

describeWithNewerServers('cluster-sync beside', (theirs) => {
  const fleet = new Fleet();
  const certificates = testCertificates();
  afterAll(() => Promise.all([fleet.dispose(), certificates.remove()]));

  it('it gets no new message, and counts as unconfirmed', async () => {
    const servers = await startWithTls(fleet, [ours, ours, theirs], certificates, [...TLS_LINKS]);
    const [first, second, real] = servers;
    for (const node of [first, second]) {
      await node.call(
        'CONFIG',
        'SET',
        'cluster-sync-users',
        'yes',
        'cluster-sync-functions',
        'yes',
      );
    }
    await first.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16_383);
    await joinAll(servers, BY_TLS);
    await first.call('ACL', 'SETUSER', 'alice', 'on', '>secret');
    await first.call('FUNCTION', 'LOAD', LIBRARY);
    const id = await real.text('CLUSTER', 'MYID');
    await eventually('our other node has both', async () => {
      expect(await second.call('ACL', 'USERS')).toEqual(['alice', 'default']);
      expect(await second.call('FCALL', 'one', 0)).toBe(1);
      expect(await first.text('CLUSTER', 'INFO')).toContain(
        `cluster_users_unconfirmed_nodes:${id}\r\n`,
      );
    });
    expect(await second.text('CLUSTER', 'INFO')).toContain('messages_module_received');
    expect(await real.text('CLUSTER', 'INFO')).not.toContain('messages_module_received');
    expect(await real.call('ACL', 'USERS')).toEqual(['default']);
  }, 180_000);
});
