// What has to hold in every state. The reductions depend on two properties: more facts never mend a violation, and each invariant
// looks at the facts and at one node only.

import type { ShardRecord } from '../../src/index.ts';
import { contentOf, describeOutput, describeRecord, type Output } from './outputs.ts';

/** What the invariants see of a node. */
export interface Copy {
  readonly dataId: string;
  readonly entries: readonly string[];
  /** 0 unless the node leads. */
  readonly leaderTerm: number;
}

export function isFact({ kind }: Output): boolean {
  return kind === 'chosen' || kind === 'written' || kind === 'stale';
}

/** Returns a function that names the violated invariant, given one node of a state with these facts. */
export function judge(facts: readonly Output[]): (copy: Copy) => string | undefined {
  const chosen = facts.filter((one) => one.kind === 'chosen').map(({ record }) => record);
  chosen.sort(byAge);
  const stale = facts.find(({ kind }) => kind === 'stale');
  const violation = stale ? `stale read: ${describeOutput(stale)}` : checkChain(chosen);
  if (violation !== undefined) return () => violation;
  const writes = facts
    .filter((one) => one.kind === 'written')
    .map(({ entry, record }) => {
      const members = chosen.flatMap((one) => (byAge(one, record) >= 0 ? one.members : []));
      return { entry, term: record.term, holders: new Set(members.map(({ dataId }) => dataId)) };
    });
  return ({ dataId, entries, leaderTerm }) => {
    for (const { entry, term, holders } of writes) {
      if (entries.includes(entry)) continue;
      if (leaderTerm >= term) return `lost write: the leader ${dataId} lacks ${entry}`;
      if (holders.has(dataId)) return `lost write: the member ${dataId} lacks ${entry}`;
    }
    return undefined;
  };
}

/** A term begins with the version that it has found. So versions never fall, and each has one content. */
function checkChain(chosen: readonly ShardRecord[]): string | undefined {
  for (let i = 1; i < chosen.length; i++) {
    const [older, newer] = [chosen[i - 1], chosen[i]];
    const both = `${describeRecord(older)} and ${describeRecord(newer)}`;
    if (older.term === newer.term && older.leader !== newer.leader) return `two leaders: ${both}`;
    const isSame = older.version === newer.version && contentOf(older) === contentOf(newer);
    if (older.version >= newer.version && !isSame) return `forked chain: ${both}`;
  }
  return undefined;
}

function byAge(a: ShardRecord, b: ShardRecord): number {
  return a.term - b.term || a.version - b.version;
}
