// Connects the order of copies (`copies` of the replication package) to the cluster's rules. A replica drops its data only after its primary
// has answered PSYNC, so a primary whose data are in doubt judges every PSYNC:
//
// 1. Before it leads, it waits a limited time for its replicas (offset-comparison.ts of gossip).
// 2. It refuses a replica with a better copy, and steps down for it, however late that replica comes.

import type { OperatorCommand, OperatorOutcome, RoleEffect } from '@slotmesh/cluster-core';
import type { Session } from '@slotmesh/commands';
import type { NodesConf } from '@slotmesh/nodes-conf';
import {
  hasWritesBeyond,
  isOfShard,
  type Standing,
  type StandingEvent,
  stampedId,
  stepStanding,
  yieldsToCopy,
} from '@slotmesh/replication/internal';
import type { Arguments } from '@slotmesh/resp';
import { NO_NODE, type NodeIndex, StatusBit } from '@slotmesh/topology';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { ClusterFeature } from '../../cluster/features.ts';
import type { TableFile } from '../../cluster/table-file.ts';
import type { LoadedData, Persistence } from '../../persistence/persistence.ts';
import type { NodeReplication } from '../../replication/node-replication.ts';
import { refusalOfReplicas } from '../../replication/withheld-data.ts';
import type { Host } from '../../runtime/host.ts';
import { Introductions, type Offer, wordAt } from './offers.ts';
import { EXIT_MESSAGE_TYPE, ShardExit } from './shard-exit.ts';
import { MESSAGE_TYPE, ShardPositions } from './shard-positions.ts';
import { formatStopPoint, historyAtStop } from './stop-point.ts';

/** Enough for replicas that are running to answer. */
const SHORT_WAIT_MS = 1500;
/** A replica that has not asked for this long has been away. */
const AWAY_MS = 5000;
/** More than a shard has replicas. Any client with the right to PSYNC can make up an offer. */
const OFFERS_MAX = 1000;
/** A replica of release 0.5.0 saves its copy only after this reply to PSYNC. Other servers just try again. */
const SET_ASIDE =
  'NOMASTERLINK This primary has lost writes that the replica has, and continues without them';

export interface CopyGuardParts {
  readonly server: {
    readonly persistence: Persistence;
    readonly replication: NodeReplication;
    readonly lostWrites: { dropped(cause: string): void };
  };
  readonly cluster: ClusterNode;
  readonly roles: { readonly lostSlots: { hasOwnKeys(): boolean } };
  readonly file: TableFile;
  readonly host: Host;
}

/** The last offer of a replica, since when it has repeated it, and when last. */
interface Repeated extends Offer {
  readonly sinceMs: number;
  readonly lastMs: number;
  isSetAside: boolean;
}

export class CopyGuard implements ClusterFeature {
  readonly task = 'comparing copies of the data';
  readonly messageTypes: readonly number[] = [MESSAGE_TYPE, EXIT_MESSAGE_TYPE];
  readonly #parts: CopyGuardParts;
  readonly #introductions = new Introductions();
  readonly #exit: ShardExit;
  readonly #positions: ShardPositions;
  /** By node id; by position for replicas that name no node. */
  readonly #offers = new Map<string, Repeated>();
  #standing: Standing = 'settled';
  #loadedWrite = 0;
  /** Which replicas a comparison waits for, beside those with a better copy. `working`: those that have not failed. */
  #awaits: 'all' | 'working' | 'none' = 'none';
  /** The primary that this node has followed last. */
  #followed: NodeIndex = NO_NODE;
  #isPromoted = false;
  /** What nodes.conf says about a stop in good order. */
  #stopped: string | undefined;

  constructor(parts: CopyGuardParts) {
    this.#parts = parts;
    this.#exit = new ShardExit(parts.cluster, parts.server.replication, parts.roles.lostSlots);
    this.#positions = new ShardPositions(parts.cluster, parts.server.replication, parts.host.time);
  }

  // ---- life --------------------------------------------------------------------------------------------------------

  /** Gives an RDB file the offset of the last stop, if it lacks only keepalives. */
  withStopOffset(data: LoadedData | null): LoadedData | null {
    const { loadedStop } = this.#parts.file;
    if (data === null || data.isAppended || data.isRollback || loadedStop === undefined)
      return data;
    return { ...data, history: historyAtStop(loadedStop, data.history) ?? data.history };
  }

  /** To be called when replication has started. */
  dataLoaded(data: LoadedData | null): void {
    const { cluster, file, server } = this.#parts;
    const { loadedStop } = file;
    const hasStopped = loadedStop !== undefined;
    const isFromRdb = data !== null && data.isAppended !== true;
    const isRestore =
      isFromRdb && hasStopped && historyAtStop(loadedStop, data.history) === undefined;
    if (data?.isRollback) this.#standing = 'chosen';
    else if (cluster.core.options.recoverySilence)
      this.#standing = isRestore ? 'restored' : 'loaded';
    this.#loadedWrite = server.replication.position.current.lastWrite;
    this.#awaits = (data?.mayBeBehind ?? !hasStopped) ? 'all' : 'working';
  }

  /** To be called when the cluster's rules know of the data. */
  compareFirst(): void {
    if (!this.isInDoubt) return;
    this.#parts.cluster.compareCopies(this.#standing === 'loaded' ? {} : { waitMs: SHORT_WAIT_MS });
  }

  stop(isClean: boolean): void {
    const { persistence, replication } = this.#parts.server;
    if (!isClean || replication.role !== 'primary') return;
    this.#stopped = formatStopPoint(persistence.finalHistory ?? replication.savedHistory());
  }

  saving(): Partial<NodesConf> {
    return this.#stopped === undefined ? {} : { stoppedAt: this.#stopped };
  }

  // ---- events ------------------------------------------------------------------------------------------------------

  receive(member: string, type: number, payload: Uint8Array): void {
    if (type === EXIT_MESSAGE_TYPE) this.#exit.receive(member, payload);
    else this.#positions.receive(member, payload);
  }

  tick(): void {
    this.#positions.tick();
    this.#exit.tick();
    this.#watchData();
    const { cluster, server } = this.#parts;
    const { role, machine } = server.replication;
    if (role === 'primary' && !cluster.core.withholdsData && !machine.isPaused)
      this.#step('serving');
  }

  beforeRole(effect: RoleEffect): void {
    this.#watchData();
    this.#offers.clear();
    if (effect.kind === 'promote') this.#isPromoted = true;
    if (effect.kind !== 'follow') return;
    this.#exit.follows(effect.node);
    this.#followed = effect.node;
  }

  settle(): void {
    if (!this.#isPromoted) return;
    this.#isPromoted = false;
    this.#step('promoted');
    if (!this.isInDoubt) return;
    this.#awaits = 'working';
    this.compareFirst();
    this.#parts.cluster.settle();
  }

  execute(
    command: OperatorCommand,
    carryOut: (command: OperatorCommand) => OperatorOutcome,
  ): OperatorOutcome {
    const { replication, lostWrites } = this.#parts.server;
    // A tool that moves a replica names another primary, and does not know of its writes.
    const isRepeated =
      command.kind === 'replicate' && command.id === replication.machine.primaryAddress?.nodeId;
    const outcome = carryOut(command);
    if (!outcome.ok) return outcome;
    if (command.kind === 'failover' && command.mode !== 'graceful') this.trust();
    if (command.kind === 'reset') this.#step('written');
    if (isRepeated && replication.rescue.waive()) lostWrites.dropped('CLUSTER REPLICATE');
    return outcome;
  }

  /** An operator wants the data of this node, whatever other nodes have. */
  trust(): void {
    this.#step('overruled');
  }

  /** While the node withholds its data, a better copy may be about to take over. */
  notePromise(): void {
    if (this.isInDoubt && !this.#parts.cluster.core.withholdsData) this.#step('promised');
  }

  #watchData(): void {
    if (this.#standing === 'settled') return;
    const { isLinkUp, position } = this.#parts.server.replication;
    if (isLinkUp) this.#step('synchronized');
    else if (position.current.lastWrite !== this.#loadedWrite) this.#step('written');
  }

  #step(event: StandingEvent): void {
    const { standing, recordsChoice } = stepStanding(this.#standing, event);
    this.#standing = standing;
    if (recordsChoice) this.#parts.server.replication.machine.noteData('written');
  }

  // ---- what the cluster's rules ask --------------------------------------------------------------------------------

  /** Whether a step-down may be for a better copy. */
  get isInDoubt(): boolean {
    return this.#standing !== 'settled' && this.#standing !== 'chosen';
  }

  /** See `GossipFacts`. */
  awaitsOffsetOf(node: NodeIndex): boolean | null {
    const { topology, core } = this.#parts.cluster;
    if (!this.isInDoubt) return false;
    const offer = this.#offers.get(topology.idOf(node));
    if (offer !== undefined) {
      return this.#mayLead(offer) && topology.offsetOf(node) < (offer.position?.offset ?? 0);
    }
    const isGone = topology.isFail(node) || core.isRefusedBy(node) || node === this.#followed;
    if (this.#awaits === 'none' || (this.#awaits === 'working' && isGone)) return false;
    // Only an offer has the position of a replica, and tells whether it is a member.
    return this.#isDurable || core.reachesOwnKind(node) ? true : null;
  }

  /** See `GossipFacts`. */
  yieldsTo(node: NodeIndex): boolean {
    if (!this.isInDoubt) return false;
    const offer = this.#offers.get(this.#parts.cluster.topology.idOf(node));
    return !this.#isDurable || (offer !== undefined && this.#mayLead(offer));
  }

  /** A node that has synchronized since its start waits for no load: a failover must not take minutes. */
  awaitsLoadOf(node: NodeIndex): boolean {
    const { topology, loads, durable } = this.#parts.cluster;
    if (this.#standing !== 'loaded' || !loads?.isLoading(node)) return false;
    if (topology.hasStatus(node, StatusBit.noFailover) && topology.isReplica(node)) return false;
    const members = this.#isDurable ? durable?.machine.record?.members : undefined;
    return members?.some((member) => member.node === topology.idOf(node)) ?? true;
  }

  compareCopy(node: NodeIndex): number | null {
    const { topology } = this.#parts.cluster;
    if (!topology.isPrimary(topology.self)) return this.#positions.compare(node);
    const offer = this.#offers.get(topology.idOf(node));
    const isBetter = offer?.knowsPositions ? this.#isBetter(offer) : null;
    return isBetter === null ? null : Number(isBetter);
  }

  get #isDurable(): boolean {
    return (this.#parts.cluster.durable?.isMember ?? null) !== null;
  }

  get #shardId(): string {
    const { topology } = this.#parts.cluster;
    return topology.shardIdOf(topology.self);
  }

  #isBetter({ position }: Offer): boolean | null {
    const own = this.#parts.server.replication.position.current;
    return position !== null && yieldsToCopy(this.#standing, own, position, this.#shardId);
  }

  /** Whether the replica of an offer has a better copy, and can be elected. */
  #mayLead(offer: Offer): boolean {
    const { topology, durable } = this.#parts.cluster;
    const { nodeId, dataId, position, knowsPositions } = offer;
    const offsetToBeat = knowsPositions ? 0 : this.#parts.server.replication.offset;
    if (!this.#isBetter(offer) || (position?.offset ?? 0) <= offsetToBeat) return false;
    const node = topology.find(nodeId ?? '');
    if (node !== NO_NODE && topology.hasStatus(node, StatusBit.noFailover)) return false;
    if (!this.#isDurable) return true;
    return (
      nodeId !== null && dataId !== null && !!durable?.machine.vouchesFor({ node: nodeId, dataId })
    );
  }

  // ---- what replication asks ---------------------------------------------------------------------------------------

  /** The id of a history that this node begins. */
  stamp(randomId: string): string {
    const { topology } = this.#parts.cluster;
    if (!topology.isPrimary(topology.self)) return randomId;
    const id = stampedId(randomId, this.#shardId, topology.configEpochOf(topology.self));
    this.#exit.ownHistoryId = id;
    return id;
  }

  /** Sees a REPLCONF, SYNC or PSYNC of a client that is no replica yet. Returns true if it has answered the command. */
  intercept(session: Session, args: Arguments): boolean {
    const { cluster } = this.#parts;
    const introduction = this.#introductions.of(session);
    if (wordAt(args, 0) === 'replconf') {
      this.#introductions.read(session, args);
      // A replica with durable writes would not come as far as its offer.
      const isCandidate = this.isInDoubt && cluster.durable?.machine.role === 'candidate';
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

  #refusal(given: Offer, { isUnchecked }: { readonly isUnchecked: boolean }): string | null {
    const { cluster, server } = this.#parts;
    const { core } = cluster;
    if (server.replication.role !== 'primary') return isUnchecked ? refusalOfReplicas(null) : null;
    this.#watchData();
    const offer = this.#note(given);
    // A restarted replica stands only once its primary has named its history. So after a restore, only those that have kept running do.
    const isWanted = this.#standing !== 'restored' && this.#isBetter(offer) === true;
    // A step-down that is not over in this time has failed, for example because the node is not listed as a replica.
    const isInTime = offer.lastMs - offer.sinceMs < 2 * core.options.nodeTimeoutMs + AWAY_MS;
    const yields = isWanted && this.#mayLead(offer) && (isInTime || core.withholdsData);
    if (yields) this.#yieldTo(offer);
    const { position } = offer;
    if (yields || isUnchecked || core.withholdsData) {
      return refusalOfReplicas(isWanted ? (position?.id ?? null) : null);
    }
    if (position === null || offer.nodeId === null || offer.knowsPositions || offer.isSetAside)
      return null;
    const own = server.replication.position.current;
    offer.isSetAside = isOfShard(position.id, this.#shardId) && hasWritesBeyond(position, own);
    return offer.isSetAside ? SET_ASIDE : null;
  }

  #note(offer: Offer): Repeated {
    const placeOf = ({ position }: Offer): string => `${position?.id}/${position?.offset}`;
    const key = offer.nodeId ?? placeOf(offer);
    const nowMs = this.#parts.host.time.monotonicMs();
    const last = this.#offers.get(key);
    const isSame = last !== undefined && placeOf(last) === placeOf(offer);
    const sinceMs = isSame && nowMs - last.lastMs < AWAY_MS ? last.sinceMs : nowMs;
    const noted = { ...offer, sinceMs, lastMs: nowMs, isSetAside: isSame && last.isSetAside };
    if (this.#offers.size >= OFFERS_MAX) this.#offers.clear();
    this.#offers.set(key, noted);
    return noted;
  }

  #yieldTo({ nodeId, dataId }: Offer): void {
    const { cluster } = this.#parts;
    if (nodeId !== null && dataId !== null)
      cluster.durable?.machine.readmit({ node: nodeId, dataId });
    if (!cluster.core.withholdsData) {
      this.#awaits = 'none';
      cluster.compareCopies({});
    }
    this.#positions.tick(true);
    // The next command of this turn must not write.
    cluster.settle();
  }
}
