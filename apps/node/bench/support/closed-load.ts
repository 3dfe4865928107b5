// As many SETs as a server takes from clients that await each reply. Unlike redis-benchmark, they can follow each write with WAIT.

import { encodeCommand } from '@slotmesh/resp';
import { SetBatch } from '../../../../scripts/bench/loads.ts';
import { openSocket } from '../../../../scripts/testing/clients/resp-client.ts';

export const CLIENTS = 50;
const VALUE_BYTES = 64;
const KEYS = 10_000;

/** WAIT or WAITAOF after each write. */
export interface Confirmation {
  readonly command: readonly (string | number)[];
  readonly reply: string;
  /** In the packet of the write; otherwise when the client has the reply to that. */
  readonly isPipelined: boolean;
}

export function waitFor(replicas: number, isPipelined = true): Confirmation {
  return { command: ['WAIT', replicas, 0], reply: `:${replicas}\r\n`, isPipelined };
}

export function waitForDisks(replicas: number): Confirmation {
  return {
    command: ['WAITAOF', 1, replicas, 0],
    reply: `*2\r\n:1\r\n:${replicas}\r\n`,
    isPipelined: true,
  };
}

/** Each client sends its next SET when it has all replies. */
export async function writesPerSecond(
  port: number,
  waiting: Confirmation | null,
  forMs: number,
): Promise<number> {
  const wait = waiting === null ? new Uint8Array(0) : encodeCommand(waiting.command);
  const batch = new SetBatch(1, VALUE_BYTES);
  const requests = Array.from({ length: KEYS }, (_, key) => {
    return Buffer.concat([batch.from(key), ...(waiting?.isPipelined ? [wait] : [])]);
  });
  const expected = `+OK\r\n${waiting?.reply ?? ''}`;
  const sockets = await Promise.all(Array.from({ length: CLIENTS }, () => openSocket(port)));
  const startMs = performance.now();
  let count = 0;
  const clients = sockets.map((socket) => {
    return new Promise<void>((resolve, reject) => {
      let received = '';
      const send = (): void => void socket.write(requests[count++ % KEYS]);
      socket.setEncoding('latin1').on('data', (text) => {
        received += text;
        if (!expected.startsWith(received)) reject(new Error(`a write got ${received}`));
        if (waiting?.isPipelined === false && received === '+OK\r\n') socket.write(wait);
        if (received !== expected) return;
        received = '';
        if (performance.now() - startMs < forMs) send();
        else resolve();
      });
      socket.once('close', () => reject(new Error('the server closed the connection')));
      send();
    });
  });
  try {
    await Promise.all(clients);
    return (1000 * count) / (performance.now() - startMs);
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}
