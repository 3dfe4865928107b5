// Our nodes as processes, with certificates and with the shared secret, and the clients that people use.

import { randomBytes, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import { connect as connectPlain } from 'node:net';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { keyForSlot } from '@slotmesh/crc16-slots';
import { Cluster, Redis } from 'ioredis';
import { createCluster } from 'redis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { runRedisCli } from '../../../../scripts/testing/redis-server.ts';
import { fields } from '../../../../scripts/testing/servers/cluster-view.ts';
import {
  follow,
  formClusterByHand,
  introduce,
  joinAll,
  untilAgreed,
} from '../../../../scripts/testing/servers/fleet.ts';
import { PATIENT, slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import {
  BY_TLS,
  startWithTls,
  TLS_LINKS,
  type TlsServerProcess,
} from '../../../../scripts/testing/servers/tls.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

const host = '127.0.0.1';
const certificates = testCertificates();
const { ca } = certificates.client;
const KEYS = [keyForSlot(0, 'app:'), keyForSlot(16_383, 'app:')];
afterAll(() => certificates.remove());

function clientOf({ tlsPort }, tls = certificates.client) {
  const client = new Redis({
    host,
    port: tlsPort,
    tls,
    retryStrategy: null,
    enableReadyCheck: false,
  });
  onTestFinished(() => client.disconnect());
  return client.on('error', () => {});
}

const infoOf = async (server, section) => fields(await server.text('INFO', section));

describe('a cluster with certificates', () => {
  const fleet = useFleet();
  const node = certificates.issue({ name: 'node', hosts: ['node.test', host] });
  const login = { username: 'app', password: 'sesame' };
  let servers: TlsServerProcess[];
  beforeAll(async () => {
    servers = await startWithTls(fleet, [slotmeshNode, slotmeshNode], certificates, [
      ...[...TLS_LINKS, ...PATIENT, '--tls-expected-peer-name', 'node.test'],
      ...['--tls-cert-file', node.certFile, '--tls-key-file', node.keyFile],
      ...['--user', 'app', 'on', '>sesame', '~app:*', '&*', '+@all'],
    ]);
    await introduce(servers, BY_TLS);
    await servers[0].call('CLUSTER', 'ADDSLOTSRANGE', 0, 8191);
    await servers[1].call('CLUSTER', 'ADDSLOTSRANGE', 8192, 16_383);
    await untilAgreed(servers);
  }, 120_000);

  it('serves ioredis with a user', async () => {
    const redisOptions = { ...login, tls: certificates.client };
    const client = forTest(new Cluster([{ host, port: servers[0].tlsPort }], { redisOptions }));
    for (const key of KEYS) expect(await client.set(key, 'ioredis', 'GET')).not.toBe('ioredis');
    await expect(client.get('other')).rejects.toThrow('NOPERM');
  });

  it('serves node-redis with a user, and values larger than any buffer', async () => {
    const client = createCluster({
      rootNodes: [{ url: `rediss://${host}:${servers[0].tlsPort}` }],
      defaults: { ...login, socket: { tls: true, ...certificates.client } },
    });
    await client.on('error', () => {}).connect();
    onTestFinished(() => client.destroy());
    const value = randomBytes(3_000_000).toString('hex');
    for (const key of KEYS) {
      await client.set(key, value);
      const replies = await Promise.all([client.get(key), client.strLen(key), client.get(key)]);
      expect(replies[0] === value && replies[2] === value).toBe(true);
      await client.del(key);
    }
  });

  describeWithRedis('redis-cli', () => {
    it('follows a redirection with a user', async () => {
      const { stdout } = await runRedisCli([
        ...[...certificates.clientFlags, '-c', '-p', `${servers[0].tlsPort}`],
        ...['--user', 'app', '--pass', 'sesame', 'SET', KEYS[1], 'cli'],
      ]);
      expect(stdout.trim()).toBe('OK');
    });
  });

  it('logs a client in by its certificate', async () => {
    const [server] = servers;
    const whoIs = (subject) =>
      clientOf(server, { ca, ...certificates.issue(subject) }).acl('WHOAMI');
    expect(await whoIs({ name: 'app' })).toBe('default');
    await server.call('ACL', 'SETUSER', 'urn:zoë', 'on', '+@all');
    await server.call('CONFIG', 'SET', 'tls-auth-clients-user', 'cn');
    expect(await whoIs({ name: 'app' })).toBe('app');
    expect(await whoIs({ name: 'urn:zoë' })).toBe('urn:zoë');
    expect(await whoIs({ name: 'app\0.other' })).toBe('default');
    expect((await infoOf(server, 'stats')).get('acl_access_denied_tls_cert')).toBe('1');
    await server.call('CONFIG', 'SET', 'tls-auth-clients-user', 'URI');
    expect(await whoIs({ name: 'other', uris: ['urn:nobody', 'app'] })).toBe('app');
    await server.call('CONFIG', 'SET', 'tls-auth-clients-user', 'off');
  });

  it("keeps a client's certificate, and a plain peer, off the bus", async () => {
    const port = servers[0].tlsPort + 10_000;
    for (const socket of [
      connect({ host, port, ...certificates.client }),
      connectPlain(port, host),
    ]) {
      socket.on('error', () => {}).write('RCmb');
      await new Promise((resolve) => socket.resume().on('close', resolve));
    }
    await servers[0].logged('refused a link from 127.0.0.1: ERR_TLS_CERT_ALTNAME_INVALID');
    await servers[0].logged('refused a link from 127.0.0.1: NOT_TLS');
  });

  it('takes new certificates without a restart, and keeps the old ones if they are wrong', async () => {
    const [server] = servers;
    const before = clientOf(server);
    const id = await before.client('ID');
    const presented = async () => {
      const socket = connect({ host, port: server.tlsPort, ...certificates.client });
      await once(socket, 'secureConnect');
      const { serialNumber } = socket.getPeerCertificate();
      socket.destroy();
      return serialNumber;
    };
    const serialOf = ({ cert }) => new X509Certificate(cert).serialNumber;
    const [second, third] = [2, 3].map(() =>
      certificates.issue({ name: 'node', hosts: ['node.test', host] }),
    );
    copyFileSync(second.certFile, node.certFile);
    const reload = () => server.call('CONFIG', 'SET', 'tls-cert-file', node.certFile);
    await expect(reload()).rejects.toThrow('does not belong to the certificate');
    expect(await presented()).toBe(serialOf(node));
    copyFileSync(second.keyFile, node.keyFile);
    await reload();
    expect(await presented()).toBe(serialOf(second));

    await server.call('CONFIG', 'SET', 'tls-auto-reload-interval', 1);
    copyFileSync(third.certFile, node.certFile);
    copyFileSync(third.keyFile, node.keyFile);
    await eventually('it is reloaded', async () => expect(await presented()).toBe(serialOf(third)));
    expect((await infoOf(server, 'tls')).get('tls_server_cert_serial')).toBe(serialOf(third));
    expect(await before.client('ID')).toBe(id);
  });

  it('tells a client beyond maxclients so', async () => {
    const [, server] = servers;
    await server.call('CONFIG', 'SET', 'maxclients', 1);
    const socket = connect({ host, port: server.tlsPort, ...certificates.client });
    expect(
      String(
        await once(
          socket.on('error', () => {}),
          'data',
        ),
      ),
    ).toMatch(/^-ERR max number/);
    await server.call('CONFIG', 'SET', 'maxclients', 100);
  });

  it('migrates slots atomically, and works with the TLS port alone', async () => {
    const [source, target] = servers.map((server) => clientOf(server));
    await source.set(KEYS[0], 'moved');
    for (const client of [source, target]) await client.config('SET', 'port', 0);
    await source.call(
      'CLUSTER',
      'MIGRATESLOTS',
      'SLOTSRANGE',
      0,
      0,
      'NODE',
      await target.cluster('MYID'),
    );
    await eventually('it has moved', async () => expect(await target.get(KEYS[0])).toBe('moved'));
    await eventually('the plain ports are gone', async () => {
      expect((await source.cluster('SHARDS')).flat(3)).not.toContain('port');
    });
  });
});

describe('a cluster with the shared secret', () => {
  const fleet = useFleet();

  it('gets it while it runs, changes it, and moves keys with it', async () => {
    const args = [...PATIENT, '--repl-diskless-sync-delay', '0'];
    const servers = await fleet.start(Array(3).fill(slotmeshNode), args);
    const [source, target, replica] = servers;
    await formClusterByHand([source, target]);
    await joinAll(servers);
    await follow(replica, source, servers);
    const [old, next] = [1, 2].map(() => randomBytes(32).toString('hex'));
    let count = 0;
    for (const lines of [['none', old], [old, 'none'], [old], [old, next], [next, old], [next]]) {
      for (const server of servers) {
        writeFileSync(join(server.directory.path, 'secret'), lines.join('\n'));
        await server.call('CONFIG', 'SET', 'slotmesh-secret-file', 'secret');
      }
      await untilAgreed(servers);
      expect(await source.call('INCR', KEYS[0])).toBe(++count);
      await eventually('the replica has it', async () => {
        expect(await source.call('WAIT', 1, 1000)).toBe(1);
      });
    }
    expect((await infoOf(source, 'stats')).get('sync_full')).toBe('1');
    await expect(source.call('PSYNC', '?', -1)).rejects.toThrow(
      'need a connection with the shared',
    );

    const [sourceId, targetId] = await Promise.all(
      [source, target].map((one) => one.text('CLUSTER', 'MYID')),
    );
    await source.call('CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', 0, 0, 'NODE', targetId);
    await eventually('it has moved', async () =>
      expect(await target.call('GET', KEYS[0])).toBe(`${count}`),
    );
    await untilAgreed(servers);
    await source.call('CLUSTER', 'SETSLOT', 0, 'IMPORTING', targetId);
    await target.call('CLUSTER', 'SETSLOT', 0, 'MIGRATING', sourceId);
    expect(await target.call('MIGRATE', host, source.port, KEYS[0], 0, 30_000)).toBe('OK');
    for (const server of servers)
      expect(await server.completeLog()).not.toMatch(new RegExp(`${old}|${next}`));
  }, 180_000);
});
