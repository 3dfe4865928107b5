// The servers on one side of an import, as only the simulator can see them.

import { emptyDataFile, newNodeId, slotShares } from '@slotmesh/memory-host';
import { startFromFiles } from '../forming.ts';
import { firstFault, type Verdict } from '../invariants/invariant.ts';
import type { Dice } from '../random.ts';
import { owns } from '../tables.ts';
import type { Place } from '../world/contract.ts';
import { DATA_FILE } from '../world/node-host.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';

const SENTINEL_PORT = 26_379;
export const SENTINEL_NAME = 'mymaster';

export type SideKind = 'standalone' | 'single shard' | 'cluster';
type Directives = Readonly<Record<string, string>>;

const DIRECTIVES: Readonly<Record<SideKind, Directives>> = {
  standalone: { 'cluster-enabled': 'no' },
  'single shard': { 'slotmesh-single-shard': 'yes', 'slotmesh-sentinel-port': `${SENTINEL_PORT}` },
  cluster: {},
};

export function sentinelOf({ place }: SimulatedNode): Place {
  return { host: place.host, port: SENTINEL_PORT };
}

export function isAnswering({ isServing, isPaused }: SimulatedNode): boolean {
  return isServing && !isPaused;
}

export class Side {
  readonly kind: SideKind;
  readonly nodes: readonly SimulatedNode[];
  /** One of each shard. */
  readonly #slots: readonly number[];
  readonly #directives: Directives;
  /** The primary of standalone servers. */
  #appointed: SimulatedNode;

  constructor(kind: SideKind, nodes: readonly SimulatedNode[], shards = 1, own: Directives = {}) {
    this.kind = kind;
    this.nodes = nodes;
    this.#slots = slotShares(shards).map(({ first }) => first);
    this.#directives = { ...DIRECTIVES[kind], ...own };
    this.#appointed = nodes[0];
  }

  start(dice: Dice): void {
    const { nodes } = this;
    const voters = this.#slots.length;
    if (this.kind === 'standalone') {
      this.appoint(nodes[0]);
      for (const node of nodes) node.start();
      return;
    }
    for (const node of nodes) {
      this.#configure(node);
      node.dataDisk.files.put(DATA_FILE, emptyDataFile(newNodeId(dice)));
    }
    startFromFiles(nodes, { voters, replicas: nodes.length - voters }, dice);
  }

  #configure(node: SimulatedNode, own: Directives = {}): void {
    const lookUp = (name: string) => ({ hosts: [name], delayMs: 0 });
    node.pod = { directives: { ...this.#directives, ...own }, lookUp };
  }

  /** What Redis Sentinel does with standalone servers. */
  appoint(primary: SimulatedNode): void {
    const address = [primary.place.host, `${primary.place.port}`];
    this.#appointed = primary;
    for (const node of this.nodes) {
      this.#configure(node, node === primary ? {} : { replicaof: address.join(' ') });
      if (node.isUp) node.send([['REPLICAOF', ...(node === primary ? ['NO', 'ONE'] : address)]]);
    }
  }

  /** The latest one, also if it is down. A primary that was replaced may not know it. */
  primaryOf(slot: number): SimulatedNode {
    if (this.kind === 'standalone') return this.#appointed;
    const rankOf = (node: SimulatedNode): number =>
      owns(node, slot) ? node.topology.configEpochOf(node.topology.self) : -1;
    return this.nodes.reduce((a, b) => (rankOf(b) > rankOf(a) ? b : a));
  }

  get primaries(): SimulatedNode[] {
    return this.#slots.map((slot) => this.primaryOf(slot));
  }

  get replicas(): SimulatedNode[] {
    const { primaries } = this;
    return this.nodes.filter((node) => !primaries.includes(node));
  }

  /** Null if all nodes run, have their roles, and replicate. */
  unrest(): Verdict {
    return (
      firstFault(this.nodes, (node) => !isAnswering(node) && `${node.index} does not answer`) ??
      firstFault(this.replicas, ({ replication, index }) => {
        return !replication.isLinkUp && `${index} does not replicate`;
      }) ??
      firstFault(this.primaries, ({ server: { cluster }, replication, index }) => {
        const isDown =
          cluster &&
          (cluster.topology.clusterState !== 'ok' ||
            cluster.core.withholdsData ||
            cluster.durable?.isDown ||
            (this.kind === 'single shard' && !cluster.singleShard?.isOn));
        return (isDown || !replication.isPrimary) && `${index} does not serve`;
      })
    );
  }
}
