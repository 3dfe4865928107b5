// The built program, started as a user would, in a folder of its own.

import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { freeClusterPort } from '../../../../scripts/testing/ports.ts';
import { WatchedProcess } from '../../../../scripts/testing/watched-process.ts';

export const PROGRAM: string = fileURLToPath(new URL('../../bin/slotmesh-node', import.meta.url));

const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

export interface StartOptions {
  readonly port?: number;
  readonly dir?: string;
  readonly input?: string;
  readonly cluster?: boolean;
  /** Options for Node.js itself. */
  readonly nodeArgs?: readonly string[];
  /** A program and its arguments that starts the node in its own place, such as `prlimit --nofile=64`. */
  readonly launcher?: readonly string[];
  /** A configuration file, before all other arguments. */
  readonly configFile?: string;
}

/** A node process: starting, running, or ended. */
export class NodeProcess extends WatchedProcess {
  readonly port: number;
  readonly dir: string;
  readonly exit = this.ended.finally(() => running.delete(this.child));

  private constructor(port: number, dir: string, args: readonly string[], options: StartOptions) {
    const { nodeArgs = [], launcher = [], input = '' } = options;
    super([...launcher, process.execPath, ...nodeArgs, PROGRAM, ...args], { cwd: dir });
    this.port = port;
    this.dir = dir;
    running.add(this.child);
    this.child.stdin?.on('error', () => undefined).end(input);
  }

  /** Runs the program with just these arguments. */
  static run(args: readonly string[], options: StartOptions = {}): NodeProcess {
    const dir = options.dir ?? mkdtempSync(join(tmpdir(), 'slotmesh-node-'));
    return new NodeProcess(0, dir, args, options);
  }

  /** Starts a node on a free port of 127.0.0.1 and waits until it is ready. `args` override the defaults. */
  static async start(
    args: readonly string[] = [],
    options: StartOptions = {},
  ): Promise<NodeProcess> {
    const dir = options.dir ?? mkdtempSync(join(tmpdir(), 'slotmesh-node-'));
    const port = options.port ?? (await freeClusterPort());
    const file = options.configFile === undefined ? [] : [options.configFile];
    const cluster = options.cluster === false ? [] : ['--cluster-enabled', 'yes'];
    const defaults = ['--port', String(port), '--bind', '127.0.0.1', '--dir', dir];
    const all = [...file, ...defaults, ...cluster, ...args];
    const node = new NodeProcess(port, dir, all, options);
    await node.logged('eady to accept connections');
    return node;
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** Standard output so far. A line can arrive later than the reply that followed it: see `logged`. */
  get log(): string {
    return this.stdout;
  }

  /** Resolves when the log has this text; rejects when the process ends without it. */
  logged(text: string): Promise<void> {
    return this.printed(text);
  }

  client(): Promise<TestClient> {
    return TestClient.open(this.port);
  }

  /** Ends it and removes its folder. */
  async discard(): Promise<void> {
    await this.end('SIGKILL');
    rmSync(this.dir, { recursive: true, force: true });
  }
}
