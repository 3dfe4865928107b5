// Which servers a tool accepts.

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { devNull } from 'node:os';
import { createServer, type TlsOptions } from 'node:tls';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { testCertificates } from '../../../scripts/testing/certificates.ts';
import {
  CONNECTION_FLAGS,
  createTlsClient,
  parseFlags,
  readDestination,
  ServerConnection,
} from '../src/index.ts';

const certificates = testCertificates();
afterAll(certificates.remove);
const { ca, clientCert, clientKey } = certificates.files;

/** Connects to a node at 127.0.0.1, as if a node that the command line names had led there. Resolves with PONG or the error. */
async function ping(options: TlsOptions, line: string): Promise<string> {
  const server = createServer(options, (socket) =>
    socket.on('error', () => undefined).end('+PONG\r\n'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { values, positionals } = parseFlags(line.split(' '), CONNECTION_FLAGS);
  const { addresses, tls } = readDestination(values, positionals, {});
  const found = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  try {
    const connection = await ServerConnection.open(
      found,
      [],
      60_000,
      createTlsClient(tls, addresses),
    );
    return String(await connection.receive(60_000).finally(() => connection.close()));
  } catch (error) {
    return (error as Error).message;
  }
}

it.each([
  ['127.0.0.1', `rediss://seed.test --cacert ${ca}`, 'PONG'],
  ['*.nodes.test', `valkeys://one.nodes.test --cacertdir ${certificates.directory}`, 'PONG'],
  ['other.test', `rediss://seed.test --cacert ${ca}`, 'has another name'],
  ['other.test', `seed.test:1 --tls --cacert ${ca} --sni other.test`, 'PONG'],
  ['127.0.0.1', `rediss://127.0.0.1 --cacert ${ca} --sni other.test`, 'has another name'],
  ['other.test', `rediss://seed.test --cacert ${ca} --any-name`, 'PONG'],
  ['127.0.0.1', 'rediss://seed.test', 'give it with --cacert'],
  ['other.test', 'rediss://seed.test --any-name', 'an authority'],
  ['other.test', 'rediss://seed.test --insecure', 'PONG'],
  ['127.0.0.1', 'rediss://seed.test --cacert /no/such', 'cannot read /no/such'],
  ['127.0.0.1', '--tls /run/redis.sock', 'a unix socket has no TLS'],
])('judges a certificate for %s (%#)', async (host, line, outcome) => {
  expect(await ping(certificates.issue({ name: 'node', hosts: [host] }), line)).toContain(outcome);
});

it('takes either a shared secret or certificates', async () => {
  await expect(ping({}, 'rediss://seed.test --secret-file f')).rejects.toThrow('either');
  expect(await ping({}, `seed.test:1 --secret-file ${devNull}`)).toContain('has no secret');
});

it('shows its own certificate, and says when one is missing', async () => {
  const options = { ...certificates.server, requestCert: true };
  const line = `rediss://localhost --cacert ${ca}`;
  expect(await ping(options, `${line} --cert ${clientCert} --key ${clientKey}`)).toBe('PONG');
  expect(await ping(options, line)).toContain('certificate');
});
