// `slotmesh import` of keys of all types from Valkey, standalone and as a cluster, while clients write.
//
// The copy is compared with Valkey's full synchronization of the same data, and its time includes the start of the tool. Then the
// tool and the target's primary are killed once each, and a cut-over follows. Every acknowledged write must be in the cluster.

import assert from 'node:assert/strict';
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

/** `only` chooses `standalone` or `cluster`. */
export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const rows = [];
  for (const [source, count] of Object.entries(SOURCES)) {
    if (quick ? count > 1 : only.length > 0 && !only.includes(source)) continue;
    const kinds = Array(count).fill(VALKEY_9);
    const args = [...PATIENT, ...BACKLOG, ...(count === 1 ? STANDALONE : [])];
    const keys = quick ? 100 : 1_000_000;
    const results = await withFleet(kinds, args, (servers, fleet) => measure(servers, fleet, keys));
    rows.push({ source, keys, ...results });
  }
  table(rows);
}

async function measure(sources: ServerProcess[], fleet: Fleet, keys: number) {
  if (sources.length > 1) await formCluster(sources);
  await fillAllTypes(sources, keys);
  const ledgers = sources.map((server, i) => new Ledger(server, 6000 * i));
  try {
    const valkeyS = await synchronize(sources);
    const aloneS = await withFleet([slotmeshNode], PATIENT, async (nodes) => {
      await succeed('create', nodes[0].address, '--single-shard');
      return copy(nodes[0], sources[0]);
    });
    const nodes = await fleet.start(Array(3).fill(slotmeshNode), PATIENT);
    const addresses = nodes.map(({ address }) => address);
    await succeed('create', ...addresses, '--replicas', '2', '--durable', '--single-shard');
    const durableS = await copy(nodes[0], sources[0]);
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
    const withRatio = (seconds: number) =>
      `${seconds.toFixed(2)} (${(seconds / valkeyS).toFixed(2)}x)`;
    return {
      'Valkey, s': valkeyS.toFixed(2),
      'one node, s': withRatio(aloneS),
      'three durable nodes, s': withRatio(durableS),
      'cut-over, s': cutOverS.toFixed(1),
      'writes stopped, ms': writesStoppedMs,
    };
  } finally {
    await Promise.allSettled(ledgers.map((ledger) => ledger.stop()));
  }
}

/** Each primary gets a replica, all at the same time. */
function synchronize(sources: readonly ServerProcess[]): Promise<number> {
  const kinds = sources.map(() => VALKEY_9);
  const attach = async (replica: ServerProcess, i: number): Promise<void> => {
    await replica.call('REPLICAOF', '127.0.0.1', sources[i].port);
    await untilLinkUp(replica, { timeoutMs: 120_000, intervalMs: 10 });
  };
  return withFleet(kinds, STANDALONE, (replicas) =>
    secondsOf(() => Promise.all(replicas.map(attach))),
  );
}

/** Until the target has caught up. Then the tool is killed. */
async function copy(target: ServerProcess, source: ServerProcess): Promise<number> {
  const tool = startImport(target, source.address);
  try {
    return await secondsOf(() => tool.printed('has caught up'));
  } finally {
    await tool.end('SIGKILL');
  }
}
