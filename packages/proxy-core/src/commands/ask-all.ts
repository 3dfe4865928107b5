// The commonest command for the whole cluster: every primary executes it, and the replies become one.

import { type Combine, errorOf, sameReply } from './merge-replies.ts';
import type { NodesRule } from './rule.ts';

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
