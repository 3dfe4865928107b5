// One log of COMMANDLOG: commands that were slow, were large, or had large replies. SLOWLOG shows the first of these.

import type { Arguments } from '@slotmesh/resp';
import { latin1, latin1Bytes } from '../bytes/bytes.ts';

export type CommandLogType = 'slow' | 'large-request' | 'large-reply';

export interface CommandLogEntry {
  readonly id: number;
  readonly unixSeconds: number;
  /** Microseconds in the slow log, bytes in the others. */
  readonly value: number;
  readonly args: readonly Uint8Array[];
  readonly address: string;
  readonly name: string;
}

export class CommandLog {
  #entries: CommandLogEntry[] = [];
  #nextId = 0;

  get length(): number {
    return this.#entries.length;
  }

  /** The latest entry first. */
  entries(count: number): readonly CommandLogEntry[] {
    return this.#entries.slice(0, count);
  }

  add(entry: Omit<CommandLogEntry, 'id'>, limit: number): void {
    if (limit === 0) return;
    this.#entries.unshift({ id: this.#nextId++, ...entry });
    if (this.#entries.length > limit) this.#entries.length = limit;
  }

  clear(): void {
    this.#entries = [];
  }
}

interface ArgumentLimits {
  readonly slowArgumentsMax: number;
  readonly slowArgumentBytesMax: number;
}

/** What is kept of arguments; `isSecret` tells which are left out. */
export function shortened(
  args: Arguments,
  { slowArgumentsMax, slowArgumentBytesMax }: ArgumentLimits,
  isSecret: (i: number) => boolean,
): readonly Uint8Array[] {
  const { buffer, starts, ends, count } = args;
  const kept: Uint8Array[] = [];
  const shown = count > slowArgumentsMax ? slowArgumentsMax - 1 : count;
  for (let i = 0; i < shown; i++) {
    const more = ends[i] - starts[i] - slowArgumentBytesMax;
    if (isSecret(i)) kept.push(latin1Bytes('(redacted)'));
    else if (more <= 0) kept.push(buffer.slice(starts[i], ends[i]));
    else {
      const text = latin1(buffer, starts[i], starts[i] + slowArgumentBytesMax);
      kept.push(latin1Bytes(`${text}... (${more} more bytes)`));
    }
  }
  if (shown < count) kept.push(latin1Bytes(`... (${count - shown} more arguments)`));
  return kept;
}
