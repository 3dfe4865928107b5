// One shard of ours has durable writes. The other primaries run Redis 8 or Valkey 9: they vote, and notice nothing.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithNewerServers } from '../../../../scripts/testing/newer-servers.ts';
import {
  follow,
  formClusterByHand,
  joinAll,
  untilAgreed,
} from '../../../../scripts/testing/servers/fleet.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

const KEY = keyForSlot(0);
const PATIENTLY = { timeoutMs: 120_000 };
const DIRECTIVES = [
  ...['--cluster-node-timeout', '4000', '--repl-diskless-sync-delay', '0'],
  ...['--cluster-allow-replica-migration', 'no'],
];

const status = (server: ServerProcess) => server.text('INFO', 'slotmesh');

describeWithNewerServers('durable writes beside', (theirs) => {
  const fleet = useFleet();

  it('they elect a member, which has every acknowledged write', async () => {
    const kinds = [slotmeshNode, theirs, theirs, slotmeshNode, slotmeshNode];
    const servers = await fleet.start(kinds, DIRECTIVES);
    const [primary, first, second, ...replicas] = servers;
    await formClusterByHand([primary, first, second]);
    await joinAll(servers);
    await Promise.all(replicas.map((replica) => follow(replica, primary, servers)));
    await untilAgreed(servers);
    const start = async () => {
      await primary.call('CLUSTER', 'DURABLE', 'ON');
      expect(await status(primary)).toMatch(/mode:on.*member_count:3/s);
      // It holds its lease.
      await primary.call('SET', KEY, 'first');
    };
    await eventually('the mode is on', start, PATIENTLY);

    const [behind, member] = replicas;
    behind.pause();
    expect(await primary.call('SET', KEY, 'second')).toBe('OK');
    expect(await status(primary)).toContain('durable_member_count:2');
    await primary.kill();
    behind.resume();
    const read = async () => expect(await member.call('GET', KEY)).toBe('second');
    await eventually('the member serves', read, PATIENTLY);
    for (const voter of [first, second]) {
      expect(await voter.text('CLUSTER', 'INFO')).not.toContain('messages_module_received');
    }
  }, 400_000);
});
