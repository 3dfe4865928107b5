import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { expect, it } from 'vitest';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import { CertificateAuthority, ensureCertificates, type Identity } from '../src/index.ts';

const authority = CertificateAuthority.create();
const ca = authority.cert;

/** The client's name as the server sees it. */
async function handshake(ofServer: Identity, ofClient: Identity): Promise<unknown> {
  const server = createServer({ ...ofServer, ca, requestCert: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const accepted = once(server, 'secureConnection');
  const { port } = server.address() as AddressInfo;
  const client = connect({ ...ofClient, ca, host: '127.0.0.1', port });
  try {
    await once(client, 'secureConnect');
    const [socket] = (await accepted) as TLSSocket[];
    return socket.getPeerCertificate().subject.CN;
  } finally {
    client.destroy();
    server.close();
  }
}

it('issues certificates that both sides of a handshake accept, within their limits', async () => {
  const subject = { name: 'node', hosts: ['127.0.0.1'] };
  const client = authority.issue({ name: 'zoë' });
  expect(await handshake(authority.issue(subject), client)).toBe('zoë');
  for (const [server, code] of [
    [authority.issue({ ...subject, expires: new Date(1e12) }), 'CERT_HAS_EXPIRED'],
    [authority.issue({ ...subject, hosts: ['other'] }), 'ERR_TLS_CERT_ALTNAME_INVALID'],
    [client, 'INVALID_PURPOSE'],
  ] as const) {
    await expect(handshake(server, client)).rejects.toMatchObject({ code });
  }
});

it('keeps the valid files of a folder, and replaces the others', () => {
  const directory = testFolder();
  const files = ensureCertificates(directory);
  const texts = () =>
    [files.ca, files.serverCert, files.clientCert].map((one) => `${readFileSync(one)}`);
  const first = texts();
  if (process.platform !== 'win32') expect(statSync(files.serverKey).mode & 0o077).toBe(0);
  ensureCertificates(directory);
  expect(texts()).toEqual(first);

  writeFileSync(files.clientKey, 'damaged');
  ensureCertificates(directory, ['cache.test']);
  expect(texts().map((text, index) => text === first[index])).toEqual([true, false, false]);
  expect(new X509Certificate(texts()[1]).checkHost('cache.test')).toBe('cache.test');
});
