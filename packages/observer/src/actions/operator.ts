// Carries out actions with the code of `slotmesh failover` and `slotmesh rebalance`, on connections of their own.
//
// A pause is a cancellation that keeps the plan: a migration keeps no state, so the same moves can begin again.

import { type AdminOptions, type AdminTask, ClusterAdmin } from '@slotmesh/operator';
import { MigrationCoordinator, type SlotMove } from '@slotmesh/slot-migration';
import type { Access } from '../nodes/access.ts';
import { newRunner, type TaskRunner } from '../nodes/access.ts';
import type { AddressBook } from '../nodes/membership.ts';
import type { Action, Operation } from '../view/actions.ts';
import { rangesOf } from '../view/slot-range.ts';
import type { ViewStore } from '../view/store.ts';
import type { Timeline } from '../watch/timeline.ts';
import { type Steering, steerMigrations } from './steer-migration.ts';

/** The loads that a plan balances are outdated after this time. */
const PROPOSAL_AGE_MS_MAX = 10 * 60_000;
const STEERING_MS_MAX = 5000;

const NAMES: Readonly<Record<Operation['kind'], string>> = {
  failover: 'The failover',
  'plan-rebalance': 'Planning',
  rebalance: 'The rebalance',
};

type Ending = Pick<Operation, 'state' | 'message'>;

export class Operator {
  readonly #access: Access;
  readonly #book: AddressBook;
  readonly #store: ViewStore;
  readonly #timeline: Timeline;
  readonly #runner: TaskRunner;
  /** Steering must work while an operation runs. Null while none is in flight. */
  #steering: TaskRunner | null = null;
  /** The moves of the proposal, or of the rebalance that runs it. */
  #moves: readonly SlotMove[] = [];
  #coordinator: MigrationCoordinator | null = null;
  #stopsAs: 'paused' | 'cancelled' = 'cancelled';
  #nextProposalId = 1;

  constructor(access: Access, book: AddressBook, store: ViewStore, timeline: Timeline) {
    this.#access = access;
    this.#book = book;
    this.#store = store;
    this.#timeline = timeline;
    this.#runner = newRunner(access);
  }

  /** Returns why the action is refused, or null if it has begun. */
  act(action: Action): string | null {
    switch (action.kind) {
      case 'failover':
        return (
          this.#refusal() ?? this.#begin(action.kind, this.#failover(action.node, action.force))
        );
      case 'plan-rebalance':
        return this.#refusal() ?? this.#begin(action.kind, this.#plan(action.strategy));
      case 'rebalance':
        return this.#refusal() ?? this.#runProposal(action.proposal);
      default:
        if (action.source !== undefined) return this.#steer(action.kind, action.source);
        return action.kind === 'resume' ? this.#resume() : this.#stop(action.kind);
    }
  }

  close(): void {
    this.#runner.close();
    this.#steering?.close();
  }

  #refusal(): string | null {
    const { operation } = this.#store.view;
    if (operation?.state === 'paused') return 'a rebalance is paused: resume or cancel it first';
    const isBusy = operation?.state === 'running' || operation?.state === 'stopping';
    return isBusy ? 'another action is running' : null;
  }

  #begin(kind: Operation['kind'], task: AdminTask<Ending>): null {
    const sinceMs = this.#access.host.time.wallMs();
    const message = 'Reading the nodes.';
    this.#store.replace({
      operation: { kind, state: 'running', sinceMs, message, progress: null },
    });
    this.#runner.run(task, (outcome) => {
      this.#runner.close();
      this.#coordinator = null;
      const ending: Ending =
        'error' in outcome
          ? { state: 'failed', message: `${NAMES[kind]} has failed: ${outcome.error.message}.` }
          : outcome.value;
      this.#update(ending);
      if (kind !== 'plan-rebalance') this.#record(ending.message);
    });
    return null;
  }

  *#failover(id: string, force = false): AdminTask<Ending> {
    // The operator means the role on the page. If the cluster has just failed over by itself, that must not be undone.
    const shown = this.#store.view.nodes.find((one) => one.id === id);
    const admin = new ClusterAdmin(this.#options());
    const node = (yield* admin.nodes()).find((one) => one.id === id);
    if (node === undefined) throw new Error(`no node has the id ${id}`);
    const wasPrimary = shown === undefined ? node.primary === null : shown.role === 'primary';
    const becomes = wasPrimary ? 'replica' : 'primary';
    const mode = force ? 'force' : 'safe';
    const name = { text: id, hosts: [], port: null };
    const plan = yield* admin.plan({ name: 'failover', node: name, becomes, mode });
    if (plan.start === null) return { state: 'done', message: plan.lines[0] };
    this.#record(`An operator has asked for a failover that makes ${node.name} a ${becomes}.`);
    yield* plan.start();
    return { state: 'done', message: `The failover is done: ${node.name} is a ${becomes}.` };
  }

  *#plan(strategy: 'even' | 'adaptive'): AdminTask<Ending> {
    this.#store.replace({ proposal: null });
    const admin = new ClusterAdmin(this.#options());
    const { lines, steps } = yield* admin.plan({ name: 'rebalance', strategy, weights: [] });
    this.#moves = steps as readonly SlotMove[];
    const moves = this.#moves.map(({ from, to, slots }) => {
      return { source: from, target: to, slots: rangesOf(slots), slotCount: slots.count };
    });
    const atMs = this.#access.host.time.wallMs();
    this.#store.replace({ proposal: { id: this.#nextProposalId++, atMs, lines, moves } });
    return {
      state: 'done',
      message: moves.length > 0 ? 'The plan is ready.' : 'No slot has to move.',
    };
  }

  #runProposal(id: number): string | null {
    const { proposal } = this.#store.view;
    if (proposal?.id !== id) return 'this plan has been run or replaced: plan again';
    if (this.#access.host.time.wallMs() - proposal.atMs > PROPOSAL_AGE_MS_MAX) {
      return 'this plan is older than ten minutes: plan again';
    }
    this.#store.replace({ proposal: null });
    this.#record('An operator has begun a rebalance.');
    return this.#begin('rebalance', this.#rebalance());
  }

  *#rebalance(): AdminTask<Ending> {
    this.#coordinator = new MigrationCoordinator(this.#options());
    this.#update({ message: 'Moving slots.' });
    const { outcome, progress } = yield* this.#coordinator.move(this.#moves);
    this.#update({ progress });
    const state = outcome === 'done' ? 'done' : this.#stopsAs;
    return { state, message: `The rebalance is ${state}.` };
  }

  #stop(how: 'pause' | 'cancel'): string | null {
    if (how === 'cancel' && this.#store.view.operation?.state === 'paused') {
      const message = 'The rebalance is cancelled.';
      this.#update({ state: 'cancelled', message });
      this.#record(message);
      return null;
    }
    if (this.#coordinator === null) return 'no rebalance is running';
    this.#stopsAs = how === 'pause' ? 'paused' : 'cancelled';
    this.#coordinator.cancel();
    this.#update({ state: 'stopping', message: 'Closing the slots that are moving.' });
    return null;
  }

  #resume(): string | null {
    if (this.#store.view.operation?.state !== 'paused') return 'no rebalance is paused';
    this.#record('An operator has resumed the rebalance.');
    return this.#begin('rebalance', this.#rebalance());
  }

  #steer(how: Steering, source: string): string | null {
    if (this.#steering !== null) return 'another action on a migration is running';
    const runner = newRunner(this.#access);
    this.#steering = runner;
    const admin = new ClusterAdmin({ seeds: this.#book.addresses, timeLimitMs: STEERING_MS_MAX });
    runner.run(steerMigrations(admin, how, source), (outcome) => {
      runner.close();
      this.#steering = null;
      this.#record(
        'error' in outcome
          ? `Cannot ${how} the migrations: ${outcome.error.message}.`
          : outcome.value,
      );
    });
    return null;
  }

  #options(): AdminOptions {
    const { credentials } = this.#access;
    return {
      seeds: this.#book.addresses,
      ...(credentials && { credentials }),
      onStep: (text) => this.#update({ message: `${text}.` }),
      onNote: (message) => this.#update({ message }),
      onProgress: (progress) => this.#update({ progress }),
    };
  }

  #update(change: Partial<Operation>): void {
    const { operation } = this.#store.view;
    if (operation !== null) this.#store.replace({ operation: { ...operation, ...change } });
  }

  #record(detail: string): void {
    this.#timeline.add([{ atMs: this.#access.host.time.wallMs(), kind: 'action', detail }]);
  }
}
