// What clients are served, and what they are told.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { NodeIndex } from '@slotmesh/topology';
import { getOrAdd, PerNode } from '../collections.ts';
import { machineOf } from '../durable-writes/shards.ts';
import type { ExemptionName } from '../history/exemptions.ts';
import type { Write } from '../history/writes.ts';
import {
  hasHappened,
  isOpen,
  isPrimary,
  isSamePlace,
  ownSlots,
  routeAt,
  slotsTaken,
} from '../tables.ts';
import type { Change, Position, SimNode, World } from '../world/contract.ts';
import type { Invariant, Verdict } from './invariant.ts';
import { firstFault } from './invariant.ts';

/** The greatest ratio of two clocks that both deviate by a percent. */
const RATES_MAX = 1.01 / 0.99;
/** Redirections of one command: at rest the limit of client libraries. */
const STEPS_MAX = 16;
const STEPS_AT_REST_MAX = 5;
/** Owners whose slots are checked in one scan. */
const OWNERS = 12;
/** Of each process. No command waits for so long that more of them are of interest. */
const ABANDONED_MAX = 32;
/** REPLCONF GETACK *, which follows the writes where a client waits for replicas. */
const ACK_REQUEST_BYTES = 37;

export const CLIENT_RULES: readonly Invariant[] = [
  // A node executes a write only for a slot that it owns, and only while a majority of the voters has answered PINGs that it sent less
  // than a node timeout ago. Having received messages from them is not enough: if messages get through in one direction only, the node
  // would accept writes for ever.
  //
  // A node without a lease behaves like redis-server, and only the ownership of the slot is checked. PINGs and answers are matched by
  // their order on the link, so the rule needs TCP.
  //
  // A shard with durable writes needs no lease. A write that is executed there is not acknowledged yet, so N1 checks the replies instead.
  {
    id: 'A10',
    title: 'A write is served by its slot’s owner, with the answers of a majority behind it',
    source: 'the lease of these packages: stricter than the specification’s "Write safety"',
    assumes: ['tcp', 'bus'],
    watch: ({ history }) => ({
      served(node, { write, slot, asking }) {
        if (!write || slot < 0) return null;
        const { topology, core, clockMs } = node;
        const { self } = topology;
        if (topology.isReplica(self)) return `a replica serves a write of slot ${slot}`;
        if (topology.clusterState !== 'ok') return 'serves a write while it calls the cluster down';
        if (topology.ownerOf(slot) !== self && !(asking && topology.importingSlots.has(slot))) {
          return `serves a write of slot ${slot}, which is not its own`;
        }
        const { lease, nodeTimeoutMs } = core.options;
        const lack = history.lease.lackOfMajority(node, clockMs - nodeTimeoutMs);
        if (lack !== null && isDurable(node)) return history.tally.excuse('A10', 'durable-primary');
        if (lack !== null && !lease) return history.tally.excuse('A10', 'no-lease');
        return lack && `serves a write without a lease: within ${nodeTimeoutMs} ms, ${lack}`;
      },
    }),
  },

  // A process that was stalled does not know how long the other nodes have missed it. Before it executes another write, a majority must
  // have answered PINGs that it sent after the stall. redis-server executes the commands that waited in its sockets, and these writes
  // are lost.
  {
    id: 'A11',
    title: 'After a stall no write is served before a majority has answered anew',
    source:
      'measured: redis-server, stopped and continued, took 140 of 160 waiting writes, all lost',
    assumes: ['tcp', 'bus'],
    watch: ({ history: { lease: record, tally } }) => ({
      served(node, { write, slot }) {
        const { lease, stallGuard } = node.core.options;
        if (!write || slot < 0) return null;
        const { stallEndMs } = record.of(node);
        const isStalled = record.isStalled(node);
        if (!isStalled && stallEndMs === Number.NEGATIVE_INFINITY) return null;
        // A node that is the majority by itself cannot be replaced.
        if (record.lackOfMajority(node, Number.POSITIVE_INFINITY) === null) return null;
        const lack = isStalled
          ? 'its timer has not fired again'
          : record.lackOfMajority(node, stallEndMs - 1);
        if (lack !== null && isDurable(node)) return tally.excuse('A11', 'durable-primary');
        if (lack !== null && !(lease && stallGuard)) return tally.excuse('A11', 'no-lease');
        return lack && `serves a write after a stall: ${lack}`;
      },
    }),
  },

  // Two nodes do not acknowledge writes to one slot in turns: each would overwrite or lose the writes of the other.
  //
  // A node that is elected, takes the slots at the end of a migration, or takes them back from a lost target, starts a new turn. While a
  // slot moves key by key, its keys are at two nodes, and M1 is checked instead.
  //
  // With durable writes a write that is executed is not acknowledged yet, so N1 checks the replies instead.
  //
  // The lease guarantees the rule if all primaries and voters use it, if their clocks differ by no more than a percent, and if no operator
  // promotes a replica without an election (FORCE, TAKEOVER). Otherwise the slots of a replaced primary are excused until the tables agree,
  // and the length of the overlap is recorded in `writeOverlapMs` of the history.
  {
    id: 'C5',
    title: 'Two nodes do not acknowledge writes to one slot in turns',
    source: 'measured: two primaries of redis-server both acknowledged for 0.5 to 2.8 s',
    assumes: ['disk', 'bus'],
    watch(world) {
      /** For each slot: the nodes that have executed writes, and the last one. */
      const slots = new Map<number, Map<SimNode, Turn>>();
      const startTurn = (node: SimNode, taken: SlotSet): void => {
        for (const [slot, turns] of slots) if (taken.has(slot)) turns.delete(node);
      };
      const { clockRate } = world.options;
      const mayDrift = clockRate.max / clockRate.min > RATES_MAX;
      /** When a node was last seen without the lease; null: that has no effect any more. */
      let unleasedMs: number | null = null;
      const lacksLease = ({ core }: SimNode) => !(core.options.lease && core.options.stallGuard);
      const exemptionOf = (slot: number): ExemptionName | null => {
        const { contestedSlots } = world.history;
        if (contestedSlots.has(slot)) return 'contested-slot';
        if (contestedSlots.forced.has(slot)) return 'forced-failover';
        const isPromised = !mayDrift && unleasedMs === null;
        return !isPromised && contestedSlots.replaced.has(slot) ? 'no-lease' : null;
      };
      return {
        ticking({ core }) {
          if (unleasedMs === null) return;
          const { nowMs, nodes, history } = world;
          if (nodes.some((one) => one.life > 0 && lacksLease(one))) unleasedMs = nowMs;
          // Votes that were given without the lease count for two node timeouts, and at least two seconds.
          const isOver = nowMs > unleasedMs + 2 * core.options.nodeTimeoutMs + 2000;
          if (isOver && history.contestedSlots.replaced.count === 0) unleasedMs = null;
        },
        started(node) {
          if (lacksLease(node)) unleasedMs = world.nowMs;
          // A target that ends before it has saved its claim comes back without the slots, and their source keeps them.
          for (const [slot, turns] of slots) if (!ownSlots(node).has(slot)) turns.delete(node);
        },
        // What it has acknowledged since its election may be gone, and the election with it.
        stopped(node, end) {
          if (end === 'powerLost') for (const turns of slots.values()) turns.delete(node);
        },
        executed(node, command, { ok }) {
          if (!ok) return;
          startTurn(node, slotsTaken(node, command));
          if (command.kind === 'endHandover' && command.isTargetLost)
            startTurn(node, command.slots);
        },
        noticed(node, notice) {
          if (notice.kind === 'configEpochTaken') startTurn(node, ownSlots(node));
          if (notice.kind === 'importsFinished') startTurn(node, SlotSet.from(notice.slots));
        },
        served(node, { slot, write }) {
          if (!write || slot < 0 || isOpen(node, slot)) return null;
          if (node.holdsReplies || !world.nodes.includes(node)) return null;
          const { nowMs, history } = world;
          const turns = getOrAdd(slots, slot, () => new Map<SimNode, Turn>());
          const formerMs = turns.get(node)?.atMs ?? nowMs;
          turns.set(node, { atMs: nowMs, exemption: exemptionOf(slot) });
          for (const [other, turn] of turns) {
            if (other === node || turn.atMs <= formerMs) continue;
            const overlapMs = nowMs - formerMs;
            const exemption = turn.exemption ?? exemptionOf(slot);
            if (exemption === null) {
              const when = `between two writes here, ${overlapMs} ms apart`;
              return `node ${other.index} took a write to slot ${slot} ${when}`;
            }
            history.tally.excuse('C5', exemption);
            if (exemption === 'contested-slot') continue;
            history.writeOverlapMs = Math.max(history.writeOverlapMs, overlapMs);
          }
          return null;
        },
      };
    },
  },

  // A client that follows redirections reaches a node that serves the slot, or is told that no node does.
  //
  // Slots that operators have given to a second node are only checked at rest, because the two owners may redirect to each other until
  // they hear of each other. A redirection names an address. If the owner has left that address, the tables cannot do better before
  // gossip has found it, so the check ends there.
  {
    id: 'C8',
    title: 'Following MOVED and ASK ends',
    source: 'cluster specification, "MOVED Redirection"; redis#3776',
    assumes: ['disk', 'bus'],
    watch: (world) => ({
      tableChanged: (node) =>
        firstFault(node.isPaused ? [] : someSlots(node), (slot) => {
          const { contestedSlots, tally } = world.history;
          const verdict = circle(world, node, slot, STEPS_MAX);
          return verdict && contestedSlots.has(slot)
            ? tally.excuse('C8', 'contested-slot')
            : verdict;
        }),
      atRest: () =>
        firstFault(world.nodes, (node) => {
          return firstFault(someSlots(node), (slot) =>
            circle(world, node, slot, STEPS_AT_REST_MAX),
          );
        }),
    }),
  },

  // While a slot moves key by key, a client that asks its owner for a key finds it there or, by ASK, at the target. The target serves the
  // slot only to clients with ASKING, so each key is read at one node. An owner that was replaced and does not know it yet lacks the newest
  // keys, and is not checked.
  {
    id: 'M1',
    title: 'Each key of a slot that moves is read at one node, which MOVED and ASK lead to',
    source: 'cluster specification, "ASK redirection"; redis#1616',
    assumes: ['disk', 'bus'],
    watch(world) {
      const { writes } = world.history;
      const isLive = ({ kind, value, lost }: Write): boolean => {
        return kind === 'add' && lost === null && !writes.isDeleted(value);
      };
      return {
        ticking(node) {
          for (const slot of isPrimary(node) ? node.topology.migratingSlots.keys() : []) {
            for (const { value } of writes.of(slot).filter(isLive)) {
              const { path, isServed } = follow(world, node, { slot, value, stepsMax: STEPS_MAX });
              if (!isServed || path[path.length - 1].data.has(slot, value)) continue;
              if (isReplacedAt(world, node, slot)) {
                world.history.tally.excuse('M1', 'replaced-source');
                break;
              }
              const where = path.map(({ index }) => index).join(' > ');
              return `key ${value} of slot ${slot}, which moves, is not found: ${where}`;
            }
          }
          return null;
        },
        served(node, { slot, asking, shardedPubSub }) {
          const { importingSlots } = node.topology;
          if (asking || shardedPubSub || !importingSlots.has(slot) || !isPrimary(node)) return null;
          return `serves slot ${slot}, which is on its way here, to a client that did not send ASKING`;
        },
      };
    },
  },

  // The answer of WAIT is true: so many other nodes have had everything up to the write. C3 checks that a write is kept if one of them is
  // elected.
  {
    id: 'C4',
    title: 'WAIT counts replicas that have what was written',
    source: 'the WAIT command',
    watch(world) {
      /** The nodes that have synchronized with each node. */
      const followers = new Map<SimNode | null, Set<SimNode>>();
      return {
        replicationNoticed: (node) => getOrAdd(followers, node.source, () => new Set()).add(node),
        waited(node, changes, position, replicas) {
          const { streams, writes, tally } = world.history;
          // Keys that clients have deleted since tell nothing.
          const kept = changes.filter(
            ({ kind, value }) => kind === 'remove' || !writes.isDeleted(value),
          );
          const those = [...world.nodes, ...world.strangers].filter((one) => {
            if (one === node || one.life === 0) return false;
            return streams.hasReached(one, position) || hasAll(one, kept);
          });
          if (those.length >= replicas) return null;
          const emptied = [...(followers.get(node) ?? [])].filter(
            (one) => !those.includes(one) && !one.replication.savedHistory(),
          );
          if (those.length + emptied.length >= replicas)
            return tally.excuse('C4', 'emptied-replica');
          return `says that ${replicas} replicas are at ${position.offset}, and ${those.length} were`;
        },
      };
    },
  },

  // A primary serves everything that it has acknowledged itself. A replica may be behind, but its data are those that its primary had at
  // the same offset (recorded for A12).
  {
    id: 'C6',
    title:
      'A primary serves all that it acknowledged, and a replica a prefix of its primary’s writes',
    source: 'cluster specification, "Scaling reads using replica nodes"',
    watch({ history: { streams, writes } }) {
      /** The keys that each node has acknowledged since it became a primary. */
      const own = new Map<SimNode, Change[]>();
      /**
       * Keys that were missing when the reply to a read left. Another client may have removed them in the same turn, and its reply, which
       * names them, may leave later. So the node is judged when its timer fires.
       */
      const missing = new Map<SimNode, Change[]>();
      const forget = (node: SimNode): boolean => own.delete(node);
      // The slot may have been here before, and its keys may have been lost elsewhere since.
      const take = (node: SimNode, taken: SlotSet): void => {
        const others = own.get(node)?.filter(({ slot }) => !taken.has(slot));
        if (others !== undefined && taken.count > 0) own.set(node, others);
      };
      const isLost = ({ data }: SimNode, { slot, value }: Change): boolean => {
        return !data.has(slot, value) && !writes.isDeleted(value);
      };
      return {
        started: forget,
        dataReplaced: forget,
        deleting: forget,
        executed: (node, command) => take(node, slotsTaken(node, command)),
        noticed(node, notice) {
          if (notice.kind === 'importsFinished') take(node, SlotSet.from(notice.slots));
        },
        acknowledged(node, changes) {
          const added = changes.filter(({ kind }) => kind === 'add');
          getOrAdd(own, node, () => []).push(...added);
        },
        replicationNoticed(node, notice) {
          if (notice.kind === 'partialSyncAccepted') forget(node);
        },
        read(node, slot) {
          const { replication, data, isLoading, position } = node;
          // Some keys of the slot are at another node: see M1.
          if (isOpen(node, slot)) return null;
          if (replication.isPrimary) {
            const lost = own.get(node)?.filter((one) => one.slot === slot && isLost(node, one));
            if (lost?.length) getOrAdd(missing, node, () => []).push(...lost);
            return null;
          }
          if (isLoading || replication.savedHistory() === null) return null;
          if (streams.agrees(position, data.digest)) return null;
          return `reads slot ${slot} from data that its primary never had at ${position.offset}`;
        },
        ticking(node) {
          const lost = missing.get(node)?.find((one) => {
            return own.get(node)?.includes(one) && isLost(node, one);
          });
          missing.delete(node);
          if (lost === undefined) return null;
          return `reads slot ${lost.slot} without ${lost.value}, which it acknowledged itself`;
        },
      };
    },
  },

  // A primary sends a write to its replicas before it answers the client. So a primary that is killed loses next to nothing that it has
  // acknowledged.
  {
    id: 'C11',
    title: 'A write leaves for the replicas before its reply leaves',
    source: 'redis-server writes to replicas before it writes to clients',
    watch() {
      /** Of each node: up to where its replicas were sent the stream. */
      const sent = new PerNode<Position>();
      return {
        started: (node) => sent.delete(node),
        wrote: (node, position) => sent.set(node, position),
        acknowledged(node, _changes, { id, offset }) {
          const last = sent.get(node);
          if (last?.id !== id || last.offset + ACK_REQUEST_BYTES >= offset) return null;
          return `answers a write at offset ${offset}, and has sent its replicas ${last.offset}`;
        },
      };
    },
  },

  // A command that has to wait is not executed any more when its client disconnects. The client may have sent the command again, to
  // another node.
  {
    id: 'C10',
    title: 'What a client waits for does not happen once the client has gone',
    source: 'redis-server unblocks a client when it is freed',
    watch() {
      const abandoned = new PerNode<Change[]>();
      const isDone = ({ data }: SimNode, { slot, value }: Change): boolean => data.has(slot, value);
      /** Keeps the abandoned writes that are still open, forgets the others, and returns what it keeps. */
      const keep = (node: SimNode, isOpen: (one: Change) => boolean): readonly Change[] => {
        const open = abandoned.get(node)?.filter(isOpen) ?? [];
        abandoned.set(node, open);
        return open;
      };
      return {
        started: (node) => abandoned.delete(node),
        dataReplaced: (node) => abandoned.delete(node),
        left(node, changes) {
          const open = changes.filter((one) => one.kind === 'add' && !isDone(node, one));
          const all = [...(abandoned.get(node) ?? []), ...open];
          abandoned.set(node, all.slice(-ABANDONED_MAX));
        },
        // The primary may have carried the write out, and this replica receives its result.
        applied(node) {
          keep(node, (one) => !isDone(node, one));
        },
        executed(node, command, { ok }) {
          // The former owner may have carried the write out.
          if (!ok || command.kind !== 'takeSlots') return;
          keep(node, ({ slot }) => !command.slots.has(slot));
        },
        wrote(node) {
          // Another node may have carried the write out, and this one receives its result.
          const open = keep(node, ({ slot }) => !node.isArriving(slot));
          const done = open.find((one) => isDone(node, one));
          return done && `executes the write ${done.value} of a client that has gone`;
        },
      };
    },
  },
];

/** Whether a primary holds its replies back for a record in which the mode is on. */
function isDurable(node: SimNode): boolean {
  return node.holdsReplies === true && machineOf(node).record?.phase === 'on';
}

/** A write, and why another node could write to its slot at that time. */
interface Turn {
  readonly atMs: number;
  readonly exemption: ExemptionName | null;
}

/** The first and the last slot of some owners. Each node and each revision of its table has other ones. */
function someSlots({ topology, index }: SimNode): number[] {
  const { indexLimit, revision } = topology;
  return Array.from({ length: Math.min(indexLimit, OWNERS) }).flatMap((_, k) => {
    const node = ((index + revision + k) % indexLimit) as NodeIndex;
    return topology.has(node) ? endsOf(topology.slotsOf(node)) : [];
  });
}

/** Slot sets are immutable and shared by the tables, so the result is cached. */
const ENDS = new WeakMap<SlotSet, readonly number[]>();

function endsOf(slots: SlotSet): readonly number[] {
  return getOrAdd(ENDS, slots, () => {
    const ranges = slots.ranges();
    return ranges.length === 0 ? [] : [ranges[0].start, ranges[ranges.length - 1].end];
  });
}

/** Follows the redirections of a slot. Returns the path if it does not end. */
function circle(world: World, first: SimNode, slot: number, stepsMax: number): Verdict {
  const { path } = follow(world, first, { slot, stepsMax });
  if (path.length <= stepsMax + 1) return null;
  return `slot ${slot} leads from node to node: ${path.map(({ index }) => index).join(' > ')}`;
}

interface Reading {
  readonly slot: number;
  /** The number in the key. */
  readonly value?: number;
  readonly stepsMax: number;
}

/** The nodes to which the client that reads a key is sent. The last one serves it, if `isServed`. */
function follow(
  { nodes }: World,
  first: SimNode,
  { stepsMax, slot, value }: Reading,
): { readonly path: readonly SimNode[]; readonly isServed: boolean } {
  const path = [first];
  let asking = false;
  while (path.length <= stepsMax + 1) {
    const node = path[path.length - 1];
    // A read needs no lease, so only the tables and the keys decide.
    const route = routeAt(node, { slot, value, write: false, asking });
    if (route.kind !== 'moved' && route.kind !== 'ask') {
      return { path, isServed: route.kind === 'serve' };
    }
    asking = route.kind === 'ask';
    const target = node.topology.addressOf(route.node);
    const next = nodes.find(({ place }) => isSamePlace(place, target));
    if (!next?.isUp || next.isPaused || next.id !== node.topology.idOf(route.node)) break;
    path.push(next);
  }
  return { path, isServed: false };
}

/** Whether another node has taken a slot of this node with a greater config epoch. */
function isReplacedAt(world: World, { topology }: SimNode, slot: number): boolean {
  const epoch = topology.configEpochOf(topology.self);
  return world.upNodes().some(({ topology: other }) => {
    return other.ownerOf(slot) === other.self && other.configEpochOf(other.self) > epoch;
  });
}

/**
 * The node may have the changes from a snapshot of a later history that continues none, or lack only what follows them in the stream.
 * Its process may have ended since its answer. Then only a key that it has is evidence.
 */
function hasAll(node: SimNode, changes: readonly Change[]): boolean {
  const addsKey = changes.some(({ kind }) => kind === 'add');
  return (node.isUp || addsKey) && changes.every((change) => hasHappened(node, change));
}
