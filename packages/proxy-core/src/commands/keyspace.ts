// Commands for all keys of the cluster.

import { keySlot } from '@slotmesh/crc16-slots';
import { encodeCommand } from '@slotmesh/resp';
import { visibleKeys, visibleScan } from '../cross-slot/databases.ts';
import { encodeArguments, listArguments } from '../protocol/arguments.ts';
import { decodeReply, joinArrays, nullString, sameReply, sum } from '../protocol/merge-replies.ts';
import { all, type Task } from '../runtime/task.ts';
import { askAll } from './ask-all.ts';
import { confirmOwners } from './confirm-owners.ts';
import { countDatabase, flushDatabase, randomKeyOfDatabase } from './database-scans.ts';
import type { CommandRules, NodesCall, NodesRule } from './rule.ts';
import { scan, scanInShard } from './scan.ts';

type Run = NodesRule['run'];
type InShard = NonNullable<NodesRule['inShard']>;

const unchanged: InShard = (args) => ({ command: encodeArguments(args), finish: (reply) => reply });

/** A command for the nodes that own the slots now. */
function ofOwners(run: Run): Run {
  return function* (call) {
    return (yield* confirmOwners(call)) ?? (yield* run(call));
  };
}

/** A command that lists keys. `visible` removes those of other databases. */
function listing(run: Run, visible: typeof visibleKeys, inShard: InShard): NodesRule {
  return {
    kind: 'nodes',
    inShard(args, proxy, primary) {
      const read = inShard(args, proxy, primary);
      if (read === null || !proxy.settings.crossSlot) return read;
      return { ...read, finish: (reply) => visible(null, read.finish(reply)) };
    },
    *run(call) {
      const reply = yield* run(call);
      if (!call.client.proxy.settings.crossSlot) return reply;
      return visible(hasDatabases(call) ? call.client.database : null, reply);
    },
  };
}

function hasDatabases({ client }: NodesCall): boolean {
  return client.mode.emulatesDatabases;
}

/** A user for monitoring may lack SCAN. In database 0 it gets the count of all databases, as from INFO. */
function mustScan(call: NodesCall): boolean {
  return hasDatabases(call) && (call.client.database !== 0 || call.mayRun(['SCAN', '0']));
}

const flushAll: Run = ofOwners(askAll(sameReply));
const countAll: Run = ofOwners(askAll(sum));

export const KEYSPACE_RULES: CommandRules = {
  dbsize: {
    kind: 'nodes',
    inShard: unchanged,
    run: (call) => (mustScan(call) ? countDatabase(call) : countAll(call)),
  },
  keys: listing(ofOwners(askAll(joinArrays)), visibleKeys, unchanged),
  flushall: { kind: 'nodes', run: flushAll },
  flushdb: {
    kind: 'nodes',
    run: (call) => (hasDatabases(call) ? flushDatabase(call) : flushAll(call)),
  },
  randomkey: {
    kind: 'nodes',
    inShard: unchanged,
    run: ofOwners((call) =>
      hasDatabases(call) ? randomKeyOfDatabase(call, () => randomKey(call)) : randomKey(call),
    ),
  },
  scan: listing(scan, visibleScan, (args, _proxy, primary) => scanInShard(args, primary)),
  clusterscan: listing(clusterScan, visibleScan, () => null),
};

/** Its cursor has the hash tag of the slot that comes next. */
function clusterScan({ args, send }: NodesCall): Task<Uint8Array> {
  return send(keySlot(listArguments(args)[1]), encodeArguments(args));
}

/** Every key has the same chance: nodes with more keys are chosen more often. */
function* randomKey(call: NodesCall): Task<Uint8Array> {
  const { slots } = call;
  const replies = yield* all(slots.map((slot) => call.ask(slot, ['DBSIZE'])));
  const sizes = replies.map((reply) => Number(decodeReply(reply)));
  const total = sizes.reduce((sum, size) => sum + (size || 0), 0);
  if (total === 0) return nullString(call.client.protocol);
  let rest = call.client.proxy.random.below(total);
  const index = sizes.findIndex((size) => {
    rest -= size || 0;
    return rest < 0;
  });
  return yield* call.send(slots[index], encodeCommand(['RANDOMKEY']));
}
