// A warm shard as people deploy it, beside Valkey 9.1: CPU time of all its processes, latency, and the primary's peak of memory.
// `--only=cache,tls` chooses workloads. With DEPLOYED_NODE=PATH, our programs on that other Node.js take turns too. Linux only.

import {
  cpuSecondsWithForks,
  peakResidentBytes,
  sumOver,
} from '../../../../scripts/bench/costs.ts';
import { type Rounds, takeTurns } from '../../../../scripts/bench/rounds.ts';
import {
  type BenchOptions,
  quantile,
  type TableRow,
  table,
} from '../../../../scripts/bench-kit.ts';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import {
  type ServerKind,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { Deployment, FILL_BATCH } from './deployment.ts';
import { sendLoad } from './open-load.ts';
import { WORKLOADS, type Workload } from './workloads.ts';

const WARM_UP_SECONDS = 20;
const ROUND_SECONDS = 6;
const ROUNDS = 3;
const QUICK_REQUESTS = 100;

const COLUMNS = ['CPU us', 'of replicas', 'p50 ms', 'p99 ms', 'peak MiB'] as const;
type Sample = Record<(typeof COLUMNS)[number], number>;

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const command = process.env.DEPLOYED_NODE;
  const other = command ? [{ ...slotmeshNode, name: 'on DEPLOYED_NODE', command }] : [];
  const kinds = [VALKEY_9, slotmeshNode, ...other];
  const rows: TableRow[] = [];
  for (const [work, workload] of Object.entries(WORKLOADS)) {
    if (only.length > 0 && !only.includes(work)) continue;
    const results = await measure(
      kinds,
      quick ? { ...workload, fillCount: FILL_BATCH } : workload,
      quick,
    );
    for (const [i, { name }] of kinds.entries()) {
      const cell = (one: Rounds): string =>
        `${one.median(i).toPrecision(3)} ${one.ratio(i, 0).toFixed(2)}x`;
      const cells = COLUMNS.map((column) => [column, cell(results.of(column))]);
      rows.push({ work, server: name, ...Object.fromEntries(cells) });
    }
  }
  table(rows);
}

async function measure(
  kinds: readonly ServerKind[],
  workload: Workload,
  quick: boolean,
): Promise<Rounds<Sample>> {
  const certificates = testCertificates();
  const shards = kinds.map((kind) => new Deployment(kind, workload));
  try {
    for (const shard of shards) await shard.start(certificates);
    const requestsIn = (seconds: number): number =>
      quick ? QUICK_REQUESTS : seconds * workload.perSecond;
    await Promise.all(shards.map((shard) => sendLoad(shard, requestsIn(WARM_UP_SECONDS))));
    return await takeTurns(shards, { rounds: ROUNDS, quick }, (shard) =>
      sample(shard, requestsIn(ROUND_SECONDS)),
    );
  } finally {
    await Promise.all([...shards.map((shard) => shard.dispose()), certificates.remove()]);
  }
}

async function sample(shard: Deployment, count: number): Promise<Sample> {
  const [primary, ...replicas] = shard.nodes;
  const cpu = (): number[] =>
    [shard.processes, replicas].map((all) => sumOver(all, cpuSecondsWithForks));
  const before = cpu();
  const latencies = await sendLoad(shard, count);
  const [allUs, replicasUs] = cpu().map((seconds, i) => ((seconds - before[i]) * 1e6) / count);
  return {
    'CPU us': allUs,
    'of replicas': replicasUs,
    'p50 ms': quantile(latencies, 0.5),
    'p99 ms': quantile(latencies, 0.99),
    'peak MiB': (peakResidentBytes(primary.pid) - shard.idleBytes) / 2 ** 20,
  };
}
