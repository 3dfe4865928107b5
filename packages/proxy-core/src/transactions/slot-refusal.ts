// The reply to EXEC if a node has refused a command of a split transaction for its slot, as it refuses a script that uses an undeclared
// key of another node.
//
// One server would have run that command, so libraries do not look for its error in the array. BullMQ reads only the first element, and
// would report a flow that has lost its children. So EXEC answers one error. It begins with ERR, because clients repeat a transaction
// after errors such as MOVED, and the earlier parts have run.

import { eachElement, errorReply } from '../protocol/merge-replies.ts';
import { utf8Text } from '../runtime/bytes.ts';
import type { Transaction } from './transaction.ts';
import type { Part } from './transaction-parts.ts';

const MINUS = 0x2d;
const FOR_SLOT =
  /^(CROSSSLOT |ERR .*(access a non local key|keys that do not hash to the same slot|being moved to another node))/;
const CAUSE_BYTES_MAX = 512;
/** The error names this many parts, and this many ranges of commands in each. */
const NAMED_MAX = 8;

/** Looks at the parts of one transaction in the order in which they run. */
export class SlotRefusal {
  readonly #transaction: Transaction;
  /** The first parts that have run, and the number of all. */
  readonly #executed: Pick<Part, 'slot' | 'ranges'>[] = [];
  #executedCount = 0;
  #lastExecuted: Part | null = null;

  constructor(transaction: Transaction) {
    this.#transaction = transaction;
  }

  /** Takes the array that a part has returned. Returns the client's reply to EXEC, or null if the transaction continues. */
  check(part: Part, replies: Uint8Array): Uint8Array | null {
    let index = 0;
    for (const reply of eachElement(replies)) {
      const cause =
        reply[0] === MINUS ? utf8Text(reply.subarray(1, -2).subarray(0, CAUSE_BYTES_MAX)) : '';
      if (FOR_SLOT.test(cause)) return errorReply(this.#describe(part, index, cause));
      index++;
    }
    if (this.#executedCount++ < NAMED_MAX)
      this.#executed.push({ slot: part.slot, ranges: part.ranges });
    this.#lastExecuted = part;
    return null;
  }

  #describe(part: Part, index: number, cause: string): string {
    const names = this.#executed.map((one) => this.#nameOf(one));
    const unnamedCount = this.#executedCount - names.length;
    if (unnamedCount > 0 && this.#lastExecuted !== null) {
      names.push(`${unnamedCount} more, up to ${this.#nameOf(this.#lastExecuted)}`);
    }
    const refused = this.#transaction.commandNumberOf(stepAt(part, index));
    return [
      `ERR the transaction was split by slot, and command ${refused} was refused for its slot.`,
      names.length === 0
        ? 'No other part was executed.'
        : `Executed, and not undone: ${names.join('; ')}.`,
      `Partly executed: ${this.#nameOf(part)}. The rest was not sent. The cause: ${cause}`,
    ].join(' ');
  }

  /** Such as `commands 1-2, 5 in slot 866`. */
  #nameOf({ slot, ranges }: Pick<Part, 'slot' | 'ranges'>): string {
    const texts = ranges.slice(0, NAMED_MAX).map((range) => {
      const [first, last] = range.map((at) => this.#transaction.commandNumberOf(at));
      return first === last ? String(first) : `${first}-${last}`;
    });
    if (ranges.length > NAMED_MAX) texts.push('...');
    const list = texts.join(', ');
    return `${/^\d+$/.test(list) ? 'command' : 'commands'} ${list} in slot ${slot}`;
  }
}

/** The index in the transaction of the step with this index in the part. */
function stepAt({ ranges }: Part, index: number): number {
  let rest = index;
  for (const [first, last] of ranges) {
    if (first + rest <= last) return first + rest;
    rest -= last - first + 1;
  }
  throw new RangeError(`the part has no step ${index}`);
}
