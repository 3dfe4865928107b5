// Runs the steward while this node is the primary of slot 0. A cluster in its wanted shape is only surveyed when the table changes.

import { automationOrder, Steward } from '@slotmesh/operator/internal';
import type { NodeAddress } from '@slotmesh/slot-migration';
import type { NodeIndex } from '@slotmesh/topology';
import type { Membership } from './membership.ts';
import type { AutomationParts } from './parts.ts';
import { Rounds } from './rounds.ts';
import { flagsOf, localAddress } from './settings.ts';

/** For changes that the table does not show, such as a record that has reached only other nodes. */
const IDLE_MS_MAX = 60_000;

export class Stewardship {
  readonly rounds: Rounds;
  readonly #parts: AutomationParts;
  readonly #membership: Membership;
  /** Null while another node is the steward. */
  #steward: Steward | null = null;
  /** The table and the time at the start of the last round. */
  #seen = { table: '', atMs: 0 };

  constructor(parts: AutomationParts, membership: Membership) {
    this.#parts = parts;
    this.#membership = membership;
    this.rounds = new Rounds(parts, () => this.#begin());
  }

  get isSteward(): boolean {
    return this.#steward !== null;
  }

  tick(mayAdopt: boolean): void {
    const { cluster, server, host } = this.#parts;
    const { topology } = cluster;
    const { record, isFounded, isForgotten } = this.#membership;
    const isAllowed = record === null ? mayAdopt : isFounded && !isForgotten;
    if (!isAllowed || topology.ownerOf(0) !== topology.self || server.state !== 'running') {
      this.#steward = null;
      this.rounds.stop();
      return;
    }
    if (this.rounds.isActive) return;
    const isOverdue = host.time.monotonicMs() - this.#seen.atMs >= IDLE_MS_MAX;
    if (this.#steward === null || isOverdue || this.#table() !== this.#seen.table) {
      this.#steward ??= new Steward();
      this.rounds.wake();
    }
  }

  /** An operator has changed the record. */
  interrupt(): void {
    this.#steward?.interrupt();
  }

  #begin(): void {
    const { cluster, server, host, log } = this.#parts;
    const { topology } = cluster;
    this.#seen = { table: this.#table(), atMs: host.time.monotonicMs() };
    if (cluster.holdsLease !== true) {
      const waitsFor = "a majority of the primaries, or for 'recover'";
      this.rounds.end({ kind: 'waiting', waitsFor });
      return;
    }
    const task = (this.#steward as Steward).round({
      address: localAddress(server.config),
      patienceMs: 1000 * server.config.number('slotmesh-join-patience'),
      nodeTimeoutMs: server.config.number('cluster-node-timeout'),
      flags: flagsOf(server.config),
      onStep: (text) => log.notice(`Automation: ${text}`),
    });
    const clusterId = this.#membership.record?.id ?? '-';
    const access = {
      greeting: automationOrder('STEWARD', clusterId, topology.idOf(topology.self)),
      knownSilence: (address: NodeAddress) => this.#silenceAt(address),
    };
    this.rounds.run(task, access, (round) => this.rounds.end(round));
  }

  #isFailing(node: NodeIndex): boolean {
    const { topology } = this.#parts.cluster;
    return topology.isPfail(node) || topology.isFail(node);
  }

  /** Saves each survey the timeouts of dead nodes. The bus notices when they return. */
  #silenceAt({ host, port }: NodeAddress): string | null {
    const { topology } = this.#parts.cluster;
    const there = [...topology.nodes()].filter((node) => {
      const address = topology.addressOf(node);
      return (
        address.port === port && [address.host, topology.labelsOf(node).hostname].includes(host)
      );
    });
    const isDead = there.length > 0 && there.every((node) => this.#isFailing(node));
    return isDead ? 'it does not answer on the bus' : null;
  }

  /** All that the steward's decisions depend on, as far as this node sees it. */
  #table(): string {
    const { topology } = this.#parts.cluster;
    let text = this.#membership.recordText;
    for (const node of topology.nodes()) {
      const { machine, availabilityZone } = topology.labelsOf(node);
      const role = [topology.primaryOf(node), topology.isVoter(node), this.#isFailing(node)];
      text += `${topology.idOf(node)}${topology.outboundLink(node)},${role},${machine},${availabilityZone}`;
    }
    return text;
  }
}
