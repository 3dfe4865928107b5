import { once } from 'node:events';
import { existsSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { connect, createServer, Socket } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { forTest, testFolder } from '../../../scripts/testing/lifetimes.ts';
import {
  type CloseReason,
  Connection,
  type ConnectionHandler,
  type Listener,
  listenTcp,
  listenUnix,
} from '../src/index.ts';
import { nodeInternals } from '../src/node-internals.ts';
import { deferred } from './deferred.ts';

const text = (value: string): Uint8Array => new TextEncoder().encode(value);
afterEach(() => {
  vi.restoreAllMocks();
});

/** Runs the tests twice: with the private parts of Node.js, and as if all their checks had failed. */
function describeBothWays(name: string, tests: () => void): void {
  describe(name, tests);
  describe(`${name}, with the public API alone`, () => {
    beforeEach(() => {
      vi.spyOn(nodeInternals, 'writeConvention').mockReturnValue(null);
      vi.spyOn(nodeInternals, 'readTargetKeys').mockReturnValue(null);
      vi.spyOn(nodeInternals, 'serverHandleFactory').mockReturnValue(null);
    });
    tests();
  });
}

/** The server's end of a connection, with everything that its handler was told. */
class Served implements ConnectionHandler {
  readonly connection: Connection;
  received = Buffer.alloc(0);
  /** How often {@link onDrained} was called. */
  drained = 0;
  readonly #end = deferred<CloseReason>();
  readonly closed: Promise<CloseReason> = this.#end.promise;
  readonly #answer: (served: Served, chunk: Uint8Array) => void;

  constructor(connection: Connection, answer: (served: Served, chunk: Uint8Array) => void) {
    this.connection = connection;
    this.#answer = answer;
  }

  onData(chunk: Uint8Array): void {
    this.received = Buffer.concat([this.received, chunk]);
    this.#answer(this, chunk);
  }
  onDrained(): void {
    this.drained++;
  }
  onClosed(reason: CloseReason): void {
    this.#end.resolve(reason);
  }
}

/** A server that keeps what it receives; `served` resolves with its first connection. */
function serve(answer: (served: Served, chunk: Uint8Array) => void = () => undefined) {
  const first = deferred<Served>();
  const accept = (connection: Connection) => {
    const served = new Served(connection, answer);
    first.resolve(served);
    return served;
  };
  const listener = forTest(listenTcp({ host: '127.0.0.1', port: 0 }, accept));
  return { port: listener.port, served: first.promise, accept };
}

function client(target: number | string, allowHalfOpen = false): Socket {
  const place = typeof target === 'string' ? { path: target } : { port: target, host: '127.0.0.1' };
  const socket = connect({ ...place, allowHalfOpen });
  socket.on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  return socket;
}

/** Everything that arrives until the other side closes. */
function readAll(socket: Socket): Promise<string> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = [];
    socket.on('data', (chunk) => chunks.push(chunk));
    socket.on('close', () => resolve(Buffer.concat(chunks).toString()));
  });
}

function waitFor(condition: () => boolean): Promise<void> {
  return new Promise((resolve) => {
    const look = () => (condition() ? resolve() : void setImmediate(look));
    look();
  });
}

describeBothWays('an accepted connection', () => {
  it('receives, answers, and hears why it is over', async () => {
    const { port, served } = serve(({ connection }, chunk) => {
      for (const byte of chunk) connection.write(Uint8Array.of(byte));
    });
    const socket = client(port);
    let received = '';
    socket.on('data', (chunk) => {
      received += chunk;
    });
    socket.write('hello');
    await waitFor(() => received.length === 5);
    expect(received).toBe('hello');
    const { connection, closed } = await served;
    expect(connection.remoteAddress).toBe('127.0.0.1');
    expect(connection.remotePort).toBe(socket.localPort);
    expect(connection.localPort).toBe(port);
    socket.end();
    expect(await closed).toEqual({ kind: 'ended' });
  });

  it('answers what came just before the other side finished', async () => {
    const { port } = serve(({ connection }, chunk) => connection.write(Uint8Array.from(chunk)));
    const socket = client(port);
    socket.end('last words');
    expect(await readAll(socket)).toBe('last words');
  });

  it('reads a megabyte whole, beside another connection that uses the same buffer', async () => {
    const all: Served[] = [];
    const { port } = serve((served) => {
      if (!all.includes(served)) all.push(served);
    });
    const long = Buffer.from(Uint8Array.from({ length: 1 << 20 }, (_, i) => (i * 31) >> 3));
    const short = Buffer.alloc(2000, 'y');
    const [a, b] = [client(port), client(port)];
    b.write(short.subarray(0, 1000));
    a.write(long);
    b.write(short.subarray(1000));
    const total = () => all.reduce((sum, { received }) => sum + received.length, 0);
    await waitFor(() => total() === long.length + short.length);
    const [first, second] = all.map(({ received }) => received);
    const received = first.length < second.length ? [first, second] : [second, first];
    expect(received[0].equals(short)).toBe(true);
    expect(received[1].equals(long)).toBe(true);
  });

  it('is read again and again, but others that have something to read come in between', async () => {
    // By this clock the handler takes long for each chunk.
    let nowMs = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => ++nowMs);
    onTestFinished(() => clock.mockRestore());
    const chunks: Served[] = [];
    const all: Served[] = [];
    const listener = listenTcp({ host: '127.0.0.1', port: 0 }, (connection) => {
      connection.pause();
      all.push(new Served(connection, (served) => chunks.push(served)));
      return all[all.length - 1];
    });
    onTestFinished(() => listener.close());
    const long = client(listener.port);
    await waitFor(() => all.length === 1);
    const short = client(listener.port);
    await waitFor(() => all.length === 2);
    const length = 2 ** 21;
    long.write(Buffer.alloc(length));
    await new Promise<void>((resolve) => void short.write('x', () => resolve()));
    for (const { connection } of all) connection.resume();
    await waitFor(() => all[0].received.length === length);
    expect(chunks.indexOf(all[1])).toBeLessThan(2);
  });

  /** A connection whose other side does not read. */
  async function unread() {
    const { port, served } = serve();
    const socket = client(port);
    const server = await served;
    // The first write of a process goes another way than those that follow.
    server.connection.write(text('!'));
    await new Promise((resolve) => socket.once('data', resolve));
    socket.pause();
    return { socket, server, connection: server.connection };
  }

  it('says how much the system has not taken, and when it has taken everything', async () => {
    const { socket, server, connection } = await unread();
    expect(connection.unsentBytes).toBe(0);
    connection.write(new Uint8Array(20_000_000));
    const before = connection.unsentBytes;
    expect(before).toBeGreaterThan(1_000_000);
    socket.resume();
    // Output that leaves slowly is not at a standstill. The public API reports only the end of a write.
    if (nodeInternals.writeConvention() !== null) {
      await waitFor(() => connection.unsentBytes < before);
      expect(server.drained).toBe(0);
    }
    await waitFor(() => server.drained > 0);
    expect([connection.unsentBytes, server.drained]).toEqual([0, 1]);
  });

  it('keeps the order, whatever the system takes at once', async () => {
    const pieces = [3, 20_000_000, 5, 7, 1_000_000, 1].map((length, i) =>
      new Uint8Array(length).fill(97 + i),
    );
    const ending = [text('last '), new Uint8Array(10_000_000), text('words')];
    const { socket, connection, server } = await unread();
    for (const piece of pieces) connection.write(piece);
    const all = readAll(socket);
    socket.resume();
    await waitFor(() => server.drained > 0);
    for (const piece of ending) connection.write(piece);
    connection.end();
    connection.write(text('too late'));
    expect((await all) === Buffer.concat([...pieces, ...ending]).toString()).toBe(true);
    expect(await server.closed).toEqual({ kind: 'closed' });
  });

  it("ends with the system's code when a write that waits cannot be finished", async () => {
    const { socket, connection, server } = await unread();
    connection.write(new Uint8Array(20_000_000));
    socket.resetAndDestroy();
    const reason = await server.closed;
    expect(reason.kind).toBe('failed');
    expect((reason as { code: string }).code).toMatch(/^(ECONNRESET|EPIPE)$/);
    connection.write(text('more'));
  });

  it('may be destroyed while a write waits', async () => {
    const { connection, server } = await unread();
    connection.write(new Uint8Array(20_000_000));
    connection.destroy();
    connection.write(text('more'));
    expect(await server.closed).toEqual({ kind: 'closed' });
  });

  it('sends what is left when it ends, and reads no more', async () => {
    const { port, served } = serve(({ connection }) => {
      connection.write(text('bye'));
      connection.end();
    });
    const socket = client(port);
    const all = readAll(socket);
    socket.write('quit');
    expect(await all).toBe('bye');
    expect(await (await served).closed).toEqual({ kind: 'closed' });
  });

  it('is gone soon after it has ended, though the other side stays open and sends on', async () => {
    const { port, served } = serve(({ connection }) => {
      connection.write(text('bye'));
      connection.end();
    });
    const socket = client(port, true);
    socket.write('quit');
    await once(socket, 'data');
    socket.resume();
    const sending = setInterval(() => socket.write('x'), 20);
    onTestFinished(() => clearInterval(sending));
    const server = await served;
    expect(await server.closed).toEqual({ kind: 'closed' });
    expect(server.received.toString()).toBe('quit');
  });

  it('lets its handler answer what was asked for before the other side finished sending', async () => {
    const listener = listenTcp({ host: '127.0.0.1', port: 0 }, (connection) => ({
      onData: () => undefined,
      // The answer takes until a later turn.
      onFinished: () => {
        setImmediate(() => {
          connection.write(text('the answer'));
          connection.end();
        });
      },
      onClosed: () => undefined,
    }));
    onTestFinished(() => listener.close());
    const socket = client(listener.port, true);
    socket.end('a question');
    expect(await readAll(socket)).toBe('the answer');
  });

  it('reads nothing while it is paused', async () => {
    let received = 0;
    const accepted = deferred<Connection>();
    const listener = listenTcp({ host: '127.0.0.1', port: 0 }, (connection) => {
      accepted.resolve(connection);
      connection.pause();
      return {
        onData: (chunk) => {
          received += chunk.length;
        },
        onClosed: () => undefined,
      };
    });
    onTestFinished(() => listener.close());
    const socket = client(listener.port);
    const connection = await accepted.promise;
    // More than the buffers of the system hold, so a part has to wait for the reader.
    const length = 20_000_000;
    const written = new Promise((resolve) => socket.write(Buffer.alloc(length), resolve));
    // After a round trip on another connection, everything that can be read has been read.
    const echo = serve((other, chunk) => other.connection.write(Uint8Array.from(chunk)));
    const other = client(echo.port);
    other.write('?');
    await new Promise((resolve) => other.once('data', resolve));
    expect([received, socket.writableLength]).toEqual([0, length]);
    connection.resume();
    await written;
    await waitFor(() => received === length);
  });

  it('is reset: the code is in the reason', async () => {
    const { port, served } = serve();
    const socket = client(port);
    const server = await served;
    socket.resetAndDestroy();
    expect(await server.closed).toEqual({ kind: 'failed', code: 'ECONNRESET' });
  });
});

describeBothWays('an outgoing connection', () => {
  it('sends what was written before it was open', async () => {
    const { port, served } = serve();
    const opened = deferred<void>();
    const closed = deferred<CloseReason>();
    const connection = Connection.open(
      { host: '127.0.0.1', port },
      { onOpened: () => opened.resolve(), onData: () => undefined, onClosed: closed.resolve },
    );
    connection.write(text('early'));
    await opened.promise;
    const server = await served;
    await waitFor(() => server.received.length === 5);
    connection.destroy();
    expect(await closed.promise).toEqual({ kind: 'closed' });
  });

  it('says why it could not be opened', async () => {
    const closed = deferred<CloseReason>();
    const probe = createServer();
    const port = await new Promise<number>((resolve) => {
      probe.listen(0, '127.0.0.1', () => resolve((probe.address() as { port: number }).port));
    });
    await new Promise((resolve) => probe.close(resolve));
    Connection.open(
      { host: '127.0.0.1', port },
      { onData: () => undefined, onClosed: closed.resolve },
    );
    expect(await closed.promise).toEqual({ kind: 'failed', code: 'ECONNREFUSED' });
  });
});

describeBothWays('listeners', () => {
  it('name a port that is taken', async () => {
    const { port, accept } = await serve();
    expect(() => listenTcp({ host: '127.0.0.1', port }, accept)).toThrow(
      expect.objectContaining({
        name: 'ListenError',
        code: 'EADDRINUSE',
        address: `127.0.0.1:${port}`,
      }),
    );
  });

  it('open IPv4 and IPv6 on one port side by side', async () => {
    const { accept } = await serve();
    const four = forTest(listenTcp({ host: '0.0.0.0', port: 0 }, accept));
    let six: Listener | null = null;
    try {
      six = listenTcp({ host: '::', port: four.port }, accept);
    } catch (error) {
      // A machine without IPv6 says so in one of two ways.
      expect(['EAFNOSUPPORT', 'EADDRNOTAVAIL']).toContain((error as { code: string }).code);
    }
    six?.close();
  });

  it('make a unix socket with the mode asked for, in place of one that was left', async () => {
    const dir = testFolder();
    const path = join(dir, 'node.sock');
    writeFileSync(path, '');
    const { accept, served } = await serve();
    const umask = process.umask();
    const listener = await listenUnix({ path, mode: 0o770 }, accept);
    expect(process.umask()).toBe(umask);
    expect(statSync(path).mode & 0o777).toBe(0o770);
    client(path).write('over a file');
    const server = await served;
    await waitFor(() => server.received.length === 11);
    listener.close();
    await waitFor(() => !existsSync(path));
    await expect(listenUnix({ path: join(dir, 'none', 'x.sock') }, accept)).rejects.toMatchObject({
      name: 'ListenError',
    });
  });
});

describe('limits of the OS', () => {
  it.each([-1, 65_536 + 80, 1.5])('port %d is refused on both sides', async (port) => {
    const target = { host: '127.0.0.1', port };
    expect(() => listenTcp(target, serve().accept)).toThrow(/EINVAL/);
    const reason = await new Promise((onClosed) => {
      Connection.open(target, { onData: () => undefined, onClosed }).write(text('early'));
    });
    expect(reason).toEqual({ kind: 'failed', code: 'ERR_SOCKET_BAD_PORT' });
  });

  it('the path of a unix socket is not cut short', async () => {
    const dir = testFolder();
    const path = join(dir, 'é'.repeat(54));
    await expect(listenUnix({ path }, serve().accept)).rejects.toThrow(/ENAMETOOLONG/);
    expect(readdirSync(dir)).toEqual([]);
  });

  it('a keepalive time is one that the kernel accepts', async () => {
    const { port, served } = serve();
    client(port);
    const { connection } = await served;
    const setKeepAlive = vi.spyOn(Socket.prototype, 'setKeepAlive');
    connection.setKeepAlive(2 ** 31 * 1000);
    expect(setKeepAlive).toHaveBeenCalledWith(true, 32_767_000);
  });
});
