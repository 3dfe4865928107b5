// What every step of a run with durable writes keeps. These checks find a fault of the rules before it has cost a write.

import { parseRegister, type Register } from '@slotmesh/durability';
import { latin1 } from '@slotmesh/resp';
import { getOrAdd } from '../collections.ts';
import type { Invariant } from '../invariants/invariant.ts';
import type { SimNode } from '../world/contract.ts';
import { compareRecords, hasQuorum, machineOf } from './shards.ts';

const ANSWER = 'answer=';

export const DURABLE_INVARIANTS: readonly Invariant[] = [
  {
    id: 'N7',
    title: 'A leader waits for the members of its chosen record, and of the one that it proposes',
    source: 'PacificA (Lin and others, 2008), 2.3',
    watch: () => ({
      wrote(node) {
        const { isLeading, record, proposal, awaited } = machineOf(node);
        if (!isLeading || record?.leader !== node.id) return null;
        const missing = [...record.members, ...(proposal?.members ?? [])].find((member) => {
          const isAwaited = awaited.some(
            (one) => one.node === member.node && one.dataId === member.dataId,
          );
          return member.node !== node.id && !isAwaited;
        });
        return missing && `does not wait for the member ${missing.node}`;
      },
    }),
  },

  {
    id: 'N8',
    title: 'Each term has one leader',
    source: 'Vertical Paxos (Lamport, Malkhi and Zhou, 2009)',
    watch() {
      const leaders = new Map<string, string>();
      return {
        wrote(node) {
          const { isLeading, record } = machineOf(node);
          if (!isLeading || record?.leader !== node.id) return null;
          const own = `node ${node.index} in its life ${node.life}`;
          const first = getOrAdd(leaders, `${record.shard} ${record.term}`, () => own);
          return first === own ? null : `leads in term ${record.term}, as ${first} did`;
        },
      };
    },
  },

  {
    id: 'N9',
    title: 'What a keeper answers is on its disk, and never goes back',
    source: 'Paxos Made Simple (Lamport, 2001), 2.5',
    assumes: ['disk'],
    watch({ history }) {
      /** A clone has the id of its original, and a disk of its own. */
      const keeperOf = ({ index, id }: SimNode): string => `${index} ${id}`;
      /** By keeper and shard. */
      const answers = new Map<string, Map<string, Register>>();
      /** By their text, which most answers and files repeat. */
      const registers = new Map<string, Register | null>();
      const parse = (word: string): Register | null =>
        getOrAdd(registers, word, () => parseRegister(word));
      return {
        sending(node, _link, message) {
          const text = message.kind === 'module' ? latin1(message.payload) : '';
          const sent = text.startsWith(ANSWER) ? parse(text.slice(ANSWER.length)) : null;
          if (sent === null) return null;
          getOrAdd(answers, keeperOf(node), () => new Map()).set(sent.chosen.shard, sent);
          const saved = (node.saved?.durable ?? '').split(';').flatMap((word) => parse(word) ?? []);
          return covers(saved, sent)
            ? null
            : `answers with term ${sent.promisedTerm}, which is not on its disk`;
        },
        started(node) {
          const loaded = [...machineOf(node).registers.values()];
          const lost = [...(answers.get(keeperOf(node))?.values() ?? [])].find(
            (sent) => !covers(loaded, sent),
          );
          if (history.restoredFolders.delete(node) && lost) {
            answers.delete(keeperOf(node));
            return history.tally.excuse('N9', 'older-folder');
          }
          return lost && `has forgotten its answer with term ${lost.promisedTerm}`;
        },
      };
    },
  },

  {
    id: 'N10',
    title: 'Every quorum of a proposed record shares a keeper with every quorum of the one before',
    source: 'Raft (Ongaro and Ousterhout, 2014), 6',
    watch: () => ({
      sending(node, _link, { kind }) {
        const { record, proposal, isLeading } = machineOf(node);
        if (kind !== 'module' || !isLeading || record === null || proposal === null) return null;
        const ids = [...new Set([...record.keepers, ...record.formerKeepers, ...proposal.keepers])];
        for (let bits = 0; bits < 2 ** ids.length; bits++) {
          const isIn = (id: string): boolean => (bits & (1 << ids.indexOf(id))) !== 0;
          if (hasQuorum(record, isIn) && hasQuorum(proposal, (id) => !isIn(id))) {
            return `proposes version ${proposal.version}, which a quorum of its record could miss`;
          }
        }
        return null;
      },
    }),
  },
];

/** Whether a keeper with these registers keeps what it has answered. A later generation replaces a register. */
function covers(registers: readonly Register[], { promisedTerm, accepted }: Register): boolean {
  return registers.some((one) => {
    const { shard, generation, lineage } = one.accepted;
    if (shard !== accepted.shard)
      return generation >= accepted.generation && lineage === accepted.lineage;
    return one.promisedTerm >= promisedTerm && compareRecords(one.accepted, accepted) >= 0;
  });
}

/** The rules that the phases of a run check. */
export const DURABLE_RULES = {
  N1: 'What clients receive is linearizable, so no acknowledged write is lost and no read is stale',
  N2: 'Every member has each acknowledged write',
  N3: 'Every command gets a reply, or its connection is closed',
  N4: 'A healed shard serves again, unless its members or its keepers have lost their data',
  N5: 'After one fault a shard serves again within the stated bound, after a refusal without a timeout',
  N6: 'A member stays one over a clean stop, and under appendfsync always over a crash',
  N11: 'A lasting fault of a primary causes one failover, and one broken link causes none',
  N12: 'While a member and a majority of its keepers work, clients are served within the stated bound, whatever stays broken',
  N13: 'The cluster tool takes no node from a serving shard that needs it as a keeper or as a replica',
  N14: 'The cluster tool founds no second cluster',
  N15: 'A cache starts empty only when no member has its data',
  N16: 'Over HTTP an acknowledged write has run, in order, and a refused one has not. It runs twice only if the gateway reports a repeat',
} as const;

export type DurableRule = keyof typeof DURABLE_RULES;
