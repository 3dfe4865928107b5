// The Sentinel port of a real process: its replies beside those of Valkey's Sentinel, and TLS, a password and I/O threads.

import { once } from 'node:events';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { openSocket } from '../../../../scripts/testing/clients/resp-client.ts';
import { ask } from '../../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { ServerProcess, slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { NAME } from './libraries.ts';
import { HOST, startSlotmesh, startValkey } from './services.ts';

const TIMEOUT_MS = 120_000;
const LAST = '$4\r\nlast\r\n';

/** Their replies are equal byte by byte. */
const EXACT = [
  ...['PING', 'PING a', 'PING a b', 'ROLE', 'GET a', 'SELECT 0', 'CLUSTER NODES', 'INFO nothing'],
  ...['SENTINEL', 'SENTINEL foo', 'SENTINEL master', 'SENTINEL master x', 'SENTINEL slaves x'],
  ...['SENTINEL failover x', 'SENTINEL get-master-addr-by-name x'],
  ...['AUTH x', 'AUTH default x', 'AUTH u x', 'AUTH a b c', 'HELLO 4', 'HELLO x', 'HELLO 2 foo'],
  ...['CLIENT GETNAME', 'CLIENT SETNAME a', 'CLIENT GETNAME', 'CLIENT SETNAME "a b"', 'CLIENT foo'],
  ...['CLIENT SETINFO lib-name a', 'CLIENT SETINFO LIB-VER "a b"', 'CLIENT SETINFO foo a'],
  ...['UNSUBSCRIBE', 'SUBSCRIBE a b a', 'PING', 'PING a', 'ROLE', 'PSUBSCRIBE x*'],
  ...['UNSUBSCRIBE a', 'UNSUBSCRIBE', 'PUNSUBSCRIBE'],
];
/** Their replies are equal but for numbers and ids. */
const ALIKE = [
  ...['masters', 'primaries', 'myid'],
  ...['master', 'primary', 'replicas', 'slaves', 'sentinels', 'ckquorum']
    .concat('get-master-addr-by-name', 'get-primary-addr-by-name')
    .map((subcommand) => `${subcommand} ${NAME}`),
].map((words) => `SENTINEL ${words}`);

/** The bytes of the replies, without that to HELLO. */
async function transcript(
  port: number,
  protocol: number,
  lines: readonly string[],
): Promise<string> {
  const socket = await openSocket(port);
  let text = '';
  socket.setEncoding('latin1').on('data', (chunk: string) => {
    text += chunk;
    if (text.endsWith(LAST)) socket.destroy();
  });
  socket.write([`HELLO ${protocol}`, 'PING first', ...lines, 'PING last', ''].join('\r\n'));
  await once(socket, 'close');
  return text.slice(text.indexOf('first'));
}

const blurred = (text: string): string =>
  text
    .replace(/^[0-9a-f]{40}$/gm, 'id')
    .replace(/^(?![*%]).*$/gm, (line) => line.replace(/\d+/g, '0'));

describeWithNewerServers('the Sentinel port', () => {
  it('answers as a Sentinel does, with RESP2 and RESP3', { timeout: TIMEOUT_MS }, async () => {
    const services = [forTest(await startValkey()), forTest(await startSlotmesh())];
    for (const service of services) await service.untilSettled();
    for (const protocol of [2, 3]) {
      const both = (lines: readonly string[]) =>
        Promise.all(
          services.map(({ sentinelPorts }) => transcript(sentinelPorts[1], protocol, lines)),
        );
      const [theirs, ours] = await both(EXACT);
      expect(ours).toBe(theirs);
      // On a busy machine a Sentinel may flag a server for a moment.
      await eventually('the replies are alike', async () => {
        const [real, own] = (await both(ALIKE)).map(blurred);
        expect(own).toBe(real);
      });
    }
  });
}, [VALKEY_9]);

it('leads to the TLS port, with or without the password, also on I/O threads', {
  timeout: TIMEOUT_MS,
}, async () => {
  const certificates = testCertificates();
  onTestFinished(() => certificates.remove());
  const [port, tlsPort] = [await freePort(), await freePort()];
  const server = forTest(
    await ServerProcess.start(slotmeshNode, [
      ...['--single-shard', '--io-threads', '2', '--slotmesh-writable-delay-ms', '0'],
      ...['--slotmesh-sentinel-port', String(port), '--slotmesh-sentinel-tls', 'yes'],
      ...['--tls-port', String(tlsPort), ...certificates.serverFlags],
    ]),
  );
  await server.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16_383);
  await eventually('the node serves', () => server.call('MSET', 'a', 1, 'b', 2));
  await server.call('CONFIG', 'SET', 'requirepass', 'secret');
  const tls = certificates.client;
  for (const login of [{}, { sentinelPassword: 'secret' }]) {
    const client = new Redis({
      ...{ sentinels: [{ host: HOST, port }], name: NAME, password: 'secret', ...login },
      ...{ tls, sentinelTLS: tls, enableTLSForSentinelMode: true },
    });
    onTestFinished(() => client.disconnect());
    expect([await client.get('a'), client.stream.remotePort]).toEqual(['1', tlsPort]);
  }
  const direct = new Redis({ host: HOST, port, tls, password: 'secret', enableReadyCheck: false });
  onTestFinished(() => direct.disconnect());
  await expect(direct.get('a')).rejects.toThrow('unknown command');
  await expect(ask(port, 'PING')).rejects.toThrow();
});
