// What the operator, the applications and the faults of a run with imports share.

import { type Connect, clientMachine } from '../applications/proxy.ts';
import { countUp, getOrAdd } from '../collections.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { World } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { Image } from './data.ts';
import { Side } from './side.ts';
import { isFenced, Source } from './source.ts';

/** What faults see of a run of the tool. */
export interface RunningTool {
  /** The commands that it has sent: 'DUMP', 'CONFIG SET', and the steps of CLUSTER IMPORT. */
  readonly steps: ReadonlySet<string>;
  /** Ctrl-C. */
  stop(): void;
  kill(): void;
}

const ALL = new WeakMap<World, Scene>();

export function sceneOf(world: World): Scene {
  return getOrAdd(ALL, world, () => new Scene(world as ClusterWorld));
}

export function importStateOf({ server }: SimulatedNode): ImportState {
  return server.processor.dataset.importState;
}

type ImportState = SimulatedNode['server']['processor']['dataset']['importState'];

export class Scene {
  readonly world: ClusterWorld;
  readonly source: Source;
  readonly target: Side;
  readonly connect: Connect;
  readonly outcomes: Map<string, number> = new Map();
  /** The data of the source at each cut-over, the latest last. */
  readonly images: Image[] = [];
  /** The import whose FINISH the tool has sent. Null again if no shard has taken it, or if the cluster was emptied. */
  decidedId: string | null = null;
  /** The tool has ended with success, and the operator has not gone back. */
  isCutOver = false;
  /** A fault has changed a key in the cluster. */
  isTampered = false;
  tool: RunningTool | null = null;
  /** Each is called with the steps that the tool sends. */
  readonly ambushes: Set<(step: string) => void> = new Set();
  /** Nodes of the source that the tool cannot fence: it has warned of them, or they have not been connected all the time. */
  readonly beyondFence: Set<SimulatedNode> = new Set();
  #holdsSource = false;

  constructor(world: ClusterWorld) {
    const { nodes: length, voters } = world.options;
    const nodes = Array.from({ length }, () => world.createNode());
    this.world = world;
    this.target = new Side(voters === 1 ? 'single shard' : 'cluster', nodes, voters);
    this.source = new Source(world, this.has('file'));
    this.connect = clientMachine(world);
  }

  has(fault: string): boolean {
    return this.world.options.faults.some(({ name }) => name === fault);
  }

  count(outcome: string): void {
    countUp(this.outcomes, outcome);
  }

  /** Whether the cluster promises to keep a write through any crash and failover. */
  get keepsWrites(): boolean {
    const { durable, appendfsync, nodes, voters } = this.world.options;
    return durable === true || (appendfsync === 'always' && nodes === voters);
  }

  /** A restart lifts the fence, and so does a failover to a replica that it has missed. The operator prevents both after a cut-over. */
  holdSource(): void {
    this.#holdsSource = true;
    for (const node of this.source.replicas) {
      if (this.beyondFence.has(node) && !isFenced(node))
        node.stop('killed', this.world.dice('stop'));
    }
  }

  releaseSource(): void {
    if (!this.#holdsSource) return;
    this.#holdsSource = false;
    this.restartSource();
  }

  restartSource(nodes: readonly SimulatedNode[] = this.source.nodes): void {
    if (this.#holdsSource) return;
    for (const node of nodes) if (node.start()) this.source.displaced.delete(node);
  }
}
