// The commonest command for the whole cluster: every primary executes it, and the replies become one.

import type { Replies } from './merge-replies.ts';
import type { NodesRule } from './rule.ts';

/** Sends the client's command to all primaries. `combine` makes the client's reply of theirs. */
export function askAll(combine: (replies: Replies) => Uint8Array): NodesRule['run'] {
  return function* (call) {
    return combine(yield* call.sendToAll());
  };
}
