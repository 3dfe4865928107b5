// `slotmesh import` of keys of all types from Valkey, standalone and as a cluster, while clients write.
//
// The copy is compared with Valkey's full synchronization of as many copies of the same data, and its time includes the start of the
// tool. CPU time is that of all servers and the tool. Then the tool and the target's primary are killed once each, and a cut-over follows.
// Every acknowledged write must be in the cluster.

import assert from 'node:assert/strict';
import { cpuSecondsWithForks } from '../../../scripts/bench/costs.ts';
import { type BenchOptions, secondsOf, table } from '../../../scripts/bench-kit.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { type Fleet, formCluster, withFleet } from '../../../scripts/testing/servers/fleet.ts';
import { untilLinkUp } from '../../../scripts/testing/servers/plain-servers.ts';
import {
  PATIENT,
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';
import { fillAllTypes, Ledger, STANDALONE, startImport, succeed } from '../test/import/scene.ts';

const BACKLOG = ['--repl-backlog-size', '64mb'];
const SOURCES = { standalone: 1, cluster: 3 };

interface Cost {
  readonly wallS: number;
  readonly cpuS: number;
}

/** `only` chooses `standalone` or `cluster`. */
export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const copies = [];
  const cutOvers = [];
  for (const [source, count] of Object.entries(SOURCES)) {
    if (quick ? count > 1 : only.length > 0 && !only.includes(source)) continue;
    const kinds = Array(count).fill(VALKEY_9);
    const args = [...PATIENT, ...BACKLOG, ...(count === 1 ? STANDALONE : [])];
    const keys = quick ? 100 : 1_000_000;
    const results = await withFleet(kinds, args, (servers, fleet) => measure(servers, fleet, keys));
    copies.push(...results.copies.map((row) => ({ source, keys, ...row })));
    cutOvers.push({ source, keys, ...results.cutOver });
  }
  table(copies);
  table(cutOvers);
}

async function measure(sources: ServerProcess[], fleet: Fleet, keys: number) {
  if (sources.length > 1) await formCluster(sources);
  await fillAllTypes(sources, keys);
  const ledgers = sources.map((server, i) => new Ledger(server, 6000 * i));
  try {
    const valkeyAlone = await synchronize(sources, 1);
    const alone = await withFleet([slotmeshNode], PATIENT, async (nodes) => {
      await succeed('create', nodes[0].address, '--single-shard');
      return copy(nodes, sources);
    });
    const valkeyThree = await synchronize(sources, 3);
    const nodes = await fleet.start(Array(3).fill(slotmeshNode), PATIENT);
    const addresses = nodes.map(({ address }) => address);
    await succeed('create', ...addresses, '--replicas', '2', '--durable', '--single-shard');
    const durable = await copy(nodes, sources);
    const startMs = performance.now();
    const tool = startImport(nodes[1], sources[0].address, '--cut-over', '--json');
    await tool.printed('"text":"Compare');
    await nodes[0].kill();
    const { code, stdout, stderr } = await tool.ended;
    assert.equal(code, 0, stdout + stderr);
    const cutOverS = (performance.now() - startMs) / 1000;
    for (const ledger of ledgers) await ledger.check(nodes);
    const { writesStoppedMs, keysCompared } = JSON.parse(stdout.trim().split('\n').at(-1)!);
    assert.ok(keysCompared >= keys);
    return {
      copies: [
        { target: 'one node', ...compared(alone, valkeyAlone) },
        { target: 'three durable nodes', ...compared(durable, valkeyThree) },
      ],
      cutOver: { 'cut-over, s': cutOverS.toFixed(1), 'writes stopped, ms': writesStoppedMs },
    };
  } finally {
    await Promise.allSettled(ledgers.map((ledger) => ledger.stop()));
  }
}

function compared(own: Cost, valkey: Cost) {
  const withRatio = (seconds: number, base: number) =>
    `${seconds.toFixed(2)} (${(seconds / base).toFixed(2)}x)`;
  return {
    'Valkey, s': valkey.wallS.toFixed(2),
    'copy, s': withRatio(own.wallS, valkey.wallS),
    'Valkey, CPU s': valkey.cpuS.toFixed(2),
    'copy, CPU s': withRatio(own.cpuS, valkey.cpuS),
  };
}

async function costOf(
  servers: readonly ServerProcess[],
  work: () => Promise<unknown>,
): Promise<Cost> {
  const cpuS = () => servers.reduce((sum, { pid }) => sum + cpuSecondsWithForks(pid), 0);
  const beforeS = cpuS();
  const wallS = await secondsOf(work);
  return { wallS, cpuS: cpuS() - beforeS };
}

/** Each primary gets `copies` replicas, all at the same time. They share one snapshot, as the nodes of an import do. */
async function synchronize(sources: readonly ServerProcess[], copies: number): Promise<Cost> {
  const primaries = sources.flatMap((source) => Array<ServerProcess>(copies).fill(source));
  const awaitReplicas = (count: number) => {
    const delay = ['repl-diskless-sync-delay', count > 1 ? 60 : 0];
    const words = ['CONFIG', 'SET', ...delay, 'repl-diskless-sync-max-replicas', count];
    return Promise.all(sources.map((source) => source.call(...words)));
  };
  const attach = async (replica: ServerProcess, i: number): Promise<void> => {
    await replica.call('REPLICAOF', '127.0.0.1', primaries[i].port);
    await untilLinkUp(replica, { timeoutMs: 120_000, intervalMs: 10 });
  };
  await awaitReplicas(copies);
  const cost = await withFleet(
    primaries.map(() => VALKEY_9),
    STANDALONE,
    (replicas) => costOf([...sources, ...replicas], () => Promise.all(replicas.map(attach))),
  );
  await awaitReplicas(1);
  return cost;
}

/** Until the target has caught up. Then the tool is killed. */
async function copy(
  nodes: readonly ServerProcess[],
  sources: readonly ServerProcess[],
): Promise<Cost> {
  const tool = startImport(nodes[0], sources[0].address);
  try {
    const { wallS, cpuS } = await costOf([...sources, ...nodes], () =>
      tool.printed('has caught up'),
    );
    return { wallS, cpuS: cpuS + cpuSecondsWithForks(tool.child.pid!) };
  } finally {
    await tool.end('SIGKILL');
  }
}
