// What every host has to do, whatever it is made of: the tests of each host run this suite.

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type {
  ByteSource,
  Connection,
  ConnectionHandler,
  FileFailure,
  Host,
  PieceReader,
} from '../../src/runtime/host.ts';
import { testFolders } from './folders-suite.ts';

export interface HostUnderTest {
  readonly host: Host;
  /** The machine's address, on which its services can be reached. */
  readonly address: string;
  /** A free port. */
  readonly port: number;
  /** An absolute path to a folder that is empty. */
  readonly directory: string;
  /** Lets the host work until something is true. */
  until(isTrue: () => boolean): Promise<void>;
  remove(): Promise<void>;
}

const bytesOf = (text: string) => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array | null) =>
  bytes === null ? null : new TextDecoder().decode(bytes);

export function testHost(name: string, create: () => Promise<HostUnderTest>): void {
  describe(`${name} as a host`, () => {
    let test: HostUnderTest;
    beforeEach(async () => {
      test = await create();
    });
    afterEach(() => test.remove());

    testTime(() => test);
    testFiles(() => test);
    testFolders(() => test);
    testNetwork(() => test);
  });
}

function testTime(get: () => HostUnderTest): void {
  it('runs tasks in later turns, in their order, and timers at their time', async () => {
    const { host, until } = get();
    const { time } = host;
    const events: string[] = [];
    const startedMs = time.monotonicMs();
    time.after(20, () => events.push('timer'));
    time.after(10, () => events.push('cancelled')).cancel();
    time.soon(() => events.push('first'));
    time.soon(() => events.push('second'));
    expect(events).toEqual([]);
    await until(() => events.length === 3);
    expect(events).toEqual(['first', 'second', 'timer']);
    expect(time.monotonicMs() - startedMs).toBeGreaterThanOrEqual(19);
    expect(host.randomBytes(16)).toHaveLength(16);
    expect(host.randomBytes(16)).not.toEqual(host.randomBytes(16));
  });
}

function testFiles(get: () => HostUnderTest): void {
  /** Content that comes in pieces of one buffer, and fails at the end if it is to. */
  class Pieces implements ByteSource {
    readonly #texts: (string | Error)[];
    readonly #buffer = new Uint8Array(100);
    closed = 0;
    constructor(...texts: (string | Error)[]) {
      this.#texts = texts;
    }
    next(): Uint8Array | null {
      const text = this.#texts.shift();
      if (text instanceof Error) throw text;
      if (text === undefined) return null;
      this.#buffer.set(bytesOf(text));
      return this.#buffer.subarray(0, text.length);
    }
    close(): void {
      this.closed++;
    }
  }

  async function replaced(
    path: string,
    content: Uint8Array | ByteSource,
    previousPath?: string,
  ): Promise<FileFailure | null> {
    const { host, until } = get();
    let outcome: FileFailure | null | undefined;
    const done = (failure: FileFailure | null): void => {
      outcome = failure;
    };
    host.files.replace(path, content, done, previousPath === undefined ? {} : { previousPath });
    expect(outcome).toBeUndefined();
    await until(() => outcome !== undefined);
    return outcome ?? null;
  }

  /** Everything that a reader gives. */
  async function contentOf(reader: PieceReader): Promise<string> {
    const pieces: Uint8Array[] = [];
    let isOver = false;
    const take = (piece: Uint8Array | null, failure: unknown): void => {
      expect(failure).toBeNull();
      if (piece === null) {
        isOver = true;
        return;
      }
      pieces.push(piece);
      reader.next(take);
    };
    reader.next(take);
    expect(pieces).toEqual([]);
    await get().until(() => isOver);
    return Buffer.concat(pieces).toString();
  }

  it('replaces files, and keeps the old content where it is told to', async () => {
    const { host, directory } = get();
    const { files } = host;
    const path = files.resolve(directory, 'state');
    const previousPath = `${path}.bak`;
    expect(files.read(path)).toBeNull();
    expect(files.open(path)).toBeNull();
    expect(await replaced(path, bytesOf('one'), previousPath)).toBeNull();
    expect([textOf(files.read(path)), files.read(previousPath)]).toEqual(['one', null]);
    expect(await replaced(path, bytesOf('two'), previousPath)).toBeNull();
    expect([textOf(files.read(path)), textOf(files.read(previousPath))]).toEqual(['two', 'one']);
    files.replaceNow(path, bytesOf('three'));
    expect(textOf(files.read(path))).toBe('three');
    expect(files.resolve(directory, path)).toBe(path);
  });

  it('writes content that is made meanwhile, and keeps the old one if that fails', async () => {
    const { host, directory } = get();
    const path = host.files.resolve(directory, 'data');
    const good = new Pieces('one, ', '', 'two');
    expect(await replaced(path, good)).toBeNull();
    expect(textOf(host.files.read(path))).toBe('one, two');
    const reason = new Error('cancelled');
    const bad = new Pieces('three', reason);
    expect(await replaced(path, bad)).toBe(reason);
    expect(textOf(host.files.read(path))).toBe('one, two');
    expect([good.closed, bad.closed]).toEqual([1, 1]);
  });

  it('reads files piece by piece', async () => {
    const { host, directory, until } = get();
    const path = host.files.resolve(directory, 'data');
    const text = '0123456789'.repeat(50_000);
    host.files.replaceNow(path, bytesOf(text));
    const reader = host.files.open(path);
    expect(reader?.sizeBytes).toBe(text.length);
    expect((await contentOf(reader as PieceReader)) === text).toBe(true);
    reader?.close();
    const closed = host.files.open(path);
    closed?.next(() => expect.fail('it was closed'));
    closed?.close();
    let isLater = false;
    host.time.after(20, () => {
      isLater = true;
    });
    await until(() => isLater);
  });

  it('keeps a snapshot in a temporary file', async () => {
    const { host, directory, until } = get();
    const path = host.files.resolve(directory, 'data');
    const file = host.files.temporary(path);
    for (let i = 0; i < 10; i++) file.write(bytesOf(String(i).repeat(50_000)));
    let isWritten = false;
    file.whenWritten((failure) => {
      expect(failure).toBeNull();
      isWritten = true;
    });
    expect(isWritten).toBe(false);
    await until(() => isWritten);
    expect(file.unwrittenBytes).toBe(0);
    const content = await contentOf(file.read());
    expect([content.length, content[0], content.at(-1)]).toEqual([500_000, '0', '9']);
    file.whenWritten(() => expect.fail('it was closed'));
    file.close();
    expect(host.files.read(path)).toBeNull();
  });

  it('reads a temporary file back in one step', async () => {
    const { host, directory } = get();
    const file = host.files.temporary(host.files.resolve(directory, 'data'));
    const failures = [];
    const bytes = new Uint8Array(5);
    file.write(bytesOf('he'));
    file.write(bytesOf('llo'));
    file.whenWritten(() => file.readInto(bytes, (failure) => failures.push(failure)));
    await get().until(() => failures.length > 0);
    file.close();
    expect([failures, [...bytes]]).toEqual([[null], [...bytesOf('hello')]]);
  });

  it('locks files', () => {
    const { host, directory } = get();
    const path = host.files.resolve(directory, 'nodes.conf');
    const lock = host.files.lock(path);
    expect(() => host.files.lock(path)).toThrow(
      expect.objectContaining({ code: 'LOCKED', holderPid: expect.any(Number) }),
    );
    lock.release();
    host.files.lock(path).release();
  });
}

function testNetwork(get: () => HostUnderTest): void {
  /** One end of a connection, with what its handler was told. */
  class End implements ConnectionHandler {
    connection!: Connection;
    received = '';
    readonly events: string[] = [];
    onOpened(): void {
      this.events.push('opened');
    }
    onData(chunk: Uint8Array): void {
      this.received += textOf(chunk);
    }
    onFinished(): void {
      this.events.push('finished');
    }
    onDrained(): void {
      this.events.push('drained');
    }
    onClosed(): void {
      this.events.push('closed');
    }
    write(text: string): void {
      this.connection.write(bytesOf(text));
    }
  }

  /** Both ends of a connection, which is open. */
  async function connected(): Promise<[client: End, server: End]> {
    const { host, address, port, until } = get();
    const server = new End();
    const accept = (connection: Connection): End => {
      server.connection = connection;
      return server;
    };
    expect(host.network.listen([{ kind: 'clients', port, accept }])).toBeNull();
    const client = new End();
    client.connection = host.network.connect({ host: address, port }, client);
    client.write('hello');
    expect(client.events).toEqual([]);
    await until(() => client.events.length > 0 && server.received !== '');
    expect([client.events[0], server.received]).toEqual(['opened', 'hello']);
    return [client, server];
  }

  it('connects to a service, and carries bytes both ways', async () => {
    const { address, port, until } = get();
    const [client, server] = await connected();
    server.write('one, ');
    server.write('two');
    await until(() => client.received.length === 8);
    expect(client.received).toBe('one, two');
    expect(server.connection.localPort).toBe(port);
    expect(server.connection.remoteAddress).toBe(address);
    expect(server.connection.remotePort).toBe(client.connection.localPort);
    client.connection.destroy();
    expect(client.events).not.toContain('closed');
    // All that TCP tells the other side is that nothing more will come.
    await until(() => server.events.length > 0);
    server.connection.end();
    await until(() => client.events.includes('closed') && server.events.includes('closed'));
  });

  it('tells a writer what the other side has not taken', async () => {
    const { until } = get();
    const [client, server] = await connected();
    // The first write of a process may go another way than those that follow.
    server.write('!');
    await until(() => client.received === '!');
    client.connection.pause();
    const long = 'x'.repeat(20_000_000);
    server.write(long);
    await until(() => server.connection.unsentBytes > 0);
    client.connection.resume();
    await until(() => server.events.includes('drained'));
    expect(server.connection.unsentBytes).toBe(0);
    await until(() => client.received.length === long.length + 1);
  });

  it('sends everything before it ends a connection, whatever the other side does', async () => {
    const { until } = get();
    const [client, server] = await connected();
    server.write('the last words');
    server.connection.end();
    server.write('too late');
    await until(() => client.events.includes('finished'));
    expect(client.received).toBe('the last words');
    client.write('ignored');
    await until(() => server.events.includes('closed'));
    expect(server.received).toBe('hello');
  });

  it('closes a connection to a port on which nothing listens', async () => {
    const { host, address, port, until } = get();
    const client = new End();
    client.connection = host.network.connect({ host: address, port }, client);
    await until(() => client.events.length > 0);
    expect(client.events).toEqual(['closed']);
  });

  it('listens for the services that it was told last', async () => {
    const { host, port, address, until } = get();
    const [client, server] = await connected();
    expect(host.network.listen([])).toBeNull();
    const late = new End();
    late.connection = host.network.connect({ host: address, port }, late);
    await until(() => late.events.includes('closed'));
    client.write(', again');
    await until(() => server.received === 'hello, again');
  });
}
