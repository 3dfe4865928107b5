// A replica of ours in each shard of a cluster of Redis 8 or Valkey 9, while these move a slot by their atomic migrations.

import { expect, it } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { follow, formClusterByHand, introduce } from '../../../../scripts/testing/servers/fleet.ts';
import { ours, PATIENT } from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

/** The slot of `{b}`, which the first server owns. */
const SLOT = 3300;

describeWithNewerServers('replicas of ours', (theirs) => {
  const fleet = useFleet();

  it('follow an atomic migration without a stall', async () => {
    const args = [...PATIENT, '--repl-diskless-sync-delay', '0'];
    const isValkey = theirs === VALKEY_9;
    const primaries = await fleet.start([theirs, theirs], args);
    const replicas = await fleet.start([ours, ours], args);
    const [source, target] = primaries;
    await formClusterByHand(primaries);
    if (isValkey) {
      for (const one of primaries)
        await one.call('CONFIG', 'SET', 'availability-zone', 'West Europe');
    }
    const ids = await Promise.all(primaries.map((one) => one.text('CLUSTER', 'MYID')));
    await introduce([...primaries, ...replicas]);
    await Promise.all(replicas.map((replica, i) => follow(replica, primaries[i], primaries)));
    await source.call('SET', '{b}string', 'v');
    await source.call('HSET', '{b}hash', 'a', '1');
    await source.call('HEXPIRE', '{b}hash', 1000, 'FIELDS', 1, 'a');
    await source.call('XADD', '{b}stream', '1-1', 'a', '1');
    await source.call('XGROUP', 'CREATE', '{b}stream', 'group', '0');
    await source.call('XREADGROUP', 'GROUP', 'group', 'one', 'STREAMS', '{b}stream', '>');

    if (isValkey)
      await source.call('CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', SLOT, SLOT, 'NODE', ids[1]);
    else await target.call('CLUSTER', 'MIGRATION', 'IMPORT', SLOT, SLOT);
    await eventually('the keys have moved at the replicas', async () => {
      expect(await Promise.all(replicas.map((one) => one.call('DBSIZE')))).toEqual([0, 3]);
    });
    for (const replica of replicas) {
      expect(await replica.text('INFO', 'stats')).toContain('unexpected_error_replies:0');
    }
  });
});
