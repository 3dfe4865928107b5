// The process of the cluster tool: runs its tasks over simulated connections, as `@slotmesh/cluster` does over real ones.

import { runTask } from '@slotmesh/machine/internal';
import type { AdminRequest, AdminTask } from '@slotmesh/operator';
import { type CommandArgument, latin1 } from '@slotmesh/resp';
import {
  type ClusterAnswer,
  type ClusterReply,
  type NodeCall,
  NoReply,
  PeerIdentity,
} from '@slotmesh/slot-migration';
import type { Line } from '../applications/line.ts';
import { type Connect, clientMachine } from '../applications/proxy.ts';
import { getOrAdd } from '../collections.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { ToolWatch } from './tool-watch.ts';

type Answered = (replies: readonly ClusterReply[]) => void;

interface Peer {
  readonly line: Line;
  readonly identity: PeerIdentity;
}

export class ToolProcess {
  isOver = false;
  readonly #world: ClusterWorld;
  readonly #watch: ToolWatch;
  readonly #connect: Connect;
  readonly #peers = new Map<string, Peer>();

  constructor(world: ClusterWorld, watch: ToolWatch) {
    this.#world = world;
    this.#watch = watch;
    this.#connect = clientMachine(world);
  }

  /** The task is abandoned when the faults end. */
  run<T>(task: AdminTask<T>, done: (result: T) => void, failed: (error: unknown) => void): void {
    const world = this.#world;
    const perform = (request: AdminRequest, resume: (answer: ClusterAnswer) => void): void => {
      const answer: Answered = (replies) =>
        world.after(0, () => {
          if (world.history.isHealed) this.end();
          if (this.isOver) return;
          this.#watch.look(request.kind === 'wait');
          resume({ nowMs: world.nowMs, replies });
        });
      if (request.kind === 'wait') world.after(request.ms, () => answer([]));
      else if (request.kind === 'call') this.#call(request.calls, answer);
      else failed(new Error('the simulator runs no task that downloads'));
    };
    runTask(task, perform, done, failed);
  }

  end(): void {
    this.isOver = true;
    for (const { line } of this.#peers.values()) line.leave();
  }

  #call(calls: readonly NodeCall[], answered: Answered): void {
    const byAddress = new Map<string, NodeCall[]>();
    for (const call of calls) {
      getOrAdd(byAddress, `${call.address.host}:${call.address.port}`, () => []).push(call);
    }
    const replies = new Map<NodeCall, ClusterReply>();
    const finish = (): void => {
      if (replies.size === calls.length) answered(calls.map((call) => replies.get(call) ?? null));
    };
    if (calls.length === 0) finish();
    for (const [name, own] of byAddress) {
      this.#exchange(name, own, (received) => {
        for (const [i, call] of own.entries()) replies.set(call, received[i]);
        this.#watch.answered(own[0].address, received);
        finish();
      });
    }
  }

  #exchange(name: string, calls: readonly NodeCall[], answered: Answered): void {
    const [{ address, timeoutMs }] = calls;
    if (this.#peers.get(name)?.line.isOpen === false) this.#peers.delete(name);
    const { line, identity } = getOrAdd(this.#peers, name, () => ({
      line: this.#connect(address),
      identity: new PeerIdentity(),
    }));
    const check = identity.check(calls);
    const proceed = ({ done, value }: ReturnType<typeof check.next>): void => {
      if (this.isOver) return;
      if (!done) this.#send(line, [value], timeoutMs, ([reply]) => proceed(check.next(reply)));
      else if (value !== null) answered(calls.map(() => value));
      else {
        const commands = calls.map(({ command }) => command);
        for (const command of commands) this.#watch.sending(address, wordsOf(command));
        this.#send(line, commands, timeoutMs, answered);
      }
    };
    proceed(check.next());
  }

  #send(
    line: Line,
    commands: readonly (readonly CommandArgument[])[],
    timeoutMs: number,
    answered: Answered,
  ): void {
    let isAnswered = false;
    this.#world.after(timeoutMs, () => isAnswered || line.leave());
    line.send(commands.map(wordsOf), (replies) => {
      isAnswered = true;
      answered(replies ?? commands.map(() => new NoReply('no reply')));
    });
  }
}

function wordsOf(command: readonly CommandArgument[]): string[] {
  return command.map((word) => (word instanceof Uint8Array ? latin1(word) : String(word)));
}
