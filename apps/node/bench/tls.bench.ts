// CPU time per GET with TLS and without it, beside Valkey's. The two servers take turns under the same load of valkey-benchmark.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { benchmark, CONNECTIONS, fill } from '../../../scripts/bench/loads.ts';
import { PAIR, STANDALONE } from '../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { type TableRow, table } from '../../../scripts/bench-kit.ts';
import { testCertificates } from '../../../scripts/testing/certificates.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { Fleet } from '../../../scripts/testing/servers/fleet.ts';
import { startWithTls } from '../../../scripts/testing/servers/tls.ts';

const BENCHMARK = join(VALKEY_9.folder, 'bin', 'valkey-benchmark');
const GET = ['GET', 'key:__rand_int__'];
const KEYS = 10_000;
const TURNS = { rounds: 5, warmUpRounds: 1 };
/** Round trips of a round. The handshakes of its connections count too, with some percent. */
const BATCHES = 50_000;

/** Prints a row per transport and pipeline. */
export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  if (!existsSync(BENCHMARK)) {
    table([{ skipped: `${VALKEY_9.name} is not installed` }]);
    return;
  }
  const fleet = new Fleet();
  const certificates = testCertificates();
  try {
    const servers = await startWithTls(fleet, PAIR, certificates, STANDALONE);
    for (const { port } of servers) await fill(port, KEYS, { valueBytes: 64 });
    const rows: TableRow[] = [];
    for (const isTls of [true, false]) {
      for (const pipeline of [1, 16]) {
        const requests = pipeline * (quick ? CONNECTIONS : BATCHES);
        const flags = isTls ? certificates.clientFlags : [];
        const load = { words: GET, keys: KEYS, pipeline, requests, flags };
        const results = await takeTurns(servers, { ...TURNS, quick }, ({ pid, port, tlsPort }) =>
          benchmark({ pid, port: isTls ? tlsPort : port }, load, BENCHMARK),
        );
        const cells = results.of('cpuUs').cells('CPU us/GET', 'Valkey CPU');
        rows.push({ transport: isTls ? 'TLS' : 'plain', pipeline, ...cells });
      }
    }
    table(rows);
  } finally {
    await Promise.all([fleet.dispose(), certificates.remove()]);
  }
}
