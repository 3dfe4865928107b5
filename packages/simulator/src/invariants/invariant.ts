// How an invariant is written, and the monitor that checks all of them. An invariant is a row in the table of its family. Each run gets
// new checks, which may keep a state.

import type { OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import { recognizeCopies } from '@slotmesh/resp/internal';
import { getOrAdd, PerNode } from '../collections.ts';
import type { RecordedWorld } from '../history/history.ts';
import type { Assumption } from '../options.ts';
import type { Observer, SimNode } from '../world/contract.ts';

/** One sentence that says what is wrong; null: the rule holds. */
export type Verdict = string | null;

/**
 * Checks for events of a node. Each may return a {@link Verdict}, or nothing: the types say `void` because that allows both. Checks run
 * for every event, so they must be cheap.
 */
export interface Checks extends Omit<Observer, 'noted'> {
  /**
   * The table of a node has changed since the last call for this node. Called at most once in {@link SCAN_EVERY_MS} for each
   * node, and once more at the end of a run, so it may scan the whole table.
   */
  tableChanged?(node: SimNode): void;
  /** Everything has healed and the cluster agrees. Called at the beginning and at the end of a rest. */
  atRest?(): void;
}

/** Something that must hold. */
export interface Invariant {
  /** As in the list of safety rules: 'A1'. */
  readonly id: string;
  /** One sentence. */
  readonly title: string;
  /** The specification or the bug from which the rule comes. */
  readonly source: string;
  /** In runs that break one of these, the rule is not checked until the cluster is repaired. */
  readonly assumes?: readonly Assumption[];
  watch(world: RecordedWorld): Checks;
}

/** Virtual time between two scans of the table of one node. */
export const SCAN_EVERY_MS = 1000;

/** Whether the command has given the node a new id, and has set its epochs to 0. */
export function isHardReset(command: OperatorCommand, { ok }: OperatorOutcome): boolean {
  return ok && command.kind === 'reset' && command.hard;
}

/** The first verdict that says what is wrong with an item. */
export function firstFault<T>(items: Iterable<T>, check: (item: T) => Verdict | false): Verdict {
  for (const item of items) {
    const verdict = check(item);
    if (verdict) return verdict;
  }
  return null;
}

/** A rule was broken. */
export class InvariantError extends Error {
  static {
    recognizeCopies(InvariantError, 'InvariantError');
  }

  override readonly name = 'InvariantError';
  readonly code = 'INVARIANT';
  /** 'A1', 'L1'... */
  readonly invariant: string;
  /** The index of the node that broke it; -1 = not a single one. */
  readonly node: number;

  constructor(invariant: string, node: number, message: string) {
    super(message);
    this.invariant = invariant;
    this.node = node;
  }
}

/** One check of one invariant. */
interface Check {
  readonly id: string;
  readonly event: string;
  readonly ask: (...event: unknown[]) => unknown;
}

/** Hot path: runs the checks of all invariants. A check that fails throws an {@link InvariantError}, which ends the run. */
export class Monitor {
  /** Passes the events of the world to the checks. */
  readonly observer: Observer;
  readonly #world: RecordedWorld;
  /** The armed checks, by event. */
  readonly #checks = new Map<string, Check[]>();
  /** Checks that wait for {@link resume}. */
  readonly #suspended: Check[] = [];
  /** The last scan of the table of each node. */
  readonly #scans = new PerNode<{ topology: object; revision: number; atMs: number }>();

  constructor(world: RecordedWorld, invariants: readonly Invariant[]) {
    this.#world = world;
    const handlers: Record<string, (node: SimNode, ...details: unknown[]) => void> = {};
    for (const { id, assumes = [], watch } of invariants) {
      const broken = assumes.find((assumption) => world.options.beyond.includes(assumption));
      if (broken) world.history.tally.excuse(id, `beyond-${broken}`);
      for (const [event, ask] of Object.entries(watch(world))) {
        const checks = this.#checksOf(event);
        handlers[event] ??= (node, a, b, c) => judge(checks, node, a, b, c);
        if (broken !== undefined) this.#suspended.push({ id, event, ask });
        else this.#arm({ id, event, ask });
      }
    }
    const settled = this.#checksOf('settled');
    this.observer = {
      ...handlers,
      settled: (node) => {
        judge(settled, node);
        this.#scanIfDue(node);
      },
    };
  }

  /** All assumptions hold again. The suspended checks have seen no event, so each node starts now for them. */
  resume(): void {
    const checks = this.#suspended.splice(0);
    for (const check of checks) this.#arm(check);
    const started = checks.filter(({ event }) => event === 'started');
    const { nodes, strangers } = this.#world;
    for (const node of [...nodes, ...strangers]) if (node.isUp) judge(started, node);
  }

  #arm(check: Check): void {
    if (check.event !== 'atRest') this.#world.history.tally.arm(check.id);
    this.#checksOf(check.event).push(check);
  }

  #checksOf(event: string): Check[] {
    return getOrAdd(this.#checks, event, () => []);
  }

  #scanIfDue(node: SimNode): void {
    const scan = this.#scans.get(node);
    const { topology } = node;
    if (scan?.revision === topology.revision && scan.topology === topology) return;
    if (!scan || this.#world.nowMs - scan.atMs >= SCAN_EVERY_MS) this.#scanTable(node);
  }

  /** Scans everything of every node. */
  scanAll(): void {
    for (const node of this.#world.upNodes()) {
      this.#scanTable(node);
      node.core.invariants();
    }
  }

  atRest(): void {
    this.scanAll();
    this.#world.history.tally.arm(...this.#checksOf('atRest').map(({ id }) => id));
    judge(this.#checksOf('atRest'), null);
  }

  #scanTable(node: SimNode): void {
    const { topology } = node;
    this.#scans.set(node, { topology, revision: topology.revision, atMs: this.#world.nowMs });
    judge(this.#checksOf('tableChanged'), node);
  }
}

/** `a` to `c` are the details of the event. */
function judge(
  checks: readonly Check[],
  node: SimNode | null,
  a?: unknown,
  b?: unknown,
  c?: unknown,
): void {
  for (const { id, ask } of checks) {
    const verdict = ask(node, a, b, c);
    if (typeof verdict !== 'string') continue;
    if (node === null) throw new InvariantError(id, -1, verdict);
    const state = node.isUp ? (node.isPaused ? ' (paused)' : '') : ' (down)';
    const message = `${verdict} (${node.index}${state}: ${node.core.describe()})`;
    throw new InvariantError(id, node.index, message);
  }
}
