// The rendered commands, probes and hook of the chart, and the runbooks of docs/kubernetes.md, while clients write through the
// proxy and directly. The argument names one of `VARIANTS`.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { Cluster, Redis, type RedisOptions } from 'ioredis';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { PASSWORD, runbook } from '../runbooks/files.ts';
import { Network, shell, until } from '../runbooks/hosts.ts';
import { expectKeys, Writer } from '../runbooks/writer.ts';
import { PROBING } from './containers.ts';
import { find, render } from './manifests.ts';
import { BACKUP, Pods, PROXY, SERVICE } from './pods.ts';

const VARIANTS = {
  default: { values: 'preset=store', acts: [replaceVolumes, crossSlots] },
  restore: { values: 'preset=store,metrics.enabled=true', acts: [recover, restoreIntoNewReleases] },
  cache: { values: 'preset=cache', acts: [replaceVolumes, restartCache] },
  growth: { values: 'shards=1', acts: [crossSlots, grow] },
  shards: { values: 'shards=3,replicas=1', acts: [replaceVolumes, scale] },
  'shards-tls': { values: 'shards=3,replicas=1,tls.enabled=true', acts: [replaceVolumes, scale] },
  password: {
    values: 'tls.enabled=true,metrics.enabled=true',
    acts: [changePassword, replaceVolumes],
  },
};

const { values, acts } = VARIANTS[process.argv[2] as keyof typeof VARIANTS];
const hasTls = values.includes('tls.enabled');
const writers: Writer[] = [];
/** The keys of the writers that have stopped. */
const acknowledged: string[] = [];
const network = new Network();
writeFileSync('password', PASSWORD);
const flags = [
  '--set-file',
  'auth.password=password',
  '--set',
  `${values},backup.enabled=true,proxy.config.drain-seconds=0`,
];
const pods = new Pods(network, render(...flags));
const secret = (key: string, name?: string): string =>
  atob(find(pods.objects, 'Secret', name).data[key]);

function login(): Omit<RedisOptions, 'replyMapping'> {
  const tls = hasTls && { tls: { ca: secret('ca.crt', 'slotmesh-tls'), servername: SERVICE } };
  return { password: secret('password'), connectTimeout: 2000, socketTimeout: 30_000, ...tls };
}

const connect = (host = SERVICE): Redis => new Redis({ host, ...login() });
const progress = (): Promise<unknown> => Promise.all(writers.map((one) => one.progress()));

async function stopWriters(): Promise<void> {
  for (const writer of writers.splice(0)) {
    await writer.stop();
    acknowledged.push(...writer.acknowledged);
  }
}

async function ask(host: string, command: string, ...args: string[]): Promise<string> {
  const client = connect(host);
  return String(await client.call(command, ...args).finally(() => client.disconnect()));
}

async function expectAllKeys(): Promise<void> {
  const client = connect();
  await expectKeys(client, acknowledged).finally(() => client.disconnect());
}

async function install(): Promise<void> {
  const startedMs = await pods.start([...pods.nodes, PROXY]);
  const writer = new Writer('proxied', connect);
  await until('the first write', () => writer.acknowledged.length > 0);
  const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
  console.log(`${pods.nodes.length} nodes served ${seconds} s after the last start`);
  await pods.untilReady([...pods.nodes, PROXY]);
  for (const name of [pods.nodes[0], PROXY]) await pods.probe(name, 'livenessProbe');
  const { output: lines } = await shell('cat /proc/[0-9]*/cmdline');
  assert.match(lines, /slotmesh/);
  assert(!lines.includes(PASSWORD) && !lines.includes(secret('bus-secret')), lines);
  const seeds = pods.nodes.slice(0, 3).map((host) => ({ host, port: 6379 }));
  // As docs/clients.md advises.
  const redisOptions = { ...login(), disconnectTimeout: 100 };
  const options = { retryDelayOnFailover: 0, slotsRefreshInterval: 1000, redisOptions };
  writers.push(writer, new Writer('direct', () => new Cluster(seeds, options)));
  await progress();
}

/** `helm template` cannot look up the installed Secrets, so they are carried over here. kubernetes/install-scene.ts checks the lookup. */
async function upgrade(more: readonly string[]): Promise<void> {
  flags.push(...more);
  const objects = render(...flags);
  for (const one of objects.filter(({ kind }) => kind === 'Secret')) {
    const { password: _, ...kept } = find(pods.objects, 'Secret', one.metadata.name).data;
    Object.assign(one.data, kept);
  }
  await pods.upgrade(objects);
}

async function follow(title: string, block = 0): Promise<void> {
  console.log(`${process.uptime().toFixed(1)} s: ${title}`);
  for (const line of runbook('kubernetes.md', title, block)) {
    if (line.startsWith('helm upgrade '))
      await upgrade(/--set\S* \S+/.exec(line)?.[0].split(' ') ?? []);
    else if (line.startsWith('kubectl rollout restart statefulset/slotmesh '))
      await pods.roll(pods.nodes);
    else if (line.startsWith('kubectl rollout restart deployment/slotmesh-proxy '))
      await pods.roll([PROXY]);
    else {
      const { ok, output } = await shell(
        line
          .replace(/ -it (.*)/, ' $1 --yes')
          .replace(
            /kubectl exec (?:-i )?(?:deploy\/slotmesh-)?(\S+) --/,
            (_, pod) => pods.get(pod).prefix,
          ),
      );
      assert(ok, `${line}\n${output.slice(-3000)}`);
    }
  }
}

/** Each node knows exactly the running pods, and the shards have equal shares of the slots. */
async function expectShape(shards: number): Promise<void> {
  const addresses = pods.nodes.map((name) => pods.get(name).host.address).sort();
  for (const name of pods.nodes) {
    const table = await ask(name, 'CLUSTER', 'NODES');
    assert.deepEqual(table.match(/(?<= )[\d.]*(?=:\d+@)/g)?.sort(), addresses, table);
    assert.equal(table.match(/master.* connected \d/g)?.length, shards, table);
    const info = await ask(name, 'INFO', 'slotmesh');
    const slots = Number(/^slots_owned:(\d+)/m.exec(info)?.[1]);
    assert(slots === 0 || Math.abs((slots * shards) / 16_384 - 1) < 0.05, table);
    assert.match(info, /^durable_role:(leader|member)/m);
  }
}

async function replaceVolumes(): Promise<void> {
  let stops = 0;
  await pods.roll(pods.nodes, async (pod) => {
    const signal = stops++ % 2 === 0 ? 'SIGKILL' : 'SIGTERM';
    console.log(
      `${process.uptime().toFixed(1)} s: ${pod.host.name} gets ${signal} and loses its volume`,
    );
    await pod.host.stop(signal);
    pod.deleteVolume();
  });
  const { shards } = find(pods.objects, 'ConfigMap', 'slotmesh-shape').data;
  await eventually('no ghost', () => expectShape(Number(shards)), PROBING);
  await progress();
}

async function crossSlots(): Promise<void> {
  assert.equal(await ask(SERVICE, 'MSETNX', 'one', '1', 'other', '2'), '1');
  assert.equal(await ask(SERVICE, 'DEL', 'one', 'other'), '2');
}

async function grow(): Promise<void> {
  await assert.rejects(upgrade(['--set', 'shards=3,replicas=1']), /single.shard/);
  await follow('Grow beyond one shard');
  await eventually('3 shards', () => expectShape(3), PROBING);
  await assert.rejects(ask(SERVICE, 'MSETNX', 'one', '1', 'other', '2'), /CROSSSLOT/);
  await progress();
}

async function scale(): Promise<void> {
  for (const [block, shards] of [4, 3].entries()) {
    await follow('Change the size', block);
    await eventually(`${shards} shards`, () => expectShape(shards), PROBING);
    await progress();
  }
}

async function changePassword(): Promise<void> {
  const [node] = pods.nodes;
  assert.match(
    await ask(node, 'INFO', 'server', 'slotmesh'),
    /availability_zone:zone-0.*machine_name:machine-0/s,
  );
  const headers = { authorization: `Basic ${btoa(`${secret('username')}:${PASSWORD}`)}` };
  assert.match(
    await (await fetch(`http://${node}:9121/metrics`, { headers })).text(),
    /^redis_up 1/m,
  );

  await follow('Change the password');
  await progress();
  await stopWriters();
  writers.push(new Writer('renewed', connect));
  await follow('Change the password', 1);
  for (const host of [...pods.nodes, SERVICE]) {
    await eventually('the old password ends', () =>
      assert.rejects(ask(host, 'AUTH', PASSWORD), /WRONGPASS/),
    );
  }
  await pods.untilReady(pods.nodes);
}

async function restartCache(): Promise<void> {
  await stopWriters();
  await expectAllKeys();
  await Promise.all(pods.nodes.map((name) => pods.get(name).host.stop('SIGKILL')));
  await pods.start(pods.nodes);
  await pods.untilReady([...pods.nodes, PROXY]);
  assert.equal(await ask(SERVICE, 'DBSIZE'), '0');
  acknowledged.length = 0;
  writers.push(new Writer('later', connect));
  await progress();
}

async function recover(): Promise<void> {
  await stopWriters();
  await Promise.all(pods.nodes.map((name) => pods.get(name).host.stop('SIGKILL')));
  for (const name of pods.nodes.slice(1)) pods.get(name).deleteVolume();
  await pods.start(pods.nodes);
  await eventually(
    'the shard is down',
    () => assert.rejects(ask(pods.nodes[0], 'GET', 'a'), /CLUSTERDOWN/),
    PROBING,
  );
  await follow('Recover');
  await pods.untilReady([...pods.nodes, PROXY]);
  await expectAllKeys();
}

/** Only the volume of the backups outlasts each release. */
async function restoreIntoNewReleases(): Promise<void> {
  await stopWriters();
  const inDatabase1 = (call: string) =>
    ask(SERVICE, 'EVAL', `redis.call('SELECT', 1) return redis.call(${call})`, '1', 'order');
  await inDatabase1("'SET', KEYS[1], 'kept'");
  await pods.start([BACKUP]);
  const metrics = await (await fetch(`http://${BACKUP}:9121/metrics`)).text();
  assert.match(metrics, /^slotmesh_backup_age_seconds \d{1,3}\b/m);
  for (const shape of ['shards=1', 'shards=2,replicas=1']) {
    for (const name of [...pods.nodes, PROXY, BACKUP]) await pods.get(name).host.stop('SIGKILL');
    for (const name of pods.nodes) pods.get(name).deleteVolume();
    pods.objects = render(...flags, '--set', shape);
    await pods.start([...pods.nodes, PROXY, BACKUP]);
    await pods.untilReady([...pods.nodes, PROXY]);
    await follow('Restore');
    await expectAllKeys();
    assert.equal(await inDatabase1("'GET', KEYS[1]"), 'kept');
  }
  await follow('Back up', 1);
  await pods.get(BACKUP).host.stop();
}

await network.play(async () => {
  await install();
  for (const act of acts) await act();
  await stopWriters();
  await expectAllKeys();
  await pods.start([BACKUP]);
  await ask(SERVICE, 'FLUSHALL');
  await follow('Restore');
  await expectAllKeys();
  console.log(`found all ${acknowledged.length} acknowledged writes`);
});
