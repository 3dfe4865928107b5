// A node with extensions, and what its replicas would get.

import { latin1Bytes, latin1Of } from '../../src/bytes/bytes.ts';
import { commandsWith } from '../../src/extended-commands.ts';
import { TestNode } from './test-node.ts';

export const bulk = (text) => `$${text.length}\r\n${text}\r\n`;
export const payloadOf = (text) => latin1Bytes(text.slice(text.indexOf('\n') + 1, -2));

export function startWith(...extensions) {
  const commands = commandsWith(extensions);
  const fed = [];
  const command = (_database, words) =>
    fed.push(Array.from({ length: words.count }, (_, i) => latin1Of(words, i)));
  const replication = {
    role: 'primary',
    offset: 0,
    feed: { isActive: true, command },
    streamFailed() {},
  };
  const node = new TestNode({ commands, replication });
  return { node, client: node.connect(), fed, commands };
}

/** Applies a stream, and returns the replies. */
export function follow(node, fed) {
  const link = node.connect({ isPrimaryLink: true });
  return fed.map((words) => link.run(...words.map(latin1Bytes)));
}
