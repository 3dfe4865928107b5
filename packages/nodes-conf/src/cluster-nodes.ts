// The reply to CLUSTER NODES has the lines of nodes.conf, without its last one.

import { wrongType } from '@slotmesh/crc16-slots/internal';
import { parseNodeLine } from './node-line.ts';
import type { NodesConfNode } from './nodes-conf.ts';
import { decode, linesOf } from './parse.ts';

/**
 * The nodes in a reply to CLUSTER NODES, in its order. Nodes in handshake are left out, because their id is not known yet.
 * @throws NodesConfError if a line is not one of a node
 */
export function parseClusterNodes(reply: string | Uint8Array): NodesConfNode[] {
  if (typeof reply !== 'string' && reply?.BYTES_PER_ELEMENT !== 1) {
    throw wrongType('a reply', 'a string or a Uint8Array', reply);
  }
  const text = typeof reply === 'string' ? reply : decode(reply);
  const nodes = [...linesOf(`${text}\n`)].map(({ fields, line }) => parseNodeLine(fields, line));
  return nodes.filter((node) => node !== null);
}
