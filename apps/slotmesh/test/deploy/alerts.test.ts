// promtool evaluates the chart's alerts: none fires for a healthy release, and each fires for its fault alone.

import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { HELM } from '../../../../scripts/testing/deploy-tools.ts';
import { needProgram } from '../../../../scripts/testing/installed.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { describeWithPromtool } from '../../../../scripts/testing/promtool.ts';
import { read } from '../runbooks/files.ts';
import { find, render } from './manifests.ts';

const of = (name: string, pod = '0', more = '') =>
  `${name}{namespace="shop",pod="slotmesh-${pod}"${more}}`;
const volume = (name: string) =>
  `kubelet_volume_stats_${name}_bytes{namespace="shop",persistentvolumeclaim="data-slotmesh-0"}`;

/** A series, its healthy value, a faulty one, and the alert for that. `_` is a missing sample. */
const SERIES: [string, number | string, (number | string)?, string?][] = [
  [of('slotmesh_ready'), 1],
  [of('slotmesh_ready', '1'), 1, 0, 'NodeMissing'],
  [of('slotmesh_ready', '2'), 1, '_', 'NodeMissing'],
  [of('slotmesh_ready', 'other-0'), 1],
  [of('slotmesh_slots_owned'), 16_384, '_', 'ShardDown'],
  [of('slotmesh_durable_down'), 0, 1, 'ShardDown'],
  [of('slotmesh_durable_info', '0', ',stall="none"'), 1],
  [of('slotmesh_durable_info', '1', ',stall="disk"'), '_', 1, 'WritesStall'],
  [of('redis_aof_last_write_status'), 1, 0, 'DiskFails'],
  [of('redis_aof_last_bgrewrite_status'), 1, 0, 'DiskFails'],
  [of('redis_rdb_last_bgsave_status'), 1, 0, 'DiskFails'],
  [of('slotmesh_config_save_failing'), 0, 1, 'DiskFails'],
  [of('up', 'proxy-a'), 1, 0, 'ProxiesDown'],
  [of('redis_memory_max_bytes'), 100],
  [of('redis_memory_used_bytes'), 80, 95, 'MemoryFull'],
  [of('redis_memory_max_bytes', '1'), 100],
  [of('redis_memory_used_bytes', '1'), 100],
  [of('redis_instance_info', '1', ',maxmemory_policy="allkeys-lru"'), 1, '_', 'MemoryFull'],
  [volume('capacity'), 100],
  [volume('available'), 50, 10, 'VolumeFull'],
  [of('slotmesh_lost_writes_files'), 0, 1, 'LostWrites'],
  [of('slotmesh_lost_writes_unsaved_total'), 3, '0+1', 'LostWrites'],
  [of('slotmesh_backup_interval_seconds', 'backup-a'), 3600, '_', 'BackupOld'],
  [of('slotmesh_backup_age_seconds', 'backup-a'), 3700, 7200, 'BackupOld'],
];

function caseOf(faulty?: (typeof SERIES)[number]) {
  return {
    interval: '1m',
    input_series: SERIES.map((row) => ({
      series: row[0],
      values: `${row[row === faulty ? 2 : 1]}x40`,
    })),
    promql_expr_test: [
      {
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
        eval_time: '35m',
        exp_samples: faulty ? [{ labels: `{alertname="Slotmesh${faulty[3]}"}`, value: 1 }] : [],
      },
    ],
  };
}

describeWithPromtool('the alerts of the chart', () => {
  it('fire for their faults, and use metrics that nodes have', ({ skip }) => {
    needProgram(HELM.name, existsSync(HELM.command), skip);
    const objects = render('--set', 'metrics.enabled=true,metrics.alerts=true,backup.enabled=true');
    const rules = JSON.stringify(find(objects, 'PrometheusRule').spec);
    const faults = SERIES.filter((row) => row[3]);
    expect(new Set(rules.match(/(?<="Slotmesh)\w+/g))).toEqual(
      new Set(faults.map((row) => row[3])),
    );
    for (const [name] of rules.matchAll(/(redis|slotmesh)_(?!backup)\w+/g))
      expect(read('packages/metrics/src/names.ts')).toContain(`'${name}'`);

    const cwd = testFolder();
    const tests = [caseOf(), ...faults.map(caseOf)];
    writeFileSync(`${cwd}/rules.json`, rules);
    writeFileSync(`${cwd}/tests.json`, JSON.stringify({ rule_files: ['rules.json'], tests }));
    const { status, output } = spawnSync('promtool', ['test', 'rules', 'tests.json'], { cwd });
    expect(status, output.join('')).toBe(0);
  });
});
