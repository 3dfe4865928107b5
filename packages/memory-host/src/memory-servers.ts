// Servers in one process, joined by a network in memory. Their time passes when it is told to, so the expiry of a key takes no time.

import type { Extension } from '@slotmesh/extension';
import { seededRandom } from '@slotmesh/machine';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import type { Reply } from '@slotmesh/resp';
import { BUS_PORT_OFFSET, type ConnectionHandler, type ConnectionTarget } from '@slotmesh/server';
import { MemoryClient } from './memory-client.ts';
import { MemoryNode } from './memory-node.ts';
import { SimpleConditions } from './simple-conditions.ts';
import type { VirtualSocket } from './socket.ts';
import { VirtualNetwork } from './virtual-network.ts';
import { UNIX_START_MS, VirtualProcess } from './virtual-process.ts';
import { VirtualTime } from './virtual-time.ts';

/** Unless the options say otherwise. */
const DIRECTIVES = {
  dir: '/',
  dbfilename: 'dump.rdb',
  'protected-mode': 'no',
  save: '',
  'repl-diskless-sync-delay': '0',
};
const PORT_DEFAULT = 6379;
/** Where machines with an address of their own have clients. */
const CLIENT_ADDRESS = '10.1.0.1';
const LOOPBACK = '127.0.0.1';
const FIRST_LOOPBACK_BUS_PORT = 10_000;
const REPLY_MS_MAX = 60_000;

/** What all servers of a {@link MemoryServers} share. */
export interface MemoryServersOptions {
  /** Directives for all servers, `{ 'cluster-node-timeout': '2000' }`: names and values as in redis.conf. */
  readonly directives?: Readonly<Record<string, string>>;
  /** Further commands and data types for all servers. */
  readonly extensions?: readonly Extension[];
  /**
   * The port of each server. They all have the address 127.0.0.1 then, so a host can pass real connections to these ports on to them.
   * Default: an address of its own for each, and port 6379.
   */
  readonly ports?: readonly number[];
  /** Two runs with the same seed do the same. Default 1. */
  readonly seed?: number;
  /** Unix time at the beginning, milliseconds. */
  readonly unixStartMs?: number;
  /** How long everything takes from one machine to another, milliseconds. Default 0. */
  readonly delayMs?: number;
  /** Called with every line that a server logs. */
  readonly log?: (node: number, line: string) => void;
}

const signed = option.matching('a number', (value) => !Number.isNaN(Number(value)));

/** A cluster has these options too. */
export const SERVERS_RULES: OptionRules<MemoryServersOptions> = {
  directives: option.object,
  extensions: option.object,
  ports: option.object,
  seed: signed,
  unixStartMs: signed,
  delayMs: option.amount,
  log: option.callback,
};

/** The nodes did not agree, or a reply did not come. */
export class MemoryClusterError extends Error {
  override readonly name = 'MemoryClusterError';
  readonly code = 'NO_AGREEMENT';
}

/** Where a server is to be reached. */
interface Place {
  readonly host: string;
  readonly port: number;
  readonly busPort: number;
}

/** Servers in one process, joined by a network in memory. Their time passes when it is told to. */
export class MemoryServers {
  readonly time: VirtualTime = new VirtualTime();
  readonly network: VirtualNetwork;
  /** One machine for each server. No server runs before {@link MemoryNode.start}. */
  readonly nodes: readonly MemoryNode[];
  protected readonly places: readonly Place[];
  protected readonly conditions: SimpleConditions;
  readonly #clients: VirtualProcess;
  readonly #clientAddress: string;

  constructor(count: number, given: MemoryServersOptions = {}) {
    const options = readOptions(SERVERS_RULES, given);
    const { directives = {}, ports, seed = 1, unixStartMs = UNIX_START_MS } = options;
    const { delayMs = 0, log = () => undefined } = options;
    const { time } = this;
    this.conditions = new SimpleConditions(delayMs);
    this.network = new VirtualNetwork(time, this.conditions);
    this.#clients = new VirtualProcess(time, unixStartMs);
    this.#clientAddress = ports === undefined ? CLIENT_ADDRESS : LOOPBACK;
    const port = Number(directives.port ?? PORT_DEFAULT);
    this.places = ports === undefined ? ownAddresses(count, port) : loopbackPorts(ports);
    this.nodes = this.places.map((place, i) => {
      return new MemoryNode({
        time,
        network: this.network,
        random: seededRandom(seed, i + 1),
        machine: `node ${i}`,
        address: place.host,
        unixStartMs,
        directives: {
          ...DIRECTIVES,
          ...directives,
          port: String(place.port),
          'cluster-port': String(place.busPort),
        },
        extensions: options.extensions ?? [],
        log: (line) => log(i, line),
      });
    });
  }

  /** Cuts the way between two servers in both directions, or lets everything through that has waited. */
  setCut(a: number, b: number, isCut: boolean): void {
    this.conditions.setCut(this.nodes[a].machine, this.nodes[b].machine, isCut);
    if (!isCut) this.network.release();
  }

  /** Ends all cuts. */
  mendCuts(): void {
    this.conditions.mendCuts();
    this.network.release();
  }

  /** Everything to and from a server takes so much longer, milliseconds. */
  setDelay(index: number, delayMs: number): void {
    this.conditions.setDelay(this.nodes[index].machine, delayMs);
  }

  /** Lets so much time pass, milliseconds. */
  advance(forMs: number): void {
    this.time.advance(forMs);
  }

  /** Moves the wall clocks of all servers forward. Keys expire by them, so a TTL of days is over at once. */
  moveClocks(byMs: number): void {
    for (const node of this.nodes) node.moveClock(byMs);
  }

  /**
   * Moves all clocks of all servers forward, as if every machine had been asleep for so long: everything that was due meanwhile happens
   * now. For a time that would take too long to pass event by event.
   */
  leap(byMs: number): void {
    for (const node of this.nodes) node.leap(byMs);
  }

  /** Opens a connection from the machine of the clients. */
  open(target: ConnectionTarget, handler: ConnectionHandler): VirtualSocket {
    return this.network.connect(this.#clients, this.#clientAddress, target, handler);
  }

  /** A client of one server. */
  connect(index: number): MemoryClient {
    const { address, port } = this.nodes[index];
    return new MemoryClient((handler) => this.open({ host: address, port }, handler));
  }

  /** Sends one command to a server, and lets time pass until the reply is there. Throws a {@link MemoryClusterError} if none comes. */
  call(index: number, ...args: (string | Uint8Array)[]): Reply {
    const client = this.connect(index);
    let reply: Reply | undefined;
    let isOver = false;
    client.send(args, (received) => {
      reply = received;
      isOver = true;
    });
    this.time.advanceUntil(() => isOver, REPLY_MS_MAX);
    client.close();
    if (reply === undefined) {
      throw new MemoryClusterError(`no reply to ${args[0]} from node ${index}`);
    }
    return reply;
  }
}

/** The address of a machine in the network 10.`network`.0.0/16. */
export function numberedAddress(network: number, machine: number): string {
  return `10.${network}.${machine >> 8}.${machine & 255}`;
}

function ownAddresses(count: number, port: number): Place[] {
  return Array.from({ length: count }, (_, i) => {
    return { host: numberedAddress(0, i + 1), port, busPort: port + BUS_PORT_OFFSET };
  });
}

/** The bus has no real ports, so any number serves that no client uses. */
function loopbackPorts(ports: readonly number[]): Place[] {
  let busPort = FIRST_LOOPBACK_BUS_PORT;
  return ports.map((port) => {
    do busPort++;
    while (ports.includes(busPort));
    return { host: LOOPBACK, port, busPort };
  });
}
