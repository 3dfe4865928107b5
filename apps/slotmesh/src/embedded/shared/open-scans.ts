// The cursors that this process has got. Each holder orders its keys by its own seed, so a cursor of another holder would skip keys.
// Such a scan starts again, because a scan may return a key twice.

import { wordOf } from '../refusals.ts';
import type { Command } from './connection-state.ts';

/** The most recent ones are kept. */
const CURSORS_MAX = 1000;
const SCAN = /^[hsz]?scan$/i;

/** The index of the cursor; 0 for any other command. */
function cursorIndex([name]: Command): number {
  if (name.length > 5 || !SCAN.test(String(name))) return 0;
  return name.length === 4 ? 1 : 2;
}

export class OpenScans {
  /** By cursor: the number of the holder that has returned it. */
  readonly #holders = new Map<string, number>();
  #holder = 0;

  holderChanged(): void {
    this.#holder++;
  }

  note(command: Command, reply: unknown): void {
    if (!Array.isArray(reply) || cursorIndex(command) === 0) return;
    const cursor = String(reply[0]);
    this.#holders.delete(cursor);
    this.#holders.set(cursor, this.#holder);
    const [oldest] = this.#holders.keys();
    if (this.#holders.size > CURSORS_MAX) this.#holders.delete(oldest);
  }

  /** The command that the present holder gets. */
  current<Word extends Command[number]>(command: readonly Word[]): readonly (Word | string)[] {
    const at = cursorIndex(command);
    if (at === 0 || at >= command.length) return command;
    const isStale = (this.#holders.get(wordOf(command[at])) ?? this.#holder) !== this.#holder;
    return isStale ? (command as readonly (Word | string)[]).with(at, '0') : command;
  }
}
