// The operator's tool in memory: runs the tasks of `@slotmesh/operator` in the background, one at a time.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { runTask } from '@slotmesh/machine/internal';
import {
  type AdminCommand,
  AdminError,
  type AdminOptions,
  type AdminRequest,
  type AdminTask,
  ClusterAdmin,
  checkHealth,
} from '@slotmesh/operator';
import {
  type ClusterAnswer,
  type ClusterReply,
  MigrationCoordinator,
  MigrationError,
  type MigrationResult,
  PlanError,
} from '@slotmesh/slot-migration';
import { notPossible } from '../errors.ts';
import type { Node } from '../world/node.ts';
import type { World } from '../world/world.ts';
import { Connections } from './connections.ts';
import type { Terminal } from './terminal.ts';

export type ToolState = 'running' | 'done' | 'failed';

interface Job {
  readonly task: AdminTask<void>;
  readonly cancel: () => void;
}

export class Tool {
  readonly #world: World;
  readonly #terminal: Terminal;
  readonly #connections: Connections;
  #job: Job | null = null;
  state: ToolState = 'done';
  /** What the last job has printed. */
  report: string[] = [];

  constructor(world: World, terminal: Terminal) {
    this.#world = world;
    this.#terminal = terminal;
    this.#connections = new Connections(world);
  }

  /** Moves slots from whichever nodes have them. */
  move(slots: SlotSet, target: Node, options: Partial<AdminOptions>): void {
    const topology = target.cluster?.topology ?? notPossible(`${target.name} is down`);
    if (topology.isReplica(topology.self)) notPossible(`${target.name} is a replica`);
    const steps = [...topology.nodes()]
      .map((row) => ({
        from: topology.idOf(row),
        slots: topology.slotsOf(row).intersection(slots),
      }))
      .filter((step) => step.from !== target.id && step.slots.count > 0)
      .map((step) => ({ ...step, to: target.id }));
    if (steps.length === 0) notPossible(`${target.name} knows no other owner of these slots`);
    const coordinator = new MigrationCoordinator({ ...options, seeds: [target.endpoint] });
    this.#start({
      task: this.#finish(coordinator.move(steps)),
      cancel: () => coordinator.cancel(),
    });
  }

  /** Prints the plan of a command, and carries it out if `isApplied`. */
  run(command: AdminCommand, isApplied: boolean): void {
    const admin = new ClusterAdmin({ seeds: this.#world.seeds });
    this.#start({ task: this.#plan(admin, command, isApplied), cancel: () => admin.cancel() });
  }

  check(): void {
    const admin = new ClusterAdmin({ seeds: this.#world.seeds });
    this.#start({ task: this.#check(admin), cancel: () => admin.cancel() });
  }

  cancel(): void {
    this.#running.cancel();
  }

  /** Ends the job at once, as if its process had been killed. */
  abandon(): void {
    this.#end(this.#running, 'failed');
    this.#print('The tool was killed.');
  }

  get #running(): Job {
    return this.#job ?? notPossible('the tool is not running');
  }

  *#plan(admin: ClusterAdmin, command: AdminCommand, isApplied: boolean): AdminTask<void> {
    const { lines, start } = yield* admin.plan(command);
    this.#print(lines.join('\n'));
    if (isApplied && start !== null) yield* this.#finish(start());
  }

  *#finish(migration: AdminTask<MigrationResult>): AdminTask<void> {
    const { outcome, progress } = yield* migration;
    const moved = `${progress.slotsDone} slots and ${progress.keysDone} keys have moved`;
    this.#print(
      `${outcome === 'done' ? 'Done' : 'Cancelled'}: ${moved} in ${progress.elapsedMs} ms.`,
    );
  }

  *#check(admin: ClusterAdmin): AdminTask<void> {
    const findings = checkHealth(yield* admin.survey());
    const lines = findings.map(({ code, message, advice }) => `${code}: ${message} ${advice}`);
    this.#print(lines.join('\n') || 'The cluster is healthy.');
  }

  #print(text: string): void {
    this.report.push(text);
    this.#terminal.print(this.state === 'failed' ? 'error' : 'note', text);
  }

  #start(job: Job): void {
    if (this.#job !== null) notPossible('the tool is still running: wait for it, or cancel it');
    this.#job = job;
    this.state = 'running';
    this.report = [];
    runTask(
      job.task,
      (request, answer) => this.#perform(job, request, answer),
      () => this.#end(job, 'done'),
      (error) => this.#fail(job, error),
    );
  }

  #end(job: Job, state: ToolState): void {
    if (this.#job !== job) return;
    this.#job = null;
    this.state = state;
    this.#connections.closeAll();
  }

  #perform(job: Job, request: AdminRequest, answer: (answer: ClusterAnswer) => void): void {
    const { time } = this.#world;
    const replies: ClusterReply[] = [];
    const resume = (): void => {
      if (this.#job === job) answer({ nowMs: time.nowMs, replies });
    };
    if (request.kind === 'wait') time.after(request.ms, resume);
    else if (request.kind === 'call') {
      let missing = request.calls.length;
      if (missing === 0) time.after(0, resume);
      for (const [i, call] of request.calls.entries()) {
        this.#connections.send(call, (reply) => {
          replies[i] = reply;
          if (--missing === 0) resume();
        });
      }
    } else throw new Error('the playground runs no task that downloads');
  }

  #fail(job: Job, error: unknown): void {
    if (![AdminError, MigrationError, PlanError].some((kind) => error instanceof kind)) throw error;
    this.#end(job, 'failed');
    this.#print(`Failed: ${(error as Error).message}`);
  }
}
