// Runs tasks on a host's connections and timers.

import { runTask } from '@slotmesh/machine/internal';
import type { ClusterAnswer, ClusterReply, NodeCall } from '@slotmesh/slot-migration';
import { addressText } from '@slotmesh/slot-migration/internal';
import type { AdminRequest, AdminTask } from '../admin/task.ts';
import { type Access, Link } from './link.ts';

/** How a task has ended. */
export type Outcome<T> = { readonly value: T } | { readonly error: Error };

/** Runs one task at a time, and keeps its connections for the next. */
export class TaskRunner {
  readonly #access: Access;
  readonly #links = new Map<string, Link>();
  #timer: { cancel(): void } | null = null;

  constructor(access: Access) {
    this.#access = access;
  }

  run<T>(task: AdminTask<T>, done: (outcome: Outcome<T>) => void): void {
    const failed = (error: unknown): void => done({ error: error as Error });
    const perform = (request: AdminRequest, answer: (answer: ClusterAnswer) => void): void => {
      const resume = (replies: readonly ClusterReply[]): void =>
        answer({ nowMs: this.#access.host.time.monotonicMs(), replies });
      if (request.kind === 'wait') this.#wait(request.ms, resume);
      else if (request.kind === 'call') this.#call(request.calls, resume);
      else failed(new Error('downloads are not supported'));
    };
    runTask(task, perform, (value) => done({ value }), failed);
  }

  /** Closes the connections, and abandons the running task. */
  close(): void {
    this.#timer?.cancel();
    for (const link of this.#links.values()) link.close();
    this.#links.clear();
  }

  #wait(ms: number, resume: (replies: readonly ClusterReply[]) => void): void {
    this.#timer = this.#access.host.time.after(ms, () => resume([]));
  }

  #call(calls: readonly NodeCall[], resume: (replies: readonly ClusterReply[]) => void): void {
    const indexesByNode = new Map<string, number[]>();
    for (const [i, { address }] of calls.entries()) {
      const name = addressText(address);
      const indexes = indexesByNode.get(name) ?? [];
      indexesByNode.set(name, indexes);
      indexes.push(i);
    }
    const replies = new Array<ClusterReply>(calls.length);
    let missing = indexesByNode.size;
    if (missing === 0) this.#wait(0, resume);
    for (const [name, indexes] of indexesByNode) {
      const { address, timeoutMs } = calls[indexes[0]];
      const link = this.#links.get(name) ?? new Link(this.#access, address);
      this.#links.set(name, link);
      const own = indexes.map((i) => calls[i]);
      const commands = own.map(({ command }) => command);
      const collect = (received: readonly ClusterReply[]): void => {
        for (const [k, i] of indexes.entries()) replies[i] = received[k];
        // Addresses come and go, so only those that answer are remembered.
        if (!link.isOpen) this.#links.delete(name);
        if (--missing === 0) resume(replies);
      };
      link.call(commands, timeoutMs, collect, own);
    }
  }
}
