// The process of a tool that runs tasks against servers in memory: its time and its connections.

import { encodeCommands } from '@slotmesh/resp';
import { NoReply } from '@slotmesh/slot-migration';
import type { Command } from '@slotmesh/slot-migration/internal';
import { Scheduler, type Time } from '../../src/import/tasks.ts';
import type { ImportAccess, Task } from '../../src/internal/index.ts';
import { Killed, type Site } from '../admin/site.ts';

export class ToolProcess {
  readonly time: Time;
  /** Once this is true, the tool sends nothing more, and `perform` throws `Killed`. */
  isDead = false;
  /** Called after each command that the tool has sent. */
  onSent: (command: Command, host: string) => void = () => undefined;
  /** Called when the tool has chosen the connection for these commands, and has sent none of them. */
  beforeSend: (commands: readonly Command[]) => void = () => undefined;
  readonly #site: Site;

  constructor(site: Site) {
    const { time } = site.servers;
    this.#site = site;
    this.time = {
      monotonicMs: () => time.nowMs,
      after: (ms, task) => {
        let isCancelled = false;
        time.after(ms, () => this.isDead || isCancelled || task());
        return { cancel: () => (isCancelled = true) };
      },
    };
  }

  accessTo(node: number): ImportAccess {
    return { address: this.#site.address(node), open: this.#open };
  }

  /** Lets time pass until the task has ended. `runner` is the job that the task belongs to. */
  perform<T>(task: Task<T>, runner: Pick<Scheduler, 'run'> = new Scheduler(this.time)): T {
    let outcome: { value: T } | { error: unknown } | undefined;
    runner.run(
      task,
      (value) => (outcome = { value }),
      (error) => (outcome = { error }),
    );
    this.#site.servers.time.advanceUntil(() => this.isDead || outcome !== undefined, 200_000);
    if (outcome === undefined) throw new Killed();
    if ('error' in outcome) throw outcome.error;
    return outcome.value;
  }

  readonly #open: ImportAccess['open'] = (address, _timeoutMs, done) => {
    const { servers, route } = this.#site;
    const chunks: (Uint8Array | NoReply)[] = [];
    let waiting: ((result: Uint8Array | NoReply) => void) | null = null;
    const take = (...arrived: typeof chunks) => {
      chunks.push(...arrived);
      const resume = waiting;
      if (resume === null || chunks.length === 0) return;
      waiting = null;
      resume(chunks[0] instanceof NoReply ? chunks[0] : (chunks.shift() as Uint8Array));
    };
    const end = () => take(new NoReply('the connection was closed'));
    const socket = servers.open(route(address) ?? address, {
      onData: (chunk) => take(chunk.slice()),
      onClosed: end,
    });
    servers.time.after(0, () =>
      done({
        get isOpen() {
          return socket.isOpen;
        },
        send: (commands) => {
          if (this.isDead) return;
          this.beforeSend(commands);
          socket.write(encodeCommands(commands));
          for (const command of commands) this.onSent(command, address.host);
        },
        read(_ms, resume) {
          waiting = resume;
          servers.time.after(0, () => take());
        },
        close() {
          socket.destroy();
          servers.time.after(0, end);
        },
      }),
    );
  };
}
