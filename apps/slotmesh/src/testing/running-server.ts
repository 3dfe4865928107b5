// One server inside the process of a test: what a lone server and the node of a cluster have in common.

import type { MemoryNode } from '@slotmesh/memory-host';
import { findDirective } from '@slotmesh/server';
import type { ServerBase } from './api.ts';
import { type Duration, durationMs } from './duration.ts';
import { Endpoint, type EndpointParts } from './endpoint.ts';
import { TestingError } from './errors.ts';

/** A server has loaded its data after this time, or never will. */
const START_MS_MAX = 60_000;

/** What is on its way stays there while the clocks leap, so a long delay would not end by `advance`. */
const DELAY_MS_MAX = 10_000;

export interface RunningServerParts extends EndpointParts {
  /** Its number among the servers. */
  readonly index: number;
}

export class RunningServer extends Endpoint implements ServerBase {
  readonly #parts: RunningServerParts;
  readonly #machine: MemoryNode;
  #firstConfig: readonly (readonly [name: string, value: string])[] = [];

  constructor(parts: RunningServerParts) {
    const machine = parts.servers.nodes[parts.index];
    super(parts, machine);
    this.#parts = parts;
    this.#machine = machine;
  }

  // These two are no fields, because a test runner that compares two nodes would walk through all state of their servers.
  protected get parts(): RunningServerParts {
    return this.#parts;
  }

  protected get machine(): MemoryNode {
    return this.#machine;
  }

  get state(): 'running' | 'paused' | 'down' {
    if (!this.machine.isRunning) return 'down';
    return this.machine.isAnswering ? 'running' : 'paused';
  }

  kill(): void {
    this.checkNotStopped();
    this.machine.kill();
  }

  async restart(): Promise<void> {
    this.checkNotStopped();
    this.machine.kill();
    let outcome: Error | 'started' | null = null;
    this.machine.start((error) => {
      outcome = error ?? 'started';
    });
    await this.parts.clockwork.until(() => outcome !== null, START_MS_MAX);
    if (outcome === 'started') return;
    const reason = outcome === null ? 'it is still loading' : (outcome as Error).message;
    throw new TestingError('NOT_STARTED', `${this.host}:${this.port} did not start: ${reason}`);
  }

  /** Replaces the extensions for the next start. */
  install(extensions: MemoryNode['extensions']): void {
    this.machine.extensions = extensions;
  }

  pause(): void {
    this.checkNotStopped();
    if (this.state === 'down') this.#refuse();
    this.machine.pause();
  }

  /** Throws unless the server can answer now. */
  checkAnswering(): void {
    this.checkNotStopped();
    if (this.state !== 'running') this.#refuse();
  }

  #refuse(): never {
    throw new TestingError('WRONG_STATE', `${this.host}:${this.port} is ${this.state}`);
  }

  resume(): void {
    this.checkNotStopped();
    this.machine.resume();
  }

  delay(duration: Duration): void {
    this.checkNotStopped();
    const delayMs = durationMs(duration);
    if (delayMs > DELAY_MS_MAX) {
      throw new TypeError(
        'a delay can be 10 seconds at most: pause() has a server not answer at all',
      );
    }
    this.parts.clockwork.setDelay(this.parts.index, delayMs);
  }

  /** Notes the configuration that {@link recover} returns to. */
  noteConfig(): void {
    this.#firstConfig = [...this.machine.server.config.entries()];
  }

  /** Ends the faults of this server, and undoes CONFIG SET. */
  async recover(): Promise<void> {
    this.delay(0);
    this.resume();
    if (this.state === 'down') await this.restart();
    const { config } = this.machine.server;
    const current = new Map(config.entries());
    // Commands change `replicaof`.
    const changed = this.#firstConfig.filter(
      ([name, value]) => current.get(name) !== value && !findDirective(name)?.fixed,
    );
    // The test may have changed the password that `call` logs in with.
    config.set(changed.filter(([name]) => name === 'requirepass'));
    if (changed.length > 0) await this.call('CONFIG', 'SET', ...changed.flat());
  }

  /** Deletes keys, functions and the RDB file. Blocked commands time out, or they would take the data of the next test. */
  async empty(): Promise<void> {
    const { server, disk } = this.machine;
    const blocked = String(await this.call('CLIENT', 'LIST')).matchAll(/^id=(\d+) .* flags=\w*b/gm);
    await this.execute([
      ['CLIENT', 'UNPAUSE'],
      ...[...blocked].map(([, id]) => ['CLIENT', 'UNBLOCK', id]),
      ...(server.replication.role === 'replica' ? [] : [['FLUSHALL'], ['FUNCTION', 'FLUSH']]),
    ]);
    disk.files.delete(server.path('dbfilename'));
  }
}
