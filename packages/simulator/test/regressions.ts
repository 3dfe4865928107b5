// Runs that once failed: each showed a bug of a package or of the simulator, which has been fixed.
// Options and draws change with the simulator, so the run of an old seed is no longer the run that
// failed. So only two kinds are kept: runs that were made small, whose options are mostly set by hand, and those whose bug
// has no script, mutant or test of its own.

import type { Settings } from '../src/settings.ts';

export interface Regression {
  readonly seed: number;
  readonly settings: Settings;
  /** What it was. */
  readonly what: string;
}

const BUGS: readonly Regression[] = [
  {
    seed: 836_000_242,
    settings: { join: true, inlineWrites: true },
    what: 'F6: remove-node reset a keeper of a shard of which no node answered',
  },
  {
    seed: 833_000_074,
    settings: { judge: 'durable', configured: true, inlineWrites: true },
    what: 'L7: a target waited for the decision of a source whose slots a joined cluster had taken',
  },
  {
    seed: 832_000_016,
    settings: { judge: 'nodes', configured: true },
    what: 'L5: a step-down that had waited for the proof of its link marked a replica as failed',
  },
  {
    seed: 832_500_005,
    settings: { join: true, inlineWrites: true },
    what: 'F6: a returned node that had to leave never became ready, so the missing pod was not started',
  },
  {
    seed: 819_000_040,
    settings: { judge: 'nodes', configured: true },
    what: 'A3: a request for votes that waited for a save outlasted a hard reset',
  },
  {
    seed: 814_000_408,
    settings: { judge: 'durable', cache: true, configured: true },
    what: 'N4: a target turned the mode off during a failover at the source, and the slot had no owner',
  },
  {
    seed: 815_000_003,
    settings: { judge: 'nodes', configured: true },
    what: 'L1: false claims left two nodes with addresses of each other at which nothing answered',
  },
  {
    seed: 814_000_119,
    settings: { judge: 'durable', cache: true, configured: true },
    what: 'N15: after a false claim of an address, a cache took its last member for replaced',
  },
  {
    seed: 807_000_096,
    settings: { judge: 'clients', configured: true },
    what: 'C1: after a takeover, a replica served the keys of an unfinished migration to its former shard',
  },
  {
    seed: 808_000_069,
    settings: { join: true },
    what: 'F6: replicas that were leaving kept two empty primaries from forming a shard',
  },
  {
    seed: 805_000_044,
    settings: { judge: 'nodes', configured: true },
    what: 'C3: a replica with the keys of a shard that no longer existed was elected',
  },
  {
    seed: 805_000_018,
    settings: { import: true },
    what: 'an import gave up when a shard that had lost its data crashed again',
  },
  {
    seed: 820_156,
    settings: { import: true },
    what: 'I7: an import did not wait for a Sentinel that had just started',
  },
  {
    seed: 810_538,
    settings: { import: true },
    what: 'I7: after failovers of a fenced source, an import advised an --abort that it then refused',
  },
  {
    seed: 1198,
    settings: { import: true },
    what: 'I7: the survey of an import stayed connected to a server that had borrowed an address',
  },
  {
    seed: 1280,
    settings: { import: true },
    what: 'I7: an import stayed connected to the wrong server at the address of a promoted replica',
  },
  {
    seed: 1022,
    settings: { import: true },
    what: 'I7: an import used up its snapshots while a shard was down for half a second',
  },
  {
    seed: 790_000_227,
    settings: { judge: 'disk', configured: true },
    what: 'P11: nodes forgot former addresses in restarts, so none found a primary that had lost all addresses',
  },
  {
    seed: 787_000_153,
    settings: { judge: 'durable', configured: true },
    what: 'Q9: after a start, a loaded migration hid the keys of own slots until the next tick',
  },
  {
    seed: 788_000_122,
    settings: { judge: 'durable', configured: true },
    what: 'W1: a primary lost its slots and its record before it had led, and never saved its keys',
  },
  {
    seed: 788_000_217,
    settings: { judge: 'durable', configured: true },
    what: 'L7: an inherited migration hid its keys for ever, because the shard owned some of its slots',
  },
  {
    seed: 774_000_172,
    settings: { judge: 'nodes', configured: true },
    what: 'C3: a forgotten replica had a lease after its promotion, beside the owner of its slots',
  },
  {
    seed: 774_000_340,
    settings: { judge: 'durable', configured: true },
    what: 'N5: on slow disks a new leader changed its keepers before it dropped the dead member',
  },
  {
    seed: 774_000_174,
    settings: { judge: 'disk', configured: true },
    what: 'V1: an elected replica with older files took the expiry of hash fields for a write',
  },
  {
    seed: 774_000_046,
    settings: { judge: 'disk', configured: true },
    what: 'P9: a primary stopped waiting for a replica that was silent on the bus, but had offered a better copy',
  },
  {
    seed: 774_000_015,
    settings: { judge: 'clients', configured: true },
    what: 'C2: a slot moved there and back, and a cut delayed the first claim beyond a node timeout',
  },
  {
    seed: 771_000_075,
    settings: { judge: 'durable', configured: true },
    what: 'Q8: the power failed while a start appended two seals to a closed file, which then looked damaged',
  },
  {
    seed: 771_000_015,
    settings: { judge: 'disk', configured: true },
    what: 'P11: after several swaps of addresses a node knew none, and no node looked for it',
  },
  {
    seed: 161_000_091,
    settings: { judge: 'disk', configured: true },
    what: 'P9: a replica waited on a connection to a primary that had lost its power, and missed the comparison',
  },
  {
    seed: 141_000_033,
    settings: { judge: 'nodes', configured: true },
    what: 'C5: the only primary elected its replica, could not save the result, and took writes after a restart',
  },
  {
    seed: 140_000_888,
    settings: { judge: 'durable', singleShard: true, configured: true },
    what: 'N12: a primary was cut off right after its promotion, and named no other node to ioredis',
  },
  {
    seed: 133_000_216,
    settings: { judge: 'durable', singleShard: true, configured: true },
    what: 'N5: the drill killed a keeper before the leader had replaced one that had left',
  },
  {
    seed: 132_000_020,
    settings: { judge: 'durable', singleShard: true, configured: true },
    what: 'N4: the simulated operator gave no node the slots of a shard that had lost all its nodes',
  },
  {
    seed: 98_000_158,
    settings: { judge: 'durable', singleShard: true, configured: true },
    what: 'N12: a primary below min-replicas-to-write did not resign, because it could not reach one of two working replicas',
  },
  {
    seed: 97_000_182,
    settings: { judge: 'durable', singleShard: true, configured: true },
    what: 'N12: the replica of a cut-off primary named no node that knew the successor, so node-redis stayed',
  },
  {
    seed: 94_000_374,
    settings: { join: true },
    what: 'F4: `scale` let the address of a dead node stop, where a new node had got slots meanwhile',
  },
  {
    seed: 93_000_372,
    settings: { join: true },
    what: 'F6: a restarted primary stepped down for a replica that it had dropped just before its crash',
  },
  {
    seed: 91_000_247,
    settings: { join: true },
    what: 'F6: the steward waited for the failure of a keeper that half of the primaries had forgotten',
  },
  {
    seed: 90_001_626,
    settings: { join: true },
    what: 'F6: a replica whose primary had no address saved its data without their history, and was no member after its next start',
  },
  {
    seed: 124,
    settings: { nodes: 6, voters: 3, configured: true },
    what: 'A12: the data of a replica that was promoted without a backlog changed before it served, and were saved under their former history',
  },
  {
    seed: 141,
    settings: {
      ...{ faultyMs: 3750, start: 'files', workloads: ['writes'], operators: [] },
      ...{ faults: ['partition', 'strangers', 'wall-jump'], masked: ['strangers#2'] },
    },
    what: 'A10: near 1970, a lease that nobody had answered for was open',
  },
  {
    seed: 121,
    settings: {
      ...{ nodes: 3, faultyMs: 15_937, faults: [], workloads: ['publishes'] },
      operators: ['del-node', 'add-node'],
      masked: ['operator#2', 'operator#3', 'operator#4', 'operator#8', 'operator#9'],
    },
    what: 'L6: FORGET given a second time said OK, and the ban ended with the first one',
  },
  {
    seed: 193,
    settings: {
      ...{ nodes: 2, faultyMs: 13_125, start: 'files', faults: ['strangers'], workloads: [] },
      operators: ['meet', 'forget', 'set-timeout'],
      masked: [
        ...['operator#1', 'operator#3', 'operator#4', 'operator#5', 'operator#6', 'operator#7'],
        ...['operator#8', 'operator#9', 'operator#11', 'operator#12', 'operator#13'],
        'strangers#1',
      ],
    },
    what: 'S31: a MEET that was owed to a member went to who had its address by then',
  },
  {
    seed: 237,
    settings: { faultyMs: 120_000 },
    what: 'D7: a data file without a key, of a history that had not begun, was taken for data',
  },
  {
    seed: 239,
    settings: { faultyMs: 120_000 },
    what: 'A14, then Q8: keys of a slot that an operator took away, at a replica that was promoted',
  },
  {
    seed: 59,
    settings: { faultyMs: 120_000 },
    what: 'L6: the only MEET that was owed was sent while the other side still tried to connect',
  },
  {
    seed: 5089,
    settings: { operators: ['migrate-slots'] },
    what: 'L7: slots went on moving to a node whose address belonged to their owner by then',
  },
  {
    seed: 920_361,
    settings: { judge: 'disk' },
    what: 'P9: a primary ended its step-down while the replica that was ahead restarted',
  },
  {
    seed: 59_000_113,
    settings: { judge: 'disk', configured: true },
    what: 'P10: under appendfsync always, a replica was elected while its disk hung, and lost its power',
  },
  {
    seed: 61_000_006,
    settings: { judge: 'nodes', configured: true },
    what: 'D7: a primary without data gave up while the new link of its replica was being proven',
  },
  {
    seed: 62_000_233,
    settings: { judge: 'nodes', configured: true },
    what: 'C4: WAIT for a write from before the first replica counted replicas that were still loading',
  },
  {
    seed: 63_000_024,
    settings: { judge: 'clients', configured: true },
    what: 'C2: SETSLOT was not sent to a replica that was online and had not acknowledged anything yet',
  },
  {
    seed: 86_000_156,
    settings: { judge: 'durable', configured: true },
    what: 'N12: a leader with a hanging disk proposed a keeper with a full one, and its member found no quorum',
  },
  {
    seed: 86_000_184,
    settings: { judge: 'durable', configured: true },
    what: 'N12: a leader never learned that a dead rival had its config epoch, so other nodes kept naming the rival',
  },
  {
    seed: 19,
    settings: { judge: 'clients', configured: true },
    what: 'C2: a compiled script kept the whole memory budget after its end, so WATCH was refused',
  },
  {
    seed: 98_000_361,
    settings: { judge: 'durable', singleShard: true },
    what: 'N4: a member knew the mode only as starting, so it did not stand after an outsider had been elected',
  },
  {
    seed: 110_000_200,
    settings: { judge: 'durable', singleShard: true },
    what: 'N14: the only node stopped answering during the survey, and recover planned to give up all slots',
  },
  {
    seed: 148_000_026,
    settings: { judge: 'disk', configured: true },
    what: 'P8: a former primary lost its last slot to another shard, and so did not follow its successor',
  },
  {
    seed: 152_000_020,
    settings: { judge: 'durable', configured: true },
    what: 'N1: a slow script was cut between two writes when a stale node took its slot by gossip',
  },
];

/** The server was right in these runs. They keep a check from reporting the same thing again, and say nothing about a fixed bug. */
const FALSE_ALARMS: readonly Regression[] = [
  {
    seed: 836_000_249,
    settings: { judge: 'durable', configured: true, inlineWrites: true },
    what: 'N2: a write was looked for at a member of a second cluster, which had not met the first',
  },
  {
    seed: 833_000_040,
    settings: { judge: 'clients', configured: true, inlineWrites: true },
    what: 'C12: a command that an extension ran counted as the next step of its script',
  },
  {
    seed: 820_214,
    settings: { import: true },
    what: 'I7: the operator did not follow the advice of a refused --abort',
  },
  {
    seed: 789_000_229,
    settings: { judge: 'nodes', configured: true },
    what: 'Q5: the rest began before a replica migrated, because new nodes did not know of the orphan',
  },
  {
    seed: 788_000_157,
    settings: { judge: 'nodes', configured: true },
    what: 'D7: a primary that was still loading its RDB file counted as empty',
  },
  {
    seed: 787_000_186,
    settings: { judge: 'durable', configured: true },
    what: 'N5: the drill began while the only replica still lacked its append-only file',
  },
  {
    seed: 786_000_098,
    settings: { judge: 'durable', configured: true },
    what: 'V1: the drill chose the shard of a slot that was still moving',
  },
  {
    seed: 782_000_203,
    settings: { judge: 'durable', configured: true },
    what: 'N5: no write was tried between a timely failover and its limit',
  },
  {
    seed: 781_000_222,
    settings: { judge: 'nodes', configured: true },
    what: 'A19: a question about another copy counted as the link to the primary',
  },
  {
    seed: 780_000_024,
    settings: { judge: 'nodes', configured: true },
    what: 'C11: a primary was replaced in the turn of a write, which still left for its replica',
  },
  {
    seed: 773_000_302,
    settings: { judge: 'nodes', configured: true },
    what: 'L8: all nodes had forgotten a dead primary on purpose, and it got no MEET',
  },
  {
    seed: 773_000_288,
    settings: { judge: 'durable', configured: true },
    what: 'C5: the drill of clones relied on durable writes, which an operator had turned off',
  },
  {
    seed: 773_000_234,
    settings: { judge: 'durable', configured: true },
    what: 'N11: the drill began while the resignation of a primary with a full disk still counted',
  },
  {
    seed: 773_000_058,
    settings: { join: true },
    what: 'F4: a replaced primary without a lease took the witness key alone',
  },
  {
    seed: 773_000_116,
    settings: { judge: 'nodes', configured: true },
    what: 'C4: a replica confirmed a write, lacked the GETACK behind it, and was killed',
  },
  {
    seed: 152_000_072,
    settings: { judge: 'durable', configured: true },
    what: 'N12: under full coverage, one broken link between the only two primaries stops both',
  },
  {
    seed: 172_000_033,
    settings: { judge: 'durable', configured: true },
    what: 'A6: an UPDATE that had waited took some slots of a former primary, which then passed on the rest',
  },
  {
    seed: 164_000_052,
    settings: { judge: 'nodes', configured: true },
    what: 'C3: three replicas got TAKEOVER, and the winner had never reached its primary',
  },
  {
    seed: 162_000_344,
    settings: { judge: 'durable', configured: true },
    what: 'V1: a replica migrated to a primary with older data, and outranked the intact copy',
  },
  {
    seed: 162_000_139,
    settings: { judge: 'durable', configured: true },
    what: 'N4: the operator did not repeat a refused MEET of a forgotten replica',
  },
  {
    seed: 141_000_374,
    settings: { judge: 'nodes', configured: true },
    what: 'A6: the PONG that proved a link gave up the slots of an UPDATE that had waited there',
  },
  {
    seed: 383,
    settings: { judge: 'durable' },
    what: 'A11: the check counted the time of a slow script by another clock than the node',
  },
  {
    seed: 1331,
    settings: { judge: 'durable' },
    what: 'A15: the check forgot that a reporter was a voter earlier in the same batch',
  },
  {
    seed: 1981,
    settings: { judge: 'durable' },
    what: 'N4: the operator ranked two records of one generation in another order than the nodes',
  },
  {
    seed: 5894,
    settings: { judge: 'durable' },
    what: 'N2: an accepted loss did not end the promise of a record that no file had any more',
  },
  {
    seed: 9098,
    settings: { judge: 'durable' },
    what: 'N4: the operator did not assign slots again that were deleted while the mode was off',
  },
  {
    seed: 15_946,
    settings: { judge: 'durable' },
    what: 'N4: the operator waited for a shard to turn the mode off, which waited for its former slots to get an owner',
  },
  {
    seed: 17_259,
    settings: { judge: 'durable' },
    what: 'N4: the operator looked at one slot only to see whether a lost shard had an owner',
  },
  {
    seed: 18_811,
    settings: { judge: 'durable' },
    what: 'A15: a report that was sent after the loss of the last slot hid the earlier one of a voter',
  },
  {
    seed: 1231,
    settings: { judge: 'clients' },
    what: 'C5: a source that took its slots back from a lost target did not start a new turn',
  },
  {
    seed: 2761,
    settings: { judge: 'clients' },
    what: 'C1: the model ran the slow script of a replaced primary on the data of its successor',
  },
  {
    seed: 54_101_499,
    settings: { judge: 'durable', configured: true },
    what: 'N11: a paused node had ignored SIGTERM, and its supervisor restarted it during the drill',
  },
  {
    seed: 56_000_716,
    settings: { judge: 'disk', configured: true },
    what: 'P10: under appendfsync no, an elected replica lost its power, and with it writes of its former primary',
  },
  {
    seed: 62_000_388,
    settings: { judge: 'nodes', configured: true },
    what: 'Q8: only a ping carries the config epoch of a node without slots, and the first one came after the restart',
  },
  {
    seed: 63_000_011,
    settings: { judge: 'nodes', configured: true },
    what: 'C3: a lost removal counted as kept again, because a primary without its data lacked the key',
  },
  {
    seed: 83_000_132,
    settings: { judge: 'nodes', configured: true, faultyMs: 20_000 },
    what: 'A12: a replica was promoted without a backlog, and saved uncounted writes at the offset of its former history',
  },
  {
    seed: 85_000_122,
    settings: { judge: 'durable', configured: true },
    what: 'A6: a member followed its leader and replaced it between two scans of its table',
  },
  {
    seed: 110_000_228,
    settings: { judge: 'durable', singleShard: true },
    what: 'A19: a link of the bus to a forged address reached a port for clients, and counted as the link to the primary',
  },
  {
    seed: 110_000_407,
    settings: { judge: 'durable', singleShard: true },
    what: 'N1: a new node answered CROSSSLOT before it had learned the single-shard mode',
  },
  {
    seed: 838_500_017,
    settings: { judge: 'nodes', configured: true, inlineWrites: true },
    what: 'A6: a PING on an unproven link announced slots again that an UPDATE had dropped, and the node ignored it',
  },
];

export const REGRESSIONS: readonly Regression[] = [...BUGS, ...FALSE_ALARMS];
