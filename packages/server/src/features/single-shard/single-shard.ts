// The mode in which a cluster stays one shard, so that commands may cross slots: docs/single-shard.md.
//
// The nodes share one number, the count of switches. The mode is on while it is odd, and the greatest number wins. No safety rule needs
// them to agree: the primary that serves a command across slots is also the node that refuses to give slots away.

import type { OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import {
  type CommandProcessor,
  type SingleShardPort,
  STAYS_ONE_SHARD,
} from '@slotmesh/commands/internal';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import type { NodesConf } from '@slotmesh/nodes-conf';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { ClusterFeature } from '../../cluster/features.ts';
import type { TableFile } from '../../cluster/table-file.ts';
import type { Config } from '../../config/config.ts';
import type { SlotExports } from '../../migration/slot-exports.ts';
import type { NodeReplication } from '../../replication/node-replication.ts';
import type { Host, Log } from '../../runtime/host.ts';
import { growDatabases } from './settings.ts';
import { MESSAGE_TYPE, SwitchExchange } from './switch-exchange.ts';

export interface SingleShardParts {
  readonly server: {
    readonly config: Config;
    readonly processor: CommandProcessor;
    readonly replication: NodeReplication;
    readonly exports: SlotExports;
  };
  readonly cluster: ClusterNode;
  readonly file: TableFile;
  readonly host: Host;
  readonly log: Log;
}

export class SingleShard implements ClusterFeature, SingleShardPort {
  readonly task = 'sharing the single-shard mode';
  readonly messageTypes: readonly number[] = [MESSAGE_TYPE];
  readonly #parts: SingleShardParts;
  readonly #exchange: SwitchExchange;
  /** Undefined while this node has never met the mode. Its nodes.conf then has no such pair, and it sends no message. */
  #switches: number | undefined;
  /** Whether the present save has the pair. */
  #isSaving = false;
  /** The databases come only after that save, because the next start must be able to load their keys. */
  #hasDatabases: boolean;
  #table = { revision: -1, isOneShard: false };

  constructor(parts: SingleShardParts) {
    this.#parts = parts;
    this.#exchange = new SwitchExchange(parts.cluster, parts.host.time);
    this.#switches = parts.file.loadedSingleShard ?? (this.#isWanted ? 0 : undefined);
    this.#hasDatabases = this.#switches !== undefined;
  }

  get #isWanted(): boolean {
    return this.#parts.server.config.isOn('slotmesh-single-shard');
  }

  get #isSwitchedOn(): boolean {
    return this.#switches !== undefined && this.#switches % 2 === 1;
  }

  get isOn(): boolean {
    return this.#isSwitchedOn && this.#hasDatabases && this.#isOneShard;
  }

  get hasDatabases(): boolean {
    return this.#hasDatabases && (this.#switches !== 0 || this.#isWanted);
  }

  /** For replication: whether this node's stream has, or has had, commands across slots. */
  get crossings(): 'never' | 'now' | 'earlier' {
    if (this.#isSwitchedOn) return 'now';
    return this.#switches ? 'earlier' : 'never';
  }

  /** False if the slots were split by force, or while this node was away. */
  get #isOneShard(): boolean {
    const { topology } = this.#parts.cluster;
    if (this.#table.revision !== topology.revision) {
      const counts = Array.from(topology.nodes(), (node) => topology.slotsOf(node).count);
      const isClosed = topology.migratingSlots.size + topology.importingSlots.size === 0;
      const isOneShard = isClosed && counts.every((count) => count === 0 || count === SLOT_COUNT);
      this.#table = { revision: topology.revision, isOneShard };
    }
    return this.#table.isOneShard;
  }

  order(isOn: boolean): string | null {
    const refusal = isOn ? this.#obstacle() : null;
    if (refusal !== null || isOn === this.#isSwitchedOn) return refusal;
    const { saveError } = this.#parts.cluster;
    if (saveError !== null) return `nodes.conf cannot be saved: ${saveError}`;
    this.#adopt((this.#switches ?? 0) + 1);
    return null;
  }

  /** Why this node cannot turn the mode on. */
  #obstacle(): string | null {
    const { cluster, server } = this.#parts;
    const { topology } = cluster;
    if (topology.slotsOf(topology.self).count < SLOT_COUNT) {
      return 'Only a primary with all slots can turn the single-shard mode on';
    }
    if (!this.#isOneShard || server.exports.slots.count > 0) return 'Slots are being migrated';
    return server.replication.identities.hasOlderReplica
      ? 'A replica runs Redis, Valkey or an older release, and cannot follow commands across slots'
      : null;
  }

  #adopt(switches: number): void {
    const wasOn = this.#isSwitchedOn;
    this.#switches = switches;
    this.#parts.cluster.save();
    if (wasOn !== this.#isSwitchedOn) {
      this.#parts.log.notice(`The single-shard mode is ${wasOn ? 'off' : 'on'}`);
    }
    this.tick();
  }

  execute(
    command: OperatorCommand,
    carryOut: (command: OperatorCommand) => OperatorOutcome,
  ): OperatorOutcome {
    if (this.isOn && splitsSlots(command)) return { ok: false, text: `ERR ${STAYS_ONE_SHARD}` };
    const outcome = carryOut(command);
    // A node that has left must not bring the mode into its next cluster.
    if (outcome.ok && command.kind === 'reset' && this.#switches !== undefined) this.#adopt(0);
    return outcome;
  }

  receive(member: string, _type: number, payload: Uint8Array): void {
    const switches = this.#exchange.receive(member, payload, this.#switches ?? 0);
    if (switches > (this.#switches ?? 0)) this.#adopt(switches);
    this.settle();
  }

  tick(): void {
    if (this.#switches !== undefined) this.#exchange.spread(this.#switches);
  }

  /** The directive only makes the first switch. It waits until all nodes are known to run a release that has the mode. */
  settle(): void {
    if (this.#switches !== 0 || !this.#isWanted || this.#obstacle() !== null) return;
    if (this.#exchange.haveAllAnswered) this.#adopt(1);
  }

  saving(): Partial<NodesConf> {
    this.#isSaving = this.#switches !== undefined;
    return this.#switches === undefined ? {} : { singleShard: this.#switches };
  }

  saved(): void {
    if (!this.#isSaving || this.#hasDatabases) return;
    this.#hasDatabases = true;
    growDatabases(this.#parts.server.config, this.#parts.server.processor);
  }
}

function splitsSlots(command: OperatorCommand): boolean {
  if (command.kind === 'setSlot') return command.mode !== 'follow' && command.state !== 'stable';
  return command.kind === 'delSlots';
}
