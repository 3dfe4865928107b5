// The two recommended setups beside Valkey 9.1, from a bulk load to a failover. Each round has new processes, because a change of the
// work is new to V8 only once. `--only=store` chooses a preset. Linux only.

import { setTimeout as delay } from 'node:timers/promises';
import { cpuSecondsWithForks, sumOver } from '../../../../scripts/bench/costs.ts';
import { takeTurns } from '../../../../scripts/bench/rounds.ts';
import {
  type BenchOptions,
  quantile,
  type TableRow,
  table,
} from '../../../../scripts/bench-kit.ts';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { until } from '../../../../scripts/testing/eventually.ts';
import { VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { writesPerSecond } from '../support/closed-load.ts';
import { Deployment, FILL_BATCH } from './deployment.ts';
import { sendLoad } from './open-load.ts';
import { PRESET_WORKLOADS } from './workloads.ts';

const ROUNDS = 3;
const QUICK_SECOND_MS = 5;

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const rows: TableRow[] = [];
  for (const [preset, full] of Object.entries(PRESET_WORKLOADS)) {
    if (only.length > 0 && !only.includes(preset)) continue;
    const workload = quick ? { ...full, fillCount: FILL_BATCH } : full;
    const results = await takeTurns(
      [slotmeshNode, VALKEY_9],
      { rounds: ROUNDS, quick },
      async (kind) => {
        const certificates = testCertificates();
        const shard = new Deployment(kind, workload);
        try {
          await shard.start(certificates);
          return await sample(shard, preset === 'store', quick ? QUICK_SECOND_MS : 1000);
        } catch (cause) {
          const logs = shard.nodes.map((node) => node.log()).join('\n');
          throw new Error(`${kind.name}: ${cause}\n${logs}`, { cause });
        } finally {
          await Promise.all([shard.dispose(), certificates.remove()]);
        }
      },
    );
    for (const what of Object.keys(results.samples[0][0])) {
      rows.push({ preset, what, ...results.of(what).cells('slotmesh', VALKEY_9.name, 1) });
    }
  }
  table(rows);
}

async function sample(
  shard: Deployment,
  hasFile: boolean,
  secondMs: number,
): Promise<Record<string, number>> {
  const [primary] = shard.nodes;
  const figures: Record<string, number> = {};
  const mix = (seconds: number): Promise<number[]> =>
    sendLoad(shard, (seconds * secondMs * shard.perSecond) / 1000);
  const cpuUs = (): number => sumOver(shard.nodes, cpuSecondsWithForks) * 1e6;
  const sets = (seconds: number): Promise<number> =>
    writesPerSecond(shard.port, shard.confirmation, seconds * secondMs);

  await untilRewritten(shard);
  await delay(secondMs);
  figures['slowest ms after a bulk load'] = Math.max(...(await mix(3)));
  await mix(6);
  const beforeUs = cpuUs();
  const steady = await mix(4);
  figures['CPU us of all nodes'] = (cpuUs() - beforeUs) / steady.length;
  figures['p99 ms'] = quantile(steady, 0.99);
  if (hasFile) {
    await untilRewritten(shard);
    await primary.call('BGREWRITEAOF');
    figures['p99 ms in a rewrite'] = quantile(await mix(1), 0.99);
    await untilRewritten(shard);
  }
  await shard.failOver();
  figures['slowest ms after a failover'] = Math.max(...(await mix(3)));
  await sets(3);
  figures['SET/s'] = await sets(3);
  return figures;
}

async function untilRewritten({ nodes }: Deployment): Promise<void> {
  for (const node of nodes) {
    await until('no rewrite runs', async () =>
      (await node.text('INFO', 'persistence')).includes('aof_rewrite_in_progress:0'),
    );
  }
}
