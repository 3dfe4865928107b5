// Runs work that is written as a generator: `yield*` stands where other code has `await`. Promises would run outside of the host's
// event loop, so virtual time could not drive them.

/** Carries out what a task has yielded. Calls `resume` with the result or `fail` with an error: once, or never to abandon the task. */
type Perform<Request, Answer> = (
  request: Request,
  resume: (answer: Answer) => void,
  fail: (error: unknown) => void,
) => void;

/** Runs a task up to its first request. `done` gets its result, and `failed` what it has thrown. */
export function runTask<Request, Result, Answer>(
  task: Generator<Request, Result, Answer>,
  perform: Perform<Request, Answer>,
  done: (result: Result) => void,
  failed: (error: unknown) => void,
): void {
  const resume = (answer: Answer): void => proceed(() => task.next(answer));
  const fail = (error: unknown): void => proceed(() => task.throw(error));
  const proceed = (next: () => IteratorResult<Request, Result>): void => {
    let step: IteratorResult<Request, Result>;
    try {
      step = next();
    } catch (error) {
      failed(error);
      return;
    }
    if (step.done) done(step.value);
    else perform(step.value, resume, fail);
  };
  proceed(() => task.next());
}
