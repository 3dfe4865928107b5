// Tells a node that loads its files from a node whose disk hangs. Both answer PINGs and open no links, for minutes.
//
// A loading node reports its progress on the links that other nodes have opened to it. Waits for that node count from its last progress.
// A primary that an operator takes back in time is waited for without a limit, because a successor would bring the later data back.

import { type BusHeader, MessageFlag } from '@slotmesh/cluster-bus';
import { latin1 } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { type LinkId, NO_NODE, type NodeIndex } from '@slotmesh/topology';
import type { Heartbeat } from '../runtime/heartbeat.ts';
import type { Host, Log } from '../runtime/host.ts';
import type { ClusterNode } from './cluster-node.ts';
import { type ClusterFeature, MODULE_ID } from './features.ts';

const MESSAGE_TYPE = 9;
const REPORT_MS = 250;
/** Follows the run id in the report of a node that loads a rollback. */
const ROLLBACK = ' rollback';
/** A load without progress for a node timeout and this time hangs. The node also has to sync its files and to connect. */
const GRACE_MS = 3000;
/** A node whose load fails again and again must not be waited for without end. */
const ATTEMPTS_MAX = 3;

export interface LoadWatchParts {
  readonly server: {
    readonly persistence: { readonly loadSteps: number; readonly loadsRollback: boolean };
    readonly heartbeat: Heartbeat;
  };
  readonly cluster: ClusterNode;
  readonly host: Host;
  readonly log: Log;
}

interface Load {
  readonly runId: string;
  /** How many processes of the node have loaded since it last had a link to this node. */
  readonly attempts: number;
  readonly advancedMs: number;
}

export class LoadWatch implements ClusterFeature {
  readonly task = 'reporting the progress of a load';
  readonly messageTypes: readonly number[] = [MESSAGE_TYPE];
  readonly #parts: LoadWatchParts;
  /** By node id. */
  readonly #loads = new Map<string, Load>();
  /** The links on which nodes of this project have sent PINGs. Null once this node has started. */
  #listeners: Set<LinkId> | null = new Set();
  #reported = { steps: 0, atMs: Number.NEGATIVE_INFINITY };

  constructor(parts: LoadWatchParts) {
    this.#parts = parts;
  }

  // ---- while this node loads ---------------------------------------------------------------------------------------

  pinged(link: LinkId, header: BusHeader): void {
    if (this.#listeners === null || !(header.messageFlags & MessageFlag.linkProofs)) return;
    this.#listeners.add(link);
    this.#parts.server.heartbeat.add(this.task, this.#report);
  }

  readonly #report = (): void => {
    const { server, cluster, host } = this.#parts;
    const [steps, atMs] = [server.persistence.loadSteps, host.time.monotonicMs()];
    if (steps === this.#reported.steps || atMs - this.#reported.atMs < REPORT_MS) return;
    this.#reported = { steps, atMs };
    const content = {
      moduleId: MODULE_ID,
      type: MESSAGE_TYPE,
      payload: latin1Bytes(cluster.runId + (server.persistence.loadsRollback ? ROLLBACK : '')),
    };
    for (const link of this.#listeners ?? []) {
      if (cluster.core.hasLink(link)) cluster.sendModule({ link }, content);
      else this.#listeners?.delete(link);
    }
  };

  start(): void {
    this.stop();
  }

  stop(): void {
    const { heartbeat } = this.#parts.server;
    this.#listeners = null;
    if (heartbeat.has(this.#report)) heartbeat.remove(this.#report);
  }

  // ---- while other nodes load --------------------------------------------------------------------------------------

  receive(member: string, _type: number, payload: Uint8Array): void {
    const [runId, last] = [latin1(payload), this.#loads.get(member)];
    const attempts = (last?.attempts ?? 0) + Number(last?.runId !== runId);
    const { topology } = this.#parts.cluster;
    const isOwnPrimary = topology.find(member) === topology.primaryOf(topology.self);
    if (isOwnPrimary && runId.endsWith(ROLLBACK) && last?.runId !== runId) {
      this.#parts.log.warning(
        'The primary loads restored data, so this replica does not take over. Restart the replica to end that',
      );
    }
    this.#loads.set(member, { runId, attempts, advancedMs: this.#parts.host.time.monotonicMs() });
  }

  tick(): void {
    const { topology, core } = this.#parts.cluster;
    for (const id of this.#loads.keys()) {
      const node = topology.find(id);
      if (node === NO_NODE || core.hasLinkFrom(node)) this.#loads.delete(id);
    }
  }

  settle(): void {}

  /** Whether a node is loading the files of its start, and makes progress. */
  isLoading(node: NodeIndex): boolean {
    if (this.#loads.size === 0 || node === NO_NODE) return false;
    const { cluster, host } = this.#parts;
    const load = this.#loads.get(cluster.topology.idOf(node));
    if (load?.runId.endsWith(ROLLBACK) && cluster.topology.isVoter(node)) return true;
    if (load === undefined || load.attempts > ATTEMPTS_MAX) return false;
    const stalledMs = host.time.monotonicMs() - load.advancedMs;
    return (
      stalledMs <= cluster.core.options.nodeTimeoutMs + GRACE_MS && !cluster.core.isRefusedBy(node)
    );
  }
}
