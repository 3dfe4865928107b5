// Redis 8 and Valkey 9 with ours in one cluster whose bus, replication and migration use certificates.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { afterAll, expect, it } from 'vitest';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithNewerServers } from '../../../../scripts/testing/newer-servers.ts';
import { runTool } from '../../../../scripts/testing/redis-server.ts';
import { myself } from '../../../../scripts/testing/servers/cluster-view.ts';
import { Fleet, follow, joinAll, untilAgreed } from '../../../../scripts/testing/servers/fleet.ts';
import { ours } from '../../../../scripts/testing/servers/server-process.ts';
import { BY_TLS, startWithTls, TLS_LINKS } from '../../../../scripts/testing/servers/tls.ts';

const KEY = keyForSlot(0, 'key:');

describeWithNewerServers('tls-cluster yes', (theirs) => {
  const fleet = new Fleet();
  const certificates = testCertificates();
  afterAll(() => Promise.all([fleet.dispose(), certificates.remove()]));

  it('a slot moves in both directions, and each kind replaces the other', async () => {
    const args = [
      ...TLS_LINKS,
      '--cluster-node-timeout',
      '4000',
      '--repl-diskless-sync-delay',
      '0',
    ];
    const servers = await startWithTls(fleet, [theirs, ours, theirs, ours], certificates, args);
    const [first, second, third, spare] = servers;
    const tlsAddress = ({ tlsPort }) => `127.0.0.1:${tlsPort}`;
    const cli = async (...words) => {
      const { code, stdout, stderr } = await runTool(theirs.cli, [
        ...certificates.clientFlags,
        ...words,
      ]);
      expect(code, stdout + stderr).toBe(0);
      return stdout.trim();
    };
    await cli('--cluster', 'create', ...[first, second, third].map(tlsAddress), '--cluster-yes');
    await joinAll(servers, BY_TLS);
    await first.call('SET', KEY, 'value');

    const move = async (from, to) => {
      const [fromId, toId] = await Promise.all(
        [from, to].map((one) => one.text('CLUSTER', 'MYID')),
      );
      await cli(
        ...['--cluster', 'reshard', tlsAddress(from), '--cluster-slots', '1', '--cluster-yes'],
        ...['--cluster-from', fromId, '--cluster-to', toId],
      );
      await untilAgreed(servers);
      expect(await to.call('GET', KEY)).toBe('value');
      await expect(from.call('GET', KEY)).rejects.toThrow(`MOVED 0 ${to.address}`);
      expect(await cli('-p', `${from.tlsPort}`, 'GET', KEY)).toBe(`MOVED 0 ${tlsAddress(to)}`);
    };
    await move(first, second);
    await move(second, first);

    const replace = async (primary, replica) => {
      await eventually('the replica has the key', async () => {
        expect(await replica.call('ROLE')).toMatchObject({ 2: primary.tlsPort, 3: 'connected' });
        expect(await replica.call('DBSIZE')).toBe(1);
      });
      // A replica with offset 0 may count as one that has never had the data.
      await primary.call('SET', KEY, 'value');
      await eventually('it has the write', async () => {
        expect(await primary.call('WAIT', 1, 1000)).toBe(1);
      });
      await untilAgreed(servers);
      await primary.kill();
      await eventually(
        'the replica is elected',
        async () => expect(await replica.call('GET', KEY)).toBe('value'),
        { timeoutMs: 90_000 },
      );
      await primary.start();
      await untilAgreed(servers);
      expect((await myself(primary)).flags).toContain('slave');
    };
    await follow(spare, first, servers);
    await replace(first, spare);
    await replace(spare, first);
  }, 300_000);
});
