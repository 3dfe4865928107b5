// A command that runs later, such as that of a blocked client, keeps a copy of its bytes: the input is gone by then.

import { writeBytes } from '@slotmesh/arena';
import type { Arguments } from '@slotmesh/resp';

/** The arguments of one command, in memory of their own. */
export class KeptArguments implements Arguments {
  readonly count: number;
  readonly buffer: Uint8Array;
  readonly starts: Int32Array;
  readonly ends: Int32Array;
  /** For an owner that limits the wait. Monotonic. */
  waitsSinceUs: number | null = null;

  constructor(args: Arguments) {
    const { count } = args;
    this.count = count;
    this.starts = new Int32Array(count);
    this.ends = new Int32Array(count);
    let length = 0;
    for (let i = 0; i < count; i++) {
      this.starts[i] = length;
      length += args.ends[i] - args.starts[i];
      this.ends[i] = length;
    }
    this.buffer = new Uint8Array(length);
    for (let i = 0; i < count; i++) {
      writeBytes(this.buffer, this.starts[i], args.buffer, args.starts[i], args.ends[i]);
    }
  }
}
