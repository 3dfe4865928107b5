// The settings of docs/clients.md, with real libraries and real processes.

import { existsSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { REDIS_PY } from '../../../../scripts/testing/redis-py.ts';
import type { Member } from '../../../../scripts/testing/servers/replica-cluster.ts';
import { run as runBench } from '../../bench/clients.bench.ts';
import { PLAIN_IOREDIS } from './libraries.ts';
import { Stage } from './stage.ts';
import type { Writer } from './writer.ts';

const TIMEOUT_MS = 240_000;
const HOW_INSTALLED = 'with CI=true, where micromamba or conda is';

let stage: Stage;

/** The values that a node has more than once, and the acknowledged ones that it lacks. */
async function mistakesOf(writer: Writer, { server }: Member) {
  const acknowledged = [...writer.acknowledged];
  const stored = await writer.session.stored(server);
  const twice = stored.filter((value, i) => stored.indexOf(value) !== i);
  return { writer: writer.name, twice, lost: acknowledged.filter((one) => !stored.includes(one)) };
}

/**
 * Resolves when each client has a write that `witness` has applied and the primary cannot acknowledge, because the other replica is
 * paused. False if a stall of the machine has caused a failover first.
 */
async function holdReplies(primary: Member, witness: Member, paused: Member): Promise<boolean> {
  await primary.server.call('CONFIG', 'SET', 'cluster-durable-timeout', 60_000);
  await paused.server.call('CONFIG', 'SET', 'cluster-replica-no-failover', 'yes');
  stage.cluster.pause(paused);
  // Replies that were in flight at the pause may still arrive. They have when the first client, which never waits, has three writes held.
  const heldBy = async ({ session, acknowledged }: Writer) =>
    (await session.stored(witness.server)).filter((value) => !acknowledged.has(value)).length;
  const areHeld = async () => {
    const counts = await Promise.all(stage.writers.map(heldBy));
    return counts.every((count) => count > 0) && counts[0] >= 3;
  };
  return until('the replies are held', areHeld, { timeoutMs: 5000 }).then(
    () => true,
    () => false,
  );
}

describeIfInstalled(
  REDIS_PY.name,
  existsSync(REDIS_PY.command),
  'with the advised settings, each client writes again, and no write is applied twice',
  () => {
    beforeAll(async () => {
      stage = await Stage.start({ primaries: 1, replicasPerPrimary: 2 });
    }, TIMEOUT_MS);
    afterAll(() => stage?.dispose());

    async function expectNoMistakes(): Promise<void> {
      const primary = await stage.primary();
      for (const writer of stage.writers) {
        expect(await mistakesOf(writer, primary)).toEqual({
          writer: writer.name,
          twice: [],
          lost: [],
        });
      }
    }

    /** Runs a fault while an applied write of each client has no reply. */
    async function withHeldReplies(fault: (primary: Member) => Promise<void>): Promise<boolean> {
      const { cluster } = stage;
      await cluster.untilSettled();
      const primary = await stage.primary();
      const [witness, paused] = cluster.members.filter((one) => one !== primary);
      const areHeld = await holdReplies(primary, witness, paused);
      await fault(primary);
      cluster.resume(paused);
      await stage.untilServed();
      await paused.server.call('CONFIG', 'SET', 'cluster-replica-no-failover', 'no');
      if (primary.server.isRunning)
        await primary.server.call('CONFIG', 'SET', 'cluster-durable-timeout', 1000);
      else await cluster.restart(primary);
      return areHeld;
    }

    it('after a crash of the primary', { timeout: TIMEOUT_MS }, async () => {
      const plain = await stage.add(PLAIN_IOREDIS, 'direct');
      await plain.untilServed();
      const wereHeld = await withHeldReplies((primary) => stage.cluster.kill(primary));
      plain.stop();
      await plain.untilSettled();
      const { twice } = await mistakesOf(plain, await stage.primary());
      stage.writers.pop()?.session.close();
      // This shows that the scene makes a client resend, unless it has the settings.
      if (wereHeld) expect(twice).not.toEqual([]);
      await expectNoMistakes();
    });

    it('after a crash of the proxy', { timeout: TIMEOUT_MS }, async () => {
      await withHeldReplies(() => stage.restartProxy());
      await expectNoMistakes();
    });

    it('after silence of the primary', { timeout: TIMEOUT_MS }, async () => {
      await stage.cluster.untilSettled();
      stage.cluster.pause(await stage.primary());
      await stage.untilServed();
      for (const writer of stage.writers) writer.stop();
      await Promise.all(stage.writers.map((writer) => writer.untilSettled()));
      await expectNoMistakes();
    });
  },
  HOW_INSTALLED,
);

describeIfInstalled(
  REDIS_PY.name,
  existsSync(REDIS_PY.command),
  'the benchmark of the clients',
  () => {
    it('prints four times for each library and way', { timeout: TIMEOUT_MS }, async () => {
      const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
      onTestFinished(() => log.mockRestore());
      await runBench({ quick: true });
      expect(log.mock.calls.join('\n').match(/, (direct|proxy)( +\d+){4}$/gm)).toHaveLength(8);
    });
  },
  HOW_INSTALLED,
);
