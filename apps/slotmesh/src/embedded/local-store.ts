// A server that runs in this thread.

import { MemoryFiles, newDisk } from '@slotmesh/memory-host';
import { GuestNode } from '@slotmesh/node';
import { checkBackup, markAsDatabase } from '@slotmesh/node/internal';
import type { Config } from '@slotmesh/server';
import { Caller } from './caller.ts';
import { closedError } from './errors.ts';
import type { CheckedOptions, Directives, Wishes } from './options.ts';
import { startReadOnly } from './read-only.ts';
import { RelayPorts } from './relay-ports.ts';
import { ServerStream } from './server-stream.ts';
import type { ConnectionKind, Store, StoreConnection, StreamKind } from './store.ts';

/** Between two looks at streams that are still working. */
const POLL_MS = 1;

export interface StoreParts {
  /** Without symbolic links, because releases up to f5cd44a6 name their lock after the path. Null: in memory. */
  readonly folder: string | null;
  readonly options: CheckedOptions;
  readonly writeLog: (line: string) => void;
}

interface LocalParts extends StoreParts {
  /** The server's own port; 0 for a free one. */
  readonly port: number | null;
  /** In place of those of the options. */
  readonly directives?: Directives | undefined;
}

export class LocalStore implements Store {
  readonly node: GuestNode;
  readonly extensionNames: readonly string[];
  /** The directives that options or CONFIG SET have set. */
  readonly #setNames: Set<string>;
  readonly #streams = new Set<ServerStream>();
  readonly #ports = new RelayPorts(() => this.guestStream('port'));
  /** Called after CONFIG SET, before its caller has the reply. */
  onConfigSet: () => void = () => undefined;

  private constructor(node: GuestNode, { options, directives = options.directives }: LocalParts) {
    this.node = node;
    this.extensionNames = options.extensionNames;
    this.#setNames = new Set(Object.keys(directives));
    const { config } = node.server;
    for (const [name] of config.entries()) {
      config.onChange([name], () => {
        this.#setNames.add(name);
        queueMicrotask(() => this.onConfigSet());
        return null;
      });
    }
  }

  static async start(parts: LocalParts): Promise<LocalStore> {
    const { folder, options, writeLog, port, directives } = parts;
    const newConfig = (): Config => {
      const config = options.newConfig(directives);
      if (folder === null) return config;
      config.note('dir', folder);
      checkBackup(config);
      return config;
    };
    if (options.readOnly)
      return new LocalStore(await startReadOnly(newConfig, writeLog, port), parts);
    const node = new GuestNode({
      config: newConfig(),
      writeLog,
      ...(folder === null && { files: (time) => new MemoryFiles(newDisk(), time) }),
    });
    await node.start(port).catch((error: Error) => {
      throw withAdviceForPrograms(error);
    });
    if (folder !== null && node.server.appendOnly.isOn) markAsDatabase(folder, writeLog);
    return new LocalStore(node, parts);
  }

  get password(): string {
    return this.node.server.config.text('requirepass');
  }

  get isOver(): boolean {
    return this.node.server.state === 'over';
  }

  get failure(): unknown {
    return this.node.failure;
  }

  get directives(): Directives {
    const { config } = this.node.server;
    const names = new Set(this.#setNames);
    // REPLICAOF changes it without CONFIG SET, and a start refuses the empty value.
    if (config.text('replicaof') === '') names.delete('replicaof');
    else names.add('replicaof');
    return Object.fromEntries([...names].map((name) => [name, config.text(name)]));
  }

  /** How long `close` waits for earlier calls. */
  get closeMsMax(): number {
    return this.node.server.config.number('shutdown-timeout') * 1000;
  }

  connect(kind: ConnectionKind, onClosed: () => void): StoreConnection {
    return new Caller(this.node, kind, onClosed);
  }

  async stream(kind: StreamKind, isWatchBroken = false): Promise<ServerStream> {
    return (await this.guestStream(kind, isWatchBroken)).ref();
  }

  /** For a client on a socket, which decides itself whether it keeps the process alive. */
  async guestStream(kind: StreamKind, isWatchBroken = false): Promise<ServerStream> {
    if (this.node.server.state !== 'running') throw closedError('database', this.failure);
    const stream = new ServerStream(this.node, kind, isWatchBroken);
    this.#streams.add(stream);
    return stream.on('close', () => this.#streams.delete(stream));
  }

  async adopt({ directives, extensionNames }: Wishes): Promise<void> {
    const missing = extensionNames.find((name) => !this.extensionNames.includes(name));
    if (missing !== undefined) {
      throw new Error(`it is open already without the extension ${missing}, which needs a restart`);
    }
    const { config } = this.node.server;
    const changes = Object.entries(directives).filter(([name, text]) => config.text(name) !== text);
    if (changes.length === 0) return;
    const connection = this.connect('own', () => undefined);
    try {
      await connection.call('CONFIG', 'SET', ...changes.flat());
    } catch (error) {
      throw new Error(`it is open already with another config: ${(error as Error).message}`);
    } finally {
      await connection.close();
    }
  }

  async listen(port: number, keepsAlive: boolean = port !== 0): Promise<number> {
    const own = this.node.server.port;
    return own !== 0 && (port === 0 || port === own) ? own : this.#ports.listen(port, keepsAlive);
  }

  /**
   * Streams take no more commands, and get the replies to those that they have sent. A client would send them again otherwise.
   * Resolves to false if a command may have run without a reply.
   */
  async drain(): Promise<boolean> {
    this.#ports.close();
    for (const stream of this.#streams) stream.drain();
    const untilMs = performance.now() + this.closeMsMax;
    while ([...this.#streams].some((one) => one.isWorking) && performance.now() < untilMs) {
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    const { fileFailure } = this.node.server.processor.availability;
    return performance.now() < untilMs && !this.isOver && fileFailure === null;
  }

  async stop(): Promise<boolean> {
    await this.drain();
    return this.node.stop();
  }
}

/** The server advises directives that `open` refuses. */
function withAdviceForPrograms(error: Error): Error {
  const holder = /is in use by process (\d+)/.exec(error.message);
  if (holder === null) return error;
  const advice =
    'To use it from several processes or threads, give { shared: true } to every open()';
  return new Error(`it is in use by process ${holder[1]}. ${advice}`, { cause: error });
}
