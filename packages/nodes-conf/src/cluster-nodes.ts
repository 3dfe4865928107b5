// The reply to CLUSTER NODES has the lines of nodes.conf, without its last one.

import { wrongType } from '@slotmesh/crc16-slots/internal';
import { parseNodeLine } from './node-line.ts';
import type { NodesConfNode } from './nodes-conf.ts';
import { decode, linesOf } from './parse.ts';

/** Managed clusters put a DNS name in the place of the IP address. */
const DNS_NAME_LENGTH_MAX = 255;

/**
 * The nodes in a reply to CLUSTER NODES, in its order. Nodes in handshake are left out, because their id is not known yet.
 * @param reply as `@slotmesh/resp`, ioredis or node-redis return it: a string, bytes, or a verbatim text of RESP3
 * @throws NodesConfError if a line is not one of a node
 * @throws TypeError for any other reply. If that is an error, it is the `cause`
 */
export function parseClusterNodes(reply: unknown): NodesConfNode[] {
  const text = textOf(reply).replace(GARBLED_HOST, '$1');
  // Only a garbled host may have bytes that are not UTF-8.
  if (ArrayBuffer.isView(reply) && text.includes('\ufffd')) decode(reply as Uint8Array);
  return [...linesOf(`${text}\n`)]
    .map(({ fields, line }) => parseNodeLine(fields, line, DNS_NAME_LENGTH_MAX))
    .filter((node) => node !== null);
}

function textOf(reply: unknown): string {
  // The verbatim text of node-redis is a String object.
  if (Object.prototype.toString.call(reply) === '[object String]') return String(reply);
  const { text, message, BYTES_PER_ELEMENT } = Object(reply);
  if (BYTES_PER_ELEMENT === 1) return new TextDecoder().decode(reply as Uint8Array);
  if (typeof text === 'string') return text;
  if (typeof message !== 'string') throw wrongType('a reply', 'a string or a Uint8Array', reply);
  throw new TypeError(`the reply to CLUSTER NODES is an error: ${message}`, { cause: reply });
}

/**
 * Valkey 9.1 takes the internal secret that Redis 8 sends on the bus for that node's IP address, and prints it with whatever
 * follows it in memory, line ends too. Such a host is read as empty, which means unknown.
 *
 * `cluster-view.ts` of slot-migration has the same pattern. To share it, slot-migration would need one more package.
 */
const GARBLED_HOST =
  /^([0-9a-f]{40} )[0-9a-f]{40}(?![\w-]*(?:\.[\w-]+)+:\d+@).*?(?=:\d+@\d+[ ,])/gms;
