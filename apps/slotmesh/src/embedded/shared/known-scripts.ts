// The scripts that this process has sent. They are in no file, so a new holder would answer EVALSHA with NOSCRIPT.

import { wordOf } from '../refusals.ts';
import type { Backend } from '../store.ts';
import type { Command } from './connection-state.ts';

/** The most recent ones are kept. A program may build a new script for each call. */
const SCRIPTS_MAX = 1000;

export class KnownScripts {
  /** Their bytes, as Latin-1. */
  readonly #bodies = new Set<string>();

  note(command: Command): void {
    const name = wordOf(command[0]);
    if (name === 'EVAL' || name === 'EVAL_RO') this.#add(command[1]);
    if (name !== 'SCRIPT') return;
    const action = wordOf(command[1]);
    if (action === 'LOAD') this.#add(command[2]);
    if (action === 'FLUSH') this.#bodies.clear();
  }

  #add(script: Command[number]): void {
    const body = Buffer.from(script).toString('latin1');
    this.#bodies.delete(body);
    this.#bodies.add(body);
    const [oldest] = this.#bodies;
    if (this.#bodies.size > SCRIPTS_MAX) this.#bodies.delete(oldest);
  }

  async loadInto(backend: Backend): Promise<void> {
    if (this.#bodies.size === 0) return;
    const connection = backend.connect('shared', () => undefined);
    const load = (body: string) => connection.call('SCRIPT', 'LOAD', Buffer.from(body, 'latin1'));
    await Promise.allSettled([...this.#bodies].map(load));
    await connection.close();
  }
}
