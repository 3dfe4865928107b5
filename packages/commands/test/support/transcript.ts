// The same commands through our processor and through a real server, reply by reply.
//
// After each command goes a PING with a number of its own: its answer marks where the replies of the command end, however
// many there were. Transcripts are strings with one character per byte.

import { connect } from 'node:net';
import { RdbType } from '@slotmesh/rdb';
import { encodeCommand } from '@slotmesh/resp';
import { textOf } from '../../../../scripts/testing/bytes.ts';
import { partMessages } from '../../../../scripts/testing/scenes/messages.ts';
import { TestNode } from './test-node.ts';

const UNORDERED = /^(smembers|sinter|sunion|sdiff|sscan|hgetall|hkeys|hvals|hscan)$/;
const SCORES = /^(b?z|geo)/i;
const RANDOM = /^(spop|srandmember|hrandfield)$/;
/** The version, the checksum, and the end of the reply. */
const PAYLOAD_END_BYTES = 12;
const CLOCKS_APART_MAX = 100_000;

export type TestCommand = readonly (string | Uint8Array)[];

const mark = (i: number): string => `@@mark-${i}@@`;

function withMarks(commands: readonly TestCommand[]): TestCommand[] {
  return commands.flatMap((command, i) => [command, ['PING', mark(i)]]);
}

/** Cuts a whole transcript at its marks, dropping them. */
function cut(transcript: string, count: number): string[] {
  const replies: string[] = [];
  let from = 0;
  for (let i = 0; i < count; i++) {
    const at = transcript.indexOf(mark(i), from);
    if (at < 0) {
      replies.push(transcript.slice(from));
      break;
    }
    const tail = `$${mark(i).length}\r\n`;
    let reply = transcript.slice(from, at - tail.length);
    // A RESP2 client with subscriptions gets its PONG in an array.
    if (reply.endsWith('*2\r\n$4\r\npong\r\n')) reply = reply.slice(0, -14);
    replies.push(reply);
    from = at + mark(i).length + 2;
  }
  return replies;
}

export function ourReplies(node: TestNode, commands: readonly TestCommand[]): string[] {
  const client = node.connect();
  const transcript = withMarks(commands)
    .map((command) => client.run(...command))
    .join('');
  node.processor.disconnect(client.session);
  return cut(transcript, commands.length);
}

export async function realReplies(
  port: number,
  commands: readonly TestCommand[],
): Promise<string[]> {
  const last = mark(commands.length - 1);
  return cut(await transcriptOf(port, withMarks(commands), last), commands.length);
}

/** All that a server sends until it closes the connection, or until the text `last`. */
function transcriptOf(
  port: number,
  commands: readonly TestCommand[],
  last?: string,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1');
    const chunks: string[] = [];
    let seen = '';
    socket.setEncoding('latin1');
    socket.setTimeout(20_000, () => socket.destroy(new Error('no answer from redis-server')));
    socket.on('data', (chunk: string) => {
      chunks.push(chunk);
      if (last === undefined) return;
      seen = (seen + chunk).slice(-2 * last.length - chunk.length);
      if (seen.includes(last)) socket.destroy();
    });
    socket.once('error', reject);
    socket.once('close', () => resolve(chunks.join('')));
    for (const command of commands) socket.write(encodeCommand(command));
  });
}

/** A whole session up to QUIT, without marks: for clients that may not PING yet. */
export function ourSession(node: TestNode, commands: readonly TestCommand[]): string {
  const client = node.connect();
  return [...commands, ['QUIT']].map((command) => client.run(...command)).join('');
}

export function realSession(port: number, commands: readonly TestCommand[]): Promise<string> {
  return transcriptOf(port, [...commands, ['QUIT']]);
}

/** Splits a line of words; `''` stands for an empty word. */
export function words(line: string): string[] {
  return line.split(' ').map((word) => (word === "''" ? '' : word));
}

/** Those that differ, ready to be printed. */
export function differences(
  commands: readonly TestCommand[],
  ours: readonly string[],
  theirs: readonly string[],
): string[] {
  const found: string[] = [];
  commands.forEach((command, i) => {
    const line = command.map((word) => (typeof word === 'string' ? word : textOf(word))).join(' ');
    if (normal(line, ours[i]) === normal(line, theirs[i])) return;
    if (isSameFarTime(line, ours[i], theirs[i])) return;
    found.push(`${line}\n   ours: ${show(ours[i])}\n   real: ${show(theirs[i])}`);
  });
  return found;
}

/** What no two servers can have in common: versions, ids, the order of keys, and digits beyond a double's. */
function normal(line: string, exact: string | undefined): string | undefined {
  if (exact === undefined) return undefined;
  const reply = SCORES.test(line) ? withShortestDoubles(exact) : exact;
  const name = line.split(' ', 1)[0].toLowerCase();
  if (name === 'hello') {
    return anonymous(reply);
  }
  if (name === 'dump') return withoutVersion(reply);
  if (name === 'scan' && reply.startsWith('*2')) {
    // A whole scan gives the same keys in any order; of a part of it nothing is the same.
    const isWhole = /^scan 0 .*count \d{3,}( |$)/i.test(line);
    return isWhole ? reply.split('\r\n').sort().join() : 'some keys';
  }
  // Hash tables have another order in each server.
  if (UNORDERED.test(name)) return reply.split('\r\n').sort().join();
  if (RANDOM.test(name)) return reply.replaceAll(/\$\d+\r\n[^\r]*/g, 'an element');
  // A fresh server counts itself until it first looks at the slots.
  if (/^cluster info$/i.test(line)) return reply.replace(/cluster_size:\d+/, 'cluster_size');
  if (/^cluster shards$/i.test(line)) return reply.replace(/\w{40}\r\n$/, 'a shard id');
  if (/^object idletime /i.test(line)) return reply.replace(/:\d+/, 'some time');
  if (/^s?publish$/.test(name)) return partMessages(reply, false).join('');
  if (name === 'randomkey') return reply.startsWith('$-1') ? reply : 'a key';
  if (/^p?expiretime$/.test(name) && isNear(Number(reply.slice(1)))) return 'from now';
  return reply;
}

/** Replies without the server's name, version and modules, and without the client's id, as HELLO has them. */
export function anonymous(replies: string): string {
  return replies
    .replace(/server\r\n\$\d\r\n\w+\r\n\$7\r\nversion\r\n\$\d+\r\n[\d.]+/g, 'server')
    .replace(/modules\r\n\*(0|1\r\n.*?args\r\n\*0)/gs, 'modules')
    .replace(/id\r\n:\d+/g, 'id');
}

/** Our payloads are those of Redis 7.0: they have its version, and sets and streams in older forms. */
function withoutVersion(reply: string): string {
  const type = reply.charCodeAt(reply.indexOf('\n') + 1);
  if (reply[0] !== '$' || Number.isNaN(type)) return reply;
  if (type === RdbType.set || type === RdbType.setListpack) return 'a set';
  return reply.slice(0, -PAYLOAD_END_BYTES);
}

/** Valkey prints about one double in a thousand with other digits than the shortest ones. */
function withShortestDoubles(reply: string): string {
  const long = /(\$)\d+\r\n(-?[\d.]+(?:e[+-]\d+)?)\r\n|,(-?[\d.]+(?:e[+-]\d+)?)\r\n/g;
  return reply.replace(long, (all, type = ',', bulk, double) => {
    const text = bulk ?? double;
    return text.length < 16 && !text.includes('e') ? all : `${type}${Number(text)}\r\n`;
  });
}

/** Times of 16 digits or more may differ by the moment between two clocks. Cutting off digits would fail at a carry. */
function isSameFarTime(line: string, ours = '', theirs = ''): boolean {
  if (!/^p?(ttl|expiretime) /i.test(line)) return false;
  const [our, their] = [ours, theirs].map((reply) => /^:(\d{16,})\r\n$/.exec(reply)?.[1]);
  if (our === undefined || their === undefined) return false;
  return Math.abs(Number(our) - Number(their)) < CLOCKS_APART_MAX;
}

/** A time to live that was given from now on: the clocks of two servers are not one. */
function isNear(time: number): boolean {
  const nowMs = Date.now();
  return [time, time * 1000].some((ms) => Math.abs(ms - nowMs) < 10 * 24 * 3600 * 1000);
}

function show(reply: string | undefined): string {
  return reply === undefined ? '(none)' : JSON.stringify(reply.slice(0, 400));
}

/** Runs the commands on a real server and on a node. Returns the replies that differ. */
export async function differing(
  port: number,
  commands: readonly TestCommand[],
  node: TestNode = new TestNode(),
): Promise<string> {
  const theirs = await realReplies(port, commands);
  return differences(commands, ourReplies(node, commands), theirs).join('\n');
}
