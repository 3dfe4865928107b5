// Notices keys that a node loses during a migration. Counts alone prove nothing, because clients delete keys and keys expire. So they
// are compared only after an event that can lose keys: a restart, or a failover of a node that receives keys one by one.
// Evictions need no comparison, because the target counts them.

import { SlotSet } from '@slotmesh/crc16-slots';
import { briefly, count } from '../plan/wording.ts';
import type { ClusterAccess } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import { type Info, infoOf } from './replies.ts';
import { type MigrationParts, retry } from './retry.ts';
import { type ClusterTask, NoReply } from './task.ts';

type Counts = ReadonlyMap<number, number>;

export class LossWatch {
  readonly #parts: MigrationParts;
  readonly #isStrict: boolean;
  /** The first `run_id` of each node. Undefined if the user may not run INFO. */
  readonly #runIds = new Map<string, string | undefined>();
  readonly #receivers = new Set<string>();
  /** The first INFO of each target that counts evictions. */
  readonly #targets = new Map<string, Info>();
  readonly #expected = new Map<number, number>();

  /** Missing keys may have expired. So released entry points keep their outcome, and only a strict caller gets an error for a note. */
  constructor(parts: MigrationParts, isStrict = false) {
    this.#isStrict = isStrict;
    this.#parts = parts;
  }

  /** Keys of these slots are about to move between these nodes. */
  expect(nodes: readonly string[], infos: readonly Info[], keys: Counts): void {
    for (const [i, node] of nodes.entries()) {
      if (!this.#runIds.has(node)) this.#runIds.set(node, infos[i].get('run_id'));
    }
    for (const [slot, count] of keys)
      if (count > 0 && !this.#expected.has(slot)) this.#expected.set(slot, count);
  }

  /** The node may evict keys to make room. */
  addTarget(node: string, info: Info): void {
    if (info.has('evicted_keys') && !this.#targets.has(node)) this.#targets.set(node, info);
  }

  /** The node is a target of MIGRATE, which does not wait for its replicas. */
  addReceiver(node: string): void {
    this.#receivers.add(node);
  }

  /** Runs `work`, and then checks. A loss also comes before an error of `work`, because the next run could not see it. */
  *during(work: ClusterTask<void>): ClusterTask<void> {
    let failure: MigrationError | undefined;
    let loss: string | null = null;
    try {
      yield* work;
    } catch (error) {
      if (!(error instanceof MigrationError)) throw error;
      failure = error;
    }
    try {
      yield* this.#reportEvictions();
      loss = yield* failure ? this.#findLoss() : retry(this.#parts, () => this.#findLoss());
    } catch (error) {
      throw failure ?? error;
    }
    if (loss !== null && this.#isStrict) {
      const rest = failure ? `. The migration is not finished: ${failure.message}` : '';
      throw new MigrationError('KEYS_LOST', loss + rest, failure?.openSlots);
    }
    if (loss !== null) this.#parts.note(`Warning: ${loss}.`);
    if (failure) throw failure;
  }

  *#reportEvictions(): ClusterTask<void> {
    const { cluster, meter, note } = this.#parts;
    const targets = [...this.#targets];
    const commands = [['INFO', 'stats']];
    const replies = yield* cluster.exchange(targets.map(([node]) => ({ node, commands })));
    for (const [i, [node, first]] of targets.entries()) {
      const [before, now] = [first, infoOf(replies[i])].map((info) =>
        Number(info.get('evicted_keys') ?? 0),
      );
      // A restart or CONFIG RESETSTAT sets the counter to 0.
      const keys = now < before ? now : now - before;
      if (keys === 0) continue;
      meter.keysEvicted += keys;
      note(
        `Warning: ${cluster.nameOf(node)} has evicted ${count(keys, 'key')} during the migration, because it has reached its maxmemory.`,
      );
    }
  }

  *#findLoss(): ClusterTask<string | null> {
    const { cluster, note, isAtomicOnly } = this.#parts;
    if (this.#expected.size === 0 || isAtomicOnly) return null;
    const event = yield* this.#findEvent();
    if (event === null) return null;
    yield* cluster.look();
    const nodes = new Set([...this.#runIds.keys()].map((id) => cluster.successorOf(id)));
    const found = yield* sumKeys(cluster, nodes, SlotSet.from(this.#expected.keys()));
    const gaps = [...this.#expected]
      .map(([slot, count]) => ({ slot, keys: count - (found.get(slot) ?? 0) }))
      .filter(({ keys }) => keys > 0);
    if (gaps.length === 0) {
      note(`${event}. No slot has fewer keys than before, but new keys can hide a loss.`);
      return null;
    }
    const slots = briefly(SlotSet.from(gaps.map(({ slot }) => slot)));
    const missing = gaps.reduce((sum, { keys }) => sum + keys, 0);
    return `${event}, and slots ${slots} lack ${missing} of their keys. Unless these have expired or were deleted, they are lost`;
  }

  *#findEvent(): ClusterTask<string | null> {
    const { cluster } = this.#parts;
    const nodes = [...this.#runIds.keys()];
    const commands = [['INFO', 'server']];
    const replies = yield* cluster.exchange(nodes.map((node) => ({ node, commands })));
    for (const [i, node] of nodes.entries()) {
      const [before, now] = [this.#runIds.get(node), infoOf(replies[i]).get('run_id')];
      const name = cluster.nameOf(node);
      if (before && now && before !== now) return `${name} has restarted during the migration`;
      if (this.#receivers.has(node) && (replies[i] instanceof NoReply || !cluster.views.has(node)))
        return `${name} has failed or was replaced during the migration`;
    }
    return null;
  }
}

/** The keys that the nodes together have in each slot. */
export function* sumKeys(
  cluster: ClusterAccess,
  nodes: Iterable<string>,
  slots: SlotSet,
): ClusterTask<Counts> {
  const sums = new Map<number, number>();
  for (const node of nodes) {
    for (const [slot, count] of yield* cluster.countKeys(node, slots))
      sums.set(slot, (sums.get(slot) ?? 0) + count);
  }
  return sums;
}
