// Commands as a program for fbea207 uses them.

import { keySlot } from '@slotmesh/crc16-slots';
import { MemoryKeyspace } from '@slotmesh/keyspace';
import { expect, it } from 'vitest';
import {
  CommandProcessor,
  DatasetLoader,
  DatasetWriter,
  PubSub,
  type ServerFacts,
} from '../src/index.ts';
import { releasedClient } from './support/released-client.ts';

const unused = (): never => {
  throw new Error('unused');
};

function olderHost({ bySlot = false } = {}) {
  const keyspace = new MemoryKeyspace({ databases: 1, bySlot, hashKey: { low: 1, high: 2 } });
  const facts = () => ({ version: '1.0.0', inputBytes: 77, memoryUsed: 1 }) as ServerFacts;
  const processor = new CommandProcessor({
    clock: { wallMs: () => 1000, wallUs: () => 1_000_000, monotonicUs: () => 0 },
    random: () => 4,
    keyspace,
    auth: { required: false, verify: () => false },
    config: { entries: () => [], set: unused, rewrite: unused },
    server: { facts, shutdown: unused, abortShutdown: unused, resetStats: unused },
    debug: { allowed: 'no', sleep: unused, log: () => undefined },
    cluster: null,
  });
  let clients = 0;
  const connect = () => releasedClient(processor, ++clients, 1000, { setReading: () => undefined });
  return { keyspace, processor, connect };
}

it('serves with ports that lack the newer members', () => {
  const send = olderHost().connect();
  expect(send('INFO stats')).toMatch(/total_net_input_bytes:77\r.*total_reads_processed:0\r/s);
  expect(send('MEMORY PURGE', 'EVAL return(7) 0')).toBe('+OK\r\n:7\r\n');
  expect(send('ACL GENPASS')).toMatch(/^-ERR/);
});

it('executes the commands of a client that has waited, for a transport without resume', () => {
  const { processor, connect } = olderHost();
  const [first, second] = [connect(), connect()];
  processor.pauseWrites(5000);
  expect(first('SET a 1', 'GET a')).toBe('');
  processor.resumeWrites();
  expect(first()).toBe('+OK\r\n$1\r\n1\r\n');
  expect(first('BLPOP list 0', 'PING')).toBe('');
  second('RPUSH list x');
  expect(first()).toBe('*2\r\n$4\r\nlist\r\n$1\r\nx\r\n+PONG\r\n');
});

it('deletes a slot at once', () => {
  const { keyspace, processor } = olderHost({ bySlot: true });
  const [database] = keyspace.databases;
  for (const key of ['a', 'b']) {
    database.setString(keySlot(key), new TextEncoder().encode(key), 0, 1, 0, 1, -1);
  }
  expect([processor.deleteSlot(keySlot('a')), database.size]).toEqual([1, 1]);
});

it('writes and loads databases without being given their collections', () => {
  const [source, target] = [olderHost(), olderHost()];
  source.connect()('SET a 1', 'RPUSH list x');
  const writer = new DatasetWriter(source.keyspace.databases, { version: 11 });
  while (writer.step(100));
  const file = writer.take();
  expect(new TextDecoder().decode(file.subarray(0, 9))).toBe('REDIS0011');
  const options = { bySlot: false, nowMs: 0, keepsExpired: false };
  const loader = new DatasetLoader(target.keyspace.databases, options);
  loader.push(file);
  loader.end();
  expect(target.connect()('GET a', 'LPOP list')).toBe('$1\r\n1\r\n$1\r\nx\r\n');
});

it('makes a PubSub without arguments', () => {
  expect(new PubSub().patternCount).toBe(0);
  expect(olderHost().processor.pubsub).toBeInstanceOf(PubSub);
});

it('names the successors of the methods for structures', () => {
  const [database] = olderHost().keyspace.databases;
  const older = database as unknown as Record<string, () => void>;
  expect(older.foundStructure).toBeNull();
  expect(() => older.setCompact()).toThrow('use Database.setCollection');
  expect(() => older.setStructure()).toThrow('use Database.createCollection');
  expect(() => older.changing()).toThrow('use Database.foundCell');
});
