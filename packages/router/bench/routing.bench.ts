// What routing adds to each command and each reply of a proxy.

import assert from 'node:assert/strict';
import { seededRandom } from '@slotmesh/machine';
import { CommandDecoder, encodeCommand, ReplyDecoder } from '@slotmesh/resp';
import { type BenchCase, interleave, printTimes } from '../../../scripts/bench-kit.ts';
import {
  type ClusterView,
  RawReplies,
  ReplyMerger,
  RequestRouter,
  RetryPolicy,
  RoutedClient,
  type RoutedRequest,
  SlotFinder,
  SlotTable,
  splitCommand,
} from '../src/index.ts';

const CHUNK_BYTES = 64 * 1024;

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const repeats = quick ? 1 : 200;
  const cases = [
    routing('decode GET', repeats, false),
    routing('decode GET, find its node', repeats, true),
    passing('pass on a reply of 64 bytes', repeats, new RawReplies()),
    passing('decode a reply of 64 bytes', repeats, new ReplyDecoder()),
    ordering('the same, in the order of the client', repeats),
    splitting(10, repeats * 100),
    splitting(10_000, quick ? 1 : 20),
    updating(quick ? 1 : 100),
  ];
  const rounds = quick ? 1 : 15;
  const measured = await interleave({ rounds, warmUpRounds: quick ? 0 : 4, cases });
  printTimes('what', measured);
}

/** As many copies as fit into one chunk, each with another number in it. */
function chunkOf(encode: (i: number) => Uint8Array): { chunk: Uint8Array; count: number } {
  const count = Math.floor(CHUNK_BYTES / encode(0).length);
  const parts = Array.from({ length: count }, (_, i) => encode(i));
  return { chunk: new Uint8Array(Buffer.concat(parts)), count };
}

function routing(name: string, repeats: number, isRouted: boolean): BenchCase {
  const slots = new SlotTable();
  slots.update([viewOf(1)]);
  const { chunk, count } = getCommands();
  const finder = new SlotFinder();
  const decoder = new CommandDecoder();
  const run = (): void => {
    let found = 0;
    for (let i = 0; i < repeats; i++) {
      decoder.push(chunk);
      while (decoder.next()) {
        if (!isRouted || slots.shardOf(finder.find(decoder))?.primary.port === 1) found++;
      }
    }
    assert.equal(found, repeats * count);
  };
  return { name, operations: repeats * count, run };
}

/** Also sends the command and passes on its reply, 16 commands at a time. */
function ordering(name: string, repeats: number): BenchCase {
  const slots = new SlotTable();
  slots.update([viewOf(1)]);
  const sent: RoutedRequest[] = [];
  const retries = new RetryPolicy(seededRandom(1));
  const router = new RequestRouter(
    { table: slots, retries },
    { send: (request) => sent.push(request), refresh: () => {}, wake: () => {} },
  );
  let written = 0;
  const client = new RoutedClient(() => written++);
  const { chunk, count } = getCommands();
  const finder = new SlotFinder();
  const decoder = new CommandDecoder();
  const reply = Buffer.from('$1\r\nx\r\n');
  const answerAll = (): void => {
    for (const request of sent) router.replied(0, request, reply, 0, reply.length);
    sent.length = 0;
  };
  const run = (): void => {
    written = 0;
    for (let i = 0; i < repeats; i++) {
      decoder.push(chunk);
      while (decoder.next()) {
        if (finder.find(decoder) >= 0) router.send(0, client, decoder, finder);
        if (sent.length === 16) answerAll();
      }
      answerAll();
    }
    assert.equal(written, repeats * count);
  };
  return { name, operations: repeats * count, run };
}

function updating(repeats: number): BenchCase {
  const slots = new SlotTable();
  const views = [viewOf(100), viewOf(100), viewOf(99)];
  const run = (): void => {
    for (let i = 0; i < repeats; i++) slots.update(views);
    assert.equal([...slots.shards].length, 100);
  };
  return { name: 'update the slot table from three views', operations: repeats, run };
}

/** A cluster in which each node has as many slots. */
function viewOf(nodes: number): ClusterView {
  const firstOf = (i: number) => Math.floor((i * 16384) / nodes);
  return Array.from({ length: nodes }, (_, i) => ({
    ...{ start: firstOf(i), end: firstOf(i + 1) - 1, replicas: [] },
    primary: { id: `node ${i}`, host: 'h', port: i + 1, hostname: '' },
  }));
}

function getCommands(): { chunk: Uint8Array; count: number } {
  return chunkOf((i) => encodeCommand(['GET', `user:${String(i).padStart(8, '0')}:profile`]));
}

function passing(name: string, repeats: number, reader: RawReplies | ReplyDecoder): BenchCase {
  const { chunk, count } = chunkOf(() => Buffer.from(`$64\r\n${'x'.repeat(64)}\r\n`));
  const run = (): void => {
    let found = 0;
    for (let i = 0; i < repeats; i++) {
      reader.push(chunk);
      for (let next = reader.next(); next !== false && next !== undefined; next = reader.next()) {
        found++;
      }
    }
    assert.equal(found, repeats * count);
  };
  return { name, operations: repeats * count, run };
}

function splitting(keyCount: number, repeats: number): BenchCase {
  const keys = Array.from({ length: keyCount }, (_, i) => `user:${i}`);
  const decoder = new CommandDecoder();
  decoder.push(encodeCommand(['MGET', ...keys]));
  decoder.next();
  const finder = new SlotFinder();
  const run = (): void => {
    for (let i = 0; i < repeats; i++) {
      finder.find(decoder);
      const split = splitCommand(finder, decoder);
      assert(split !== null);
      const merger = new ReplyMerger(split);
      split.parts.forEach((part, index) => {
        const reply = Buffer.from(`*${part.keyCount}\r\n${'$1\r\nx\r\n'.repeat(part.keyCount)}`);
        merger.add(index, reply, 0, reply.length);
      });
      assert(merger.merge().length > 7 * keyCount);
    }
  };
  const name = `split MGET of ${keyCount} keys and merge its replies, per key`;
  return { name, operations: repeats * keyCount, run };
}
