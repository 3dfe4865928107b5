// One server in memory, with a disk that the test controls, and clients that send and receive text.

import { seededRandom } from '@slotmesh/machine';
import {
  MemoryHost,
  VirtualNetwork,
  VirtualProcess,
  type VirtualSocket,
  VirtualTime,
} from '@slotmesh/memory-host';
import { Config } from '../../src/config/config.ts';
import { loadConfigText } from '../../src/config/load.ts';
import type { ConnectionHandler, Host } from '../../src/runtime/host.ts';
import { Server } from '../../src/server.ts';
import type { Started } from '../../src/server-parts.ts';
import { ControlledFiles } from './controlled-files.ts';
import { recordedLog } from './surroundings.ts';

/** The address of the server's machine. */
export const HOST = '192.0.2.10';
const LOOPBACK = '127.0.0.1';
const PORT = 6379;
const CLUSTER = `cluster-enabled yes
slotmesh-writable-delay-ms 0`;

export interface LoneServerOptions {
  /** Lines of a configuration file. */
  readonly config?: string;
  /** Where CONFIG REWRITE writes. */
  readonly configFile?: string;
  readonly isCluster?: boolean;
  /** Starts with what another server has left on its disk. */
  readonly after?: LoneServer;
}

export class LoneServer {
  readonly time = new VirtualTime();
  readonly hostTime = new VirtualProcess(this.time);
  readonly network = new VirtualNetwork(this.time, { fateOf: () => 0 });
  readonly files: ControlledFiles;
  readonly config = new Config();
  readonly server: Server;
  /** The log. */
  readonly lines: readonly string[];
  readonly #clients = new VirtualProcess(this.time);

  constructor({ config = '', configFile = '', isCluster = false, after }: LoneServerOptions = {}) {
    this.files = new ControlledFiles(this.hostTime, after?.files.disk);
    const { log, lines } = recordedLog();
    this.lines = lines;
    loadConfigText(this.config, `save ""\n${isCluster ? CLUSTER : ''}\n${config}`);
    const memory = new MemoryHost({
      process: this.hostTime,
      network: this.network,
      address: HOST,
      disk: this.files.disk,
      random: seededRandom(1),
    });
    const host: Host = {
      time: this.hostTime,
      network: memory.network,
      files: this.files,
      process: memory.process,
      randomBytes: (count) => memory.randomBytes(count),
    };
    this.server = new Server({ host, config: this.config, configFile, log });
  }

  /** A server that serves its data. */
  static running(options: LoneServerOptions = {}): LoneServer {
    const one = new LoneServer(options);
    one.start((error) => {
      if (error !== null) throw error;
    });
    if (!one.time.advanceUntil(() => one.server.state === 'running', 10_000)) {
      throw new Error(`the server has not started:\n${one.lines.join('\n')}`);
    }
    return one;
  }

  start(done: Started): void {
    this.hostTime.soon(() => this.server.start(done));
  }

  /** A client on this machine, or on another one. */
  connect(from = HOST, port = PORT): TextClient {
    return new TextClient((handler) =>
      this.network.connect(
        this.#clients,
        from,
        { host: from === HOST ? LOOPBACK : HOST, port },
        handler,
      ),
    );
  }

  /** The reply to commands, as text. */
  run(commands: string): string {
    const client = this.connect();
    client.write(`${commands}\r\n`);
    this.settle();
    client.socket.destroy();
    return client.received;
  }

  /** From now on every look at the clock takes a millisecond, so that commands seem to take long. */
  slowDown(): void {
    const { hostTime } = this;
    const monotonicMs = hostTime.monotonicMs.bind(hostTime);
    let lateMs = 0;
    hostTime.monotonicMs = () => monotonicMs() + lateMs++;
  }

  /** Lets everything happen that takes no time. */
  settle(): void {
    this.time.advance(0);
  }
}

export class TextClient implements ConnectionHandler {
  readonly socket: VirtualSocket;
  received = '';
  isClosed = false;
  /** Called after each chunk that has arrived. */
  onReceived: () => void = () => undefined;

  constructor(connect: (handler: ConnectionHandler) => VirtualSocket) {
    this.socket = connect(this);
  }

  write(text: string): void {
    this.socket.write(Buffer.from(text, 'latin1'));
  }

  onData(chunk: Uint8Array): void {
    this.received += Buffer.from(chunk).toString('latin1');
    this.onReceived();
  }

  onClosed(): void {
    this.isClosed = true;
  }
}
