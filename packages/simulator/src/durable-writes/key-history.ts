// What clients have sent for one key and received, for as long as the promise held for its slot.

import type { Guarantees } from '../history/guarantees.ts';
import type { Verdict } from '../invariants/invariant.ts';
import type { DataType, Operation } from './data-types.ts';
import { findViolation, type Transition } from './linearizability.ts';

/** These limits keep the check fast. A write without a reply stays open for ever. */
const OPEN_WRITES_MAX = 5;
const OPEN_MAX = 8;

const STATES_SHOWN = 3;

/** One sending of an operation. */
export interface Sending {
  readonly operation: Operation;
  readonly transition: Transition;
  /** For the report: where and when it was sent. */
  readonly route: string;
  readonly sentAt: number;
  endedAt: number;
  reply: string | null;
}

export class KeyHistory {
  readonly key: string;
  readonly slot: number;
  readonly type: DataType;
  readonly #guarantees: Guarantees;
  readonly #period: number | null;
  readonly #sendings = new Set<Sending>();
  readonly #open = new Set<Sending>();
  #time = 0;
  /** The time and the number of sendings at the last verdict that found nothing. */
  #explained = '';

  constructor(key: string, slot: number, type: DataType, guarantees: Guarantees) {
    this.key = key;
    this.slot = slot;
    this.type = type;
    this.#guarantees = guarantees;
    this.#period = guarantees.periodOf(slot);
  }

  /** False once the promise has begun or ended since the key was created. */
  get isCurrent(): boolean {
    return this.#period === this.#guarantees.periodOf(this.slot);
  }

  get isJudged(): boolean {
    return this.#period !== null && this.isCurrent;
  }

  get takesWrites(): boolean {
    const writes = [...this.#open].filter(({ operation }) => operation.isWrite);
    return this.takesReads && writes.length < OPEN_WRITES_MAX;
  }

  get takesReads(): boolean {
    return this.#open.size < OPEN_MAX;
  }

  sent(operation: Operation, route: string): Sending {
    const sending: Sending = {
      ...{ operation, route, transition: operation.transition, sentAt: ++this.#time },
      ...{ endedAt: Number.POSITIVE_INFINITY, reply: null },
    };
    this.#open.add(sending);
    if (this.isJudged) this.#sendings.add(sending);
    return sending;
  }

  /** A subscriber has learned of the write, so it has taken effect by now. */
  announced(sending: Sending): void {
    if (this.isJudged) sending.endedAt = Math.min(sending.endedAt, ++this.#time);
  }

  answered(sending: Sending, reply: string): void {
    this.announced(sending);
    this.#open.delete(sending);
    if (this.isJudged) sending.reply = reply;
    else if (!sending.operation.isWrite) this.#sendings.delete(sending);
  }

  /** The reply says that nothing was executed. If that is untrue, a later read shows a value that the history lacks. */
  refused(sending: Sending): void {
    this.#open.delete(sending);
    if (this.isJudged || !sending.operation.isWrite) this.#sendings.delete(sending);
  }

  /** There will be no reply that tells what has happened. */
  abandoned(sending: Sending): void {
    if (!sending.operation.isWrite) this.refused(sending);
  }

  verdict(): Verdict {
    const version = `${this.#time} ${this.#sendings.size}`;
    const violation = version === this.#explained ? null : findViolation([...this.#sendings]);
    if (violation === null) {
      this.#explained = version;
      return null;
    }
    const { call, states } = violation;
    const shown = states.slice(0, STATES_SHOWN).map((state) => `'${state}'`);
    const outcome = call.reply === null ? 'was announced' : `got ${call.reply}`;
    const what = `${describe(call.operation)}, sent ${call.route}, ${outcome}`;
    return `no order of the operations explains this: ${what}. The key was ${shown.join(' or ')}`;
  }
}

export function describe({ commands }: Operation): string {
  const short = (word: string): string => (word.includes('\n') ? '...' : word);
  return commands.map((words) => words.map(short).join(' ')).join('; ');
}
