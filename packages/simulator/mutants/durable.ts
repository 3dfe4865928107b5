// Mutants of durable writes: docs/durable.md. Each breaks a rule, or a joint between the rules and the server.

import type { SimulationOptions } from '../src/options.ts';
import type { Edit, Mutant } from './mutant.ts';

const RULES = 'durability/src';
const SERVER = 'server/src/features/durable';
const REPLIES = 'commands/src/services/propagation/durable-replies.ts';

/** Runs with these faults alone, each about every two seconds. The first shard has two replicas. */
export function runs(...names: string[]): Partial<SimulationOptions> {
  const faults = names.map((name) => ({ name, everyMs: 2000, options: {} }));
  const operators = { actions: [], everyMs: 1000, stepMs: 1, interruption: 0 };
  return { judge: 'durable', nodes: 5, voters: 3, beyond: [], faults, operators };
}

/** The same with three shards of two nodes, and an operator who moves slots. */
function movingRuns(...names: string[]): Partial<SimulationOptions> {
  const operators = { actions: ['move-slots'], everyMs: 500, stepMs: 100, interruption: 0 };
  return { ...runs(...names), nodes: 6, operators };
}

/** One shard of three nodes. A run without faults always has a drill. */
const DRILLS: Partial<SimulationOptions> = { ...runs(), nodes: 3, voters: 1, faultyMs: 200 };
/** The same shard, with refusals that lie. */
const WALLS: Partial<SimulationOptions> = { ...runs('firewall'), nodes: 3, voters: 1 };

/** The same shard, with a fault that lasts. */
function lasting(name: string): Partial<SimulationOptions> {
  return { ...runs(name), nodes: 3, voters: 1, faultyMs: 200 };
}

interface Row {
  readonly name: string;
  readonly breaks: string;
  readonly edits: readonly Edit[];
  readonly options: Partial<SimulationOptions>;
  readonly foundBy: readonly string[];
  readonly seedsMean: number;
}

const ROWS: readonly Row[] = [
  {
    name: 'no-data-id',
    breaks: 'A node that has restarted without its data still counts as a member.',
    edits: [
      {
        file: `${SERVER}/data-identity.ts`,
        find: 'this.#id ??= newDataId(this.#parts);',
        replace: "this.#id ??= '0123456789abcdef';",
      },
    ],
    options: runs('member-crash'),
    foundBy: ['N1', 'N2'],
    seedsMean: 3,
  },
  {
    name: 'data-id-survives-full-sync',
    breaks: 'A member keeps its data id while a full synchronization replaces its data.',
    edits: [
      {
        file: `${SERVER}/durable-shard.ts`,
        find: 'this.#identity.renew(); if (this.isFormerIdSaved)',
        replace: 'if (this.isFormerIdSaved)',
      },
    ],
    options: {
      ...runs('link-cut', 'lost-primary'),
      nodes: 4,
      directives: { 'min-replicas-to-write': '1' },
    },
    foundBy: ['N1', 'N2'],
    seedsMean: 3,
  },
  {
    name: 'wait-ends-before-save',
    breaks: 'A leader stops waiting for a member when it proposes to drop it.',
    edits: [
      {
        file: `${RULES}/leader.ts`,
        find: 'setMembers([...chosen, ...this.#replicasOf(record)])',
        replace: 'setMembers(this.#replicasOf(record))',
      },
    ],
    options: runs('link-cut', 'keeper-disk'),
    foundBy: ['N1', 'N2', 'N7'],
    seedsMean: 1,
  },
  {
    name: 'wait-begins-after-save',
    breaks: 'A leader waits for a new member only when the record with it is chosen.',
    edits: [
      {
        file: `${RULES}/leader.ts`,
        find: 'setMembers([...chosen, ...this.#replicasOf(record)])',
        replace: 'setMembers(chosen)',
      },
      {
        file: `${RULES}/followers.ts`,
        find: 'this.#all.filter(({ joinOffset }) => joinOffset !== null)',
        replace: '[]',
      },
    ],
    options: runs('link-cut', 'keeper-disk'),
    foundBy: ['N1', 'N2', 'N7'],
    seedsMean: 1,
  },
  {
    name: 'member-before-catching-up',
    breaks: 'A replica is proposed as a member before it has all released writes.',
    edits: [
      {
        file: `${RULES}/followers.ts`,
        find: 'joinOffset !== null && offset >= joinOffset',
        replace: 'joinOffset !== null',
      },
    ],
    options: runs('link-flaps'),
    foundBy: ['N1', 'N2'],
    seedsMean: 12,
  },
  {
    name: 'reads-not-held',
    breaks: 'A read is answered at once, and shows writes that may be lost.',
    edits: [
      {
        file: REPLIES,
        find: 'if (!this.showsData(command)) return;',
        replace: 'if (!this.showsData(command) || !keys.isWrite) return;',
      },
    ],
    options: runs('link-cut', 'lost-primary'),
    foundBy: ['N1'],
    seedsMean: 3,
  },
  {
    name: 'reads-without-mark',
    breaks: 'A read waits for earlier writes, but not for a proof that no member has taken over.',
    edits: [
      {
        file: `${SERVER}/durable-shard.ts`,
        find: 'this.reads.noteRead(session);',
        replace: '',
      },
    ],
    options: runs('takeover'),
    foundBy: ['N1'],
    seedsMean: 2,
  },
  {
    name: 'keepers-changed-at-once',
    breaks: 'New keepers take over without a majority of the former ones.',
    edits: [
      {
        file: `${RULES}/leader.ts`,
        find: 'formerKeepers: record.keepers',
        replace: 'formerKeepers: []',
      },
    ],
    options: runs('member-crash', 'lost-primary'),
    foundBy: ['N1', 'N8', 'N10'],
    seedsMean: 2,
  },
  {
    name: 'registers-not-loaded',
    breaks: 'A keeper starts without the answers that its intact nodes.conf has.',
    edits: [
      {
        file: `${SERVER}/saved-state.ts`,
        find: '? { registers, kept } : null',
        replace: '? { registers: [], kept } : null',
      },
    ],
    options: runs('member-crash'),
    foundBy: ['N9'],
    seedsMean: 1,
  },
  {
    name: 'promise-not-stored',
    breaks: 'A keeper forgets in a restart which term it has promised.',
    edits: [
      {
        file: `${SERVER}/saved-state.ts`,
        find: 'registers.map(formatRegister)',
        replace:
          'registers.map((one) => formatRegister({ ...one, promisedTerm: one.accepted.term }))',
      },
    ],
    options: runs('member-crash'),
    foundBy: ['N1', 'N8', 'N9'],
    seedsMean: 1,
  },
  {
    name: 'held-replies-sent-at-the-end',
    breaks: 'A primary that gives up sends the replies that it holds, and closes no connection.',
    edits: [
      {
        file: `${SERVER}/durable-shard.ts`,
        find: "case 'abandon': this.waits.abandon();",
        replace: "case 'abandon': this.waits.releaseAll();",
      },
    ],
    options: runs('lost-primary'),
    foundBy: ['N1', 'N2'],
    seedsMean: 2,
  },
  {
    name: 'publish-not-held',
    breaks: 'A published message leaves at once, and announces a write that may be lost.',
    edits: [
      {
        file: `${SERVER}/durable-shard.ts`,
        find: 'if (!this.holdsReplies) return false;',
        replace: 'if (true) return false;',
      },
    ],
    options: runs('link-cut'),
    foundBy: ['N1', 'N2'],
    seedsMean: 1,
  },
  {
    name: 'old-file-keeps-data-id',
    breaks: 'After a clean stop a node stays a member, whichever data file it loads.',
    edits: [
      {
        file: `${SERVER}/data-identity.ts`,
        find: '!isSameHistory || (data?.history?.offset ?? -1) < kept.offset',
        replace: 'false',
      },
    ],
    options: runs('old-file'),
    foundBy: ['N1', 'N2'],
    seedsMean: 4,
  },
  {
    name: 'member-acknowledges-unsynced',
    breaks: 'A member whose data id outlasts a crash acknowledges what it has not synced.',
    edits: [
      {
        file: `${SERVER}/replica-protocol.ts`,
        find: "identity.acknowledges === 'synced' ? syncedOffset : offset",
        replace: 'offset',
      },
    ],
    options: { ...runs('blackout'), appendfsync: 'always' },
    foundBy: ['N1', 'N2'],
    seedsMean: 8,
  },
  {
    name: 'push-not-held',
    breaks: "A message for the primary's own subscriber does not wait for the members.",
    edits: [
      {
        file: `${SERVER}/member-waits.ts`,
        find: 'if (!this.#shard.holdsReplies) return;',
        replace: 'if (true) return;',
      },
    ],
    options: runs('link-cut'),
    foundBy: ['N1', 'N2'],
    seedsMean: 2,
  },
  {
    name: 'prepared-before-members',
    breaks: 'The target of a move says that it is prepared before its members have the keys.',
    edits: [
      {
        file: 'commands/src/operators/cluster/sync-slots.ts',
        find: 'session.awaitedOffset = (server.replication?.offset ?? 0) + 1;',
        replace: '',
      },
    ],
    options: movingRuns('link-flaps'),
    foundBy: ['N1', 'N2'],
    seedsMean: 4,
  },
  {
    name: 'prepared-keys-deleted',
    breaks: "The target's successor deletes the keys of a move that the source may still commit.",
    edits: [
      {
        file: `${SERVER}/slot-moves.ts`,
        find: 'if (moves === null) return SlotSet.ALL;',
        replace: 'return record.slots;',
      },
    ],
    options: { ...movingRuns('move-ambush'), appendfsync: 'always' },
    foundBy: ['N1', 'N2'],
    seedsMean: 5,
  },
  {
    name: 'given-slots-served',
    breaks: "The source's successor serves slots that its shard has given away.",
    edits: [
      {
        file: `${RULES}/slot-guard.ts`,
        find: 'owned.intersection(barred).union(note?.slots ?? SlotSet.EMPTY)',
        replace: 'owned.intersection(barred)',
      },
    ],
    options: { ...movingRuns('move-ambush'), appendfsync: 'always' },
    foundBy: ['N1', 'N2'],
    seedsMean: 8,
  },
  {
    name: 'abandoned-clients-wait',
    breaks:
      'A primary that gives up neither answers its waiting clients nor closes their connections.',
    edits: [
      {
        file: `${SERVER}/member-waits.ts`,
        find: 'if (isUnsafe) session.transport.close();',
        replace: '',
      },
      {
        file: `${SERVER}/member-waits.ts`,
        find: 'this.#replies.failed();',
        replace: 'this.#replies = new this.#replies.constructor();',
      },
    ],
    options: runs('lost-primary'),
    // N4 if the client that waits is the audit.
    foundBy: ['N3', 'N4'],
    seedsMean: 2,
  },
  {
    name: 'member-never-promoted',
    breaks: 'No member replaces a primary that has come back without its data.',
    edits: [
      {
        file: 'failover/src/failover.ts',
        find: 'if (epoch <= topology.configEpochOf(predecessor)) {',
        replace: 'if (true) {',
      },
      {
        file: `${RULES}/resignation.ts`,
        find: "if (stall?.cause === 'not-member') return 0;",
        replace: "if (stall?.cause === 'not-member') return null;",
      },
    ],
    options: runs('member-crash'),
    foundBy: ['N4'],
    seedsMean: 2,
  },
  {
    name: 'dead-member-dropped-late',
    breaks: 'A leader waits twenty times as long for a dead member as its setting says.',
    edits: [
      {
        file: `${RULES}/followers.ts`,
        find: 'lag.ms >= options.memberTimeoutMs',
        replace: 'lag.ms >= 20 * options.memberTimeoutMs',
      },
    ],
    options: DRILLS,
    foundBy: ['N5'],
    seedsMean: 8,
  },
  {
    name: 'data-id-never-restored',
    breaks: 'A member draws a new data id at each start, even after a clean stop.',
    edits: [
      {
        file: `${SERVER}/data-identity.ts`,
        find: 'if (!isSameHistory ||',
        replace: 'if (true ||',
      },
    ],
    options: runs('clean-stop'),
    foundBy: ['N6'],
    seedsMean: 2,
  },
  {
    name: 'refusing-member-not-awaited',
    breaks: 'A leader stops waiting for a member that refuses, before the keepers have dropped it.',
    edits: [
      {
        file: `${RULES}/followers.ts`,
        find: 'offset = Math.min(offset, follower.offset);',
        replace:
          'if (this.#context.electionFacts.lossOf(follower.member.node) === null) offset = Math.min(offset, follower.offset);',
      },
    ],
    options: WALLS,
    foundBy: ['N1', 'N2', 'N7'],
    seedsMean: 2,
  },
  {
    name: 'elected-serves-at-once',
    breaks:
      'A replica that the keepers have elected answers before a record of its term is chosen.',
    edits: [
      {
        file: `${RULES}/durability.ts`,
        find: 'const holdsReplies = record !== null && facts.isPrimary();',
        replace:
          'const holdsReplies = record !== null && facts.isPrimary() && !this.#isJustElected;',
      },
    ],
    options: WALLS,
    foundBy: ['N1', 'N2'],
    seedsMean: 2,
  },
  {
    name: 'keeper-backs-anyone',
    breaks: 'A keeper backs a candidate although it still reaches the primary.',
    edits: [
      {
        file: `${RULES}/election.ts`,
        find: 'if (stand !== undefined && this.#lossOf(stand.primary) === null) continue;',
        replace: '',
      },
    ],
    options: DRILLS,
    foundBy: ['N11'],
    seedsMean: 8,
  },
  {
    name: 'refusal-awaits-timeout',
    breaks: 'A primary whose port refuses is replaced only after the node timeout.',
    edits: [
      {
        file: `${SERVER}/election-facts.ts`,
        find: 'core.isRefusedBy(node) &&',
        replace: 'false &&',
      },
    ],
    options: DRILLS,
    foundBy: ['N5'],
    seedsMean: 3,
  },
  {
    name: 'full-disk-keeps-leading',
    breaks: 'A primary that cannot write to its disk does not ask for a successor.',
    edits: [
      {
        file: `${RULES}/election.ts`,
        find: "this.#tellShard({ kind: 'resign', chosen: record });",
        replace: '',
      },
    ],
    options: DRILLS,
    foundBy: ['N5', 'N11'],
    seedsMean: 5,
  },
  {
    name: 'leader-ignores-epochs',
    breaks: 'A leader gives up its slots to a claim with a lower config epoch.',
    edits: [
      {
        file: 'gossip/src/slots/slot-claim.ts',
        find: 'if (isFree || topology.configEpochOf(owner) < configEpoch) taken.push(slot);',
        replace:
          'if (isFree || topology.configEpochOf(owner) < configEpoch || context.facts.hasDurableWrites()) taken.push(slot);',
      },
    ],
    options: WALLS,
    foundBy: ['A6'],
    seedsMean: 3,
  },
  {
    name: 'hanging-disk-keeps-leading',
    breaks: 'A primary does not notice that its append-only file or its nodes.conf hangs.',
    edits: [
      {
        file: 'server/src/runtime/progress-watch.ts',
        find: 'position !== null && position === this.#position',
        replace: 'false',
      },
    ],
    options: { ...lasting('lasting-disk'), appendfsync: 'always' },
    foundBy: ['N12'],
    seedsMean: 2,
  },
  {
    name: 'clients-stay',
    breaks: 'A primary that is cut off names only itself, and keeps its clients.',
    edits: [
      {
        file: 'server/src/cluster/cut-off-primary.ts',
        find: '|| !this.#isStuck) return false;',
        replace: '|| true) return false;',
      },
    ],
    options: lasting('lasting-split'),
    foundBy: ['N12'],
    seedsMean: 3,
  },
  {
    name: 'deaf-leader-drops-members',
    breaks: 'A leader that hears no keeper proposes a record without the members.',
    edits: [
      {
        file: `${RULES}/roll-call.ts`,
        find: 'if (hasQuorum(next, isHeard)) return true;',
        replace: 'return true;',
      },
    ],
    options: lasting('lasting-split'),
    foundBy: ['N12'],
    seedsMean: 25,
  },
  {
    name: 'lease-stays-waived',
    breaks:
      'A primary takes writes without the lease while durable writes are starting, or off again.',
    edits: [
      {
        file: `${SERVER}/durable-shard.ts`,
        find: "cluster.followKeepers(record?.phase === 'on',",
        replace: 'cluster.followKeepers(true,',
      },
    ],
    options: {
      ...runs('paused-primary', 'lost-primary'),
      operators: { actions: ['off-and-on'], everyMs: 500, stepMs: 1000, interruption: 0 },
    },
    foundBy: ['A10', 'A11'],
    seedsMean: 4,
  },
  {
    name: 'keys-share-first-slot',
    breaks: 'A command across slots looks for all its keys in the slot of the first one.',
    edits: [
      {
        file: 'commands/src/data/context.ts',
        find: 'keySlotOfRange(args.buffer, args.starts[i], args.ends[i])',
        replace: 'keySlotOfRange(args.buffer, args.starts[1], args.ends[1])',
      },
    ],
    options: { ...runs(), singleShard: true, nodes: 3, voters: 1, faultyMs: 1000 },
    foundBy: ['N1'],
    seedsMean: 1,
  },
  {
    name: 'empty-primary-splits-shard',
    breaks: 'A single shard refuses commands across slots while it knows a primary without slots.',
    edits: [
      {
        file: 'server/src/features/single-shard/single-shard.ts',
        find: 'const isOneShard = isClosed &&',
        replace:
          'const isOneShard = [...topology.nodes()].filter((node) => topology.isPrimary(node)).length === 1 && isClosed &&',
      },
    ],
    options: {
      ...runs('link-flaps'),
      singleShard: true,
      nodes: 3,
      voters: 1,
      faultyMs: 3000,
      operators: { actions: ['add-node', 'create'], everyMs: 500, stepMs: 50, interruption: 0 },
    },
    foundBy: ['N1'],
    seedsMean: 2,
  },
  {
    name: 'replica-refuses-to-cross',
    breaks:
      'A replica of a single shard answers a command across slots with CROSSSLOT, and not with MOVED.',
    edits: [
      {
        file: 'commands/src/engine/gate.ts',
        find: 'cluster.singleShard?.isOn || cluster.automation',
        replace:
          '(cluster.singleShard?.isOn && !this.#server.availability.isReplica) || cluster.automation',
      },
    ],
    options: {
      ...runs('link-flaps'),
      singleShard: true,
      nodes: 3,
      voters: 1,
      faultyMs: 3000,
      operators: { actions: ['failover'], everyMs: 500, stepMs: 50, interruption: 0 },
    },
    foundBy: ['N1'],
    seedsMean: 2,
  },
];

export const DURABLE: readonly Mutant[] = ROWS.map((row) => ({
  ...row,
  source: 'docs/durable-writes.md',
  seedsMax: 8 * row.seedsMean,
}));
