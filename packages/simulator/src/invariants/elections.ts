// Elections, and the votes that decide them.

import { NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';
import { idOfPrimary, majorityOf, ownSlots, votersOf } from '../tables.ts';
import type { SimNode } from '../world/contract.ts';
import type { Invariant, Verdict } from './invariant.ts';

export const ELECTION_RULES: readonly Invariant[] = [
  // Two votes of one voter in one epoch make two majorities possible, and two primaries with one config epoch. So a voter votes for one
  // candidate in an epoch, in all lives of its process. A node whose file was lost has another id, and counts as another voter; D6
  // covers nodes that keep their id and have lost their memory of votes.
  {
    id: 'A2',
    title: 'A voter votes for one candidate in an epoch, restarts included',
    source: 'cluster specification, "Replica election and promotion"',
    assumes: ['disk', 'bus'],
    watch(world) {
      /** The candidate of each vote, by the id of the voter and the epoch. */
      const votes = new Map<string, string>();
      return {
        executed(node, command, { ok }) {
          // A node that is reset starts again in epoch 0.
          if (!ok || command.kind !== 'reset') return;
          for (const key of votes.keys()) if (key.startsWith(`${node.id} `)) votes.delete(key);
        },
        sending({ topology }, link, { kind, header }) {
          if (kind !== 'failoverAuthAck' || header === null) return null;
          const row = [...topology.nodes()].find((one) => {
            return topology.inboundLink(one) === link || topology.outboundLink(one) === link;
          });
          if (row === undefined) return null;
          const candidate = topology.idOf(row);
          const { sender, currentEpoch } = header;
          const former = votes.get(`${sender} ${currentEpoch}`) ?? candidate;
          votes.set(`${sender} ${currentEpoch}`, candidate);
          if (former === candidate) return null;
          return `votes for ${candidate} in epoch ${currentEpoch}, after ${former} at ${world.nowMs}`;
        },
      };
    },
  },

  // Elections give out different config epochs because of A4: the winner takes the epoch of the election. Two nodes can win one epoch if
  // they count the voters in different tables. This happens while operators move slots.
  {
    id: 'A5',
    title: 'Two elections never give out the same config epoch',
    source: 'cluster specification, "Configuration epoch"',
    assumes: ['disk', 'bus'],
    watch(world) {
      /** The winner of each epoch. */
      const winners = new Map<number, { readonly id: string; readonly voters: string }>();
      /** The ids of the voters in the table of each candidate, at its last vote. */
      const electorates = new Map<SimNode, string>();
      const won = new Set<SimNode>();
      return {
        receiving(node, _link, { kind }) {
          if (kind !== 'failoverAuthAck') return;
          const ids = votersOf(node.topology).map((row) => node.topology.idOf(row));
          electorates.set(node, ids.sort().join());
        },
        noticed(node, notice) {
          if (notice.kind === 'electionWon') won.add(node);
          if (notice.kind !== 'configEpochTaken' || !won.delete(node)) return null;
          const winner = { id: node.id, voters: electorates.get(node) ?? '' };
          const former = winners.get(notice.configEpoch) ?? winner;
          winners.set(notice.configEpoch, winner);
          if (former.id === node.id) return null;
          if (former.voters !== winner.voters)
            return world.history.tally.excuse('A5', 'other-voters');
          return `has won epoch ${notice.configEpoch}, which ${former.id} has won before`;
        },
      };
    },
  },

  // One candidate can win in an epoch, with the votes of a majority of the voters. The votes that reach a candidate are counted here a
  // second time: only from different voters, and only for the present election.
  {
    id: 'A4',
    title: 'One candidate wins an election, with the votes of a majority of different voters',
    source: 'cluster specification, "Replica election and promotion"',
    assumes: ['disk', 'bus'],
    watch() {
      const candidacies = new Map<SimNode, Candidacy>();
      return {
        started: (node) => candidacies.delete(node),
        receiving(node, _link, { kind, header }) {
          if (kind !== 'failoverAuthAck' || header === null) return;
          const one = candidacies.get(node);
          if (one !== undefined && header.currentEpoch >= one.epoch) one.votes.add(header.sender);
        },
        noticed(node, notice) {
          if (notice.kind === 'electionStarted') {
            const { epoch } = notice;
            candidacies.set(node, { epoch, primary: idOfPrimary(node), votes: new Set() });
          }
          return notice.kind === 'electionWon' ? lackOfVotes(node, candidacies.get(node)) : null;
        },
      };
    },
  },

  // A node that does not know in which epochs it has voted might vote a second time. So it does not vote before it has heard a majority
  // of the voters. Its current epoch is then greater than any epoch in which it can have voted.
  {
    id: 'D6',
    title: 'Without the memory of its votes a node gives none before it has heard a majority',
    source: 'K7; cluster specification, "Replica election and promotion"',
    assumes: ['bus'],
    watch() {
      /** Nodes without that memory, and the ids of the nodes that they have heard. */
      const heard = new Map<SimNode, Set<string>>();
      return {
        started(node) {
          if (node.saved?.lastVoteEpoch === null) heard.set(node, new Set());
          else heard.delete(node);
        },
        receiving(node, _link, { header }) {
          if (header !== null) heard.get(node)?.add(header.sender);
        },
        sending(node, _link, { kind }) {
          const those = heard.get(node);
          if (kind !== 'failoverAuthAck' || those === undefined) return null;
          const { topology } = node;
          const voters = votersOf(topology);
          const count = countOf(voters, topology, those);
          if (count >= Math.min(majorityOf(voters.length), voters.length - 1)) return null;
          return `votes without memory, having heard ${count} of ${voters.length} voters`;
        },
      };
    },
  },
];

interface Candidacy {
  readonly epoch: number;
  /** The id of the primary that it wants to replace. */
  readonly primary: string | null;
  readonly votes: Set<string>;
}

function lackOfVotes(node: SimNode, candidacy: Candidacy | undefined): Verdict {
  if (candidacy === undefined) return 'has won an election that it did not begin';
  const { epoch, primary, votes } = candidacy;
  const { topology } = node;
  // The replaced primary has lost its slots, but it was a voter during the election. The winner was none.
  const replaced =
    primary === null || ownSlots(node).count === 0 ? NO_NODE : topology.find(primary);
  const voters = [...topology.nodes()].filter((one) => {
    return one !== topology.self && (one === replaced || topology.isVoter(one));
  });
  const given = countOf(voters, topology, votes);
  if (given >= majorityOf(voters.length)) return null;
  return `has won in epoch ${epoch} with ${given} votes of ${voters.length} voters`;
}

/** How many of these nodes, without the node itself, have one of these ids. */
function countOf(
  nodes: readonly NodeIndex[],
  topology: Topology,
  ids: ReadonlySet<string>,
): number {
  return nodes.filter((one) => one !== topology.self && ids.has(topology.idOf(one))).length;
}
