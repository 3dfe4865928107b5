// Which nodes belong to a cluster, and under which ids.

import { NO_NODE } from '@slotmesh/topology';
import { getOrAdd } from '../collections.ts';
import { isSamePlace, knows } from '../tables.ts';
import { BUS_PORT_OFFSET, type SimNode, type World } from '../world/contract.ts';
import { type Invariant, isHardReset, type Verdict } from './invariant.ts';

const NODE_ID = /^[0-9a-f]{40}$/;
/** Messages of a process that has ended arrive within this time. */
const LATE_MS = 10_000;

export const MEMBERSHIP_RULES: readonly Invariant[] = [
  // The other nodes store the slots, epochs and votes of a node by its id. The id changes only by RESET HARD. After a restart a node has
  // the id that was saved last, or one that was being saved. Two live processes with one id are the subject of A17b.
  {
    id: 'A17',
    title: 'A node’s id is 40 hex digits, its own, and changes by RESET HARD alone',
    source: 'cluster specification, "Cluster nodes attributes"',
    assumes: ['disk'],
    watch({ history }) {
      const ids = new Map<SimNode, string>();
      /** The id that was certainly on the disk of each node when its process ended. */
      const saved = new Map<SimNode, string>();
      /** Every id, and the node that took it first. */
      const owners = new Map<string, SimNode>();
      const take = (node: SimNode): Verdict => {
        const { id } = node;
        if (!NODE_ID.test(id)) return `its id is '${id}'`;
        const owner = getOrAdd(owners, id, () => node);
        if (owner !== (history.originals.get(node) ?? node))
          return `has the id of node ${owner.index}, ${id}`;
        ids.set(node, id);
        return null;
      };
      return {
        started(node) {
          const known = [ids.get(node), saved.get(node)];
          const isNew = !ids.has(node) || node.saved === null;
          if (isNew || known.includes(node.id)) return take(node);
          return `was ${ids.get(node)}, and started as ${node.id}`;
        },
        stopped(node) {
          const self = node.saved?.nodes.find(({ isSelf }) => isSelf);
          if (self !== undefined) saved.set(node, self.id);
        },
        executed: (node, command, outcome) => (isHardReset(command, outcome) ? take(node) : null),
        tableChanged(node) {
          const known = ids.get(node);
          return known === node.id ? null : `was ${known}, and is ${node.id}`;
        },
      };
    },
  },

  // Of two live processes with one id, at least one stops serving within two node timeouts. A node does not report a second process with
  // its id where there is none.
  //
  // The two find each other through a third node that both can reach. So the time limit is only checked in runs without other faults and
  // without operators. Wrong reports are checked in all runs but those with forged messages.
  {
    id: 'A17b',
    title: 'Of two live processes with one id one gives way, and no node does without reason',
    source: 'safety rule A17; the peers do nothing here',
    assumes: ['tcp', 'bus'],
    watch(world) {
      /** The nodes that have had each id, and when they had it last. */
      const bearers = new Map<string, Map<SimNode, number>>();
      /** For pairs of processes with one id: since when both run. */
      const pairs = new Map<string, number>();
      const { faults, operators } = world.options;
      const isQuiet =
        operators.actions.length === 0 && faults.every(({ name }) => name === 'swapped-files');
      const bear = (node: SimNode): Map<SimNode, number> => {
        return getOrAdd(bearers, node.id, () => new Map()).set(node, world.nowMs);
      };
      return {
        started: bear,
        ticking: (node) => (bear(node).size > 1 && isQuiet ? twinFault(world, node, pairs) : null),
        noticed(node, notice) {
          if (notice.kind !== 'twinFound') return null;
          const sinceMs = world.nowMs - 2 * node.core.options.nodeTimeoutMs - LATE_MS;
          const those = [...(bearers.get(node.id) ?? [])];
          if (those.some(([other, lastMs]) => other !== node && lastMs >= sinceMs)) return null;
          return `says that another process with its id is at ${notice.address.host}`;
        },
      };
    },
  },

  // An address may pass from a node of one cluster to a node of another one. Nodes that still connect to it must not accept the new node
  // as a member, nor be accepted by it. Otherwise the two clusters merge, and one of them loses its slots. Forged messages can introduce
  // any node, so the rule is not checked where messages are forged.
  {
    id: 'S31',
    title: "No node ever knows another cluster's node, whose address was once its neighbour's",
    source: 'redis#7330, redis#5234',
    assumes: ['bus'],
    watch: ({ nodes, strangers }) => ({
      noticed(node, notice) {
        if (notice.kind !== 'nodeJoined' || strangers.length === 0) return null;
        const other = [...nodes, ...strangers].find(({ id }) => id === notice.id);
        if (other === undefined || nodes.includes(other) === nodes.includes(node)) return null;
        return `takes in node ${other.index}, of another cluster`;
      },
    }),
  },

  // After CLUSTER FORGET, the forgotten node does not return to the table before its ban ends, whatever other nodes gossip about it. (The
  // run itself checks that the cluster forms in time.)
  //
  // A restart drops bans, as in Redis. A MEET between the two nodes after the FORGET ends the ban. So does a MEET that the forgotten node
  // was given before, because it may still be in progress.
  {
    id: 'L6',
    title: 'A forgotten node does not come back before its ban is over',
    source: 'CLUSTER FORGET, "Details on why the ban-list is needed"; valkey#2788',
    assumes: ['bus'],
    watch(world) {
      /** The bans of each node: the forgotten id, and the end by the clock of the node. */
      const bans = new Map<SimNode, Map<string, number>>();
      /** Pairs of nodes that an operator let meet, as `a>b`. */
      const met = new Set<string>();
      return {
        started: (node) => bans.delete(node),
        executed(node, command, { ok }) {
          if (!ok) return;
          if (command.kind === 'reset') bans.delete(node);
          if (command.kind === 'meet') {
            // Only the bus port matters for the handshake.
            const target = { host: command.host, port: command.busPort - BUS_PORT_OFFSET };
            const other = world.nodes.find(({ place }) => isSamePlace(place, target));
            if (other === undefined) return;
            met.add(`${node.index}>${other.index}`);
            bans.get(node)?.delete(other.id);
            bans.get(other)?.delete(node.id);
          }
          if (command.kind === 'forget') {
            const forgotten = world.nodes.find(({ id }) => id === command.id);
            if (met.has(`${forgotten?.index}>${node.index}`)) return;
            const endMs = node.clockMs + world.options.cluster.blacklistTtlS * 1000;
            getOrAdd(bans, node, () => new Map()).set(command.id, endMs);
          }
        },
        tableChanged(node) {
          const nowMs = node.clockMs;
          for (const [id, endMs] of bans.get(node) ?? []) {
            if (endMs <= nowMs) bans.get(node)?.delete(id);
            else if (node.topology.find(id) !== NO_NODE) {
              return `${id} is back ${endMs - nowMs} ms before its ban is over`;
            }
          }
          return null;
        },
      };
    },
  },
];

/** Whether another live process has had the id of this one for too long, while both serve. */
function twinFault(world: World, node: SimNode, pairs: Map<string, number>): Verdict {
  const live = world.liveNodes();
  const twin = live.find((other) => other !== node && other.id === node.id);
  const isSeen = live.some((other) => other.id !== node.id && knows(other, node));
  if (twin === undefined || !isSeen) return null;
  const both = [node, twin].sort((a, b) => a.index - b.index);
  const key = both.map(({ index, life }) => `${index}/${life}`).join(' ');
  const forMs = world.nowMs - getOrAdd(pairs, key, () => world.nowMs);
  if (forMs <= 2 * node.core.options.nodeTimeoutMs) return null;
  if (both.some(({ topology }) => topology.clusterState === 'fail')) return null;
  return `has had the id of node ${twin.index} for ${forMs} ms, and both serve`;
}
