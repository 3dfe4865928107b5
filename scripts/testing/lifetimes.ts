// Servers, clients and folders that end with their test, or with their `describe`. The newest ends first, and after the hooks of `afterEach`.

import { afterAll, onTestFinished } from 'vitest';
import { temporaryDirectory } from './ports.ts';

/** `discard` is last, because in a client library it sends a command. */
const ENDINGS = ['dispose', 'stop', 'disconnect', 'close', 'discard'] as const;
type Ending = (typeof ENDINGS)[number];
type Endable = { [Name in Ending]: Record<Name, () => unknown> }[Ending];

/** Ends a resource after the running test, which must not be concurrent. Calls the first method of `ENDINGS` that it has. */
export function forTest<Resource extends Endable>(resource: Resource): Resource {
  const methods: Partial<Record<Ending, () => unknown>> = resource;
  const ending = ENDINGS.find((name) => name in methods)!;
  onTestFinished(async () => void (await methods[ending]!()));
  return resource;
}

/** An empty folder for the running test. */
export function testFolder(): string {
  const { path, remove } = temporaryDirectory();
  onTestFinished(remove);
  return path;
}

/** An empty folder for the tests of a file or a `describe`. */
export function useFolder(prefix?: string): string {
  const { path, remove } = temporaryDirectory(prefix);
  afterAll(remove);
  return path;
}
