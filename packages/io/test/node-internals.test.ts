import { Server, Socket } from 'node:net';
import { afterEach, expect, it, vi } from 'vitest';

afterEach(() => vi.restoreAllMocks());

/** The checks run once per module instance. The query makes it a module of vitest, which can be reset. */
async function unchecked() {
  vi.resetModules();
  return (await import('../src/node-internals.ts?own')).nodeInternals;
}

// If this fails on a new Node.js, everything still works, but slower.
it('finds all fast paths in this Node.js', async () => {
  const internals = await unchecked();
  expect(internals.writeConvention()).not.toBeNull();
  expect(internals.readTargetKeys()).not.toBeNull();
  expect(internals.serverHandleFactory()).not.toBeNull();
});

type Handle = Record<string, (...args: unknown[]) => unknown>;

it.each<[string, (handle: Handle, bytes: unknown) => unknown]>([
  ['without a request', (handle, bytes) => handle.writeBuffer(bytes)],
  ['with a third argument', (handle, bytes) => handle.writeBuffer(null, bytes, 0)],
  [
    'with another kind of request',
    (handle, bytes) => handle.writeBuffer({ oncomplete() {} }, bytes),
  ],
  ['and learns of the end in another way', (handle, bytes) => handle.writeBuffer(null, bytes)],
  ['by another method', (handle, bytes) => handle.send(bytes)],
])('leaves writes to the stream of a Node.js that writes %s', async (_, write) => {
  const internals = await unchecked();
  vi.spyOn(Socket.prototype, '_write').mockImplementation(function (this: unknown, bytes) {
    write((this as { _handle: Handle })._handle, bytes);
  });
  expect(internals.writeConvention()).toBeNull();
});

it('shares no read buffer in a Node.js whose sockets do not close their handles', async () => {
  const internals = await unchecked();
  vi.spyOn(Socket.prototype, '_destroy').mockImplementation(() => undefined);
  expect(internals.readTargetKeys()).toBeNull();
});

it('makes no handle in a Node.js whose servers do not show theirs', async () => {
  const internals = await unchecked();
  vi.spyOn(Server.prototype, 'listen').mockReturnThis();
  expect(internals.serverHandleFactory()).toBeNull();
});
