// A simulated machine: a place, clocks and disks, and the server that runs there most of the time. It is the server that ships.

import type { ClusterOptions, OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import type { ClusterCore } from '@slotmesh/cluster-core/internal';
import type { SlotSet } from '@slotmesh/crc16-slots';
import { emptyDataFile, MemoryProcess, newNodeId } from '@slotmesh/memory-host';
import { type NodesConf, parseEditedNodesConf } from '@slotmesh/nodes-conf';
import type { Replication } from '@slotmesh/replication/internal';
import type { Reply } from '@slotmesh/resp';
import { latin1 } from '@slotmesh/resp';
import { type Host, Server } from '@slotmesh/server';
import type { LinkId, Topology } from '@slotmesh/topology';
import { drawLimits } from '../configuration/draws.ts';
import { NodeDisk, type RandomDiskFaults } from '../disk/node-disk.ts';
import type { VirtualDisk } from '../disk/virtual-disk.ts';
import { loneTable } from '../forming.ts';
import { type Dice, stream } from '../random.ts';
import {
  type ClientReply,
  type ClientRequest,
  type End,
  NODES_FILE,
  type NodeClock,
  type NodeData,
  type NodeDefinitions,
  type Place,
  type Position,
  type SimNode,
  type Words,
} from './contract.ts';
import { CONFIG_FILE, clusterDirectives, configOf, SECRET_FILE, secretOf } from './directives.ts';
import { KeyView } from './keys.ts';
import { machineNameOf } from './machines.ts';
import { NodeClients } from './node-clients.ts';
import { DATA_FILE, NodeFiles, NodeProcess, sliceTime } from './node-host.ts';
import type { NodeSurroundings } from './node-surroundings.ts';
import { watchNode } from './node-watcher.ts';
import { SlowWork } from './slow-work.ts';

/** A request to synchronize is shorter, also with the handshake before it. */
const PSYNC_BYTES_MAX = 1024;

/** Lines that a server logs when it has caught an exception. */
const CAUGHT = /^(Error while|BUG:)/;

/** What belongs to one life of a node. */
interface Life {
  readonly program: NodeProcess;
  readonly server: Server;
  readonly clients: NodeClients;
  readonly data: KeyView;
}

/** What a node has that an orchestrator runs. */
interface Pod {
  readonly directives: Readonly<Record<string, string>>;
  /** The answer of DNS, and how long it takes. */
  lookUp(name: string): { readonly hosts: readonly string[]; readonly delayMs: number };
}

export class SimulatedNode implements SimNode {
  readonly index: number;
  readonly clock: NodeClock;
  readonly disk: NodeDisk;
  /** Has the data file. */
  readonly dataDisk: NodeDisk;
  /** Has the append-only file. */
  readonly appendDisk: VirtualDisk;
  readonly appendFaults: RandomDiskFaults;
  place: Place;
  life = 0;
  /** When its last long script has ended. */
  workEndMs = 0;
  isUp = false;
  /** Its present or last process has loaded its files. */
  hasLoaded = false;
  isShuttingDown = false;
  /** Its last process has finished its shutdown. */
  hasStoppedCleanly = false;
  /** How often it has lost its data files. */
  fileLossCount = 0;
  source: SimNode | null = null;
  sourceIds: ReadonlySet<string> = new Set();
  /** The generations in its secret file. */
  secrets: readonly number[] = [];
  /** A lasting fault: nothing starts the node while this is set. */
  isKeptDown = false;
  pod: Pod | null = null;
  readonly disks: readonly NodeDisk[];
  /** Without cluster mode: a table in which the node owns all slots. */
  #loneTable: Topology | null;
  readonly #world: NodeSurroundings;
  #options: Partial<ClusterOptions>;
  /** The present life, or the last one. */
  #life: Life | null = null;
  #pauses = 0;
  /** Pieces of work whose time has not passed yet. Unlike a pause, nothing ends them early. */
  #works = 0;
  /** The content of nodes.conf that is certainly on the disk, and the same as a table. */
  #savedBytes: Uint8Array | null = null;
  #saved: NodesConf | null = null;

  constructor(
    world: NodeSurroundings,
    index: number,
    { place, rate }: { place: Place; rate: number },
  ) {
    const { options, after } = world;
    const newDisk = (name: string): NodeDisk => {
      const dice = stream(options.seed, `${name}/${index}`);
      return new NodeDisk({ dice, latency: options.disk, after });
    };
    this.#world = world;
    this.index = index;
    this.place = place;
    this.clock = { rate, wallOffsetMs: 0, lateMs: null };
    this.disk = newDisk('disk');
    this.dataDisk = newDisk('data disk');
    const append = newDisk('append disk');
    this.appendDisk = append.files;
    this.appendDisk.isOrdered = false;
    this.appendFaults = append.faults;
    this.disks = [this.disk, this.dataDisk, append];
    this.#options = options.cluster;
    this.#loneTable = options.standalone ? loneTable(place) : null;
  }

  // ---- the process -------------------------------------------------------------------------------------------------

  get isServing(): boolean {
    return this.isUp && this.hasLoaded;
  }

  get isPaused(): boolean {
    return this.#pauses > 0 || this.#works > 0;
  }

  start(place: Place = this.place): boolean {
    if (this.isUp) return true;
    if (this.isKeptDown) return false;
    const { options, time, network, tell, note, hash, usedSlots } = this.#world;
    this.place = place;
    this.hasLoaded = false;
    if (this.pod?.directives['cluster-enabled'] === 'no') this.#loneTable ??= loneTable(place);
    const program = new NodeProcess(time, this);
    network.processStarted(program, this);
    const saved = this.disk.read(NODES_FILE);
    // The first life begins with data that have no key yet. Later ones begin with what was saved.
    if (this.life === 0 && !options.standalone && this.pod === null) {
      const id = newNodeId(stream(options.seed, `data/${this.index}`));
      this.dataDisk.files.put(DATA_FILE, emptyDataFile(id));
    }
    const server = this.#newServer(program);
    const before = this.#life;
    this.#life = {
      ...{ program, server },
      clients: new NodeClients({ node: this, server, program, world: this.#world }),
      data: new KeyView(server, usedSlots),
    };
    let refusal: string | null = null;
    server.start((error) => {
      if (error === null) return;
      if (this.isUp && this.#life?.program === program) {
        note('firstSaveFailed', error.message, this);
        this.#end('diskFailed');
      } else refusal = error.message;
    });
    if (this.life === 0) this.dataDisk.files.put(DATA_FILE, null);
    if (refusal !== null) {
      this.#life = before;
      program.end();
      network.sockets.processEnded(program, place.host, true);
      note('startRefused', refusal, this);
      tell('stopped', this, 'startRefused');
      return false;
    }
    // An empty file stands for none.
    this.#savedBytes = saved?.length ? saved : null;
    this.#saved = null;
    this.life++;
    this.isUp = true;
    this.hasStoppedCleanly = false;
    hash.event(time.nowMs, this.index, this.life);
    tell('started', this);
    return true;
  }

  #newServer(program: NodeProcess): Server {
    const { options, codec, entries, tell, network, failed } = this.#world;
    const { index, life, place, pod } = this;
    const random = stream(options.seed, `node/${index}/${life}`);
    const { memoryBudgetBytes, streamBlockBytes } = drawLimits(options);
    const slowWork = options.workMs ? new SlowWork(options, index, program) : null;
    const host: Host = {
      time: program,
      network: {
        connect: (target, handler) => {
          const to = { ...target, host: pod?.lookUp(target.host).hosts[0] ?? target.host };
          const socket = network.sockets.connect(program, place.host, to, handler);
          const peer = socket.peer.process;
          if (socket.kind !== 'clients') return socket;
          // Migrations and questions about other copies connect to these ports too.
          const write = socket.write.bind(socket);
          const other = peer instanceof NodeProcess && peer !== program ? peer.node : null;
          const ids = new Set<string>();
          socket.write = (bytes) => {
            if (other?.isUp) ids.add(other.id);
            if (bytes.length < PSYNC_BYTES_MAX && latin1(bytes).includes('\nPSYNC\r')) {
              this.source = other;
              this.sourceIds = ids;
            }
            write(bytes);
          };
          return socket;
        },
        resolve: (name, done) => {
          const { hosts, delayMs } = pod?.lookUp(name) ?? { hosts: [name], delayMs: 0 };
          program.after(Math.ceil(delayMs), () => done(hosts));
        },
        listen: (services) => network.sockets.listen(program, place.host, services),
        certificates: { load: () => ({ kind: 'unchanged' }), facts: () => ({}) },
      },
      files: new NodeFiles({
        ...{ disk: this.disk, dataDisk: this.dataDisk, time: program },
        appendDisk: this.appendDisk,
        slowWork,
        thread: options.inlineWrites ? this : null,
        secrets: () => this.secrets.map(secretOf).join('\n'),
        saved: (bytes) => {
          this.#savedBytes = bytes;
          this.#saved = null;
        },
      }),
      process: Object.assign(new MemoryProcess(), { memoryBudgetBytes }),
      randomBytes: (count) => Uint8Array.from({ length: count }, () => random.below(256)),
    };
    const log = (line: string): void => {
      tell('logged', this, line);
      if (CAUGHT.test(line)) failed(new Error(`node ${index}: ${line}`));
    };
    const own = pod
      ? { ...options, directives: { ...options.directives, ...pod.directives } }
      : options;
    const config = configOf(own, this.#options, place.port, host.files.read(CONFIG_FILE));
    if (this.secrets.length > 0) config.note('slotmesh-secret-file', SECRET_FILE);
    if (options.machines && pod === null)
      config.note('cluster-announce-machine', machineNameOf(options, index));
    return new Server({
      host,
      config,
      configFile: CONFIG_FILE,
      log: { debug: () => undefined, verbose: () => undefined, notice: log, warning: log },
      instruments: {
        ...watchNode(this, this.#world, () => this.#current.clients),
        snapshotTime: slowWork?.snapshotTime ?? sliceTime(program),
        // An append-only file is loaded after the start, and its offset is known a moment later.
        loaded: () => {
          this.hasLoaded = true;
          tell('loaded', this);
          if (options.appendfsync) program.soon(() => tell('dataReplaced', this, this.position));
        },
        streamBlockBytes,
        busCodec: codec,
        shareEntry: (entry) => entries.share(entry),
      },
    });
  }

  stop(end: End, dice: Dice): void {
    if (!this.isUp) return;
    this.#end(end);
    if (end === 'powerLost') this.losePower(dice);
  }

  /** A machine whose process has ended can still lose what that process has not synced. */
  losePower(dice: Dice): void {
    if (this.isUp) this.#end('powerLost');
    for (const disk of this.disks) disk.powerLost(dice);
  }

  #end(end: End): void {
    const { network, hash, time, tell } = this.#world;
    const { program } = this.#current;
    this.isUp = false;
    this.#pauses = 0;
    this.#works = 0;
    this.isShuttingDown = false;
    program.end();
    network.sockets.processEnded(program, this.place.host, end !== 'powerLost');
    for (const disk of this.disks) disk.processEnded();
    hash.event(time.nowMs, this.index, -this.life);
    tell('stopped', this, end);
  }

  shutDown(
    dice: Dice,
    failover = false,
    save: 'save' | 'nosave' | 'default' = this.#world.options.recommended ? 'default' : 'save',
  ): void {
    if (!this.isUp || this.isPaused || this.isShuttingDown) return;
    this.isShuttingDown = true;
    const { life } = this;
    this.server.stop({ save, now: false, force: false, failover }, (hasEnded) => {
      if (this.life !== life) return;
      this.isShuttingDown = false;
      this.hasStoppedCleanly = hasEnded;
      if (hasEnded) this.stop('killed', dice);
    });
  }

  pause(): void {
    if (!this.isUp) return;
    this.#pauses++;
    this.#current.program.pause();
  }

  resume(): void {
    if (this.#pauses === 0) return;
    this.#pauses--;
    if (!this.isPaused) this.#current.program.resume();
  }

  /**
   * The command that is running takes this long. The clocks of the process move at once, and it handles nothing else until virtual time has
   * caught up: so the end of its turn, and with that its replies, come then.
   */
  work(forMs: number): void {
    this.#world.tell('worked', this, forMs);
    const unblock = this.block();
    this.#world.after(this.#current.program.work(forMs), unblock);
  }

  /** The process handles nothing after this turn, until the returned function is called. */
  block(): () => void {
    const { program } = this.#current;
    this.#works++;
    program.pause();
    return () => {
      if (program.isOver) return;
      this.#works--;
      this.workEndMs = this.#world.time.nowMs;
      if (!this.isPaused) program.resume();
    };
  }

  // ---- its state ---------------------------------------------------------------------------------------------------

  get isBusy(): boolean {
    return this.isUp && this.server.processor.isBusy;
  }

  get #current(): Life {
    if (this.#life === null) throw new Error(`node ${this.index} was never started`);
    return this.#life;
  }

  /** The server that runs, or ran last. */
  get server(): Server {
    return this.#current.server;
  }

  get clockMs(): number {
    return this.server.clocks.clusterNow();
  }

  get core(): ClusterCore {
    return this.#cluster.core;
  }

  get #cluster(): NonNullable<Server['cluster']> {
    return this.server.cluster as NonNullable<Server['cluster']>;
  }

  get topology(): Topology {
    return this.#loneTable ?? this.core.topology;
  }

  get id(): string {
    const { topology } = this;
    return topology.idOf(topology.self);
  }

  get saved(): NodesConf | null {
    if (this.#savedBytes !== null) this.#saved ??= parseEditedNodesConf(this.#savedBytes).conf;
    return this.#saved;
  }

  get holdsReplies(): boolean {
    return this.#cluster.durable?.holdsReplies === true;
  }

  get saveError(): string | null {
    return this.#cluster.saveError;
  }

  peerOf(link: LinkId): SimNode | undefined {
    return this.#world.network.peerOf(this.#cluster.bus.connectionOf(link));
  }

  get replication(): Replication {
    return this.server.replication.machine;
  }

  get position(): Position {
    const { id, offset } = this.replication;
    return { id, offset };
  }

  get data(): NodeData {
    return this.#current.data;
  }

  get definitions(): NodeDefinitions {
    const { config, processor, cluster } = this.server;
    const users = config.users.list().map(({ name, line }) => [name, line] as const);
    const fields = cluster?.definitions?.fields() ?? [];
    return {
      texts: new Map([...users, ...processor.libraryStore().list()]),
      isConfirmed: fields.every(([name, value]) => !name.endsWith('_unconfirmed') || value === 0),
    };
  }

  get isLoading(): boolean {
    return this.server.persistence.isLoading;
  }

  get isSavingSlots(): boolean {
    return this.server.processor.moves.leavingSlots.held.count > 0;
  }

  isArriving(slot: number): boolean {
    const [{ hiddenSlots }] = this.server.keyspace.databases;
    return hiddenSlots.has(slot) || this.topology.importingSlots.has(slot);
  }

  get movingSlots(): SlotSet {
    const { exports, keyspace } = this.server;
    return exports.slots.union(keyspace.databases[0].hiddenSlots);
  }

  // ---- operators ---------------------------------------------------------------------------------------------------

  execute(command: OperatorCommand): OperatorOutcome {
    return this.#current.clients.execute(command);
  }

  send(commands: readonly Words[], answered?: (reply: Reply) => void): void {
    this.#current.clients.send(commands, answered);
  }

  configure(options: Partial<ClusterOptions>): void {
    this.#options = { ...this.#options, ...options };
    if (this.isUp) this.server.config.set(clusterDirectives(options));
  }

  /** Replaces the secret file, and has a running server read it. */
  setSecrets(generations: readonly number[]): void {
    this.secrets = generations;
    if (this.isUp) this.server.config.set([['slotmesh-secret-file', SECRET_FILE]]);
  }

  saveData(done: () => void = () => undefined): void {
    if (this.isUp && !this.isLoading) this.server.persistence.save(done);
    else done();
  }

  loseDataFile(): void {
    this.#world.tell('losingFiles', this);
    this.fileLossCount++;
    // The files of users, functions and settings lie beside nodes.conf, and are lost with it.
    const hasTable = this.disk.read(NODES_FILE) !== null;
    for (const path of this.appendDisk.image().keys()) {
      if (!hasTable || !path.startsWith(`${NODES_FILE}.`)) this.appendDisk.put(path, null);
    }
    this.dataDisk.files.put(DATA_FILE, null);
  }

  // ---- clients -----------------------------------------------------------------------------------------------------

  /** Calls a function when the process runs: now, or after a pause. */
  #whenRunning(act: (clients: NodeClients) => void): void {
    if (!this.isUp) return;
    const { program, clients } = this.#current;
    program.run(() => act(clients));
  }

  request(request: ClientRequest, answered: (reply: ClientReply) => void): void {
    this.#whenRunning((clients) => clients.request(request, answered));
  }

  publish(channel: Uint8Array, message: Uint8Array, sharded: boolean): void {
    const name = sharded ? 'SPUBLISH' : 'PUBLISH';
    this.#whenRunning((clients) => clients.send([[name, channel, message]]));
  }
}
