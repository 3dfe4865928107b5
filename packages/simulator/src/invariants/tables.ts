// What a table may contain: roles, slots, handshakes.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { NO_NODE, StatusBit, type Topology } from '@slotmesh/topology';
import { getOrAdd } from '../collections.ts';
import type { RecordedWorld } from '../history/history.ts';
import { openLinks } from '../tables.ts';
import type { SimNode } from '../world/contract.ts';
import type { Invariant, Verdict } from './invariant.ts';
import { firstFault } from './invariant.ts';

/** The limits of the gossip package. */
const KNOWN_NODES_MAX = 16_384;
const HANDSHAKES_MAX = 2048;
const BANS_PER_MESSAGE_MAX = 128;

export const TABLE_RULES: readonly Invariant[] = [
  // A cycle of replicas has no primary. Code that follows replicas to their primary would not terminate.
  {
    id: 'A8',
    title: 'Following replicas to their primaries comes to an end, and a primary follows nobody',
    source: 'valkey#754, redis#11263',
    watch: () => ({
      tableChanged({ topology }) {
        for (const node of topology.nodes()) {
          const primary = topology.primaryOf(node);
          if (primary === NO_NODE) continue;
          const name = topology.idOf(node);
          if (topology.isPrimary(node)) return `${name} is a primary and follows a node`;
          let steps = 0;
          for (let above = primary; above !== NO_NODE; above = topology.primaryOf(above)) {
            if (!topology.has(above)) return `${name} follows a node that is not in the table`;
            if (above === node || ++steps > topology.size) {
              return `${name} follows a circle of replicas`;
            }
          }
        }
        return null;
      },
    }),
  },

  // A table stores slot ownership twice, for speed: the owner of each slot, and the slots of each owner. If the two differ, two commands
  // about one slot get different answers. The packages can check their whole state, which takes
  // long: it is done when slots have changed, and once in a while.
  {
    id: 'A9',
    title:
      "A node's bitmap is the slots whose owner it is; replicas own none; flags exclude each other",
    source: 'cluster specification, "Hash slots configuration propagation"',
    watch() {
      const scans = new Map<SimNode, SlotScan>();
      return {
        tableChanged(node) {
          const { topology, core } = node;
          const fault = flagFault(topology);
          const scan = getOrAdd(scans, node, () => ({ slots: [], skipped: 0 }));
          if (fault !== null || !isScanDue(scan, topology)) return fault;
          try {
            core.invariants();
            return null;
          } catch (error) {
            return (error as Error).message;
          }
        },
      };
    },
  },

  // Other nodes cannot make a node use unbounded memory. Handshakes end, and there is one for an address. A message passes on few bans.
  // A node does not open more connections than its table has rows.
  {
    id: 'A16',
    title: 'Handshakes, bans and links stay within their bounds',
    source: 'redis#2965, redis#5711; the limits of @slotmesh/gossip',
    watch(world) {
      /** The node timeout of each node at its last tick: CONFIG SET takes effect at the next one. */
      const timeouts = new Map<SimNode, number>();
      return {
        ticking: (node) => timeouts.set(node, node.core.options.nodeTimeoutMs),
        tableChanged(node) {
          const { nodeTimeoutMs } = node.core.options;
          return handshakeFault(world, node, timeouts.get(node) ?? nodeTimeoutMs);
        },
        sending(_node, _link, message) {
          const extensions = 'extensions' in message ? message.extensions : [];
          if (extensions.length <= BANS_PER_MESSAGE_MAX) return null;
          const bans = extensions.filter(({ kind }) => kind === 'forgottenNode').length;
          return bans <= BANS_PER_MESSAGE_MAX ? null : `passes on ${bans} bans in one message`;
        },
        atRest() {
          const links = openLinks(world);
          return firstFault(world.nodes, (node) => {
            const count = links.filter(({ from }) => from === node).length;
            const others = node.topology.size - 1;
            return count > others && `node ${node.index} opened ${count} links to ${others} nodes`;
          });
        },
      };
    },
  },
];

/** The last full check of the table of one node. */
interface SlotScan {
  /** Of each row. Slot sets are immutable, so the same object means the same slots. */
  slots: readonly SlotSet[];
  skipped: number;
}

const SKIPPED_MAX = 16;

function isScanDue(scan: SlotScan, topology: Topology): boolean {
  const slots = [...topology.nodes()].map((row) => topology.slotsOf(row));
  const isEqual =
    slots.length === scan.slots.length && slots.every((one, i) => one === scan.slots[i]);
  scan.slots = slots;
  scan.skipped = isEqual && scan.skipped < SKIPPED_MAX ? scan.skipped + 1 : 0;
  return scan.skipped === 0;
}

function flagFault(topology: Topology): Verdict {
  for (const node of topology.nodes()) {
    const name = topology.idOf(node);
    if (topology.isPfail(node) && topology.isFail(node)) return `${name} is pfail and fail at once`;
    if (topology.find(name) !== node) return `the id ${name} leads to another node`;
    if (topology.isReplica(node) && topology.slotsOf(node).count > 0) {
      return `the replica ${name} owns slots`;
    }
  }
  const both = [...topology.migratingSlots.keys()].find((slot) =>
    topology.importingSlots.has(slot),
  );
  return both === undefined ? null : `slot ${both} is migrating and importing at once`;
}

function handshakeFault({ history }: RecordedWorld, node: SimNode, nodeTimeoutMs: number): Verdict {
  const { topology } = node;
  if (topology.size > KNOWN_NODES_MAX) return `knows ${topology.size} nodes`;
  const timeoutMs = Math.max(nodeTimeoutMs, 1000);
  // Handshakes end at ticks, and a late tick gives them their whole time again.
  const { tickedMs, lateTickMs } = history.lease.of(node);
  const oldestMs = tickedMs - timeoutMs;
  const places = new Set<string>();
  for (const row of topology.nodes()) {
    if (!topology.hasStatus(row, StatusBit.handshake)) continue;
    const { host, port, busPort } = topology.addressOf(row);
    const place = `${host}:${port}@${busPort}`;
    if (places.has(place)) return `has two handshakes with ${place}`;
    places.add(place);
    if (Math.max(topology.createdMs(row), lateTickMs) < oldestMs) {
      return `has been in handshake with ${place} for longer than ${timeoutMs} ms`;
    }
  }
  return places.size <= HANDSHAKES_MAX ? null : `has ${places.size} handshakes`;
}
