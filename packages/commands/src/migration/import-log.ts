// Atomic migrations to this node or its primary that are over. CLUSTER GETSLOTMIGRATIONS still shows them.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { SlotMigrationFacts } from '../ports/slot-export-port.ts';
import type { Settings } from '../services/settings.ts';

export class ImportLog {
  readonly #settings: Settings;
  readonly #entries: SlotMigrationFacts[] = [];

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  /** Newest first. */
  list(): readonly SlotMigrationFacts[] {
    this.#trim();
    return this.#entries;
  }

  find(name: string): SlotMigrationFacts | undefined {
    return this.#entries.find((one) => one.name === name);
  }

  /** The first entry of a migration stays: a former primary knows more of it than the stream of its successor says. */
  add(facts: SlotMigrationFacts): void {
    if (this.find(facts.name) !== undefined) return;
    this.#entries.unshift(facts);
    this.#trim();
  }

  remove(name: string): void {
    const index = this.#entries.findIndex((one) => one.name === name);
    if (index >= 0) this.#entries.splice(index, 1);
  }

  #trim(): void {
    this.#entries.splice(this.#settings.migrationLogMax);
  }
}

/** The facts of a migration that has just begun. */
export function newImportFacts(
  name: string,
  slots: SlotSet,
  state: string,
  nowMs: number,
): SlotMigrationFacts {
  return {
    ...{ name, slots, state, operation: 'IMPORT', sourceId: '', targetId: '', message: '' },
    ...{ createdAtMs: nowMs, updatedAtMs: nowMs, heardAtMs: nowMs },
    ...{ keysDone: 0, keysLeft: 0, bytesDone: 0, changesBytes: 0 },
    ...{ bytesPerSecond: 0, writePauseMs: 0 },
  };
}
