// A whole cluster in one process, without a port or a file. Its time passes when it is told to, so a failover takes milliseconds.

import { type Random, seededRandom } from '@slotmesh/machine';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import type { ProxyCoreSettings } from '@slotmesh/proxy-core';
import type { NewNode } from '@slotmesh/topology';
import { findProblem, type Problem } from './cluster-health.ts';
import { emptyDataFile, formedFiles, newNodeId } from './formed-cluster.ts';
import type { MemoryNode } from './memory-node.ts';
import { MemoryProxy } from './memory-proxy.ts';
import {
  MemoryClusterError,
  MemoryServers,
  type MemoryServersOptions,
  numberedAddress,
  SERVERS_RULES,
} from './memory-servers.ts';
import { UNIX_START_MS } from './virtual-process.ts';

const CONFIG_FILE = 'nodes.conf';
const DATA_FILE = 'dump.rdb';
/** Unless the options say otherwise. */
const DIRECTIVES = {
  dbfilename: DATA_FILE,
  'cluster-enabled': 'yes',
  'cluster-config-file': CONFIG_FILE,
  'slotmesh-writable-delay-ms': '0',
};
const FORMING_MS_MAX = 60_000;
const PROXY_PORT = 7777;

/** The size of a cluster in memory. */
export interface MemoryClusterOptions extends MemoryServersOptions {
  /** Default 3. */
  readonly primaries?: number;
  /** Of each primary. Default 0. */
  readonly replicas?: number;
}

const RULES: OptionRules<MemoryClusterOptions> = {
  ...SERVERS_RULES,
  primaries: option.amount,
  replicas: option.amount,
};

/** A proxy in front of a cluster in memory. */
export interface MemoryProxyOptions {
  /** Default 7777. If the cluster has `ports`, the proxy has the address 127.0.0.1 as well, and needs a port of its own. */
  readonly port?: number;
  /** Settings that are left out have their defaults. `cluster` is all nodes. */
  readonly settings?: Partial<ProxyCoreSettings>;
  /** The limit on its working memory. Default: 1 GiB. */
  readonly memoryBudgetBytes?: number;
  /** Called with every line that the proxy logs. */
  readonly log?: (line: string) => void;
}

const PROXY_RULES: OptionRules<MemoryProxyOptions> = {
  port: option.amount,
  memoryBudgetBytes: option.amount,
  settings: option.object,
  log: option.callback,
};

/** The primaries come first among the nodes, in the order of their slots, then a replica of each, and so on. */
export class MemoryCluster extends MemoryServers {
  readonly #options: MemoryClusterOptions;
  readonly #proxies: MemoryProxy[] = [];

  /** Starts a cluster. When this returns, all nodes agree and serve all slots. */
  constructor(given: MemoryClusterOptions = {}) {
    const options = readOptions(RULES, given);
    const { primaries = 3, replicas = 0, seed = 1 } = options;
    const directives = { ...DIRECTIVES, ...options.directives };
    super(primaries * (1 + replicas), { ...options, directives });
    this.#options = options;
    this.#start(primaries, directives, seededRandom(seed));
  }

  /** The nodes find on their disks that they are a cluster, and that nothing was written yet. */
  #start(primaries: number, directives: typeof DIRECTIVES, random: Random): void {
    const { nodes } = this;
    const rows = this.places.map((place): NewNode => {
      const [id, shardId] = [newNodeId(random), newNodeId(random)];
      return { id, shardId, address: { ...place, altPort: 0 }, createdMs: this.time.nowMs };
    });
    const tables = formedFiles(rows, { voters: primaries, replicas: nodes.length - primaries });
    const data = emptyDataFile(newNodeId(random));
    const dataPath = `/${directives.dbfilename}`;
    nodes.forEach((node, i) => {
      node.disk.files.set(`/${directives['cluster-config-file']}`, tables[i]);
      node.disk.files.set(dataPath, data);
      node.start();
    });
    this.agree();
    // A node that starts once more has lost its data, unless it has saved them.
    for (const { disk } of nodes)
      if (disk.files.get(dataPath) === data) disk.files.delete(dataPath);
  }

  /** Starts a proxy on a machine of its own. Clients reach it by {@link open}. */
  startProxy(options: MemoryProxyOptions = {}): MemoryProxy {
    const {
      port = PROXY_PORT,
      settings,
      memoryBudgetBytes,
      log = () => undefined,
    } = readOptions(PROXY_RULES, options);
    const { seed = 1, ports, unixStartMs = UNIX_START_MS } = this.#options;
    const number = this.#proxies.length;
    const cluster = this.nodes.map((node) => ({ host: node.address, port: node.port }));
    const proxy = new MemoryProxy({
      time: this.time,
      network: this.network,
      random: seededRandom(seed, this.nodes.length + number + 1),
      machine: `proxy ${number}`,
      address: ports === undefined ? numberedAddress(2, number + 1) : this.nodes[0].address,
      port,
      unixStartMs,
      settings: { ...settings, cluster: settings?.cluster ?? cluster },
      memoryBudgetBytes,
      log,
    });
    proxy.start();
    this.#proxies.push(proxy);
    return proxy;
  }

  /** Moves the clocks of the proxies as well. */
  override leap(byMs: number): void {
    super.leap(byMs);
    for (const proxy of this.#proxies) proxy.process?.leap(byMs);
  }

  /**
   * Lets time pass until the cluster serves all slots: {@link findProblem} finds nothing. Throws a {@link MemoryClusterError} that says
   * what is missing if that takes longer than `limitMs` of virtual time.
   */
  agree(limitMs: number = FORMING_MS_MAX): void {
    if (this.time.advanceUntil(() => this.findProblem() === null, limitMs)) return;
    const problem = this.findProblem()?.() ?? '';
    throw new MemoryClusterError(
      `the nodes did not agree within ${limitMs} ms of virtual time: ${problem}`,
    );
  }

  /**
   * What is missing before the cluster serves all slots; null if nothing is. The nodes that answer and are not cut off from the others
   * have to agree, primaries have to take writes, and replicas have to have the data of their primaries.
   */
  findProblem(): Problem | null {
    let worst: Problem | null = null;
    for (const side of this.#sides()) {
      const problem = findProblem(side, this.nodes);
      if (problem === null) return null;
      worst ??= problem;
    }
    return worst;
  }

  /** The nodes that answer, in groups that reach each other; the largest first. */
  #sides(): MemoryNode[][] {
    const answering = this.nodes.filter(({ isAnswering }) => isAnswering);
    if (!this.conditions.hasCuts) return [answering];
    const sides: MemoryNode[][] = [];
    for (const node of answering) {
      const isReached = (one: MemoryNode) => !this.conditions.isCut(node.machine, one.machine);
      const side = sides.find((members) => members.every(isReached));
      if (side === undefined) sides.push([node]);
      else side.push(node);
    }
    return sides.sort((a, b) => b.length - a.length);
  }
}
