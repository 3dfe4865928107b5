// Our packages with the replies of real clients, and with the values of their own CommonJS build.

import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { DamagedHyperLogLogError } from '@slotmesh/collections';
import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { parseClusterNodes } from '@slotmesh/nodes-conf';
import * as resp from '@slotmesh/resp';
import { ConfigFileError, loadConfigText } from '@slotmesh/server';
import { ClusterWorld, InvariantError, optionsOf, Simulation } from '@slotmesh/simulator';
import {
  type ClusterReply,
  type ClusterTask,
  MigrationCoordinator,
  MigrationError,
  NoReply,
} from '@slotmesh/slot-migration';
import { Redis } from 'ioredis';
import { createClient, RESP_TYPES, VerbatimString } from 'redis';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../testing/eventually.ts';
import {
  describeWithReference,
  freeClusterPort,
  startReference,
  useServer,
} from '../testing/real-redis.ts';

const host = '127.0.0.1';
const commonJs = (name: string) =>
  createRequire(new URL(`../../packages/${name}/`, import.meta.url))(`@slotmesh/${name}`);

it('recognizes the classes of another copy', () => {
  const other: typeof resp = commonJs('resp');
  expect(other.Push).not.toBe(resp.Push);
  const values = (copy: typeof resp) => [
    new copy.ReplyError('MOVED 1'),
    new copy.Push([1]),
    new copy.VerbatimText('txt', 'a'),
    new copy.SimpleString('OK'),
  ];
  expect(resp.encodeReply(values(other), 3)).toEqual(resp.encodeReply(values(resp), 3));
  expect(new (commonJs('migration').NoReply)('reset')).toBeInstanceOf(NoReply);
  expect(new Error('MOVED 1')).not.toBeInstanceOf(resp.ReplyError);
});

it.each([
  ['collections', DamagedHyperLogLogError],
  ['simulator', InvariantError],
  ['slot-migration', MigrationError],
])('recognizes the error of another copy of %s', (name, type) => {
  expect(new (commonJs(name)[type.name])()).toBeInstanceOf(type);
});

it('names the line that the Config of another copy refuses', () => {
  const config = new (commonJs('server').Config)();
  expect(() => loadConfigText(config, 'maxmemory much')).toThrow(ConfigFileError);
});

it('takes the world of another copy for a cluster', () => {
  const { REGISTRY: registry } = commonJs('simulator');
  expect(new Simulation(optionsOf(1, { nodes: 2 }), { registry }).world).toBeInstanceOf(
    ClusterWorld,
  );
});

type Send = (words: string[]) => Promise<unknown>;

async function exchange(port: number, commands: string[][]): Promise<resp.Reply[]> {
  const socket = connect(port, host);
  socket.write(resp.encodeCommands([['HELLO', 3], ...commands, ['QUIT']]));
  const replies = [];
  for await (const reply of resp.readReplies(socket, { strings: true })) replies.push(reply);
  return replies.slice(1, -1);
}

const ioredis =
  (protocol: 2 | 3, method: 'call' | 'callBuffer') =>
  async (port: number): Promise<Send> => {
    const client = new Redis({ host, port, protocol });
    onTestFinished(() => client.disconnect());
    return ([name, ...args]) =>
      method === 'call' ? client.call(name, args) : client.callBuffer(name, args);
  };

const nodeRedis =
  (RESP: 2 | 3, typeMapping = {}) =>
  async (port: number): Promise<Send> => {
    const client = await createClient({ socket: { host, port }, RESP }).connect();
    onTestFinished(() => client.destroy());
    return (words) => client.sendCommand(words, { typeMapping });
  };

describeWithReference('with Valkey', () => {
  const start = async () =>
    startReference({ port: await freeClusterPort(), args: ['--cluster-enabled', 'yes'] });
  const servers = [useServer(start), useServer(start)];
  const ask = async (i: number, line: string) =>
    (await exchange(servers[i].port, [line.split(' ')]))[0];

  beforeAll(async () => {
    await ask(0, 'CLUSTER ADDSLOTSRANGE 0 16382');
    await ask(1, 'CLUSTER ADDSLOTS 16383');
    await ask(0, `CLUSTER MEET ${host} ${servers[1].port}`);
    for (const i of [0, 1]) {
      await eventually('the cluster is ok', async () =>
        expect(JSON.stringify(await ask(i, 'CLUSTER INFO'))).toContain('cluster_state:ok'),
      );
    }
  });

  it('resp reads SUBSCRIBE inside MULTI, and nodes-conf its verbatim text', async () => {
    const commands = [['MULTI'], ['SUBSCRIBE', 'c'], ['CLUSTER', 'NODES'], ['EXEC']];
    const [push, nodes] = (await exchange(servers[0].port, commands)).at(-1) as resp.Reply[];
    expect(push).toEqual(new resp.Push(['subscribe', 'c', 1]));
    expect(parseClusterNodes(nodes)).toHaveLength(2);
  });

  it.each(
    Object.entries({
      'ioredis-2-bytes': ioredis(2, 'callBuffer'),
      'ioredis-3-bytes': ioredis(3, 'callBuffer'),
      'ioredis-3': ioredis(3, 'call'),
      'node-redis-2': nodeRedis(2),
      'node-redis-3': nodeRedis(3),
      'node-redis-3-mapped': nodeRedis(3, {
        [RESP_TYPES.VERBATIM_STRING]: VerbatimString,
        [RESP_TYPES.BLOB_STRING]: Buffer,
        [RESP_TYPES.NUMBER]: String,
      }),
    }),
  )('nodes-conf and migration take the replies of %s', async (name, open) => {
    const sends = await Promise.all(servers.map(({ port }) => open(port)));
    const nodes = parseClusterNodes(await sends[0](['CLUSTER', 'NODES']));
    const [from, to] = servers.map(({ port }) => nodes.find((node) => node.port === port)!.id);
    async function run<T>(task: ClusterTask<T>): Promise<T> {
      let step = task.next();
      while (!step.done) {
        const replies: ClusterReply[] = [];
        if (step.value.kind === 'wait') await setTimeout(step.value.ms);
        for (const { address, command } of step.value.kind === 'call' ? step.value.calls : []) {
          const send = sends[servers.findIndex(({ port }) => port === address.port)];
          const words = command.map((word) => String(Buffer.from(word as string)));
          replies.push((await send(words).catch((error) => error)) as ClusterReply);
        }
        step = task.next({ nowMs: performance.now(), replies });
      }
      return step.value;
    }
    const library = name.replaceAll('-', '_');
    await sends[0]([
      'FUNCTION',
      'LOAD',
      `#!lua name=${library}\nredis.register_function('${library}', function() return 1 end)`,
    ]);
    for (const keyByKey of [true, false]) {
      const key = name + keyByKey;
      await ask(0, `SET ${key} value`);
      const coordinator = new MigrationCoordinator({
        seeds: [{ host, port: servers[0].port }],
        keyByKey,
      });
      await run(coordinator.move([{ from, to, slots: SlotSet.of(keySlot(key)) }]));
      expect(await ask(1, `GET ${key}`)).toBe('value');
    }
    expect(await ask(1, `FCALL ${library} 0`)).toBe(1);
  });
});
