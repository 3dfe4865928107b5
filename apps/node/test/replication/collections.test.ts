// Collections of all types between a primary and its replica, ours and real ones in both roles: as a whole, as changes, and in
// data files.

import { dirname } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { DIGESTIBLE, fill } from '../../../../packages/rdb/test/support/corpus.ts';
import { RedisClient } from '../../../../packages/rdb/test/support/redis.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import {
  dumpPath,
  infoNumber,
  untilEqual,
  untilLinkUp,
} from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  REPLICA_PAIRS,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';
import { usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';
import { CollectionLoad } from '../support/collection-load.ts';

async function fillAll(server: ServerProcess): Promise<void> {
  const client = await RedisClient.open(server.port);
  await fill(client, DIGESTIBLE);
  client.close();
}

async function untilWritten(load: CollectionLoad, more: number): Promise<void> {
  const { writes } = load;
  await eventually('more is written', () => expect(load.writes).toBeGreaterThan(writes + more));
}

describeWithRedis('a replica', () => {
  const servers = usePlainServers(afterEach);

  describe.each(REPLICA_PAIRS)('%s', (_name, primaryKind, replicaKind) => {
    it('has the same collections after they have changed while it was synchronized, and the link was cut', async () => {
      const primary = await servers.start(primaryKind, '--repl-backlog-size', '256mb');
      await fillAll(primary);
      const load = await CollectionLoad.start(primary);
      const replica = await servers.startReplica(replicaKind, primary);
      await untilLinkUp(replica);
      await untilWritten(load, 1000);
      expect(await primary.call('CLIENT', 'KILL', 'TYPE', 'replica')).toBe(1);
      await untilWritten(load, 1000);
      await load.stop();
      // On a busy machine a replica may need long for what such a load has written.
      const digest = await untilEqual(primary, [replica], { timeoutMs: 90_000 });
      expect(await infoNumber(primary, 'sync_full')).toBe(1);
      expect(await infoNumber(primary, 'sync_partial_ok')).toBe(1);

      // Its data file has them too, for servers of both kinds.
      await replica.call('BGSAVE');
      await eventually('the file is written', async () => {
        expect(await infoNumber(replica, 'rdb_bgsave_in_progress')).toBe(0);
      });
      for (const kind of [primaryKind, replicaKind]) {
        const reader = await servers.start(kind, '--dir', dirname(dumpPath(replica)));
        expect(await reader.text('DEBUG', 'DIGEST')).toBe(digest);
      }
    });
  });
});
