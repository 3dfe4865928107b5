import { keyForSlot } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { checkHealth, type Finding, type SurveyedNode } from '../../src/index.ts';
import { LIBRARY, Site } from './site.ts';

const kinds = (findings: readonly Finding[]) =>
  findings.map(({ severity, code }) => `${severity} ${code}`);

it('a dead replica is a warning, and a dead primary a failure', () => {
  const site = Site.formed(3, 1);
  site.servers.nodes[4].kill();
  const findings = site.findings();
  expect(kinds(findings)).toEqual(['warning NODE_UNREACHABLE', 'warning TOO_FEW_REPLICAS']);
  expect(findings[0].message).toContain('The replica 10.0.0.5:6379 of 10.0.0.2:6379');
  site.servers.nodes[1].kill();
  site.servers.advance(5000);
  expect(kinds(site.findings())).toEqual([
    'failure NODE_UNREACHABLE',
    'failure CLUSTER_DOWN',
    'warning NODE_UNREACHABLE',
  ]);
});

it('finds open slots, and libraries that differ', () => {
  const site = Site.formed(2, 1);
  site.call(0, 'SET', keyForSlot(5, ''), '');
  site.call(0, 'FUNCTION', 'LOAD', LIBRARY);
  for (const slot of ['5', '6']) {
    site.call(1, 'CLUSTER', 'SETSLOT', slot, 'IMPORTING', site.id(0));
    site.call(0, 'CLUSTER', 'SETSLOT', slot, 'MIGRATING', site.id(1));
  }
  expect(site.findings().map(({ message }) => message)).toEqual([
    'Slots 5-6: the migration from 10.0.0.1:6379 to 10.0.0.2:6379 was interrupted and can be finished.',
    'The function library lib of 10.0.0.1:6379 is missing or different on 10.0.0.2:6379.',
  ]);
});

it('finds users that differ, on replicas too', () => {
  const site = Site.formed(2, 1);
  for (const node of [0, 1, 2, 3])
    site.call(node, 'ACL', 'SETUSER', 'same', node < 2 ? '>a' : '>b', '>a', '>b');
  for (const node of [0, 1, 2])
    site.call(node, 'ACL', 'SETUSER', 'app', node === 0 ? '+get' : '+set');
  site.call(2, 'ACL', 'SETUSER', 'old');
  expect(site.findings()).toMatchObject([
    {
      code: 'USERS_DIFFER',
      message: expect.stringMatching(
        /^The user "app" of \S+ is missing or different on 10.0.0.1:6379, 10.0.0.4:6379.$/,
      ),
    },
    { message: 'The user "old" exists only on 10.0.0.3:6379.', nodes: [site.id(2)] },
  ]);
  for (let i = 0; i < 20; i++) site.call(0, 'ACL', 'SETUSER', `user${i}`);
  expect(site.findings().slice(9)).toMatchObject([{ message: '13 more users differ.' }]);
});

it('finds a replica that the others cannot reach', () => {
  const site = Site.formed(2, 1);
  for (const other of [0, 1, 2]) site.servers.setCut(3, other, true);
  site.servers.advance(12_000);
  expect(kinds(site.findings())).toEqual([
    'failure CLUSTER_DOWN',
    'warning NODE_CUT_OFF',
    'warning REPLICA_LAGGING',
  ]);
});

describe('reports of the nodes', () => {
  const site = Site.formed(1, 1);
  const [primary, replica] = site.run(site.admin().survey());
  const changed = (node: SurveyedNode, fields: string): SurveyedNode => {
    const pairs = fields.split(' ').map((field) => field.split('=') as [string, string]);
    return {
      ...node,
      report: { ...node.report!, info: new Map([...node.report!.info, ...pairs]) },
    };
  };
  const FULL = 'maxmemory=100 mem_not_counted_for_evict=0 used_memory';

  it.each([
    [null, 'does not know 10.0.0.1:6379'],
    [{ primary: replica.id }, 'does not know the role of 10.0.0.1:6379'],
    [{ slots: primary.slots.without(7) }, 'and 10.0.0.1:6379 differ on the owner of slots 7'],
  ])('a view that differs: %#', (change, text) => {
    const { view } = replica.report!;
    const nodes = view.nodes.flatMap((entry) => {
      if (entry.id !== primary.id) return entry;
      return change === null ? [] : { ...entry, ...change };
    });
    const observer = { ...replica, report: { ...replica.report!, view: { ...view, nodes } } };
    expect(checkHealth([primary, observer])).toMatchObject([
      { code: 'VIEWS_DIFFER', severity: 'warning', message: `10.0.0.2:6379 ${text}.` },
    ]);
  });

  it.each([
    ['rdb_last_bgsave_status=err', ['failure SAVE_FAILING']],
    ['aof_last_write_status=err', ['failure SAVE_FAILING']],
    ['aof_last_bgrewrite_status=err', ['failure SAVE_FAILING']],
    ['cluster_config_save_error=ENOSPC', ['failure SAVE_FAILING']],
    [`${FULL}=89`, []],
    [`${FULL}=90`, ['warning MEMORY_NEAR_LIMIT']],
    [`${FULL}=101`, ['failure MEMORY_NEAR_LIMIT']],
    [`${FULL}=101 maxmemory_policy=allkeys-lru`, []],
    [`${FULL}=95 maxmemory=0 total_system_memory=100`, ['warning MEMORY_NEAR_LIMIT']],
    ['master_repl_offset=20000000', ['warning REPLICA_LAGGING']],
  ])('of a primary: %s', (fields, expected) => {
    expect(kinds(checkHealth([changed(primary, fields), replica]))).toEqual(expected);
  });

  it.each([
    ['master_link_status=down', 'has no link to it'],
    ['master_link_status=down master_sync_in_progress=1', 'is in a full synchronization'],
    ['master_link_status=down master_link_stall_reason=why', 'has stalled: why'],
  ])('of a replica: %s', (fields, text) => {
    const findings = checkHealth([primary, changed(replica, fields)]);
    expect(kinds(findings)).toEqual(['warning TOO_FEW_REPLICAS', 'warning REPLICA_NOT_IN_SYNC']);
    expect(findings[1]).toMatchObject({
      nodes: [replica.id],
      message: expect.stringContaining(text),
    });
  });
});
