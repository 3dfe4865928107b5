// Runs tasks on a host's connections and timers: for the tool, the dashboard, the steward of a node, and the simulator.

import { runTask } from '@slotmesh/machine/internal';
import type { ClusterAnswer, ClusterReply, NodeCall } from '@slotmesh/slot-migration';
import { addressText } from '@slotmesh/slot-migration/internal';
import type { AdminRequest, AdminTask, Download } from '../admin/task.ts';
import { type Access, Link } from './link.ts';

/** How a task has ended. */
export type Outcome<T> = { readonly value: T } | { readonly error: Error };

type Resume = (replies: readonly ClusterReply[]) => void;

/** Runs tasks, and keeps a connection to each node for the next call. Each download has a connection of its own. */
export class TaskRunner {
  readonly #access: Access;
  /** The links that wait for a call, by address. */
  readonly #idle = new Map<string, Link>();
  readonly #busy = new Set<Link>();
  readonly #timers = new Set<{ cancel(): void }>();

  constructor(access: Access) {
    this.#access = access;
  }

  run<T>(task: AdminTask<T>, done: (outcome: Outcome<T>) => void): void {
    const failed = (error: unknown): void => done({ error: error as Error });
    const perform = (request: AdminRequest, answer: (answer: ClusterAnswer) => void): void => {
      const resume = (replies: readonly ClusterReply[]): void =>
        answer({ nowMs: this.#access.host.time.monotonicMs(), replies });
      try {
        if (request.kind === 'wait') this.#wait(request.ms, resume);
        else if (request.kind === 'download') this.#download(request.downloads, resume, failed);
        else {
          this.#call(request.calls, resume);
          request.meanwhile?.();
        }
      } catch (error) {
        failed(error);
      }
    };
    runTask(task, perform, (value) => done({ value }), failed);
  }

  /** Closes the connections, and abandons the running tasks. */
  close(): void {
    for (const timer of this.#timers) timer.cancel();
    for (const link of [...this.#idle.values(), ...this.#busy]) link.close();
    for (const all of [this.#timers, this.#idle, this.#busy]) all.clear();
  }

  #wait(ms: number, resume: Resume): void {
    const timer = this.#access.host.time.after(ms, () => {
      this.#timers.delete(timer);
      resume([]);
    });
    this.#timers.add(timer);
  }

  #download(
    downloads: readonly Download[],
    resume: Resume,
    failed: (error: unknown) => void,
  ): void {
    const links = downloads.map(({ address }) => new Link(this.#access, address));
    const replies = new Array<ClusterReply>(links.length);
    let missing = links.length;
    if (missing === 0) this.#wait(0, resume);
    const abandon = (error: unknown): void => {
      for (const link of links) if (this.#busy.delete(link)) link.close();
      failed(error);
    };
    for (const [i, link] of links.entries()) {
      const collect = (reply: ClusterReply): void => {
        this.#busy.delete(link);
        replies[i] = reply;
        if (--missing === 0) resume(replies);
      };
      this.#busy.add(link);
      link.download(downloads[i], collect, abandon);
    }
  }

  #call(calls: readonly NodeCall[], resume: Resume): void {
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
      const link = this.#idle.get(name) ?? new Link(this.#access, address);
      this.#idle.delete(name);
      this.#busy.add(link);
      const own = indexes.map((i) => calls[i]);
      const commands = own.map(({ command }) => command);
      const collect = (received: readonly ClusterReply[]): void => {
        for (const [k, i] of indexes.entries()) replies[i] = received[k];
        this.#busy.delete(link);
        // Addresses come and go, so only those that answer are remembered. Another task may have left its link meanwhile.
        if (link.isOpen && !this.#idle.has(name)) this.#idle.set(name, link);
        else link.close();
        if (--missing === 0) resume(replies);
      };
      link.call(commands, timeoutMs, collect, own);
    }
  }
}
