// Primaries whose connection has broken. With durable writes a crashed one is replaced within a fraction of a second, so the slot table
// is refreshed often at first. The usual growing distances would take longer than the failover.

import type { ClusterNode, NodeAddress, SlotTable } from '@slotmesh/router';
import { Alarm } from '../runtime/alarm.ts';
import type { HostTime } from '../runtime/host.ts';
import { addressOf } from './members.ts';

/** A failover that takes longer than this waits for a timeout. */
const SEARCH_MS = 1000;
const SEARCH_INTERVAL_MS = 40;

export interface LostPrimariesParts {
  readonly time: HostTime;
  readonly table: SlotTable;
  /** Refreshes the table at once. */
  readonly refresh: (lost: ClusterNode) => void;
}

export class LostPrimaries {
  readonly #parts: LostPrimariesParts;
  /** By address. A node stays here until it answers or is replaced, so further failures start no new search. */
  readonly #lost = new Map<string, { readonly node: ClusterNode; readonly sinceMs: number }>();
  readonly #alarm: Alarm;

  constructor(parts: LostPrimariesParts) {
    this.#parts = parts;
    this.#alarm = new Alarm(parts.time, () => this.#search());
  }

  linkFailed(node: ClusterNode): void {
    if (this.#lost.has(addressOf(node)) || !this.#isPrimary(node)) return;
    const sinceMs = this.#parts.time.monotonicMs();
    this.#lost.set(addressOf(node), { node, sinceMs });
    this.#alarm.set(sinceMs + SEARCH_INTERVAL_MS);
  }

  answered(node: NodeAddress): void {
    if (this.#lost.size > 0) this.#lost.delete(addressOf(node));
  }

  tableUpdated(): void {
    for (const [address, { node }] of this.#lost) {
      if (!this.#isPrimary(node)) this.#lost.delete(address);
    }
  }

  stop(): void {
    this.#lost.clear();
    this.#alarm.clear();
  }

  #search(): void {
    const nowMs = this.#parts.time.monotonicMs();
    const recent = [...this.#lost.values()].find(({ sinceMs }) => nowMs - sinceMs < SEARCH_MS);
    if (recent === undefined) return;
    this.#parts.refresh(recent.node);
    this.#alarm.set(nowMs + SEARCH_INTERVAL_MS);
  }

  #isPrimary(node: ClusterNode): boolean {
    return [...this.#parts.table.shards].some(({ primary }) => primary === node);
  }
}
