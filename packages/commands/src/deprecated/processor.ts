// The processor, for hosts that lack newer members of the ports.

import { KeyProbe } from '@slotmesh/arena';
import { MemoryBudget } from '@slotmesh/machine';
import type { Arguments } from '@slotmesh/resp';
import { CommandProcessor } from '../command-processor.ts';
import type { CommandWatcher } from '../engine/command-watcher.ts';
import { Pushes } from '../services/notifications/pushes.ts';
import { PubSub } from '../services/notifications/subscriptions.ts';
import type { Session } from '../sessions/session.ts';
import { completePorts, type Ports } from './ports.ts';

/** Work that a host without `later` cannot schedule. It is no member, so that the base class has the same type. */
const TASKS = new WeakMap<CommandProcessor, (() => void)[]>();

/** Executes the commands of all sessions of a server. */
export class PublicProcessor extends CommandProcessor {
  /** `Server.processor` is an instance of the base class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: `this` may be a program's subclass, which keeps the usual test
    if (this !== PublicProcessor) return super[Symbol.hasInstance](value);
    return value instanceof CommandProcessor;
  }

  constructor(ports: Ports, watcher?: CommandWatcher) {
    const tasks: (() => void)[] = [];
    super(
      completePorts(ports, (task) => tasks.push(task)),
      watcher,
    );
    TASKS.set(this, tasks);
  }

  override execute(session: Session, args: Arguments): void {
    super.execute(session, args);
    runTasks(this);
  }

  override get needsTicks(): boolean {
    return super.needsTicks || TASKS.get(this)!.length > 0;
  }

  override tick(): void {
    super.tick();
    runTasks(this);
  }
}

function runTasks(processor: CommandProcessor): void {
  const tasks = TASKS.get(processor)!;
  if (tasks.length > 0) for (const task of tasks.splice(0)) task();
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
