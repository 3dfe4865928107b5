// The proxy's own part of CONFIG: the class `pubsub` of `client-output-buffer-limit` limits its subscribers.

import { type Arguments, latin1, type ReplyWriter } from '@slotmesh/resp';
import { encodeArguments, textAt, wordAt } from '../protocol/arguments.ts';
import { stringReply } from '../protocol/merge-replies.ts';
import { formatLimit, LIMIT_DIRECTIVE, parseLimit, withLimit } from '../pubsub/subscriber-limit.ts';
import { latin1Bytes } from '../runtime/bytes.ts';
import type { NodesRule, ProxyFacts } from './rule.ts';

/** The directive and its value in the reply of a node, in both protocols. */
const NAME_AND_VALUE = new RegExp(`(\\n${LIMIT_DIRECTIVE}\\r\\n)\\$\\d+\\r\\n([\\w ]*)\\r\\n`, 'i');

/** Any node answers. Between workers the reply is the limit that CONFIG SET has given, or null. */
export const CONFIG_GET: NodesRule = {
  kind: 'nodes',
  *run({ client, args, send }) {
    const reply = latin1(yield* send(client.homeSlot, encodeArguments(args)));
    const { current } = client.proxy.subscriberLimit;
    const replace = (_: string, name: string, value: string): string =>
      name + latin1(stringReply(latin1Bytes(withLimit(value, current))));
    return latin1Bytes(reply.replace(NAME_AND_VALUE, replace));
  },
  inWorker({ subscriberLimit: { changed } }, _args, reply) {
    if (changed === null) reply.null();
    else reply.text(formatLimit(changed));
  },
};

/** The value that CONFIG SET gives to the directive. Empty if it names others. */
export function limitValueIn(args: Arguments): string {
  for (let i = 2; i + 1 < args.count; i += 2) {
    if (wordAt(args, i) === LIMIT_DIRECTIVE) return textAt(args, i + 1);
  }
  return '';
}

/** Executes a CONFIG SET that the nodes have accepted. */
export function setLimit(proxy: ProxyFacts, args: Arguments, reply: ReplyWriter): void {
  const limit = parseLimit(limitValueIn(args));
  if (limit !== null) proxy.subscriberLimit.changed = limit;
  reply.simple('OK');
}
