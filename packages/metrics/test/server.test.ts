import { expect, it } from 'vitest';
import { forTest } from '../../../scripts/testing/lifetimes.ts';
import { describeWithNewerServers } from '../../../scripts/testing/newer-servers.ts';
import { describeWithPromtool, promtoolFindings } from '../../../scripts/testing/promtool.ts';
import { runRedisCli, startRedis } from '../../../scripts/testing/redis-server.ts';
import { addServer, type InfoField, MetricsPage, parseInfo } from '../src/index.ts';
import { ABOUT_PRIMARY, ABOUT_SERVER, GROUPS } from '../src/names.ts';
import { BOARD_METRICS } from './board.ts';

function pageOf(info: readonly InfoField[]): string {
  const page = new MetricsPage();
  addServer(page, info);
  return page.text();
}

const samplesOf = (...lines: string[]): string[] =>
  pageOf(parseInfo(lines.join('\r\n')))
    .split('\n')
    .filter((line) => /^\w/.test(line));

it('converts states and units, and labels replicas, commands and errors', () => {
  const samples = samplesOf(
    ...['# Server', 'run_id:0012', 'server_time_usec:5000999999', 'uptime_in_seconds:1000'],
    ...['cluster_state:fail', 'aof_last_write_status:ok', 'latest_fork_usec:1500'],
    ...['master_host:::1', 'master_port:7000', 'master_link_status:up', 'slave_read_only:1'],
    ...['slave0:ip=::2,port=7001,state=online,offset=9,lag=1', 'errorstat_A"B:count=2'],
    'cmdstat_config|get:calls=4,usec=2000000,usec_per_call=1.00',
    'latency_percentiles_usec_config|get:p50=1.003,p99.9=3.007',
    'db3:keys=5,expires=1,avg_ttl=2500,subexpiry=0',
  );
  expect(samples).toEqual(
    expect.arrayContaining([
      'redis_instance_info{run_id="0012"} 1',
      'redis_start_time_seconds 4000',
      'redis_cluster_state 0',
      'redis_aof_last_write_status 1',
      'redis_latest_fork_seconds 0.0015',
      'redis_master_link_up{master_host="::1",master_port="7000"} 1',
      'redis_slave_info{master_host="::1",master_port="7000",read_only="1"} 1',
      'redis_connected_slave_lag_seconds{slave_ip="::2",slave_port="7001",slave_state="online"} 1',
      'redis_errors_total{err="A\\"B"} 2',
      'redis_commands_duration_seconds_total{cmd="config|get"} 2',
      'redis_latency_percentiles_usec{cmd="config|get",quantile="99.9"} 3.007',
      'redis_latency_percentiles_usec_count{cmd="config|get"} 4',
      'redis_db_avg_ttl_seconds{db="db3"} 2.5',
      'redis_db_keys{db="db0"} 0',
    ]),
  );
});

it('skips what is malformed, unknown or no number', () => {
  const flawed = ['used_memory:', 'maxmemory:1G', ':1', 'x', 'loading:a=1', 'db1:7', '__proto__:1'];
  expect(samplesOf(...flawed)).toEqual(samplesOf());
});

describeWithPromtool('promtool', () => {
  it('accepts every name of the tables, on a page with two servers', () => {
    const ones = (rows: readonly { field: string }[]) =>
      rows.map(({ field }): InfoField => [field, 1]);
    const groups = [
      'db1',
      'cmdstat_a',
      'errorstat_a',
      'slave0',
      'migrations_export',
      'eventstat_a',
    ];
    const info: InfoField[] = [
      ...ones([...ABOUT_SERVER, ...ABOUT_PRIMARY]),
      ...parseInfo('master_host:a\nserver_time_usec:1\nlatency_percentiles_usec_a:p50=1'),
      ...GROUPS.map(({ rows }, i): InfoField => [groups[i], ones(rows)]),
    ];
    const page = new MetricsPage();
    for (const instance of ['a', 'b"\n']) addServer(page, info, { instance });
    const text = page.text();
    const rows = [...ABOUT_SERVER, ...ABOUT_PRIMARY, ...GROUPS.flatMap((group) => group.rows)];
    expect(rows.filter(({ name }) => !text.includes(`\n${name}{`))).toEqual([]);
    expect(new Set(rows.map(({ name }) => name)).size).toBe(rows.length);
    expect(promtoolFindings(text)).toBe('');
  });

  it('would refuse the abbreviated units of redis_exporter', () => {
    const page = new MetricsPage();
    page.add({ name: 'redis_rdb_last_bgsave_duration_sec', type: 'gauge', help: 'x' }, 1);
    expect(promtoolFindings(page.text())).toContain('abbreviated units');
  });
});

describeWithNewerServers('the INFO of a real server', (server) => {
  it('gives all that the usual boards read', async () => {
    const redis = forTest(await startRedis({ command: server.command, cluster: true }));
    const ask = async (...args: string[]) =>
      (await runRedisCli(['-p', `${redis.port}`, ...args])).stdout;
    const text = pageOf(
      parseInfo((await ask('CLUSTER', 'INFO')) + (await ask('INFO', 'all', 'slotmesh'))),
    );
    expect(BOARD_METRICS.filter((name) => !text.includes(`# TYPE ${name} `))).toEqual([]);
  });
});
