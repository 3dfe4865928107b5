// What receipts cost, in the single shard of each preset. Through the proxy, today's proxy takes turns with that of 0.6.0, which asks for no
// receipts, at the same nodes. For direct clients, today's nodes take turns with those of 0.6.0. `--only=store` chooses a preset. Linux only.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { cpuUsOf } from '../../../../scripts/bench/costs.ts';
import { takeTurns } from '../../../../scripts/bench/rounds.ts';
import { type BenchOptions, type TableRow, table } from '../../../../scripts/bench-kit.ts';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import { temporaryDirectory } from '../../../../scripts/testing/ports.ts';
import {
  buildReleasedProxy,
  buildReleasedServer,
  bundleProgram,
} from '../../../../scripts/testing/released-server.ts';
import { slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { portOf } from '../../../proxy/test/support/program.ts';
import { CLIENTS, writesPerSecond } from '../support/closed-load.ts';
import { Deployment } from './deployment.ts';
import { PRESET_WORKLOADS, type Workload } from './workloads.ts';

/** The commit of 0.6.0. */
export const WITHOUT_RECEIPTS = 'eb3707d2';

const COUNT_FSYNCS = new URL('../support/count-fsyncs.mjs', import.meta.url).href;
const FULL = { warmUpRounds: 2, rounds: 7, rotates: true, roundMs: 2000, loneWrites: 200 };
const QUICK = { rounds: 1, roundMs: 50, loneWrites: 5 };

type Size = typeof QUICK;
/** Today's program, then that of 0.6.0. */
type Programs = readonly string[];

/** Where the clients write. */
interface Target {
  readonly port: number;
  readonly shard: Deployment;
  readonly processes: readonly { readonly pid: number }[];
}

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const { path, remove } = temporaryDirectory();
  const rows: TableRow[] = [];
  try {
    const nodes = [
      await bundleProgram('node', join(path, 'node.mjs')),
      await buildReleasedServer(WITHOUT_RECEIPTS, path),
    ];
    const proxies = [
      await bundleProgram('proxy', join(path, 'proxy.mjs')),
      await buildReleasedProxy(WITHOUT_RECEIPTS, path),
    ];
    for (const [preset, workload] of Object.entries(PRESET_WORKLOADS)) {
      if (only.length > 0 && !only.includes(preset)) continue;
      const measured = await measure(workload, nodes, proxies, quick ? QUICK : FULL);
      rows.push(...measured.map((row) => ({ preset, ...row })));
    }
  } finally {
    await remove();
  }
  console.log(`SET by ${CLIENTS} clients; CPU time and fsyncs of all nodes and the proxy`);
  table(rows);
}

async function measure(
  workload: Workload,
  nodes: Programs,
  proxies: Programs,
  size: Size,
): Promise<TableRow[]> {
  const certificates = testCertificates();
  const shards = nodes.map((file) => {
    const kind = { ...slotmeshNode, args: ['--import', COUNT_FSYNCS, file] };
    return new Deployment(kind, { ...workload, fillCount: 0 });
  });
  const children: ChildProcess[] = [];
  try {
    for (const shard of shards) {
      await shard.start(certificates);
      await shard.nodes[0].call('CLUSTER', 'SINGLE-SHARD', 'ON');
    }
    const [shard] = shards;
    const proxied: Target[] = [];
    for (const file of proxies) {
      const args = [file, '--cluster', shard.nodes[0].address, '--port', '0'];
      const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
      children.push(child);
      const processes = [...shard.nodes, { pid: child.pid as number }];
      proxied.push({ port: await portOf(child), shard, processes });
    }
    const direct = shards.map((one) => ({ port: one.port, shard: one, processes: one.nodes }));
    const rows = [
      ...(await compare('direct', direct, size)),
      ...(await compare('proxy', proxied, size)),
    ];
    if (!/^receipt_links:[1-9]/m.test(await shard.nodes[0].text('INFO', 'slotmesh')))
      throw new Error('the proxy has asked for no receipts');
    return rows;
  } finally {
    for (const child of children) if (child.kill()) await once(child, 'exit');
    await Promise.all([...shards.map((shard) => shard.dispose()), certificates.remove()]);
  }
}

async function compare(way: string, targets: readonly Target[], size: Size): Promise<TableRow[]> {
  const results = await takeTurns(targets, size, (target) => sample(target, size));
  const hasFsyncs = results.of('fsyncs per write of a lone client').median(1) > 0;
  return Object.keys(results.samples[0][0])
    .filter((what) => hasFsyncs || !what.startsWith('fsyncs'))
    .map((what) => ({ way, what, ...results.of(what).cells('today', '0.6.0') }));
}

async function sample(
  { port, shard, processes }: Target,
  { roundMs, loneWrites }: Size,
): Promise<Record<string, number>> {
  const fsyncs = (): number =>
    shard.nodes.reduce(
      (sum, { directory }) => sum + statSync(join(directory.path, 'fsyncs')).size,
      0,
    );
  const sets = async (): Promise<number> => {
    const stats = await shard.nodes[0].text('INFO', 'commandstats');
    return Number(/^cmdstat_set:calls=(\d+)/m.exec(stats)?.[1] ?? 0);
  };
  const [setsBefore, fsyncsBefore] = [await sets(), fsyncs()];
  let rate = 0;
  const cpuUs = await cpuUsOf(processes, async () => {
    rate = await writesPerSecond(port, null, roundMs);
  });
  const [count, fsyncsBetween] = [(await sets()) - setsBefore, fsyncs()];
  // Many clients share each fsync, so only a lone client shows whether a write needs one more.
  const client = await RespConnection.open(port);
  for (let i = 0; i < loneWrites; i++) await client.call('SET', 'lone', i);
  client.close();
  return {
    'writes/s': rate,
    'CPU us per write': cpuUs / count,
    'fsyncs per 1,000 writes': (1000 * (fsyncsBetween - fsyncsBefore)) / count,
    'fsyncs per write of a lone client': (fsyncs() - fsyncsBetween) / loneWrites,
  };
}
