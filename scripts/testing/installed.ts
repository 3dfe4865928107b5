import { describe, it, type TestContext } from 'vitest';

/**
 * A `describe` whose tests need a program. Where it is missing they are skipped and the name says why; with CI=true that is a failure,
 * so that a build server cannot lose these tests unnoticed.
 */
export function describeIfInstalled(
  program: string,
  isInstalled: boolean,
  name: string,
  fn: () => void,
  howInstalled = 'by apt-get when the tests run as root',
): void {
  const missing = `${program} is not installed (it is installed ${howInstalled})`;
  if (isInstalled) {
    describe(name, fn);
  } else if (process.env.CI === 'true') {
    describe(name, () => {
      it(`needs ${program}`, () => {
        throw new Error(missing);
      });
    });
  } else {
    describe.skip(`${name} (skipped: ${missing})`, fn);
  }
}

/** The same for one test: skips the rest of it where `program` is missing, and fails it with CI=true. */
export function needProgram(
  program: string,
  isInstalled: boolean,
  skip: TestContext['skip'],
): void {
  if (isInstalled) return;
  const missing = `${program} is not installed`;
  if (process.env.CI === 'true') throw new Error(missing);
  skip(missing);
}
