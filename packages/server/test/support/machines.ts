// Servers in memory that each have a configuration text, a host name and an address that may change.

import { seededRandom } from '@slotmesh/machine';
import {
  MemoryClient,
  MemoryHost,
  newDisk,
  VirtualNetwork,
  VirtualProcess,
  VirtualTime,
} from '@slotmesh/memory-host';
import type { Reply } from '@slotmesh/resp';
import { Config } from '../../src/config/config.ts';
import { loadConfigText } from '../../src/config/load.ts';
import type { Connection, ConnectionHandler, Host } from '../../src/runtime/host.ts';
import { Server } from '../../src/server.ts';
import type { ServerOptions } from '../../src/server-parts.ts';
import { plain } from './moving.ts';
import { recordedLog } from './surroundings.ts';

export const NODE_TIMEOUT_MS = 4000;
const PORT = 6379;
const COMMON = `cluster-enabled yes
cluster-node-timeout ${NODE_TIMEOUT_MS}
protected-mode no
repl-diskless-sync-delay 0
slotmesh-writable-delay-ms 0`;

class Machine {
  readonly disk = newDisk();
  address = '';
  process: VirtualProcess | null = null;
  server: Server | null = null;
  lines: string[] = [];
}

export class Machines {
  readonly time = new VirtualTime();
  /** Of each message, one way. */
  delayMs = () => 1;
  readonly network = new VirtualNetwork(this.time, { fateOf: () => this.delayMs() });
  /** Addresses by host name. A name that is missing does not resolve. */
  readonly dns = new Map<string, string>();
  /** The names that were resolved, in order. */
  readonly queries: string[] = [];
  readonly #machines: Machine[];
  readonly #configs: string[];
  readonly #clients = new VirtualProcess(this.time);
  readonly #options: Partial<ServerOptions>;
  #starts = 0;

  /** Starts machine `i` at 10.0.0.`i`, and forms a cluster. Machine `primaries + i` replicates machine `i`. */
  constructor(configs: readonly string[], primaries: number, options: Partial<ServerOptions> = {}) {
    this.#options = options;
    this.#configs = [...configs];
    this.#machines = configs.map(() => new Machine());
    for (const i of configs.keys()) this.start(i, `10.0.0.${i}`);
    const bound = (i: number) => Math.floor((16_384 * i) / primaries);
    for (const i of configs.keys()) {
      if (i < primaries) this.call(i, `CLUSTER ADDSLOTSRANGE ${bound(i)} ${bound(i + 1) - 1}`);
      if (i > 0) this.call(i, `CLUSTER MEET 10.0.0.0 ${PORT}`);
    }
    this.time.advance(NODE_TIMEOUT_MS);
    for (let i = primaries; i < configs.length; i++) {
      this.call(i, `CLUSTER REPLICATE ${this.call(i - primaries, 'CLUSTER MYID')}`);
    }
    this.time.advance(NODE_TIMEOUT_MS);
  }

  /** Starts a further machine, which the cluster does not know. Returns its number. */
  add(config: string, address: string): number {
    this.#configs.push(config);
    const i = this.#machines.push(new Machine()) - 1;
    this.start(i, address);
    return i;
  }

  /** `readMs`: how long each read of a data file takes. */
  start(i: number, address: string, readMs = 0): void {
    const machine = this.#machines[i];
    const { network, dns, queries } = this;
    const process = new VirtualProcess(this.time);
    const random = seededRandom(++this.#starts);
    const memory = new MemoryHost({ process, network, address, disk: machine.disk, random });
    const resolve = (name: string): string => {
      if (/^[\d.]+$/.test(name)) return name;
      queries.push(name);
      return dns.get(name) ?? name;
    };
    const open = memory.files.open.bind(memory.files);
    memory.files.open = (path) => {
      const reader = open(path);
      if (reader === null || readMs === 0) return reader;
      const next = reader.next.bind(reader);
      reader.next = (take) => void process.after(readMs, () => next(take));
      return reader;
    };
    const host: Host = {
      time: process,
      network: {
        connect: ({ host, port }, handler) =>
          memory.network.connect({ host: resolve(host), port }, handler),
        listen: (services) => memory.network.listen(services),
      },
      files: memory.files,
      process: memory.process,
      randomBytes: (count) => memory.randomBytes(count),
    };
    const config = new Config();
    loadConfigText(config, `${COMMON}\n${this.#configs[i]}`);
    const { log, lines } = recordedLog();
    const server = new Server({ host, config, log, ...this.#options });
    Object.assign(machine, { address, process, server, lines });
    process.soon(() => server.start(() => undefined));
    this.time.advance(0);
  }

  server(i: number): Server {
    return this.#machines[i].server as Server;
  }

  process(i: number): VirtualProcess {
    return this.#machines[i].process as VirtualProcess;
  }

  open(i: number, handler: ConnectionHandler): Connection {
    const target = { host: this.#machines[i].address, port: PORT };
    return this.network.connect(this.#clients, '10.9.0.1', target, handler);
  }

  client(i: number): MemoryClient {
    return new MemoryClient((handler) => this.open(i, handler));
  }

  /** A counter of the bus in CLUSTER INFO. */
  counter(i: number, name: string): number {
    const info = String(this.call(i, 'CLUSTER INFO'));
    return Number(new RegExp(`^cluster_stats_${name}:(\\d+)`, 'm').exec(info)?.[1] ?? 0);
  }

  /** Since the machine's last start. */
  log(i: number): readonly string[] {
    return this.#machines[i].lines;
  }

  /** Saves the data and turns the machine off. Packets to its address get no answer then. */
  stop(i: number): void {
    this.call(i, 'SAVE');
    this.#end(i, false);
  }

  /** Ends the process without a save. Its peers see their connections close. */
  crash(i: number): void {
    this.#end(i, true);
  }

  #end(i: number, isNoticed: boolean): void {
    const { process, address, disk } = this.#machines[i];
    if (process === null) return;
    process.end();
    disk.locks.clear();
    this.network.processEnded(process, address, isNoticed);
  }

  /** The reply to a command whose words are separated by spaces, or come as a list. `first` is answered before it. */
  call(i: number, command: string | string[], first?: string[]): unknown {
    const client = this.client(i);
    let isReady = first === undefined;
    if (first !== undefined) {
      client.send(first, () => {
        isReady = true;
      });
    }
    this.time.advanceUntil(() => isReady, NODE_TIMEOUT_MS);
    let reply: Reply | undefined;
    client.send(typeof command === 'string' ? command.split(' ') : command, (one) => {
      reply = one;
    });
    this.time.advanceUntil(() => reply !== undefined, NODE_TIMEOUT_MS);
    client.close();
    return plain(reply);
  }
}
