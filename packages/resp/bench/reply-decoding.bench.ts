// CPU time of decoding replies by type and size, compared with redis-parser and with the decoder of @redis/client. Strings are
// compared with strings, and bytes with bytes. redis-parser has no RESP3, so those rows leave it out.

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { Decoder, RESP_TYPES } from '@redis/client/dist/lib/RESP/decoder.js';
import {
  type BenchCase,
  type BenchOptions,
  formatNs,
  interleave,
  type TableRow,
  table,
} from '../../../scripts/bench-kit.ts';
import { type Reply, ReplyDecoder, ReplyError } from '../src/index.ts';

interface OldParser {
  execute(chunk: Buffer): void;
}
interface OldParserOptions {
  returnBuffers?: boolean;
  returnReply(reply: unknown): void;
  returnError(error: Error): void;
}
const OldParser: new (options: OldParserOptions) => OldParser = createRequire(import.meta.url)(
  'redis-parser',
);

/** Bytes of replies per chunk: as many as a busy socket returns at once. */
const CHUNK_BYTES = 64 * 1024;

/** Rounds are sized by CPU time, because a reply takes from 10 ns to 1 ms. */
const ROUND_US = 6000;
const WARM_UP_US = 25_000;

interface Kind {
  readonly name: string;
  readonly reply: string;
  readonly resp3?: boolean;
  /** One reply per chunk, as without pipelining. */
  readonly single?: boolean;
}

const bulk = (length: number) =>
  `$${length}\r\n${'abcdefghijklmnopqrstuvwxyz'.repeat(Math.ceil(length / 26)).slice(0, length)}\r\n`;
/** Repeats nine characters that take ten bytes. */
const notAscii = (tens: number) => `$${10 * tens}\r\n${'clé, mot '.repeat(tens)}\r\n`;
const array = (elements: readonly string[]) => `*${elements.length}\r\n${elements.join('')}`;
const times = (count: number, element: string) => Array.from({ length: count }, () => element);
const pairs = (count: number) =>
  Array.from({ length: count }, (_, i) => `$4\r\nkey${i}\r\n${bulk(20)}`).join('');
const slotNode = array(['$9\r\n127.0.0.1\r\n', ':30001\r\n', bulk(40), '*0\r\n']);
const slots = array(times(6, array([':0\r\n', ':5460\r\n', slotNode, slotNode])));

const KINDS: readonly Kind[] = [
  { name: 'status OK', reply: '+OK\r\n' },
  { name: 'status of 24', reply: '+abcdefghijklmnopqrstuvwx\r\n' },
  {
    name: 'error',
    reply: '-WRONGTYPE Operation against a key holding the wrong kind of value\r\n',
  },
  { name: 'MOVED', reply: '-MOVED 3999 127.0.0.1:6381\r\n' },
  { name: 'integer 1', reply: ':1\r\n' },
  { name: 'integer 1234567890', reply: ':1234567890\r\n' },
  { name: 'null', reply: '$-1\r\n' },
  { name: 'bulk of 5', reply: bulk(5) },
  { name: 'bulk of 64', reply: bulk(64) },
  { name: 'bulk of 4 KiB', reply: bulk(4096) },
  { name: 'bulk of 64 KiB', reply: bulk(65536) },
  { name: 'bulk of 20, not ASCII', reply: notAscii(2) },
  { name: 'bulk of 4 KiB, not ASCII', reply: notAscii(410) },
  { name: 'bulk of 64 KiB, not ASCII', reply: notAscii(6554) },
  { name: 'array of 10 bulks', reply: array(times(10, bulk(5))) },
  { name: 'array of 100 bulks', reply: array(times(100, bulk(5))) },
  { name: 'array of 1000 bulks', reply: array(times(1000, bulk(5))) },
  { name: 'array of 100 bulks of 64', reply: array(times(100, bulk(64))) },
  { name: 'array of 100 integers', reply: array(times(100, ':42\r\n')) },
  { name: 'CLUSTER SLOTS', reply: slots },
  { name: 'status OK, alone', reply: '+OK\r\n', single: true },
  { name: 'integer 1, alone', reply: ':1\r\n', single: true },
  { name: 'null, alone', reply: '$-1\r\n', single: true },
  { name: 'bulk of 20, not ASCII, alone', reply: notAscii(2), single: true },
  { name: 'bulk of 5, alone', reply: bulk(5), single: true },
  { name: 'bulk of 64, alone', reply: bulk(64), single: true },
  { name: 'double', reply: ',3.25\r\n', resp3: true },
  { name: 'boolean', reply: '#t\r\n', resp3: true },
  { name: 'null of RESP3', reply: '_\r\n', resp3: true },
  { name: 'map of 10', reply: `%10\r\n${pairs(10)}`, resp3: true },
];

/** A decoder to measure. Pushes chunks, returns the number of replies, and keeps the last one. */
interface Subject {
  readonly name: string;
  feed(chunk: Buffer): number;
  last: unknown;
}

function ours(strings: boolean): Subject {
  const decoder = new ReplyDecoder({ strings });
  const subject: Subject = {
    name: 'ours',
    last: undefined,
    feed(chunk) {
      decoder.push(chunk);
      let count = 0;
      let last: Reply | undefined;
      for (let reply = decoder.next(); reply !== undefined; reply = decoder.next()) {
        last = reply;
        count++;
      }
      subject.last = last;
      return count;
    },
  };
  return subject;
}

function redisParser(strings: boolean): Subject {
  let count = 0;
  const take = (reply: unknown) => {
    subject.last = reply;
    count++;
  };
  const parser = new OldParser({ returnBuffers: !strings, returnReply: take, returnError: take });
  const subject: Subject = {
    name: 'redis-parser',
    last: undefined,
    feed(chunk) {
      count = 0;
      parser.execute(chunk);
      return count;
    },
  };
  return subject;
}

function redisClient(strings: boolean): Subject {
  let count = 0;
  const take = (reply: unknown) => {
    subject.last = reply;
    count++;
  };
  const mapping = strings
    ? { [RESP_TYPES.MAP]: Map }
    : { [RESP_TYPES.BLOB_STRING]: Buffer, [RESP_TYPES.MAP]: Map };
  const decoder = new Decoder({
    onReply: take,
    onErrorReply: take,
    onPush: take,
    getTypeMapping: () => mapping,
  });
  const subject: Subject = {
    name: '@redis/client',
    last: undefined,
    feed(chunk) {
      count = 0;
      decoder.write(chunk);
      return count;
    },
  };
  return subject;
}

/** Converts replies of all decoders to one form, to compare them. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  if (value instanceof ReplyError || value instanceof Error) return { error: value.message };
  if (value instanceof Map) return [...value].flat().map(plain);
  return Array.isArray(value) ? value.map(plain) : value;
}

function feed(subject: Subject, chunk: Buffer, chunks: number): number {
  let count = 0;
  for (let i = 0; i < chunks; i++) count += subject.feed(chunk);
  return count;
}

/** Returns the number of chunks for a round. */
function warmUp(subject: Subject, chunk: Buffer): number {
  for (let chunks = 1; ; chunks *= 2) {
    const before = process.cpuUsage();
    feed(subject, chunk, chunks);
    const { user, system } = process.cpuUsage(before);
    if (user + system >= WARM_UP_US / 2) return Math.ceil((chunks * ROUND_US) / (user + system));
  }
}

async function compare(kind: Kind, strings: boolean, quick: boolean): Promise<TableRow> {
  const perChunk =
    kind.single || quick ? 1 : Math.max(1, Math.floor(CHUNK_BYTES / kind.reply.length));
  const chunk = Buffer.from(kind.reply.repeat(perChunk));
  const subjects = [ours(strings), redisClient(strings)];
  if (!kind.resp3) subjects.push(redisParser(strings));
  for (const subject of subjects) assert.equal(subject.feed(chunk), perChunk, subject.name);
  for (const { name, last } of subjects)
    assert.deepEqual(plain(last), plain(subjects[0].last), name);
  const cases = subjects.map((subject): BenchCase => {
    const chunks = quick ? 1 : warmUp(subject, chunk);
    return {
      name: subject.name,
      operations: chunks * perChunk,
      run: () => feed(subject, chunk, chunks),
    };
  });
  const measured = await interleave({ quick, rounds: 11, warmUpRounds: 1, cases });
  const [our, client, parser] = measured.map(({ cpuNsPerOperation }) => cpuNsPerOperation);
  return {
    reply: kind.name,
    as: strings ? 'strings' : 'bytes',
    'CPU, ours': formatNs(our),
    'redis-parser': kind.resp3 ? '' : formatNs(parser),
    '@redis/client': formatNs(client),
    'ours / redis-parser': kind.resp3 ? '' : (our / parser).toFixed(2),
    'ours / @redis/client': (our / client).toFixed(2),
  };
}

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const rows: TableRow[] = [];
  for (const kind of KINDS) {
    if (only.length > 0 && !only.some((word) => kind.name.includes(word))) continue;
    for (const strings of [true, false]) rows.push(await compare(kind, strings, quick));
  }
  table(rows);
}
