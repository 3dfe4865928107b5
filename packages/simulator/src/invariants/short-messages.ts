// What short messages promise beyond the other rules. The list of safety rules has nothing about them, so B2 and B3 are names of their own.
// Both are checked after a rest: at its beginning the last news may still be in flight.

import { NO_NODE } from '@slotmesh/topology';
import { slowest } from '../liveness/bounds.ts';
import { firstFault, type Invariant } from './invariant.ts';

/** A third of the node timeout between two PINGs, and a tenth between two ticks. */
const LEASE_AGE_SHARE = 0.45;

export const SHORT_MESSAGE_RULES: readonly Invariant[] = [
  // Two nodes that differ send each other gossip. That is safe, so only the cost would show a digest that never agrees.
  {
    id: 'B2',
    title: 'At rest, nodes with short messages agree, and send each other no gossip',
    source: 'valkey#932',
    assumes: ['tcp', 'bus'],
    watch(world) {
      let rests = 0;
      return {
        atRest() {
          if (++rests < 2) return null;
          const nodes = world.upNodes().filter(({ core }) => core.options.shortMessages);
          return firstFault(nodes, (node) => {
            const differing = nodes.find((other) => {
              const row = node.topology.find(other.id);
              return other !== node && row !== NO_NODE && !node.core.agreesWith(row);
            });
            return differing
              ? `node ${node.index} does not agree with node ${differing.index}`
              : null;
          });
        },
      };
    },
  },

  // Nodes that take turns send fewer PINGs. An older lease would end sooner after a fault.
  {
    id: 'B3',
    title: 'At rest, a primary has recent answers of a majority of the voters',
    source: 'docs/failover.md, "The write lease"',
    assumes: ['tcp', 'bus'],
    watch(world) {
      let rests = 0;
      return {
        atRest() {
          if (++rests < 2) return null;
          return firstFault(world.upNodes(), (node) => {
            const { lease, nodeTimeoutMs } = node.core.options;
            if (!lease || !node.topology.isVoter(node.topology.self)) return null;
            const ageMs = slowest(world.options, LEASE_AGE_SHARE * nodeTimeoutMs);
            const lack = world.history.lease.lackOfMajority(node, node.clockMs - ageMs);
            return lack === null ? null : `node ${node.index}, ${ageMs} ms ago: ${lack}`;
          });
        },
      };
    },
  },
];
