// Pending pods, slow and full disks, lost volumes and outdated flags.

import { expect, it } from 'vitest';
import type { Contact } from '../../src/automation/census.ts';
import { decideAsBlank } from '../../src/automation/founding.ts';
import { checkHealth } from '../../src/index.ts';
import {
  awaitReady,
  DURABLE,
  field,
  flags,
  joined,
  LIST,
  machines,
  primaries,
  range,
  until,
  wipe,
} from './joined.ts';

const STORE = { ...DURABLE, appendonly: 'yes', appendfsync: 'always' };

it('scale does not succeed while a StatefulSet of that size would remove a shard', () => {
  const site = joined(2, 0, { 'slotmesh-join': '10.0.0.1' });
  const expectKeys = site.fill(5);
  for (const node of range(2))
    site.call(node, 'CONFIG', 'SET', 'cluster-announce-hostname', `pod-${2 * node}.nodes`);
  site.operate({ name: 'scale', shards: 3 });
  const shrink = () => site.operate({ name: 'scale', shards: 2 });
  expect(shrink).toThrow(/needs pod-2.nodes, .* Start pod-1.nodes/);
  expect(field(site, 0, 'wanted_shards')).toBe(3);
  site.operate({ name: 'scale', shards: 2, waits: false });
  expect(shrink).toThrow('needs pod-2.nodes');
  site.operate({ name: 'scale', shards: 1 });
  site.kill(1);
  expectKeys();
});

it('grows with durable writes on slow disks, without a cancelled migration', () => {
  const site = joined(1, 2, { ...STORE, 'cluster-node-timeout': '3000' }, 1);
  const expectKeys = site.fill(3);
  site.start(3);
  awaitReady(site, 3);
  const { nodes, time } = site.servers;
  for (const { disk } of nodes) {
    disk.intercept = ({ step }, proceed) =>
      time.after(step === 'replace' ? 800 : step === 'sync' ? 400 : 0, proceed);
  }
  site.operate({ name: 'scale', shards: 2, replicas: 1, waits: false });
  until(site, () => primaries(site).length === 2);
  for (const { disk } of nodes) disk.intercept = null;
  site.servers.advance(2000);
  expect(nodes[0].server.exports.list().map(({ state }) => state)).toEqual(['success']);
  expectKeys();
});

it('a node that is not ready names its full disk, or the absence of its peers', () => {
  const site = joined(1, 2, STORE);
  const says = (node: number, text: string) => () =>
    `${field(site, node, 'join_not_ready_reason')}`.includes(text);
  const failure = { code: 'ENOSPC', step: 'write', message: 'No space left on device' } as const;
  site.servers.nodes[2].disk.intercept = (_, proceed) => proceed(failure);
  site.servers.connect(0).send(['SET', 'a', '1'], () => undefined);
  until(site, says(2, failure.message));
  expect(field(site, 0, 'join_not_ready_reason')).toBe('');
  site.kill(0, 1, 2);
  site.start(1);
  until(site, says(1, 'No answer from 2 of 3 nodes'));
});

it('check and recover at a blank node find the keys that a replica has', () => {
  const site = joined(1, 2);
  const expectKeys = site.fill(3);
  site.servers.advance(100);
  wipe(site, 0);
  site.start(0);
  site.servers.advance(5000);
  const advice = site
    .findings()
    .map((one) => one.advice)
    .join();
  expect(advice).toContain("no replica takes over, run 'recover'");
  expect(advice).not.toContain('abandon');
  site.operate({ name: 'recover' });
  awaitReady(site, 0, 1, 2);
  expectKeys();
});

it('reports the flags that differ from the stored shape, but not the shape of a preset after scale', () => {
  const site = machines(3, { 'slotmesh-join': LIST, 'cluster-node-timeout': '1000' });
  const { nodes } = site.servers;
  nodes[0].configure(flags(1, 0, { 'slotmesh-join': '10.0.0.1' }));
  site.start(0);
  awaitReady(site, 0);
  site.operate({ name: 'scale', shards: 3 });
  nodes[1].configure({
    'slotmesh-preset': 'cache',
    'maxmemory-policy': 'noeviction',
    'slotmesh-single-shard': 'no',
  });
  nodes[2].configure(flags(1, 1));
  site.start(1, 2);
  until(site, () => primaries(site).length === 3);
  site.servers.advance(7000);
  expect(range(3).map((node) => field(site, node, 'join_ignored_flags'))).toEqual([
    '',
    "slotmesh-durable yes (stored: no; to apply it: 'durable ADDRESS on')",
    expect.stringMatching(/^slotmesh-shards 1 \(stored: 3.*'scale ADDRESS --replicas 1'\)$/),
  ]);
});

it.each([
  ['nodes.prod:6379', [0, 1, 2], 'found'],
  ['nodes.prod:6379', [3, 4, 5], 'wait'],
  ['nodes:6379', [0, 1, 5], 'wait'],
  ['pod-3.nodes:6379', [3, 4, 5], 'found'],
])('behind the name %s, the blank pods %j %s', (entry, numbers, kind) => {
  const contacts = numbers.map(
    (i): Contact => ({
      ...{ id: `${i}`, kind: 'blank', record: '', flags: '', list: [entry], callers: [] },
      ...{ hostname: `pod-${i}.nodes.prod.svc`, host: '', port: 6379, busPort: 16_379 },
      ...{ isRetired: false, knowsCaller: false, isListed: true },
      address: { host: `10.0.0.${i}`, port: 6379 },
    }),
  );
  const seeds = [{ entry, addresses: contacts.map(({ address }) => address) }];
  const shape = { shards: 1, replicas: 2 };
  expect(decideAsBlank(contacts[0], seeds, { contacts, gaps: [] }, shape).kind).toBe(kind);
});

it('check does not pass while the primary has not ended the founding', () => {
  const site = joined(1, 2, STORE);
  const nodes = site.run(site.admin().nodes());
  const codes = () => checkHealth(nodes).map(({ code }) => code);
  expect(codes()).not.toContain('CLUSTER_DOWN');
  for (const { report } of nodes) {
    expect(report!.info.get('join_state')).toBe('member');
    (report!.info as Map<string, string>).set('join_state', 'founding');
  }
  expect(codes()).toContain('CLUSTER_DOWN');
});
