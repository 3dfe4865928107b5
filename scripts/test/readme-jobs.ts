// The jobs with which READMEs lead, against Valkey. A job is the first block of code after the install line, and is fenced as js.
// To add one, write a test that calls `run` or `start`. They are part of installed.test.ts, and share its installation.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keyForSlot } from '@slotmesh/crc16-slots';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../testing/eventually.ts';
import { forTest } from '../testing/lifetimes.ts';
import { VALKEY_9 } from '../testing/newer-servers.ts';
import { BUS_PORT_OFFSET, freePort } from '../testing/ports.ts';
import { describeWithReference, startReference } from '../testing/real-redis.ts';
import { clusterNodes, myself, nodeOn } from '../testing/servers/cluster-view.ts';
import { formCluster } from '../testing/servers/fleet.ts';
import { PATIENT } from '../testing/servers/server-process.ts';
import { useFleet } from '../testing/servers/use-servers.ts';
import { WatchedProcess } from '../testing/watched-process.ts';

/** The port of the test for each port in the README. */
type Ports = Readonly<Record<number, number>>;

/** Long enough for a second election. */
const PATIENTLY = { timeoutMs: 90_000 };

/** `project`: a folder in which the packages are installed when the tests begin. */
export function describeReadmeJobs(project: string): void {
  function blocksOf(name: string): string[] {
    const readme = readFileSync(join(project, 'node_modules/@slotmesh', name, 'README.md'), 'utf8');
    const blocks = [...readme.matchAll(/^```([jt]s)\n(.*?)^```/gms)];
    expect(blocks[0][1], `${name} leads with a job`).toBe('js');
    return blocks.map(([, , code]) => code);
  }

  const start = (name: string, ports: Ports, ...args: string[]) =>
    launch(name, blocksOf(name)[0], ports, ...args);

  function launch(name: string, code: string, ports: Ports, ...args: string[]): WatchedProcess {
    const cwd = join(project, 'jobs', name);
    const file = join(cwd, 'job.mjs');
    mkdirSync(cwd, { recursive: true });
    const ownPort = (port: string) =>
      String(ports[Number(port)] ?? expect.fail(`the test has no server for port ${port}`));
    writeFileSync(file, code.replace(/\b(6379|1?7\d{3})\b/g, ownPort));
    const env = { ...process.env, FORCE_COLOR: '0' };
    const job = new WatchedProcess([process.execPath, file, ...args], { cwd, env });
    onTestFinished(async () => void (await job.end('SIGKILL')));
    return job;
  }

  /** Returns the output of a job that ends by itself. */
  async function run(name: string, ports: Ports, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await start(name, ports, ...args).ended;
    expect(code, stderr).toBe(0);
    return stdout;
  }

  const prints = (job: WatchedProcess, text: string) =>
    eventually(text, () => expect(job.stdout, job.stdout + job.stderr).toContain(text), PATIENTLY);

  describeWithReference('do a job against Valkey', () => {
    const fleet = useFleet(afterEach);

    async function startCluster(args = PATIENT) {
      const servers = await fleet.start([VALKEY_9, VALKEY_9, VALKEY_9], args);
      await formCluster(servers);
      return servers;
    }

    it('resp sends a pipeline', async () => {
      const { port } = forTest(await startReference());
      expect(await run('resp', { 6379: port })).toContain("\n1\nMap(1) { 'home' => '1' }\nOK\n");
    });

    it('crc16-slots reads keys of several slots', async () => {
      const [a] = await startCluster();
      await a.call('MSET', 'user:1000', 'Ada', '{user:1000}.cart', 'tea');
      const slot = await a.call('CLUSTER', 'KEYSLOT', 'user:2000');
      expect(await run('crc16-slots', { 7000: a.port })).toBe(
        `1649 [ 'user:1000', '{user:1000}.cart' ] [ 'Ada', 'tea' ]\n${slot} [ 'user:2000' ] [ null ]\n`,
      );
    });

    it.each(['ioredis', 'redis'])('slot-migration moves slots with %s', async (client) => {
      const [a, b] = await startCluster();
      const key = keyForSlot(999);
      await eventually('the key is written', () => a.call('SET', key, 'kept'));
      const [job, other] = blocksOf('slot-migration');
      const code = client === 'ioredis' ? job : job.replace(/import \{ Cluster .*?(?=try)/s, other);
      expect(code).toContain(`from '${client}'`);
      const ended = await launch(client, code, { 7000: a.port, 7001: b.port }).ended;
      expect(ended).toMatchObject({ code: 0, stderr: '' });
      expect(ended.stdout).toContain('0 keys left\nmoved 1000 slots with 1 keys');
      expect(await b.call('GET', key)).toBe('kept');
    });

    it('migration moves slots', async () => {
      const [a, b] = await startCluster();
      const output = await run('migration', { 7000: a.port, 7001: b.port });
      expect(output).toBe('moved 1000 slots with 0 keys\n');
    });

    it('nodes-conf lists the nodes', async () => {
      const [a] = await startCluster();
      const output = await run('nodes-conf', { 7000: a.port });
      expect(output).toContain(`${(await myself(a)).id} owns [0-5460]`);
    });

    it('cluster-bus pings a node, and does not join', async () => {
      const [a] = await startCluster();
      const output = await run('cluster-bus', { 17000: a.port + BUS_PORT_OFFSET });
      expect(output).toContain(`pong from ${(await myself(a)).id} (primary,myself`);
      expect(output).toContain('owns [0-5460]');
      expect(await clusterNodes(a)).toHaveLength(3);
    });

    it('gossip prints who comes, fails and owns which slots', async () => {
      const [a, b, c] = await startCluster([]);
      const job = start('gossip', { 7000: a.port, 7100: await freePort() });
      for (const { address, id, slots } of await Promise.all([a, b, c].map(myself))) {
        await prints(job, `${address} joined as ${id}`);
        await prints(job, `${address} owns [${slots}]`);
      }
      const [late] = await fleet.start([VALKEY_9], PATIENT);
      const { id } = await myself(late);
      await late.call('CLUSTER', 'MEET', '127.0.0.1', a.port);
      await prints(job, `${late.address} joined`);
      for (const one of [a, b, c])
        await eventually('it is known', async () =>
          expect(await one.text('CLUSTER', 'NODES')).toContain(id),
        );
      await late.kill();
      await prints(job, `${late.address} failed`);
      await late.start();
      await prints(job, `${late.address} is back`);
      await late.kill();
      await a.call('CLUSTER', 'FORGET', id);
      await prints(job, `${late.address} left`);
      expect(await job.end('SIGINT')).toMatchObject({ code: 0, stderr: '' });
    });

    it('failover wins an election, and the primary can take its keys back into service', async () => {
      const [a, b, c] = await startCluster([]);
      const [{ id, slots }, port] = [await myself(c), await freePort()];
      const see = (servers: (typeof a)[], port: number, facts: object) =>
        eventually(JSON.stringify(facts), async () => {
          for (const one of servers) expect(await nodeOn(one, port)).toMatchObject(facts);
        });
      await eventually('the key is written', () => c.call('SET', 'foo', 'kept'));
      await c.call('SAVE');
      const job = start('failover', { 7000: a.port, 7101: port }, id);
      await prints(job, 'standing by');
      await see([a, b, c], port, { primaryId: id });
      await c.kill();
      await prints(job, `won the election for [${slots}]`);
      const stderr = expect.stringContaining('KEYS_ABANDONED');
      expect(await job.end('SIGINT')).toMatchObject({ code: 0, stderr });
      // The winner keeps its id and its slots over a restart.
      await prints(start('failover', { 7000: a.port, 7101: port }, id), job.stdout.split('\n')[0]);
      await c.start();
      await see([a, b, c], port, { slots });
      await c.logged('Non blocking connect for SYNC fired');
      await c.call('CLUSTER', 'FAILOVER', 'TAKEOVER');
      await see([a, b, c], c.port, { slots });
      expect(await eventually('it serves', () => c.call('GET', 'foo'))).toBe('kept');
    });
  });
}
