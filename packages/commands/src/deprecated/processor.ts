// The processor, for hosts that lack newer members of the ports and of `SessionTransport`, and with its older methods.

import { KeyProbe } from '@slotmesh/arena';
import { MemoryBudget } from '@slotmesh/machine';
import { type Arguments, CommandDecoder } from '@slotmesh/resp';
import { CommandProcessor } from '../command-processor.ts';
import type { CommandWatcher } from '../engine/command-watcher.ts';
import { Pushes } from '../services/notifications/pushes.ts';
import { PubSub } from '../services/notifications/subscriptions.ts';
import type { Session } from '../sessions/session.ts';
import { completePorts, overlay, type Ports } from './ports.ts';

type Purpose = Parameters<CommandProcessor['resumeWrites']>[0];

const DELETED_PER_STEP = 1000;

/** Executes the commands of all sessions of a server. */
export class PublicProcessor extends CommandProcessor {
  /** Work that a host without `later` or `resume` cannot schedule. */
  readonly #tasks: (() => void)[];

  constructor(ports: Ports, watcher?: CommandWatcher) {
    const tasks: (() => void)[] = [];
    super(
      completePorts(ports, (task) => tasks.push(task)),
      watcher,
    );
    this.#tasks = tasks;
  }

  override connect(session: Session): void {
    if (session.transport.resume === undefined) {
      const resume = () => this.#tasks.push(() => this.#resume(session));
      Object.assign(session, { transport: overlay(session.transport, { resume }) });
    }
    super.connect(session);
  }

  /** Executes the commands that the client has sent while it waited. */
  #resume(session: Session): void {
    const empty = new CommandDecoder();
    while (this.readBatch(session, empty, true)) {
      this.executePending(session, this.batch.commands[0]);
    }
    session.transport.wake();
  }

  #runTasks(): void {
    if (this.#tasks.length > 0) for (const task of this.#tasks.splice(0)) task();
  }

  override execute(session: Session, args: Arguments): void {
    super.execute(session, args);
    this.#runTasks();
  }

  override get needsTicks(): boolean {
    return super.needsTicks || this.#tasks.length > 0;
  }

  override tick(): void {
    super.tick();
    this.#runTasks();
  }

  /** Holds back commands that write, until then or `resumeWrites` for the same purpose. */
  override pauseWrites(purpose: Purpose, untilMs?: number): void;
  /** @deprecated Use `pauseWrites('failover', untilMs)`. */
  override pauseWrites(untilMs: number): void;
  override pauseWrites(first: Purpose | number, untilMs?: number): void {
    if (typeof first === 'number') super.pauseWrites('failover', first);
    else super.pauseWrites(first, untilMs);
  }

  override resumeWrites(purpose: Purpose): void;
  /** @deprecated Use `resumeWrites('failover')`. */
  override resumeWrites(): void;
  override resumeWrites(purpose?: Purpose): void {
    super.resumeWrites(purpose ?? 'failover');
    if (purpose === undefined) this.#runTasks();
  }

  /** @deprecated Use `leaveSlots` and `deleteLeavingKeys`. Returns the number of deleted keys. */
  deleteSlot(slot: number): number {
    const count = this.databases.reduce((sum, database) => sum + database.countInSlot(slot), 0);
    this.leaveSlots([slot]);
    while (this.deleteLeavingKeys(DELETED_PER_STEP) > 0);
    return count;
  }
}

/** The subscriptions of all clients. */
export class PublicPubSub extends PubSub {
  /** The instance of a processor is one of the base class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof PubSub;
  }

  constructor(pushes: Pushes = new Pushes()) {
    // Without a server there is no secret key for the hash function.
    super(pushes, { probe: new KeyProbe({ low: 0, high: 0 }), budget: new MemoryBudget() });
  }
}
