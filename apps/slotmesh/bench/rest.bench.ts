// The CPU time of a node for requests in Upstash's protocol: beside a `node:http` server that only answers, and beside RESP.
// 20 connections each keep one request in flight. Values have 64 bytes.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { cpuUsOf } from '../../../scripts/bench/costs.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { until } from '../../../scripts/testing/eventually.ts';
import { freeClusterPort } from '../../../scripts/testing/ports.ts';
import { ServerProcess, slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';

const CONNECTIONS = 20;
const DEPTH = 100;
const VALUE = 'v'.repeat(64);
const RESULT = { result: VALUE };
const BARE_SERVER = `const server = require('node:http').createServer((request, response) => {
  response.setHeader('content-type', 'application/json');
  response.end('${JSON.stringify(RESULT)}');
}).listen(0, '127.0.0.1', () => console.log(String(server.address().port)));`;

interface Load {
  readonly pid: number;
  readonly port: number;
  readonly request: string;
  /** How a right response ends. */
  readonly ending: string;
}

function posting(
  path: string,
  commands: unknown,
  answer: unknown,
  header = '',
): Pick<Load, 'request' | 'ending'> {
  const body = JSON.stringify(commands);
  const headers = `Host: localhost\r\nAuthorization: Bearer secret\r\nContent-Type: application/json\r\n${header}`;
  return {
    request: `POST ${path} HTTP/1.1\r\n${headers}Content-Length: ${body.length}\r\n\r\n${body}`,
    ending: JSON.stringify(answer),
  };
}

async function repeat({ port, request, ending }: Load, count: number): Promise<void> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true }).setEncoding('latin1');
  let received = '';
  let left = count;
  socket.setTimeout(30_000, () => socket.destroy(new Error(`a wrong response: ${received}`)));
  socket.on('data', (text: string) => {
    received += text;
    if (received.slice(-ending.length) !== ending) return;
    received = '';
    if (--left > 0) socket.write(request);
    else socket.destroy();
  });
  socket.write(request);
  await once(socket, 'close');
  if (left > 0) throw new Error(`${left} requests got no response`);
}

async function compare(
  name: string,
  loads: readonly Load[],
  count: number,
  quick: boolean,
): Promise<TableRow> {
  const each = quick ? 1 : count / CONNECTIONS;
  const rounds = await takeTurns(loads, { rounds: 7, warmUpRounds: 3, quick }, async (load) => {
    const work = (): Promise<unknown> =>
      Promise.all(Array.from({ length: CONNECTIONS }, () => repeat(load, each)));
    return (await cpuUsOf([load], work)) / (each * CONNECTIONS);
  });
  return { 'CPU per request': name, ...rounds.cells('HTTP us', 'other us', 1) };
}

export async function run({ quick }: BenchOptions): Promise<void> {
  const port = await freeClusterPort();
  const node = await ServerProcess.start(
    slotmeshNode,
    `--cluster-enabled no --rest-port ${port} --rest-token secret`.split(' '),
  );
  const bare = spawn(process.execPath, ['-e', BARE_SERVER]);
  try {
    const barePort = Number(String(await once(bare.stdout, 'data')));
    await until('the port is open', () => node.log().includes('UPSTASH_REDIS_REST_URL'));
    await node.call('SET', 'key', VALUE);
    const { pid } = node;
    const get = { pid, port, ...posting('/', ['get', 'key'], RESULT) };
    const pipeline = (result: string, header?: string): Load[] => [
      {
        pid,
        port,
        ...posting(
          '/pipeline',
          Array(DEPTH).fill(['get', 'key']),
          Array(DEPTH).fill({ result }),
          header,
        ),
      },
      {
        pid,
        port: node.port,
        request: '*2\r\n$3\r\nget\r\n$3\r\nkey\r\n'.repeat(DEPTH),
        ending: `$${VALUE.length}\r\n${VALUE}\r\n`.repeat(DEPTH),
      },
    ];
    table([
      await compare(
        'GET, beside node:http',
        [get, { ...get, pid: bare.pid as number, port: barePort }],
        15_000,
        quick,
      ),
      await compare('100 GETs, beside RESP', pipeline(VALUE), 3000, quick),
      await compare(
        'the same in base64',
        pipeline(btoa(VALUE), 'Upstash-Encoding: base64\r\n'),
        3000,
        quick,
      ),
    ]);
  } finally {
    bare.kill();
    await node.dispose();
  }
}
