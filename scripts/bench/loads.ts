// Loads that benchmarks put on a server: redis-benchmark, commands with checked replies, and a fast fill with strings.

import { encodeCommands } from '@slotmesh/resp';
import { openSocket } from '../testing/clients/resp-client.ts';
import { type Reply, RespConnection } from '../testing/clients/resp-connection.ts';
import { outputOf } from '../testing/redis-server.ts';
import type { ServerProcess } from '../testing/servers/server-process.ts';
import { cpuMicroseconds, cpuUsOf } from './costs.ts';

export const CONNECTIONS = 50;
/** Commands in one write, and writes under way, while a server is filled. */
const BATCH = 500;
const BATCHES_AHEAD = 4;

/** The names that redis-benchmark makes of `key:__rand_int__`: 16 bytes. */
export function keyName(i: number, prefix = 'key:'): string {
  return `${prefix}${String(i).padStart(12, '0')}`;
}

/** What a server did under one run of redis-benchmark. */
export interface Sample {
  readonly perSecond: number;
  /** Per command, of all threads. */
  readonly cpuUs: number;
}

export interface BenchmarkLoad {
  /** The command. `__rand_int__` is a number below `keys`. */
  readonly words: readonly string[];
  readonly keys: number;
  readonly requests: number;
  readonly pipeline: number;
  readonly connections?: number;
  /** Further options, such as `--cluster`. */
  readonly flags?: readonly string[];
}

/** The command line of redis-benchmark. */
export function benchmarkArgs(port: number, load: BenchmarkLoad): string[] {
  const { words, keys, requests, pipeline, connections = CONNECTIONS, flags = [] } = load;
  const sizes = ['-r', keys, '-c', connections, '-P', pipeline, '-n', requests];
  return ['-h', '127.0.0.1', '-p', port, '--csv', ...sizes, ...flags, ...words].map(String);
}

/** One run of redis-benchmark, or of a program with its command line. */
export async function benchmark(
  { pid, port }: Pick<ServerProcess, 'pid' | 'port'>,
  load: BenchmarkLoad,
  program = 'redis-benchmark',
): Promise<Sample> {
  const before = cpuMicroseconds(pid);
  const output = await outputOf(program, benchmarkArgs(port, load));
  const cpuUs = (cpuMicroseconds(pid) - before) / load.requests;
  const rate = /","([\d.]+|inf)"(?:,"[\d.]+")*\s*$/.exec(output)?.[1];
  if (rate === undefined) throw new Error(`${program} has printed no rate:\n${output}`);
  // Its clock counts milliseconds, so a tiny load can take no time at all.
  return { perSecond: rate === 'inf' ? 1000 * load.requests : Number(rate), cpuUs };
}

export interface CheckedLoad {
  readonly count: number;
  readonly pipeline: number;
  command(i: number): readonly (string | Uint8Array)[];
  isExpected(reply: Reply): boolean;
}

/** Sends commands over many connections. Returns the server's CPU time per command in microseconds. */
export async function sendChecked(server: ServerProcess, load: CheckedLoad): Promise<number> {
  const { count, pipeline, command, isExpected } = load;
  const batches: { size: number; bytes: Uint8Array }[] = [];
  for (let first = 0; first < count; first += pipeline) {
    const size = Math.min(pipeline, count - first);
    const commands = Array.from({ length: size }, (_, i) => command(first + i));
    batches.push({ size, bytes: encodeCommands(commands) });
  }
  const send = async (connection: RespConnection): Promise<void> => {
    for (let batch = batches.shift(); batch !== undefined; batch = batches.shift()) {
      for (const reply of await connection.exchange(batch.bytes, batch.size)) {
        if (reply instanceof Error || !isExpected(reply))
          throw new Error(`${server.kind.name} has replied ${reply}`);
      }
    }
  };
  const connections = await openClients(server.port, Math.min(CONNECTIONS, batches.length));
  const cpuUs = await cpuUsOf([server], () => Promise.all(connections.map(send)));
  for (const connection of connections) connection.close();
  return cpuUs / count;
}

/** Connections that have each sent one command, as the clients of a pool have. */
export function openClients(
  port: number,
  count: number,
  command = ['PING'],
): Promise<RespConnection[]> {
  const openOne = async (): Promise<RespConnection> => {
    const connection = await RespConnection.open(port);
    await connection.call(...command);
    return connection;
  };
  return Promise.all(Array.from({ length: count }, openOne));
}

/** Commands of one shape, `SET <key> <value> [PX <ms>]`, of which only the number in the key differs. */
export class SetBatch {
  readonly #template: Buffer;
  readonly #stride: number;
  readonly #lastDigit: number;
  readonly count: number;

  constructor(count: number, valueBytes: number, expiresAfterMs = 0, prefix = 'key:') {
    const words = ['SET', keyName(0, prefix), 'x'.repeat(valueBytes)];
    if (expiresAfterMs > 0) words.push('PX', String(expiresAfterMs));
    const head = `*${words.length}\r\n`;
    const parts = words.map((word) => `$${word.length}\r\n${word}\r\n`);
    const command = head + parts.join('');
    this.count = count;
    this.#stride = command.length;
    this.#lastDigit = (head + parts[0] + parts[1]).length - 3;
    this.#template = Buffer.from(command.repeat(count), 'latin1');
  }

  /** The commands for the keys from `first` on. */
  from(first: number, step = 1): Buffer {
    const bytes = Buffer.from(this.#template);
    for (let i = 0; i < this.count; i++) {
      let at = i * this.#stride + this.#lastDigit;
      for (let rest = first + i * step; rest > 0; rest = Math.floor(rest / 10)) {
        bytes[at--] = 0x30 + (rest % 10);
      }
    }
    return bytes;
  }
}

/** Sets the keys 0 to `count - 1` over one connection; rejects unless each is answered by OK. */
export async function fill(
  port: number,
  count: number,
  options: { readonly valueBytes: number; readonly prefix?: string },
): Promise<void> {
  const { valueBytes, prefix = 'key:' } = options;
  const batch = new SetBatch(Math.min(BATCH, count), valueBytes, 0, prefix);
  await pump(
    port,
    Math.ceil(count / batch.count),
    (i) =>
      // The last batch begins where it ends with the last key: some keys are set twice then.
      batch.from(Math.min(i * batch.count, count - batch.count)),
    batch.count,
  );
}

/** Writes batch after batch, a few ahead of the answers, which must all be OK. */
export async function pump(
  port: number,
  batches: number,
  batchOf: (i: number) => Buffer,
  commandsPerBatch: number,
): Promise<void> {
  const socket = await openSocket(port);
  try {
    await new Promise<void>((resolve, reject) => {
      const answerBytes = commandsPerBatch * '+OK\r\n'.length;
      let sent = 0;
      let received = 0;
      const send = (): void => {
        while (sent < batches && sent < Math.floor(received / answerBytes) + BATCHES_AHEAD) {
          socket.write(batchOf(sent++));
        }
      };
      socket.on('data', (chunk) => {
        if (chunk.includes('-')) reject(new Error(`answered by ${chunk.toString('latin1')}`));
        received += chunk.length;
        if (received === batches * answerBytes) resolve();
        else send();
      });
      socket.once('close', () => reject(new Error('the server closed the connection')));
      send();
    });
  } finally {
    socket.destroy();
  }
}
