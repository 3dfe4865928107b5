// Values as commands that create them, as Redis rewrites its append-only file. Each command adds few elements, so neither this server
// nor the one that executes them blocks for long.

import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { SLICE_ELEMENTS } from './slices.ts';

/** No element is added to a command that has reached this size. */
const COMMAND_BYTES = 8 * 1024;

/** The elements of a collection in their order. */
interface Elements {
  /** Selects the element at a position from 0 on. Returns false if there is none. */
  seek(index: number): boolean;
  next(): boolean;
}

/** Puts the commands for one key together. Each is valid until the next one begins. */
export class Rebuilder {
  readonly #key: Uint8Array;
  readonly #command: CommandBuffer;

  constructor(key: Uint8Array, command: CommandBuffer = new CommandBuffer()) {
    this.#key = key;
    this.#command = command;
  }

  /** Begins a command, up to its key. */
  begin(name: string, subcommand?: string): CommandBuffer {
    const command = this.#command.begin(name);
    if (subcommand !== undefined) command.word(subcommand);
    return command.bytes(this.#key, 0, this.#key.length);
  }

  /** Commands of that name with all elements. `add` adds the current one. */
  *addAll(
    name: string,
    elements: Elements,
    add: (command: CommandBuffer) => void,
  ): Generator<Arguments> {
    let index = 0;
    while (elements.seek(index)) {
      const command = this.begin(name);
      const end = index + SLICE_ELEMENTS;
      do {
        add(command);
        index++;
      } while (index < end && command.length < COMMAND_BYTES && elements.next());
      yield command;
    }
  }
}
