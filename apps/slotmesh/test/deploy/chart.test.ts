// What Helm renders of the chart. scenes.test.ts runs it, and kubernetes/install-scene.ts installs it.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { HELM } from '../../../../scripts/testing/deploy-tools.ts';
import { needProgram } from '../../../../scripts/testing/installed.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { deployed, ROOT, read } from '../runbooks/files.ts';
import { containerOf, find, render } from './manifests.ts';

beforeEach(({ skip }) => needProgram(HELM.name, existsSync(HELM.command), skip));

const nodesWith = (...flags: string[]) => find(render(...flags), 'StatefulSet').spec;

it('changes only the number of pods for another shape, so that none restarts', () => {
  const three = nodesWith();
  expect(three.replicas).toBe(3);
  expect(nodesWith('--set', 'shards=4,replicas=1')).toEqual({ ...three, replicas: 8 });
});

it.each([
  ['shards=1', 'yes'],
  ['singleShard=false', 'no'],
  ['shards=3', 'no'],
])('with %s, the nodes get slotmesh-single-shard %s', (value, word) => {
  const objects = render('--set', value);
  const { args } = containerOf(find(objects, 'StatefulSet').spec.template.spec, objects, {});
  expect(args[args.indexOf('--slotmesh-single-shard') + 1]).toBe(word);
});

it('writes booleans and large numbers as directives have them, and lets them override its own', () => {
  const config = { 'cluster-sync-users': false, maxclients: 20_000_000, save: '' };
  const { args } = nodesWith('--set-json', `config=${JSON.stringify(config)}`).template.spec
    .containers[0];
  const values = Object.keys(config).map((name) => args[args.indexOf(`--${name}`) + 1]);
  expect(values).toEqual(['no', '20000000', '']);
});

it('makes no Secret beside those of the user', () => {
  const objects = render('--set', 'auth.existingSecret=a,tls.enabled=true,tls.existingSecret=b');
  expect(objects.map(({ kind }) => kind)).not.toContain('Secret');
  expect(JSON.stringify(find(objects, 'StatefulSet'))).toMatch(/"name":"a".*"secretName":"b"/);
});

it('opens the port for HTTP only with a Secret for its token', () => {
  expect(JSON.stringify(render())).not.toMatch(/\b8079\b/);
  const objects = render('--set', 'rest.existingSecret=tokens,tls.enabled=true');
  const { args, env } = find(objects, 'Deployment', 'slotmesh-proxy').spec.template.spec
    .containers[0];
  expect(args.join(' ')).toContain('--rest-port 8079 --rest-tls yes');
  expect(env).toContainEqual({
    name: 'SLOTMESH_REST_TOKEN',
    valueFrom: { secretKeyRef: { name: 'tokens', key: 'token' } },
  });
  const exposing = objects.filter((one) => JSON.stringify(one).includes('"port":8079'));
  expect(exposing.map(({ kind }) => kind).sort()).toEqual(['NetworkPolicy', 'Service']);
});

it('admits no outside pod for an empty list of peers', () => {
  const objects = render(
    '--set-json',
    'metrics.enabled=true,networkPolicy.clients=[],networkPolicy.monitors=[]',
  );
  const from = [{ podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'slotmesh' } } }];
  expect(find(objects, 'NetworkPolicy', 'slotmesh-proxy').spec).toMatchObject({
    ingress: [{ from }],
  });
  expect(find(objects, 'NetworkPolicy', 'slotmesh-node').spec).toMatchObject({
    ingress: [{ from }, { from }],
  });
});

/** The exit code and the output of a command of the image. */
function inImage(args: readonly string[]): string {
  const root = testFolder();
  mkdirSync(`${root}/data`);
  for (const file of ['slotmesh.conf', 'slotmesh-container'])
    writeFileSync(`${root}/${file}`, deployed(file, { root }));
  const PATH = `${ROOT}apps/slotmesh/bin:${process.env.PATH}`;
  const env = { PATH, TMPDIR: root, REDISCLI_AUTH: 'a', SLOTMESH_HOSTNAME: 'localhost' };
  const { status, output } = spawnSync('sh', args, { cwd: root, env });
  return `exit ${status}\n${output.join('')}`;
}

const checksOf = (values: string) =>
  find(render('--set', values), 'Job', 'slotmesh-check').spec.template.spec.containers.map(
    ({ args }) => args,
  );
const memory = (size: string) =>
  `nodes.resources.limits.memory=${size},nodes.resources.requests.memory=${size}`;
/** As `--reuse-values` leaves a release of 0.5.0. */
const RELEASED =
  'preset=null,backup=null,checkHook=null,hookAnnotations=null,nodes.extraVolumes=null,nodes.extraVolumeMounts=null';

it.each([
  [memory('1Gi'), 'maxmemory 1gb,appendonly yes,appendfsync always,slotmesh-durable yes'],
  [
    `${RELEASED},maxmemory=4gb,durable=false`,
    'maxmemory 4gb,repl-backlog-size 64mb,appendfsync everysec,slotmesh-durable no',
  ],
  ['preset=store,readLease=true', 'slotmesh-read-lease yes'],
  ['preset=store,maxmemory=64mb,shards=3', 'repl-backlog-size 4mb,cluster-databases 16'],
  [`preset=cache,${memory('1Gi')}`, 'maxmemory 512mb,appendonly no,maxmemory-policy allkeys-lru'],
])('with %s, a node has %s', (values, lines) => {
  expect(inImage(checksOf(values)[0]).split('\n')).toEqual(
    expect.arrayContaining(lines.split(',')),
  );
});

/** The node's command of compose.yaml. Compose expands variables as a shell does. */
function composeWith(variables: string): string[] {
  const [lines] = /slotmesh-container start\n( {4}.*\n)+/.exec(read('deploy/compose.yaml'))!;
  return ['-c', `${variables}\nsh ${lines.replaceAll('\n', ' ')} --print-config`];
}

it.each([
  ['the chart', '1gb', () => checksOf(RELEASED)[0]],
  ['the chart', '64mb', () => checksOf(`${RELEASED},maxmemory=64mb`)[0]],
  ['Compose', '1gb', () => composeWith('')],
  ['Compose', '64mb', () => composeWith('SLOTMESH_MAXMEMORY=64mb')],
])('the values of 0.5.0 bring no preset into %s with %s', (_, size, args) => {
  const text = inImage(args());
  expect(text.split('\n')).toEqual(
    expect.arrayContaining([`maxmemory ${size}`, 'appendfsync always', 'slotmesh-durable yes']),
  );
  // A node whose lines a preset replaces has no file for CONFIG REWRITE.
  expect(text).not.toMatch(/preset store|preset replaces|maxmemory-clients|min-replicas-to-write/);
});

it.each([
  ['SLOTMESH_PRESET=store', 'maxmemory 1gb,min-replicas-to-write 1'],
  ['SLOTMESH_PRESET=store SLOTMESH_READ_LEASE=yes', 'slotmesh-read-lease yes'],
  ['SLOTMESH_MEMORY=1gb', 'maxmemory 512mb,min-replicas-to-write 1'],
  ['SLOTMESH_PRESET=cache SLOTMESH_MEMORY=1gb', 'maxmemory 512mb,appendonly no'],
])('with %s, a node of Compose has %s', (variables, lines) => {
  expect(inImage(composeWith(variables)).split('\n')).toEqual(
    expect.arrayContaining(lines.split(',')),
  );
});

it('the image keeps its limits without a preset', () => {
  const lines = inImage(['slotmesh-container', 'start', '--print-config']).split('\n');
  expect(lines).toEqual(
    expect.arrayContaining(['maxmemory 1gb', 'repl-backlog-size 64mb', 'appendonly yes']),
  );
});

it('checks the settings in a hook, which needs no Secret', () => {
  const good = checksOf('tls.enabled=true,tls.existingSecret=a').map(inImage);
  for (const text of good) expect(text).toMatch(/^exit 0/);
  const [node, proxy] = checksOf('config.maxmemory-policy=lru,proxy.config.worker=2').map(inImage);
  expect(node).toMatch(/^exit 1.*maxmemory-policy/s);
  expect(proxy).toMatch(/^exit 2.*worker/s);
});

it('leaves the user to OpenShift, and passes on volumes, annotations and priority classes', () => {
  const more = {
    priorityClassName: 'high',
    annotations: { team: 'shop' },
    extraVolumes: [{ name: 'more', emptyDir: {} }],
    extraVolumeMounts: [{ name: 'more', mountPath: '/more' }],
  };
  const values = { openshift: true, nodes: more, proxy: more, backup: { ...more, enabled: true } };
  const objects = render('--set-json', JSON.stringify(values));
  expect(JSON.stringify(objects)).not.toMatch(/"(runAsUser|runAsGroup|fsGroup)"/);
  const template = {
    metadata: { annotations: more.annotations },
    spec: {
      priorityClassName: 'high',
      volumes: expect.arrayContaining(more.extraVolumes),
      containers: [{ volumeMounts: expect.arrayContaining(more.extraVolumeMounts) }],
    },
  };
  expect(objects.filter(({ spec }) => spec?.replicas)).toMatchObject(
    Array(3).fill({ spec: { template } }),
  );
});

it.each([
  ['replicas=101', 'replicas'],
  [`preset=store,${memory('256Mi')}`, 'at least 384Mi'],
  ['nodes.resources.limits.memory=1.5Gi', 'above the limit'],
  ['preset=cache,nodes.resources=null', 'its whole machine'],
  ['preset=cache,maxmemory=4gb', 'does not fit'],
  ['config.maxmemory=512', 'give a unit'],
  ['proxy.extraVolumeMounts[0].name=a', 'extraVolumes has no a'],
  ['shards=0', 'shards'],
  ['replicaCount=3', 'replicaCount'],
  ['replicas=1', 'need three nodes'],
  ['config.requirepass=a', 'requirepass'],
  ['config.slotmesh-single-shard=yes', 'slotmesh-single-shard'],
  ['image.repository=', 'set image.repository'],
  ['tls.existingSecret=a', 'need tls.enabled'],
])('refuses %s', (value, reason) => {
  expect(() => render('--set', value)).toThrow(RegExp(`Error: .*${reason}`, 's'));
});
