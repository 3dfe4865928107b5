// Commands for the servers on one side of an import. Each user has a `Channel` of its own, so that users can work at the same time.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { type Info, infoOf } from '@slotmesh/resp/internal';
import type { ClusterReply, ClusterTask, NodeCall } from '@slotmesh/slot-migration';
import { addressText, ClusterAccess, type Command } from '@slotmesh/slot-migration/internal';
import { groupBy, type SurveyedNode, survey } from '../admin/survey.ts';
import { Connection, type Server } from './connection.ts';
import { all, errorOf } from './errors.ts';
import type { ImportAccess } from './ports.ts';
import { Condition, now, sleep, type Task } from './tasks.ts';

/** A large value needs time, and the server is silent meanwhile. */
export const REPLY_MS_MAX = 30_000;
const SURVEY_REPLY_MS_MAX = 5000;

export function nameOf({ address }: Server): string {
  return addressText(address);
}

/** One caller at a time for each server. */
export class Channel {
  readonly #access: ImportAccess;
  readonly #connections = new Map<string, Connection>();

  constructor(access: ImportAccess) {
    this.#access = access;
  }

  /** The replies, failures too. */
  exchange(
    server: Server,
    commands: readonly Command[],
    timeoutMs: number = REPLY_MS_MAX,
  ): Task<readonly ClusterReply[]> {
    const name = nameOf(server);
    let connection = this.#connections.get(name);
    if (connection === undefined || connection.isClosed) {
      connection = new Connection(this.#access);
      this.#connections.set(name, connection);
    }
    return connection.exchange(server, commands, timeoutMs);
  }

  /** The first `optional` commands may fail. @throws Disruption, ImportError */
  *call(server: Server, commands: readonly Command[], optional = 0): Task<Reply[]> {
    const replies = yield* this.exchange(server, commands);
    const name = nameOf(server);
    for (let i = optional; i < replies.length; i++) {
      const error = errorOf(replies[i], name, String(commands[i][0]));
      if (error !== null) throw error;
    }
    return replies as Reply[];
  }

  *info(server: Server, ...sections: string[]): Task<Info> {
    return infoOf((yield* this.call(server, [['INFO', ...sections]]))[0]);
  }

  /** For a connection that has led to the wrong server. The right one may get the address back. */
  drop(server: Server): void {
    this.#connections.get(nameOf(server))?.close();
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }
}

/** Reads the nodes of a cluster. It remembers their addresses, so it outlasts the loss of the first one. */
export class ClusterSurvey {
  readonly #channel: Channel;
  readonly #cluster: ClusterAccess;
  readonly #free = new Condition();
  #isBusy = false;

  constructor(access: ImportAccess) {
    this.#channel = new Channel(access);
    this.#cluster = new ClusterAccess([access.address], SURVEY_REPLY_MS_MAX);
  }

  /** @throws MigrationError */
  nodes(): Task<SurveyedNode[]> {
    return this.perform(survey, (nodes) => nodes.every(({ report }) => report !== null));
  }

  /** Runs a task of the cluster tool. Several callers take turns. `isWhole` says whether the result shows that all nodes have answered. */
  *perform<T>(
    work: (cluster: ClusterAccess) => ClusterTask<T>,
    isWhole: (result: T) => boolean = () => true,
  ): Task<T> {
    while (this.#isBusy) yield* this.#free.wait();
    this.#isBusy = true;
    let isComplete = false;
    try {
      const task = work(this.#cluster);
      let step = task.next();
      while (!step.done) {
        if (step.value.kind === 'wait') yield* sleep(step.value.ms);
        const replies = step.value.kind === 'wait' ? [] : yield* this.#call(step.value.calls);
        step = task.next({ nowMs: yield* now(), replies });
      }
      isComplete = isWhole(step.value);
      return step.value;
    } finally {
      // A connection may lead to a server that had a node's address for a while.
      if (!isComplete) this.#channel.close();
      this.#isBusy = false;
      this.#free.notify();
    }
  }

  *#call(calls: readonly NodeCall[]): Task<ClusterReply[]> {
    const groups = [...groupBy(calls, nameOf).values()];
    const channel = this.#channel;
    const ask = function* (own: NodeCall[]): Task<readonly ClusterReply[]> {
      const [first] = own;
      const replies = yield* channel.exchange(
        first,
        own.map(({ command }) => command),
        first.timeoutMs,
      );
      if (first.command[0] !== 'INFO' || !(replies[0] instanceof ReplyError)) return replies;
      // Redis 6.2 takes no list of sections.
      return [
        ...(yield* channel.exchange(first, [['INFO']], first.timeoutMs)),
        ...replies.slice(1),
      ];
    };
    const replies = (yield* all(groups.map(ask))).flat();
    const byCall = new Map(groups.flat().map((call, i) => [call, replies[i]]));
    return calls.map((call) => byCall.get(call) ?? null);
  }

  close(): void {
    this.#channel.close();
  }
}

export function serverOf({ id, host, port, report }: SurveyedNode): Server {
  return {
    address: report?.address ?? { host, port },
    node: id,
    runId: report?.info.get('run_id'),
  };
}
