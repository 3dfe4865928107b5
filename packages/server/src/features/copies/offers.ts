// What replicas say about their copies when they ask for data. Ours announce their position; others send only the history and offset of PSYNC.

import type { Session } from '@slotmesh/commands';
import { announcedPosition, type CopyPosition, positionAt } from '@slotmesh/replication/internal';
import { type Arguments, latin1 } from '@slotmesh/resp';

/** The copy that a replica would give up for this primary's data. */
export interface Offer {
  /** Null: the replica has not named its node, as Redis does not. */
  readonly nodeId: string | null;
  /** Null: it has no durable writes, or runs a release that does not name it. */
  readonly dataId: string | null;
  /** Null if its data have no history. */
  readonly position: CopyPosition | null;
  /** The replica compares positions itself, and saves the writes that it gives up. */
  readonly knowsPositions: boolean;
}

/** What a connection has announced before its PSYNC. */
export interface Introduction {
  nodeId: string | null;
  dataId: string | null;
  position: CopyPosition | null;
  /** This node has accepted its `REPLCONF durable` only to learn its offer, so it must get no data. */
  isUnchecked: boolean;
}

export function wordAt({ buffer, starts, ends, count }: Arguments, i: number): string {
  return i < count ? latin1(buffer, starts[i], ends[i]).toLowerCase() : '';
}

export class Introductions {
  readonly #all = new WeakMap<Session, Introduction>();

  of(session: Session): Introduction {
    const known = this.#all.get(session) ?? {
      nodeId: null,
      dataId: null,
      position: null,
      isUnchecked: false,
    };
    this.#all.set(session, known);
    return known;
  }

  /** Notes what a REPLCONF says. */
  read(session: Session, args: Arguments): void {
    for (let i = 1; i + 1 < args.count; i += 2) {
      const [option, value] = [wordAt(args, i), wordAt(args, i + 1)];
      if (option === 'set-cluster-node-id') this.of(session).nodeId = value;
      if (option === 'capa') this.of(session).position ??= announcedPosition(value);
      if (option === 'durable') this.of(session).dataId = value.split('/').at(2) ?? null;
    }
  }

  /** The offer in a PSYNC or SYNC. */
  offerIn(session: Session, args: Arguments): Offer {
    const { nodeId, dataId, position } = this.of(session);
    if (position !== null) return { nodeId, dataId, position, knowsPositions: true };
    const [id, from] = [wordAt(args, 1), wordAt(args, 2)];
    const isNamed = /^[0-9a-f]{40}$/.test(id) && /^\d{1,15}$/.test(from);
    const asked = isNamed ? positionAt(id, Number(from) - 1) : null;
    return { nodeId, dataId, position: asked, knowsPositions: false };
  }
}
