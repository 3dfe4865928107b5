// Commands for all keys of the cluster.

import { keySlot } from '@slotmesh/crc16-slots';
import { encodeCommand, ReplyWriter } from '@slotmesh/resp';
import { countDatabase, flushDatabase, visibleKeys, visibleScan } from '../cross-slot/databases.ts';
import { all, type Task } from '../task.ts';
import { encodeArguments, listArguments } from './arguments.ts';
import { askAll } from './ask-all.ts';
import { confirmOwners } from './confirm-owners.ts';
import { decodeReply, joinArrays, sameReply, sum } from './merge-replies.ts';
import type { CommandRules, NodesCall, NodesRule } from './rule.ts';
import { scan } from './scan.ts';

type Run = NodesRule['run'];

/** A command for the nodes that own the slots now. */
function ofOwners(run: Run): Run {
  return function* (call) {
    return (yield* confirmOwners(call)) ?? (yield* run(call));
  };
}

/** A command that lists keys. `visible` removes those of other databases. */
function listing(run: Run, visible: typeof visibleKeys): NodesRule {
  return {
    kind: 'nodes',
    *run(call) {
      const reply = yield* run(call);
      return hasDatabases(call) ? visible(call.client.database, reply) : reply;
    },
  };
}

function hasDatabases({ client }: NodesCall): boolean {
  return client.proxy.settings.crossSlot === true;
}

const flushAll: Run = ofOwners(askAll(sameReply));
const countAll: Run = ofOwners(askAll(sum));

export const KEYSPACE_RULES: CommandRules = {
  // Monitoring sends DBSIZE often, so database 0 does not scan, and counts the keys of all.
  dbsize: {
    kind: 'nodes',
    run: (call) =>
      hasDatabases(call) && call.client.database !== 0 ? countDatabase(call) : countAll(call),
  },
  keys: listing(ofOwners(askAll(joinArrays)), visibleKeys),
  flushall: { kind: 'nodes', run: flushAll },
  flushdb: {
    kind: 'nodes',
    run: (call) => (hasDatabases(call) ? flushDatabase(call) : flushAll(call)),
  },
  randomkey: { kind: 'nodes', run: ofOwners(randomKey) },
  scan: listing(scan, visibleScan),
  clusterscan: listing(clusterScan, visibleScan),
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
  if (total === 0) {
    const writer = new ReplyWriter(call.client.protocol);
    writer.null();
    return writer.take();
  }
  let rest = call.client.proxy.random.below(total);
  const index = sizes.findIndex((size) => {
    rest -= size || 0;
    return rest < 0;
  });
  return yield* call.send(slots[index], encodeCommand(['RANDOMKEY']));
}
