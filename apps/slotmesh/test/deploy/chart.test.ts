// What Helm renders of the chart. scenes.test.ts runs it, and kubernetes/install-scene.ts installs it.

import { existsSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { HELM } from '../../../../scripts/testing/deploy-tools.ts';
import { needProgram } from '../../../../scripts/testing/installed.ts';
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

it.each([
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
