// The machines of a playground on one network in memory: nodes, a proxy, and a machine for the clients.

import { seededRandom } from '@slotmesh/machine';
import {
  emptyDataFile,
  findProblem,
  formedFiles,
  MemoryProxy,
  newNodeId,
  UNIX_START_MS,
  VirtualNetwork,
  VirtualProcess,
  VirtualTime,
} from '@slotmesh/memory-host';
import type { Connection, ConnectionHandler } from '@slotmesh/server';
import type { NodeAddress } from '@slotmesh/slot-migration';
import { notPossible } from '../errors.ts';
import { CONFIG_PATH, DATA_PATH, Node } from './node.ts';
import { FIXED_DIRECTIVES, NODES_MAX, type WorldSettings } from './settings.ts';
import { Traffic } from './traffic.ts';
import { Wires } from './wires.ts';

export const PROXY = 'proxy';
const CLIENTS_ADDRESS = '10.1.0.1';
const FORMING_MS_MAX = 120_000;

export class World {
  readonly settings: WorldSettings;
  readonly time: VirtualTime = new VirtualTime();
  readonly nodes: Node[] = [];
  readonly traffic: Traffic;
  readonly wires: Wires;
  readonly network: VirtualNetwork;
  readonly proxy: MemoryProxy;
  /** The process of the console, the load, the tool and the observer. */
  readonly clients: VirtualProcess;

  /** The nodes agree when this returns. */
  constructor(settings: WorldSettings) {
    const { time } = this;
    this.settings = settings;
    this.traffic = new Traffic(time, (machine) => machine.length === 1);
    this.wires = new Wires(settings.delayMs, (...item) => this.traffic.tap(...item));
    this.network = new VirtualNetwork(time, this.wires);
    this.clients = new VirtualProcess(time);
    this.clients.machine = 'clients';
    if (settings.primaries > 0) this.#form();
    this.proxy = new MemoryProxy({
      time,
      network: this.network,
      random: seededRandom(settings.seed, NODES_MAX + 1),
      machine: PROXY,
      address: '10.2.0.1',
      port: 7777,
      settings: { cluster: this.seeds },
      log: () => undefined,
    });
    this.proxy.start();
  }

  /** The nodes find on their disks that they are a cluster, and that nothing was written yet. */
  #form(): void {
    const { primaries, replicas, seed } = this.settings;
    const random = seededRandom(seed);
    const nodes = Array.from({ length: primaries * (1 + replicas) }, () => this.addNode());
    const busPort = Number(FIXED_DIRECTIVES['cluster-port']);
    const rows = nodes.map(({ endpoint }) => ({
      id: newNodeId(random),
      shardId: newNodeId(random),
      address: { ...endpoint, busPort, altPort: 0 },
      createdMs: 0,
    }));
    const tables = formedFiles(rows, { voters: primaries, replicas: primaries * replicas });
    const data = emptyDataFile(newNodeId(random));
    for (const [i, node] of nodes.entries()) {
      node.disk.files.set(CONFIG_PATH, tables[i]).set(DATA_PATH, data);
      node.start();
    }
    if (!this.time.advanceUntil(() => this.findProblem() === null, FORMING_MS_MAX)) {
      const lastWords = nodes.find((node) => !node.isRunning)?.log.at(-1);
      notPossible(`the cluster does not start: ${lastWords ?? this.findProblem()}`);
    }
    // A node that restarts has lost its data, unless it has saved them.
    for (const { disk } of nodes) {
      if (disk.files.get(DATA_PATH) === data) disk.files.delete(DATA_PATH);
    }
  }

  /** Adds a machine with an empty disk. No server runs on it yet. */
  addNode(): Node {
    const index = this.nodes.length;
    if (index === NODES_MAX) notPossible(`a playground has at most ${NODES_MAX} nodes`);
    const node = new Node({
      time: this.time,
      network: this.network,
      random: seededRandom(this.settings.seed, index + 1),
      machine: String.fromCharCode(65 + index),
      address: hostOf(index),
      unixStartMs: UNIX_START_MS,
      directives: this.settings.directives,
    });
    this.nodes.push(node);
    return node;
  }

  node(name: string): Node {
    return this.nodes.find((node) => node.name === name) ?? notPossible(`there is no node ${name}`);
  }

  /** Where a client finds the cluster. A world without nodes gets its first one later. */
  get seeds(): NodeAddress[] {
    const port = Number(FIXED_DIRECTIVES.port);
    return Array.from({ length: this.nodes.length || 1 }, (_, i) => ({ host: hostOf(i), port }));
  }

  /** `name` is that of a node, or {@link PROXY}. */
  endpointOf(name: string): NodeAddress {
    const { address, port } = name === PROXY ? this.proxy : this.node(name);
    return { host: address, port };
  }

  /** Opens a connection from the machine of the clients, which no cut affects. */
  connect(target: NodeAddress, handler: ConnectionHandler): Connection {
    return this.network.connect(this.clients, CLIENTS_ADDRESS, target, handler);
  }

  /** Null if some nodes that reach each other agree and serve all slots. A node that has met no other is left out. */
  findProblem(): string | null {
    const sides: Node[][] = [];
    for (const node of this.nodes) {
      const topology = node.cluster?.topology;
      if (!node.isAnswering || (topology?.size === 1 && topology.assignedSlotCount === 0)) continue;
      const reaches = ({ name }: Node): boolean =>
        this.wires.cutOf(node.name, name) !== 'all' && this.wires.cutOf(name, node.name) !== 'all';
      const side = sides.find((members) => members.every(reaches));
      if (side === undefined) sides.push([node]);
      else side.push(node);
    }
    const problems = sides
      .sort((a, b) => b.length - a.length)
      .map((side) => findProblem(side, this.nodes));
    return problems.includes(null) ? null : (problems[0]?.() ?? 'no node serves slots');
  }
}

function hostOf(index: number): string {
  return `10.0.0.${index + 1}`;
}
