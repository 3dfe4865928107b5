// Hot path: per command. Decides where a command with keys is served: the redirection table of
// Valkey 9.1, with its order of checks, as one pure function.

import { NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';
import type { ClusterOptions, Route, RouteRequest } from './contract.ts';

/** A single object for "serve it here", so that nothing is allocated for a served command. */
const SERVE: Route = Object.freeze({ kind: 'serve' });
const TRY_AGAIN: Route = Object.freeze({ kind: 'tryAgain' });
const CROSS_SLOT: Route = Object.freeze({ kind: 'crossSlot' });
const SLOT_NOT_SERVED: Route = Object.freeze({ kind: 'clusterDown', reason: 'slotNotServed' });
const DOWN: Route = Object.freeze({ kind: 'clusterDown', reason: 'down' });
const READ_ONLY: Route = Object.freeze({ kind: 'clusterDown', reason: 'readOnly' });

/**
 * Decides where a command is served. `mayWrite`: whether the lease of this node allows writes. It
 * matters only for writes that are served here.
 */
export function decideRoute(
  topology: Topology,
  options: ClusterOptions,
  request: RouteRequest,
  mayWrite: boolean,
): Route {
  const route = redirect(topology, options, request);
  return route === SERVE && request.write && request.slot >= 0 && !mayWrite ? DOWN : route;
}

function redirect(topology: Topology, options: ClusterOptions, request: RouteRequest): Route {
  const { slot } = request;
  if (slot < 0) return SERVE;
  if (request.crossSlot) return CROSS_SLOT;
  const owner = topology.ownerOf(slot);
  if (owner === NO_NODE) return SLOT_NOT_SERVED;
  if (topology.clusterState === 'fail' && request.hasBegun !== true) {
    const refusal = refuseWhileDown(options, request);
    if (refusal !== null) return refusal;
  }
  const isServed = owner === topology.self || mayReadFromReplica(topology, owner, request);
  const { migratingSlots, importingSlots } = topology;
  const isOpen = migratingSlots.has(slot) ? isServed : importingSlots.has(slot);
  // Replicas know the open slots as well. Clients that want the primary are sent there.
  if (isOpen && (request.readonlyClient || topology.isPrimary(topology.self))) {
    const open = routeOpenSlot(request, migratingSlots.get(slot));
    if (open !== null) return open;
  }
  if (isServed) return SERVE;
  return { kind: 'moved', slot, node: owner };
}

function refuseWhileDown(options: ClusterOptions, request: RouteRequest): Route | null {
  if (request.shardedPubSub) return options.allowPubsubShardWhenDown ? null : DOWN;
  if (!options.allowReadsWhenDown) return DOWN;
  return request.write ? READ_ONLY : null;
}

/**
 * Routes a command on a slot that is being migrated to `target`, or imported if `target` is
 * undefined. Returns null if the command is routed as usual.
 */
function routeOpenSlot(request: RouteRequest, target: NodeIndex | undefined): Route | null {
  if (request.isMigrate) return SERVE;
  // The key that it would replace may be at the other node, and a tool may have finished with that database.
  if (request.presence?.crossesDatabases?.() === true) return TRY_AGAIN;
  const missing = missingCount(request);
  if (target !== undefined) {
    if (missing === 0) return null;
    const { keyCount } = request.presence as { keyCount: number };
    return missing < keyCount ? TRY_AGAIN : { kind: 'ask', slot: request.slot, node: target };
  }
  if (!request.asking) return null;
  const isMultiKey = request.presence !== null && request.presence.keyCount > 1;
  return isMultiKey && missing > 0 ? TRY_AGAIN : SERVE;
}

/** Channels are not migrated. Commands queued in MULTI are routed again at EXEC. */
function missingCount(request: RouteRequest): number {
  if (request.shardedPubSub || request.presence === null) return 0;
  return request.presence.missingCount();
}

/**
 * Whether this replica serves the command for its primary: a read of a client that has sent
 * READONLY, or a shard channel.
 */
function mayReadFromReplica(topology: Topology, owner: NodeIndex, request: RouteRequest): boolean {
  return (
    !request.write &&
    (request.readonlyClient || request.shardedPubSub) &&
    topology.primaryOf(topology.self) === owner
  );
}
