// Mutants of elections and votes.

import type { Mutant } from './mutant.ts';
import { ELECTED, ELECTED_AT_ONCE, HANDED_OVER, RESTARTED } from './settings.ts';

export const ELECTIONS: readonly Mutant[] = [
  {
    name: 'vote-not-saved',
    source: 'rule A3; commit 9176f4b94 of redis',
    breaks: 'A vote leaves before it is on the disk.',
    edits: [
      {
        file: 'failover/src/voter.ts',
        find: "effects.push({ kind: 'persist', durable: true }); effects.push({ kind: 'tell', to: candidate,",
        replace: "effects.push({ kind: 'tell', to: candidate,",
      },
    ],
    options: ELECTED,
    foundBy: ['A3', 'A2'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'candidacy-not-saved',
    source: 'rule A3',
    breaks: 'A candidate asks for votes in an epoch that is not on its disk.',
    edits: [
      {
        file: 'failover/src/election.ts',
        find: "effects.push({ kind: 'persist', durable: true }); const messageFlags",
        replace: 'const messageFlags',
      },
    ],
    options: ELECTED,
    foundBy: ['A3'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'votes-counted',
    source: 'K2',
    breaks: 'Votes are counted, whoever gave them and for which election.',
    edits: [
      {
        file: 'failover/src/election.ts',
        find: 'attempt.voters.add(this.#topology.idOf(sender));',
        replace: "attempt.voters.add(attempt.voters.size + ' ' + this.#topology.idOf(sender));",
      },
      {
        file: 'failover/src/election.ts',
        find: 'const node = topology.find(id); if (node !== NO_NODE && topology.isVoter(node)) count++;',
        replace: 'if (id) count++;',
      },
      {
        file: 'failover/src/voter.ts',
        find: "effects.push({ kind: 'notice', notice: { kind: 'voteGranted', id, epoch } });",
        replace:
          "effects.push({ kind: 'tell', to: candidate, message: 'failoverAuthAck', messageFlags: 0, epoch }); effects.push({ kind: 'notice', notice: { kind: 'voteGranted', id, epoch } });",
      },
    ],
    options: ELECTED,
    foundBy: ['A4'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'one-vote-short',
    source: 'specification, "Replica election and promotion"',
    breaks: 'Half of the voters is enough to win.',
    edits: [
      {
        file: 'failover/src/election.ts',
        find: '>= majority) return attempt.epoch;',
        replace: '>= majority - 1) return attempt.epoch;',
      },
    ],
    options: ELECTED,
    foundBy: ['A4'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'two-votes-in-an-epoch',
    source: 'specification, rule 2 of votes; A2',
    breaks: 'A voter does not remember in which epoch it voted.',
    edits: [
      {
        file: 'failover/src/vote-decision.ts',
        find: "if (hasVoted) return { reason: 'alreadyVoted', epoch: currentEpoch };",
        replace: '',
      },
      {
        file: 'failover/src/vote-decision.ts',
        find: 'if (sinceVoteMs < pauseMs && !request.isRepeated) {',
        replace: 'if (false) {',
      },
    ],
    options: HANDED_OVER,
    foundBy: ['A2', 'A4', 'A5'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'two-votes-in-a-passed-epoch',
    source: 'rule A2',
    breaks: 'A voter remembers its greatest vote only, and votes again in an earlier epoch.',
    edits: [
      {
        file: 'failover/src/open-epochs.ts',
        find: '&& !this.#voted.has(epoch)',
        replace: '',
      },
    ],
    script: 'overtaken-requests',
    foundBy: ['A2'],
  },
  {
    name: 'late-vote-names-current-epoch',
    source: 'rules A2 and A3',
    breaks: 'A vote in an earlier epoch has the current one in its header.',
    edits: [
      {
        file: 'cluster-core/src/failover-sink.ts',
        find: 'this.#effects, epoch)',
        replace: 'this.#effects)',
      },
    ],
    options: ELECTED_AT_ONCE,
    foundBy: ['A2', 'A3'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'shards-share-epochs',
    source: 'S15',
    breaks:
      'The replicas of several failed primaries all ask in the next epoch, and split the votes.',
    edits: [
      {
        file: 'failover/src/election-epoch.ts',
        find: 'if (!sharesEpochs(topology, options, voters, nowMs))',
        replace: 'if (true)',
      },
    ],
    script: 'elections-at-once',
  },
  {
    name: 'vote-forgotten-by-restart',
    source: 'K7; rule A2',
    breaks: 'The last vote is not read back from the file: a restarted voter votes again.',
    edits: [
      {
        file: 'nodes-conf/src/topology.ts',
        find: 'topology.lastVoteEpoch = conf.lastVoteEpoch ?? 0;',
        replace: 'topology.lastVoteEpoch = 0;',
      },
    ],
    options: RESTARTED,
    foundBy: ['Q8'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'epoch-not-raised',
    source: 'specification, "Replica election and promotion"',
    breaks: 'A candidate stands in the epoch that is, and not in the next one.',
    edits: [
      {
        file: 'failover/src/election.ts',
        find: 'isManual ? epochAfter(topology, 1) : electionEpoch(topology, options, nowMs)',
        replace: 'epochAfter(topology, 0)',
      },
    ],
    options: ELECTED,
    foundBy: ['L2', 'L3', 'A4', 'A5', 'A6', 'L1', 'Q5'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'no-news-of-promotion',
    source: 'specification, "Hash slots configuration propagation"',
    breaks: 'A replica that has won neither saves that nor tells it.',
    edits: [
      {
        file: 'cluster-core/src/failover-sink.ts',
        find: 'this.#gossip.noteOwnChange(effect.durable);',
        replace: '',
      },
    ],
    script: 'manual-failover',
  },
  {
    name: 'keeps-following',
    source: 'redis#3836',
    breaks: 'A replica that was promoted goes on replicating its former primary.',
    edits: [
      {
        file: 'failover/src/failover.ts',
        find: "if (this.#isReplica) effects.push({ kind: 'promote' });",
        replace: '',
      },
    ],
    options: ELECTED,
    foundBy: ['Q5', 'C3', 'C6', 'A12', 'A13', 'L1'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'handover-does-not-wait',
    source: 'S20; redis#6029',
    breaks: 'A handover does not wait until the replica has what its primary took.',
    edits: [
      {
        file: 'failover/src/manual-failover.ts',
        find: 'if (this.#facts.replicationOffset() !== this.#primaryOffset) return;',
        replace: '',
      },
    ],
    options: HANDED_OVER,
    foundBy: ['C3'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'late-votes-count',
    source: 'S7, valkey#4627',
    breaks: 'A vote that was given in an earlier election counts in this one.',
    edits: [
      {
        file: 'failover/src/election.ts',
        find: '|| currentEpoch < attempt.epoch',
        replace: '',
      },
    ],
    script: 's07-late-votes',
  },
  {
    name: 'anybody-votes',
    source: 'K2; specification, "Replica election and promotion"',
    breaks: 'Votes of nodes without slots count.',
    edits: [
      {
        file: 'failover/src/election.ts',
        find: 'if (this.#topology.isVoter(sender)) attempt',
        replace: 'attempt',
      },
      {
        file: 'failover/src/election.ts',
        find: 'node !== NO_NODE && topology.isVoter(node)',
        replace: 'node !== NO_NODE',
      },
    ],
    script: 's07-late-votes',
  },
  {
    name: 'rank-ignored',
    source: 'S10, valkey#885',
    breaks: 'Of two replicas the one stands first that draws the shorter time, whatever it has.',
    edits: [
      {
        file: 'failover/src/rank.ts',
        find: 'jitterMs(topology, random) + rank.own * RANK_DELAY_MS',
        replace: 'jitterMs(topology, random)',
      },
    ],
    script: 'failover-best-offset',
  },
  {
    name: 'equal-offsets-equal-ranks',
    source: 'S13, valkey#2683',
    breaks: 'With the strategy of Valkey 9 no replica goes behind another one.',
    edits: [
      {
        file: 'failover/src/rank.ts',
        find: '(2 * rank.own + rank.shard)',
        replace: '0',
      },
    ],
    script: 'election-valkey9',
  },
  {
    name: 'old-data-stand',
    source: 'specification, "Replica election and promotion"; cluster-replica-validity-factor',
    breaks: 'A replica stands however old its data are.',
    edits: [
      {
        file: 'failover/src/authority.ts',
        find: 'isOutdated(candidacy, primary, lastMs ?? candidacy.inheritedMs)',
        replace: 'false',
      },
    ],
    script: 'data-age',
  },
  {
    name: 'empty-replica-stands',
    source: 'S11, valkey#4317',
    breaks: 'A replica stands that has none of the data of its primary.',
    edits: [
      {
        file: 'failover/src/authority.ts',
        find: "if (lastMs === null && !holdsAnyOf(candidacy, primary)) return 'dataAge';",
        replace: '',
      },
      {
        file: 'failover/src/authority.ts',
        find: 'isOutdated(candidacy, primary, lastMs ?? candidacy.inheritedMs)',
        replace: 'false',
      },
    ],
    script: 's11-empty-replica',
  },
  {
    name: 'foreign-copy-stands',
    source: 'S10, valkey#885',
    breaks: 'A replica stands that still has the data of another shard.',
    edits: [
      {
        file: 'failover/src/authority.ts',
        find: "if (lastMs === null && !holdsAnyOf(candidacy, primary)) return 'dataAge';",
        replace: 'if (lastMs === null && candidacy.facts.keyCount() > 0) return null;',
      },
    ],
    script: 'history-without-a-write',
    foundBy: ['C3'],
  },
  {
    name: 'hearsay-starts-elections',
    source: 'K3',
    breaks: 'A replica stands because somebody says that its primary, which it hears, has failed.',
    edits: [
      {
        file: 'failover/src/authority.ts',
        find: "isCorroborated(candidacy, primary) ? null : 'uncorroborated'",
        replace: 'null',
      },
    ],
    script: 'k03-fail-by-a-replica',
  },
  {
    name: 'votes-against-a-lease',
    source: 'K1; rule 2.6 of votes',
    breaks: 'A voter votes against a primary that may take writes because of its answers.',
    edits: [
      {
        file: 'failover/src/vote-decision.ts',
        find: 'if (sinceAnswerMs < holdMs) return',
        replace: 'if (false) return',
      },
    ],
    script: 'k03-fail-by-a-replica',
  },
  {
    name: 'elected-while-loading',
    source: 'valkey#4425',
    breaks:
      'A replica that began a full synchronization while it waited for votes is elected without data.',
    edits: [
      {
        file: 'failover/src/authority.ts',
        find: "return facts.isLoading() ? 'loading' : null;",
        replace: 'return null;',
      },
    ],
    script: 'election-while-loading',
    foundBy: ['transcript'],
  },
  {
    name: 'takeover-without-epoch',
    source: 'S61, redis#3588',
    breaks: 'A takeover claims the slots with the config epoch that their owner has.',
    edits: [
      {
        file: 'failover/src/failover.ts',
        find: 'this.#replacePrimary(epochAfter(topology, 1 + sharers) ?? EPOCH_MAX, effects);',
        replace:
          'this.#replacePrimary(topology.configEpochOf(topology.primaryOf(topology.self)), effects);',
      },
    ],
    script: 's61-takeover',
  },
  {
    name: 'orphans-stay',
    source: 'S60, redis#2924',
    breaks: 'No replica moves to a primary that has lost its own.',
    edits: [
      {
        file: 'failover/src/replica-migration.ts',
        find: "if (target === NO_NODE || topology.clusterState !== 'ok') return NO_NODE;",
        replace: 'return NO_NODE;',
      },
    ],
    script: 's60-orphans',
  },
  {
    name: 'empty-primary-comes-back',
    source: 'S64, kubeblocks#10753',
    breaks:
      'A primary that comes back without its data goes on at once, and its replicas follow it into that.',
    edits: [
      {
        file: 'gossip/src/step-down.ts',
        find: 'topology.setStatus(topology.self, StatusBit.steppedDown, true);',
        replace: '',
      },
    ],
    script: 's64-lost-data',
  },
  {
    name: 'successor-votes-at-once',
    source: 'rule A5',
    breaks: 'A new primary counts as a voter while the primary that it replaced may still vote.',
    edits: [
      {
        file: 'failover/src/failover.ts',
        find: 'true); topology.succession = { predecessor, sinceMs: nowMs };',
        replace: 'true);',
      },
    ],
    script: 'two-majorities',
  },
  {
    name: 'loser-stays-primary',
    source: 'S54, redis#3083',
    breaks: 'A primary that has lost its last slot follows nobody, and keeps its keys.',
    edits: [
      {
        file: 'failover/src/failover.ts',
        find: "this.#follow(node, isSubReplica ? 'subReplica' : 'slotsTaken', effects);",
        replace: '',
      },
    ],
    script: 's54-last-slot',
  },
  {
    name: 'keys-of-lost-slots-stay',
    source: 'S58; rule A14',
    breaks: 'Slots that another node took leave their keys where they were.',
    edits: [
      {
        file: 'commands/src/migration/key-fate.ts',
        find: "return owner === 'other' || record === 'lacks'",
        replace: "return record === 'lacks'",
      },
    ],
    script: 's58-deletion-during-handover',
  },
];
