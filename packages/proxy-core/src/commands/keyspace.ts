// Commands for all keys of the cluster.

import { encodeCommand, ReplyWriter } from '@slotmesh/resp';
import { all, type Task } from '../task.ts';
import { askAll } from './ask-all.ts';
import { confirmOwners } from './confirm-owners.ts';
import { decodeReply, joinArrays, sameReply, sum } from './merge-replies.ts';
import type { CommandRule, CommandRules, NodesCall } from './rule.ts';
import { scan } from './scan.ts';

/** A command for the nodes that own the slots now. */
function ofOwners(run: (call: NodesCall) => Task<Uint8Array>): CommandRule {
  return {
    kind: 'nodes',
    *run(call) {
      return (yield* confirmOwners(call)) ?? (yield* run(call));
    },
  };
}

const flush: CommandRule = ofOwners(askAll(sameReply));

export const KEYSPACE_RULES: CommandRules = {
  dbsize: ofOwners(askAll(sum)),
  keys: ofOwners(askAll(joinArrays)),
  flushall: flush,
  flushdb: flush,
  randomkey: ofOwners(randomKey),
  scan: { kind: 'nodes', run: scan },
};

/** Every key has the same chance: nodes with more keys are chosen more often. */
function* randomKey(call: NodesCall): Task<Uint8Array> {
  const { slots } = call;
  const replies = yield* all(slots.map((slot) => call.send(slot, encodeCommand(['DBSIZE']))));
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
