// CPU time per GET with TLS and without it, beside Valkey's. The two servers take turns under the same load of valkey-benchmark.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cpuMicroseconds, fill } from '../../../scripts/bench/peers.ts';
import { median, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { type TestCertificates, testCertificates } from '../../../scripts/testing/certificates.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { runTool } from '../../../scripts/testing/redis-server.ts';
import { Fleet } from '../../../scripts/testing/servers/fleet.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';
import { startWithTls, type TlsServerProcess } from '../../../scripts/testing/servers/tls.ts';

const BENCHMARK = join(VALKEY_9.folder, 'bin', 'valkey-benchmark');
const CONNECTIONS = 50;
const KEYS = 10_000;
const ROUNDS = 5;
/** Round trips of a round. The handshakes of its connections count too, with some percent. */
const BATCHES = 50_000;

interface Load {
  readonly pipeline: number;
  readonly requests: number;
  /** Null: the plain port. */
  readonly certificates: TestCertificates | null;
}

/** Prints a row per transport and pipeline. */
export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  if (!existsSync(BENCHMARK)) {
    table([{ skipped: `${VALKEY_9.name} is not installed` }]);
    return;
  }
  const fleet = new Fleet();
  const certificates = testCertificates();
  try {
    const args = ['--cluster-enabled', 'no'];
    const servers = await startWithTls(fleet, [slotmeshNode, VALKEY_9], certificates, args);
    for (const { port } of servers) await fill(port, KEYS, { valueBytes: 64 });
    const rows: TableRow[] = [];
    for (const transport of [certificates, null]) {
      for (const pipeline of [1, 16]) {
        const requests = pipeline * (quick ? CONNECTIONS : BATCHES);
        const load = { pipeline, requests, certificates: transport };
        rows.push(await compare(servers, load, quick ? 1 : ROUNDS));
      }
    }
    table(rows);
  } finally {
    await Promise.all([fleet.dispose(), certificates.remove()]);
  }
}

async function compare(
  [ours, theirs]: readonly TlsServerProcess[],
  load: Load,
  rounds: number,
): Promise<TableRow> {
  await cpuPerGet(ours, load); // warms up the compiler
  const samples: (readonly [number, number])[] = [];
  for (let round = 0; round < rounds; round++) {
    samples.push([await cpuPerGet(ours, load), await cpuPerGet(theirs, load)]);
  }
  return {
    transport: load.certificates === null ? 'plain' : 'TLS',
    pipeline: load.pipeline,
    'CPU us/GET': median(samples.map(([own]) => own)).toFixed(2),
    'Valkey CPU': median(samples.map(([, other]) => other)).toFixed(2),
    'CPU ratio': `${median(samples.map(([own, other]) => own / other)).toFixed(2)}x`,
  };
}

async function cpuPerGet(server: TlsServerProcess, load: Load): Promise<number> {
  const { pipeline, requests, certificates } = load;
  const before = cpuMicroseconds(server.pid);
  const { code, stdout, stderr } = await runTool(BENCHMARK, [
    ...['-p', `${certificates === null ? server.port : server.tlsPort}`],
    ...(certificates?.clientFlags ?? []),
    ...['-c', `${CONNECTIONS}`, '-P', `${pipeline}`, '-n', `${requests}`, '-r', `${KEYS}`, '--csv'],
    ...['GET', 'key:__rand_int__'],
  ]);
  if (code !== 0) throw new Error(`valkey-benchmark on ${server.kind.name}: ${stdout}\n${stderr}`);
  return (cpuMicroseconds(server.pid) - before) / requests;
}
