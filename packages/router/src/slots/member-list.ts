// The reply to CLUSTER NODES. Unlike CLUSTER SLOTS it has the config epochs, and also the nodes that have failed or have no slots.

import type { Reply } from '@slotmesh/resp';
import { isText, textOf } from '@slotmesh/resp/internal';

/** A line of CLUSTER NODES. */
export interface ListedNode {
  readonly id: string;
  /** Empty if the node that answers does not know it. */
  readonly ip: string;
  readonly port: number;
  readonly hostname: string;
  readonly configEpoch: number;
  /** Whether this is the node that answers. */
  readonly isSelf: boolean;
  /** Whether the node that answers has lost contact with it. */
  readonly isFailing: boolean;
}

/** `id ip:port@busPort[,hostname...] flags primary ping-sent pong-received config-epoch ...` */
const LINE = /^(\w+) ([^\s@]*):(\d+)(?:@\d+)?(?:,([^\s,]*)\S*)? (\S+) \S+ \S+ \S+ (\d+) /gm;

/** The members by id. Null if the reply is no such list, for example because the user may not ask for it. */
export function readMemberList(reply: Reply | undefined): Map<string, ListedNode> | null {
  if (!isText(reply)) return null;
  const members = new Map<string, ListedNode>();
  for (const [, id, ip, port, hostname = '', words, epoch] of textOf(reply).matchAll(LINE)) {
    const flags = words.split(',');
    // Until the end of its handshake a node has a random id.
    if (flags.includes('handshake')) continue;
    members.set(id, {
      id,
      ip,
      port: Number(port),
      hostname,
      configEpoch: Number(epoch),
      isSelf: flags.includes('myself'),
      isFailing: flags.some((flag) => flag === 'fail' || flag === 'fail?' || flag === 'noaddr'),
    });
  }
  return members.size > 0 ? members : null;
}
