// Hot path: per item. Finds the end of an item while its bytes arrive, without decoding it. Its state is in fields, so it
// reads nothing twice, however the input is split.

import { RdbError, type RdbErrorCode } from '../errors.ts';
import { ModulePart, StringEncoding } from '../format.ts';
import type { RdbLimits } from '../limits.ts';
import { LONG_STRING_BYTES, type StringHead } from './arriving-string.ts';
import { lzfProblem } from './cursor.ts';
import type { HashTemplates } from './hash-templates.ts';
import { type Plan, Step } from './item-plans.ts';

/** The plans of the parts of a module's value, by opcode. */
const MODULE_PLANS: readonly Plan[] = (() => {
  const plans: Plan[] = [];
  plans[ModulePart.sint] = [Step.length];
  plans[ModulePart.uint] = [Step.length];
  plans[ModulePart.float] = [4];
  plans[ModulePart.double] = [8];
  plans[ModulePart.string] = [Step.string];
  return plans;
})();

/** The length is incomplete. Lengths have up to nine bytes. */
const CUT = -1;

export class ItemScanner {
  /** The position up to which the item is known. It may be behind the received bytes. */
  at = 0;
  /** The start of the item. */
  begin = 0;
  /** Offset in the whole input of the first byte of the buffer. */
  base = 0;
  /** The scanner has stopped behind the head of a long string. The caller takes the string's bytes out of the input, and clears this. */
  longString: StringHead | null = null;
  /** Stops also at the long strings of a module. */
  slicesModule = false;
  readonly #limits: RdbLimits;
  readonly #templates: HashTemplates;
  readonly #stopsAtLongStrings: boolean;
  /** The item is a value of a module, which is returned with all its bytes. */
  #isModule = false;
  /** The current plan, the step in it, and how many repetitions of it are left. */
  #plan: Plan = [];
  #index = 0;
  #left = 0;
  /** The same for the plans around it. */
  readonly #outer: { readonly plan: Plan; readonly index: number; readonly left: number }[] = [];
  #elements = 0;
  /** The result of `#length`. If it is negative, the encoding of a string. */
  #value = 0;

  constructor(limits: RdbLimits, stopsAtLongStrings: boolean, templates: HashTemplates) {
    this.#templates = templates;
    this.#stopsAtLongStrings = stopsAtLongStrings;
    this.#limits = limits;
  }

  /** Starts an item at `begin`, of which the first `known` bytes were read already. */
  start(plan: Plan, begin: number, known: number): void {
    this.begin = begin;
    this.at = begin + known;
    this.#elements = 0;
    this.#isModule = false;
    this.#plan = plan;
    this.#index = 0;
    this.#left = 1;
  }

  /** Adjusts all positions after the input's bytes have moved. */
  moveDown(count: number): void {
    this.at -= count;
    this.begin -= count;
    this.base += count;
  }

  /** Continues up to `end`. Returns true if the item is complete; then it ends at `at`. */
  run(bytes: Uint8Array, end: number): boolean {
    for (;;) {
      if (this.at > end || this.longString !== null) return false;
      const plan = this.#plan;
      const index = this.#index;
      if (index === plan.length) {
        if (--this.#left > 0) this.#index = 0;
        else if (this.#outer.length === 0) return true;
        else this.#leave();
        continue;
      }
      const step = plan[index];
      if (typeof step === 'number') {
        if (step > 0) this.at += step;
        else if (!this.#step(step, bytes, end)) return false;
        if (step !== Step.moduleParts) this.#index = index + 1;
        if (this.at - this.begin > this.#limits.valueBytesMax) {
          this.#fail('TOO_LARGE', `an item is longer than ${this.#limits.valueBytesMax} bytes`);
        }
        continue;
      }
      const next = this.#length(bytes, this.at, end);
      if (next === CUT) return false;
      if (step.isByTemplate) this.#value = this.#templates.countOf(this.#value);
      const count = this.#count();
      this.at = next;
      this.#index = index + 1;
      if (count > 0) this.#enter(step.each, count);
    }
  }

  #step(step: number, bytes: Uint8Array, end: number): boolean {
    switch (step) {
      case Step.string:
        return this.#string(bytes, end);
      case Step.length: {
        const next = this.#length(bytes, this.at, end);
        if (next === CUT) return false;
        if (this.#value < 0) this.#fail('BAD_LENGTH', 'a string encoding in place of a length');
        this.at = next;
        return true;
      }
      case Step.textDouble: {
        if (this.at === end) return false;
        const length = bytes[this.at];
        this.at += length < 253 ? 1 + length : 1;
        return true;
      }
      default:
        return this.#modulePart(bytes, end);
    }
  }

  #string(bytes: Uint8Array, end: number): boolean {
    let next = this.#length(bytes, this.at, end);
    if (next === CUT) return false;
    let length = this.#value;
    if (length >= 0) {
      this.#checkLength(length);
      this.at = next + length;
      if (length > LONG_STRING_BYTES)
        this.#stopAt({ length, storedBytes: length, isCompressed: false });
      return true;
    }
    const encoding = -1 - length;
    if (encoding !== StringEncoding.lzf) {
      if (encoding > StringEncoding.lzf) {
        this.#fail('BAD_LENGTH', `unknown string encoding ${encoding}`);
      }
      this.at = next + (1 << encoding);
      return true;
    }
    next = this.#length(bytes, next, end);
    if (next === CUT) return false;
    const packed = this.#value;
    next = this.#length(bytes, next, end);
    if (next === CUT) return false;
    length = this.#value;
    if (packed < 0 || length < 0)
      this.#fail('BAD_LENGTH', 'a compressed string has invalid lengths');
    const problem = lzfProblem(packed, length);
    if (problem !== null) this.#fail('BAD_STRING', problem);
    this.#checkLength(length);
    this.at = next + packed;
    if (length > LONG_STRING_BYTES)
      this.#stopAt({ length, storedBytes: packed, isCompressed: true });
    return true;
  }

  /** Goes back to the first stored byte of a long string. These bytes still count for the size of the item. */
  #stopAt(string: StringHead): void {
    if (!this.#stopsAtLongStrings || this.#isModule) return;
    this.longString = string;
    this.at -= string.storedBytes;
    this.begin -= string.storedBytes;
  }

  /** Reads one part of a module's value. The end mark ends the step. */
  #modulePart(bytes: Uint8Array, end: number): boolean {
    const next = this.#length(bytes, this.at, end);
    if (next === CUT) return false;
    this.#isModule = !this.slicesModule;
    const opcode = this.#value;
    const plan = MODULE_PLANS[opcode];
    if (opcode !== ModulePart.end && plan === undefined) {
      this.#fail('UNKNOWN_OPCODE', `unknown part ${opcode} of a module's value`);
    }
    this.at = next;
    if (opcode === ModulePart.end) {
      this.#index++;
      return true;
    }
    if (++this.#elements > this.#limits.elementsMax) this.#tooMany();
    this.#enter(plan, 1);
    return true;
  }

  #enter(plan: Plan, times: number): void {
    this.#outer.push({ plan: this.#plan, index: this.#index, left: this.#left });
    this.#plan = plan;
    this.#index = 0;
    this.#left = times;
  }

  #leave(): void {
    const { plan, index, left } = this.#outer.pop()!;
    this.#plan = plan;
    this.#index = index;
    this.#left = left;
  }

  #count(): number {
    const count = this.#value;
    if (count < 0) this.#fail('BAD_LENGTH', 'a string encoding in place of a count');
    this.#elements += count;
    if (this.#elements > this.#limits.elementsMax) this.#tooMany();
    return count;
  }

  #tooMany(): never {
    this.#fail('TOO_LARGE', `more than ${this.#limits.elementsMax} elements`);
  }

  #checkLength(length: number): void {
    const { stringBytesMax } = this.#limits;
    if (length <= stringBytesMax) return;
    this.#fail('TOO_LARGE', `a string of ${length} bytes exceeds the limit of ${stringBytesMax}`);
  }

  /** Reads a length at `at` and returns its end. Numbers above 2^53 need not be exact here. */
  #length(bytes: Uint8Array, at: number, end: number): number {
    if (at >= end) return CUT;
    const first = bytes[at];
    if (first < 0x40) {
      this.#value = first;
      return at + 1;
    }
    if (first >= 0xc0) {
      this.#value = -1 - (first & 0x3f);
      return at + 1;
    }
    const size = first < 0x80 ? 2 : first === 0x80 ? 5 : 9;
    if (first > 0x81)
      this.#fail('BAD_LENGTH', `a length cannot begin with 0x${first.toString(16)}`);
    if (at + size > end) return CUT;
    let value = size === 2 ? first & 0x3f : 0;
    for (let i = 1; i < size; i++) value = value * 256 + bytes[at + i];
    this.#value = value;
    return at + size;
  }

  #fail(code: RdbErrorCode, reason: string): never {
    throw new RdbError(code, this.base + this.at, reason);
  }
}
