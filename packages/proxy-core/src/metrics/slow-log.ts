// Commands that took long from their arrival to the reply of the node.

import { CommandDecoder } from '@slotmesh/resp';
import type { RoutedRequest } from '@slotmesh/router';
import { concatBytes, utf8Bytes } from '../runtime/bytes.ts';
import type { HostTime } from '../runtime/host.ts';

/** Longer commands and arguments are cut, as in Redis. */
const ARGUMENTS_MAX = 32;
const ARGUMENT_BYTES_MAX = 128;

/** One slow command. */
export interface SlowCommand {
  /** When it was added, in microseconds of Unix time, or a little more. So ids grow in all workers, and after a restart. */
  readonly id: number;
  readonly unixSeconds: number;
  readonly durationUs: number;
  readonly args: readonly Uint8Array[];
  /** The node that has executed it: `host:port`. */
  readonly node: string;
}

/** The last slow commands. */
export class SlowLog {
  /** The newest first. */
  entries: SlowCommand[] = [];
  readonly #time: HostTime;
  #lastId = 0;

  constructor(time: HostTime) {
    this.#time = time;
  }

  add(request: RoutedRequest, durationMs: number, node: string, entriesMax: number): void {
    const unixMs = this.#time.wallMs();
    this.#lastId = Math.max(this.#lastId + 1, unixMs * 1000);
    this.entries.unshift({
      id: this.#lastId,
      unixSeconds: Math.floor(unixMs / 1000),
      durationUs: Math.round(durationMs * 1000),
      args: shortened(request),
      node,
    });
    if (this.entries.length > entriesMax) this.entries.length = entriesMax;
  }
}

function shortened({ bytes, start, end }: RoutedRequest): Uint8Array[] {
  const decoder = new CommandDecoder();
  decoder.push(bytes.subarray(start, end));
  decoder.next();
  const { buffer, starts, ends, count } = decoder;
  const args: Uint8Array[] = [];
  for (let i = 0; i < Math.min(count, ARGUMENTS_MAX); i++) {
    const length = ends[i] - starts[i];
    const hidden = length - ARGUMENT_BYTES_MAX;
    const shown = buffer.slice(starts[i], hidden > 0 ? starts[i] + ARGUMENT_BYTES_MAX : ends[i]);
    args.push(hidden > 0 ? concatBytes([shown, utf8Bytes(`... (${hidden} more bytes)`)]) : shown);
  }
  if (count > ARGUMENTS_MAX) {
    args[ARGUMENTS_MAX - 1] = utf8Bytes(`... (${count - ARGUMENTS_MAX + 1} more arguments)`);
  }
  return args;
}
