// No node gives up a better copy for a worse one. A replica drops its data only after its primary has answered PSYNC, and PSYNC names
// the replica's copy. So a primary whose data come from its files (loaded-copy.ts) judges every PSYNC:
//
// 1. Before it leads, it waits a limited time for its replicas (offset-comparison.ts of gossip). That holds after each start, and after the
//    promotion of a replica that has not synchronized since its start.
// 2. It refuses a replica with a better copy, and steps down for it, however late that replica comes.
// 3. If it has taken writes by then, or the replica cannot be elected, the replica keeps its copy in a file (set-aside.ts). That also
//    holds after further restarts of the primary (start-points.ts).
//
// An operator overrules this by a rollback, a restore, FAILOVER FORCE or TAKEOVER, or ACCEPT-LOSS.

import type { OperatorCommand, OperatorOutcome, RoleEffect } from '@slotmesh/cluster-core';
import type { Session } from '@slotmesh/commands';
import type { NodesConf } from '@slotmesh/nodes-conf';
import type { SavedHistory } from '@slotmesh/replication';
import type { Arguments } from '@slotmesh/resp';
import { NO_NODE, type NodeIndex, StatusBit } from '@slotmesh/topology';
import type { ClusterNode } from '../cluster/cluster-node.ts';
import type { ClusterFeature } from '../cluster/features.ts';
import type { TableFile } from '../cluster/table-file.ts';
import type { Config } from '../config/config.ts';
import type { DirectiveName } from '../config/table/names.ts';
import type { LoadedData, Persistence } from '../persistence/persistence.ts';
import type { NodeReplication } from '../replication/node-replication.ts';
import { refusalOfReplicas } from '../replication/withheld-data.ts';
import type { Host, Log } from '../runtime/host.ts';
import { stampedId } from './history-stamp.ts';
import { LoadedCopy } from './loaded-copy.ts';
import { Introductions, type Offer, wordAt } from './offers.ts';
import { SET_ASIDE, SetAside } from './set-aside.ts';
import {
  formatStartPoints,
  parseStartPoints,
  type StartPoint,
  wasLeftBehind,
  withStartPoint,
} from './start-points.ts';
import { formatStopPoint, historyAtStop } from './stop-point.ts';

/** Enough for replicas that are running to answer. */
const SHORT_WAIT_MS = 1500;
/** A replica that has not asked for this long has been away. */
const AWAY_MS = 5000;
/** More than a shard has replicas. Any client with the right to PSYNC can make up an offer. */
const OFFERS_MAX = 1000;

export interface CopyGuardParts {
  readonly server: {
    readonly config: Config;
    readonly keyspace: { readonly changeCount: number; readonly expiredCount: number };
    readonly processor: { readonly availability: { readonly isBusy: boolean } };
    readonly persistence: Persistence;
    readonly replication: NodeReplication;
    path(directive: DirectiveName): string;
  };
  readonly cluster: ClusterNode;
  readonly file: TableFile;
  readonly host: Host;
  readonly log: Log;
}

/** The last offer of a replica. */
interface Judged extends Offer {
  readonly isBetter: boolean;
  /** Since when the replica has repeated it, and when last. */
  readonly sinceMs: number;
  readonly lastMs: number;
  isSetAside: boolean;
}

export class CopyGuard implements ClusterFeature {
  readonly task = 'comparing copies of the data';
  readonly messageTypes: readonly number[] = [];
  readonly #parts: CopyGuardParts;
  readonly #introductions = new Introductions();
  readonly #setAside: SetAside;
  /** By node id; by history for replicas that name no node. */
  readonly #offers = new Map<string, Judged>();
  /** Null when the data are not in doubt. */
  #copy: LoadedCopy | null = null;
  /** Which replicas a comparison waits for, beside those with a better copy. `working`: those that have not failed. */
  #awaits: 'all' | 'working' | 'none' = 'none';
  /** An operator seems to have put a backup in place, so only replicas that were not stopped count. */
  #isRestore = false;
  /** The files have to name a history even while no replica makes this primary count its writes. */
  #needsHistory = false;
  #formerId: string | null = null;
  #changeCount = 0;
  #changeCountAtLoad = 0;
  #wasServing = false;
  /** While this node is a replica: its primary, and whether that has stepped down. */
  #followed: { readonly node: NodeIndex; readonly hasSteppedDown: boolean } | null = null;
  #isPromoted = false;
  /** What nodes.conf says about a stop in good order. */
  #stopped: string | undefined;
  /** While the data are in doubt, the last one is that of this process. */
  #starts: readonly StartPoint[];

  constructor(parts: CopyGuardParts) {
    this.#parts = parts;
    this.#starts = parseStartPoints(parts.file.loadedStarts);
    this.#setAside = new SetAside({ ...parts, persistence: parts.server.persistence });
  }

  // ---- life --------------------------------------------------------------------------------------------------------

  /** Gives an RDB file the offset of the last stop, if it lacks only keepalives. */
  withStopOffset(data: LoadedData | null): LoadedData | null {
    const { loadedStop } = this.#parts.file;
    if (data === null || data.isAppended || data.isRollback || loadedStop === undefined)
      return data;
    return { ...data, history: historyAtStop(loadedStop, data.history) ?? data.history };
  }

  /** To be called before replication starts. */
  dataLoaded(data: LoadedData | null): void {
    const { cluster, file, host } = this.#parts;
    const { topology } = cluster;
    const history = data?.history ?? null;
    this.#formerId = history?.id ?? null;
    this.#needsHistory = topology.replicasOf(topology.self).length > 0;
    const earlier = this.#starts;
    this.#starts = [];
    if (data?.isRollback || !cluster.core.options.recoverySilence) return;
    const { self } = topology;
    const ownEpoch = topology.isPrimary(self) ? topology.configEpochOf(self) : null;
    if (this.#needsHistory || earlier.length > 0 || !topology.isPrimary(self)) {
      this.#starts = withStartPoint(earlier, { history, ownEpoch, wallMs: host.time.wallMs() });
    }
    this.#copy = new LoadedCopy(history, ownEpoch);
    this.#changeCountAtLoad = this.#parts.server.keyspace.changeCount;
    const { loadedStop } = file;
    const hasStopped = loadedStop !== undefined;
    const isFromRdb = data !== null && data.isAppended !== true;
    this.#isRestore = isFromRdb && hasStopped && historyAtStop(loadedStop, history) === undefined;
    this.#awaits = (data?.mayBeBehind ?? !hasStopped) ? 'all' : 'working';
  }

  /** To be called when the cluster's rules know of the data. */
  compareFirst(): void {
    if (this.#copy === null) return;
    this.#wasServing = false;
    this.#parts.cluster.compareCopies(this.#isRestore ? { waitMs: SHORT_WAIT_MS } : {});
  }

  stop(isClean: boolean): void {
    const { persistence, replication } = this.#parts.server;
    this.#setAside.cancel();
    if (!isClean || replication.role !== 'primary') return;
    const history = persistence.finalHistory ?? replication.savedHistory();
    this.#stopped = formatStopPoint(history, history === null ? 0 : replication.quietFrom(history));
  }

  saving(): Partial<NodesConf> {
    const { topology } = this.#parts.cluster;
    const hasStarts = this.#starts.length > 0 && topology.isPrimary(topology.self);
    return {
      ...(this.#stopped !== undefined && { stoppedAt: this.#stopped }),
      ...(hasStarts && { starts: formatStartPoints(this.#starts) }),
    };
  }

  // ---- events ------------------------------------------------------------------------------------------------------

  receive(): void {}

  tick(): void {
    const { processor, replication } = this.#parts.server;
    if (!processor.availability.isBusy) this.#setAside.tick();
    if (replication.isLinkUp) this.trust();
  }

  beforeRole({ kind }: RoleEffect): void {
    this.#watchChanges();
    this.#offers.clear();
    if (kind === 'promote' || kind === 'emptyData') this.#setAside.cancel();
    if (kind === 'promote') this.#isPromoted = true;
    if (kind === 'emptyData' || (kind === 'follow' && this.#copy?.isChanged)) this.trust();
  }

  settle(): void {
    const { cluster, server } = this.#parts;
    const isPromoted = this.#isPromoted;
    this.#isPromoted = false;
    this.#needsHistory ||= isPromoted;
    if (server.replication.isLinkUp) this.trust();
    const copy = this.#copy;
    if (copy === null) return;
    const { topology } = cluster;
    const node = topology.primaryOf(topology.self);
    if (node !== NO_NODE) {
      this.#followed = { node, hasSteppedDown: topology.hasStatus(node, StatusBit.steppedDown) };
    }
    this.#watchChanges();
    if (isPromoted) this.#promoted(copy);
  }

  #promoted(copy: LoadedCopy): void {
    const { cluster, server } = this.#parts;
    // A full synchronization has replaced the data, or has begun to.
    if (server.replication.offset < copy.offset || copy.history === null) {
      this.trust();
      return;
    }
    copy.distrustsLater ||= this.#followed?.hasSteppedDown === true;
    this.#isRestore = false;
    this.#awaits = 'working';
    cluster.compareCopies({ waitMs: SHORT_WAIT_MS });
    cluster.settle();
  }

  /** Expiry is no change: every copy has it. Nor is what the node deletes while it serves no client. */
  #watchChanges(): void {
    const { cluster, server } = this.#parts;
    const count = server.keyspace.changeCount - server.keyspace.expiredCount;
    if (this.#copy !== null && this.#wasServing && count !== this.#changeCount) {
      this.#copy.isChanged = true;
    }
    this.#changeCount = count;
    this.#wasServing = server.replication.role === 'primary' && !cluster.core.withholdsData;
  }

  execute(
    command: OperatorCommand,
    carryOut: (command: OperatorCommand) => OperatorOutcome,
  ): OperatorOutcome {
    const outcome = carryOut(command);
    if (!outcome.ok) return outcome;
    const isForced = command.kind === 'failover' && command.mode !== 'graceful';
    if (isForced || command.kind === 'reset') this.trust();
    if (command.kind === 'replicate') this.#setAside.cancel();
    return outcome;
  }

  /** The data of this node count, whatever other nodes have. */
  trust(): void {
    if (this.#copy === null) return;
    this.#copy = null;
    this.#starts = [];
    this.#offers.clear();
  }

  // ---- what the cluster's rules ask --------------------------------------------------------------------------------

  /** Whether a step-down may be for a better copy. */
  get isInDoubt(): boolean {
    return this.#copy !== null;
  }

  /** See `GossipFacts`. */
  awaitsOffsetOf(node: NodeIndex): boolean | null {
    const { topology, core } = this.#parts.cluster;
    const copy = this.#copy;
    if (copy === null) return false;
    const offer = this.#offers.get(topology.idOf(node));
    if (offer !== undefined) {
      return this.#mayLead(offer, copy) && topology.offsetOf(node) < offer.offset;
    }
    const isGone = topology.isFail(node) || core.isRefusedBy(node) || node === this.#followed?.node;
    if (this.#awaits === 'none' || (this.#awaits === 'working' && isGone)) return false;
    // Only an offer tells whether a replica is a member.
    return this.#isDurable ? true : null;
  }

  /** See `GossipFacts`. */
  yieldsTo(node: NodeIndex): boolean {
    const copy = this.#copy;
    if (copy === null) return false;
    const offer = this.#offers.get(this.#parts.cluster.topology.idOf(node));
    return !this.#isDurable || (offer !== undefined && this.#mayLead(offer, copy));
  }

  get #isDurable(): boolean {
    return (this.#parts.cluster.durable?.isMember ?? null) !== null;
  }

  /** Whether this primary may step down for the replica of an offer. */
  #mayLead(offer: Judged, copy: LoadedCopy): boolean {
    const { topology, durable } = this.#parts.cluster;
    const { nodeId, dataId, isBetter, offset } = offer;
    if (!isBetter || copy.isChanged || this.#isRestore || offset <= this.#offsetToBeat(copy)) {
      return false;
    }
    const node = topology.find(nodeId ?? '');
    if (node !== NO_NODE && topology.hasStatus(node, StatusBit.noFailover)) return false;
    if (!this.#isDurable) return true;
    return (
      nodeId !== null && dataId !== null && !!durable?.machine.vouchesFor({ node: nodeId, dataId })
    );
  }

  /** Elections rank by offsets, and keepalives raise those of the replicas that follow this primary. */
  #offsetToBeat(copy: LoadedCopy): number {
    return copy.isShared ? this.#parts.server.replication.offset : copy.offset;
  }

  // ---- what replication asks ---------------------------------------------------------------------------------------

  /** The id of a history that this node begins. */
  stamp(randomId: string): string {
    const { topology } = this.#parts.cluster;
    const { self } = topology;
    if (!topology.isPrimary(self)) return randomId;
    const stamp = {
      shardId: topology.shardIdOf(self),
      configEpoch: topology.configEpochOf(self),
      wallMs: this.#parts.host.time.wallMs(),
    };
    this.#formerId = stampedId(randomId, stamp, this.#formerId);
    this.#copy?.ownIds.add(this.#formerId);
    return this.#formerId;
  }

  /** Hot path: for each batch of the append-only file. The history that the files have to name; `known` is that of replication. */
  historyToSave(known: SavedHistory | null): SavedHistory | null {
    const { role, offset, historyId } = this.#parts.server.replication;
    const copy = this.#copy;
    if (copy?.ownIds.has(historyId) && !copy.isChanged && !copy.isShared && !this.#isRestore) {
      // No replica knows the new id. After another restart this node must still recognize their history.
      this.#watchChanges();
      // Without a log, expiry changes the data and not the offset.
      const isUncounted = known === null && copy.history !== null;
      const isAtOffset =
        copy.offset === offset &&
        !(isUncounted && this.#parts.server.keyspace.changeCount !== this.#changeCountAtLoad);
      if (!copy.isChanged && isAtOffset && this.#keepsLoaded(copy)) return copy.history;
    }
    if (known !== null || role !== 'primary' || !(this.#needsHistory || offset > 0)) return known;
    // No other node has this id, so the uncounted writes do no harm. Its stamp shows that these data are newer than a former replica's.
    return { id: historyId, offset, streamDb: 0 };
  }

  /** With durable writes, nodes.conf vouches for files only if they have a history. */
  #keepsLoaded({ history }: LoadedCopy): boolean {
    return history !== null || !this.#isDurable || this.#parts.cluster.core.withholdsData;
  }

  /** This replica must not ask its primary for data yet. */
  get holdsLink(): boolean {
    return this.#setAside.isPending;
  }

  /** The primary has refused this replica with that line. */
  refused(reply: string): void {
    const { server } = this.#parts;
    const { historyId, offset } = server.replication;
    const path = server.path('dbfilename');
    if (reply !== `-${SET_ASIDE}` || path === '') return;
    this.#setAside.begin(`${path}.set-aside-${offset}-${historyId.slice(0, 8)}`);
  }

  /** Sees a REPLCONF, SYNC or PSYNC of a client that is no replica yet. Returns true if it has answered the command. */
  intercept(session: Session, args: Arguments): boolean {
    const { cluster } = this.#parts;
    const introduction = this.#introductions.of(session);
    if (wordAt(args, 0) === 'replconf') {
      this.#introductions.read(session, args);
      // A replica with durable writes would not come as far as its offer.
      const isCandidate = this.#copy !== null && cluster.durable?.machine.role === 'candidate';
      if (wordAt(args, 1) !== 'durable' || !(isCandidate || cluster.core.withholdsData))
        return false;
      introduction.isUnchecked = true;
      session.reply.simple('OK');
      return true;
    }
    const refusal = this.#refusal(this.#introductions.offerIn(session, args), introduction);
    if (refusal !== null) session.reply.error(refusal);
    return refusal !== null;
  }

  #refusal(offer: Offer, { isUnchecked }: { readonly isUnchecked: boolean }): string | null {
    const { cluster, server, log } = this.#parts;
    const copy = server.replication.role === 'primary' ? this.#copy : null;
    if (copy === null)
      return isUnchecked || cluster.core.withholdsData ? refusalOfReplicas(null) : null;
    this.#watchChanges();
    const judged = this.#judge(offer, copy);
    // A step-down that is not over in this time has failed, for example because the node is not listed as a replica.
    const isInTime =
      judged.lastMs - judged.sinceMs < 2 * cluster.core.options.nodeTimeoutMs + AWAY_MS;
    const yields = this.#mayLead(judged, copy) && (isInTime || cluster.core.withholdsData);
    if (yields) this.#yieldTo(judged, copy);
    if (yields || isUnchecked || cluster.core.withholdsData) {
      // A replica reports its offset for elections once the primary has named its history.
      const isComparable = judged.isBetter || offer.historyId === copy.history?.id;
      return refusalOfReplicas(isComparable && !this.#isRestore ? offer.historyId : null);
    }
    const lacking = judged.isBetter ? copy : this.#startWithout(offer, copy);
    if (lacking !== undefined && !judged.isSetAside) {
      judged.isSetAside = true;
      log.warning(
        `Replica ${offer.nodeId ?? 'without a node id'} has a later copy with offset ${offer.offset}, and this primary has loaded one with ${lacking.history?.offset ?? 0}. It continues without the replica's writes`,
      );
      return SET_ASIDE;
    }
    copy.isShared = true;
    return null;
  }

  #startWithout(offer: Offer, copy: LoadedCopy): StartPoint | undefined {
    const { topology } = this.#parts.cluster;
    const shardId = topology.shardIdOf(topology.self);
    const starts = copy.mayBeBehind(offer, shardId) ? this.#starts : this.#starts.slice(0, -1);
    return starts.find((point) => wasLeftBehind(offer, point, shardId));
  }

  #judge(offer: Offer, copy: LoadedCopy): Judged {
    const { cluster, host } = this.#parts;
    const { topology } = cluster;
    const key = offer.nodeId ?? `${offer.historyId}/${offer.offset}`;
    const nowMs = host.time.monotonicMs();
    const last = this.#offers.get(key);
    const isSame = last?.historyId === offer.historyId && last.offset === offer.offset;
    const judged = {
      ...offer,
      isBetter: copy.isBehind(offer, topology.shardIdOf(topology.self)),
      sinceMs: isSame && nowMs - last.lastMs < AWAY_MS ? last.sinceMs : nowMs,
      lastMs: nowMs,
      isSetAside: isSame && last.isSetAside,
    };
    if (this.#offers.size >= OFFERS_MAX) this.#offers.clear();
    this.#offers.set(key, judged);
    return judged;
  }

  #yieldTo({ nodeId, dataId }: Judged, copy: LoadedCopy): void {
    const { cluster } = this.#parts;
    if (nodeId !== null && dataId !== null)
      cluster.durable?.machine.readmit({ node: nodeId, dataId });
    if (!cluster.core.withholdsData) {
      this.#awaits = 'none';
      cluster.compareCopies({ offset: this.#offsetToBeat(copy) });
    }
    // The next command of this turn must not write.
    cluster.settle();
  }
}
