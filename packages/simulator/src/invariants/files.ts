// nodes.conf, the file in which a node keeps its table.

import { SlotSet } from '@slotmesh/crc16-slots';
import { formatNodesConf, NodesConfError, parseNodesConf } from '@slotmesh/nodes-conf';
import { unsavedTable } from '../liveness/restart.ts';
import { isPrimary, ownSlots } from '../tables.ts';
import { NODES_FILE, type SimNode } from '../world/contract.ts';
import type { Invariant, Verdict } from './invariant.ts';

const CHECKSUM = / crc64 [0-9a-f]{16}\n$/;

export const FILE_RULES: readonly Invariant[] = [
  // A crash leaves the old nodes.conf or the new one, never a part of one, and a node refuses a file that was altered. So after a power
  // failure a node finds a file that it accepts, and it only starts from a file that equals what a node would write, including the
  // checksum. A file without a checksum was written by another server and is accepted as it is.
  {
    id: 'D1',
    title: 'A node finds its file after a crash, and starts from a file as one was written',
    source: 'measured: redis-server takes 25 of 192 truncations of a nodes.conf',
    assumes: ['disk'],
    watch({ history }) {
      /** Nodes that had a file when their machine lost its power. */
      const crashed = new Set<SimNode>();
      return {
        stopped(node, end) {
          const hadCrashed = crashed.delete(node);
          if (end === 'powerLost' && node.saved !== null) crashed.add(node);
          return end === 'startRefused' && hadCrashed ? readingFault(node) : null;
        },
        started(node) {
          const isLost = crashed.delete(node) && node.saved === null;
          if (isLost) return 'has lost its file, and starts as another node';
          const text = new TextDecoder().decode(fileOf(node));
          if (node.saved === null || !CHECKSUM.test(text)) return null;
          if (text === formatNodesConf(node.saved)) return null;
          // A flipped bit in an address or in the checksum passes for an edit, and the node logs that.
          if (readingFault(node) !== null) return history.tally.excuse('D1', 'edited-file');
          return 'starts from a file that no node has written';
        },
      };
    },
  },

  // A change of the cluster that was confirmed to an operator is on the disk, so a crash does not undo it. The table may have changed since,
  // so only slots in which the change still shows count.
  {
    id: 'D8',
    title: 'A change that was confirmed to an operator is on the disk',
    source: 'redis-server saves nodes.conf before it answers',
    watch: () => ({
      confirmed(node, command) {
        const lineOf = (id: string) => node.saved?.nodes.find((line) => line.id === id);
        const saved = lineOf(node.id);
        const [here, there] = [ownSlots(node), saved?.slots ?? SlotSet.EMPTY];
        const { kind } = command;
        if (kind === 'addSlots' || kind === 'delSlots' || kind === 'flushSlots') {
          const changed = kind === 'addSlots' ? here.difference(there) : there.difference(here);
          const slots =
            'slots' in command ? changed.intersection(SlotSet.from(command.slots)) : changed;
          const what = kind === 'addSlots' ? 'addition' : 'deletion';
          if (slots.count === 0) return null;
          return `has confirmed the ${what} of slots ${slots}, and has not saved it`;
        }
        if (kind === 'forget' && node.topology.find(command.id) < 0 && lineOf(command.id)) {
          return `has confirmed that it forgets ${command.id}, and has it on its disk`;
        }
        if (kind !== 'replicate' || isPrimary(node) || saved?.role !== 'primary') return null;
        return 'has confirmed that it is a replica, and is a primary on its disk';
      },
    }),
  },

  // At rest, a restart does not change what a node knows: the members, their roles, slots and config epochs. If something was not saved, an
  // old state returns with a later restart, such as lost slots or forgotten nodes.
  {
    id: 'Q8',
    title: 'At rest, what is on the disks is what the tables say',
    source: 'redis#12336; Valkey’s resharding test restarts all nodes at its end',
    assumes: ['disk'],
    watch(world) {
      let rests = 0;
      // At the beginning of the rest, the last saves may be in progress.
      return { atRest: () => (++rests < 2 ? null : unsavedTable(world.nodes, 'cluster')) };
    },
  },
];

function fileOf({ disk }: SimNode): Uint8Array | undefined {
  return disk.files.image().get(NODES_FILE);
}

/** A node also refuses to start if its address is taken; then its file is fine. */
function readingFault(node: SimNode): Verdict {
  const bytes = fileOf(node);
  try {
    if (bytes !== undefined) parseNodesConf(bytes);
    return null;
  } catch (error) {
    if (!(error instanceof NodesConfError)) throw error;
    return `finds a file after a crash that it refuses: ${error.message}`;
  }
}
