// Redis 8, Valkey and ours follow each other to a new address. mixed-rules.test.ts has Redis 7.0.

import { afterEach, expect, it } from 'vitest';
import { describeWithNewerServers } from '../../../../scripts/testing/newer-servers.ts';
import { formCluster, untilAgreed } from '../../../../scripts/testing/servers/fleet.ts';
import { ours } from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

describeWithNewerServers('a node that moves', (theirs) => {
  const fleet = useFleet(afterEach);

  it('is followed to other ports, in both directions', async () => {
    const servers = await fleet.start([theirs, ours]);
    await formCluster(servers);
    for (const [moved, other] of [servers, [...servers].reverse()]) {
      await moved.call('CLUSTER', 'SAVECONFIG');
      await moved.kill();
      await moved.moveToFreePort();
      await moved.start();
      await untilAgreed(servers);
      expect(await other.text('CLUSTER', 'NODES')).toContain(` ${moved.address}@`);
    }
  });
});
