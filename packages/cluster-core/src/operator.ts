// The CLUSTER subcommands that change something. The checks, their order and the replies are those
// of Valkey 9.1.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Failover } from '@slotmesh/failover/internal';
import { normalizeIp } from '@slotmesh/gossip';
import type { Gossip } from '@slotmesh/gossip/internal';
import { type EffectSink, type Millis, unreachable } from '@slotmesh/machine';
import { NO_NODE, type Topology } from '@slotmesh/topology';
import type { ClusterEffect, LocalFacts, OperatorCommand, OperatorOutcome } from './contract.ts';
import type { FailoverSink } from './failover-sink.ts';
import { OK, refuse } from './operator-outcome.ts';
import type { OperatorParts } from './operator-parts.ts';
import type { SlotChanges } from './slot-changes.ts';

/** Carries out operator commands. */
export class Operator {
  readonly #topology: Topology;
  readonly #gossip: Gossip;
  readonly #failover: Failover;
  readonly #failoverSink: FailoverSink;
  readonly #facts: LocalFacts;
  readonly #slotChanges: SlotChanges;

  constructor(parts: OperatorParts, slotChanges: SlotChanges) {
    this.#topology = parts.topology;
    this.#gossip = parts.gossip;
    this.#failover = parts.failover;
    this.#failoverSink = parts.failoverSink;
    this.#facts = parts.facts;
    this.#slotChanges = slotChanges;
  }

  execute(
    nowMs: Millis,
    command: OperatorCommand,
    effects: EffectSink<ClusterEffect>,
  ): OperatorOutcome {
    switch (command.kind) {
      case 'meet':
        return this.#meet(nowMs, command.host, command.port, command.busPort);
      case 'forget':
        return this.#forget(nowMs, command.id, effects);
      case 'addSlots':
        return this.#addSlots(command.slots);
      case 'delSlots':
        return this.#delSlots(command.slots, effects);
      case 'flushSlots':
        return this.#flushSlots(effects);
      case 'setSlot':
        return this.#slotChanges.execute(nowMs, command, effects);
      case 'takeSlots':
        return this.#slotChanges.take(command);
      case 'startHandover':
        this.#gossip.startHandover(command.slots, command.targetId);
        return OK;
      case 'endHandover':
        this.#gossip.endHandover(command.slots, command.isTargetLost);
        return OK;
      case 'reset':
        return this.#reset(nowMs, command.hard, effects);
      case 'bumpEpoch':
        return this.#bumpEpoch();
      case 'setConfigEpoch':
        return this.#setConfigEpoch(command.epoch);
      case 'replicate':
        return this.#replicate(nowMs, command.id, effects);
      case 'detach':
        return this.#detach(nowMs, effects);
      case 'failover':
        return this.#manualFailover(nowMs, command, effects);
      case 'seekSuccessor': {
        const sink = this.#failoverSink.at(nowMs, effects);
        this.#failover.seekSuccessor(nowMs, command.isWanted, sink);
        return OK;
      }
      case 'saveConfig':
        this.#gossip.requestSave();
        return OK;
      default:
        return unreachable(command);
    }
  }

  #meet(nowMs: Millis, host: string, port: number, busPort: number): OperatorOutcome {
    const ip = normalizeIp(host);
    if (ip === null || !isPort(port) || !isPort(busPort)) {
      return refuse(`Invalid node address specified: ${host}:${port}`);
    }
    const outcome = this.#gossip.meet(nowMs, { host: ip, port, altPort: 0, busPort });
    return outcome === 'limit' ? refuse('Too many nodes are known or being met') : OK;
  }

  #forget(nowMs: Millis, id: string, effects: EffectSink<ClusterEffect>): OperatorOutcome {
    const topology = this.#topology;
    const node = topology.find(id);
    if (node === NO_NODE) {
      if (!this.#gossip.isForgotten(nowMs, id)) return refuse(`Unknown node ${id}`);
      // The node was already forgotten, here or by the word of another node. The ban starts again.
      this.#gossip.ban(nowMs, id);
      return OK;
    }
    if (node === topology.self) return refuse("I tried hard but I can't forget myself...");
    if (topology.primaryOf(topology.self) === node) return refuse("Can't forget my master!");
    this.#gossip.forget(nowMs, node, effects);
    return OK;
  }

  #addSlots(slots: readonly number[]): OperatorOutcome {
    const topology = this.#topology;
    const refusal = checkSlots(slots, (slot) =>
      topology.ownerOf(slot) === NO_NODE ? null : `Slot ${slot} is already busy`,
    );
    if (refusal !== null) return refusal;
    if (topology.isReplica(topology.self)) return refuse('A replica cannot own slots');
    for (const slot of slots) if (topology.importingSlots.has(slot)) topology.closeSlot(slot);
    topology.assignSlots(SlotSet.from(slots), topology.self);
    this.#gossip.noteOwnChange(false);
    return OK;
  }

  #delSlots(slots: readonly number[], effects: EffectSink<ClusterEffect>): OperatorOutcome {
    const topology = this.#topology;
    const refusal = checkSlots(slots, (slot) =>
      topology.ownerOf(slot) === NO_NODE ? `Slot ${slot} is already unassigned` : null,
    );
    if (refusal !== null) return refusal;
    this.#unassign(SlotSet.from(slots), effects);
    return OK;
  }

  #flushSlots(effects: EffectSink<ClusterEffect>): OperatorOutcome {
    if (this.#facts.keyCount() > 0)
      return refuse('DB must be empty to perform CLUSTER FLUSHSLOTS.');
    this.#unassign(this.#topology.slotsOf(this.#topology.self), effects);
    return OK;
  }

  /**
   * Removes the owner of slots from this node's table. Their keys stay, because an operator may
   * give the slots back.
   */
  #unassign(slots: SlotSet, effects: EffectSink<ClusterEffect>): void {
    const topology = this.#topology;
    const lost = [...slots.intersection(topology.slotsOf(topology.self))];
    topology.unassignSlots(slots);
    if (lost.length > 0) effects.push({ kind: 'slotsLost', slots: lost, deleteKeys: false });
    this.#gossip.noteOwnChange(false);
  }

  #reset(nowMs: Millis, hard: boolean, effects: EffectSink<ClusterEffect>): OperatorOutcome {
    const topology = this.#topology;
    if (topology.isPrimary(topology.self) && this.#facts.keyCount() > 0) {
      return refuse("CLUSTER RESET can't be called with master nodes containing keys");
    }
    this.#gossip.reset(nowMs, hard, effects);
    this.#failover.reset(this.#failoverSink.at(nowMs, effects));
    return OK;
  }

  #replicate(nowMs: Millis, id: string, effects: EffectSink<ClusterEffect>): OperatorOutcome {
    const topology = this.#topology;
    const { self } = topology;
    const node = topology.find(id);
    if (node === NO_NODE) return refuse(`Unknown node ${id}`);
    if (node === self) return refuse("Can't replicate myself");
    if (topology.isReplica(node)) return refuse('I can only replicate a master, not a replica.');
    const isInUse = topology.slotsOf(self).count > 0 || this.#facts.keyCount() > 0;
    if (topology.isPrimary(self) && isInUse) {
      return refuse('To set a master the node must be empty and without assigned slots.');
    }
    if (topology.primaryOf(self) === node) return OK;
    this.#failover.replicate(node, this.#failoverSink.at(nowMs, effects));
    return OK;
  }

  #detach(nowMs: Millis, effects: EffectSink<ClusterEffect>): OperatorOutcome {
    const topology = this.#topology;
    if (topology.isPrimary(topology.self)) return OK;
    const primary = topology.primaryOf(topology.self);
    const slots = primary === NO_NODE ? [] : [...topology.slotsOf(primary)];
    if (slots.length > 0) effects.push({ kind: 'slotsLost', slots, deleteKeys: false });
    this.#gossip.leaveShard();
    this.#gossip.noteOwnChange(true);
    this.#failover.reset(this.#failoverSink.at(nowMs, effects));
    return OK;
  }

  #manualFailover(
    nowMs: Millis,
    { mode, isFromPrimary }: Extract<OperatorCommand, { readonly kind: 'failover' }>,
    effects: EffectSink<ClusterEffect>,
  ): OperatorOutcome {
    const topology = this.#topology;
    if (topology.isPrimary(topology.self)) {
      return refuse('You should send CLUSTER FAILOVER to a replica');
    }
    const primary = topology.primaryOf(topology.self);
    if (primary === NO_NODE) return refuse("I'm a replica but my master is unknown to me");
    const isDown = topology.isFail(primary) || !topology.isLinked(primary);
    if (mode === 'graceful' && isDown) {
      return refuse('Master is down or failed, please use CLUSTER FAILOVER FORCE');
    }
    this.#failover.failover(nowMs, mode, this.#failoverSink.at(nowMs, effects), isFromPrimary);
    return OK;
  }

  #bumpEpoch(): OperatorOutcome {
    const isBumped = this.#gossip.bumpEpoch();
    const epoch = this.#topology.configEpochOf(this.#topology.self);
    return { ok: true, text: `${isBumped ? 'BUMPED' : 'STILL'} ${epoch}` };
  }

  #setConfigEpoch(epoch: number): OperatorOutcome {
    const topology = this.#topology;
    if (epoch < 0 || !Number.isSafeInteger(epoch)) {
      return refuse(`Invalid config epoch specified: ${epoch}`);
    }
    if (topology.size > 1) {
      return refuse(
        'The user can assign a config epoch only when the node does not know any other node.',
      );
    }
    if (topology.configEpochOf(topology.self) !== 0) {
      return refuse('Node config epoch is already non-zero');
    }
    topology.setConfigEpoch(topology.self, epoch);
    this.#gossip.noteOwnChange(true);
    return OK;
  }
}

function isPort(port: number): boolean {
  return Number.isInteger(port) && port > 0 && port <= 65535;
}

/**
 * Refuses the command if any slot cannot be assigned or unassigned, with the message for the first
 * one.
 */
function checkSlots(
  slots: readonly number[],
  fault: (slot: number) => string | null,
): OperatorOutcome | null {
  const seen = new Set<number>();
  for (const slot of slots) {
    const reason = fault(slot);
    if (reason !== null) return refuse(reason);
    if (seen.has(slot)) return refuse(`Slot ${slot} specified multiple times`);
    seen.add(slot);
  }
  return null;
}

/** Whether a command is refused while nodes.conf cannot be saved. */
export function needsSave(command: OperatorCommand): boolean {
  // The primary has decided. Its replica takes that as it takes news from the bus, and saves it later.
  if (command.kind === 'setSlot') return command.mode !== 'follow';
  // These change nothing that an operator expects to be saved. The end of a handover comes only once.
  return command.kind !== 'endHandover' && command.kind !== 'seekSuccessor';
}
