// `slotmesh-proxy --workers 2`: clients see one proxy, whatever happens to its processes.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addMetrics, countersOf } from '@slotmesh/proxy-core';
import { expect, it, onTestFinished } from 'vitest';
import { RawClient } from '../../../scripts/testing/clients/raw-client.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import { describeWithRedis, freePort, runTool } from '../../../scripts/testing/real-redis.ts';
import { redisServer } from '../../../scripts/testing/servers/server-process.ts';
import { isAlive } from '../../slotmesh/test/support/program.ts';
import { bin } from './support/program.ts';
import { useProxiedCluster } from './support/proxied-cluster.ts';

/** A running program with several workers. */
interface Program {
  readonly child: ChildProcess;
  readonly port: number;
  readonly metricsPort: number;
  readonly settingsFile: string;
  log(): string;
  /** The processes that have ever served clients. */
  workerIds(): number[];
}

it('adds the metrics of several workers', () => {
  const counter = (value: string) => `# HELP a\n# TYPE a counter\n${value}`;
  const gauge = (name: string, value: number) => `# TYPE ${name} gauge\n${name} ${value}\n`;
  const texts = [
    counter('a{b="x 1"} 1\na{b="y"} 2\n') + gauge('clients', 3) + gauge('primaries', 3),
    counter('a{b="y"} 0.5\na{b="z"} 4\n') + gauge('clients', 1) + gauge('primaries', 4),
  ];
  const sum = addMetrics(texts);
  expect(sum).toBe(
    counter('a{b="x 1"} 1\na{b="y"} 2.5\na{b="z"} 4\n') +
      gauge('clients', 4) +
      gauge('primaries', 4),
  );
  expect(countersOf(sum)).toBe(counter('a{b="x 1"} 1\na{b="y"} 2.5\na{b="z"} 4\n'));
});

describeWithRedis('a proxy with two workers', () => {
  const cluster = useProxiedCluster(redisServer);

  async function start(...settings: readonly string[]): Promise<Program> {
    const directory = testFolder();
    const [settingsFile, logFile] = ['proxy.conf', 'log'].map((name) => join(directory, name));
    const metricsPort = await freePort();
    writeFileSync(settingsFile, settings.join('\n'));
    const child = spawn(
      process.execPath,
      [
        ...[bin, settingsFile, '--cluster', cluster.servers[0].address, '--port', '0'],
        ...['--workers', '2', '--metrics-port', String(metricsPort), '--log-file', logFile],
      ],
      { stdio: 'inherit' },
    );
    const exited = once(child, 'exit');
    onTestFinished(async () => {
      child.kill('SIGKILL');
      await exited;
      await eventually('no worker is left', () => {
        expect(program.workerIds().filter(isAlive)).toEqual([]);
      });
    });
    const log = () => readFileSync(logFile, 'utf8');
    const port = await eventually('the proxy is ready', () => {
      const found = /Ready to accept connections on port (\d+)/.exec(log())?.[1];
      expect(found).toBeDefined();
      return Number(found);
    });
    const program: Program = {
      ...{ child, port, metricsPort, settingsFile, log },
      workerIds() {
        const ids = [...log().matchAll(/^(\d+):P .* The cluster has/gm)].map(([, id]) =>
          Number(id),
        );
        return [...new Set(ids)];
      },
    };
    await eventually('both workers know the cluster', () => {
      expect(program.workerIds()).toHaveLength(2);
    });
    return program;
  }

  async function connect({ port }: Program, count: number): Promise<RawClient[]> {
    const clients: RawClient[] = [];
    for (let i = 0; i < count; i++) {
      const client = await RawClient.open(port);
      expect(await client.call('PING')).toBe('+PONG\r\n');
      clients.push(client);
      onTestFinished(() => client.close());
    }
    return clients;
  }

  async function metric({ metricsPort }: Program, name: string): Promise<number> {
    const text = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
    return Number(new RegExp(`^slotmesh_proxy_${name} (.*)$`, 'm').exec(text)?.[1]);
  }

  it('redirects invalidations to a client of the other worker', async () => {
    const [subscriber, client] = await connect(await start(), 2);
    const id = Number((await subscriber.call('CLIENT ID')).slice(1));
    await subscriber.call('SUBSCRIBE __redis__:invalidate');
    expect(await client.call('CLIENT TRACKING ON REDIRECT 999')).toContain('does not exist');
    expect(await client.call(`CLIENT TRACKING ON BCAST REDIRECT ${id}`)).toBe('+OK\r\n');
    await client.call('SET tracked 1');
    await eventually('the message arrives', async () => {
      expect(await subscriber.call('PING')).toContain('invalidate\r\n*1\r\n$7\r\ntracked');
    });
    for (const one of [subscriber, client]) one.close();
  });

  it('answers commands about all clients', async () => {
    const program = await start('slow-log-ms 0', 'max-clients 4');
    const clients = await connect(program, 4);
    const [first, ...others] = clients;
    const ids = await Promise.all(clients.map((client) => client.call('CLIENT ID')));
    expect(new Set(ids).size).toBe(4);
    const refused = await RawClient.open(program.port);
    expect(await refused.next()).toBe('-ERR max number of clients reached\r\n');

    for (const client of clients) await client.call('INCR counter');
    expect(await first.call('PROXY HOTKEYS')).toBe('*2\r\n$7\r\ncounter\r\n:4\r\n');
    expect(await first.call('PROXY BIGKEYS 1')).toMatch(/^\*2\r\n\$7\r\ncounter\r\n:\d+\r\n$/);
    expect(await first.call('SLOWLOG LEN')).toBe(':4\r\n');
    expect((await first.call('SLOWLOG GET')).match(/INCR/g)).toHaveLength(4);
    expect((await first.call('SLOWLOG GET 3')).match(/INCR/g)).toHaveLength(3);
    expect(await first.call('SLOWLOG GET -2')).toContain('-ERR count should be');
    expect(await first.call('SLOWLOG RESET')).toBe('+OK\r\n');
    for (const client of clients) expect(await client.call('SLOWLOG LEN')).toBe(':0\r\n');
    expect(await first.call('INFO clients')).toContain('connected_clients:4\r\n');
    expect((await first.call('CLIENT LIST')).match(/^id=/gm)).toHaveLength(4);
    expect(await metric(program, 'clients')).toBe(4);
    const nodes = await Promise.all(clients.map((client) => client.call('CLUSTER MYID')));
    expect(new Set(nodes).size).toBe(1);

    const address = /addr=(\S+)/.exec(await others[0].call('CLIENT INFO'))?.[1];
    expect(await first.call(`CLIENT KILL ${address}`)).toBe('+OK\r\n');
    await others[0].closed;
    expect(await first.call(`CLIENT KILL ${address}`)).toBe('-ERR No such client\r\n');
    expect(await first.call('CLIENT KILL TYPE normal SKIPME no')).toBe(':3\r\n');
    for (const client of clients) await client.closed;
    await eventually('there is room for new clients', () => connect(program, 4));
  });

  it('replaces a worker that was killed', async () => {
    const program = await start();
    const clients = await connect(program, 4);
    for (const client of clients) await client.call('INCR counter');
    const count = await metric(program, 'commands_total');
    expect(count).toBe(8);
    const [victim, survivor] = program.workerIds();
    process.kill(victim, 'SIGKILL');
    // The clients were distributed evenly, so two of them are still served.
    const replies = await Promise.allSettled(
      clients.map(async (client) => {
        await eventually('the worker has ended', () => expect(isAlive(victim)).toBe(false));
        return client.call('PING');
      }),
    );
    expect(replies.map(({ status }) => status).sort()).toEqual([
      ...['fulfilled', 'fulfilled', 'rejected', 'rejected'],
    ]);
    expect(await metric(program, 'commands_total')).toBeGreaterThanOrEqual(count);
    await eventually('there is another worker', () => {
      expect(program.workerIds()).toHaveLength(3);
    });
    expect(program.log()).toContain(`Worker ${victim} has ended with 2 clients (SIGKILL)`);
    process.kill(survivor, 'SIGKILL');
    await eventually('the new one serves clients', () => connect(program, 1));
  });

  it("has one limit for subscribers in all workers, also in a killed worker's successor", async () => {
    const program = await start('subscriber-buffer-mb 3');
    const name = 'client-output-buffer-limit';
    async function expectLimit(limit: string): Promise<void> {
      for (const client of await connect(program, 4)) {
        await eventually(`a worker has the limit ${limit}`, async () => {
          expect(await client.call(`CONFIG GET ${name}`)).toContain(`pubsub ${limit}\r\n`);
        });
      }
    }
    await expectLimit('3145728 0 0');
    const [client] = await connect(program, 1);
    expect(await client.call(`CONFIG SET ${name} "pubsub 64mb 16mb 60"`)).toBe('+OK\r\n');
    await expectLimit('67108864 16777216 60');
    process.kill(program.workerIds()[0], 'SIGKILL');
    await eventually('there is another worker', () => {
      expect(program.workerIds()).toHaveLength(3);
    });
    await expectLimit('67108864 16777216 60');
    writeFileSync(program.settingsFile, 'subscriber-buffer-mb 4');
    program.child.kill('SIGHUP');
    await expectLimit('4194304 0 0');
  });

  it('serves clients that a worker has never received', async () => {
    const program = await start();
    const [victim] = program.workerIds();
    process.kill(victim, 'SIGSTOP');
    const clients: RawClient[] = [];
    for (let i = 0; i < 10; i++) clients.push(await RawClient.open(program.port));
    const replies = clients.map((client) => client.call('PING').catch(() => 'closed'));
    // Every second one has a worker that runs.
    await Promise.race(replies);
    process.kill(victim, 'SIGKILL');
    const answered = (await Promise.all(replies)).filter((reply) => reply === '+PONG\r\n');
    expect(answered).toHaveLength(10);
    for (const client of clients) client.close();
  });

  it('loads its settings again, but not wrong ones', async () => {
    const program = await start();
    const clients = await connect(program, 2);
    writeFileSync(program.settingsFile, 'split-writes maybe');
    program.child.kill('SIGHUP');
    await eventually('the error is logged', () => {
      expect(program.log()).toContain('The settings stay as they are: line 1: split-writes must');
    });
    writeFileSync(program.settingsFile, 'split-writes no');
    program.child.kill('SIGHUP');
    for (const client of clients) {
      await eventually('the worker has the new settings', async () => {
        expect(await client.call('MSET a 1 b 2')).toContain('-CROSSSLOT');
      });
    }
  });

  it('answers all commands before it ends', async () => {
    const program = await start();
    const clients = await connect(program, 2);
    for (const client of clients) {
      client.socket.write('INCR a\r\n'.repeat(100));
      await client.next();
    }
    // The log is complete only at 'close'.
    const exited = once(program.child, 'close');
    // A terminal sends the signal to all processes.
    for (const id of [...program.workerIds(), program.child.pid as number]) {
      process.kill(id, 'SIGINT');
    }
    for (const client of clients) expect(await client.take(99)).toHaveLength(99);
    expect(await exited).toEqual([0, null]);
    expect(program.log()).not.toContain('has ended');
  });

  it('explains that a port is taken', async () => {
    const { port } = cluster.proxy;
    const args = ['--cluster', cluster.servers[0].address, '--port', String(port)];
    const metrics = ['--metrics-port', String(await freePort())];
    const run = (workers: string) =>
      runTool(process.execPath, [bin, ...args, ...metrics, '--workers', workers]);
    const alone = await run('1');
    expect(alone).toMatchObject({ code: 1, stderr: expect.stringContaining(`127.0.0.1:${port}`) });
    expect(await run('2')).toEqual(alone);
  });
});
