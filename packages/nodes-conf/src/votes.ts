// The votes against primaries that still have their slots: `<node id>/<epoch>`, joined by `;`. A voter that forgot one in a restart would
// extend that primary's write lease again, beside a winner that it has not heard of.

import { type DurableTable, NO_NODE, type Topology } from '@slotmesh/topology';
import { NodesConfError } from './errors.ts';

const VOTE = /^[0-9a-f]{40}\/\d{1,16}$/;

/** '' if no vote is in use. */
export function formatVotes(table: DurableTable): string {
  const words: string[] = [];
  for (const node of table.nodes()) {
    const epoch = table.votedEpoch?.(node) ?? 0;
    const isInUse = epoch > table.configEpochOf(node) && table.slotsOf(node).count > 0;
    if (isInUse) words.push(`${table.idOf(node)}/${epoch}`);
  }
  return words.sort().join(';');
}

export function restoreVotes(topology: Topology, votes: string): void {
  for (const word of votes.split(';')) {
    const [id, epoch] = word.split('/');
    const node = topology.find(id);
    if (node !== NO_NODE) topology.setVoted(node, Number.NEGATIVE_INFINITY, Number(epoch));
  }
}

export function checkVotes(votes: string, line = 0): string {
  if (typeof votes === 'string' && votes.split(';').every((word) => VOTE.test(word))) return votes;
  throw new NodesConfError('BAD_VARS', line, 'each vote needs a node id and an epoch');
}
