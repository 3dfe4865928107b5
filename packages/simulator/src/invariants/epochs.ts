// The current epoch, the logical clock of the cluster, and the config epochs of nodes.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { NO_NODE } from '@slotmesh/topology';
import { PerNode } from '../collections.ts';
import { isPrimary } from '../tables.ts';
import type { SimNode } from '../world/contract.ts';
import { type Invariant, isHardReset, type Verdict } from './invariant.ts';

export const EPOCH_RULES: readonly Invariant[] = [
  // A node that goes back to an earlier epoch could vote twice in one epoch, or take an epoch that another node has.
  {
    id: 'A1',
    title: 'A node never goes back to an earlier epoch, not even by a restart',
    source: 'cluster specification, "Cluster current epoch"',
    watch() {
      /** The latest epoch of each node, in the present life of its process. */
      const epochs = new PerNode<number>();
      const settled = (node: SimNode): Verdict => {
        const { currentEpoch, lastVoteEpoch } = node.topology;
        const before = epochs.get(node) ?? 0;
        if (currentEpoch === before) return null;
        epochs.set(node, currentEpoch);
        if (currentEpoch < before) return `the epoch went from ${before} back to ${currentEpoch}`;
        if (currentEpoch >= lastVoteEpoch) return null;
        return `voted in ${lastVoteEpoch}, and is in ${currentEpoch}`;
      };
      return {
        settled,
        tableChanged({ topology }) {
          const max = topology.maxEpoch();
          const own = topology.currentEpoch;
          return max > own ? `knows a config epoch ${max} above its current epoch ${own}` : null;
        },
        executed(node, command, outcome) {
          if (isHardReset(command, outcome)) epochs.delete(node);
        },
        started(node) {
          epochs.delete(node);
          const saved = node.saved?.currentEpoch ?? 0;
          const { currentEpoch } = node.topology;
          if (currentEpoch >= saved) return settled(node);
          return `started in epoch ${currentEpoch}, having saved ${saved}`;
        },
      };
    },
  },

  // What a node has told other nodes must survive a crash. If a config epoch is lost, the node takes it again for other slots. If a
  // vote is lost, the node votes a second time.
  {
    id: 'A3',
    title:
      'A config epoch of its own, a candidacy and a vote are on the disk before a message tells them',
    source: 'cluster specification, "Configuration epoch"; etcd raft\'s Ready',
    watch() {
      /** The config epoch that each node has certainly saved: most messages need one comparison. */
      const known = new PerNode<number>();
      return {
        started: (node) => known.delete(node),
        executed(node, command, outcome) {
          if (isHardReset(command, outcome)) known.delete(node);
        },
        sending(node, _link, { header, kind }) {
          if (header === null) return null;
          const { sender, configEpoch, currentEpoch: epoch } = header;
          if (kind === 'failoverAuthAck' && (node.saved?.lastVoteEpoch ?? 0) < epoch) {
            return `votes in epoch ${epoch}, and has ${node.saved?.lastVoteEpoch} on its disk`;
          }
          if (kind === 'failoverAuthRequest' && (node.saved?.currentEpoch ?? 0) < epoch) {
            return `stands in epoch ${epoch}, and has ${node.saved?.currentEpoch} on its disk`;
          }
          if (header.replicaOf !== null || configEpoch <= (known.get(node) ?? 0)) return null;
          const row = node.saved?.nodes.find((one) => one.id === sender);
          // A message that was written by a primary may leave when the node is a replica already. The line of a replica has no
          // config epoch; the saved current epoch prevents that the epoch is taken again.
          const saved = (isPrimary(node) ? row?.configEpoch : node.saved?.currentEpoch) ?? 0;
          known.set(node, saved);
          if (saved >= configEpoch) return null;
          return `sends config epoch ${configEpoch}, and has ${saved} on its disk`;
        },
      };
    },
  },

  // If two nodes claim a slot, the greater config epoch wins, so two nodes must not claim it with the same one. Elections give out
  // different epochs. Epochs that a node takes without an election (BUMPEPOCH, and the resolution of collisions) may collide for a
  // while, but not at rest.
  {
    id: 'A7',
    title:
      'A node claims slots with config epochs that it was given, and nobody else with the same',
    source:
      'cluster specification, "Configuration epoch conflict resolution algorithm"; redis#1799',
    assumes: ['disk'],
    watch(world) {
      /** The config epochs that each process was given, and the one with which it started. */
      const given = new Map<SimNode, Set<number>>();
      /** The last announcement of each node. */
      const claims = new PerNode<Claim>();
      const give = (node: SimNode): void => {
        const { topology } = node;
        given.get(node)?.add(topology.configEpochOf(topology.self));
      };
      return {
        started(node) {
          given.set(node, new Set());
          give(node);
        },
        executed(node, { kind }, { ok }) {
          if (ok && GIVING_ORDERS.has(kind)) give(node);
        },
        reclaimed(node) {
          const { size } = given.get(node) ?? {};
          give(node);
          if (given.get(node)?.size !== size) world.history.tally.excuse('A7', 'reclaimed-slots');
        },
        noticed(node, notice) {
          if (GIVING.has(notice.kind) && 'configEpoch' in notice) {
            given.get(node)?.add(notice.configEpoch);
          }
        },
        sending(node, _link, { header }) {
          if (header === null) return null;
          const { configEpoch, slots, replicaOf } = header;
          const last = claims.get(node);
          if (last?.configEpoch === configEpoch && last.slots === slots && replicaOf === null) {
            return null;
          }
          claims.delete(node);
          // The header of a replica has the slots of its primary.
          if (replicaOf !== null) return null;
          claims.set(node, { configEpoch, slots });
          if (given.get(node)?.has(configEpoch) ?? true) return null;
          return `claims slots with config epoch ${configEpoch}, never given to it`;
        },
        stopped: (node) => claims.delete(node),
        atRest: () => twoClaims(world.nodes.map((node) => claims.get(node))),
      };
    },
  },

  // An UPDATE describes a third node, and may arrive after newer messages of that node. It must not lower the known config epoch of the
  // node: slots that were won since would go back to their former owners.
  {
    id: 'K4',
    title: 'What a node knows of another one’s config epoch never goes back by a message',
    source: 'cluster specification, "UPDATE messages"; valkey#1777',
    watch() {
      const batches = new PerNode<Batch>();
      return {
        started: (node) => batches.set(node, { revision: 0, known: [] }),
        receiving(node, _link, message) {
          const id = message.kind === 'update' ? message.node : message.header?.sender;
          const batch = batches.get(node);
          const { topology, clockMs } = node;
          const row = id === undefined ? NO_NODE : topology.find(id);
          if (batch === undefined || row === NO_NODE) return;
          // In one batch a node may have become a replica, or was forgotten and met again.
          if (topology.isReplica(row) || topology.createdMs(row) === clockMs) {
            batch.known = batch.known.filter((known) => known.id !== id);
            return;
          }
          if (batch.known.length === 0) batch.revision = topology.revision;
          const configEpoch = topology.configEpochOf(row);
          batch.known.push({ id: id ?? '', configEpoch, createdMs: topology.createdMs(row) });
        },
        settled({ index, topology }) {
          const batch = batches.get({ index });
          if (batch === undefined || batch.known.length === 0) return null;
          const known = batch.revision === topology.revision ? [] : batch.known;
          batch.known = [];
          for (const { id, configEpoch, createdMs } of known) {
            const row = topology.find(id);
            if (row === NO_NODE || topology.isReplica(row)) continue;
            const now = topology.configEpochOf(row);
            if (now >= configEpoch || topology.createdMs(row) !== createdMs) continue;
            return `${id} had config epoch ${configEpoch}, and has ${now} by a message`;
          }
          return null;
        },
      };
    },
  },

  // An epoch that grows at rest means that two nodes outbid each other for ever. (`drill.ts` limits the number of elections.)
  {
    id: 'L4',
    title: 'At rest no epoch grows',
    source:
      'cluster specification, "Configuration epoch conflict resolution algorithm"; redis#1799',
    watch(world) {
      let former: readonly number[] | null = null;
      return {
        stopped() {
          former = null;
        },
        atRest() {
          const epochs = world.nodes.map(({ topology }) => topology.currentEpoch);
          const before = former ?? epochs;
          former = epochs;
          const node = epochs.findIndex((epoch, i) => epoch !== before[i]);
          if (node === -1) return null;
          return `node ${node} went from epoch ${before[node]} to ${epochs[node]} at rest`;
        },
      };
    },
  },

  // If two primaries have one config epoch, the one with the smaller id takes the next epoch, and the other one keeps it. Each decides
  // alone, so all servers need the same rule, redis-server included. Otherwise both change their epoch for ever, or neither.
  {
    id: 'A7b',
    title: 'Of two primaries with one config epoch the one with the smaller id takes another',
    source: 'cluster specification, "Config epochs conflicts resolution algorithm"',
    watch: () => ({
      noticed(node, notice) {
        if (notice.kind !== 'epochCollision' || node.id < notice.id) return null;
        return `takes config epoch ${notice.configEpoch}, though its id is not below ${notice.id}`;
      },
    }),
  },
];

/** Commands that may give a node a config epoch. */
const GIVING_ORDERS: ReadonlySet<string> = new Set([
  ...['bumpEpoch', 'setConfigEpoch', 'reset', 'setSlot', 'takeSlots', 'endHandover'],
]);
/** Notices that a node has taken a config epoch. */
const GIVING: ReadonlySet<string> = new Set([
  ...['epochCollision', 'epochRenewed', 'configEpochTaken', 'slotsDefended'],
  'importsFinished',
]);

/** What a node announces of itself. */
interface Claim {
  readonly configEpoch: number;
  readonly slots: SlotSet;
}

function twoClaims(claims: readonly (Claim | undefined)[]): Verdict {
  for (const [a, one] of claims.entries()) {
    for (const [b, other] of claims.slice(0, a).entries()) {
      if (one === undefined || one.configEpoch !== other?.configEpoch) continue;
      const slots = one.slots.intersection(other.slots);
      if (slots.count === 0) continue;
      return `nodes ${b} and ${a} both claim ${slots} with config epoch ${one.configEpoch}`;
    }
  }
  return null;
}

/** The nodes that the messages of one batch are about, as the table had them before. */
interface Batch {
  /** Revision of the table at the first message. If it is the same afterwards, no config epoch has changed. */
  revision: number;
  /** `createdMs` changes if the node was forgotten and added again. */
  known: { readonly id: string; readonly configEpoch: number; readonly createdMs: number }[];
}
