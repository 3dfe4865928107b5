// The load of an application: a mix of commands at a steady rate, over twenty connections, without a pipeline.

import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { encodeCommand } from '@slotmesh/resp';
import { openSocket } from '../../../../scripts/testing/clients/resp-client.ts';

const CONNECTIONS = 20;
const KEYS = 10_000;
const VALUE = 'v'.repeat(100);
const RATE_LIMIT = `local n = redis.call('INCR', KEYS[1])
if n == 1 then redis.call('EXPIRE', KEYS[1], ARGV[1]) end
return n`;

/** Each makes a command about the number `n`. A cache dominates, as in most applications. */
const MIX: readonly ((n: number) => (string | number)[])[] = [
  (n) => ['GET', `cache:${n}`],
  (n) => ['SET', `cache:${n}`, VALUE, 'EX', 600],
  (n) => ['HSET', `user:${n}`, 'name', `Ada ${n}`, 'visits', n],
  (n) => ['GET', `cache:${n}`],
  (n) => ['HGETALL', `user:${n}`],
  (n) => ['ZADD', `board:${n % 10}`, n * 7, `player:${n}`],
  (n) => ['GET', `cache:${n}`],
  (n) => ['LPUSH', `queue:${n % 10}`, VALUE],
  (n) => ['RPOP', `queue:${n % 10}`],
  (n) => ['EVAL', RATE_LIMIT, 1, `limit:${n}`, 60],
];

export class SteadyLoad {
  /** The connections that have no command in flight, longest idle first. */
  readonly #idle: Socket[];
  #sent = 0;
  #failure = '';

  private constructor(sockets: Socket[]) {
    this.#idle = sockets;
    for (const socket of sockets) {
      // Replies are small, so each arrives as one chunk.
      socket.on('data', (reply: Buffer) => {
        if (reply[0] === '-'.charCodeAt(0)) this.#failure ||= reply.toString('latin1');
        this.#idle.push(socket);
      });
      socket.on('close', () => {
        this.#failure ||= 'the server has closed a connection';
      });
    }
  }

  static async open(port: number): Promise<SteadyLoad> {
    return new SteadyLoad(
      await Promise.all(Array.from({ length: CONNECTIONS }, () => openSocket(port))),
    );
  }

  /** Sends `count` commands, those that are due once a millisecond, and waits for their replies. */
  async send(count: number, perSecond: number): Promise<void> {
    const startMs = performance.now();
    for (let done = 0; done < count || this.#idle.length < CONNECTIONS; await delay(1)) {
      if (this.#failure !== '') throw new Error(this.#failure);
      const due = Math.min(count, ((performance.now() - startMs) * perSecond) / 1000);
      for (; done < due && this.#idle.length > 0; done++) this.#idle.shift()?.write(this.#next());
    }
  }

  close(): void {
    for (const socket of this.#idle) socket.destroy();
  }

  #next(): Uint8Array {
    const sent = this.#sent++;
    const n = (Math.imul(sent, 0x9e3779b1) >>> 8) % KEYS;
    return encodeCommand(MIX[sent % MIX.length](n).map(String));
  }
}
