// Limits for what other nodes can make this node keep, and times that are not configurable.

import type { GossipOptions } from './contract.ts';

/** Nodes in the table. A cluster has 16384 slots, so it cannot have more primaries that own any. */
export const KNOWN_NODES_MAX = 16384;

/**
 * Handshakes at one time. Tools that create a cluster let every node meet the first one at once.
 */
export const HANDSHAKES_MAX = 2048;

/** Banned ids. Above the limit the oldest ban is dropped. */
export const BLACKLIST_MAX = 4096;

/** The longest ban that is taken over from another node. */
export const BLACKLIST_TTL_S_MAX = 86_400;

/** Bans in one message, the latest ones: 7 KiB. Older bans have had enough time to spread. */
export const BANS_PER_MESSAGE_MAX = 128;

/** Connections opened in one tick. */
export const CONNECTS_PER_TICK_MAX = 128;

/** The first pause between two attempts to reach a node. It doubles with each attempt ... */
export const RECONNECT_PAUSE_MS_MIN = 100;

/** ... up to this, ... */
export const RECONNECT_PAUSE_MS_MAX = 1000;

/** ... or up to this for each node that cannot be reached. So a node makes some twenty attempts a second, however many have failed. */
export const RECONNECT_PAUSE_MS_PER_NODE = 50;

/** An attempt to connect that has taken this long has lost its first packet. */
export const STALE_ATTEMPT_MS = 1000;

/** Node timeouts for which a link may be opening. A longer time would delay the end of a partition. */
export const OPENING_TIMEOUTS_MAX = 2;

/** Gossip entries for a member that knows the same nodes. */
export const FEW_ENTRIES = 8;

/** Failing nodes in one message to a member that knows the same nodes, and has another opinion of their health. */
export const SUSPECTS_PER_MESSAGE_MAX = 32;

/** Voters that get all failure reports at once. One would do, if it were alive and suspected the node early. */
export const COLLECTORS = 3;

/** How often a MEET is repeated to a node that answers but does not show that it knows this one. */
export const MEET_RETRIES_MAX = 5;

/**
 * The lower limit: the first MEET may arrive just before the other node gives up its interrupted
 * handshake.
 */
export const MEET_RETRIES_MIN = 2;

/** Handshakes that strangers can start with a MEET. The rest is reserved for operators. */
export const INBOUND_HANDSHAKES_MAX: number = HANDSHAKES_MAX / 2;

/**
 * The current epoch follows other nodes by at most this much per second; larger epochs are ignored.
 * An election needs one epoch, so no honest cluster comes near it. A member that lies would need 17
 * years to use up all epochs.
 */
export const EPOCHS_PER_SECOND_MAX: number = 2 ** 24;

/** Messages held back until their link is proven, for one link ... */
export const HELD_PER_LINK_MAX = 1024;

/** ... and for all links together. */
export const HELD_BYTES_MAX: number = 4 * 1024 * 1024;

/** The minimum time between two requests for a member's proof. */
export const PROOF_DEMAND_PAUSE_MS = 100;

/** Clocks differ: the time of a PONG in gossip may be this far in the future. */
export const CLOCK_TOLERANCE_MS = 500;

/**
 * Node timeouts after which a failed primary that is back, and was not replaced, is accepted again.
 */
export const FAIL_UNDO_MULTIPLIER = 2;

/** A member that has not answered for this fraction of the node timeout may have moved. */
export const RELOCATION_DIVISOR = 4;

/** Addresses at which one member may be: 16 former ones, its host name, and some claims. */
export const CANDIDATES_MAX = 24;

/** Links to candidates at one time, by their source. Few names are tried, because a member that is found reports the others. */
export const CANDIDATE_LINKS_MAX: readonly number[] = [4, 8, 128, 128];

/** Addresses at which duplicates of this node may run, at one time. */
export const SUSPECTS_MAX = 4;

/** Node timeouts for which the answer of a duplicate is valid. */
export const DUPLICATE_VALIDITY_MULTIPLIER = 2;

/**
 * Time between two pings of a random node: one second, minus what a tick may be early. Ticks are
 * 100 ms apart, or more in an idle node.
 */
export const RANDOM_PING_MS = 950;

/** Candidates for the random ping. The one that was silent for longest is pinged. */
export const RANDOM_PING_SAMPLES = 5;

/** How long a member may be silent before it is pinged. Other rules rely on hearing each member once per node timeout. */
export function pingIntervalMs(options: GossipOptions): number {
  return Math.min(options.pingIntervalMs || Number.POSITIVE_INFINITY, options.nodeTimeoutMs / 2);
}

/** A node in handshake has to answer within the node timeout, but gets at least a second. */
export function handshakeTimeoutMs(nodeTimeoutMs: number): number {
  return Math.max(nodeTimeoutMs, 1000);
}

/**
 * If two ticks are this far apart, the process was paused in between: stopped, swapped out, or in a
 * long garbage collection.
 */
export function stallLimitMs(nodeTimeoutMs: number): number {
  return Math.max(nodeTimeoutMs / 4, 500);
}
