// An open loop: commands leave at their time, whether or not earlier ones are answered. So a pause delays every command that meets it.

import { setTimeout as delay } from 'node:timers/promises';
import { encodeCommands } from '@slotmesh/resp';
import { RawReplies } from '@slotmesh/router';
import { type OpenOptions, openSocket } from '../../../../scripts/testing/clients/resp-client.ts';
import { until } from '../../../../scripts/testing/eventually.ts';
import type { Command } from './workloads.ts';

const CONNECTIONS = 20;
const MINUS = 0x2d;

export interface OpenLoad extends OpenOptions {
  readonly port: number;
  readonly perSecond: number;
  /** The commands of the next request, which leave in one packet. */
  next(): readonly Command[];
}

export function encoded(commands: readonly Command[]): Uint8Array {
  return encodeCommands(commands.map((words) => words.map(String)));
}

/** Sends requests on new connections, and returns their latencies in milliseconds. Rejects if a reply is an error. */
export async function sendLoad(load: OpenLoad, count: number): Promise<number[]> {
  const latencies: number[] = [];
  let failure = '';
  const sockets = await Promise.all(
    Array.from({ length: CONNECTIONS }, () => openSocket(load.port, load)),
  );
  const queues = sockets.map((socket) => {
    const waiting: { readonly sentMs: number; replies: number }[] = [];
    const replies = new RawReplies();
    socket.on('data', (chunk: Buffer) => {
      replies.push(chunk);
      while (replies.next()) {
        const { bytes, start, end } = replies;
        if (bytes[start] === MINUS) failure ||= Buffer.from(bytes.subarray(start, end)).toString();
        if (--waiting[0].replies > 0) continue;
        latencies.push(performance.now() - waiting[0].sentMs);
        waiting.shift();
      }
    });
    socket.on('close', () => {
      failure ||= 'the server has closed a connection';
    });
    return waiting;
  });
  try {
    const startMs = performance.now();
    for (let sent = 0; sent < count; await delay(1)) {
      const due = Math.min(count, ((performance.now() - startMs) * load.perSecond) / 1000);
      for (; sent < due; sent++) {
        const commands = load.next();
        queues[sent % CONNECTIONS].push({ sentMs: performance.now(), replies: commands.length });
        sockets[sent % CONNECTIONS].write(encoded(commands));
      }
    }
    await until('all requests are answered', () => {
      // Valkey 9.1 leaves a command that it had parsed in part behind a WAIT, until more input arrives. An empty line has no reply.
      for (const [i, { length }] of queues.entries()) if (length > 0) sockets[i].write('\r\n');
      return latencies.length === count || failure !== '';
    });
  } finally {
    for (const socket of sockets) socket.destroy();
  }
  if (failure !== '') throw new Error(failure);
  return latencies;
}
