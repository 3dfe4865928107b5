// A stack overflow in the middle of an edit cannot be undone, and ends the process. So a handler that edits in an endless recursion has to
// overflow between two edits. A test of the stack takes microseconds, which is why it is made only now and then.

const EDITS_PER_TEST = 64;
/** 128 KiB: room for an edit, and for the handler's frames until the next test. */
const RESERVED_WORDS = 16 * 1024;

let words: readonly number[] | undefined;

/** To be called before each edit of a call, with their number so far. Throws a `RangeError` if the stack is nearly full. */
export function requireStack(editCount: number): void {
  if (editCount % EDITS_PER_TEST !== EDITS_PER_TEST - 1) return;
  words ??= new Array<number>(RESERVED_WORDS).fill(0);
  // The arguments of a call are pushed on the stack.
  Reflect.apply(Boolean, undefined, words);
}
