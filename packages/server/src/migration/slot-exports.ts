// Atomic migrations of slots from this node to others. The rules are those of SlotExport (@slotmesh/slot-migration). Here are their
// connections and their timers.

import type { SlotExportPort, SlotExportStep, SlotMigrationFacts } from '@slotmesh/commands';
import { SlotSet } from '@slotmesh/crc16-slots';
import type { Handover } from '@slotmesh/topology';
import type { Config } from '../config/config.ts';
import type { Heartbeat } from '../runtime/heartbeat.ts';
import type { Host, Log } from '../runtime/host.ts';
import { newId } from '../runtime/random.ts';
import {
  MIGRATION_DIRECTIVES,
  OutgoingMigration,
  type OutgoingMigrationParts,
} from './outgoing-migration.ts';

export interface SlotExportsParts
  extends Pick<OutgoingMigrationParts, 'cluster' | 'readSlots' | 'listConnection'> {
  readonly host: Host;
  readonly config: Config;
  readonly log: Log;
  readonly heartbeat: Heartbeat;
  /** False once their deletion has begun: nothing would take the slot out of `handedOver` again. */
  readonly hasKeys: (slot: number) => boolean;
}

export class SlotExports implements SlotExportPort {
  /** Slots that a target has taken with all keys, until the deletion of the keys here begins. @internal */
  handedOver: SlotSet = SlotSet.EMPTY;
  readonly #parts: SlotExportsParts;
  readonly #active = new Set<OutgoingMigration>();
  /** Migrations that are over and still shown, newest first. */
  readonly #history: SlotMigrationFacts[] = [];
  readonly #stops = new Set<SlotExportStep>();
  readonly #watch = (): void => this.#watchAll();

  constructor(parts: SlotExportsParts) {
    this.#parts = parts;
    parts.config.onChange(MIGRATION_DIRECTIVES, () => {
      for (const one of this.#active) one.readSettings();
      return null;
    });
  }

  start(slots: SlotSet, targetId: string): void {
    this.#add({ slots, targetId }, false);
  }

  /** To be called before clients are served. The slots of a saved handover wait until the target or the cluster settles their owner. */
  resume(): void {
    for (const handover of this.#parts.cluster().topology.handovers) this.#add(handover, true);
  }

  #add({ slots, targetId }: Handover, isResumed: boolean): void {
    const { host, log, heartbeat } = this.#parts;
    const name = newId(host);
    const parts = { ...this.#parts, stops: this.#stops, ended: this.#watch };
    const migration = new OutgoingMigration({ ...parts, name, slots, targetId, isResumed });
    this.#active.add(migration);
    const note = isResumed ? '. They were being handed over, and wait for the outcome' : '';
    log.notice(`Slot migration ${name}: slots ${slots} to ${targetId}${note}`);
    if (this.#active.size === 1) heartbeat.add('looking after slot migrations', this.#watch);
  }

  list(): readonly SlotMigrationFacts[] {
    const active = [...this.#active].reverse().map((migration) => migration.facts());
    this.#trimHistory();
    return [...active, ...this.#history];
  }

  #trimHistory(): void {
    this.#history.splice(this.#parts.config.number('cluster-slot-migration-log-max-len'));
  }

  get slots(): SlotSet {
    let slots = SlotSet.EMPTY;
    for (const one of this.#active) slots = slots.union(one.slots);
    return slots;
  }

  cancel(): void {
    for (const one of this.#active) one.cancel();
    this.#watchAll();
  }

  pause(isPaused: boolean): void {
    for (const one of this.#active) one.pause(isPaused);
  }

  stopBefore(step: SlotExportStep, stops: boolean): void {
    if (stops) this.#stops.add(step);
    else this.#stops.delete(step);
    for (const one of this.#active) one.readSettings();
  }

  /** To be called when slots of this node have been taken. */
  slotsLost(): void {
    this.#watchAll();
  }

  #watchAll(): void {
    const { log, heartbeat } = this.#parts;
    for (const one of this.#active) {
      heartbeat.noteEvent();
      if (!one.watch()) continue;
      this.#active.delete(one);
      const facts = one.facts();
      if (facts.state === 'success') {
        const filled = SlotSet.from([...one.slots].filter(this.#parts.hasKeys));
        this.handedOver = this.handedOver.union(filled);
      }
      this.#history.unshift(facts);
      this.#trimHistory();
      const reason = facts.message === '' ? '' : `: ${facts.message}`;
      log.notice(`Slot migration ${facts.name}: ${facts.state}${reason}`);
    }
    if (this.#active.size === 0) heartbeat.remove(this.#watch);
  }

  close(): void {
    for (const one of this.#active) one.close();
    this.#active.clear();
    this.#parts.heartbeat.remove(this.#watch);
  }
}
