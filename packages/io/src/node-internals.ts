// The private parts of Node.js that this package uses, and the checks that decide whether it may. They change without notice, also
// within a major version. Each is checked once, before its first use. Where a check fails, the public API does the same work, slower.
//
// A native method aborts the process if it dislikes its arguments, so it cannot simply be tried. The checks give a socket a stand-in
// for its handle, and watch how Node.js itself calls it.

import { createServer, Socket, type SocketConstructorOpts } from 'node:net';
import { getSystemErrorName } from 'node:util';

/** One write that the kernel did not take at once. */
export interface WriteRequest {
  oncomplete: (status: number) => void;
  /** Keeps the bytes alive while they wait. */
  buffer: Uint8Array | null;
  /** -1 while no write uses the request. */
  getAsyncId(): number;
}

/** What Node.js wraps a connected socket in. */
export interface StreamHandle {
  /** Returns 0, a negative error number, or the request that it has created. */
  writeBuffer(request: WriteRequest | null, bytes: Uint8Array): number | WriteRequest;
  /** Bytes of the current write that the kernel has not taken yet. */
  readonly writeQueueSize: number;
}

/** What Node.js wraps a listening socket in. Its methods return 0 or a negative error number. */
export interface ServerHandle {
  bind(host: string, port: number): number;
  bind6(host: string, port: number, flags: number): number;
  listen(backlog: number): number;
  close(): void;
}

/**
 * How to call {@link StreamHandle.writeBuffer}. In Node.js 20 the caller passes a request. In 26.10 it passes null, and the handle
 * creates a request if it needs one.
 */
export interface WriteConvention {
  readonly createRequest: (() => WriteRequest) | null;
  /** A request that no write uses, kept for the next one. */
  idleRequest: WriteRequest | null;
}

/** The outcomes of the checks. Null means: use the public API. */
export interface NodeInternals {
  writeConvention(): WriteConvention | null;
  readTargetKeys(): ReadTargetKeys | null;
  serverHandleFactory(): (() => ServerHandle) | null;
}

export const nodeInternals: NodeInternals = {
  writeConvention: checkedOnce(checkWrites, null),
  readTargetKeys: checkedOnce(checkReadTargets, null),
  serverHandleFactory: checkedOnce(checkServerHandles, null),
};

function checkedOnce<T>(check: () => T, failed: T): () => T {
  let outcome: T | undefined;
  return () => {
    if (outcome !== undefined) return outcome;
    try {
      outcome = check();
    } catch {
      outcome = failed;
    }
    return outcome;
  };
}

interface HandleOwner {
  _handle?: unknown;
}

/** Null if the socket is closed, or has no handle of the known kind. */
export function streamHandleOf(socket: Socket): StreamHandle | null {
  const handle = (socket as HandleOwner)._handle as Partial<StreamHandle> | null | undefined;
  const isKnown =
    typeof handle?.writeBuffer === 'function' && typeof handle.writeQueueSize === 'number';
  return isKnown ? (handle as StreamHandle) : null;
}

/** The `onread` option, which Node.js documents for outgoing sockets only. */
export interface ReadTarget {
  readonly buffer: Uint8Array;
  readonly callback: (length: number) => boolean;
}

/** The properties under which a socket keeps its `onread` option. */
type ReadTargetKeys = Readonly<Record<keyof ReadTarget, symbol>>;

/** Gives an open socket the `onread` option, if Node.js allows it. */
export function setReadTarget(socket: Socket, { buffer, callback }: ReadTarget): void {
  const keys = nodeInternals.readTargetKeys();
  const handle = (socket as HandleOwner)._handle as Partial<RecordingHandle> | null | undefined;
  if (keys === null || typeof handle?.useUserBuffer !== 'function') return;
  const fields = socket as unknown as Record<symbol, unknown>;
  fields[keys.buffer] = buffer;
  fields[keys.callback] = callback;
  handle.useUserBuffer(buffer);
}

/** Stands in for a handle, and records the calls of Node.js. */
class RecordingHandle {
  readonly writeQueueSize = 0;
  readBuffer: unknown = null;
  isClosed = false;
  readonly writes: unknown[][] = [];
  /** What a write without a request returns. */
  readonly request: Partial<WriteRequest> = {};

  useUserBuffer(buffer: unknown): void {
    this.readBuffer = buffer;
  }
  readStart(): number {
    return 0;
  }
  readStop(): number {
    return 0;
  }
  writeBuffer(...args: unknown[]): unknown {
    this.writes.push(args);
    return args[0] === null ? Object.assign(this.request, { writeStatus: null }) : 0;
  }
  close(): void {
    this.isClosed = true;
  }
}

function socketWith(handle: RecordingHandle): Socket {
  const options = { handle, pauseOnCreate: true };
  return new Socket(options as SocketConstructorOpts).on('error', () => undefined);
}

function checkWrites(): WriteConvention | null {
  const handle = new RecordingHandle();
  const bytes = Buffer.of(0);
  const socket = socketWith(handle);
  socket.write(bytes);
  socket.destroy();
  const [args] = handle.writes;
  if (args?.length !== 2 || args[1] !== bytes) return null;
  const request = (args[0] ?? handle.request) as Partial<WriteRequest>;
  if (typeof request.oncomplete !== 'function') return null;
  if (args[0] === null) return { createRequest: null, idleRequest: null };
  const Request = request.constructor as new () => WriteRequest;
  const idleRequest = new Request();
  return idleRequest.getAsyncId() === -1
    ? { createRequest: () => new Request(), idleRequest }
    : null;
}

function checkReadTargets(): ReadTargetKeys | null {
  const handle = new RecordingHandle();
  const onread = { buffer: new Uint8Array(1), callback: () => true };
  const socket = new Socket({ handle, onread } as SocketConstructorOpts).on(
    'error',
    () => undefined,
  );
  const [buffers, callbacks] = [onread.buffer, onread.callback].map((value) =>
    Object.getOwnPropertySymbols(socket).filter((key) => Reflect.get(socket, key) === value),
  );
  socket.destroy();
  const isKnown = buffers.length === 1 && callbacks.length === 1 && handle.isClosed;
  return isKnown && handle.readBuffer === onread.buffer
    ? { buffer: buffers[0], callback: callbacks[0] }
    : null;
}

/** `constants.SERVER` of Node's tcp_wrap. */
const TYPE_SERVER = 1;

/** The class of TCP handles is not exported, but a listening server has an instance. */
function checkServerHandles(): (() => ServerHandle) | null {
  const sample = createServer().on('error', () => undefined);
  sample.listen({ port: 0, exclusive: true });
  const instance = (sample as HandleOwner)._handle as ServerHandle;
  sample.close();
  if (typeof instance.bind6 !== 'function') return null;
  const Handle = instance.constructor as new (type: number) => ServerHandle;
  const create = () => new Handle(TYPE_SERVER);
  return listensAtOnce(create) ? create : null;
}

/** Whether a server accepts such a handle, and a second handle reports that the port is taken. */
function listensAtOnce(create: () => ServerHandle): boolean {
  const [first, second] = [create(), create()];
  const server = createServer().on('error', () => undefined);
  try {
    if (first.bind('127.0.0.1', 0) !== 0 || first.listen(1) !== 0) return false;
    const { port } = server.listen(first).address() as { port: number };
    return getSystemErrorName(second.bind('127.0.0.1', port) || second.listen(1)) === 'EADDRINUSE';
  } finally {
    if (server.listening) server.close();
    else first.close();
    second.close();
  }
}
