// The messages that only nodes of this project exchange. They travel as those of a module.

import type { ModuleMessage } from '@slotmesh/cluster-bus';
import { type LinkId, NO_NODE, type Topology } from '@slotmesh/topology';

export const MODULE_ID: Uint8Array = new TextEncoder().encode('slotmesh');

/** 0 and 1 are the kinds of definitions. */
export const ModuleType = { durability: 2 } as const;

/** The id of the member that has sent one of these messages. Null if it is another module's, or its sender has not proven the link. */
export function senderOf(
  topology: Topology,
  link: LinkId,
  { header, moduleId }: ModuleMessage,
): string | null {
  if (!MODULE_ID.every((byte, i) => byte === moduleId[i])) return null;
  const sender = header?.sender ?? '';
  const node = topology.find(sender);
  return node !== NO_NODE && topology.inboundLink(node) === link ? sender : null;
}
