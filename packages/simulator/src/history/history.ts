// What has happened in a world, recorded outside its nodes. Checks judge the nodes by it, and the repair at the end of a run
// uses it to undo what operators and faults have done and no protocol can undo.

import type { OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import { countUp } from '../collections.ts';
import type { Observer, SimNode, World } from '../world/contract.ts';
import { ContestedSlots } from './contested-slots.ts';
import { DefinitionRecord } from './definitions.ts';
import { Tally } from './exemptions.ts';
import { Guarantees } from './guarantees.ts';
import { LeaseRecord } from './lease-record.ts';
import { ReplicationHistories } from './replication-histories.ts';
import { Writes } from './writes.ts';

/** A world together with its history. */
export interface RecordedWorld extends World {
  readonly history: History;
}

export class History {
  /**
   * Pairs of nodes that need a MEET to find each other again, as `a>b`: an operator has separated them, or a fault has left
   * them without a path that the protocol could find.
   */
  readonly severed: Set<string> = new Set();
  /** Until then, nodes that hear of a FORGET or a handover still carry it out. */
  ordersEndMs = 0;
  /** Ids that no node has any more and that other nodes may still list. */
  readonly abandonedIds: Set<string> = new Set();
  /** Ids that the repair has made all nodes forget. */
  readonly formerIds: Set<string> = new Set();
  /** Nodes that may run with an older state than the one that they have announced. */
  readonly rewound: Set<SimNode> = new Set();
  /** Nodes whose next start reads the nodes.conf of a backup. */
  readonly restoredFolders: Set<SimNode> = new Set();
  /**
   * Slots that an operator has taken from their owner. The protocol cannot announce that a slot has no owner, so other nodes
   * go on naming the old one, and the repair gives the slots back.
   */
  readonly releasedSlots: Set<number> = new Set();
  /** For each primary that has started without its data: when, and the node timeout that it had then. */
  readonly stepDowns: Map<SimNode, { atMs: number; nodeTimeoutMs: number }> = new Map();
  /** Slots that applications use. If there are any, operators move these. */
  readonly busySlots: number[] = [];
  /** The faults have ended and all nodes were started, so restarts that are still due are dropped. */
  isHealed = false;
  /** Keys of a MIGRATE that has failed, or has had no answer. */
  readonly doubledKeys: Set<string> = new Set();
  /** A tool is moving slots key by key. */
  isResharding = false;
  /** The slot for which that tool is sending SETSLOT NODE. */
  closingSlot: number | null = null;
  /**
   * Keys that may be at both nodes of an open slot, after a MIGRATE without an answer or a failover. A client that deletes one may reach one
   * copy alone.
   */
  readonly copies: Set<number> = new Set();
  /** For each clone, the node whose volume it has. @internal */
  readonly originals: Map<SimNode, SimNode> = new Map();
  /** Successful commands of operators, by kind. */
  readonly commands: Map<OperatorCommand['kind'], number> = new Map();
  /** Elections that were started. */
  electionCount = 0;
  /** Acknowledged writes that are gone, by cause; counted at rest. */
  readonly losses: Map<string, number> = new Map();
  /** Without a lease: the longest time during which two nodes both acknowledged writes to one slot, ms. */
  writeOverlapMs = 0;

  readonly tally: Tally = new Tally();
  readonly streams: ReplicationHistories = new ReplicationHistories();
  readonly contestedSlots: ContestedSlots;
  readonly lease: LeaseRecord = new LeaseRecord();
  readonly writes: Writes;
  readonly definitions: DefinitionRecord = new DefinitionRecord();
  readonly guarantees: Guarantees = new Guarantees();
  readonly #world: World;
  /** The last known id of each node. */
  readonly #ids = new Map<SimNode, string>();

  constructor(world: World) {
    this.#world = world;
    this.contestedSlots = new ContestedSlots(world, (owner, slots) =>
      this.writes.keep(owner, slots, 'admin'),
    );
    this.writes = new Writes(world, this);
  }

  /** @deprecated Use {@link losses}, which has the causes of moving slots and disks too. */
  get lostWrites(): Map<'async' | 'minority' | 'durability' | 'admin' | 'misled', number> {
    const causes = ['async', 'minority', 'durability', 'admin'] as const;
    const counted = causes.filter((cause) => this.losses.has(cause));
    return new Map(counted.map((cause) => [cause, this.losses.get(cause) ?? 0]));
  }

  /**
   * What has to observe the world. Without `keepsLeases` no invariant can be checked: this record costs time for each message, and
   * memory for each pair of nodes.
   */
  observers(keepsLeases: boolean): readonly Observer[] {
    const { streams, writes, lease, contestedSlots, definitions } = this;
    return [this, streams, writes, ...(keepsLeases ? [lease] : []), contestedSlots, definitions];
  }

  started(node: SimNode): void {
    const former = this.#ids.get(node);
    this.#ids.set(node, node.id);
    const { nodes, strangers } = this.#world;
    if (former === undefined || former === node.id || strangers.includes(node)) return;
    // Its file was lost or replaced, so the other nodes know it under another id.
    this.abandonedIds.add(former);
    for (const other of nodes) this.sever(node, other);
  }

  noticed(node: SimNode, { kind }: { readonly kind: string }): void {
    if (kind === 'electionStarted') this.electionCount++;
    if (kind === 'dataMissing') {
      const { nodeTimeoutMs } = node.core.options;
      this.stepDowns.set(node, { atMs: this.#world.nowMs, nodeTimeoutMs });
    }
  }

  executed(node: SimNode, command: OperatorCommand, { ok }: OperatorOutcome): void {
    if (!ok) return;
    const { cluster, clockRate } = this.#world.options;
    const { nodeTimeoutMs, manualFailoverTimeoutMs = 5000, blacklistTtlS } = cluster;
    this.#ids.set(node, node.id);
    countUp(this.commands, command.kind);
    if (command.kind === 'forget') this.#extendOrders((blacklistTtlS * 1000) / clockRate.min);
    if (command.kind === 'failover') {
      // The handover, and an election that it may lead to.
      const handoverMs = 2 * manualFailoverTimeoutMs + 4 * Math.max(nodeTimeoutMs, 1000);
      this.#extendOrders(handoverMs / clockRate.min);
    }
    if (command.kind === 'delSlots') for (const slot of command.slots) this.releasedSlots.add(slot);
  }

  #extendOrders(forMs: number): void {
    this.ordersEndMs = Math.max(this.ordersEndMs, this.#world.nowMs + Math.ceil(forMs));
  }

  /** From now on the two nodes need a MEET to find each other. */
  sever(a: SimNode, b: SimNode): void {
    if (a === b) return;
    this.severed.add(`${a.index}>${b.index}`);
    this.severed.add(`${b.index}>${a.index}`);
  }
}
