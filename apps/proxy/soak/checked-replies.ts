// `npm run soak -- proxy`: clients check every reply that they get through the proxy, while primaries are killed, paused and cut off
// and slots move.

import { cluster as redisCliCluster } from '../../../scripts/testing/clients/redis-cli.ts';
import { type Member, ReplicaCluster } from '../../../scripts/testing/servers/replica-cluster.ts';
import type { SoakArguments } from '../../node/soak/arguments.ts';
import { CheckedClient } from '../test/support/checked-client.ts';
import { startProxy } from '../test/support/proxied-cluster.ts';

const CLIENTS = 100;
const SLOTS_MOVED = 50;
const SHOWN_MAX = 20;
const FAULTS = ['kill', 'pause', 'cut off'] as const;

/** Each primary has its turn, and each fault. Returns the commands whose replies were wrong. */
export async function soakProxy(
  { kind, nodeTimeoutMs, rounds, minutes }: SoakArguments,
  say: (line: string) => void,
): Promise<{ readonly unexplained: readonly string[] }> {
  const endMs = performance.now() + (minutes ?? Number.POSITIVE_INFINITY) * 60_000;
  const cluster = await ReplicaCluster.start({ kind, nodeTimeoutMs, cuttable: true });
  try {
    const proxy = await startProxy([cluster.members[0].server], { nodeTimeoutSeconds: 5 });
    const clients = await Promise.all(
      Array.from({ length: CLIENTS }, (_, id) => CheckedClient.start(proxy.port, id)),
    );
    const counts = (): string => {
      const sum = (of: (client: CheckedClient) => number): number =>
        clients.reduce((total, client) => total + of(client), 0);
      return `${sum((one) => one.replyCount)} replies, ${sum((one) => one.errorCount)} errors`;
    };
    for (let round = 0; round < rounds && performance.now() < endMs; round++) {
      const primaries = await cluster.primariesNow();
      const victim = primaries[round % primaries.length];
      await moveSlots(victim, primaries[(round + 1) % primaries.length]);
      const fault = FAULTS[(round + Math.floor(round / primaries.length)) % FAULTS.length];
      await replace(cluster, victim, fault);
      await cluster.untilSettled();
      say(`round ${round + 1}  ${fault} ${victim.server.address}  ${counts()}`);
    }
    await Promise.all(clients.map((client) => client.stop()));
    await proxy.stop();
    const unexplained = clients.flatMap((client) => client.mistakes);
    say(`${counts()}, ${unexplained.length} wrong replies`);
    for (const line of unexplained.slice(0, SHOWN_MAX)) say(`  ${line}`);
    return { unexplained };
  } finally {
    await cluster.dispose();
  }
}

async function moveSlots(from: Member, to: Member): Promise<void> {
  await redisCliCluster(
    ...['reshard', from.server.address, '--cluster-from', from.id, '--cluster-to', to.id],
    ...['--cluster-slots', String(SLOTS_MOVED), '--cluster-yes'],
  );
}

/** Resolves when the primary has been replaced and is back. */
async function replace(
  cluster: ReplicaCluster,
  primary: Member,
  fault: (typeof FAULTS)[number],
): Promise<void> {
  if (fault === 'kill') await cluster.kill(primary);
  else if (fault === 'pause') cluster.pause(primary);
  else if (primary.seat !== null) cluster.network?.isolate(primary.seat);
  await cluster.untilReplaced(primary);
  if (fault === 'kill') await cluster.restart(primary);
  else if (fault === 'pause') cluster.resume(primary);
  else cluster.network?.healAll();
}
