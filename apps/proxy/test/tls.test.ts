// TLS on both sides of a proxy, with users, for three client libraries.

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { testCertificates } from '../../../scripts/testing/certificates.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { freePort } from '../../../scripts/testing/ports.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { runRedisCli } from '../../../scripts/testing/redis-server.ts';
import { Fleet, formClusterByHand } from '../../../scripts/testing/servers/fleet.ts';
import { ours, PATIENT } from '../../../scripts/testing/servers/server-process.ts';
import { RedisProxy } from '../src/index.ts';
import { parseCommandLine } from '../src/settings/command-line.ts';

/** The two sides have different authorities. */
const [ofNodes, ofClients] = [testCertificates(), testCertificates()];
const { ca } = ofClients.client;
const fleet = new Fleet();
const tlsPorts: number[] = [];

beforeAll(async () => {
  for (let i = 0; i < 2; i++) {
    tlsPorts.push(await freePort());
    await fleet.start([ours], [...PATIENT, ...ofNodes.serverFlags, '--tls-port', `${tlsPorts[i]}`]);
  }
  await formClusterByHand(fleet.servers);
});
afterAll(() => Promise.all([fleet.dispose(), ofNodes.remove(), ofClients.remove()]));

const settingsOf = (...args: string[]) =>
  parseCommandLine([`rediss://localhost:${tlsPorts[0]}`, '--log-file', devNull, ...args], () => '');

function ioredis(port: number, options: object = {}): Redis {
  const client = new Redis({
    host: '127.0.0.1',
    port,
    tls: { ca },
    retryStrategy: () => null,
    ...options,
  });
  onTestFinished(() => client.disconnect());
  return client.on('error', () => undefined);
}

describeWithRedis('a proxy with TLS', () => {
  describe.each([1, 2])('and %i workers', (workers) => {
    const [certFile, keyFile] = ['crt', 'key'].map((end) =>
      join(ofClients.directory, `live.${end}`),
    );
    let proxy: RedisProxy;
    beforeAll(async () => {
      copyFileSync(ofClients.files.serverCert, certFile);
      copyFileSync(ofClients.files.serverKey, keyFile);
      proxy = await RedisProxy.start(
        settingsOf(
          ...[...ofNodes.clientFlags, '--workers', `${workers}`, '--pass-login', 'yes'],
          ...['--tls-port', '0', '--tls-cert-file', certFile, '--tls-key-file', keyFile],
          ...['--tls-ca-cert-file', ofClients.files.ca, '--tls-auth-clients', 'optional'],
          ...['--tls-auth-clients-user', 'CN'],
        ),
      );
      const admin = new Redis({
        host: '127.0.0.1',
        port: proxy.port,
        tls: { ca },
        username: 'default',
        password: 'any',
      });
      await admin
        .acl('SETUSER', 'app', 'on', '>word', '~[ab]', '+@all', '-@admin')
        .finally(() => admin.disconnect());
    });
    afterAll(() => proxy?.stop());

    it('serves a user of ioredis, node-redis and redis-cli', async () => {
      const url = `rediss://app:word@127.0.0.1:${proxy.port}`;
      const first = ioredis(proxy.port, { username: 'app', password: 'word' });
      expect(await first.mset('a', '1', 'b', '2')).toBe('OK');
      await expect(first.mset('a', '7', 'c', '7')).rejects.toThrow('NOPERM');
      const second = await createClient({ url, RESP: 3, socket: { tls: true, ca } }).connect();
      onTestFinished(() => second.destroy());
      expect(await second.mGet(['a', 'b'])).toEqual(['1', '2']);
      const third = await runRedisCli(['-u', url, '--cacert', ofClients.files.ca, 'ACL', 'WHOAMI']);
      expect(third.stdout).toBe('app\n');
      for (const node of fleet.servers) {
        expect(await node.text('CLIENT', 'LIST')).toMatch(
          new RegExp(`laddr=\\S+:(${tlsPorts.join('|')}) .*user=app`),
        );
      }
    });

    it('takes the user from a certificate of its own authority', async () => {
      const showing = (identity: object) => ioredis(proxy.port, { tls: { ca, ...identity } });
      const client = showing(ofClients.issue({ name: 'app' }));
      expect(await client.acl('WHOAMI')).toBe('app');
      await expect(client.get('c')).rejects.toThrow('NOPERM');
      await expect(showing(ofClients.issue({ name: 'nobody' })).get('a')).rejects.toThrow();
      await expect(showing(ofNodes.issue({ name: 'app' })).get('a')).rejects.toThrow();
      await expect(ioredis(proxy.port, { tls: undefined }).get('a')).rejects.toThrow();
      client.disconnect();
      await eventually('no client is counted', async () => expect(proxy.clientCount).toBe(0));
    });

    it('shows a new certificate after a reload, and keeps its clients and a good certificate', async () => {
      const client = ioredis(proxy.port, { username: 'app', password: 'word' });
      await client.ping();
      const renewed = ofClients.issue({ name: 'renewed', hosts: ['127.0.0.1'] });
      writeFileSync(certFile, renewed.cert);
      expect(() => proxy.reload(proxy.settings)).toThrow('does not belong to the certificate');
      writeFileSync(keyFile, renewed.key);
      proxy.reload(proxy.settings);
      const socket = connect({ host: '127.0.0.1', port: proxy.port, ca });
      onTestFinished(() => void socket.destroy());
      await once(socket, 'secureConnect');
      expect(socket.getPeerX509Certificate()?.serialNumber).toBe(
        new X509Certificate(renewed.cert).serialNumber,
      );
      expect(await client.ping()).toBe('PONG');
    });
  });
});

it('names the way out if it does not trust the nodes', async () => {
  const proxy = await RedisProxy.start(settingsOf('--port', '0', '--cacert', ofClients.files.ca));
  onTestFinished(() => proxy.stop());
  const client = ioredis(proxy.port, { tls: undefined, enableReadyCheck: false });
  await expect(client.get('a')).rejects.toThrow('with --cacert');
});

it.each([
  ['--tls-cert-file a', 'tls-cert-file needs tls-port'],
  ['--node-tls no --cacert a', 'node-cacert needs --tls'],
  ['--tls-port 0', 'needs a certificate'],
  ['--tls-port 0 --tls-auth-clients-user CN', 'needs pass-login yes'],
  ['--availability-zone a', 'give --reads too'],
])('refuses %s', async (line, error) => {
  await expect(RedisProxy.start(settingsOf(...line.split(' ')))).rejects.toThrow(error);
});
