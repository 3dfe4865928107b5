// Checks S1, S3 and S5 at each event, for as long as an incident asks for it.

import type { ReplicationNotice } from '@slotmesh/replication';
import type { MarkedKey } from '../custody/marks.ts';
import { machineOf } from '../durable-writes/shards.ts';
import { demand } from '../join-runs/rules.ts';
import { idOfPrimary, isVoter } from '../tables.ts';
import type { Observer } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { OneServerClients } from './one-server/clients.ts';

export class IncidentWatch implements Observer {
  /** S5: the node that has started without its nodes.conf. */
  withoutTable: SimulatedNode | null = null;
  readonly #standings = new Map<SimulatedNode, string>();
  readonly #intact = new Map<SimulatedNode, MarkedKey>();
  readonly #clients: OneServerClients;

  constructor(clients: OneServerClients) {
    this.#clients = clients;
  }

  /** S1: these nodes keep their roles, epochs and terms. */
  expectCalm(nodes: readonly SimulatedNode[]): void {
    for (const node of nodes) this.#standings.set(node, standingOf(node));
  }

  /** S3: these nodes have all their files, and their data differ only in this key and in those of the other clients. */
  expectNoCopy(nodes: readonly SimulatedNode[], key: MarkedKey): void {
    for (const node of nodes) this.#intact.set(node, key);
  }

  clear(): void {
    this.withoutTable = null;
    this.#standings.clear();
    this.#intact.clear();
  }

  settled(node: SimulatedNode): void {
    if (node === this.withoutTable)
      demand('S5', isVoter(node) && `${node.index} has given itself slots`);
    const before = this.#standings.get(node);
    if (before === undefined) return;
    const now = standingOf(node);
    demand('S1', now !== before && `${node.index} was ${before}, and is ${now}`);
  }

  served(node: SimulatedNode): void {
    demand('S5', node === this.withoutTable && `${node.index} serves its old keys`);
  }

  /** Only a write that the primary lacks is a reason for a full synchronization. */
  replicationNoticed(node: SimulatedNode, { kind }: ReplicationNotice): void {
    const key = this.#intact.get(node);
    if (kind !== 'fullSyncStarted' || key === undefined) return;
    const source = node.source as SimulatedNode;
    const [own, theirs] = [key.marksAt(node.server), key.marksAt(source.server)];
    const hasDiverged =
      [...own].some((mark) => !theirs.has(mark)) || this.#clients.isAhead(node, source);
    demand(
      'S3',
      !hasDiverged &&
        `${node.index} has ${own.size} of the ${theirs.size} writes of ${source.index} and no other, and is copied in full`,
    );
    this.#intact.delete(node);
  }
}

function standingOf(node: SimulatedNode): string {
  const { topology } = node;
  const { role, record } = machineOf(node);
  const place = isVoter(node)
    ? `with config epoch ${topology.configEpochOf(topology.self)}`
    : `below ${idOfPrimary(node)?.slice(0, 8)}`;
  return `${role} ${place} in term ${record?.term}`;
}
