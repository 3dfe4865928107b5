// Which cluster this node belongs to, and how far it has come there. nodes.conf has it as `slotmesh-cluster STANDING;RECORD`.

import type { OperatorOutcome } from '@slotmesh/cluster-core';
import {
  type ClusterRecord,
  formatRecord,
  isNewer,
  parseRecord,
} from '@slotmesh/operator/internal';
import { sumOver } from '../../runtime/database-sums.ts';
import { StartError } from '../../runtime/start-error.ts';
import type { AutomationParts } from './parts.ts';

/** `new`: the steward has not declared the node ready yet. */
const STANDINGS = ['new', 'admitted', 'retired'] as const;
type Standing = (typeof STANDINGS)[number];

export class Membership {
  record: ClusterRecord | null = null;
  standing: Standing = 'new';
  /** No member that has answered the last census knows this node. */
  isForgotten = false;
  readonly #parts: AutomationParts;
  readonly #changed: (before: ClusterRecord | null) => void;

  /** @throws StartError */
  constructor(parts: AutomationParts, changed: (before: ClusterRecord | null) => void) {
    this.#parts = parts;
    this.#changed = changed;
    const { loadedCluster, path } = parts.file;
    if (loadedCluster === undefined) return;
    const [word, text = ''] = loadedCluster.split(';');
    const standing = STANDINGS.find((one) => one === word);
    this.record = parseRecord(text);
    if (standing === undefined || this.record === null) {
      throw new StartError(
        `Unrecoverable error: the value of slotmesh-cluster in ${path} is damaged. Delete that pair, and the node gets it from its cluster again.`,
      );
    }
    this.standing = standing;
  }

  /** For nodes.conf. */
  get word(): string | null {
    return this.record && `${this.standing};${formatRecord(this.record)}`;
  }

  get recordText(): string {
    return this.record === null ? '' : formatRecord(this.record);
  }

  get isFounded(): boolean {
    return this.record !== null && this.record.version > 0;
  }

  get hasKeys(): boolean {
    return sumOver(this.#parts.server.keyspace, (database) => database.size) > 0;
  }

  /** It knows no other node, and has no slots. */
  get isAlone(): boolean {
    const { topology } = this.#parts.cluster;
    return topology.size === 1 && !topology.isVoter(topology.self);
  }

  /** It has slots, or is a replica. */
  get hasRole(): boolean {
    const { topology } = this.#parts.cluster;
    return topology.isVoter(topology.self) || topology.isReplica(topology.self);
  }

  /** It has nothing to lose, so it may enter any cluster. */
  get isBlank(): boolean {
    return !this.hasKeys && (this.record === null ? this.isAlone : !this.isFounded);
  }

  /** Makes a blank node part of a cluster or of a founding. What an earlier founding has left is erased. */
  enter(record: ClusterRecord): OperatorOutcome {
    if (this.record !== null) {
      const outcome = this.#parts.cluster.execute({ kind: 'reset', hard: true });
      if (!outcome.ok) return outcome;
    }
    const verb = record.version > 0 ? 'Joining' : 'Taking part in the founding of';
    this.#parts.log.notice(`${verb} the cluster ${record.id}`);
    const { definitions } = this.#parts.cluster;
    if (record.version === 0) definitions?.founding?.();
    else definitions?.endStoring?.();
    this.set('new', record);
    return { ok: true, text: 'OK' };
  }

  /** Takes a record of the cluster that this node is in, if it is newer. */
  update(record: ClusterRecord): void {
    const own = this.record;
    if (own !== null && !isNewer(record, own)) return;
    if (own !== null && this.standing === 'retired') {
      if (record.grownAt > own.version) this.set('new', record);
      return;
    }
    // The founders have had all data from the start.
    const isFounder = own === null || (own.version === 0 && this.hasRole);
    this.set(isFounder ? 'admitted' : this.standing, record);
  }

  set(standing: Standing, record: ClusterRecord | null = this.record): void {
    const before = this.record;
    this.record = record;
    this.standing = standing;
    this.isForgotten = false;
    this.#parts.cluster.save();
    this.#changed(before);
  }
}
