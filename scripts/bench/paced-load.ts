import { setTimeout as delay } from 'node:timers/promises';
import { openSocket } from '../testing/clients/resp-client.ts';
import { eventually } from '../testing/eventually.ts';
import { SetBatch } from './loads.ts';

const BATCH = 50;
const BATCHES_PER_SECOND = 100;
export const WRITES_PER_SECOND: number = BATCH * BATCHES_PER_SECOND;

/** Overwrites keys all over the data set, at a fixed rate, however long the replies take. */
export class PacedLoad {
  readonly #port: number;
  readonly #keys: number;
  readonly #valueBytes: number;
  #sent = 0;
  #answeredBytes = 0;
  #refusal = '';
  #stopping = false;
  #running: Promise<void> = Promise.resolve();

  constructor(port: number, keys: number, valueBytes: number) {
    this.#valueBytes = valueBytes;
    this.#port = port;
    this.#keys = keys;
  }

  async start(): Promise<void> {
    const socket = await openSocket(this.#port);
    socket.on('data', (chunk) => {
      if (chunk.includes('-')) this.#refusal ||= chunk.toString('latin1');
      this.#answeredBytes += chunk.length;
    });
    const batch = new SetBatch(BATCH, this.#valueBytes);
    const step = Math.max(1, Math.floor(this.#keys / BATCH));
    this.#running = (async () => {
      const startMs = performance.now();
      for (let n = 0; !this.#stopping; n++) {
        const dueMs = startMs + (n * 1000) / BATCHES_PER_SECOND;
        await delay(Math.max(0, dueMs - performance.now()));
        // Each batch touches keys that lie far apart, and no two batches soon after each other the same ones.
        socket.write(batch.from((n * 7919) % step, step));
        this.#sent += BATCH;
      }
      await eventually('all writes are answered', () => {
        const answered = this.#answeredBytes / '+OK\r\n'.length;
        if (answered !== this.#sent) throw new Error(`${answered} of ${this.#sent}`);
      });
      socket.destroy();
    })();
    this.#running.catch(() => undefined); // `stop` tells it
  }

  /** How many writes were acknowledged; throws where one was not. */
  async stop(): Promise<number> {
    this.#stopping = true;
    await this.#running.catch((error) => {
      throw this.#refusal === '' ? error : new Error(`a write was answered by ${this.#refusal}`);
    });
    return this.#sent;
  }
}
