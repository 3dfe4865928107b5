// The probes and the hook of kubernetes.yaml, on two pods with TLS on another port. scenes.test.ts runs this.

import assert from 'node:assert/strict';
import { Redis } from 'ioredis';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { PASSWORD, read } from '../runbooks/files.ts';
import { Network, until } from '../runbooks/hosts.ts';
import { find, type Manifest, parseManifests } from './manifests.ts';
import { Pods } from './pods.ts';

process.env.TMPDIR = process.cwd();
const network = new Network();
const { serverFlags, clientFlags, client } = testCertificates();
const data: Manifest['data'] = { password: btoa(PASSWORD) };
const secret = { kind: 'Secret', metadata: { name: 'slotmesh' }, data } as Manifest;
const pods = new Pods(network, [secret, ...parseManifests(read('deploy/kubernetes.yaml'))]);
const { args } = find(pods.objects, 'StatefulSet').spec.template.spec.containers[0];
const TLS = '--port 0 --tls-port 7000 --tls-cluster yes --tls-replication yes';
args.push(...serverFlags, ...`${TLS} --repl-diskless-sync-delay 0`.split(' '));

const [A, B] = ['slotmesh-0', 'slotmesh-1'];
const at = (pod: string): string => `${pod}.slotmesh:7000`;
const tool = (...words: string[]): Promise<string> =>
  pods.get(A).run(['slotmesh-container', 'tool', ...words, '--yes', '--any-name', ...clientFlags]);
const stepDown = (pod: string): Promise<string> =>
  pods.get(pod).run(['slotmesh-container', 'step-down']);
const isPrimary = async (node: Redis): Promise<boolean> => (await node.role())[0] === 'master';

function connect(host: string): Redis {
  const tls = { ...client, servername: 'localhost' };
  return new Redis({ host, port: 7000, password: PASSWORD, tls, retryStrategy: null });
}

/** Returns the id that the pod had. */
async function loseVolume(pod: string): Promise<string> {
  const id = await connect(pod).cluster('MYID');
  await pods.get(pod).host.stop('SIGKILL');
  await assert.rejects(pods.probe(pod, 'livenessProbe'));
  pods.get(pod).deleteVolume();
  await pods.start([pod]);
  await assert.rejects(pods.probe(pod, 'readinessProbe'), /has lost its data/);
  return id;
}

await network.play(async () => {
  console.log('Blank pods are ready for `create`');
  await pods.start([A, B]);
  await pods.probe(A, 'readinessProbe');
  await tool('create', at(A), at(B), '--replicas', '1');

  console.log('A pod without its volume is ready when it has the data again');
  args.push('--unixsocket', 'own.sock');
  const ghost = await loseVolume(B);
  await tool('add-node', at(A), at(B), '--replica');
  await pods.untilReady([B]);

  console.log('The hook works beside a ghost, whose name removes no node');
  const [a, b] = [A, B].map(connect);
  await assert.rejects(tool('remove-node', at(A), at(B)), RegExp(`${ghost}, does not answer`));
  await tool('failover', at(A), `${B}.slotmesh.shop.svc.cluster.local`);
  assert(await isPrimary(b));
  await stepDown(B);
  assert(await isPrimary(a));

  console.log('The hook works with ports for clients that lead nowhere');
  for (const node of [a, b]) await node.config('SET', 'cluster-announce-client-tls-port', 7001);
  await until('the port is known', async () =>
    /:7001@\S+ slave/.test(`${await a.cluster('NODES')}`),
  );
  await pods.untilReady([B]);
  await stepDown(A);
  assert(await isPrimary(b));

  console.log('SIGTERM hands over without the hook');
  await pods.untilReady([A]);
  await pods.get(B).host.stop();
  assert(await isPrimary(a));

  console.log('A node is alive while it is full, paused, or has another password');
  await a.config('SET', 'maxclients', 1);
  await pods.probe(A, 'livenessProbe');
  await a.config('SET', 'maxclients', 100, 'requirepass', 'another');
  await a.call('CLIENT', 'PAUSE', 600_000, 'ALL');
  await pods.probe(A, 'livenessProbe');
});
