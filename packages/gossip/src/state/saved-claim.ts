// Hot path: per packet. What headers may claim while nodes.conf is being saved.
//
// A primary's config epoch, and the slots that it claims with it, must be on disk before any other
// node hears of them. After a crash the primary would use the same epoch again, for other slots.
// Everything else in a header may be ahead of the disk.
//
// So while a new claim is not saved, headers repeat the saved one, as if they had been sent
// earlier. A slow or full disk delays the news, but not the answers to PINGs, which show that the
// node is alive.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { NO_NODE, type Topology } from '@slotmesh/topology';

/** The binding part of a header. A replica tells its primary's slots and config epoch. */
export interface OwnClaim {
  readonly sender: string;
  readonly replicaOf: string | null;
  readonly configEpoch: number;
  readonly slots: SlotSet;
}

/** The claim that the table contains now. */
function claimNow(topology: Topology): OwnClaim {
  const { self } = topology;
  const primary = topology.primaryOf(self);
  const speaksOf = primary === NO_NODE ? self : primary;
  return {
    sender: topology.idOf(self),
    replicaOf: primary === NO_NODE ? null : topology.idOf(primary),
    configEpoch: topology.configEpochOf(speaksOf),
    slots: topology.slotsOf(speaksOf),
  };
}

export class SavedClaim {
  readonly #topology: Topology;
  readonly #isTracked: boolean;
  #saved: OwnClaim;
  /** The claim that the current save writes. */
  #writing: OwnClaim;

  /**
   * `topology` must be as it was saved. `isTracked` is false if the messages of a batch leave only
   * after its save; then every claim is saved.
   */
  constructor(topology: Topology, isTracked: boolean) {
    this.#topology = topology;
    this.#isTracked = isTracked;
    this.#saved = claimNow(topology);
    this.#writing = this.#saved;
  }

  /** A save of the current table has started. */
  saving(): void {
    this.#writing = claimNow(this.#topology);
  }

  /** The save is complete. */
  saved(): void {
    // After CLUSTER RESET HARD the claims of the former id do not count.
    if (this.#writing.sender === this.#saved.sender) this.#saved = this.#writing;
  }

  /** The node has a new id and claims nothing. */
  restart(): void {
    this.#saved = claimNow(this.#topology);
  }

  /** The claim that headers have to repeat; null if they may tell what the table contains. */
  get toRepeat(): OwnClaim | null {
    const topology = this.#topology;
    const { self } = topology;
    const saved = this.#saved;
    if (!this.#isTracked || topology.primaryOf(self) !== NO_NODE) return null;
    const slots = topology.slotsOf(self);
    const isEpochSaved =
      saved.replicaOf === null && topology.configEpochOf(self) <= saved.configEpoch;
    if (isEpochSaved && (slots === saved.slots || slots.difference(saved.slots).count === 0)) {
      return null;
    }
    return saved;
  }

  /** Whether headers say that this primary owns a slot of its own. */
  announces(slot: number): boolean {
    const saved = this.toRepeat;
    return saved === null || (saved.replicaOf === null && saved.slots.has(slot));
  }

  /**
   * Whether this primary still has to call itself a replica, so that other nodes do not treat its
   * PINGs as a primary's.
   */
  get isReplicaToOthers(): boolean {
    return this.#saved.replicaOf !== null && this.toRepeat !== null;
  }
}
