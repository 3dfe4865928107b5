// A single shard for the clients of Sentinel: docs/internals/sentinel.md. The cluster's rules elect the primary. This feature only reports
// the outcome, and disconnects the clients of a primary that has lost its place.
//
// A node without the port does nothing, until a node with one needs its reports.

import type { RoleEffect } from '@slotmesh/cluster-core';
import type { ClusterFeature } from '../../cluster/features.ts';
import { DataClients } from './data-clients.ts';
import type { SentinelParts } from './parts.ts';
import { MESSAGE_TYPE, type Report, Reports } from './reports.ts';
import { SentinelServer } from './sentinel-server.ts';
import { NO_SINGLE_SHARD } from './shard-commands.ts';
import { ownReport, viewOf } from './shard-view.ts';

export class Sentinel implements ClusterFeature {
  readonly task = 'answering as a Sentinel';
  readonly messageTypes: readonly number[] = [MESSAGE_TYPE];
  /** Both are null without `slotmesh-sentinel-port`. */
  readonly dataClients: DataClients | null;
  readonly #server: SentinelServer | null;
  readonly #parts: SentinelParts;
  readonly #reports: Reports;
  /** A replica is told to follow at its start too, and has no client that takes it for the primary. */
  readonly #hasStartedAsPrimary: boolean;
  #isRunning = false;
  #wasCutOff = false;
  #hasWarned = false;

  constructor(parts: SentinelParts) {
    this.#parts = parts;
    this.#reports = new Reports(parts);
    const { topology } = parts.cluster;
    this.#hasStartedAsPrimary = topology.isVoter(topology.self);
    const hasPort = parts.server.config.number('slotmesh-sentinel-port') !== 0;
    const look = () => viewOf(parts, this.#reports, this.#ownReport);
    this.#server = hasPort ? new SentinelServer(parts, look) : null;
    this.dataClients = this.#server && new DataClients(parts, this.#server);
  }

  get #ownReport(): Report | null {
    return this.#isRunning ? ownReport(this.#parts, this.#reports) : null;
  }

  start(): void {
    this.#isRunning = true;
  }

  stop(): void {
    this.#isRunning = false;
    this.#server?.close();
  }

  receive(member: string, _type: number, payload: Uint8Array): void {
    this.#reports.receive(member, payload);
  }

  tick(): void {
    this.#reports.prune();
    if (this.#server === null) return;
    this.#server.sweep();
    const { cluster, log } = this.#parts;
    const isCutOff = cluster.cutOff?.isCutOff === true;
    if (isCutOff && !this.#wasCutOff) this.dataClients?.disconnectAll('is cut off');
    this.#wasCutOff = isCutOff;
    const { topology } = cluster;
    const isSharded = topology.census.voters > 1 && !cluster.singleShard?.isOn;
    if (isSharded && !this.#hasWarned) log.warning(`The Sentinel port: ${NO_SINGLE_SHARD}`);
    this.#hasWarned ||= isSharded;
  }

  /** Each beat ends with a batch, so reports leave and expire here too. */
  settle(): void {
    if (this.#server === null && !this.#reports.areWanted) return;
    const { cluster, server } = this.#parts;
    server.guard.run(this.task, () => {
      const report = cluster.singleShard?.isOn ? this.#ownReport : null;
      if (report !== null) this.#reports.spread(report);
      this.#server?.update();
    });
  }

  /** The clients go before the role changes, so none of them reads from a replica that it takes for the primary. */
  beforeRole(effect: RoleEffect): void {
    if (effect.kind !== 'follow' || this.#parts.server.replication.role !== 'primary') return;
    if (this.#isRunning || this.#hasStartedAsPrimary)
      this.dataClients?.disconnectAll('becomes a replica');
  }
}
