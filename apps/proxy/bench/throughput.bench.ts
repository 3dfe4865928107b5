// Commands through the proxy, with three redis-servers behind it. The CPU per command counts more than the rate, because the load
// generator and the servers share the machine with the proxy. It takes turns with a cluster client that needs no proxy, and with
// nutcracker (twemproxy) if that is installed.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BenchmarkLoad, benchmark, type Sample } from '../../../scripts/bench/loads.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { median, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { freePort, temporaryDirectory } from '../../../scripts/testing/ports.ts';
import { runTool, startRedis } from '../../../scripts/testing/redis-server.ts';
import { Fleet, formCluster } from '../../../scripts/testing/servers/fleet.ts';
import { redisServer } from '../../../scripts/testing/servers/server-process.ts';
import { bin, portOf } from '../test/support/program.ts';

const NODES = 3;
const KEYS = 100_000;
const PIPELINES = [1, 16, 100];
const LOADS = [
  ['GET', 'key:__rand_int__'],
  ['SET', 'key:__rand_int__', 'x'.repeat(64)],
];

/** A way to reach the data that is measured. */
interface Contestant {
  readonly name: string;
  /** Whether the clients talk to the nodes of a cluster. */
  readonly isCluster?: boolean;
  readonly pid: number;
  readonly port: number;
  stop(): Promise<void>;
}

/** Prints a row per command and pipeline length. `us`: CPU time of the proxy per command. */
export async function run({ quick }: { quick: boolean }): Promise<void> {
  const contestants = await startOurs();
  const rows: TableRow[] = [];
  try {
    const nutcracker = await startNutcracker();
    if (nutcracker !== null) contestants.push(nutcracker);
    for (const pipeline of PIPELINES) {
      for (const words of LOADS) {
        const requests = quick ? 1000 : pipeline === 1 ? 100_000 : 500_000;
        const load = { words, pipeline, requests, keys: KEYS };
        const turns = { rounds: 3, warmUpRounds: 1, quick };
        const results = await takeTurns(contestants, turns, (one) => measure(one, load));
        rows.push({
          command: words[0],
          pipeline,
          ...Object.assign({}, ...results.samples.map((all, i) => cells(contestants[i], all))),
          ...(nutcracker && {
            'proxy / nutcracker': results.of('perSecond').ratio(0, 2).toFixed(2),
          }),
        });
      }
    }
  } finally {
    for (const contestant of contestants) await contestant.stop();
  }
  table(rows);
}

/** In a cluster, redis-benchmark chooses tags so that each key is on the node that gets it. */
function measure(contestant: Contestant, load: BenchmarkLoad): Promise<Sample> {
  const { isCluster = false } = contestant;
  const words = load.words.map((word) => (isCluster ? word.replace('key:', 'key:{tag}:') : word));
  return benchmark(contestant, { ...load, words, flags: isCluster ? ['--cluster'] : [] });
}

function cells({ name, isCluster }: Contestant, samples: readonly Sample[]): TableRow {
  const perSecond = Math.round(median(samples.map((sample) => sample.perSecond)));
  // The work of a cluster client is done by the load generator and the nodes.
  if (isCluster) return { [`${name} /s`]: perSecond };
  return {
    [`${name} /s`]: perSecond,
    [`${name} us`]: median(samples.map(({ cpuUs }) => cpuUs)).toFixed(2),
  };
}

/** The proxy, and its cluster without it. */
async function startOurs(): Promise<Contestant[]> {
  const fleet = new Fleet();
  const servers = await fleet.start(Array.from({ length: NODES }, () => redisServer));
  await formCluster(servers);
  const args = [bin, '--cluster', servers[0].address, '--port', '0'];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  const proxy: Contestant = {
    name: 'proxy',
    pid: child.pid ?? -1,
    port: await portOf(child),
    async stop() {
      child.kill();
      await exited;
    },
  };
  const direct: Contestant = {
    name: 'direct',
    isCluster: true,
    pid: servers[0].pid,
    port: servers[0].port,
    stop: () => fleet.dispose(),
  };
  return [proxy, direct];
}

/** Null if it is not installed. It distributes keys over plain servers, because it knows nothing of clusters. */
async function startNutcracker(): Promise<Contestant | null> {
  const isInstalled = await runTool('nutcracker', ['--version']).catch(() => null);
  if (isInstalled === null) return null;
  const servers = await Promise.all(Array.from({ length: NODES }, () => startRedis()));
  const directory = temporaryDirectory();
  const [port, statsPort] = [await freePort(), await freePort()];
  const file = join(directory.path, 'nutcracker.yml');
  const addresses = servers.map((server) => `   - 127.0.0.1:${server.port}:1\n`).join('');
  writeFileSync(
    file,
    `pool:\n  listen: 127.0.0.1:${port}\n  hash: fnv1a_64\n  distribution: ketama\n  redis: true\n  servers:\n${addresses}`,
  );
  const child = spawn('nutcracker', ['-c', file, '-s', String(statsPort), '-o', '/dev/null'], {
    stdio: 'ignore',
  });
  const exited = once(child, 'exit');
  await eventually('nutcracker listens', async () => {
    const { stdout } = await runTool('redis-cli', ['-p', String(port), 'GET', 'a']);
    if (stdout !== '\n') throw new Error(stdout);
  });
  return {
    name: 'nutcracker',
    pid: child.pid ?? -1,
    port,
    async stop() {
      child.kill();
      await exited;
      await Promise.all(servers.map((server) => server.stop()));
      await directory.remove();
    },
  };
}
