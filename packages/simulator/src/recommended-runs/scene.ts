// What the parts of a recommended run share: the pods, the first shard, and the waits for a cluster that heals by itself.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Commands } from '../applications/line.ts';
import { type Connect, clientMachine, keepAlive, PROXY } from '../applications/proxy.ts';
import { RecordWatch } from '../durable-writes/record-watch.ts';
import { machineOf, primaryOf, replicasOf } from '../durable-writes/shards.ts';
import { firstFault, type Verdict } from '../invariants/invariant.ts';
import { type Pods, podsOf } from '../join-runs/pods.ts';
import { gapToShape } from '../join-runs/rules.ts';
import { Supervisor } from '../join-runs/supervisor.ts';
import { textOf } from '../judge/replies.ts';
import type { Wait } from '../liveness/drill.ts';
import { pendingWork } from '../liveness/pending-work.ts';
import type { Story } from '../story.ts';
import { isPrimary, isVoter } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { RevocationWatch } from './operator/revocation-watch.ts';

/** Longer than a ban together with `repl-timeout`. */
const HEALING_MS = 150_000;
/** A load, and for each of two replicas in turn: a snapshot that is under way, its own, a load, and a rewrite. */
const WORKS_PER_HEALING = 10;

export class Scene {
  readonly outcomes: Map<string, number> = new Map();
  readonly world: ClusterWorld;
  readonly pods: Pods;
  readonly supervisor: Supervisor;
  readonly watch: RecordWatch;
  readonly revocations: RevocationWatch;
  readonly connect: Connect;
  /** One of each shard. Incidents strike the shard of the first. */
  readonly slots: readonly number[];

  constructor(world: ClusterWorld) {
    const { voters } = world.options;
    this.world = world;
    this.pods = podsOf(world);
    this.supervisor = new Supervisor(world, this.outcomes);
    this.watch = new RecordWatch(world);
    this.revocations = new RevocationWatch(world);
    this.connect = clientMachine(world);
    this.slots = Array.from({ length: voters }, (_, i) =>
      Math.floor(((i + 0.5) * SLOT_COUNT) / voters),
    );
    world.observe(this.watch, this.revocations);
  }

  /** The running nodes of the first shard, with its primary first. The shard must have a primary. */
  get shard(): SimulatedNode[] {
    const primary = primaryOf(this.world, this.slots[0]) as SimulatedNode;
    return [primary, ...(replicasOf({ nodes: this.world.upNodes() }, primary) as SimulatedNode[])];
  }

  /** The time between two steps of clients and checks that last for the whole run. It grows with the waits, to save CPU time. */
  get pauseMs(): number {
    return 150 + (this.world.options.workMs ?? 0) / 50;
  }

  /** Waits for something that may need loads and synchronizations. */
  eventually(rule: string, ask: () => Verdict): Wait {
    return { rule, withinMs: this.#healingMs, ask };
  }

  get #healingMs(): number {
    return HEALING_MS + WORKS_PER_HEALING * (this.world.options.workMs ?? 0);
  }

  /** Waits until the cluster has its shape, and no election, load or move is pending. Every incident begins and ends so. */
  rest(rule = 'F6'): Wait {
    return this.eventually(rule, () => {
      const loading = this.pods.all.find((node) => node.isUp && node.isLoading);
      if (loading) return `${loading.index} is loading`;
      return (
        this.supervisor.supervise() ??
        firstFault(this.pods.active, (node) => pendingWork(node) ?? gapInShard(node)) ??
        gapToShape(this.world)
      );
    });
  }

  /** Whether a reply shows that the shard serves. A full memory may refuse a write. */
  isServed(reply: Reply): boolean {
    if (!(reply instanceof ReplyError)) return true;
    return this.world.options.fill === 'memory' && reply.message.startsWith('OOM ');
  }

  /** Like {@link insist}, while the faults may leave a shard without a replica in step. It takes no write until a synchronization has ended. */
  insistAmidFaults(commands: Commands): Story<readonly Reply[]> {
    return this.insist(commands, this.#healingMs);
  }

  /** Sends commands to the proxy until all are served. */
  *insist(commands: Commands, withinMs: number = HEALING_MS): Story<readonly Reply[]> {
    let served: readonly Reply[] = [];
    let isWaiting = false;
    let last = 'nothing';
    const ask = (): Verdict => {
      if (served.length > 0) return null;
      keepAlive(this.world);
      if (!isWaiting) {
        isWaiting = true;
        const line = this.connect(PROXY);
        line.send(commands, (replies) => {
          line.leave();
          isWaiting = false;
          const error = replies?.find((reply) => !this.isServed(reply));
          if (error === undefined) served = replies ?? [];
          else last = textOf(error);
        });
      }
      return `the proxy answers ${commands[0][0]} with ${last}`;
    };
    yield { rule: 'S7', withinMs, ask };
    return served;
  }
}

/** What keeps a node from being a full member of a durable shard. */
function gapInShard(node: SimulatedNode): Verdict {
  const { index, topology } = node;
  if (!node.isServing) return `${index} does not serve`;
  if ([...topology.nodes()].some((row) => topology.isPfail(row) || topology.isFail(row)))
    return `${index} misses a node`;
  const { role, proposal, record } = machineOf(node);
  if (!isPrimary(node)) {
    const isInStep = role === 'member' && node.replication.isLinkUp;
    return isInStep ? null : `${index} (${role}) is not in step`;
  }
  if (!isVoter(node)) return null;
  const isWhole = record?.members.length === topology.replicasOf(topology.self).length + 1;
  const isSteady =
    isWhole && !proposal && record.formerKeepers.length === 0 && record.keepers.length >= 3;
  return role === 'leader' && isSteady ? null : `the record of ${index} (${role}) is changing`;
}
