// A client that keeps writing the numbers from 0 on, and remembers what became of them.

import { until } from '../../../../scripts/testing/eventually.ts';
import type { Library, Session, Target } from './libraries.ts';

/** Like the requests of a web server, a write does not wait for the one before. */
const INTERVAL_MS = 50;
const SERVED_TIMEOUT_MS = 60_000;

export class Writer {
  readonly name: string;
  readonly acknowledged: Set<string> = new Set();
  session!: Session;
  #sentCount = 0;
  #pendingCount = 0;
  /** When each number was served, in that order. */
  readonly #servedMs: Map<number, number> = new Map();
  #lastError = 'none';
  #timer: NodeJS.Timeout | undefined;

  private constructor(name: string) {
    this.name = name;
  }

  static async start(library: Library, target: Omit<Target, 'name' | 'onServed'>): Promise<Writer> {
    const writer = new Writer(`${library.name}, ${target.way}`);
    const onServed = (value: string): void => {
      if (!writer.#servedMs.has(Number(value)))
        writer.#servedMs.set(Number(value), performance.now());
    };
    writer.session = await library.open({
      ...target,
      name: writer.name.replace(/\W+/g, '-'),
      onServed,
    });
    writer.#timer = setInterval(() => {
      if (!library.isSequential || writer.#pendingCount === 0) void writer.#write();
    }, INTERVAL_MS);
    return writer;
  }

  async #write(): Promise<void> {
    const value = String(this.#sentCount++);
    this.#pendingCount++;
    try {
      await this.session.write(value);
      this.acknowledged.add(value);
    } catch (error) {
      this.#lastError = String(error);
    }
    this.#pendingCount--;
  }

  /** Resolves with the time in milliseconds until a write is served that begins after this call. */
  async untilServed(): Promise<number> {
    const [first, startMs] = [this.#sentCount, performance.now()];
    // A long run would spend its time searching.
    this.#servedMs.clear();
    const find = () => [...this.#servedMs].find(([number]) => number >= first);
    await until(`${this.name} is served`, () => find() !== undefined, {
      timeoutMs: SERVED_TIMEOUT_MS,
    }).catch((cause) => {
      throw new Error(`${this.name} is not served. Its last error: ${this.#lastError}`, { cause });
    });
    return (find()?.[1] ?? Number.NaN) - startMs;
  }

  /** Begins no further write. */
  stop(): void {
    clearInterval(this.#timer);
  }

  /** Resolves when every write has succeeded or failed. */
  untilSettled(): Promise<void> {
    return until(`no write of ${this.name} hangs`, () => this.#pendingCount === 0, {
      timeoutMs: SERVED_TIMEOUT_MS,
    });
  }
}
