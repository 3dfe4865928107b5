// The load of a large document pauses, so that the node stays responsive. A command runs the same code without pauses.

/** A computation that yields where it may pause. */
export type Steps<Result> = Generator<null, Result, undefined>;

/** The work of one step: bytes of text, or names to sort. Before V8 has optimized the code, that takes a millisecond or two. */
export const STEP_BYTES: number = 8 * 1024;
export const STEP_NAMES = 1024;

export function runToEnd<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}
