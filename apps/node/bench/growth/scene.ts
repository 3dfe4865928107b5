// One shape at one size on one kind of server: its processes, and the cost of each step.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { TestCertificates } from '../../../../scripts/testing/certificates.ts';
import { VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import {
  freeClusterPort,
  freePort,
  temporaryDirectory,
} from '../../../../scripts/testing/ports.ts';
import { Client, RefusedError } from './client.ts';
import { Program, type ProgramKind } from './program.ts';
import type { Cost, Pause } from './verdict.ts';

const POLL_MS = 20;
const WATCH_MS = 100;
/** A step that hangs uses no CPU. */
const STEP_WALL_MS_MAX = 300_000;

export interface SceneOptions {
  /** The built checkout whose programs run. */
  readonly checkout: string;
  /** The nodes are Valkey's, and clients reach them without a proxy. */
  readonly isPeer: boolean;
  readonly certificates: TestCertificates;
  /** The CPU time after which a step is given up. */
  readonly cpuMsMax: (step: string) => number;
}

/** A node in cluster mode. `program` and `client` change when it restarts. */
export interface SceneNode {
  readonly id: string;
  readonly port: number;
  readonly tlsPort: number;
  readonly args: readonly (string | number)[];
  program: Program;
  client: Client;
}

export class Scene {
  readonly costs = new Map<string, Cost>();
  readonly #options: SceneOptions;
  readonly #folder = temporaryDirectory('slotmesh-growth-');
  readonly #programs: Program[] = [];
  readonly #clients: Client[] = [];
  /** Rejects when a process dies, or a step is given up. */
  readonly #failure: Promise<never>;
  #fail: (reason: string) => void = () => undefined;
  #isClosed = false;

  constructor(options: SceneOptions) {
    this.#options = options;
    this.#failure = new Promise((_, reject) => {
      this.#fail = (reason) => reject(new Error(reason));
    });
    this.#failure.catch(() => undefined);
  }

  get isPeer(): boolean {
    return this.#options.isPeer;
  }

  /** Plays the steps until one fails. Ends all processes. */
  async play(steps: () => Promise<void>): Promise<void> {
    const watch = setInterval(() => this.#read(), WATCH_MS);
    try {
      await Promise.race([steps(), this.#failure]);
    } catch (error) {
      // A connection closes before the end of its process is reported, and that explains more.
      const cause = await Promise.race([this.#failure, delay(1000, error)]).catch((e) => e);
      const unfinished = [...this.costs].find(([, cost]) => cost.failure === '');
      this.costs.set(unfinished?.[0] ?? 'between the steps', failed((cause as Error).message));
    } finally {
      this.#isClosed = true;
      clearInterval(watch);
      for (const client of this.#clients) client.close();
      await Promise.all(this.#programs.map((program) => program.stop()));
      await this.#folder.remove();
    }
  }

  /** Measures a step. After an error reply the scene continues. `isBackground`: it must not pause the nodes. */
  async step(name: string, work: () => Promise<unknown>, isBackground = false): Promise<void> {
    await this.#takePauses();
    for (const program of this.#programs) {
      program.resetPeak();
      program.stepsBegun++;
    }
    const ended = this.#programs.filter(({ isRunning }) => !isRunning);
    const [beforeMs, startMs] = [this.#read(), performance.now()];
    const limitMs = this.#options.cpuMsMax(name);
    const watch = setInterval(() => {
      if (this.#read() - beforeMs > limitMs) {
        this.#fail(`given up after ${Math.round(limitMs / 1000)} s of CPU`);
      } else if (performance.now() - startMs > STEP_WALL_MS_MAX) this.#fail('it does not end');
    }, WATCH_MS);
    this.costs.set(name, failed(''));
    try {
      await Promise.race([work(), this.#failure]);
      const cpuMs = this.#read() - beforeMs;
      const used = this.#programs.filter((one) => !ended.includes(one));
      const peakBytes = Math.max(0, ...used.map((one) => one.peakBytes - one.idleBytes));
      const pauses = await this.#takePauses();
      this.costs.set(name, { cpuMs, peakBytes, pauses, isBackground, failure: null });
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      this.costs.set(name, failed(error.message));
    } finally {
      clearInterval(watch);
    }
  }

  /** Asks until the answer is true. An error counts as false. */
  async until(look: () => Promise<boolean>): Promise<void> {
    while (!(await look().catch(() => false))) {
      if (this.#isClosed) throw new Error('the scene has ended');
      await delay(POLL_MS);
    }
  }

  path(name: string): string {
    return join(this.#folder.path, name);
  }

  async connect(port: number, isTls = false): Promise<Client> {
    const ca = isTls ? this.#options.certificates.client.ca : undefined;
    const client = await Client.open(port, { ca });
    this.#clients.push(client);
    return client;
  }

  /** Starts the first node, with all slots. */
  async startPrimary(more: readonly string[] = []): Promise<SceneNode> {
    const node = await this.#startNode(more);
    await node.client.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16383);
    await this.untilServing(node);
    return node;
  }

  /** Starts a node without slots, and waits until it and `other` know each other. */
  async join(other: SceneNode): Promise<SceneNode> {
    const node = await this.#startNode([]);
    await node.client.call('CLUSTER', 'MEET', '127.0.0.1', other.port);
    const knows = async ({ client }: SceneNode, { id }: SceneNode): Promise<boolean> =>
      (await client.call('CLUSTER', 'NODES')).includes(id);
    await this.until(async () => (await knows(node, other)) && knows(other, node));
    await this.untilServing(node);
    return node;
  }

  /** Kills a node, and starts it from its files. */
  async restart(node: SceneNode, more: readonly string[] = []): Promise<void> {
    const { idleBytes } = node.program;
    await node.program.stop();
    Object.assign(node, await this.#launchNode(node.port, [...node.args, ...more]));
    node.program.idleBytes = idleBytes;
  }

  untilServing({ client }: SceneNode): Promise<void> {
    return this.until(async () => (await client.call('CLUSTER', 'INFO')).includes('state:ok'));
  }

  /** Returns the port for clients. */
  async startProxy(node: SceneNode): Promise<number> {
    if (this.isPeer) return node.port;
    const port = await freePort();
    const args = ['--cluster', `127.0.0.1:${node.port}`, '--port', port];
    await this.#launch('server', this.#ours('proxy'), args, port);
    return port;
  }

  /** Runs the cluster tool to its end. */
  async runTool(command: string, node: SceneNode, ...args: (string | number)[]): Promise<void> {
    const all = [command, `127.0.0.1:${node.port}`, ...args];
    const failure = await this.#spawn('tool', this.#ours('cluster'), all, 0).ended;
    if (failure !== null) throw new Error(failure);
  }

  async #startNode(more: readonly string[]): Promise<SceneNode> {
    const [port, tlsPort] = [await freeClusterPort(), await freePort()];
    const dir = this.path(`${port}`);
    mkdirSync(dir);
    const directives = {
      ...{ port, dir, save: '', bind: '127.0.0.1' },
      ...{ 'tls-port': tlsPort, 'tls-auth-clients': 'no' },
      ...{ 'cluster-enabled': 'yes', 'cluster-node-timeout': 60_000 },
      'cluster-allow-replica-migration': 'no',
      ...{ 'repl-diskless-sync-delay': 0, 'repl-timeout': 300, 'busy-reply-threshold': 300_000 },
      ...(this.isPeer ? {} : { 'slotmesh-writable-delay-ms': 0 }),
    };
    const flags = Object.entries(directives).flatMap(([name, value]) => [`--${name}`, value]);
    const args = [...flags, ...this.#options.certificates.serverFlags, ...more];
    const { program, client } = await this.#launchNode(port, args);
    return { id: await client.call('CLUSTER', 'MYID'), port, tlsPort, args, program, client };
  }

  #launchNode(port: number, args: readonly (string | number)[]): Promise<Launched> {
    if (this.isPeer) return this.#launch('valkey', VALKEY_9.command, args, port);
    return this.#launch('server', this.#ours('node'), args, port);
  }

  async #launch(...how: ProgramArguments): Promise<Launched> {
    const program = this.#spawn(...how);
    await this.until(async () => {
      const client = await this.connect(program.port);
      return (await client.call('DBSIZE').finally(() => client.close())) !== '';
    });
    program.resetPeak();
    program.read();
    program.idleBytes = program.peakBytes;
    return { program, client: await this.connect(program.port) };
  }

  #spawn(...how: ProgramArguments): Program {
    if (this.#isClosed) throw new Error('the scene has ended');
    const program = new Program(...how);
    this.#programs.push(program);
    program.ended.then((failure) => failure !== null && this.#fail(failure));
    return program;
  }

  #ours(app: string): string {
    return join(this.#options.checkout, 'apps', app, 'bin', `slotmesh-${app}`);
  }

  /** Returns the CPU time of all processes so far. */
  #read(): number {
    for (const program of this.#programs) program.read();
    return this.#programs.reduce((sum, { cpuMs }) => sum + cpuMs, 0);
  }

  #takePauses(): Promise<Pause[]> {
    return Promise.all(
      this.#programs.map(async (one) => ({
        ms: await one.takePauseMs(),
        stepsBegun: one.stepsBegun,
      })),
    );
  }
}

type ProgramArguments = [ProgramKind, string, readonly (string | number)[], number];
type Launched = Pick<SceneNode, 'program' | 'client'>;

/** An empty reason marks the step that is running. */
function failed(failure: string): Cost {
  return { cpuMs: 0, peakBytes: 0, pauses: [], isBackground: false, failure };
}
