// Lets `toEqual` recognize equal byte arrays at once. On its own it visits each byte as a property, which takes seconds per megabyte.

import { expect } from 'vitest';

/** Leaves all other cases to vitest. */
function areEqualBytes(a: unknown, b: unknown): true | undefined {
  if (!(a instanceof Uint8Array && b instanceof Uint8Array)) return undefined;
  return (a.constructor === b.constructor && Buffer.compare(a, b) === 0) || undefined;
}

expect.addEqualityTesters([areEqualBytes]);
