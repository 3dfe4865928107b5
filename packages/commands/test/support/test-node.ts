// A node without sockets: the processor over ports that tests can set and read.

import { createHash } from 'node:crypto';
import { MemoryKeyspace } from '@slotmesh/keyspace';
import { CommandDecoder, encodeCommand, ReplyWriter } from '@slotmesh/resp';
import { CommandProcessor } from '../../src/command-processor.ts';
import type { ServedCommands } from '../../src/engine/processor.ts';
import {
  type AppendOnlyPort,
  type ClusterPort,
  type ConfigSetOutcome,
  type PersistencePort,
  type Ports,
  type ReplicationPort,
  type ServerFacts,
  Session,
  type ShutdownRequest,
} from '../../src/index.ts';
import { SERVED_COMMANDS } from '../../src/served-commands.ts';

export const FACTS: ServerFacts = {
  version: '0.0.0',
  runId: 'a'.repeat(40),
  processId: 4711,
  operatingSystem: 'Linux 6.1.0 x86_64',
  runtime: 'node 22.0.0',
  architectureBits: 64,
  startedAtMs: 1_700_000_000_000,
  tcpPort: 6379,
  executable: '/usr/bin/slotmesh-node',
  configFile: '',
  hz: 10,
  clientsMax: 10_000,
  clusterConnections: 0,
  memoryResident: 12_533_760,
  systemMemory: 25_276_514_304,
  heapUsed: 5_000_000,
  heapHeld: 8_000_000,
  monotonicClock: 'POSIX clock_gettime',
  connectionsReceived: 1,
  connectionsRejected: 0,
  inputBytes: 0,
  outputBytes: 0,
  reads: 0,
  writes: 0,
  replyBufferShrinks: 0,
  replyBufferExpands: 0,
  upkeep: {
    expiryMs: 0,
    expirySlicesCut: 0,
    compactionMs: 0,
    compactedEntries: 0,
    isCompacting: false,
  },
  inputBytesPerSecond: 0,
  outputBytesPerSecond: 0,
  replicationInputBytesPerSecond: 0,
  replicationOutputBytesPerSecond: 0,
  commandsPerSecond: 0,
  cpuUserSeconds: 0.5,
  cpuSystemSeconds: 0.25,
  cpuUserSecondsMainThread: 0.5,
  cpuSystemSecondsMainThread: 0.25,
};

export interface TestNodeOptions {
  readonly cluster?: ClusterPort | null;
  readonly databases?: number;
  readonly password?: string;
  readonly debug?: 'yes' | 'no' | 'local';
  readonly replication?: ReplicationPort;
  readonly persistence?: PersistencePort;
  readonly appendOnly?: AppendOnlyPort;
  /** The capacity of the keyspace. */
  readonly segmentsMax?: number;
  readonly memoryBudgetBytes?: number;
  /** In place of those of the package. */
  readonly commands?: ServedCommands;
}

/** What a test may look at or change while it runs. */
export class TestNode {
  nowMs = 1_700_000_100_000;
  readonly config: Map<string, string> = new Map([
    ['maxmemory', '0'],
    ['maxmemory-policy', 'noeviction'],
    ['save', ''],
    ['appendonly', 'no'],
    ['notify-keyspace-events', ''],
    ['slowlog-log-slower-than', '10000'],
    ['slowlog-entry-max-argc', '32'],
    ['slowlog-entry-max-string-len', '128'],
    ['commandlog-request-larger-than', '1048576'],
    ['commandlog-reply-larger-than', '1048576'],
    ['commandlog-large-request-max-len', '128'],
    ['latency-monitor-threshold', '0'],
  ]);
  /** The clock that commands are timed with. */
  monotonicUs: () => number = () => 0;
  /** Tasks for later turns. */
  readonly later: (() => void)[] = [];
  /** What the ports were asked to do, in order. */
  readonly calls: string[] = [];
  readonly keyspace: MemoryKeyspace;
  readonly processor: CommandProcessor;
  readonly ports: Ports;
  #nextId = 1;
  #seed = 1;

  constructor(options: TestNodeOptions = {}) {
    const { cluster = null, password, debug = 'no' } = options;
    this.keyspace = new MemoryKeyspace({
      databases: options.databases ?? (cluster === null ? 16 : 1),
      bySlot: cluster !== null,
      hashKey: { low: 1, high: 2 },
      segmentsMax: options.segmentsMax ?? Number.POSITIVE_INFINITY,
    });
    this.ports = {
      clock: {
        wallMs: () => this.nowMs,
        wallUs: () => this.nowMs * 1000 + 7,
        monotonicUs: () => this.monotonicUs(),
        startUs: () => this.monotonicUs(),
      },
      random: () => this.#random(),
      memoryBudgetBytes: options.memoryBudgetBytes,
      keyspace: this.keyspace,
      auth: {
        required: password !== undefined,
        verify: (user, given) => text(user) === 'default' && text(given) === password,
        passwordHashes: () =>
          password === undefined ? [] : [createHash('sha256').update(password).digest('hex')],
        randomBytes: (count) => new Uint8Array(count).fill(0xa5),
      },
      config: {
        entries: () => this.config,
        set: (pairs) => this.#setConfig(pairs),
        rewrite: () => ({ kind: 'noFile' }),
      },
      server: {
        facts: () => FACTS,
        shutdown: (request: ShutdownRequest) => {
          this.calls.push(`shutdown ${request.save} now=${request.now} force=${request.force}`);
          return true;
        },
        abortShutdown: () => false,
        commandThrew: ({ command, isFatal }) =>
          this.calls.push(`commandThrew ${command}${isFatal ? ', fatal' : ''}`),
        httpRequest: ({ address }) => this.calls.push(`httpRequest ${address}`),
        resetStats: () => this.calls.push('resetStats'),
        purgeMemory: () => this.calls.push('purgeMemory'),
        allocatorReport: () => 'heap: 5000000 bytes',
        later: (task) => this.later.push(task),
        scriptLogged: (level, text) => this.calls.push(`scriptLogged ${level} ${text}`),
        clientEvicted: (client) => this.calls.push(`clientEvicted ${client}`),
      },
      debug: {
        allowed: debug,
        sleep: (seconds) => this.calls.push(`sleep ${seconds}`),
        log: (line) => this.calls.push(`log ${line}`),
      },
      cluster,
      replication: options.replication ?? null,
      persistence: options.persistence ?? null,
      appendOnly: options.appendOnly ?? null,
    };
    this.processor = new CommandProcessor(
      this.ports as ConstructorParameters<typeof CommandProcessor>[0],
      undefined,
      options.commands ?? SERVED_COMMANDS,
    );
  }

  #random(): number {
    this.#seed = (Math.imul(this.#seed, 1_664_525) + 1_013_904_223) >>> 0;
    return this.#seed;
  }

  #setConfig(pairs: readonly (readonly [string, string])[]): ConfigSetOutcome {
    for (const [name] of pairs) {
      if (!this.config.has(name.toLowerCase())) return { kind: 'unknown', name };
    }
    for (const [name, value] of pairs) this.config.set(name.toLowerCase(), value);
    return { kind: 'ok' };
  }

  connect(
    options: {
      readonly isLocal?: boolean;
      readonly isTls?: boolean;
      readonly id?: number;
      readonly isPrimaryLink?: boolean;
    } = {},
  ): TestClient {
    return new TestClient(this, options.id ?? this.#nextId++, options);
  }
}

/** One connected client. */
export class TestClient {
  readonly session: Session;
  readonly #node: TestNode;
  readonly #decoder = new CommandDecoder();
  wakes = 0;
  closed = false;
  /** The processor has said that the client waits no more; what it has sent meanwhile is executed by {@link take}. */
  isResumed = false;

  constructor(
    node: TestNode,
    id: number,
    options: {
      readonly isLocal?: boolean;
      readonly isTls?: boolean;
      readonly isPrimaryLink?: boolean;
    },
  ) {
    this.#node = node;
    this.session = new Session({
      id,
      address: `127.0.0.1:${50_000 + id}`,
      localAddress: '127.0.0.1:6379',
      isLocal: options.isLocal ?? true,
      isUnixSocket: false,
      isTls: options.isTls ?? false,
      isPrimaryLink: options.isPrimaryLink ?? false,
      nowMs: node.nowMs,
      authenticated: !node.ports.auth.required,
      reply: new ReplyWriter(),
      transport: {
        wake: () => {
          this.wakes++;
        },
        flush: () => undefined,
        close: () => {
          this.closed = true;
        },
        resume: () => {
          this.isResumed = true;
        },
        inputBytes: 0,
        outputBytes: 0,
        descriptor: 8 + id,
      },
    });
    node.processor.connect(this.session);
  }

  /** Executes one command; the reply as it goes over the wire, a character per byte. */
  run(...args: (string | Uint8Array)[]): string {
    this.feed(encodeCommand(args));
    return this.take();
  }

  /** Executes the commands in a chunk of the input. */
  feed(chunk: Uint8Array): void {
    this.#decoder.push(chunk);
    this.#execute();
  }

  #execute(): void {
    const { processor } = this.#node;
    const { session } = this;
    while (processor.readBatch(session, this.#decoder, !session.authenticated)) {
      const { commands, size } = processor.batch;
      for (let i = 0; i < size; i++) processor.executePending(session, commands[i]);
    }
  }

  /** What has been written for this client since it was last looked at. */
  take(): string {
    if (this.isResumed) {
      this.isResumed = false;
      this.#execute();
    }
    const { reply } = this.session;
    let taken = '';
    while (reply.length > 0) taken += text(reply.take());
    return taken;
  }
}

export function text(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}
