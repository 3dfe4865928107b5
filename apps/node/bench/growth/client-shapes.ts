// The shapes of what clients make a server keep beside the data: subscriptions, waits, queues, users and code.

import { writeFileSync } from 'node:fs';
import { encodeCommands } from '@slotmesh/resp';
import type { Client } from './client.ts';
import { NodeSteps, replicate } from './node-steps.ts';
import type { Scene, SceneNode } from './scene.ts';
import { expand, type Requests } from './template.ts';

export interface ClientShape {
  readonly name: string;
  /** A connection, a user or a library weighs as much as this many items. */
  readonly weight?: number;
  readonly play: (scene: Scene, items: number) => Promise<void>;
}

type Way = 'directly' | 'over TLS' | 'through the proxy';
const ALL_WAYS: readonly Way[] = ['directly', 'over TLS', 'through the proxy'];

/** One way to a node. */
interface Visit {
  readonly items: number;
  /** The most names in a command that the proxy takes apart. Its budget has no room for a million. */
  readonly namesMax: number;
  readonly node: SceneNode;
  connect(): Promise<Client>;
  /** Sends a template as a measured step. */
  send(client: Client, template: string, replies?: number): Promise<void>;
  step(name: string, work: () => Promise<unknown>): Promise<void>;
  until(field: string, value: number): Promise<void>;
}

const requests = (template: string, elements: number, elementsMax?: number): Requests =>
  expand(template, { keys: 1, elements, valueBytes: 20 }, elementsMax);

/** A shape whose steps are repeated for each way to the node. */
function visits(name: string, ways: readonly Way[], steps: (visit: Visit) => Promise<void>) {
  const play = async (scene: Scene, items: number): Promise<void> => {
    const node = await scene.startPrimary();
    for (const way of ways) {
      const isTls = way === 'over TLS';
      const ownPort = isTls ? node.tlsPort : node.port;
      const port = way === 'through the proxy' ? await scene.startProxy(node) : ownPort;
      const step: Visit['step'] = (text, work) => scene.step(`${text} ${way}`, work);
      await steps({
        ...{ items, node, step },
        namesMax: way === 'through the proxy' ? items / 10 : items,
        connect: () => scene.connect(port, isTls),
        send: (client, template, replies) => {
          const all = requests(template, items);
          return step(template, () => client.send(all, replies));
        },
        until: (field, value) =>
          scene.until(async () => (await node.client.info(field)) === `${value}`),
      });
      await node.client.call('FLUSHALL');
    }
  };
  return { name, play };
}

/** `prefix` is that of SUBSCRIBE. */
function subscriptions(name: string, prefix: string, field: string, others: readonly string[]) {
  return visits(name, ALL_WAYS, async ({ items, namesMax, node, connect, send, step, until }) => {
    // The replies to one command with all names exceed the default, in Valkey too.
    await node.client.call('CONFIG', 'SET', 'client-output-buffer-limit', 'pubsub 0 0 0');
    const [subscriber, other] = [await connect(), await connect()];
    await send(subscriber, `[${prefix}SUBSCRIBE $k]`);
    for (const template of others) {
      const all = requests(template, items, namesMax);
      await step(template, () => other.send(all));
    }
    await send(subscriber, `${prefix}UNSUBSCRIBE [$k]`, items);
    await send(subscriber, `${prefix}SUBSCRIBE [$k]`, items);
    subscriber.close();
    await step('disconnect', () => until(field, 0));
  });
}

/** A unit of many writes reaches a replica and the append-only file as one transaction. */
function unit(name: string, commands: (items: number) => Requests): ClientShape {
  const play = async (scene: Scene, items: number): Promise<void> => {
    const appendOnly = ['--appendonly', 'yes', '--auto-aof-rewrite-percentage', '0'];
    const node = await scene.startPrimary(appendOnly);
    const replica = await scene.join(node);
    await replicate(scene, replica, node);
    const census = (client: Client) => client.call('SCARD', '{g}key:0');
    const all = commands(items);
    await scene.step('run and replicate', async () => {
      await node.client.send(all);
      await scene.until(async () => (await census(replica.client)) === `${items}`);
    });
    await replica.program.stop();
    await node.client.call('CLUSTER', 'FORGET', replica.id);
    await (await NodeSteps.of(scene, node, census)).start('replay');
    await node.client.call('FLUSHALL');
    const proxy = await scene.connect(await scene.startProxy(node));
    await scene.step('run through the proxy', () => proxy.send(all));
  };
  return { name, play };
}

function listed(commands: readonly (readonly (string | number)[])[]): Requests {
  const bytes = encodeCommands(commands.map((words) => words.map(String)));
  return { pieces: [Buffer.from(bytes)], count: commands.length };
}

function joined(...all: readonly Requests[]): Requests {
  const count = all.reduce((sum, one) => sum + one.count, 0);
  return { pieces: all.flatMap(({ pieces }) => pieces), count };
}

const WRITES = "for i = 1, ARGV[1] do redis.call('SADD', KEYS[1], i) end";
const TABLE = 'local t = {} for i = 1, ARGV[1] do t[i] = i end return t';
const READ = "return redis.call('SMEMBERS', KEYS[1])";

export const CLIENT_SHAPES: readonly ClientShape[] = [
  subscriptions('channels', '', 'pubsub_channels', [
    ...['[PUBLISH $k $v]', 'PUBSUB CHANNELS', 'PUBSUB NUMSUB [$k]'],
  ]),
  subscriptions('patterns', 'P', 'pubsub_patterns', ['PUBLISH $k $v']),
  subscriptions('shard-channels', 'S', 'pubsubshard_channels', [
    ...['[SPUBLISH $k $v]', 'PUBSUB SHARDCHANNELS', 'PUBSUB SHARDNUMSUB [$k]'],
  ]),
  visits('tracked-keys', ['directly'], async ({ connect, send }) => {
    const [reader, writer] = [await connect(), await connect()];
    await reader.call('HELLO', 3);
    await reader.call('CLIENT', 'TRACKING', 'ON');
    await send(reader, '[GET $k]');
    await send(writer, '[SET $k $v]');
  }),
  visits('watched-keys', ['directly', 'through the proxy'], async ({ connect, send }) => {
    const [watcher, writer] = [await connect(), await connect()];
    await send(watcher, 'WATCH [$k]');
    await send(writer, '[SET $k $v]');
    await send(watcher, 'UNWATCH');
  }),
  visits('awaited-keys', ['directly', 'through the proxy'], async (visit) => {
    const { namesMax, node, connect, step, until } = visit;
    const [client, pop] = [await connect(), requests('BLPOP [$k] 0', namesMax)];
    await step('BLPOP [$k] 0', async () => {
      const wake = async () => {
        await until('blocked_clients', 1);
        await node.client.send(requests('RPUSH $k $v', 1));
      };
      await Promise.all([client.send(pop), wake()]);
    });
  }),
  {
    weight: 200,
    ...visits('blocked-clients', ['directly', 'through the proxy'], async (visit) => {
      const { items, node, connect, step, until } = visit;
      const clients: Client[] = [];
      const pops: Promise<unknown>[] = [];
      await step('block', async () => {
        while (clients.length < items) clients.push(await connect());
        for (const client of clients) pops.push(client.send(requests('BLPOP $key 0', 1)));
        await Promise.race([Promise.all(pops), until('blocked_clients', items)]);
      });
      await visit.send(node.client, 'CLIENT LIST');
      const pushes = requests('[RPUSH $key $v]', items);
      await step('wake', () => Promise.all([...pops, node.client.send(pushes)]));
      for (const client of clients) client.close();
    }),
  },
  visits('pipeline', ALL_WAYS, async ({ connect, send }) => {
    const client = await connect();
    for (const template of ['[SET $m $v]', '[GET $m]']) await send(client, template);
  }),
  visits('keys-of-all-slots', ['through the proxy'], async ({ connect, send }) => {
    const client = await connect();
    const all = ['MSET [$m $v]', 'MGET [$m]', 'KEYS *', 'UNLINK [$m]'];
    for (const template of all) await send(client, template);
  }),
  unit('transaction', (items) => {
    const writes = requests('[SADD $key $i]', items);
    const [multi, discard, exec] = ['MULTI', 'DISCARD', 'EXEC'].map((name) => listed([[name]]));
    return joined(multi, writes, discard, multi, writes, exec);
  }),
  unit('script', (items) => {
    const calls = [WRITES, TABLE, READ].map((code) => ['EVAL', code, 1, '{g}key:0', items]);
    return listed(calls);
  }),
  {
    name: 'users',
    weight: 100,
    async play(scene, items) {
      writeFileSync(scene.path('users.acl'), '');
      const node = await scene.startPrimary(['--aclfile', scene.path('users.acl')]);
      const send = (template: string) =>
        scene.step(template, () => node.client.send(requests(template, items)));
      await send('[ACL SETUSER $m on nopass ~cache:* +@read]');
      for (const name of ['LIST', 'USERS', 'SAVE', 'LOAD']) await send(`ACL ${name}`);
      const census = async (client: Client) => `${(await client.call('ACL', 'USERS')).length}`;
      await (await NodeSteps.of(scene, node, census)).start('start');
      await send('ACL DELUSER [$m]');
    },
  },
  {
    name: 'functions',
    weight: 100,
    async play(scene, items) {
      const node = await scene.startPrimary();
      const send = (name: string, command: (i: number) => (string | number)[]) => {
        const all = listed(Array.from({ length: items }, (_, i) => command(i)));
        return scene.step(name, () => node.client.send(all));
      };
      const library = (i: number): string =>
        `#!lua name=l${i}\nredis.register_function('f${i}', function() return ${i} end)`;
      await send('SCRIPT LOAD', (i) => ['SCRIPT', 'LOAD', `return ${i}`]);
      await scene.step('SCRIPT FLUSH', () => node.client.call('SCRIPT', 'FLUSH'));
      await send('FUNCTION LOAD', (i) => ['FUNCTION', 'LOAD', library(i)]);
      await send('FCALL', (i) => ['FCALL', `f${i}`, 0]);
      for (const template of ['FUNCTION LIST WITHCODE', 'FUNCTION DUMP']) {
        await scene.step(template, () => node.client.send(requests(template, 1)));
      }
      const steps = await NodeSteps.of(scene, node, (one) => one.info('number_of_functions'));
      await steps.saveAndStart();
      await steps.rewriteAndReplay();
      await steps.synchronize();
    },
  },
];
