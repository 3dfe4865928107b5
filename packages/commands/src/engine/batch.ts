// Hot path: commands that are read before the first of them runs; bench in bench/execute.bench.ts.

import type { Command } from '@slotmesh/command-table';
import {
  type Arguments,
  CommandArguments,
  type CommandDecoder,
  ProtocolError,
} from '@slotmesh/resp';

/** Commands of one batch. */
const BATCH_MAX = 16;
/** A batch with so many bytes is complete. When the time of the turn is over, the rest of a batch has to be copied. */
const FULL_BYTES = 2048;

/** A command that waits for its turn. What is known about it depends on its bytes alone, so nothing can make it wrong. */
export class PendingCommand extends CommandArguments {
  /** Null: there is no command of that name. */
  command: Command | null = null;
  /** The slot of its keys; -1 = the command has none, or they are in different slots. */
  slot = -1;
}

/** The next commands of one client. Its memory serves one client after the other. */
export class CommandBatch {
  size = 0;
  readonly commands: readonly PendingCommand[] = Array.from(
    { length: BATCH_MAX },
    () => new PendingCommand(),
  );

  /** Takes a command that was kept. */
  take({ count, buffer, starts, ends }: Arguments): void {
    this.size = 1;
    const [pending] = this.commands;
    pending.count = count;
    pending.buffer = buffer;
    pending.starts = starts;
    pending.ends = ends;
  }

  /** Adds a command whose bytes stay in place until it has run. */
  add({ count, buffer, starts, ends }: Arguments): void {
    const pending = this.commands[this.size++];
    if (pending.starts.length < count) {
      pending.starts = new Int32Array(count);
      pending.ends = new Int32Array(count);
    }
    pending.count = count;
    pending.buffer = buffer;
    for (let i = 0; i < count; i++) {
      pending.starts[i] = starts[i];
      pending.ends[i] = ends[i];
    }
  }

  /**
   * Reads commands, one or as many as there are up to a limit; false if there is none. If the stream breaks, the commands
   * before that come first: the decoder throws again.
   * @throws ProtocolError
   */
  read(decoder: CommandDecoder, onlyOne: boolean): boolean {
    this.size = 0;
    if (!decoder.next()) return false;
    decoder.moveTo(this.commands[this.size++]);
    if (onlyOne || !decoder.isLasting) return true;
    this.#readMore(decoder);
    return true;
  }

  #readMore(decoder: CommandDecoder): void {
    const begin = this.commands[0].starts[0];
    try {
      while (this.size < BATCH_MAX && this.#end - begin < FULL_BYTES && decoder.next()) {
        decoder.moveTo(this.commands[this.size++]);
        if (!decoder.isLasting) return;
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
  }

  /** Where the last command ends in the input. */
  get #end(): number {
    const { count, ends } = this.commands[this.size - 1];
    return ends[count - 1];
  }
}
