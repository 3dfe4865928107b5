// What durable writes cost: SETs of 50 clients at a primary with two replicas. Ours with the mode and without it, and Valkey 9.1 with
// WAIT after each write. redis-benchmark cannot send that, so all get the same load from this process.

import { SetBatch } from '../../../scripts/bench/loads.ts';
import { withClusters } from '../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { ratio, table } from '../../../scripts/bench-kit.ts';
import { openSocket } from '../../../scripts/testing/clients/resp-client.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';

const REPLICAS = 2;
const CLIENTS = 50;
const VALUE_BYTES = 64;
const KEYS = 10_000;
const FULL = { warmUpRounds: 2, rounds: 9, rotates: true, roundMs: 3000 };
const QUICK = { rounds: 1, roundMs: 50 };

const WAIT = `*3\r\n$4\r\nWAIT\r\n$1\r\n${REPLICAS}\r\n$1\r\n0\r\n`;
/** When a client sends WAIT: never, in the packet of its write, or when it has the reply to that. */
type Waiting = 'never' | 'pipelined' | 'afterwards';

// biome-ignore format: one variant a line
const VARIANTS = [
  { name: 'slotmesh, durable', kind: slotmeshNode, durable: true, waiting: 'never' },
  { name: 'slotmesh', kind: slotmeshNode, durable: false, waiting: 'never' },
  { name: `${VALKEY_9.name}, WAIT after the reply`, kind: VALKEY_9, durable: false, waiting: 'afterwards' },
  { name: `${VALKEY_9.name}, WAIT pipelined`, kind: VALKEY_9, durable: false, waiting: 'pipelined' },
] as const;

export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  const size = quick ? QUICK : FULL;
  const shape = { primaries: 1, replicasPerPrimary: REPLICAS, nodeTimeoutMs: 15_000 };
  const wanted = VARIANTS.map(({ kind, durable }) => ({ kind, durable, ...shape }));
  const rates = await withClusters(wanted, async (clusters) => {
    const results = await takeTurns(clusters, size, async (cluster, { index }) => {
      const { port } = cluster.members[0].server;
      const rate = await writesPerSecond(port, VARIANTS[index].waiting, size.roundMs);
      await cluster.untilSettled({ atRest: true });
      return rate;
    });
    const info = await clusters[0].members[0].server.text('INFO', 'slotmesh');
    if (!quick && !info.includes('durable_members_dropped:0')) {
      throw new Error('a replica was dropped, so some replies did not wait for it');
    }
    return results;
  });
  console.log(`SET by ${CLIENTS} clients, ${REPLICAS} replicas; medians of ${size.rounds} rounds`);
  table(
    VARIANTS.map(({ name }, i) => ({
      server: name,
      'writes/s': Math.round(rates.median(i)),
      'durable reaches': ratio(1, rates.ratio(0, i)),
    })),
  );
}

/** Each client sends its next SET when it has all replies. */
async function writesPerSecond(port: number, waiting: Waiting, forMs: number): Promise<number> {
  const batch = new SetBatch(1, VALUE_BYTES);
  const requests = Array.from({ length: KEYS }, (_, key) => {
    return Buffer.concat([batch.from(key), Buffer.from(waiting === 'pipelined' ? WAIT : '')]);
  });
  const expected = waiting === 'never' ? '+OK\r\n' : `+OK\r\n:${REPLICAS}\r\n`;
  const sockets = await Promise.all(Array.from({ length: CLIENTS }, () => openSocket(port)));
  const startMs = performance.now();
  let count = 0;
  const clients = sockets.map((socket) => {
    return new Promise<void>((resolve, reject) => {
      let received = '';
      const send = (): void => void socket.write(requests[count++ % KEYS]);
      socket.setEncoding('latin1').on('data', (text) => {
        received += text;
        if (!expected.startsWith(received)) reject(new Error(`a write got ${received}`));
        if (waiting === 'afterwards' && received === '+OK\r\n') socket.write(WAIT);
        if (received !== expected) return;
        received = '';
        if (performance.now() - startMs < forMs) send();
        else resolve();
      });
      socket.once('close', () => reject(new Error('the server closed the connection')));
      send();
    });
  });
  try {
    await Promise.all(clients);
    return (1000 * count) / (performance.now() - startMs);
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}
