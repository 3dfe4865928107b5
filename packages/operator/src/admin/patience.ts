// How long an operation waits. Loads and synchronizations take minutes, so the time counts from their last progress.

import { type Info, infoOf } from '@slotmesh/resp/internal';
import type { ClusterTask, NodeAddress } from '@slotmesh/slot-migration';
import { addressText, type ClusterAccess, type Run } from '@slotmesh/slot-migration/internal';

/** How often the nodes are asked for their progress within `patienceMs`. A short wait asks nothing. */
const PROBE_COUNT = 4;

export class Patience {
  /** The time since the last {@link renew}. */
  waitedMs = 0;
  /** The time since the last progress. */
  #stalledMs = 0;
  readonly #run: Run;
  #unprobedMs = 0;
  #progress = '';

  constructor(run: Run) {
    this.#run = run;
  }

  get isOver(): boolean {
    return this.#stalledMs >= this.#run.limits.patienceMs;
  }

  renew(): void {
    this.waitedMs = 0;
    this.#stalledMs = 0;
    this.#unprobedMs = 0;
  }

  /** Counts `ms` of waiting, unless a load or a synchronization has advanced. */
  *spend(ms: number): ClusterTask<void> {
    const { cluster, limits } = this.#run;
    this.#stalledMs += ms;
    this.waitedMs += ms;
    this.#unprobedMs += ms;
    if (this.#unprobedMs < limits.patienceMs / PROBE_COUNT && !this.isOver) return;
    this.#unprobedMs = 0;
    const calls = addressesOf(cluster).map((address) => ({ address, command: ['INFO'] }));
    const replies = yield* cluster.send(calls);
    const progress = String(replies.flatMap((reply) => countersOf(infoOf(reply))).sort());
    if (progress !== this.#progress) this.#stalledMs = 0;
    this.#progress = progress;
  }
}

/** Some servers refuse CLUSTER NODES while they load. `create` knows only its seeds. */
function addressesOf(cluster: ClusterAccess): readonly NodeAddress[] {
  const views = [...cluster.allViews.values()];
  if (views.length === 0) return cluster.seeds;
  const loading = views
    .flatMap(({ nodes }) => nodes)
    .filter(({ id }) => cluster.silences.get(id)?.startsWith('LOADING'));
  const all = [...views.map(({ self }) => cluster.addressOf(self)), ...loading];
  return [...new Map(all.map((one) => [addressText(one), one])).values()];
}

/** Only the counters of unfinished work, because routine saves would prolong a wait without end. */
function countersOf(info: Info): string[] {
  const isSending = [...info.values()].some((value) => value.includes('state=wait_bgsave'));
  // After a full synchronization, a replica needs a new base before it becomes a member.
  const isRebasing = info.get('durable_role') === 'outsider';
  const fields = [
    ...['loading_loaded_bytes', 'master_sync_read_bytes'],
    ...(isSending ? ['current_save_keys_processed'] : []),
    ...(isRebasing || info.get('loading') === '1' ? ['aof_rewrite_written_bytes'] : []),
  ];
  return fields.flatMap((field) => info.get(field) ?? []);
}
