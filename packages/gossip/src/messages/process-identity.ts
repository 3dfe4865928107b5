// Tells processes with the same node id apart. The identity is sent only to a process that uses
// this node's id.

import type { GossipEntry } from '@slotmesh/cluster-bus';
import type { NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import type { DuplicateIdState } from '../state/duplicates.ts';
import { addressEntry } from './sightings.ts';

/** Created when the process starts; never saved. */
export interface Identity {
  /**
   * Since when the process has been active under its id, in Unix seconds. A later value than any
   * time if it has a weaker claim to the id.
   */
  readonly sinceS: number;
  /** 32 random bits. */
  readonly token: number;
}

/** Later than any time, so that the other process is the older one. */
const OUTVOTED = 0xffff_fffd;
const ASIDE = 0xffff_fffe;
const COPY = 0xffff_ffff;

function rankOf({ isCopy, standsAside, isOutvoted, sinceMs }: DuplicateIdState): number {
  if (standsAside) return isCopy ? COPY : ASIDE;
  return isOutvoted ? OUTVOTED : Math.floor(sinceMs / 1000);
}

export function identity({ duplicates, random }: GossipContext): Identity {
  duplicates.token ??= random.uint32();
  return { sinceS: rankOf(duplicates), token: duplicates.token };
}

/**
 * The identity as a gossip entry about this node, in the two time fields. Redis and Valkey ignore
 * entries about the receiver or the sender.
 */
export function identityEntry(context: GossipContext): GossipEntry {
  const { topology } = context;
  const { sinceS, token } = identity(context);
  const entry = addressEntry(context, topology.self, topology.addressOf(topology.self));
  return { ...entry, pingSentS: sinceS, pongReceivedS: token };
}

/** Whether this process wrote the entry. */
export function isFromThisProcess(
  { topology, duplicates }: GossipContext,
  entry: GossipEntry,
): boolean {
  return entry.node === topology.idOf(topology.self) && entry.pongReceivedS === duplicates.token;
}

/** Whether a handshake row exists only to look for a duplicate of this node. */
export function isDuplicateProbe(
  { topology, claimedIds }: GossipContext,
  node: NodeIndex,
): boolean {
  return claimedIds.size > 0 && claimedIds.get(node) === topology.idOf(topology.self);
}
