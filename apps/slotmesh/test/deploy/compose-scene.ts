// The commands and health checks of compose.yaml, as Compose reads them. main.ts runs this.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { posix } from 'node:path';
import { Redis } from 'ioredis';
import { COMPOSE } from '../../../../scripts/testing/deploy-tools.ts';
import { PASSWORD, ROOT } from '../runbooks/files.ts';
import { Network } from '../runbooks/hosts.ts';
import { expectKeys, Writer } from '../runbooks/writer.ts';
import { Container } from './containers.ts';

interface Service {
  command: string[];
  environment: Record<string, string>;
  healthcheck: { test?: string[] };
  working_dir?: string;
  secrets?: { source: string; target?: string }[];
}

const network = new Network();
const env: Record<string, string> = {
  SLOTMESH_PRESET: 'store',
  SLOTMESH_PASSWORD: PASSWORD,
  SLOTMESH_SECRET: randomBytes(32).toString('hex'),
};
const json = execFileSync(
  COMPOSE.command,
  ['-f', `${ROOT}deploy/compose.yaml`, '--profile', 'backup', 'config', '--format', 'json'],
  { env, encoding: 'utf8' },
);
const project: {
  services: Record<string, Service>;
  secrets: Record<string, { environment: string }>;
} = JSON.parse(json.replaceAll('$$', '$'));

/** As `docker compose up --wait`. */
async function up(names: readonly string[]): Promise<Container[]> {
  const containers: Container[] = [];
  for (const name of names) {
    const { command, environment, secrets = [], working_dir = '/' } = project.services[name];
    const files = secrets.map(({ source, target = source }) => [
      posix.resolve('/run/secrets', target),
      env[project.secrets[source].environment],
    ]);
    containers.push(
      await Container.create(network, name, () => ({
        args: command,
        env: environment,
        workingDir: working_dir,
        files: Object.fromEntries(files),
      })),
    );
  }
  await Promise.all(containers.map((one) => one.start()));
  for (const one of containers.toReversed())
    await one.untilPasses(project.services[one.host.name].healthcheck.test?.slice(1) ?? ['true']);
  return containers;
}

await network.play(async () => {
  const names = Object.keys(project.services).filter((name) => name !== 'backup');
  const containers = await up(names);
  const connect = () => new Redis({ host: 'proxy', password: PASSWORD });
  const writer = new Writer('client', connect);
  await writer.progress();
  const { output } = await containers[0].exec([
    'env',
    '-u',
    'REDISCLI_AUTH',
    'slotmesh',
    'cli',
    '-h',
    'proxy',
    'get',
    'a',
  ]);
  assert.match(output, /^NOAUTH/m);

  console.log('All containers are killed, and come back at new addresses');
  await writer.stop();
  await Promise.all(containers.map(({ host }) => host.stop('SIGKILL')));
  const [node] = await up(names);
  await node.untilPasses(['slotmesh-container', 'tool', 'check', 'localhost:6379']);
  const [backup] = await up(['backup']);
  const client = connect();
  assert.deepEqual(await client.config('GET', 'maxmemory'), ['maxmemory', String(2 ** 30)]);
  await expectKeys(connect(), writer.acknowledged);
  await client.flushall();
  await backup.run(['slotmesh-container', 'tool', 'restore', 'node1:6379', 'backups', '--yes']);
  assert.equal(await client.msetnx('one', 1, 'other', 2).finally(() => client.disconnect()), 1);
  await expectKeys(connect(), writer.acknowledged);
  console.log(`found all ${writer.acknowledged.length} acknowledged writes`);
});
