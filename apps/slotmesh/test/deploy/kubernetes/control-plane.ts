// etcd, the API server, the controllers and the scheduler of Kubernetes on loopback, with their files in the current folder.
// There is no kubelet, so pods are placed but never start.

import assert from 'node:assert/strict';
import { execFile, execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { ensureCertificates } from '@slotmesh/certificates';
import { API_SERVER, ETCD, HELM } from '../../../../../scripts/testing/deploy-tools.ts';
import { eventually } from '../../../../../scripts/testing/eventually.ts';

const SERVER = 'https://127.0.0.1:6443';
const CONTROLLERS = 'statefulset,deployment,replicaset,job,serviceaccount,persistentvolume-binder';
const token = randomUUID();
const { ca, serverCert, serverKey } = ensureCertificates('certificates');

/** Rejects unless the API server accepts the request. */
export async function api<T>(method: string, path: string, body?: object): Promise<T> {
  const type = method === 'PATCH' ? 'merge-patch+json' : 'json';
  const headers = { authorization: `Bearer ${token}`, 'content-type': `application/${type}` };
  const sent = request(SERVER + path, { method, headers, ca: readFileSync(ca) });
  const [response] = await once(sent.end(JSON.stringify(body)), 'response');
  const answer = await text(response);
  assert(response.statusCode < 300, `${method} ${path}: ${answer}`);
  return JSON.parse(answer);
}

/** Also rejects for a warning, such as one about the security of pods. */
export async function helm(...args: readonly string[]): Promise<void> {
  const env = { HOME: process.cwd(), KUBECONFIG: 'kubeconfig' };
  const { stderr } = await promisify(execFile)(HELM.command, args, { env });
  assert.equal(stderr, '');
}

function start(folder: string, name: string, flags: string): void {
  const log = openSync(`${name}.log`, 'w');
  const child = spawn(`${folder}/bin/${name}`, flags.split(/\s+/), {
    stdio: ['ignore', log, log],
    env: {},
  });
  child.on('exit', () => assert.fail(readFileSync(`${name}.log`, 'utf8').slice(-3000)));
}

/** The programs end with this process, which is the first of its namespace. */
export async function startControlPlane(): Promise<void> {
  assert.equal(process.pid, 1, 'this must run in namespaces of its own');
  execFileSync('ip', ['link', 'set', 'lo', 'up']);
  writeFileSync('tokens.csv', `${token},admin,admin,system:masters\n`);
  const kubeconfig = {
    clusters: [{ name: 'test', cluster: { server: SERVER, 'certificate-authority': ca } }],
    users: [{ name: 'test', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    'current-context': 'test',
  };
  writeFileSync('kubeconfig', JSON.stringify(kubeconfig), { mode: 0o600 });
  start(ETCD.folder, 'etcd', '--data-dir etcd');
  start(
    API_SERVER.folder,
    'kube-apiserver',
    `--etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1
    --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/24 --token-auth-file tokens.csv
    --tls-cert-file ${serverCert} --tls-private-key-file ${serverKey} --service-account-issuer ${SERVER}
    --service-account-key-file ${serverCert} --service-account-signing-key-file ${serverKey}
    --disable-admission-plugins TaintNodesByCondition --feature-gates PodTopologyLabelsAdmission=true`,
  );
  await eventually('the API server', () => api('GET', '/api/v1/namespaces/default'), {
    timeoutMs: 180_000,
    intervalMs: 1000,
  });
  const client = '--kubeconfig kubeconfig --leader-elect=false --secure-port 0';
  start(API_SERVER.folder, 'kube-scheduler', client);
  start(API_SERVER.folder, 'kube-controller-manager', `${client} --controllers ${CONTROLLERS}`);
}
