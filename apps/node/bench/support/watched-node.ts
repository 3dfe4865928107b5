// A node as people run it, for benches of the pauses of its event loop.

import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { setPriority } from 'node:os';
import { fileURLToPath } from 'node:url';
import { RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import {
  freeClusterPort,
  type TemporaryDirectory,
  temporaryDirectory,
} from '../../../../scripts/testing/ports.ts';

/** Times between two looks at the clock, above what was asked for. */
export interface Pauses {
  readonly longestMs: number;
  readonly p999Ms: number;
}

const PROGRAM = fileURLToPath(new URL('../../bin/slotmesh-node', import.meta.url));
const WATCH = new URL('pause-watch.mjs', import.meta.url).href;
/** The lowest priority is 19. */
const CLIENT_PRIORITY = 10;

/**
 * Lowers the priority of this process, which sends as many commands as the nodes can execute: it must not take the processors from them. Call
 * it after the nodes have started, because processes inherit the priority. Never call it in a test: it cannot be undone, and other tests share the process.
 */
export function giveWay(): void {
  setPriority(CLIENT_PRIORITY);
}

export class WatchedNode {
  readonly port: number;
  readonly pid: number;
  readonly connection: RespConnection;
  readonly #process: ChildProcess;
  readonly #directory: TemporaryDirectory;

  private constructor(
    process: ChildProcess,
    port: number,
    directory: TemporaryDirectory,
    connection: RespConnection,
  ) {
    this.#process = process;
    this.pid = process.pid ?? 0;
    this.port = port;
    this.#directory = directory;
    this.connection = connection;
  }

  /** Starts a node that owns these slots. */
  static async start(firstSlot: number, lastSlot: number): Promise<WatchedNode> {
    const port = await freeClusterPort();
    const directory = temporaryDirectory('slotmesh-bench-');
    const directives = {
      bind: '127.0.0.1',
      port,
      dir: directory.path,
      save: '',
      loglevel: 'warning',
      'cluster-enabled': 'yes',
      'slotmesh-writable-delay-ms': 0,
    };
    const args = Object.entries(directives).flatMap(([name, value]) => [`--${name}`, `${value}`]);
    const process = fork(PROGRAM, args, { execArgv: ['--import', WATCH], stdio: 'ignore' });
    await once(process, 'message'); // it is ready
    const connection = await RespConnection.open(port);
    await connection.call('CLUSTER', 'ADDSLOTSRANGE', firstSlot, lastSlot);
    return new WatchedNode(process, port, directory, connection);
  }

  /** The pauses since this was called last. */
  async pauses(): Promise<Pauses> {
    this.#process.send('pauses');
    const [pauses] = (await once(this.#process, 'message')) as [Pauses];
    return pauses;
  }

  async stop(): Promise<void> {
    this.connection.close();
    const exited = once(this.#process, 'exit');
    this.#process.kill('SIGKILL');
    await exited;
    await this.#directory.remove();
  }
}
