// The commonest command for the whole cluster: every primary executes it, and the replies become one.

import { ReplyError } from '@slotmesh/resp';
import { wordAt } from '../protocol/arguments.ts';
import { type Combine, errorOf, errorReply, sameReply } from '../protocol/merge-replies.ts';
import { utf8Bytes } from '../runtime/bytes.ts';
import type { Task } from '../runtime/task.ts';
import type { NodeAnswer, NodesCall, NodesRule } from './rule.ts';

export const NO_MEMBERS =
  'ERR the proxy cannot list the nodes: one must answer CLUSTER SHARDS for its --node-user';

/** Sends the client's command to all primaries. `combine` makes the client's reply of theirs. */
export function askAll(combine: Combine): NodesRule['run'] {
  return function* (call) {
    return combine(yield* call.sendToAll());
  };
}

/** For settings. Replicas and primaries without slots get them too, because they may own slots later. */
export const ON_EVERY_NODE: NodesRule = {
  kind: 'nodes',
  *run(call) {
    const replies = yield* call.sendToAll();
    if (errorOf(replies) === null) yield* call.sendToOthers();
    return sameReply(replies);
  },
};

/**
 * For users, passwords and certificates. A node that misses such a change stays open to an old login, so the error names each one. The
 * reply is otherwise OK, or the largest count. `excuses` is asked if some nodes have succeeded. It returns
 * the test for answers that do not count, because the cluster brings the change to those nodes.
 */
export function* onEveryNode(
  call: NodesCall,
  excuses?: (call: NodesCall) => Task<(answer: NodeAnswer) => boolean>,
): Task<Uint8Array> {
  const all = yield* call.askEveryNode();
  if (all === null) return errorReply(NO_MEMBERS);
  const failed = all.filter(
    ({ reply, problem }) => problem !== undefined || reply instanceof ReplyError,
  );
  const isPartial = failed.length > 0 && failed.length < all.length;
  const excused = isPartial && excuses !== undefined ? failed.filter(yield* excuses(call)) : [];
  const answers = all.filter((answer) => !excused.includes(answer));
  const failures = answers.flatMap(({ node, reply, problem }) => {
    const cause = reply instanceof ReplyError ? reply.message : problem;
    return cause === undefined ? [] : [{ node, cause, hasAnswered: problem === undefined }];
  });
  if (failures.length === 0) {
    const counts = answers.flatMap(({ reply }) => (typeof reply === 'number' ? [reply] : []));
    return utf8Bytes(counts.length > 0 ? `:${Math.max(...counts)}\r\n` : '+OK\r\n');
  }
  const [{ cause }] = failures;
  const isCommon = failures.every((one) => one.hasAnswered && one.cause === cause);
  if (isCommon && failures.length === answers.length) return errorReply(cause);
  const name = `${wordAt(call.args, 0)} ${wordAt(call.args, 1)}`.toUpperCase();
  const list = failures.map((one) => `${one.node} (${one.cause})`).join(', ');
  return errorReply(
    `ERR ${name} was executed on ${answers.length - failures.length} of ${answers.length} nodes. It failed on ${list}`,
  );
}
