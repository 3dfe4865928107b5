// Users and settings that 0.7.0 has stored, while its nodes are upgraded one after the other.

import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { buildReleasedServer, hasRelease } from '../../../../scripts/testing/released-server.ts';
import { Fleet, formCluster } from '../../../../scripts/testing/servers/fleet.ts';
import {
  PATIENT,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';

const RELEASE = '3edefe63';
const PATIENTLY = { timeoutMs: 60_000 };
const HISTORY = 'slotmesh-aof-history-seconds';
const LIMITS = 'client-output-buffer-limit';
const SLOWLOG = 'slowlog-max-len';

const user = (password: string) => ['--user', 'shop', 'on', `>${password}`, '+@all'];
const setAt = (server: ServerProcess, ...pairs: string[]) =>
  server.call('CONFIG', 'SET', 'slotmesh-scope', 'cluster', ...pairs);

function testUpgrade(): void {
  const folder = useFolder();
  const fleet = new Fleet();
  afterEach(() => fleet.dispose());

  it('keep their values, and follow the commands and flags of both releases', async () => {
    const released = await buildReleasedServer(RELEASE, folder);
    const secret = join(folder, 'secret');
    writeFileSync(secret, '0123456789abcdef0123456789abcdef', { mode: 0o600 });
    const kinds = [0, 1, 2].map(() => ({
      ...slotmeshNode,
      args: [released],
      directives: [...user('first'), `--${SLOWLOG}`, '10'],
    }));
    const common = ['--slotmesh-secret-file', secret, '--slotmesh-preset', 'store'];
    const servers = await fleet.start(kinds, [...PATIENT, ...common, '--maxmemory', '100000000']);
    await formCluster(servers);

    const expectAll = (name: string, value: string) =>
      eventually(
        `all nodes have ${name} ${value}`,
        async () => {
          for (const server of servers)
            expect(await server.call('CONFIG', 'GET', name)).toEqual([name, value]);
        },
        PATIENTLY,
      );
    const expectPassword = (password: string) =>
      eventually(
        `shop has only the password ${password}`,
        async () => {
          const hash = createHash('sha256').update(password).digest('hex');
          for (const server of servers) {
            const lines = (await server.call('ACL', 'LIST')) as string[];
            expect(lines.join(' ').match(/#\w+/g)).toEqual([`#${hash}`]);
          }
        },
        PATIENTLY,
      );
    const upgrade = async (i: number, password: string, slowlog: string) => {
      await servers[i].kill('SIGTERM');
      kinds[i].args = [...slotmeshNode.args];
      kinds[i].directives = [...user(password), `--${SLOWLOG}`, slowlog];
      await servers[i].start();
      await eventually(
        'the node has compared its users and settings',
        async () => {
          const info = await servers[i].text('CLUSTER', 'INFO');
          expect(info).toMatch(/users_unconfirmed:0.*settings_unconfirmed:0/s);
          expect(await servers[i].call('DBSIZE')).toBe(0);
        },
        PATIENTLY,
      );
    };
    const limits = (normal: number, pubsub: number) =>
      `normal ${normal} 0 0 slave 100000000 0 0 pubsub ${pubsub} 0 0`;

    await servers[0].call('CLUSTER', 'SETTINGS', 'FOUND');
    await setAt(servers[0], HISTORY, '604800', LIMITS, 'pubsub 5000000 0 0');
    await expectAll(LIMITS, limits(0, 5e6));
    await upgrade(0, 'first', '10');
    await expectAll(HISTORY, '604800');
    await expectAll(LIMITS, limits(0, 5e6));

    // Nodes of the release take what an upgraded node stores.
    await setAt(servers[0], LIMITS, 'normal 9000000 0 0');
    await expectAll(LIMITS, limits(9e6, 5e6));
    await servers[0].call('CLUSTER', 'SETTINGS', 'RESET', HISTORY, LIMITS);
    await expectAll(HISTORY, '86400');
    await setAt(servers[0], LIMITS, 'pubsub 6000000 0 0');
    await expectAll(LIMITS, limits(0, 6e6));
    await upgrade(0, 'first', '20');
    await expectAll(SLOWLOG, '20');

    // A node of the release revokes the password that the next upgraded node starts with.
    for (const password of ['second', 'third']) {
      await servers[2].call('ACL', 'SETUSER', 'shop', 'resetpass', `>${password}`);
      await expectPassword(password);
    }
    await upgrade(0, 'second', '20');
    await expectPassword('third');
    await eventually('the log names the flag', async () =>
      expect(servers[0].log()).toContain(
        'Outdated in the flags or files of this node: user "shop".',
      ),
    );
    expect(servers[0].log()).not.toMatch(/>second/);

    await upgrade(1, 'fourth', '20');
    await expectPassword('fourth');
    await upgrade(2, 'fourth', '20');
    await expectPassword('fourth');
    await expectAll(HISTORY, '86400');
    await expectAll(LIMITS, limits(0, 6e6));
  }, 300_000);
}

describeIfInstalled(
  `the commit ${RELEASE}`,
  hasRelease(RELEASE),
  'the stored users and settings of 0.7.0',
  testUpgrade,
  'by a clone with the whole history',
);
