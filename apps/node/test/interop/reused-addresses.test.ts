// A replica of ours follows a primary of Redis or Valkey. Then another server of that kind takes the primary's port.

import { afterEach, expect, it } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithNewerServers } from '../../../../scripts/testing/newer-servers.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { follow, formClusterByHand, introduce } from '../../../../scripts/testing/servers/fleet.ts';
import {
  ours,
  PATIENT,
  redisServer,
  type ServerKind,
} from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

const LOGIN = ['--masteruser', 'node', '--masterauth', 'pw'];
const RIGHTS = [
  ['all rights', ['+@all'], /but it is (node \w{40}|a standalone server)/],
  ['the least rights', ['+ping', '+psync', '+replconf'], /but it does not answer CLUSTER MYID/],
] as const;

function behindReusedAddress(theirs: ServerKind): void {
  const fleet = useFleet(afterEach);

  it.each(RIGHTS)('a replica with %s follows only its primary', async (_, rights, complaint) => {
    const user = ['--user', 'node', 'on', '>pw', ...rights];
    const [primary] = await fleet.start([theirs], [...PATIENT, ...user]);
    const [replica] = await fleet.start([ours], LOGIN);
    await formClusterByHand([primary]);
    await introduce([primary, replica]);
    await primary.call('SET', 'a', '1');
    await follow(replica, primary, [primary]);
    await primary.kill();

    // A standalone server, and then a node of another cluster.
    for (const isCluster of ['no', 'yes']) {
      const stranger = await primary.startOther([...user, '--cluster-enabled', isCluster]);
      fleet.servers.push(stranger);
      const before = replica.log().length;
      await eventually('the replica leaves', () => {
        expect(replica.log().slice(before)).toMatch(complaint);
      });
      expect(await stranger.text('INFO', 'stats')).toContain('sync_full:0');
      expect(await replica.call('DBSIZE')).toBe(1);
      await stranger.kill();
    }
  });
}

describeWithRedis('at a reused address', () => behindReusedAddress(redisServer));
describeWithNewerServers('at a reused address', behindReusedAddress);
