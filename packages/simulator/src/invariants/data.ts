// The data of nodes: what replicas have of their primaries, and what becomes of writes.

import { type BusHeader, NodeFlag } from '@slotmesh/cluster-bus';
import { NO_NODE, StatusBit } from '@slotmesh/topology';
import { countUp, getOrAdd } from '../collections.ts';
import { positionText } from '../event-log.ts';
import type { Write } from '../history/writes.ts';
import {
  hasHappened,
  idOfPrimary,
  isPrimary,
  isVoter,
  knows,
  ownerOf,
  ownSlots,
} from '../tables.ts';
import type { Position, SimNode, World } from '../world/contract.ts';
import type { Invariant, Verdict } from './invariant.ts';
import { firstFault } from './invariant.ts';

export const DATA_RULES: readonly Invariant[] = [
  // A key in a slot of another node cannot be read, and reappears when the node gets the slot back. So a node that loses a slot to another
  // node deletes its keys, as soon as it has saved those that it has not migrated.
  //
  // DELSLOTS keeps the keys of a slot, as in Redis, so these slots are excepted until the node owns them again or restarts. A replica
  // receives such keys from its primary, and keeps them when it is promoted.
  {
    id: 'A14',
    title: 'A node holds keys of slots alone that it, or its primary, owns or imports',
    source: 'cluster specification, "Keys distribution model"; redis#3776',
    watch(world) {
      const { tally } = world.history;
      /** Slots that an operator took from each node, or from its primary while it was a replica. */
      const released = new Map<SimNode, Set<number>>();
      /** The revision of the table at the last tick of each node, and whether it was checked. */
      const seen = new Map<SimNode, { revision: number; isChecked: boolean }>();
      return {
        started(node) {
          released.set(node, new Set());
          seen.delete(node);
        },
        executed(node, command, { ok }) {
          if (!ok || (command.kind !== 'delSlots' && command.kind !== 'addSlots')) return;
          const those = released.get(node);
          for (const slot of command.slots) {
            if (command.kind === 'delSlots') those?.add(slot);
            else those?.delete(slot);
          }
        },
        // The keys are deleted at the end of the turn in which the table has changed. After a pause the first tick belongs to that turn.
        ticking(node) {
          const { topology, data } = node;
          const last = seen.get(node);
          if (last?.revision !== topology.revision) {
            seen.set(node, { revision: topology.revision, isChecked: false });
            return null;
          }
          if (data.size === 0 || last.isChecked || node.isSavingSlots) return null;
          last.isChecked = true;
          const those = released.get(node);
          if (!isPrimary(node)) {
            const id = idOfPrimary(node);
            const primary = world.nodes.find((one) => one.isUp && one.id === id);
            for (const slot of (primary && released.get(primary)) ?? []) those?.add(slot);
            return null;
          }
          const foreign = [...data.slots()].filter((slot) => {
            const owner = topology.ownerOf(slot);
            const isForeign = owner !== topology.self && owner !== NO_NODE;
            return isForeign && !node.isArriving(slot);
          });
          if (foreign.length === 0) return null;
          const slot = foreign.find((one) => !those?.has(one));
          if (slot === undefined) return tally.excuse('A14', 'released-slot');
          return `holds keys of slot ${slot}, which is not its own`;
        },
      };
    },
  },

  // Replication relies on this rule: nodes at the same offset of the same history have received the same bytes, and have the same data.
  // The history records the bytes that replicas receive, and a digest of the data after each command.
  {
    id: 'A12',
    title:
      'At the same offset of the same history all have had the same bytes, and have the same data',
    source: 'Redis 4.0, PSYNC2; redis#3836, redis#4268',
    watch({ history: { streams } }) {
      const judge = (node: SimNode, position: Position | null): Verdict => {
        // Without a backlog, writes are in no history.
        if (position === null || node.replication.savedHistory() === null) return null;
        if (streams.agrees(position, node.data.digest)) return null;
        return `has other data at ${positionText(position)} than another node before it`;
      };
      return {
        wrote: judge,
        applied: judge,
        dataReplaced: judge,
        streamReceived(_node, position, bytes) {
          const offset = streams.compare(position, bytes);
          if (offset === null) return null;
          const at = positionText({ ...position, offset });
          return `receives another byte at ${at} than another node before it`;
        },
      };
    },
  },

  // A replica has what its primary has written, or less. A replica that continues a history must have been in it: beyond the offset of a
  // promotion, the former history of a primary belongs to another node, and a replica that has data from there must not continue.
  {
    id: 'A13',
    title: 'A replica is not ahead of its primary, and goes on in a history that it was in',
    source: 'Redis 4.0, PSYNC2; redis#4407, redis#4607',
    watch(world) {
      const { streams, tally } = world.history;
      const last = new Map<SimNode, Position>();
      const keep = (node: SimNode): void => {
        last.set(node, node.position);
      };
      return {
        started: keep,
        wrote: keep,
        dataReplaced: keep,
        applied(node, position) {
          keep(node);
          const writer = world.nodes.find((one) => {
            if (!one.isUp || !isPrimary(one) || !one.replication.isPrimary) return false;
            return one.replication.id === position.id;
          });
          if (writer === undefined || position.offset <= writer.replication.offset) return null;
          const end = writer.replication.offset;
          return `is at ${position.offset}, and its primary, node ${writer.index}, at ${end}`;
        },
        replicationNoticed(node, notice) {
          if (notice.kind !== 'partialSyncAccepted') {
            keep(node);
            return null;
          }
          const { id, offset } = notice;
          const [to, from] = [id, last.get(node)?.id ?? id].map((one) => {
            return streams.origin({ id: one, offset }).id;
          });
          if (from === to) return null;
          // With durable writes a replica may move over bytes without a change. It must then have the data of its new place.
          const mayMove = node.replication.membership !== null;
          if (mayMove && streams.agrees({ id, offset }, node.data.digest))
            return tally.excuse('A13', 'moved-replica');
          return `goes on at ${offset} of ${to.slice(0, 8)}, and was in ${from.slice(0, 8)}`;
        },
      };
    },
  },

  // Another node may have the address of a replica's primary. A replica that copies it loses its shard's data, and can be elected with them.
  {
    id: 'A19',
    title: 'A replica synchronizes only with a node that it follows',
    source: 'addresses are reused, as in Kubernetes',
    watch(world) {
      /** The primaries of each node since it last began to synchronize. Its table can be ahead of its link. */
      const followed = new Map<SimNode, Set<string | null>>();
      const note = (node: SimNode): void => {
        getOrAdd(followed, node, () => new Set()).add(idOfPrimary(node));
      };
      return {
        started: note,
        settled: note,
        replicationNoticed(node, notice) {
          if (notice.kind !== 'fullSyncStarted' && notice.kind !== 'partialSyncAccepted')
            return null;
          const { source } = node;
          const primaries = followed.get(node)?.add(idOfPrimary(node));
          followed.set(node, new Set([idOfPrimary(node)]));
          // The source may have restarted since its reply, as another node.
          if (source?.replication.id !== notice.id || primaries?.has(source.id)) return null;
          if ([...(node.sourceIds ?? [])].some((id) => primaries?.has(id)))
            // Callers of a release may watch this rule without a world.
            return world?.history.tally.excuse('A19', 'reset-source') ?? null;
          return `copies node ${source.index}, which only has the address of its primary`;
        },
      };
    },
  },

  // Redis may lose writes that had not reached the elected replica, and writes that a process had only in memory. All other losses are
  // bugs. So each acknowledged write that is missing at rest must have a permitted cause (see `history/writes.ts`). The totals of a
  // search count the losses by cause.
  {
    id: 'C3',
    title: 'An acknowledged write that is lost has a permitted cause',
    source: 'cluster specification, "Write safety"; valkey#885, valkey#4317',
    assumes: ['disk', 'bus'],
    watch(world) {
      const { writes, contestedSlots, losses, tally } = world.history;
      return {
        noticed: () => writes.takeFault(),
        executed: () => writes.takeFault(),
        acknowledged: () => writes.takeFault(),
        atRest() {
          // Each rest counts all losses anew.
          for (const cause of losses.keys()) tally.excused.delete(`C3 ${cause}`);
          losses.clear();
          for (const write of writes.all()) {
            const { kind, value, slot, position } = write;
            const owner = ownerOf(world, slot);
            // A client may have deleted the key since.
            const isDeleted = kind === 'add' && writes.isDeleted(value);
            if (owner === undefined || hasHappened(owner, write) || isDeleted) continue;
            const cause = write.lost ?? (contestedSlots.has(slot) ? 'admin' : null);
            if (cause !== null) {
              countUp(losses, cause);
              tally.excuse('C3', cause);
              continue;
            }
            const what = `the ${kind === 'add' ? 'write' : 'removal'} of ${value} in slot ${slot}`;
            const by = `acknowledged by node ${write.node.index} at ${write.atMs} ms`;
            const where = `is not at node ${owner.index}, and nothing explains it`;
            return `${what}, ${by}, offset ${position.offset}, ${where}`;
          }
          return null;
        },
      };
    },
  },

  // The writes of one transaction are all there, or none is: a failover cuts the stream only between transactions. Keys that a client has
  // deleted since are not checked.
  {
    id: 'C7',
    title: 'A transaction is whole after a failover, or is gone',
    source: 'redis.io, "Transactions"; cluster specification, "Write safety"',
    assumes: ['disk', 'bus'],
    watch: (world) => ({
      atRest() {
        const { writes } = world.history;
        const groups = new Map<number, Write[]>();
        for (const write of writes.all()) {
          if (write.group === 0 || writes.isDeleted(write.value)) continue;
          getOrAdd(groups, write.group, () => []).push(write);
        }
        return firstFault(groups.values(), (group) => {
          const [{ slot, atMs }] = group;
          const owner = ownerOf(world, slot);
          if (owner === undefined) return null;
          const present = group.filter((write) => hasHappened(owner, write)).length;
          if (present === 0 || present === group.length) return null;
          const what = `of ${group.length} writes to slot ${slot} in one transaction at ${atMs} ms`;
          return `${what}, ${present} are at node ${owner.index}`;
        });
      },
    }),
  },

  {
    id: 'Q5',
    title: 'At rest replicas hold what their primaries hold',
    source: 'redis.io, "Replication"',
    assumes: ['bus'],
    watch: (world) => ({ atRest: () => replicationGap(world, true) }),
  },

  // A primary that restarts without its data serves nothing until it has them again, from the replica that has replaced it. It may give up
  // and continue without data, but not before four and a half node timeouts and three seconds, and not while it hears a replica that has
  // data and can be elected. An operator may order it to continue at once (FORCE, TAKEOVER); then the losses are the operator's.
  {
    id: 'D7',
    title: 'A primary that has lost its data lets its replicas win',
    source: 'kubeblocks#10753',
    watch(world) {
      const { writes } = world.history;
      const waiting = new Map<SimNode, Waiting>();
      return {
        started(node) {
          waiting.delete(node);
          const { topology, data, replication, clockMs } = node;
          const { nodeTimeoutMs, recoverySilence } = node.core.options;
          const { self } = topology;
          if (!recoverySilence || node.life === 1 || data.size > 0 || replication.offset > 0)
            return;
          if (!topology.isVoter(self) || topology.replicasOf(self).length === 0) return;
          if (![...ownSlots(node)].some((slot) => writes.of(slot).length > 0)) return;
          waiting.set(node, { untilMs: clockMs + 4.5 * nodeTimeoutMs + 3000, heard: new Map() });
        },
        receiving(node, _link, { header }) {
          if (header === null) return;
          waiting.get(node)?.heard.set(header.sender, { atMs: node.clockMs, header });
        },
        // A large RDB file is loaded after the start.
        loaded(node) {
          if (node.data.size > 0) waiting.delete(node);
        },
        dataReplaced(node, position) {
          if (position !== null) waiting.delete(node);
        },
        executed(node, command, { ok }) {
          if (ok && command.kind === 'failover' && command.mode !== 'graceful')
            waiting.delete(node);
        },
        settled(node) {
          const wait = waiting.get(node);
          if (wait === undefined || node.core.hasSteppedDown || !isPrimary(node)) return null;
          waiting.delete(node);
          // Without slots there is nothing that a replica could take over.
          if (!isVoter(node)) return null;
          const leftMs = wait.untilMs - node.clockMs;
          if (leftMs > 0) return `gives up ${leftMs} ms too early, without the data that it had`;
          const heir = heirOf(world, node, wait);
          return heir && `gives up, without the data that it had, and node ${heir.index} has them`;
        },
        served(node, { slot, shardedPubSub }) {
          if (slot < 0 || shardedPubSub || !waiting.has(node) || !isPrimary(node)) return null;
          return 'serves while it waits for a replica, without the data that it had';
        },
      };
    },
  },
];

/** The first replica whose data differ from those of its primary, and why. `isThorough` compares groups of streams as well. */
export function replicationGap({ nodes }: Pick<World, 'nodes'>, isThorough = false): Verdict {
  return firstFault(nodes, (node) => {
    const { replication, index, data } = node;
    const id = idOfPrimary(node);
    if (replication.isPrimary !== (id === null)) {
      return `node ${index} replicates otherwise than its table says`;
    }
    if (id === null) return null;
    const source = nodes.findLast((one) => one.id === id);
    if (source === undefined) return `node ${index} follows a node that is not there`;
    if (!replication.isLinkUp) {
      return `node ${index} has no stream from node ${source.index}: ${replication.describe()}`;
    }
    const digestOf = ({ data }: SimNode) => (isThorough ? data.wholeDigest() : data.digest);
    if (digestOf(node) === digestOf(source) && data.size === source.data.size) return null;
    const keys = `${data.size} and ${source.data.size} keys`;
    return `node ${index} and its primary, node ${source.index}, have ${keys}, not the same`;
  });
}

/**
 * Q6. A primary that has lost its last replica gets one from a primary with several, if the migration barrier leaves enough there. The
 * replicas decide on their own which one moves, so this takes some time. Returns a primary that waits for a replica which another one
 * can spare. All tables must agree.
 *
 * A node that has joined or restarted since does not know that the primary had a replica. So the table of the replica that has to move
 * decides: the one with the smallest id in the largest shards.
 */
export function orphan({ nodes, options }: Pick<World, 'nodes' | 'options'>): Verdict {
  const { allowReplicaMigration = true, migrationBarrier = 1 } = options.cluster;
  const [{ topology }] = nodes;
  const replicas = (node: SimNode): number => {
    return knows(nodes[0], node) ? topology.replicasOf(topology.find(node.id)).length : 0;
  };
  const most = Math.max(2, migrationBarrier + 1, ...nodes.map(replicas));
  const largest = nodes.filter((node) => replicas(node) === most);
  const [spare] = nodes
    .filter((node) => largest.some(({ id }) => id === idOfPrimary(node)))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  if (!allowReplicaMigration || !spare || topology.clusterState !== 'ok') return null;
  const waiting = nodes.find((node) => {
    const there = spare.topology.find(node.id);
    const hadOne = there !== NO_NODE && spare.topology.hasStatus(there, StatusBit.migrateTo);
    return hadOne && spare.topology.isVoter(there) && replicas(node) === 0;
  });
  if (waiting === undefined) return null;
  return `node ${waiting.index} has no replica, and the primary of node ${spare.index} has ${most}`;
}

/** Of a primary without its data. Times are by its clock. */
interface Waiting {
  /** When it may give up. */
  readonly untilMs: number;
  /** The last message from each node. */
  readonly heard: Map<string, { readonly atMs: number; readonly header: BusHeader }>;
}

/** A replica that the node knows, has data, can be elected, and was heard within the last node timeout. */
function heirOf(world: World, node: SimNode, { heard }: Waiting): SimNode | null {
  const sinceMs = node.clockMs - node.core.options.nodeTimeoutMs;
  const heir = world.upNodes().find((one) => {
    // The header may be forged, so the replica's own table is asked as well.
    const last = heard.get(one.id);
    if (isPrimary(one) || !knows(node, one) || last === undefined) return false;
    const { replicaOf, offset, flags } = last.header;
    const canWin = offset > 0 && (flags & NodeFlag.noFailover) === 0;
    return last.atMs >= sinceMs && replicaOf === node.id && canWin && one.data.size > 0;
  });
  return heir ?? null;
}
