// A relay in front of a source. It holds back the reply to the first fence, so a test can act while the tool is exactly behind it.

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import type { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';

const FENCE = /SET\r\n\$21\r\nmin-replicas-to-write\r\n\$7\r\n1000000/;

export interface FenceTrap {
  readonly address: string;
  /** Resolves when the source is fenced, with the function that lets the tool continue. */
  readonly fenced: Promise<() => void>;
}

export async function fenceTrap(source: ServerProcess): Promise<FenceTrap> {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true });
  let isSprung = false;
  const fenced = new Promise<() => void>((resolve) => {
    server.on('connection', (tool) => {
      const far = connect({ host: '127.0.0.1', port: source.port, noDelay: true });
      let holdsReply = false;
      tool.on('data', (bytes) => {
        holdsReply = !isSprung && FENCE.test(bytes.toString('latin1'));
        isSprung ||= holdsReply;
        far.write(bytes);
      });
      far.on('data', (bytes) => {
        if (holdsReply) resolve(() => tool.write(bytes));
        else tool.write(bytes);
      });
      for (const socket of [tool, far]) {
        sockets.add(socket.on('error', () => undefined));
        socket.on('close', () => (socket === tool ? far : tool).destroy());
      }
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, fenced };
}
