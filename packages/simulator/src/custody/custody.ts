// W1: no write is dropped in silence. See docs/custody.md.
//
// The check reads keys and files, and never an offset or a replication id. No deletion by a server explains a loss, only a
// fault does. So it also notices a loss on a path that nobody has thought of.

import type { Server } from '@slotmesh/server';
import { getOrAdd } from '../collections.ts';
import type { SectorFile } from '../disk/sector-file.ts';
import type { Verdict } from '../invariants/invariant.ts';
import { idOfPrimary, isPrimary, owns } from '../tables.ts';
import type { Change, Observer } from '../world/contract.ts';
import { collectionOf, keyOf } from '../world/keys.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { MarkedKey } from './marks.ts';
import { hasDraft, readSavedFile, savedFiles } from './saved-files.ts';

export const CUSTODY_RULES = {
  W1: 'An acknowledged write is served, or is saved as a lost write, or a fault has destroyed its last copy; for every judge',
} as const;

export interface TracedWrite {
  readonly key: MarkedKey;
  readonly mark: number;
  /** Its client sets this. */
  isAcknowledged: boolean;
}

interface CustodyWorld {
  readonly nodes: readonly SimulatedNode[];
  readonly history: { readonly writes: { isDeleted(value: number): boolean } };
}

/** The memory of a node when its process has ended. It counts as a copy until the next start shows what is left. */
interface Remains {
  readonly writes: ReadonlySet<TracedWrite>;
  readonly shard: string;
  /** The slots of these writes that the shard owned or was receiving. */
  readonly slots: ReadonlySet<number>;
}

export class Custody implements Observer {
  readonly #world: CustodyWorld;
  readonly #keys = new Map<string, { key: MarkedKey; writes: Map<number, TracedWrite> }>();
  readonly #remains = new Map<SimulatedNode, Remains>();
  /** What each node had before it last deleted keys. A snapshot holds that while its file is written. */
  readonly #deleted = new Map<SimulatedNode, ReadonlySet<TracedWrite>>();
  /** Writes whose last copy a fault has destroyed, with the shard of that copy. */
  readonly #destroyed = new Map<TracedWrite, string>();
  /** Writes that a node without files has counted, or whose file a fault has destroyed. */
  readonly #reported = new Set<TracedWrite>();
  /** The files that were read. A loss of power makes new objects of them. */
  readonly #files = new WeakMap<SectorFile, TracedWrite[]>();
  /** Those of the workload `writes`, whose clients also delete. */
  readonly #deletable = new Set<TracedWrite>();

  constructor(world: CustodyWorld) {
    this.#world = world;
  }

  /** To be called when a client sends a write. The node may be gone when the reply arrives. */
  trace(name: string, mark: number, database = 0): TracedWrite {
    const { key, writes } = getOrAdd(this.#keys, name, () => ({
      key: new MarkedKey(name, database),
      writes: new Map<number, TracedWrite>(),
    }));
    return getOrAdd(writes, mark, () => ({ key, mark, isAcknowledged: false }));
  }

  acknowledged(_node: SimulatedNode, changes: readonly Change[]): void {
    for (const { kind, slot, value, isElement } of changes) {
      if (kind !== 'add') continue;
      const write = this.trace(isElement ? collectionOf(slot).key : keyOf(slot, value), value);
      write.isAcknowledged = true;
      this.#deletable.add(write);
    }
  }

  // ---- faults

  deleting(node: SimulatedNode): void {
    this.#deleted.set(node, this.#writesAt(node.server));
  }

  stopped(node: SimulatedNode): void {
    if (!node.hasLoaded || this.#keys.size === 0) return;
    const writes = this.#writesAt(node.server);
    if (hasDraft(node.appendDisk) || node.server.keyspace.snapshotMemory?.holders.size) {
      for (const write of this.#deleted.get(node) ?? []) writes.add(write);
    }
    this.#deleted.delete(node);
    const slots = [...writes].map(({ key }) => key.slot).filter((slot) => this.#isHome(node, slot));
    this.#remains.set(node, { writes, shard: shardOf(node), slots: new Set(slots) });
  }

  /** Whether the node's shard owns or imports the slot. A replica's slot table can lag, so its primary's table counts too. */
  #isHome(node: SimulatedNode, slot: number): boolean {
    if (knowsAsHome(node, slot)) return true;
    const primary = this.#world.nodes.find(({ id }) => id === idOfPrimary(node));
    if (primary === undefined) return false;
    if (primary.isServing) return knowsAsHome(primary, slot);
    return this.#remains.get(primary)?.slots.has(slot) ?? false;
  }

  loaded(node: SimulatedNode): void {
    const loaded = this.#writesAt(node.server);
    // A file can bring a write back.
    for (const write of loaded) {
      if (this.#destroyed.get(write) === shardOf(node)) this.#destroyed.delete(write);
    }
    this.#settleRemains(node, loaded);
  }

  #settleRemains(node: SimulatedNode, left: ReadonlySet<TracedWrite>): void {
    const remains = this.#remains.get(node);
    if (remains === undefined) return;
    this.#remains.delete(node);
    const gone = [...remains.writes].filter((write) => !left.has(write));
    if (gone.length === 0) return;
    const copies = this.#world.nodes
      .filter((other) => other !== node && other.isServing)
      .map((other) => ({ writes: this.#writesAt(other.server), shard: shardOf(other) }));
    for (const write of gone) {
      // The source of a migration deletes what the target has confirmed. Its keys are no second copy.
      const hasArrived = remains.slots.has(write.key.slot);
      const survives = [...copies, ...this.#remains.values()].some(({ writes, shard }) => {
        return writes.has(write) && (shard === remains.shard || !hasArrived);
      });
      if (!survives) this.#destroyed.set(write, remains.shard);
    }
  }

  losingFiles(node: SimulatedNode): void {
    for (const write of this.#savedAt(node)) this.#reported.add(write);
  }

  /** A count does not name its writes. It covers those of the node that no other node serves. */
  lossCounted(node: SimulatedNode): void {
    const { config } = node.server;
    const bound = config.text('slotmesh-lost-writes-max-size');
    const persists = config.isOn('appendonly') || config.text('save') !== '';
    if (bound === 'auto' ? persists : bound !== '0') return;
    const served = this.#served(this.#world.nodes.filter((other) => other !== node));
    for (const write of this.#writesAt(node.server)) {
      if (!served.has(write)) this.#reported.add(write);
    }
  }

  // ---- the rule

  /** For a cluster that has healed. A node that is kept down then has been removed with its volume. */
  verdict(): Verdict {
    const { nodes, history } = this.#world;
    for (const node of nodes) if (node.isKeptDown) this.#settleRemains(node, new Set());
    const served = this.#served(nodes);
    const missing = new Set<TracedWrite>();
    for (const { writes } of this.#keys.values()) {
      for (const write of writes.values()) {
        if (!write.isAcknowledged || served.has(write)) continue;
        if (this.#deletable.has(write) && history.writes.isDeleted(write.mark)) continue;
        if (!this.#destroyed.has(write) && !this.#reported.has(write)) missing.add(write);
      }
    }
    for (const node of nodes) {
      if (missing.size > 0) for (const write of this.#savedAt(node)) missing.delete(write);
    }
    if (missing.size === 0) return null;
    const [{ key, mark }] = missing;
    const more = missing.size > 1 ? ` (and ${missing.size - 1} more)` : '';
    return `write ${mark} to ${key.name} in slot ${key.slot}${more} is neither served nor saved, and no fault has destroyed its last copy`;
  }

  #served(nodes: readonly SimulatedNode[]): Set<TracedWrite> {
    const servedBy = (node: SimulatedNode): TracedWrite[] =>
      [...this.#writesAt(node.server)].filter(({ key: { slot } }) => {
        return owns(node, slot) || node.topology.importingSlots.has(slot);
      });
    return new Set(nodes.filter((node) => node.isServing && isPrimary(node)).flatMap(servedBy));
  }

  #savedAt({ appendDisk }: SimulatedNode): TracedWrite[] {
    const read = (file: SectorFile): TracedWrite[] => {
      const saved = new Set<TracedWrite>();
      readSavedFile(file.content(), (server, name) => {
        for (const write of this.#writesAt(server, name)) saved.add(write);
      });
      return [...saved];
    };
    return savedFiles(appendDisk).flatMap((file) => getOrAdd(this.#files, file, () => read(file)));
  }

  /** In all keys, or in the one with this name. */
  #writesAt(server: Server, name?: string): Set<TracedWrite> {
    const found = new Set<TracedWrite>();
    for (const entry of name === undefined ? this.#keys.values() : [this.#keys.get(name)]) {
      for (const mark of entry?.key.marksAt(server) ?? []) {
        const write = entry?.writes.get(mark);
        if (write !== undefined) found.add(write);
      }
    }
    return found;
  }
}

function shardOf({ topology }: SimulatedNode): string {
  return topology.shardIdOf(topology.self) ?? '';
}

function knowsAsHome(node: SimulatedNode, slot: number): boolean {
  const { topology } = node;
  const primary = isPrimary(node) ? topology.self : topology.primaryOf(topology.self);
  return topology.ownerOf(slot) === primary || node.isArriving(slot);
}
