import { expect, it } from 'vitest';
import { DirectWriter } from '../src/direct-writer.ts';
import type { StreamHandle, WriteRequest } from '../src/node-internals.ts';

/** A kernel that takes half of each write at once, and the rest before the queue is looked at. */
function slowHandle() {
  const inUse = new Set<WriteRequest>();
  const createRequest = (): WriteRequest => ({
    oncomplete: () => undefined,
    buffer: null,
    getAsyncId() {
      return inUse.has(this) ? 7 : -1;
    },
  });
  const handle: StreamHandle = {
    writeQueueSize: 0,
    writeBuffer(given) {
      const request = given ?? createRequest();
      inUse.add(request);
      return given === null ? request : 0;
    },
  };
  return { handle, inUse, createRequest };
}

it.each(['caller', 'handle'])(
  'waits for the end of a write though nothing is queued, where the %s creates the requests',
  (creator) => {
    const { handle, inUse, createRequest } = slowHandle();
    const convention = {
      createRequest: creator === 'caller' ? createRequest : null,
      idleRequest: null,
    };
    const outcomes: string[] = [];
    const listener = {
      taken: () => outcomes.push('taken'),
      failed: (code: string) => outcomes.push(code),
    };
    const writers = [0, 1].map(() => new DirectWriter(handle, convention, listener));
    for (const writer of writers) writer.write(Uint8Array.of(1));
    expect(writers.map((writer) => writer.waitingBytes)).toEqual([1, 1]);
    expect(inUse.size).toBe(2);
    for (const request of inUse) request.oncomplete(0);
    expect(outcomes).toEqual(['taken', 'taken']);
    expect(writers.map((writer) => writer.waitingBytes)).toEqual([0, 0]);
  },
);
